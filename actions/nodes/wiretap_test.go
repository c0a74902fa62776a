package nodes

import (
	"context"
	"io"
	"net"
	"strings"
	"sync"
	"testing"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
)

// fault is what happens to a statement on its way to the server.
type fault int

const (
	delivered  fault = iota
	swallowed        // dropped, but answered with OK, like a server that ignores it
	lostBefore       // the connection breaks before the server gets it
	lostAfter        // the server runs it, but the connection breaks before the reply
)

// wiretap sits between a console and its servers. It records every modifying statement and injects faults.
type wiretap struct {
	mutex  sync.Mutex
	sent   []string
	decide func(sql string) fault
}

// intercept taps the connections of runs, but not the collector's.
func intercept(c *actiontest.Console, decide func(sql string) fault) *wiretap {
	w := &wiretap{decide: decide}
	driver := c.Options.Driver
	c.Options.Driver = func(address string) (*mysql.Config, error) {
		cfg, err := driver(address)
		if err != nil {
			return nil, err
		}
		dial := cfg.DialFunc
		cfg.DialFunc = func(ctx context.Context, network, addr string) (net.Conn, error) {
			conn, err := dial(ctx, network, addr)
			return &tapped{Conn: conn, tap: w}, err
		}
		return cfg, nil
	}
	return w
}

// statements returns the modifying statements sent so far.
func (w *wiretap) statements() string {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	return strings.Join(w.sent, "; ")
}

// changes reports whether a statement changes anything, even just its session.
func changes(sql string) bool {
	return strings.HasPrefix(sql, "SET GLOBAL") || sql == shutdown || sql == db.DirtyReads
}

// tapped is one connection.
type tapped struct {
	net.Conn
	tap     *wiretap
	pending fault // of the statement whose answer is read next
}

func (t *tapped) Write(b []byte) (int, error) {
	const header, query = 4, 3
	if len(b) <= header+1 || b[header] != query || !changes(string(b[header+1:])) {
		return t.Conn.Write(b)
	}
	sql := string(b[header+1:])
	t.tap.mutex.Lock()
	t.tap.sent = append(t.tap.sent, sql)
	t.tap.mutex.Unlock()
	if sql == db.DirtyReads {
		return t.Conn.Write(b)
	}
	switch t.pending = t.tap.decide(sql); t.pending {
	case swallowed:
		return len(b), nil
	case lostBefore:
		_ = t.Close()
		return len(b), nil
	}
	return t.Conn.Write(b)
}

func (t *tapped) Read(b []byte) (int, error) {
	fate := t.pending
	t.pending = delivered
	switch fate {
	case swallowed:
		return copy(b, "\x07\x00\x00\x01\x00\x00\x00\x02\x00\x00\x00"), nil
	case lostAfter:
		_, _ = t.Conn.Read(b)
		_ = t.Close()
		return 0, io.EOF
	}
	return t.Conn.Read(b)
}

func always(f fault) func(string) fault { return func(string) fault { return f } }

// shortenTimeout shortens an action's verification timeout until the test ends.
func shortenTimeout(c *actiontest.Console, t *testing.T, id string) {
	t.Helper()
	row := rowOf(id)
	was := row.verifyTimeout
	row.verifyTimeout = 3 * c.Latest().Interval
	t.Cleanup(func() { row.verifyTimeout = was })
}
