package db

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/collector/db/cost"
	"github.com/galeratop/galeratop/collector/db/pool"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/dialect"
)

// Session runs statements on a connection that is set up as collector/db says. On a full server, that may be
// another one for each statement; see collector/db/pool. It is not safe for concurrent use.
type Session struct {
	Wire   *wire
	Server model.Server
	Thread uint64 // CONNECTION_ID()
	// Refused holds the SQL of forms that the server rejected and that a later form replaced.
	Refused map[string]bool
	beats   heartbeats
	counts  countsMemory
	tallies tallyMemory
	keys    map[string]tableKeys // by schema.table

	usage, usageTables totals // the last readings
	conflicts          conflictMemory
	profiler           profiler
	manySchemas        bool // the digests are summed over schemas

	load   cost.Load
	engine engineReading
	texts  textMemory

	rollbacks rollbackMemory

	lastList []model.Process

	pooled     *pool.Session // nil if Wire is its own
	last       *connection
	took       time.Duration // by the last statement, without the wait for a connection
	ended      bool
	dirtyReads bool
	grantsRead bool
}

// Open connects, identifies the server and sets up the session as collector/db says.
func Open(ctx context.Context, cfg *mysql.Config) (*Session, error) {
	s := &Session{}
	s.pooled = pool.NewSession(cfg, dialer{cfg.Clone(), s})
	if err := s.use(ctx, func(*wire) error { return nil }); err != nil {
		s.Close()
		return nil, err
	}
	s.Server = s.last.Server
	return s, nil
}

func (s *Session) prepare(ctx context.Context) error {
	if err := s.setUp(ctx); err != nil {
		return err
	}
	var sample model.Sample
	if err := s.Ask(ctx, identity, &sample, 0); err != nil {
		return err
	}
	s.Server = sample.Server
	s.Server.Connected = time.Now()
	DetectFlavour(&s.Server, HasProvider(&s.Server))
	s.Server.UUID = digest(s.Server.UUID)
	if err := s.askWhole(ctx, self, &sample, 0); err != nil {
		return err
	}
	if len(sample.Processes.Rows) == 0 {
		return errors.New("the server returned no connection ID")
	}
	s.Thread = sample.Processes.Rows[0].ID
	Own.Add(s.Server.UUID, s.Thread)
	sent := Own.counter(s.Server.UUID)
	sent.Add(s.Wire.sent.Load())
	s.Wire.sent = sent
	switch err := s.Ask(ctx, access, &sample, 0); {
	case err == nil:
		s.Server.CanSeeAll = true
	case Broken(err):
		return err
	}
	return nil
}

// setUp sets all that our statements rely on, as far as the server takes it: releases and forks differ.
func (s *Session) setUp(ctx context.Context) error {
	const needsPrivilege, wrongValue, wrongType = 1227, 1231, 1232
	notTaken := func(err error) bool {
		return IsServerError(err, errUnknownVariable, needsPrivilege, wrongValue, wrongType)
	}
	var needed, rest []string
	if err := s.Exec(ctx, SessionSettings); notTaken(err) {
		needed, rest = EachSetting()
	} else if err != nil {
		return err
	}
	for _, sql := range needed {
		if err := s.Exec(ctx, sql); err != nil {
			return fmt.Errorf("%s: %w", sql, err)
		}
	}
	for _, sql := range append(rest, NoSyncWait) {
		if err := s.Exec(ctx, sql); err != nil && !notTaken(err) {
			return err
		}
	}
	return nil
}

// digest shortens a server's fingerprint.
func digest(marks string) string {
	sum := sha256.Sum256([]byte(marks))
	return hex.EncodeToString(sum[:8])
}

// Rows runs an ad hoc query. Each row is valid only until the next; more than most rows is an error.
func (s *Session) Rows(ctx context.Context, sql string, most int, row func(Row)) error {
	return s.query(ctx, sql, most, func([]string) error { return nil }, row)
}

// ErrNoForm means that the server supports no form of a statement.
var ErrNoForm = errors.New("not available on this server")

// Ask runs a statement and parses the result into the sample; rows is the row limit, if it has one, and first lists
// threads to sort first in a process list.
//
// If the server lacks a form's table or column despite its version, Ask falls back to the next form and remembers that.
// If all forms fail, it returns the last error and tries them all again next time: a plugin may have been installed.
func (s *Session) Ask(ctx context.Context, st *Statement, sample *model.Sample, rows int, first ...uint64) error {
	err := ErrNoForm
	var strange []string
	for i := range st.Forms {
		form := &st.Forms[i]
		if !form.Supports(&s.Server) || s.Refused[form.SQL] {
			continue
		}
		err = s.askIn(ctx, form, st, sample, form.Bounded(rows, first...), rows)
		wrong := err == nil && st.misleads != nil && st.misleads(form, sample)
		if !wrong && !IsServerError(err, NoSuchObject...) && !errors.Is(err, errHazard) {
			s.skip(strange)
			return err
		}
		strange = append(strange, form.SQL)
	}
	return err
}

// NoSuchObject lists the error codes for a missing column or table: ER_BAD_FIELD_ERROR, ER_UNKNOWN_TABLE,
// ER_NO_SUCH_TABLE.
var NoSuchObject = []uint16{1054, errUnknownTable, 1146}

// skip remembers forms that the server did not understand.
func (s *Session) skip(forms []string) {
	for _, sql := range forms {
		if s.Refused == nil {
			s.Refused = make(map[string]bool)
		}
		s.Refused[sql] = true
	}
}

// manyPrepared is the least max_prepared_stmt_count that has room for ours. Below it they would take the places of the
// site's own, and those that are refused would count as failing statements.
const manyPrepared = 100

func (s *Session) askIn(ctx context.Context, form *Form, st *Statement, sample *model.Sample, sql string, rows int) error {
	var places []int
	var picked Row
	most := maxRows
	if sql != form.SQL && rows > 0 {
		most = rows
	}
	query := s.query
	hasRoom := s.Server.MaxPrepared.Or(manyPrepared) >= manyPrepared
	if st.Prepared && hasRoom && dialect.DefectOfPrepared(&s.Server, sql) == nil {
		query = s.sendPrepared
	}
	return query(ctx, sql, most, func(columns []string) (err error) {
		if places, err = form.columnIndexes(columns); err != nil {
			return fmt.Errorf("%s: %w", st.Name, err)
		}
		picked = make(Row, len(form.Columns))
		if st.Start != nil {
			st.Start(sample)
		}
		return nil
	}, func(row Row) {
		if places != nil {
			for i, at := range places {
				if picked[i] = nil; at >= 0 {
					picked[i] = row[at]
				}
			}
			row = picked
		}
		st.Row(sample, row)
	})
}

// Sent returns how many statements this process has sent to the server, from an arbitrary start.
func (s *Session) Sent() int64 { return s.Wire.sent.Load() }

// Close closes the session without waiting for a hung server.
func (s *Session) Close() {
	switch {
	case s == nil:
	case s.pooled != nil:
		s.ended = true
		s.pooled.Close()
	case s.Wire != nil:
		s.Wire.close()
		Own.Remove(s.Server.UUID, s.Thread)
	}
}

// errUnknownVariable is the server's ER_UNKNOWN_SYSTEM_VARIABLE.
const errUnknownVariable = 1193

// UnknownVariable reports whether the server does not know the variable.
func UnknownVariable(err error) bool { return IsServerError(err, errUnknownVariable) }

// IsServerError reports whether the server itself answered with one of the codes.
func IsServerError(err error, codes ...uint16) bool {
	var e *mysql.MySQLError
	return errors.As(err, &e) && slices.Contains(codes, e.Number)
}

// Broken reports whether err leaves the connection unusable: any error that the server did not send, and those with
// which it closes a connection, as at a shutdown. A statement that was never sent breaks nothing.
func Broken(err error) bool {
	if _, is := errors.AsType[noConnectionError](err); is {
		return true
	}
	if _, sent := errors.AsType[*mysql.MySQLError](err); sent {
		return KindOf(err) == model.FailLost
	}
	return err != nil && !errors.Is(err, ErrNoForm) && !errors.Is(err, cost.ErrRefused)
}
