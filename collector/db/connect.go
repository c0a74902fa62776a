package db

import (
	"context"
	"database/sql/driver"

	"github.com/go-sql-driver/mysql"
)

// logIn opens every connection to a database server. Callers use Dial, which limits what a server may send.
func logIn(ctx context.Context, cfg *mysql.Config) (driver.Conn, error) {
	connector, err := mysql.NewConnector(cfg)
	if err != nil {
		return nil, err
	}
	return connector.Connect(ctx)
}
