package groupstall

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/stall"
	"github.com/galeratop/galeratop/model/threads"
)

// Stop is a write stop: clients want to commit, and nothing commits on any node.
type Stop struct {
	Lasts   time.Duration
	Waiting int            // clients
	Nodes   []*model.Node  // those with waiting clients, most first
	Longest threads.Place  // the longest-waiting client, if visible
	Causes  []*stall.Stall // best evidence first; empty if unknown
}

const (
	// stopAfter is how long commits must stall to count as a stop.
	stopAfter = 2 * time.Second
	// unknownAfter applies instead if no cause is found: a briefly busy disk recovers by itself.
	unknownAfter = 5 * time.Second
)

// CurrentStop returns the snapshot's write stop, or nil.
func CurrentStop(v *rule.View) *Stop { return rule.Once(v, findStop) }

func findStop(v *rule.View) *Stop {
	s := &Stop{}
	waits := make(map[*model.Node]int)
	for _, n := range v.Nodes {
		if !n.Up() || !n.Status().InPrimary() {
			continue
		}
		if here := s.count(n); here > 0 {
			waits[n] = here
			s.Waiting += here
			s.Nodes = append(s.Nodes, n)
		}
	}
	stood := v.Past.Writes.Stalled()
	if s.Waiting == 0 || stood == 0 {
		return nil
	}
	slices.SortFunc(s.Nodes, func(a, b *model.Node) int {
		return cmp.Or(waits[b]-waits[a], strings.Compare(a.Name, b.Name))
	})
	longest := stood
	if s.Longest.Thread != nil {
		longest = s.Longest.Thread.Time
	}
	s.Lasts = v.Past.Writes.StopDuration(v.Snapshot, longest)
	if s.Lasts < stopAfter {
		return nil
	}
	s.Causes = s.findCauses(v)
	if len(s.Causes) == 0 && s.Lasts < unknownAfter {
		v.Suspect(model.LevelCritical) // or a check would end with the warning that the clients wait
		return nil
	}
	return s
}

// count returns how many clients of a node wait to write. If the account cannot see them, it counts the transactions
// that are open while write-sets queue up.
func (s *Stop) count(n *model.Node) int {
	if st := n.Status(); n.Sample.Processes.OwnOnly && st.RecvQueue.V > 0 {
		return int(max(st.OpenTransactions.V, 0))
	}
	here := 0
	for i := range n.Sample.Processes.Rows {
		p := &n.Sample.Processes.Rows[i]
		if !WantsCommit(n, p) {
			continue
		}
		here++
		if s.Longest.Thread == nil || p.Time > s.Longest.Thread.Time {
			s.Longest = threads.Place{Node: n, Thread: p}
		}
	}
	return here
}

// WantsCommit reports whether a client is waiting to commit or cannot write. It excludes large transactions, which
// commit slowly anyway, and schema changes, which are a cause rather than a victim.
func WantsCommit(n *model.Node, p *model.Process) bool {
	if !p.Active() || p.Time < time.Second || threads.OwnThread(p, n.Sample) || threads.DefinesTables(p.Query) {
		return false
	}
	if stall.WaitsForSpace(p) {
		return true
	}
	if largeCommit(n, p) {
		return false
	}
	if threads.WaitsForLock(p) {
		return stall.Writes(p)
	}
	phase := threads.PhaseOf(p.State, false)
	return phase >= threads.PhaseIsolation && phase <= threads.PhaseCommitting
}

// largeCommit reports whether a thread's commit may be slow because of its size: it changed many rows, or they have not
// been counted yet.
func largeCommit(n *model.Node, p *model.Process) bool {
	const uncounted = 5 * time.Second
	t := n.Sample.Slow.Transactions
	if t == nil || t.Error != "" {
		return false
	}
	if n.Sample.At.Sub(t.At) > p.Time {
		return p.Time < uncounted // the list is older than the statement
	}
	trx := threads.OpenTransaction(n, p.ID)
	return trx != nil && trx.Modified > stall.LargeRows
}
