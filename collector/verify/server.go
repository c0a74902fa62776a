package verify

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/backoff"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
)

type server struct {
	node     *model.Node // as it was at the beginning
	session  *db.Session
	filters  bool   // a replica with replication filters
	excluded string // why it is no longer compared
	asked    int64  // statements sent, which are not its load
	gauge    gauge
}

// The server itself aborts a statement after 10 s; see package db.
const (
	connectTimeout   = 5 * time.Second
	statementTimeout = 12 * time.Second
)

// sessionSettings make the session read-only, and make all servers format values identically whatever their
// configuration. Metadata lock waits are short, so that DDL takes priority.
var sessionSettings = []string{
	"SET SESSION time_zone = '+00:00', lock_wait_timeout = 2",
	"SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED, READ ONLY",
}

// optionalSettings are missing or read-only on some servers.
var optionalSettings = []string{
	"SET SESSION query_cache_type = OFF",
	"SET SESSION information_schema_stats_expiry = 0", // MySQL's estimates of rows may be a day old
	"SET SESSION show_gipk_in_create_table_and_information_schema = ON",
}

var errWrongServer = errors.New("another server answers at its address")

// connect opens and prepares a session, and checks that it reached the expected server.
func (r *run) connect(ctx context.Context, s *server) error {
	ctx, cancel := context.WithTimeout(ctx, connectTimeout)
	defer cancel()
	session, err := db.Dial(ctx, r.Driver, s.node.Address, s.node.Sample.Server.SparePort)
	if err != nil {
		return err
	}
	if err := prepare(ctx, session); err != nil {
		session.Close()
		return err
	}
	if session.Server.UUID != s.node.Sample.Server.UUID {
		session.Close()
		return errWrongServer
	}
	s.session = session
	return nil
}

func prepare(ctx context.Context, session *db.Session) error {
	for _, sql := range sessionSettings {
		if err := session.Exec(ctx, sql); err != nil {
			return fmt.Errorf("%s: %w", sql, err)
		}
	}
	for _, sql := range optionalSettings {
		if err := session.Exec(ctx, sql); db.Broken(err) {
			return err
		}
	}
	return nil
}

func (r *run) query(ctx context.Context, s *server, sql string, columns int, row func(db.Row)) error {
	return r.withSession(ctx, s, func(ctx context.Context) error { return s.session.Each(ctx, sql, columns, row) })
}

// ask runs a statement whose SQL depends on the server version.
func (r *run) ask(ctx context.Context, s *server, st *db.Statement) error {
	return r.withSession(ctx, s, func(ctx context.Context) error {
		return s.session.Ask(ctx, st, &model.Sample{Server: s.session.Server}, 0)
	})
}

// withSession connects if needed and calls do with a timeout. A broken connection is reopened on the next call.
func (r *run) withSession(ctx context.Context, s *server, do func(context.Context) error) error {
	if s.session == nil {
		if err := r.connect(ctx, s); err != nil {
			return err
		}
	}
	ctx, cancel := context.WithTimeout(ctx, statementTimeout)
	defer cancel()
	s.asked++
	err := do(ctx)
	if db.Broken(err) {
		s.session.Close()
		s.session = nil
	}
	return err
}

const notReady = 1047

// Server error codes.
var (
	// transientCodes are worth a retry: a lock held by DDL, a certification conflict, a node that is not ready, a
	// killed query.
	transientCodes = []uint16{1205, 1213, notReady, 1317}
	timeoutCodes   = []uint16{1969, 3024}
	alteredCodes   = []uint16{1054, 1109, 1146, 1176, 1412, 1049, 1051}
)

const maxAttempts = 5

// each calls do for all remaining servers concurrently. It excludes those that become unreachable, and returns the
// first other error. do may be retried, so it must reset its results.
func (r *run) each(ctx context.Context, servers []*server, do func(ctx context.Context, i int, s *server) error) error {
	errs := make([]error, len(servers))
	var group safe.Group
	for i, s := range servers {
		if s.excluded == "" {
			group.Go(func() { errs[i] = retry(ctx, func() error { return do(ctx, i, s) }) })
		}
	}
	group.Wait()
	if ctx.Err() != nil {
		return ctx.Err()
	}
	var first error
	for i, s := range servers {
		switch {
		case disconnected(errs[i]), db.IsServerError(errs[i], notReady):
			s.excluded = failure(db.Failure(s.node.Address, errs[i], time.Now()))
		case first == nil:
			first = withServerName(s, errs[i])
		}
	}
	return first
}

// disconnected reports whether err means a lost connection. db.Broken assumes so for any error that the server did not
// send.
func disconnected(err error) bool { return db.Broken(err) && !errors.Is(err, errUnreadable) }

// failure returns why a server is unreachable.
func failure(f *model.Failure) string {
	if f == nil || f.Reason == "" {
		return "it does not answer"
	}
	return f.Reason
}

// serverError is an error with the name of the server it came from.
type serverError struct {
	on string
	error
}

func (r *serverError) Unwrap() error { return r.error }

func withServerName(s *server, err error) error {
	if err == nil {
		return nil
	}
	return &serverError{s.node.Name, err}
}

// retry repeats do after a transient error or a broken connection.
func retry(ctx context.Context, do func() error) error {
	pauses := backoff.Range{First: 100 * time.Millisecond, Last: time.Second}
	for try := 1; ; try++ {
		err := do()
		again := db.IsServerError(err, transientCodes...) && try < maxAttempts || disconnected(err) && try == 1 // only once: a hung server costs a full timeout
		if !again || !backoff.Sleep(ctx, pauses.Delay(try-1)) {
			return err
		}
	}
}

// remaining returns the servers that are not excluded.
func remaining(servers []*server) (out []*server) {
	for _, s := range servers {
		if s.excluded == "" {
			out = append(out, s)
		}
	}
	return out
}

// allEqual reports whether all remaining servers have the same value.
func allEqual(servers []*server, has []string) bool {
	first := -1
	for i, s := range servers {
		switch {
		case s.excluded != "":
		case first < 0:
			first = i
		case has[i] != has[first]:
			return false
		}
	}
	return true
}

// sides groups the remaining servers by value.
func sides(servers []*server, has []string) (out []Side) {
	for i, s := range servers {
		if s.excluded != "" {
			continue
		}
		j := slices.IndexFunc(out, func(side Side) bool { return side.Has == has[i] })
		if j < 0 {
			j, out = len(out), append(out, Side{Has: has[i]})
		}
		out[j].Servers = append(out[j].Servers, s.node.Name)
	}
	return out
}
