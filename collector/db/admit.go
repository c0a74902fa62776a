package db

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/galeratop/galeratop/collector/db/cost"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/dialect"
)

// abandoned is the set of statements whose answer this process gave up on. That does not end the server's work.
var abandoned sync.Map

// sentTo identifies a statement by as much as SHOW PROCESSLIST has of it.
type sentTo struct{ server, start string }

// errHazard means that a statement was not sent, because it can crash the server. Callers treat it as ErrNoForm.
var errHazard = fmt.Errorf("%w: the statement can crash or hang this release", ErrNoForm)

// query sends a query, if the server's release and its cost allow that now.
func (s *Session) query(ctx context.Context, sql string, most int, head func([]string) error, row func(Row)) error {
	if defect := dialect.DefectOf(&s.Server, sql); defect != nil {
		return fmt.Errorf("%w (%s)", errHazard, defect.Ticket)
	}
	if listsLinks(sql) {
		return s.listLinks(ctx, func() error { return s.send(ctx, sql, most, head, row) })
	}
	growth, _ := cost.Of(sql)
	if growth == cost.Fixed {
		return s.send(ctx, sql, most, head, row)
	}
	if err := s.admit(ctx, growth); err != nil {
		return err
	}
	key := sentTo{s.Server.UUID, sql[:min(len(sql), showTextLimit)]}
	if err := s.refuseIfRunning(ctx, key); err != nil {
		return err
	}
	err := s.send(ctx, sql, most, head, row)
	if err != nil && ctx.Err() != nil && sql != showList { // checking for that one would only send it twice
		abandoned.Store(key, true)
	}
	return err
}

func (s *Session) admit(ctx context.Context, growth cost.Growth) error {
	if !s.load.Decides(growth, time.Now()) {
		var status model.Status
		if err := s.Each(ctx, cost.LoadSQL, 2, func(r Row) { status.Set(r.Raw(0), r.Text(1, 32)) }); err != nil {
			return err
		}
		s.load = cost.LoadOf(&status, time.Now())
	}
	return s.load.Admit(growth)
}

// refuseIfRunning keeps a statement that was abandoned from being sent again while the server still works on it.
func (s *Session) refuseIfRunning(ctx context.Context, key sentTo) error {
	if _, was := abandoned.Load(key); !was {
		return nil
	}
	running := false
	err := s.send(ctx, showList, maxRows, func([]string) error { return nil }, func(r Row) {
		if len(r) > 7 && r.Num(5).V > 0 && strings.HasPrefix(r.Raw(7), key.start) {
			running = true
		}
	})
	switch {
	case err != nil:
		return err
	case running:
		return fmt.Errorf("%w: it still works on an earlier statement of ours", cost.ErrRefused)
	}
	abandoned.Delete(key)
	return nil
}
