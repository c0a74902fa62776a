package db

import (
	"context"
	"errors"
	"strings"
	"sync"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
)

// This file reads all status variables, and InnoDB's status text, while somebody looks at them. Neither goes
// into a snapshot: they would double a recording.

// CounterReading is one answer of a node.
type CounterReading struct {
	At     time.Time
	Values map[string]string // of Status
	Text   string            // of InnoDB, as the server sent it: show it only through Lines
	Err    error
}

// CounterReader keeps a connection to each node between readings, since a login would move the counters.
type CounterReader struct {
	Driver func(address string) (*mysql.Config, error)
	idle   sync.Map // of *idleSession, by address
}

type idleSession struct{ *Session }

const (
	readTimeout = 5 * time.Second
	closeAfter  = 15 * time.Second
	mostRows    = 10_000
)

// Status reads SHOW GLOBAL STATUS.
func (r *CounterReader) Status(ctx context.Context, n *model.Node) CounterReading {
	values := map[string]string{}
	err := r.query(ctx, n, "SHOW GLOBAL STATUS", func(row Row) {
		if len(row) == 2 {
			values[row.Text(0, 64)] = row.Text(1, 200)
		}
	})
	if err != nil {
		clear(values)
	}
	return CounterReading{At: time.Now(), Values: values, Err: err}
}

// InnoDB reads SHOW ENGINE INNODB STATUS.
func (r *CounterReader) InnoDB(ctx context.Context, n *model.Node) CounterReading {
	var text string
	err := r.query(ctx, n, "SHOW ENGINE INNODB STATUS", func(row Row) {
		if len(row) == 3 {
			text = model.PrintableLines(strings.Clone(row.Raw(2)), 2<<20)
		}
	})
	return CounterReading{At: time.Now(), Text: text, Err: err}
}

func (r *CounterReader) query(ctx context.Context, n *model.Node, sql string, row func(Row)) error {
	if !n.Up() {
		return errors.New("no answer")
	}
	limited, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	s, err := r.session(limited, n)
	if err == nil {
		err = s.Rows(limited, sql, mostRows, row)
	}
	if err != nil {
		s.Close()
		return err
	}
	kept := &idleSession{s}
	if _, taken := r.idle.LoadOrStore(n.Address, kept); taken {
		s.Close()
	}
	unused, release := context.WithTimeout(ctx, closeAfter)
	context.AfterFunc(unused, safe.Guarded(func() {
		release()
		if r.idle.CompareAndDelete(n.Address, kept) {
			s.Close()
		}
	}))
	return nil
}

func (r *CounterReader) session(ctx context.Context, n *model.Node) (*Session, error) {
	if kept, ok := r.idle.LoadAndDelete(n.Address); ok {
		return kept.(*idleSession).Session, nil
	}
	s, err := Dial(ctx, r.Driver, n.Address, n.Sample.Server.SparePort)
	if err == nil && s.Server.UUID != n.Sample.Server.UUID {
		err = errors.New("another server answers at its address")
	}
	return s, err
}
