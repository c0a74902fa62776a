package db

import (
	"context"
	"database/sql/driver"
	"fmt"
	"strings"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/collector/db/cost"
	"github.com/galeratop/galeratop/collector/db/pool"
	"github.com/galeratop/galeratop/collector/db/privilege"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
)

// connection is one login. Sessions borrow it from their pool for each statement.
type connection struct {
	*Session   // that has logged in, and belongs to no pool
	dialled    time.Time
	dirtyReads bool
}

// dialer logs in for a session.
type dialer struct {
	cfg *mysql.Config
	of  *Session
}

func (d dialer) Login(ctx context.Context) (pool.Conn, error) {
	conn, err := d.logIn(ctx)
	if err == nil {
		return conn, nil
	}
	if kind := KindOf(err); (kind == model.FailAccess || kind == model.FailTLS) && pool.Renew(ctx, d.cfg) {
		return d.logIn(ctx)
	}
	return nil, err
}

func (d dialer) logIn(ctx context.Context) (pool.Conn, error) {
	cfg, dialled := d.cfg.Clone(), time.Now()
	w, err := connect(ctx, cfg)
	if err != nil {
		w.close()
		return nil, markPlain(cfg, err)
	}
	s := &Session{Wire: w}
	if err := s.prepare(ctx); err != nil {
		s.Close()
		return nil, markLoggedIn(err)
	}
	s.Server.User = cfg.User
	d.of.pooled.SetLimit(s.Server.MaxConnections.V)
	return &connection{Session: s, dialled: dialled}, nil
}

func (dialer) NoRoom(err error) bool {
	return KindOf(err) == model.FailFull || KindOf(err) == model.FailQuota
}

// noConnectionError is a login that has failed in the middle of a session.
type noConnectionError struct{ error }

func (e noConnectionError) Unwrap() error { return e.error }

var errServerChanged = fmt.Errorf("the server has restarted, or another one answers: %w", driver.ErrBadConn)

// use runs one statement on a connection.
func (s *Session) use(ctx context.Context, send func(*wire) error) error {
	if s.pooled == nil {
		return send(s.Wire)
	}
	if s.ended {
		return driver.ErrBadConn
	}
	taken, err := s.pooled.Take(ctx)
	switch {
	case err != nil && s.last == nil:
		return err
	case err != nil:
		return noConnectionError{err}
	}
	c, broken := taken.(*connection), false //nolint:forcetypeassert // from Login
	defer func() { s.pooled.Return(broken) }()
	if !c.continues(s.last) {
		s.ended = true
		return errServerChanged
	}
	if err := ctx.Err(); err != nil {
		return err
	}
	s.last, s.Wire, s.Thread = c, c.Wire, c.Thread
	broken = true // by a panic in the middle of an answer
	if err = c.setDirtyReads(ctx, s.dirtyReads); err == nil {
		begin := time.Now()
		err = send(c.Wire)
		s.took = time.Since(begin)
	}
	broken = Broken(err)
	s.ended = broken
	return err
}

// continues reports whether thread IDs mean what they did on another connection, which may be nil. After a restart they
// begin anew.
func (c *connection) continues(last *connection) bool {
	if last == nil || last == c {
		return true
	}
	restarted := c.dialled.After(last.Server.Connected) && c.Thread <= last.Thread
	return c.Server.UUID == last.Server.UUID && !restarted
}

func (c *connection) setDirtyReads(ctx context.Context, on bool) error {
	if c.dirtyReads == on {
		return nil
	}
	sql := NoDirtyReads
	if on {
		sql = DirtyReads
	}
	if err := c.Wire.exec(ctx, sql); err != nil {
		return err
	}
	c.dirtyReads = on
	return nil
}

// stateless begins the statements that leave a connection as it was.
var stateless = []string{"KILL ", "SET GLOBAL ", "ALTER USER ", "SHUTDOWN"}

// Exec runs a statement that returns no rows. After one that may change the state of its connection, the session
// keeps that connection to itself.
func (s *Session) Exec(ctx context.Context, sql string) error {
	if s.pooled != nil && (sql == DirtyReads || sql == NoDirtyReads) {
		s.dirtyReads = sql == DirtyReads
		err := s.use(ctx, func(*wire) error { return nil })
		s.dirtyReads = s.dirtyReads && err == nil
		return err
	}
	if s.pooled != nil && !threads.Begins(sql, stateless) {
		s.pooled.SetPrivate(true)
	}
	send := func(w *wire) error { return w.exec(ctx, sql) }
	if strings.HasPrefix(sql, stopVerb) {
		return s.stopLinks(ctx, send)
	}
	return s.use(ctx, send)
}

// noteConnections tells the pool how full the server is, right after its status was read.
func (s *Session) noteConnections(ctx context.Context, status *model.Status) error {
	if s.pooled == nil || !s.pooled.Observe(status.ThreadsConnected.V) || s.grantsRead {
		return nil
	}
	read := model.Sample{Server: s.Server}
	err := s.askWhole(ctx, grants, &read, 0)
	if Broken(err) {
		return err
	}
	s.grantsRead = true
	// The privilege to kill also opens the reserved connection.
	if err == nil && privilege.Kill.MetBy(&s.Server, Privileges(read.Slow.Grants.Global).Has) {
		s.pooled.SetAdmin()
	}
	return nil
}

func (s *Session) send(ctx context.Context, sql string, most int, head func([]string) error, row func(Row)) error {
	s.countSelect(sql)
	return s.use(ctx, func(w *wire) error { return w.query(ctx, sql, most, head, row) })
}

func (s *Session) countSelect(sql string) {
	if strings.Contains(sql, "SELECT ") {
		cost.OwnSelects(s.Server.UUID).Add(1)
	}
}

// sendPrepared prepares nothing on a full server, where a connection may last for one statement.
func (s *Session) sendPrepared(
	ctx context.Context, sql string, most int, head func([]string) error, row func(Row),
) error {
	if s.full() {
		return s.send(ctx, sql, most, head, row)
	}
	s.countSelect(sql)
	return s.use(ctx, func(w *wire) error { return w.queryPrepared(ctx, sql, most, head, row) })
}

func (s *Session) full() bool { return s.pooled != nil && s.pooled.Full() }
