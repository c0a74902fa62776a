package groupstall

import (
	"slices"

	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/judge"
	"github.com/galeratop/galeratop/model/stall"
	"github.com/galeratop/galeratop/model/threads"
)

// Standstill is the paused share from which clients see a stall.
const Standstill = 0.8

// groupLadder continues that of package stall, with what lies between the nodes or follows only from a stop. Flow
// control brings the bottleneck of the node that asks for it.
var groupLadder = []func(*Stop, *rule.View) *stall.Stall{
	(*Stop).badLink, (*Stop).unsteadyMember, (*Stop).silentMember, (*Stop).flowControl, (*Stop).lockedClients,
	(*Stop).pausedWriter, (*Stop).lateMember, (*Stop).regrouping,
}

func (s *Stop) findCauses(v *rule.View) []*stall.Stall {
	all := Where(v, func(one *stall.Stall) bool { return s.followsFrom(v, one) })
	for _, rung := range groupLadder {
		if found := rung(s, v); found != nil {
			all = append(all, found)
		}
	}
	slices.SortStableFunc(all, func(a, b *stall.Stall) int { return lists.FalseFirst(a.Guess, b.Guess) })
	return all
}

// followsFrom reports whether a stall can account for the stop: it is old enough, and reaches the waiting clients.
func (s *Stop) followsFrom(v *rule.View, one *stall.Stall) bool {
	n, hasWaiters := one.Node, slices.Contains(s.Nodes, one.Node)
	switch {
	case one.Wait.For > 0:
		return threads.StandsStill(n)
	case one.Lock.Change != nil: // a desynced node stops only its own clients
		return one.Lock.Change.Time*2 >= s.Lasts && (n.Synced() || hasWaiters)
	case one.Cause == model.CauseLock:
		return hasWaiters || threads.AppliersHeld(n)
	case one.Cause == model.CauseSchemaChange:
		return ChangeOf(v, one).Age*2 >= s.Lasts
	case !one.IsFinal() && Pauses(v, n, Standstill): // its bottleneck may have taken its place
		return Flow(v, n).Cause == one.Cause && one.Cause.Decided()
	}
	return one.Cause.Decided()
}

// badLink is a cause because a write-set is ordered only once all members have it.
func (*Stop) badLink(v *rule.View) *stall.Stall {
	b := v.NetworkTroubled()
	if b == nil {
		return nil
	}
	return &stall.Stall{Node: v.Node(b.Links[0].Ends[0]), Cause: model.CauseNetwork, Sign: stall.BadLink}
}

// unsteadyMember blames a node that comes and goes. While the group regroups, it looks like the writers' own fault.
func (*Stop) unsteadyMember(v *rule.View) *stall.Stall {
	n := unsteady(v)
	mayHoldUp := func(o *model.Node) bool { return backedUp(o) || isSilent(o) || isLate(v, o) }
	if n == nil || anyOther(v, n, mayHoldUp) {
		return nil
	}
	return &stall.Stall{Node: n, Cause: model.CauseSilent, Sign: stall.DropsOut, Guess: true}
}

func anyOther(v *rule.View, n *model.Node, is func(*model.Node) bool) bool {
	return slices.ContainsFunc(v.Nodes, func(o *model.Node) bool { return o != n && is(o) })
}

// silentMember blames an unreachable member: no write-set is ordered until it answers or is evicted.
// A node that has write-sets to apply does not wait for that: they are ordered. Its list of members may be out of date.
func (*Stop) silentMember(v *rule.View) *stall.Stall {
	n := lists.Find(v.Nodes, isSilent)
	if n == nil || slices.ContainsFunc(v.Nodes, backedUp) {
		return nil
	}
	return &stall.Stall{Node: n, Cause: model.CauseSilent, Sign: stall.NoAnswer, Guess: true}
}

func isSilent(n *model.Node) bool { return judge.IsUnreadMember(n) && n.Link != model.LinkConnecting }

// isLate is also true of a node that counts as up, because it has been slow before and is given more time.
func isLate(v *rule.View, n *model.Node) bool { return judge.IsMember(n) && wasLate(v, n, v.At, 0) }

// lateMember is the last resort before the node of the waiting clients is blamed.
func (s *Stop) lateMember(v *rule.View) *stall.Stall {
	n := lists.Find(v.Nodes, func(n *model.Node) bool { return n.Up() && isLate(v, n) && !isCrowded(v, n) })
	if n == nil || anyOther(v, n, backedUp) {
		return nil
	}
	if s.Lasts < unknownAfter && len(lapses(v, n)) == 0 { // one late answer is too little to raise the alarm sooner
		return nil
	}
	return &stall.Stall{Node: n, Cause: model.CauseSilent, Sign: stall.NoAnswer, Guess: true}
}

// regrouping blames the node that leaves or joins: nothing is ordered until the members agree on the new view.
// That usually takes a moment, and is then no incident.
func (s *Stop) regrouping(v *rule.View) *stall.Stall {
	regroups := func(n *model.Node) bool {
		changes := v.Past.Node(n.ID).ViewChanges
		justEnded := len(changes) > 0 && v.At.Sub(changes[len(changes)-1]) <= sameTime
		negotiates := n.Status().EVSState == "GATHER" || n.Status().EVSState == "INSTALL"
		return n.Synced() && (negotiates || justEnded)
	}
	outside := v.Select(func(n *model.Node) bool { return !n.Defunct() && (!n.Synced() || !judge.IsMember(n)) })
	if s.Lasts < unknownAfter || len(outside) == 0 || !slices.ContainsFunc(v.Nodes, regroups) {
		return nil
	}
	latest := slices.MaxFunc(outside, func(a, b *model.Node) int { return a.Since.Compare(b.Since) })
	return &stall.Stall{Node: latest, Cause: model.CauseSilent, Sign: stall.Regroups, Guess: true}
}

func (*Stop) flowControl(v *rule.View) *stall.Stall {
	if v.Flow == nil || v.Flow.Paused.V < Standstill {
		return nil
	}
	if brakes := v.Flow.Brakes(); len(brakes) > 0 {
		n, cause := v.Node(brakes[0].ID), brakes[0].Cause
		guess := !rule.Proves(cause, v.Bottleneck(n).Rivals)
		if own := On(v, n.ID); own != nil && own[0].Cause == cause {
			guess = own[0].Guess
		}
		return &stall.Stall{Node: n, Cause: cause, Sign: stall.AsksForPause, Guess: guess}
	}
	if slices.ContainsFunc(v.Nodes, backedUp) { // it has asked, and its status is stuck too
		return nil
	}
	return &stall.Stall{Sign: stall.UnaskedPause, Guess: true}
}

// lockedClients blames a lock that only clients wait for, on a node where no commit or applier could hold it.
func (s *Stop) lockedClients(v *rule.View) *stall.Stall {
	n := s.Longest.Node
	if n == nil || !threads.WaitsForLock(s.Longest.Thread) {
		return nil
	}
	if threads.Foremost(n) != nil || slices.ContainsFunc(v.Nodes, backedUp) {
		return nil
	}
	lock := stall.LockOn(n, threads.LockOwner(n), nil)
	return &stall.Stall{Node: n, Cause: model.CauseLock, Lock: lock, Guess: lock.Holder == nil && !threads.Held(n)}
}

// pausedWriter blames the lock with which a node has desynced itself, where the server lists no locks.
func (s *Stop) pausedWriter(v *rule.View) *stall.Stall {
	n := s.Nodes[0]
	if look := Look(v, n); look.Transfer() != nil || !PausedByLock(v, n) || !look.DesyncedByItself() {
		return nil
	}
	return &stall.Stall{Node: n, Cause: model.CauseLock, Sign: stall.Desynced, Guess: true, Lock: stall.Lock{}.OnServer(n)}
}

// backedUp reports whether a node has write-sets that it does not get to.
func backedUp(n *model.Node) bool {
	return n.Synced() && n.Status().RecvQueue.V > 0 && n.Rates.Committed.Known && n.Rates.Committed.V == 0
}

// PausedByLock reports whether a node is desynced, and neither by hand, nor for a schema change or an unseen joiner.
func PausedByLock(v *rule.View, n *model.Node) bool {
	count := n.Status().DesyncCount.V
	if manual, _ := n.DesyncedByHand(); manual {
		count--
	}
	if count <= 0 || threads.RunsRSU(n) {
		return false
	}
	return Look(v, n).ReadLockOwner() != nil || !galera.HasUnseenMember(v.Snapshot, n)
}

// Pauses reports whether a node is among those that pause the writers for at least a share of the time.
func Pauses(v *rule.View, n *model.Node, share float64) bool {
	f := Flow(v, n)
	return f != nil && f.Brake != "" && v.Flow.Paused.V >= share
}

// Changes returns the schema changes that run or wait.
func Changes(v *rule.View) []threads.SchemaChange {
	return rule.Once(v, func(v *rule.View) []threads.SchemaChange { return threads.SchemaChanges(v.Snapshot) })
}

// ChangeOf returns a stall's schema change, as it runs on all nodes.
func ChangeOf(v *rule.View, s *stall.Stall) *threads.SchemaChange {
	here, all := threads.Place{Node: s.Node, Thread: s.Threads[0]}, Changes(v)
	return &all[slices.IndexFunc(all, func(c threads.SchemaChange) bool { return slices.Contains(c.Runs, here) })]
}
