package threads

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/sqlscan"
	"github.com/galeratop/galeratop/model"
)

// BlockedChange returns the schema change of one of the node's own clients that has its place in the total order and
// waits for a lock, or nil. Everything after it waits too, although no applier shows a lock.
func BlockedChange(s *model.Snapshot, n *model.Node) *model.Process {
	if !n.Up() || n.Status().State() == model.StateDonor && HeldGlobally(n) {
		return nil
	}
	var oldest *model.Process
	for i := range n.Sample.Processes.Rows {
		if p := &n.Sample.Processes.Rows[i]; p.Time >= time.Second && !p.System() && ChangesSchema(p) {
			oldest = Longer(oldest, p)
		}
	}
	switch {
	case oldest == nil:
		return nil
	case WaitsForLock(oldest):
		return oldest
	// MariaDB shows this state both before a change has its turn and while it waits for LOCK TABLES.
	case strings.HasPrefix(oldest.State, Isolated) && n.Synced() && ordered(s, n, oldest) && !workAhead(n, oldest):
		return oldest
	}
	return nil
}

// ordered reports whether the group has received a node's schema change: another node is past it or runs it.
func ordered(s *model.Snapshot, n *model.Node, change *model.Process) bool {
	runsIt := func(p model.Process) bool {
		return p.System() && SameStatement(sqlscan.Start(p.Query), sqlscan.Start(change.Query))
	}
	return slices.ContainsFunc(s.Nodes, func(o *model.Node) bool {
		if o == n || !o.Up() || o.Status().ClusterStateUUID != n.Status().ClusterStateUUID {
			return false
		}
		return o.Status().LastCommitted.V > n.Status().LastCommitted.V || slices.ContainsFunc(o.Sample.Processes.Rows, runsIt)
	})
}

// workAhead reports whether a schema change may be waiting for an earlier write-set on its node.
func workAhead(n *model.Node, change *model.Process) bool {
	return slices.ContainsFunc(n.Sample.Processes.Rows, func(p model.Process) bool {
		phase := PhaseOf(p.State, p.System())
		if Applies(n.Sample, &p) {
			return p.State != "" && phase != PhaseCertifying && phase != PhaseApplied && phase != PhaseStandby
		}
		return p.Active() && p.Time >= change.Time && (phase == PhaseCommitting || phase == PhaseReplaying)
	})
}

// ChangeOwner returns the client whose lock blocks a schema change. It is nil unless a lock list that was read during
// the wait names it.
func ChangeOwner(n *model.Node, change *model.Process) *Owner {
	if change.System() || waitsForServerLock(change) {
		return LockOwner(n)
	}
	locks := freshLocks(n.Sample)
	if locks == nil || n.Sample.At.Sub(locks.At) > change.Time {
		return nil
	}
	tables := Tables(change)
	var best *model.Lock
	for i := range locks.Known {
		l := &locks.Known[i]
		if l.Pending || l.Kind != model.LockMetadata || l.Thread == change.ID || !slices.Contains(tables, l.Object) {
			continue
		}
		if best != nil && !stronger(l, best) {
			continue
		}
		if p := n.Process(l.Thread); p == nil || mayHold(n, p, l) {
			best = l
		}
	}
	if best == nil {
		return cmp.Or(soleTableOwner(n), ownerByWait(n, change))
	}
	return &Owner{best.Thread, n.Process(best.Thread), best.Object}
}

// ownerByWait finds the running statement that a change waits for, on a server that lists no locks.
func ownerByWait(n *model.Node, change *model.Process) *Owner {
	if kindByState(change) == "" { // the waits of such a change are worked out from its owner
		return nil
	}
	waits := factsOf(n).threads().wait
	if w := waits[change.ID]; w != nil {
		return rootOf(n, waits, w)
	}
	return nil
}

// mayHold reports whether a thread's lock can be what a schema change waits for. A client that only waits with an
// ordinary lock in hand is another victim.
func mayHold(n *model.Node, p *model.Process, l *model.Lock) bool {
	if p.System() || OwnThread(p, n.Sample) {
		return false
	}
	return explicit(l) || !strings.HasPrefix(p.State, "Waiting ")
}
