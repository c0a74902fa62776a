package kill

import (
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
)

func TestAKilledThreadIsJudgedByWhatTheServerShows(t *testing.T) {
	killed := model.Process{ID: 7, QueryID: model.N(9), User: "app", Host: "h:1", Command: "Query", Query: "UPDATE t", Time: 5 * time.Second}
	row := func(change func(*model.Process)) *model.Process {
		p := killed
		p.Time += time.Second
		change(&p)
		return &p
	}
	for name, c := range map[string]struct {
		kind  Kind
		row   *model.Process
		trx   *model.Transaction
		stage actions.Stage
		text  string
	}{
		"no row": {Connection, nil, nil, actions.Done, "gone after 1s"},
		"no row, but its transaction": {
			Connection, nil, &model.Transaction{Thread: 7, Modified: 40}, actions.Verifying,
			"40 rows left",
		},
		"the connection is being closed": {
			Connection, row(func(p *model.Process) { p.Command, p.State = "Killed", "Rollback" }),
			&model.Transaction{Thread: 7, Modified: 40}, actions.Verifying, "40 rows left",
		},
		"it is killed inside a procedure of another account": {
			Connection, row(func(p *model.Process) { p.Command, p.User, p.Host = "Killed", "root", "localhost" }), nil,
			actions.Verifying, "accepted the KILL",
		},
		"another client has the id": {
			Connection, row(func(p *model.Process) { p.Host, p.Time, p.QueryID = "h:2", 0, model.N(50) }), nil, actions.Done, "gone after 1s",
		},
		"the statement goes on":  {Query, row(func(p *model.Process) { p.State = "Sending data" }), nil, actions.Verifying, "has not ended yet (Sending data)"},
		"it is certified":        {Query, row(func(p *model.Process) { p.State = "Waiting for certification" }), nil, actions.Verifying, "the commit stands"},
		"it waits to be written": {Connection, row(func(p *model.Process) { p.Command, p.State = "Killed", "Waiting for flow control" }), nil, actions.Verifying, "waiting for certification or commit"},
		"the session is idle": {
			Query, row(func(p *model.Process) { p.Command, p.Time = "Sleep", 0 }), nil, actions.Done,
			"ended after 1s. The connection stays",
		},
		"the next statement runs": {
			Query, row(func(p *model.Process) { p.QueryID, p.Time = model.N(50), 0 }), nil, actions.Done, "ended after 1s",
		},
		"its transaction stays": {
			Query, row(func(p *model.Process) { p.Command, p.Time = "Sleep", 0 }), &model.Transaction{Thread: 7, Modified: 40}, actions.Done,
			"still open with 40 rows changed",
		},
		"its transaction changed nothing": {
			Query, row(func(p *model.Process) { p.Command, p.Time = "Sleep", 0 }), &model.Transaction{Thread: 7}, actions.Done, "has changed nothing",
		},
	} {
		target := &killTarget{key: threads.ThreadKey{Node: "db1", Thread: 7}}
		target.Hit = Sighting{Row: &killed, At: actiontest.Noon}
		now := actiontest.Noon.Add(time.Second)
		seen := &killedRows{read: now, threads: map[uint64]*model.Process{}, trx: map[uint64]*model.Transaction{}}
		if c.row != nil {
			seen.threads[7] = c.row
		}
		if c.trx != nil {
			seen.trx[7] = c.trx
		}
		stage, text := target.progress(c.kind, seen, now)
		if !target.ended.IsZero() {
			stage, text = target.progress(c.kind, seen, now.Add(transactionsCachedFor))
		}
		if stage != c.stage || !strings.Contains(text, c.text) {
			t.Errorf("%s: %s %q, want %s %q", name, stage, text, c.stage, c.text)
		}
	}
}

func TestATransactionThatHasEndedWithItsStatementIsNotCalledOpen(t *testing.T) {
	target := &killTarget{}
	if stage, _ := target.afterStatement(&model.Transaction{Modified: 9}, actiontest.Noon); stage != actions.Verifying {
		t.Errorf("want another look at the transaction, got %s", stage)
	}
	stage, text := target.afterStatement(nil, actiontest.Noon.Add(minPollInterval))
	if stage != actions.Done || !strings.HasSuffix(text, stillOpen(nil)) {
		t.Errorf("want no open transaction, got %s %q", stage, text)
	}
}

func TestARollbackEstimatesTheTimeLeft(t *testing.T) {
	target := &killTarget{}
	var got string
	for i, left := range []int64{1000, 750, 500} {
		got = target.rollingBack(&model.Transaction{Modified: left}, actiontest.Noon.Add(time.Duration(i)*time.Second))
	}
	if !strings.Contains(got, "500 rows") || !strings.Contains(got, "about 2s") {
		t.Error(got)
	}
}

func TestAKillIsResentToAProcedureThatMovedOn(t *testing.T) {
	asked := time.Unix(1000, 0)
	killed := model.Process{ID: 7, QueryID: model.N(9), User: "app", Host: "h:1", Command: "Query", Time: time.Minute}
	hit := Pick{Hit: Sighting{Row: &killed, At: asked}}
	at := func(after time.Duration, query int64, state string) (*model.Process, time.Time) {
		p := killed
		p.QueryID, p.State = model.N(query), state
		return &p, asked.Add(after)
	}
	for name, c := range map[string]struct {
		kind  Kind
		after time.Duration
		query int64
		state string
		again int
		want  bool
	}{
		"it runs another statement of it":     {Query, 2 * time.Second, 12, "", 0, true},
		"it is the statement that was killed": {Query, 2 * time.Second, 9, "", 0, false},
		"it was told only just now":           {Query, 100 * time.Millisecond, 12, "", 0, false},
		"it commits":                          {Query, 2 * time.Second, 12, "Waiting for certification", 0, false},
		"it was told often enough":            {Query, 2 * time.Second, 12, "", MostHits - 1, false},
		"its connection is to be ended":       {Connection, 2 * time.Second, 12, "", 0, false},
	} {
		target := &killTarget{Pick: hit, resends: c.again}
		p, now := at(c.after, c.query, c.state)
		if got := target.needsResend(c.kind, p, now); got != c.want {
			t.Errorf("%s: told again: %t", name, got)
		}
	}
	if (&killTarget{Pick: hit}).needsResend(Query, nil, asked.Add(time.Minute)) {
		t.Error("a thread that is gone is told again")
	}
}
