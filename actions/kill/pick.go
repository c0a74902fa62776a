package kill

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/mark"
	"github.com/galeratop/galeratop/model/threadfilter"
	"github.com/galeratop/galeratop/model/threads"
)

// Pick is a thread that a person or a watch rule has chosen, and what has become of its kill.
type Pick struct {
	Sighting
	// Outcome has the stage Waiting until the thread is hit or left alone. Gone is true if it had ended by itself.
	Outcome actions.Outcome
	Gone    bool
	// Hit is the thread as it was read before its KILL, with the time of that KILL.
	Hit Sighting
	// Alone is true for a statement that is known to run outside the total order.
	Alone bool
	// Guarded is true unless a person has chosen the KILL for this very thread; see safeEnding.
	Guarded bool
}

// Protected is threads.Protected, but lets a schema change be cancelled while it runs alone and waits for its table.
func (p *Pick) Protected(now *model.Process, on *model.Sample) string {
	if p.Alone && threads.RunsDDL(now) && threads.WaitKind(now) == model.LockMetadata {
		return ""
	}
	return threads.Protected(now, on)
}

// Picks are some threads of one node.
type Picks struct {
	Threads []*Pick
	// Closes asks to end their connections, whatever they run by then.
	Closes bool
	// Rule, if set, is the watch rule that they must still match.
	Rule *threadfilter.Filter
}

// picked is the policy for Picks.
type picked struct {
	Picks
	once
	open map[uint64]*Pick // those without an outcome
}

func (all *picked) covers(read *reading, t *thread) bool {
	pick := all.open[t.ID]
	return pick != nil && pick.Mismatch(t.Process, read.answered, all.Closes) == nil && all.matchesRule(t)
}

func (all *picked) matchesRule(t *thread) bool {
	return all.Rule == nil || (all.Rule.Match(&t.Thread) && all.Rule.Certain(&t.Thread))
}

func (all *picked) decide(_ *reading, t *thread) (ending, reason) {
	switch pick := all.open[t.ID]; {
	case pick.Protected(t.Process, t.Node.Sample) != "":
		return leftAlone, protected
	case pick.Guarded && all.Closes:
		return closeUnless(cmp.Or(whyInDoubt(t), whyNotEmpty(t)))
	case all.Closes:
		return byConnection, none
	case pick.Guarded:
		return safeEnding(t)
	}
	return byQuery, none
}

// order has the newest connections first. They tend to be at the end of a queue, where nobody moves up when they leave.
func (all *picked) order(_ *reading, _, victims []*thread) []*thread {
	slices.SortFunc(victims, func(a, b *thread) int { return cmp.Compare(b.ID, a.ID) })
	return victims
}

// killPicked kills some threads of one node, each if it still is what was picked. It sets the Outcome of all, unless
// the run is cancelled. The node must be the one that they were picked from.
func killPicked(ctx context.Context, r *actions.Run, n *model.Node, picks Picks) {
	const mostRounds = 5 // in a row without an outcome
	all := &picked{Picks: picks, open: make(map[uint64]*Pick, len(picks.Threads))}
	for _, p := range picks.Threads {
		p.Outcome, p.Gone, all.open[p.Row.ID] = actions.Outcome{}, false, p
	}
	from := reader{options: &r.Runner.Options, node: n, picked: true, typed: picks.Rule != nil}
	w := newSweeper(from, all, new(atomic.Bool))
	defer w.close()
	for fruitless := 0; len(all.open) > 0 && !isStopping(r); fruitless++ {
		var last pass
		before := len(all.open)
		err := all.pass(ctx, w, &last)
		all.settle(ctx, w, &last, err, fruitless >= mostRounds)
		if len(all.open) < before {
			fruitless = 0
		} else {
			time.Sleep(passInterval / 2)
		}
		if db.Broken(err) {
			w.close()
		}
	}
}

func (all *picked) pass(ctx context.Context, w *sweeper, out *pass) error {
	ctx, cancel := context.WithTimeout(ctx, Patience)
	defer cancel()
	if err := w.connect(ctx); err != nil {
		return err
	}
	if err := w.look(ctx, out, slices.Collect(maps.Keys(all.open))...); err != nil {
		return err
	}
	return w.killDue(ctx, out, slices.ContainsFunc(all.Threads, func(pick *Pick) bool { return pick.Guarded }))
}

func isStopping(r *actions.Run) bool {
	select {
	case <-r.Stopping():
		return true
	default:
		return false
	}
}

func (all *picked) settle(ctx context.Context, w *sweeper, p *pass, err error, last bool) {
	rows := map[uint64]*thread{}
	for i := 0; p.read != nil && i < len(p.read.threads); i++ {
		rows[p.read.threads[i].ID] = &p.read.threads[i]
	}
	denied := denials{session: w.session, name: w.node.Name}
	for _, id := range slices.Collect(maps.Keys(all.open)) {
		pick, a := all.open[id], w.attempts[id]
		switch {
		case a != nil && a.hits > 0:
			pick.settle(actions.Verifying, "The server accepted the command.")
		case a != nil && db.Broken(a.err):
			pick.settle(actions.Verifying, "The server did not answer. galeratop checks whether the KILL took effect.")
		case a != nil && a.err != nil:
			pick.miss(actions.Wrong, denied.explain(ctx, a.err))
		case p.read == nil: // a pass ends before its reading only with an error
			pick.miss(actions.Wrong, "its row could not be read again: "+model.Printable(err.Error(), 300))
		default:
			all.settleUnhit(w, pick, p.read, rows[id], last)
		}
		if a != nil {
			pick.Hit, pick.Outcome.Ran = Sighting{&a.row, a.at}, a.sent
		}
		if pick.Outcome.Stage != actions.Waiting {
			delete(all.open, id)
		}
	}
}

// settleUnhit leaves a pick open if the next pass may still hit it. t is nil if the list lacks it.
func (all *picked) settleUnhit(w *sweeper, pick *Pick, read *reading, t *thread, last bool) {
	switch {
	case t == nil && w.session != nil && !w.session.Server.CanSeeAll:
		pick.miss(actions.Stopped, "it is not visible, since the account lacks PROCESS on "+w.node.Name)
	case all.Rule != nil && (t == nil || !all.covers(read, t)):
		pick.miss(actions.Stopped, "it has ended, or no longer matches the rule")
	case t == nil:
		pick.Gone = true
		pick.settle(actions.Done, "The thread was already gone.")
	default:
		all.settleListed(w, pick, read, t, last)
	}
}

func (all *picked) settleListed(w *sweeper, pick *Pick, read *reading, t *thread, last bool) {
	// MariaDB can misreport a thread for an instant; see steady in package db.
	flickers := t.Command == "Busy" || (t.State == threads.Isolated && !threads.RunsDDL(t.Process))
	mismatch := pick.Mismatch(t.Process, read.answered, all.Closes)
	protected := pick.Protected(t.Process, t.Node.Sample)
	switch {
	case flickers && !last:
	case mismatch != nil && w.attempts[t.ID] != nil && !all.Closes:
		pick.Gone = true
		pick.settle(actions.Done, "The statement ended on its own.")
	case mismatch != nil:
		pick.Gone = true
		pick.miss(actions.Stopped, mark.Plain(mismatch.Text))
	case protected != "":
		pick.settle(actions.Stopped, humanize.Sentence("The thread was not killed: "+protected))
	case t.spared != none:
		pick.miss(actions.Stopped, "it is "+reasonTexts[t.spared])
	case last:
		pick.miss(actions.Wrong, "no KILL has reached it")
	}
}

// NotKilled begins the outcome of a thread that no KILL has hit.
const NotKilled = "The thread was not killed."

func (p *Pick) miss(stage actions.Stage, why string) { p.settle(stage, humanize.Join(NotKilled, why)) }

func (p *Pick) settle(stage actions.Stage, text string) {
	p.Outcome.Stage, p.Outcome.Text = stage, text
}
