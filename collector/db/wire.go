package db

import (
	"context"
	"database/sql/driver"
	"errors"
	"fmt"
	"io"
	"net"
	"sync/atomic"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/model"
)

// Servers are untrusted. Responses are limited in size, and a malformed one only closes its connection.

// Limits per response. The largest legitimate ones are process lists with tens of thousands of threads, and single
// statements of 16 MiB.
const (
	maxBytes = 64 << 20
	maxRows  = 200_000
)

var errTooLarge = errors.New("response too large")

type invalidResponseError struct{ what any }

func (e *invalidResponseError) Error() string {
	return "invalid response: " + model.Printable(fmt.Sprint(e.what), 120)
}

// catchPanic turns a panic into an error: the driver trusts some of the lengths that it receives.
func catchPanic(do func() error) (err error) {
	defer func() {
		if what := recover(); what != nil {
			err = &invalidResponseError{what}
		}
	}()
	return do()
}

// wire is a connection to one server.
type wire struct {
	Conn  driver.Conn
	in    *limitedConn  // nil until it is connected
	relay *relay        // nil without TLS
	sent  *atomic.Int64 // counts its statements
	// prepared caches prepared statements by SQL; a nil entry means that preparing does not work.
	prepared map[string]driver.StmtQueryContext
	drainFor time.Duration // drainTimeout, except in tests
}

// limitedConn enforces the response limits on reads.
type limitedConn struct {
	net.Conn
	left    atomic.Int64 // bytes still allowed for this response
	packets packetScanner
}

// reset must be called before each statement.
func (a *limitedConn) reset() { a.left.Store(maxBytes) }

func (a *limitedConn) Read(p []byte) (int, error) {
	n, err := a.Conn.Read(p)
	if a.left.Add(int64(-n)) < 0 || a.packets.tooManyColumns(p[:n]) {
		a.left.Store(-1)
		return 0, errTooLarge
	}
	return n, err
}

// packetScanner tracks packet boundaries in the input.
type packetScanner struct {
	head [4]byte // length and sequence number of the current packet
	have int     // header bytes read
	rest int     // body bytes remaining
	body bool    // part of the body has been read
}

// tooManyColumns reports whether a response announces a column count wider than two bytes. No table has that many, and
// the driver allocates them up front. A response's first packet has sequence number 1. So does every 256th after it,
// but no query here returns 64 KiB values in its first column.
func (k *packetScanner) tooManyColumns(p []byte) bool {
	const three, eight = 0xfd, 0xfe // prefixes of 3- and 8-byte integers
	for len(p) > 0 {
		if k.have < len(k.head) {
			n := copy(k.head[k.have:], p)
			k.have, p = k.have+n, p[n:]
			k.rest, k.body = int(k.head[0])|int(k.head[1])<<8|int(k.head[2])<<16, false
		} else {
			if !k.body && k.head[3] == 1 && (p[0] == three || p[0] == eight && k.rest > 8) {
				return true
			}
			n := min(k.rest, len(p))
			k.rest, k.body, p = k.rest-n, true, p[n:]
		}
		if k.have == len(k.head) && k.rest == 0 {
			k.have = 0
		}
	}
	return false
}

// abort closes the connection without reading the rest of the response.
func (w *wire) abort() {
	switch {
	case w.relay != nil:
		_ = w.relay.Close() // closing the TLS layer would send an alert first
	case w.in != nil:
		_ = w.in.Close()
	}
}

func connect(ctx context.Context, cfg *mysql.Config) (*wire, error) {
	w := &wire{drainFor: drainTimeout, sent: new(atomic.Int64)}
	through := cfg.DialFunc
	if through == nil {
		through = (&net.Dialer{Timeout: cfg.Timeout}).DialContext
	}
	encryption := cfg.TLS
	if encryption != nil {
		cfg.TLS = inProcessTLS
	}
	cfg.DialFunc = func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := through(ctx, network, address)
		if err != nil {
			return nil, err
		}
		w.in = &limitedConn{Conn: conn}
		w.in.reset()
		if encryption == nil {
			return w.in, nil
		}
		w.relay, err = newRelay(ctx, w.in, encryption)
		return w.relay, err
	}
	err := catchPanic(func() (err error) {
		w.Conn, err = logIn(ctx, cfg)
		return err
	})
	return w, w.markHung(w.cause(err))
}

// cause returns the reason behind err: the driver sees only a closed connection.
func (w *wire) cause(err error) error {
	switch {
	case err == nil || w.in == nil:
		return err
	case w.in.left.Load() < 0:
		return errTooLarge
	case w.relay != nil:
		return w.relay.cause(err)
	}
	return err
}

func (w *wire) exec(ctx context.Context, sql string) error {
	execer, ok := w.Conn.(driver.ExecerContext)
	if !ok {
		return driver.ErrSkip
	}
	w.in.reset()
	w.sent.Add(1)
	return w.cause(catchPanic(func() error {
		_, err := execer.ExecContext(ctx, sql, nil)
		return err
	}))
}

// query calls head with the column names, then row for each row, whose values are valid only until the next. More than
// most rows is an error.
func (w *wire) query(ctx context.Context, sql string, most int, head func([]string) error, row func(Row)) error {
	queryer, ok := w.Conn.(driver.QueryerContext)
	if !ok {
		return driver.ErrSkip
	}
	return w.read(func() (driver.Rows, error) { return queryer.QueryContext(ctx, sql, nil) }, most, head, row)
}

// queryPrepared is like query but prepares the statement if possible. It is for per-tick SQL that is longer than its
// result.
func (w *wire) queryPrepared(ctx context.Context, sql string, most int, head func([]string) error, row func(Row)) error {
	kept, known := w.prepared[sql]
	if preparer, ok := w.Conn.(driver.ConnPrepareContext); ok && !known {
		w.in.reset()
		err := w.cause(catchPanic(func() error {
			statement, err := preparer.PrepareContext(ctx, sql)
			kept, _ = statement.(driver.StmtQueryContext)
			return err
		}))
		if Broken(err) {
			return err
		}
		if w.prepared == nil {
			w.prepared = make(map[string]driver.StmtQueryContext)
		}
		w.prepared[sql] = kept
	}
	if kept == nil {
		return w.query(ctx, sql, most, head, row)
	}
	err := w.read(func() (driver.Rows, error) { return kept.QueryContext(ctx, nil) }, most, head, row)
	if err == nil || Broken(err) {
		return err
	}
	w.prepared[sql] = nil // a proxy may have switched to a server that does not know it
	return w.query(ctx, sql, most, head, row)
}

func (w *wire) read(issue func() (driver.Rows, error), most int, head func([]string) error, row func(Row)) error {
	w.in.reset()
	w.sent.Add(1)
	return w.cause(catchPanic(func() error {
		answer, err := issue()
		if err != nil {
			return err
		}
		defer w.drain(answer)
		if err := head(answer.Columns()); err != nil {
			return err
		}
		r := make(Row, len(answer.Columns()))
		for n := 0; ; n++ {
			switch err := answer.Next(r); {
			case errors.Is(err, io.EOF):
				return nil
			case Broken(err):
				w.abort()
				return err
			case err != nil:
				return err
			case n >= most:
				w.abort()
				return errTooLarge
			}
			row(r)
		}
	}))
}

// drain lets the driver read the rest of a result. It needs a deadline: by then the driver no longer watches the
// context, and it treats a malformed row as the end.
func (w *wire) drain(answer driver.Rows) {
	_ = w.in.SetReadDeadline(time.Now().Add(w.drainFor))
	_ = catchPanic(answer.Close)
	_ = w.in.SetReadDeadline(time.Time{})
}

const drainTimeout = time.Second

// close closes the connection without waiting for a hung server.
func (w *wire) close() {
	if w != nil && w.Conn != nil {
		_ = catchPanic(w.Conn.Close)
	}
}
