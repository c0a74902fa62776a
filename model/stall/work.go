package stall

import (
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
)

const (
	// LargeRows is the least that can make a write-set slow by its size.
	LargeRows = 1000
	// ManyRows are sure to, so that the write-set need not be seen to last.
	ManyRows = 20_000
	// Crowd is the least number of clients at work that can saturate a node: fewer are a few reports, even on one core.
	Crowd   = 6
	lasting = 2 * time.Second
)

func runningChange(l Look) *Stall {
	p := threads.RunningDDL(l.Node)
	if p == nil || threads.WaitsForLock(p) {
		return nil
	}
	return &Stall{Cause: model.CauseSchemaChange, Threads: []*model.Process{p}}
}

func keylessTable(l Look) *Stall {
	table, applier := threads.KeylessTable(l.Node)
	if applier == nil {
		return nil
	}
	return &Stall{Cause: model.CauseKeyless, Table: table, Threads: []*model.Process{applier}}
}

// largeWriteSet finds the one write-set that a node is busy with. If that is small, the cause is undecided.
func largeWriteSet(l Look) *Stall {
	if l.Node.Rates.Committed.V > 0 && l.Frozen == 0 {
		return nil
	}
	switch p, rows := writeSetOn(l.Node); {
	case rows >= LargeRows:
		return &Stall{Cause: model.CauseLarge, Threads: []*model.Process{p}, Rows: rows}
	case l.Frozen >= StuckAfter && threads.AppliesLarge(l.Node, l.Frozen):
		return &Stall{Cause: model.CauseLarge}
	case p != nil:
		return &Stall{Cause: model.CauseUndecided, Guess: true, Threads: []*model.Process{p}, Rows: rows}
	}
	return nil
}

// writeSetOn returns the applier or committing client that has the most rows, of those that take their time.
func writeSetOn(n *model.Node) (found *model.Process, rows int64) {
	open := n.Sample.Slow.Transactions
	if open == nil || len(open.Rows) == 0 {
		return nil, 0
	}
	process := n.ProcessFinder(len(open.Rows))
	for i := range open.Rows {
		t := &open.Rows[i]
		if p := process(t.Thread); p != nil && t.Modified > rows && takesTime(n.Sample, p, t) {
			found, rows = p, t.Modified
		}
	}
	return found, rows
}

func takesTime(on *model.Sample, p *model.Process, t *model.Transaction) bool {
	phase, many := threads.PhaseOf(p.State, p.System()), t.Modified >= ManyRows
	switch {
	case threads.WaitsForLock(p), WaitsForSpace(p):
		return false
	case p.User == model.SystemUser:
		return (phase == threads.PhaseApplying && t.Age >= lasting) || (phase != threads.PhaseApplied && many)
	}
	sameStatement := on.At.Sub(on.Slow.Transactions.At) <= p.Time+on.Processes.Age+time.Second
	return many && sameStatement && phase >= threads.PhaseFlow && phase <= threads.PhaseCommitting
}
