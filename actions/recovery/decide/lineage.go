package decide

import (
	"slices"

	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/model/history"
)

// Two nodes have the same lineage if the data of one is an earlier point of the other's. Seqnos do not show that. The
// error logs prove it, and the last view of each node is a sign of it.

// goesWith reports whether a node is known to have the lineage of a side.
func (f *Facts) goesWith(n *Member, side Members) bool {
	parted := func(o *Member) bool { return Lineage(n, o) == history.Parted }
	together := func(o *Member) bool {
		hasBoth := func(c Members) bool { return slices.Contains(c, n) && slices.Contains(c, o) }
		inOneCluster := o.State != Unknown && o.State != Stopped && slices.ContainsFunc(f.Primaries, hasBoth)
		return inOneCluster || Lineage(n, o) == history.Shared || overlap(n.LastView, o.LastView)
	}
	return !slices.ContainsFunc(side, parted) && slices.ContainsFunc(side, together)
}

// lineages splits nodes that one kind of evidence does not tell apart into those that are known to go together.
// Otherwise a person could name one of them, and get the data of another.
func (f *Facts) lineages(nodes Members) (sides []Members) {
	for _, n := range nodes {
		i := slices.IndexFunc(sides, func(side Members) bool { return f.goesWith(n, side) })
		if i < 0 && len(sides) > 0 && !n.choosable() {
			i = 0
		}
		if i < 0 {
			sides = append(sides, Members{n})
		} else {
			sides[i] = append(sides[i], n)
		}
	}
	return sides
}

func overlap(a, b []string) bool {
	return slices.ContainsFunc(a, func(m string) bool { return slices.Contains(b, m) })
}

// mayHaveParted reports whether two nodes that are in no Primary Component may each have writes that the other lacks.
func (f *Facts) mayHaveParted(a, b *Member) bool {
	if proof := Lineage(a, b); proof != history.Unproven {
		return proof == history.Parted
	}
	// A UUID changes with each start, so views without a common one are known to differ only if both fit the cluster.
	x, y := a.LastView, b.LastView
	known, fit := x != nil && y != nil, len(x)+len(y) <= len(f.Members)
	if known && fit && !overlap(x, y) {
		return true
	}
	overtaken := func(last, other *Member) bool {
		return last.LeftLast && other.Last.Seqno > last.Last.Seqno
	}
	return overtaken(a, b) || overtaken(b, a)
}

// Lineage returns what the error logs say of two nodes, up to the position of the one that is behind.
func Lineage(a, b *Member) history.Proof {
	if a.seqnoOrView() > b.seqnoOrView() {
		a, b = b, a
	}
	return a.Log.Shares(b.Log, a.seqnoOrView())
}

// seqnoOrView returns a node's seqno or, while that is unknown, that of the last view in its log.
func (m *Member) seqnoOrView() int64 {
	if v := splitbrain.LatestView(map[string]*splitbrain.Log{m.ID: m.Log}); v != nil && !m.OnDisk {
		return max(m.Last.Seqno, v.Seqno)
	}
	return m.Last.Seqno
}
