package rule

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/step"
	"github.com/galeratop/galeratop/model/mark"
	"github.com/galeratop/galeratop/model/overload"
	"github.com/galeratop/galeratop/model/sqltext"
	"github.com/galeratop/galeratop/model/threads"
)

// This file decides whether the kill of the holder of a row would cure, from the holders before it.

// turn is the time in which one transaction has held up most of a node's waiting clients.
type turn struct {
	thread      uint64
	user        string
	form        string // of the statement that it was last seen to run as the holder; "" if it was idle
	isLarge     bool
	hasQueued   bool // behind the holder before it
	first, last time.Time
}

// holders are the last turns on a node.
type holders struct {
	turns   []turn        // the oldest first
	waiting []uint64      // behind the last
	waiter  model.Process // one of those
}

func (h *holders) update(n *model.Node, now time.Time) {
	const turnsKept, lasts, longestGap = 8, 10 * time.Minute, 10 * time.Second
	h.turns = slices.DeleteFunc(h.turns, func(t turn) bool { return now.Sub(t.last) > lasts })
	if n.Status().RowLockWaits.V == 0 {
		return
	}
	holder, waiter, waiting := mainHolder(n)
	if holder == nil {
		return
	}
	h.waiter = *waiter
	last := len(h.turns) - 1
	goesOn := last >= 0 && now.Sub(h.turns[last].last) <= longestGap
	if !goesOn || h.turns[last].thread != holder.ID {
		hasQueued := goesOn && slices.Contains(h.waiting, holder.ID)
		next := turn{thread: holder.ID, user: holder.User, hasQueued: hasQueued, first: now}
		h.turns = append(h.turns[max(len(h.turns)-turnsKept, 0):], next)
	}
	t := &h.turns[len(h.turns)-1]
	t.last, t.isLarge, t.form, h.waiting = now, holder.Trx.Locked >= overload.ManyRows, "", waiting
	if holder.Active() {
		t.form = sqltext.Normalise(holder.Statement())
	}
}

// mainHolder returns the transaction that holds up the most others and does not wait itself, or nil. waiter is one
// of those.
func mainHolder(n *model.Node) (holder *threads.Thread, waiter *model.Process, waiting []uint64) {
	all := threads.Of(n)
	for i := range all {
		switch t := &all[i]; {
		case t.Wait != nil:
			waiting = append(waiting, t.ID)
		case t.Trx != nil && t.Blocks > 0 && (holder == nil || t.Blocks > holder.Blocks):
			holder = t
		}
	}
	for i := 0; holder != nil && i < len(all); i++ {
		if t := &all[i]; t.Wait != nil && t.Wait.Blocker == holder.ID {
			return holder, t.Process, waiting
		}
	}
	return nil, nil, nil
}

// isQueue reports whether the holder has come up through the queue, and is no slower than those before it.
func (t *turn) isQueue(earlier []turn) bool {
	const slack = 5 * time.Second
	alike := func(before turn) bool {
		return before.user == t.user && !before.isLarge && t.last.Sub(t.first) <= 2*before.last.Sub(before.first)+slack
	}
	return t.hasQueued && !t.isLarge && slices.ContainsFunc(earlier, alike)
}

func (t *turn) isJobAgain(earlier []turn) bool {
	alike := func(before turn) bool { return before.isLarge && before.user == t.user && before.form == t.form }
	return t.isLarge && t.form != "" && slices.ContainsFunc(earlier, alike)
}

// WeighKill changes a finding that offers to close the holder of a row. In a queue, that would fail one request and
// move the queue on by one. A job that returns needs more than one kill.
func (v *View) WeighKill(n *model.Node, f *model.Finding) {
	h := &v.Past.Node(n.ID).holders
	turns := h.turns
	if f.Action != KillConnection || len(turns) == 0 || turns[len(turns)-1].thread != f.Thread {
		return
	}
	t, earlier := &turns[len(turns)-1], turns[:len(turns)-1]
	harmless := slices.DeleteFunc(step.Of(f), func(s step.Step) bool { return s.Effect == model.EffectKill })
	switch {
	case t.isQueue(earlier):
		f.Action, f.Thread = "", 0
		f.Title += "; the clients of " + mark.User(t.user) + " hold it in turn"
		step.Set(f, harmless)
		DeclineKills(f, shortenTheHold(&h.waiter))
	case t.isJobAgain(earlier):
		f.Action, f.Thread = model.StopStatement, 0
		f.Blame.Form, f.Blame.User, f.Blame.Holders = t.form, t.user, true
		f.Title += "; that job keeps coming back"
		const text = "If they cannot wait, kill each run of the job that blocks them, and then stop whatever starts it."
		step.Set(f, append(harmless, step.On(model.EffectKill, text, n.ID)))
	}
}
