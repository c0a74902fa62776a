package load

import (
	"fmt"
	"slices"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/groupstall"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/mark"
	"github.com/galeratop/galeratop/model/stall"
	"github.com/galeratop/galeratop/model/threads"
)

const (
	// longerLook is how long after connecting a one-shot check waits for heavy work to stall the writers twice.
	longerLook = 12 * time.Second
	// holdupsOver is how long after the last stall the finding is only a notice.
	holdupsOver = 20 * time.Second
)

// mayHoldUp reports whether a client's statement can stall the writers of all nodes: a schema change, or a bulk write.
func mayHoldUp(n *model.Node, p *model.Process) bool {
	const bulky = 100 * time.Millisecond
	switch {
	case !p.Active() || p.System() || threads.OwnThread(p, n.Sample):
		return false
	case threads.DefinesTables(p.Query):
		return true
	}
	working := threads.PhaseOf(p.State, false) < threads.PhaseIsolation && !threads.WaitsForLock(p)
	return stall.Writes(p) && working && (p.Time >= time.Second || p.Cut && p.Time >= bulky)
}

// rowWaiters returns the threads that wait for a row. Their state is that of work.
func rowWaiters(n *model.Node) map[uint64]bool {
	if n.Status().RowLockWaits.V == 0 {
		return nil
	}
	waits := map[uint64]bool{}
	for _, w := range threads.Waits(n) {
		waits[w.Waiter] = w.Kind == model.LockRow
	}
	return waits
}

// hasLargeWriteSets shows a bulk load whose statements are too short to be caught in the process list.
func hasLargeWriteSets(n *model.Node) bool {
	const average = 16 << 10
	return n.Up() && n.Sample.Counts != nil &&
		n.Sample.Counts.WriteSetBytes > average*max(n.Sample.Counts.Of[model.CountOrdered], 1)
}

// noteHoldups adds the snapshot to the memory, and returns when the watch began.
func noteHoldups(v *rule.View) (began time.Time) {
	m := &v.Past.Holdups
	m.Forget(v.At)
	var held threads.Place
	for _, n := range v.Nodes {
		if !n.Up() || !n.Status().InPrimary() {
			continue
		}
		if connected := n.Sample.Server.Connected; began.IsZero() || connected.Before(began) {
			began = connected
		}
		waiting := rowWaiters(n)
		for i := range n.Sample.Processes.Rows {
			switch p := &n.Sample.Processes.Rows[i]; {
			case waiting[p.ID]:
			case mayHoldUp(n, p):
				m.Work = rule.HoldupWork{Node: n.ID, Thread: *p, At: n.Sample.At}
			case groupstall.WantsCommit(n, p) && !threads.WaitsForLock(p) && (held.Thread == nil || p.Time > held.Thread.Time):
				held = threads.Place{Node: n, Thread: p}
			}
		}
	}
	if held.Thread != nil {
		at := held.Node.Sample.At
		m.Waited(held.Node.ID, at.Add(-held.Thread.Time), at)
	}
	return began
}

// sawWork reports whether heavy work ran lately. Until the locks were read, a wait may have passed for it.
func sawWork(v *rule.View, w *rule.HoldupWork) bool {
	if v.At.Sub(w.At) >= rule.Afterwards {
		return false
	}
	n := v.Node(w.Node)
	return n == nil || !rowWaiters(n)[w.Thread.ID]
}

func findHoldups(v *rule.View) []model.Finding {
	began, m := noteHoldups(v), &v.Past.Holdups
	large := v.Past.Spells.Lately(rule.Spell{What: "large write-sets"}, slices.ContainsFunc(v.Nodes, hasLargeWriteSets))
	heavy := large || sawWork(v, &m.Work)
	if len(m.Stalls) < 2 && heavy && v.At.Sub(began) < longerLook {
		v.Suspect(model.LevelNotice)
	}
	if len(m.Stalls) == 0 {
		return nil
	}
	first, last := m.Stalls[0], m.Stalls[len(m.Stalls)-1]
	source := v.Node(last.Work.Node)
	if source == nil {
		return nil
	}
	f := model.Finding{
		Since: first.From, Timed: true,
		Why: "All nodes apply a schema change or a large write-set in order, and later commits wait behind it.",
		Do: []string{
			"Ask whether that work can wait for a quiet hour, or go in smaller transactions.",
			"If it loads a dump, create the indexes with the table, and not after its rows.",
		},
	}
	var longest time.Duration
	for _, s := range m.Stalls {
		longest, f.Nodes = max(longest, s.To.Sub(s.From)), lists.AppendNew(f.Nodes, s.Node)
	}
	f.Title = fmt.Sprintf("Writes on %s stalled for at least %.1fs", v.JoinNames(f.Nodes), longest.Seconds())
	if len(m.Stalls) > 1 {
		f.Title = fmt.Sprintf("Writes on %s stalled %d times in %s, for up to %.1fs",
			v.JoinNames(f.Nodes), len(m.Stalls), humanize.Span(v.At.Sub(first.From)), longest.Seconds())
	}
	if len(m.Stalls) > 1 && v.At.Sub(last.To) < holdupsOver {
		f.Level, f.Kind = model.LevelWarning, model.KindFault
	}
	f.Blame.Past = v.At.Sub(last.To) > 2*max(v.Interval, time.Second)
	p := &last.Work.Thread
	f.Title += ", while " + mark.User(p.User) + " ran on " + source.Name + ": " +
		mark.Statement(model.Printable(p.Query, 60))
	for _, s := range slices.Backward(m.Stalls[max(len(m.Stalls)-3, 0):]) {
		text := fmt.Sprintf("%s ago, for %.1fs, beside %s",
			humanize.Span(max(v.At.Sub(s.To), time.Second)), s.To.Sub(s.From).Seconds(), rule.DraftThread(&s.Work.Thread))
		f.Evidence = append(f.Evidence, rule.Fact("", "a writer waited", text))
	}
	return []model.Finding{f}
}
