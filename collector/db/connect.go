package db

import (
	"context"
	"database/sql/driver"

	"github.com/go-sql-driver/mysql"
)

// This file opens every connection to a database server, and says what each session sets before it is used. Its
// caller is collector/db, which limits what a server may send: use ask.Dial to reach a node.

// ConnectDriver logs in.
func ConnectDriver(ctx context.Context, cfg *mysql.Config) (driver.Conn, error) {
	connector, err := mysql.NewConnector(cfg)
	if err != nil {
		return nil, err
	}
	return connector.Connect(ctx)
}
