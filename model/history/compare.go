package history

import (
	"cmp"
	"slices"
	"time"
)

// Proof is the logs' answer to whether two nodes hold the same events up to a seqno.
type Proof uint8

// Results of Node.Shares.
const (
	Unproven Proof = iota // a log is missing, has a hole, or does not go back that far
	Shared                // the same view ordered it on both nodes
	Parted                // different views ordered it
)

// Fork is two views that ordered the same seqno, or were Primary at the same time.
type Fork struct {
	A, B  *View
	Seqno int64 // the first in which they differ
}

// At returns when the second side became Primary.
func (f *Fork) At() time.Time {
	return slices.MaxFunc([]time.Time{f.A.Began(), f.B.Began()}, time.Time.Compare)
}

// proven returns the node's spans since its last hole, in which an SST may have replaced all that was before.
func (n *Node) proven() []span {
	for i, x := range slices.Backward(n.held) {
		if x.hole {
			return n.held[i+1:]
		}
	}
	return n.held
}

// HasHole reports whether part of the node's data is from a time that no log accounts for.
func (n *Node) HasHole() bool { return len(n.proven()) != len(n.held) }

func (n *Node) inOneHistory(o *Node) bool { return n.at.UUID != "" && n.at.UUID == o.at.UUID }

// Fork returns the first event on which the data of two nodes differs now, or nil if the logs show none. Changes of
// membership alone do not count.
func (n *Node) Fork(o *Node) *Fork {
	if !n.inOneHistory(o) {
		return nil
	}
	ours, theirs := n.proven(), o.proven()
	return cmp.Or(firstClash(ours, theirs), forkAhead(ours, theirs), forkAhead(theirs, ours))
}

func firstClash(a, b []span) *Fork {
	for len(a) > 0 && len(b) > 0 {
		x, y := a[0], b[0]
		if from, to := max(x.from, y.from), min(x.to, y.to); from <= to && x.differsFrom(y) {
			if onlyViews := from == to && x.view.isAt(from) && y.view.isAt(from); !onlyViews {
				return &Fork{x.view, y.view, from}
			}
		}
		if x.to < y.to {
			a = a[1:]
		} else {
			b = b[1:]
		}
	}
	return nil
}

func (x span) differsFrom(y span) bool { return x.view != nil && y.view != nil && x.view != y.view }

// forkAhead detects that a has moved past b's position in a different view: b will reuse those seqnos for other writes.
func forkAhead(a, b []span) *Fork {
	if len(b) == 0 {
		return nil
	}
	last := b[len(b)-1]
	for _, x := range a {
		if x.differsFrom(last) && x.from <= last.to && last.to < x.to {
			return &Fork{x.view, last.view, max(x.from, last.from)}
		}
	}
	return nil
}

// Shares compares the data of two nodes up to a seqno.
func (n *Node) Shares(o *Node, seqno int64) Proof {
	if !n.inOneHistory(o) {
		return Unproven
	}
	x := n.spanAt(seqno)
	for x != nil && x.view == nil { // received by IST, in the group's order: check what preceded it
		seqno = x.from - 1
		x = n.spanAt(seqno)
	}
	y, fork := o.spanAt(seqno), n.Fork(o)
	switch {
	case x == nil || y == nil || y.view == nil:
		return Unproven
	case x.view != y.view, fork != nil && fork.Seqno <= seqno: // they may have parted earlier and merged again
		return Parted
	case n.HasHole() || o.HasHole() || n.isToldApart(o, seqno):
		return Unproven
	}
	return Shared
}

// isToldApart reports whether a third node has parted from only one of two, in seqnos that the other's log lacks.
func (n *Node) isToldApart(o *Node, seqno int64) bool {
	return slices.ContainsFunc(n.history.Nodes, func(third *Node) bool {
		ours, theirs := third.Fork(n), third.Fork(o)
		fork := cmp.Or(ours, theirs)
		return (ours == nil) != (theirs == nil) && fork.Seqno <= seqno && fork.Seqno < max(n.First(), o.First())
	})
}

// spanAt returns the proven span that has a seqno or will have it, or nil.
func (n *Node) spanAt(seqno int64) *span {
	proven := n.proven()
	for i := range proven {
		x := &proven[i]
		if x.from <= seqno && (seqno <= x.to || i == len(proven)-1 && seqno <= n.reaches) {
			return x
		}
	}
	return nil
}

// ViewAt returns the view that ordered a seqno of the node's data, or nil if it lacks that seqno or that is unproven.
func (n *Node) ViewAt(seqno int64) *View {
	if x := n.spanAt(seqno); x != nil && seqno <= x.to {
		return x.view
	}
	return nil
}

// Has reports whether the logs ever put a seqno of the node's data into a view, whatever they lack afterwards.
func (n *Node) Has(seqno int64, in *Membership) bool {
	return slices.ContainsFunc(n.held, func(x span) bool {
		return x.from <= seqno && seqno <= x.to && x.view != nil && x.view.Same(in)
	})
}

// First returns the seqno from which the logs trace the node's data, or -1.
func (n *Node) First() int64 {
	if len(n.held) == 0 {
		return -1
	}
	return n.held[0].from
}

// Writes returns how many seqnos of a range are not known to be views, which take one each with Galera 4.
func (n *Node) Writes(from, to int64) int64 { return writesIn(n.held, from, to) }

func writesIn(held []span, from, to int64) int64 {
	count := max(to-from+1, 0)
	for _, x := range held {
		if x.view != nil && x.view.isAt(x.from) && from <= x.from && x.from <= to {
			count--
		}
	}
	return count
}
