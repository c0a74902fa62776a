package recovery

import (
	"slices"

	"github.com/galeratop/galeratop/apart"
	"github.com/galeratop/galeratop/internal/lookup"
)

// Two nodes have the same lineage if the data of one is an earlier point of the other's. Seqnos do not show that. The
// error logs prove it, and the last view of each node is a sign of it.

// goesWith reports whether a node is known to have the lineage of a side.
func (w *world) goesWith(n *node, side []*node) bool {
	parted := func(o *node) bool { return w.lineage(n, o) == apart.Parted }
	together := func(o *node) bool {
		c := lookup.ComponentOf(w.Snapshot, o.ID)
		inOneCluster := c != nil && c.Primary && slices.Contains(w.membersOf(c), n)
		return inOneCluster || w.lineage(n, o) == apart.Shared || overlap(n.lastMembers(), o.lastMembers())
	}
	return !slices.ContainsFunc(side, parted) && slices.ContainsFunc(side, together)
}

// lineages splits nodes that one kind of evidence does not tell apart into those that are known to go together.
// Otherwise a person could name one of them, and get the data of another.
func (w *world) lineages(nodes []*node) (sides [][]*node) {
	for _, n := range nodes {
		i := slices.IndexFunc(sides, func(side []*node) bool { return w.goesWith(n, side) })
		if i < 0 && len(sides) > 0 && !w.isChoosable(n) {
			i = 0
		}
		if i < 0 {
			sides = append(sides, []*node{n})
		} else {
			sides[i] = append(sides[i], n)
		}
	}
	return sides
}

// lineage returns what the error logs say of two nodes, up to the position of the one that is behind.
func (w *world) lineage(a, b *node) apart.Proof {
	if w.seqnoOrView(a) > w.seqnoOrView(b) {
		a, b = b, a
	}
	return w.Logs[a.ID].Shares(w.Logs[b.ID], w.seqnoOrView(a))
}

// seqnoOrView returns a node's seqno or, while that is unknown, that of the last view in its log.
func (w *world) seqnoOrView(n *node) int64 {
	seqno := n.lastPosition().Seqno
	if n.state == isStopped && n.reading.Position().Exact() {
		return seqno
	}
	if v := apart.LatestView(map[string]*apart.Log{n.ID: w.Logs[n.ID]}); v != nil {
		return max(seqno, v.Seqno)
	}
	return seqno
}

// lastMembers returns the members of the last Primary Component of a node that is in none, by their gcomm UUIDs; nil
// if they are unknown. Unlike error logs, these traces are not rotated away.
func (n *node) lastMembers() (uuids []string) {
	if n.state == nonPrimary && n.Sample.Slow.Members != nil {
		for _, m := range n.Sample.Slow.Members.Rows {
			uuids = append(uuids, m.UUID)
		}
		return uuids
	}
	if n.state != isStopped {
		return nil
	}
	if v := n.reading.State.Gvwstate.Value; v != nil {
		return v.Members
	}
	if n.leftLast() {
		return []string{n.ID}
	}
	return nil
}

// leftLast reports whether a stopped node was alone in its last view. Without a history, the flag is only the default.
func (n *node) leftLast() bool {
	return n.state == isStopped && !n.reading.LacksHistory() && n.reading.SafeToBootstrap()
}

func overlap(a, b []string) bool {
	return slices.ContainsFunc(a, func(m string) bool { return slices.Contains(b, m) })
}

// mayHaveParted reports whether two nodes that are in no Primary Component may each have writes that the other lacks.
func (w *world) mayHaveParted(a, b *node) bool {
	if proof := w.lineage(a, b); proof != apart.Unproven {
		return proof == apart.Parted
	}
	// A UUID changes with each start, so views without a common one are known to differ only if both fit the cluster.
	x, y := a.lastMembers(), b.lastMembers()
	known, fit := x != nil && y != nil, len(x)+len(y) <= len(w.members)
	if known && fit && !overlap(x, y) {
		return true
	}
	overtaken := func(last, other *node) bool {
		return last.leftLast() && other.lastPosition().Seqno > last.lastPosition().Seqno
	}
	return overtaken(a, b) || overtaken(b, a)
}
