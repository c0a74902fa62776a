package load

import (
	"fmt"
	"slices"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/groupstall"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/stall"
	"github.com/galeratop/galeratop/model/threads"
)

// readLocked finds nodes that apply nothing because of a client's lock, while the others still commit.
func readLocked(v *rule.View) (out []model.Finding) {
	for _, s := range groupstall.By(v, model.CauseLock) {
		n, b := s.Node, groupstall.Flow(v, s.Node)
		desynced := n.Status().State() == model.StateDonor
		switch {
		case b == nil, heldByHarmlessBackup(v, n), groupstall.Look(v, n).Transfer() != nil:
		case !desynced && (stopsAll(v, n) || waitsForChange(v, n)):
		case desynced && s.Lock.Global:
			out = append(out, lockFinding(v, s, "a backup or global read lock"))
		case tableLocked(v, n):
			out = append(out, lockFinding(v, s, "a table lock"))
		}
	}
	return out
}

// tableLocked reports whether a node's appliers have waited for a client's lock for more than a moment.
func tableLocked(v *rule.View, n *model.Node) bool {
	stuck := stuckFor(v.Past.Node(n.ID).Queue)
	return slices.ContainsFunc(n.Sample.Processes.Rows, func(p model.Process) bool {
		return threads.Applies(n.Sample, &p) && threads.WaitsForLock(&p) && max(stuck, p.Time) >= stallAfter
	})
}

func lockFinding(v *rule.View, s *stall.Stall, lock string) model.Finding {
	n, b, st := s.Node, groupstall.Flow(v, s.Node), s.Node.Status()
	if s.Lock.Holder != nil {
		lock += fmt.Sprintf(" of thread %d", s.Lock.Holder.ID)
	}
	f := titled(describe(v, s), n.Name+" applies nothing: blocked by "+lock+" (queue "+b.Queue.Text()+")")
	f.About, f.Why = n.ID, "Appliers cannot break a lock held by LOCK TABLES or FLUSH TABLES. "+standsStill
	if st.State() == model.StateDonor {
		f.Why = "The node is desynced and falls behind without slowing the others, but its readers see stale data, " +
			"its own writers hang, and its backlog grows with every write in the group."
	}
	desync, _ := n.Running("wsrep_desync")
	f.Evidence = slices.Concat([]model.Evidence{
		rule.Reported(n, "wsrep_local_state_comment", st.State().String()),
		rule.Reported(n, "wsrep_desync_count", st.DesyncCount.Text()),
		rule.Reported(n, "wsrep_desync", rule.OrNone(desync)),
	}, flowEvidence(b, n), f.Evidence)
	return f
}

// standsStill is what it means when a Synced node applies nothing.
const standsStill = "The node's readers see stale data, its own writers hang, and once its queue is full, flow control pauses every writer."
