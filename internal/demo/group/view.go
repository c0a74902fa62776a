package group

import (
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
)

// The timers of EVS: while a member is silent nothing can be delivered, so
// writes hang; after suspectTime the others gather and install a new view.
const (
	suspectTime = 5 * time.Second
	gatherTime  = 800 * time.Millisecond
	mergeTime   = 1500 * time.Millisecond
)

// view is one component of the group: the members that agree on each other.
type view struct {
	Primary bool
	History string // wsrep_cluster_state_uuid
	Conf    int64  // 0, 1, ...; meaningless unless primary
	Seqno   int64  // the last write-set in the component's total order
	Members []*Node
	// last holds the members and weights of the last known Primary Component.
	last         []vote
	SuspectSince time.Duration // when a member went silent; 0: none is
	Gather       bool
	mergeSince   time.Duration // when another component became reachable
	frozen       bool          // the old view of a hung process
	Lag          float64       // network delay of the slowest member, in seconds
	branch       uint64        // where its writes go
	gone         []*Node       // dead members that have not been detected yet
}

// vote is a member of a Primary Component, as its group knows it.
type vote struct {
	node     *Node
	weight   int64
	identity int
}

// presentIn reports whether the member is among the nodes. One that restarted without its saved view has a new identity
// and does not count.
func (v vote) presentIn(among []*Node) bool {
	return v.identity == v.node.identity && slices.Contains(among, v.node)
}

// MemberRow is a row of mysql.wsrep_cluster_members. Like viewRow it is only written on Primary views, so it is stale
// outside one.
type MemberRow struct{ UUID, Name, Address string }

type viewRow struct {
	History     string
	view, seqno int64
	Since       time.Duration // simulated time
}

// quorate reports whether a part of the last Primary Component may stay Primary:
// 2·Σw(present) + Σw(left gracefully) > Σw(all).
func quorate(last []vote, present func(*Node) bool, left func(*Node) bool) bool {
	var here, gone, all int64
	for _, v := range last {
		all += v.weight
		switch {
		case present(v.node):
			here += v.weight
		case left(v.node):
			gone += v.weight
		}
	}
	return 2*here+gone > all
}

// install replaces the current views of v's members with v.
func (e *Engine) install(v *view) {
	e.Views = slices.DeleteFunc(e.Views, func(w *view) bool {
		return slices.ContainsFunc(v.Members, func(n *Node) bool { return n.View == w && !w.frozen && !slices.Contains(v.gone, n) }) || len(w.Members) == 0
	})
	e.Views = append(e.Views, v)
	slices.SortFunc(v.Members, func(a, b *Node) int { return strings.Compare(a.UUID, b.UUID) })
	e.assignHistory(v)
	if v.Primary {
		v.Seqno++ // a Primary view is an event in the total order
		v.last = v.last[:0:0]
		for _, n := range v.Members {
			v.last = append(v.last, vote{n, n.weight, n.identity})
		}
	}
	if v.branch == 0 {
		v.branch = v.Members[0].Rows.newest()
	}
	if v.Primary {
		e.events = append(e.events[max(0, len(e.events)-keptLines):], eventOf(v))
	}
	for i, n := range v.Members {
		if !slices.Contains(v.gone, n) {
			n.View, n.LocalIndex = v, i
			n.enter(v)
		}
	}
}

// assignHistory gives a view the state UUID of its members. If all members of a Primary view have lost theirs, it gets
// the nil UUID and each member keeps its own rows.
func (e *Engine) assignHistory(v *view) {
	if v.History != "" {
		return
	}
	old := slices.DeleteFunc(slices.Clone(v.Members), func(n *Node) bool { return n.State == model.StateJoining })
	for _, n := range old {
		if v.History == "" && !n.blank {
			v.History = n.History
		}
	}
	if !v.Primary || v.History != "" || !slices.ContainsFunc(old, func(n *Node) bool { return !n.Arbitrator }) {
		return
	}
	v.History, v.Seqno, v.branch = NilUUID, 0, e.newBranch()
	for _, n := range old {
		n.History, n.Committed, n.Flow.Queue, n.CachedDownto, n.Rows, n.blank = NilUUID, 0, 0, 1, e.rebase(n.Rows), false
	}
}

// enter updates a member for a new view.
func (n *Node) enter(v *view) {
	n.logView(v)
	if !v.Primary && n.Join != nil {
		n.Flow.Queue = 0 // the queue depends on write-sets that will never arrive
	}
	if n.State != model.StateJoining && n.State != model.StateInitialized || !v.Primary {
		n.logEvent(v)
	}
	if !v.Primary {
		// The write-sets in the queue are ordered: they are still applied.
		n.State, n.Flow.Requested, n.Donating, n.Join = model.StateInitialized, false, 0, nil
		return
	}
	n.Members = n.Members[:0:0]
	for _, m := range v.Members {
		n.Members = append(n.Members, MemberRow{m.UUID, m.wsrepName(), m.Address})
	}
	n.LastView = viewRow{v.History, v.Conf, v.Seqno, n.Engine.Now}
	n.saveView(v)
}

// Incoming returns wsrep_incoming_addresses. An arbitrator's entry is empty; newer PXC omits it (PXC-3796).
func (v *view) Incoming() string {
	items := make([]string, 0, len(v.Members))
	for _, m := range v.Members {
		if !m.Arbitrator || m.Engine.Profile.Flavour != PXC {
			items = append(items, m.Address)
		}
	}
	return strings.Join(items, ",")
}

// onlyArbitrators reports whether no member has data. A server that joins such a component aborts with a protocol
// version error.
func (v *view) onlyArbitrators() bool {
	return !slices.ContainsFunc(v.Members, func(n *Node) bool { return !n.Arbitrator })
}

func (v *view) Weight() int64 {
	var sum int64
	if v.Primary {
		for _, m := range v.Members {
			sum += m.weight
		}
	}
	return sum
}

// parts groups the members that reach one another; silent ones are left out.
func (v *view) parts() [][]*Node {
	var parts [][]*Node
	for _, n := range v.Members {
		if !n.alive() || n.View != v {
			continue
		}
		i := slices.IndexFunc(parts, func(p []*Node) bool { return p[0].reaches(n) })
		if i < 0 {
			parts = append(parts, []*Node{n})
		} else {
			parts[i] = append(parts[i], n)
		}
	}
	return parts
}

// connected reports whether all members reach one another.
func (v *view) connected() bool {
	for _, n := range v.Members {
		if n.View != v || !v.Members[0].reaches(n) {
			return false
		}
	}
	return len(v.Members) > 0
}

// detectFailures suspects silent members and splits the component when the timers expire.
func (e *Engine) detectFailures() {
	for _, v := range slices.Clone(e.Views) {
		if v.frozen {
			continue
		}
		switch {
		case v.connected():
			v.SuspectSince, v.Gather = 0, false
		case v.SuspectSince == 0:
			v.SuspectSince = e.Now
		case e.Now-v.SuspectSince >= suspectTime+gatherTime:
			e.divide(v, v.parts())
		default:
			v.Gather = e.Now-v.SuspectSince >= suspectTime
		}
	}
}

// divide installs one view for every part. Hung processes keep the old one.
func (e *Engine) divide(v *view, parts [][]*Node) {
	old := &view{
		Primary: v.Primary, History: v.History, Conf: v.Conf, Seqno: v.Seqno, Members: slices.Clone(v.Members),
		last: v.last, frozen: true, branch: v.branch,
	}
	for _, n := range v.Members {
		if n.Hung && n.View == v {
			n.View = old
		}
	}
	for _, part := range parts {
		in := func(n *Node) bool { return slices.Contains(part, n) }
		keeps := v.Primary && quorate(v.last, in, func(*Node) bool { return false })
		conf := v.Conf
		if keeps {
			conf++
		}
		e.install(&view{Primary: keeps, Conf: conf, Seqno: v.Seqno, last: v.last, branch: v.branch, Members: slices.Clone(part)})
	}
	if len(parts) == 0 {
		e.Views = slices.DeleteFunc(e.Views, func(w *view) bool { return w == v })
	}
}

// leave removes a node gracefully: the others re-form at once, and it does not count against their quorum.
func (e *Engine) leave(n *Node) {
	v := n.View
	if n.View = nil; v == nil || v.frozen {
		return
	}
	n.LocalIndex = -1
	rest := slices.DeleteFunc(slices.Clone(v.Members), func(m *Node) bool { return m == n })
	e.Views = slices.DeleteFunc(e.Views, func(w *view) bool { return w == v })
	if len(rest) == 0 {
		return
	}
	in := func(m *Node) bool { return slices.Contains(rest, m) }
	next := &view{Seqno: v.Seqno, Conf: v.Conf, last: v.last, branch: v.branch, Members: rest, SuspectSince: v.SuspectSince}
	for _, m := range rest {
		if m.View != v {
			next.gone = append(next.gone, m)
		}
	}
	if next.Primary = v.Primary && quorate(v.last, in, func(m *Node) bool { return m == n }); next.Primary {
		next.Conf++
	}
	e.install(next)
}

// isRestorable reports whether the servers that wait after a crash are exactly those of their last view, as they can
// be once another has left.
func (e *Engine) isRestorable(v *view) bool {
	if v.Primary || v.frozen || v.SuspectSince > 0 || len(v.last) != len(v.Members) {
		return false
	}
	runs := slices.ContainsFunc(v.Members, func(n *Node) bool { return n.Life == LifeRunning })
	lacksOne := slices.ContainsFunc(v.last, func(x vote) bool { return !x.presentIn(v.Members) })
	return !runs && !lacksOne && e.inReach(v.Members[0]) == len(v.last)
}

// merge joins components that reach one another. Two Primary Components stay separate, without an error.
func (e *Engine) merge() {
	for i, v := range e.Views {
		if e.isRestorable(v) {
			e.unite(v, &view{})
			return
		}
		for _, w := range e.Views[i+1:] {
			if v.SuspectSince > 0 || w.SuspectSince > 0 || v.frozen || w.frozen || (v.Primary && w.Primary) ||
				!v.Members[0].reaches(w.Members[0]) {
				continue
			}
			if v.mergeSince == 0 {
				v.mergeSince = e.Now
			}
			if e.Now-v.mergeSince >= mergeTime {
				e.unite(v, w)
				return
			}
		}
	}
}

func (e *Engine) unite(v, w *view) {
	if w.Primary || (!v.Primary && w.Conf > v.Conf) {
		v, w = w, v
	}
	all := append(slices.Clone(v.Members), w.Members...)
	next := &view{Primary: v.Primary, Conf: v.Conf, Seqno: max(v.Seqno, w.Seqno), last: v.last, branch: v.branch, Members: all}
	if v.Primary {
		next.Seqno, next.History = v.Seqno, v.History
	} else {
		// If neither is Primary, the last Primary Component is restored once all its members are back.
		next.Primary = !slices.ContainsFunc(v.last, func(x vote) bool { return !x.presentIn(all) })
		if crashed := !slices.ContainsFunc(all, func(n *Node) bool { return n.Life == LifeRunning }); crashed {
			next.Primary = next.Primary && e.inReach(all[0]) == len(v.last) // a saved view takes exactly its members
		}
	}
	if next.Primary {
		next.Conf++
	}
	e.install(next)
	if next.Primary {
		for _, n := range all {
			if n.State == model.StateInitialized {
				n.resume(next.Seqno - 1)
			}
		}
	}
}

// inReach counts the members of all components that a node can merge with, and of its own.
func (e *Engine) inReach(n *Node) (count int) {
	for _, v := range e.Views {
		if v == n.View || n.reaches(v.Members[0]) {
			count += len(v.Members)
		}
	}
	return count
}

// Bootstrap forces a non-Primary component to become Primary (pc.bootstrap).
func (e *Engine) Bootstrap(v *view) {
	next := &view{Primary: true, Conf: v.Conf + 1, Seqno: v.Seqno, branch: e.newBranch(), Members: slices.Clone(v.Members)}
	next.Members = slices.DeleteFunc(next.Members, func(n *Node) bool { return n.View != v })
	latest := int64(0)
	for _, n := range next.Members {
		n.Flow.drain() // what was ordered before belongs to the old component
		latest = max(latest, n.Committed)
	}
	if latest > 0 {
		next.Seqno = latest // a node that was catching up continues from its own position
	}
	e.install(next)
	for _, n := range next.Members {
		n.resume(next.Seqno - 1)
	}
}

// Resume sends SIGCONT. A node that was dropped meanwhile ends up alone.
func (e *Engine) Resume(n *Node) {
	n.Hung = false
	if n.View != nil && n.View.frozen {
		n.UUID = n.registerUUID(e.rng.uuid())
		old := n.View
		n.View = nil
		e.install(&view{Conf: old.Conf, Seqno: n.Committed + n.Flow.Queue, last: old.last, branch: old.branch, Members: []*Node{n}})
	}
}

// OrNil returns uuid, or NilUUID if it is empty.
func OrNil(uuid string) string {
	if uuid == "" {
		return NilUUID
	}
	return uuid
}

// NilUUID is the state UUID of a node without a history.
const NilUUID = "00000000-0000-0000-0000-000000000000"

// wsrepName returns the name under which the group knows the node.
func (n *Node) wsrepName() string {
	if n.Arbitrator || n.Engine.NodeName == "" {
		return n.Name
	}
	return n.Engine.NodeName
}
