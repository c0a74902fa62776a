package db

import (
	"time"

	"github.com/galeratop/galeratop/collector/innodb"
	"github.com/galeratop/galeratop/model"
)

// Deadlocks reads InnoDB's count of deadlocks and, only if that has moved, its status text: on a busy server the text
// takes the lock system's mutex and may be a megabyte. Where the count is partial, the text is read each time.
var Deadlocks = &Statement{
	Name: "deadlocks", Subject: model.SubjectDeadlocks, Grant: "PROCESS",
	Cadence: Cadence{
		Visible: 5 * time.Second, Expensive: true, Continues: true, Prompted: mayHaveDeadlocked,
		Volatile: func(s *model.Slow) bool {
			d := s.Deadlocks
			return d.At.Sub(d.Recent(d.At).To) < deadlocksEagerFor
		},
	},
	Start: func(s *model.Sample) {
		var next model.Deadlocks
		if s.Slow.Deadlocks != nil {
			next = *s.Slow.Deadlocks
			next.Reading = model.Reading{}
		}
		next.Partial = s.Server.Flavour != model.FlavourMariaDB && s.Server.Release < countsAllDeadlocks
		s.Slow.Deadlocks = &next
	},
	Parts: []*Statement{deadlockCounter, latestDeadlock},
}

// The counter is read on every tick for deadlocksEagerFor after a deadlock. Where it is no status variable, it is read
// every deadlocksInterval otherwise.
const (
	deadlocksEagerFor = 10 * time.Second
	deadlocksInterval = 20 * time.Second
)

// countsAllDeadlocks is the release of MySQL with a new deadlock detector. The old one does not count a deadlock whose
// victim is the transaction that closed the cycle (seen on 5.7.20).
const countsAllDeadlocks model.Release = 80018

func mayHaveDeadlocked(s *model.Sample, last LastRead) bool {
	switch c := s.Counts; {
	case last.At.IsZero() || last.Volatile:
		return true
	case c == nil || !deadlockCounter.Forms[0].Supports(&s.Server):
		return s.At.Sub(last.At) >= deadlocksInterval
	default: // a new connection does not know what happened before it
		return c.At.After(last.At) && (c.Of[model.CountDeadlocks] > 0 || c.Span == 0)
	}
}

const deadlockMetric = " FROM information_schema.INNODB_METRICS WHERE NAME = 'lock_deadlocks'"

var deadlockCounter = &Statement{
	Name: "deadlock counter",
	Forms: []Form{
		{
			Flavours: []model.Flavour{model.FlavourMariaDB}, Since: 100500,
			SQL: "SHOW GLOBAL STATUS LIKE 'Innodb_deadlocks'", Columns: []string{"Variable_name", "Value"},
		},
		{
			Flavours: MySQLFamily, Columns: []string{"NAME", "deadlocks"},
			SQL: "SELECT NAME, IF(STATUS = 'enabled', COUNT, NULL) AS deadlocks" + deadlockMetric,
		},
		{SQL: "SELECT NAME, COUNT AS deadlocks" + deadlockMetric, Columns: []string{"NAME", "deadlocks"}},
	},
	Row: func(s *model.Sample, r Row) { innodb.CountDeadlocks(s.Slow.Deadlocks, r.Num(1), s.Counts, time.Now()) },
}

var latestDeadlock = &Statement{
	Name:   "latest deadlock",
	Forms:  []Form{{SQL: "SHOW ENGINE INNODB STATUS", Columns: []string{"Type", "Name", "Status"}}},
	Unless: func(s *model.Sample) bool { return !s.Slow.Deadlocks.Unread && !s.Slow.Deadlocks.Partial },
	Row:    func(s *model.Sample, r Row) { innodb.DescribeDeadlock(s.Slow.Deadlocks, r.Raw(2), time.Now()) },
}
