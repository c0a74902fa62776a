package db

import (
	"context"

	"github.com/go-sql-driver/mysql"
)

// OpenForeign connects to a program that speaks the protocol but is no database server, such as ProxySQL's administration.
// It sends no statement. Only Exec, Rows, Each, EachNamed and Close make sense on the session.
func OpenForeign(ctx context.Context, cfg *mysql.Config) (*Session, error) {
	w, err := connect(ctx, cfg.Clone())
	if err != nil {
		w.close()
		return nil, err
	}
	return &Session{Wire: w}, nil
}
