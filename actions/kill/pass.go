package kill

import (
	"cmp"
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/galeratop/galeratop/collector/db/cost"
	"github.com/galeratop/galeratop/collector/storedproc"
)

// sweeper reads one node, chooses among its threads, and kills them.
type sweeper struct {
	reader
	policy  policy
	stopped *atomic.Bool
	budget  cost.Budget
	idleFor time.Duration // how long a session of ProxySQL must have been idle to be ended there

	last     map[uint64]Sighting // the copies of the last pass
	spared   map[uint64]bool     // of those, the ones that were counted as spared
	attempts attempts
}

func newSweeper(r reader, p policy, stopped *atomic.Bool) *sweeper {
	return &sweeper{reader: r, policy: p, stopped: stopped, attempts: attempts{}}
}

// pass is the result of one look at a node.
type pass struct {
	at       time.Time
	read     *reading  // nil if the threads could not be read
	counters *counters // nil if they were not due
	// copies are the threads that the policy covers, before any kill. others are the rest with a statement.
	copies, others []*thread
	ending         int // threads that a single kill has hit, and that are still there
	killed, spared int
	sent           []string
	// unfinished is true if victims were left for the next pass.
	unfinished bool
}

// look begins a pass. It reads all clients, or only those with some IDs.
func (w *sweeper) look(ctx context.Context, out *pass, only ...uint64) error {
	const rowBytes = 50
	read, err := w.read(ctx, only...)
	if err != nil {
		return err
	}
	out.at, out.read = time.Now(), read
	seen := map[uint64]Sighting{}
	for i := range read.threads {
		t := &read.threads[i]
		covered := w.policy.covers(read, t)
		if covered {
			before, was := w.last[t.ID]
			t.restless, seen[t.ID] = was && before.isRestless(t.Process, read.answered), Sighting{t.Process, read.asked}
			out.copies = append(out.copies, t)
		} else if t.Active() {
			out.others = append(out.others, t)
		}
		if w.isEnding(read, t) {
			out.ending++
		}
		if !covered || w.spared[t.ID] { // it may be read again
			w.budget.Spend(rowBytes+len(t.LongQuery), out.at)
		}
	}
	w.last = seen
	return nil
}

// isEnding reports whether a single kill has hit a thread, which has not ended yet.
func (w *sweeper) isEnding(read *reading, t *thread) bool {
	a := w.attempts[t.ID]
	if a == nil || a.hits == 0 {
		return false
	}
	return t.Command == "Killed" || Sighting{&a.row, a.at}.SameStatement(t.Process, read.answered)
}

// sparesAll ends a pass that only counts. Its copies will be read again.
func (w *sweeper) sparesAll(out *pass) {
	for _, t := range out.copies {
		w.budget.Spend(len(t.LongQuery), out.at)
	}
}

// killDue ends a pass. examines is false if no decision depends on more than the row.
func (w *sweeper) killDue(ctx context.Context, out *pass, examines bool) error {
	due := w.policy.due(out.read, out.copies, w.attempts)
	mayBeHit := func(t *thread) bool { return t.Active() || t.Time >= w.idleFor }
	if examines && slices.ContainsFunc(due, mayBeHit) {
		hasStatements := slices.ContainsFunc(due, func(t *thread) bool { return t.Active() })
		if err := w.examine(ctx, out.read, hasStatements); err != nil {
			return err
		}
	}
	victims := w.policy.order(out.read, due, w.choose(due, out))
	// InnoDB cuts a long list of transactions. Once those that it shows are gone, it shows the next.
	isUnlisted := func(t *thread) bool { return t.spared == unlisted }
	out.unfinished = out.unfinished || (len(victims) > 0 && slices.ContainsFunc(due, isUnlisted))
	err := w.kill(ctx, slices.Clone(victims), out)
	return cmp.Or(err, w.freeSlots(ctx, victims, out))
}

// examine reads what decides on a thread beyond its row.
func (w *sweeper) examine(ctx context.Context, read *reading, hasStatements bool) error {
	const share = 4 // InnoDB's status may take so many times the bytes that statements may
	if hasStatements {
		if err := w.markCalls(ctx, read, storedproc.Read); err != nil {
			return err
		}
	}
	bytes, err := w.readWritten(ctx, read)
	w.budget.Spend(bytes/share, time.Now())
	if err != nil || !hasStatements {
		return err
	}
	return w.readAutocommit(ctx, read)
}

func (w *sweeper) choose(due []*thread, out *pass) (victims []*thread) {
	spared := map[uint64]bool{}
	for _, t := range due {
		t.ending, t.spared = w.policy.decide(out.read, t)
		switch t.spared {
		case none:
			victims = append(victims, t)
		case hasWritten, tooLarge, unlisted, inCall, inTransaction, inAutocommit:
			spared[t.ID] = true
			if !w.spared[t.ID] {
				out.spared++
			}
		}
	}
	w.spared = spared
	return victims
}

func (w *sweeper) ordersKills() bool { return reachable(w.node) && w.node.OrdersKills() }
