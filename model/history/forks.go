package history

import (
	"slices"
	"time"
)

// Node.Fork asks whether data differs now, and forgets a fork once an SST has overwritten one side. A post-mortem asks
// whether there ever was one, so this file compares the views themselves.

// maxOpen bounds the comparisons: an idle cluster of Galera 3 has any number of views at one seqno.
const maxOpen = 100

// Forks returns the first of each series of clashes, and the clashes that a hole in a log may explain. In each, B began
// at the seqno of A or at a later one.
func (h *History) Forks() (forks, doubts []Fork) {
	told := map[*View]int{} // the views that follow from a fork, by its number
	var open []*View
	for _, b := range h.Views {
		open = slices.DeleteFunc(open, func(a *View) bool { return a.UUID != b.UUID || a.End < b.Seqno })
		open = open[max(len(open)-maxOpen, 0):]
		for _, a := range open {
			f := Fork{a, b, max(a.First(), b.First())}
			switch {
			case told[a] != 0 && told[a] == told[b], !f.clashes():
			case a.Seqno == b.Seqno, b.Founded:
				forks = append(forks, f)
				for _, v := range []*View{a, b} {
					for ; v != nil && told[v] != len(forks); v = v.Next {
						told[v] = len(forks)
					}
				}
			case !a.sharesAMember(&b.Membership):
				doubts = append(doubts, f)
			}
		}
		open = append(open, b)
	}
	return forks, doubts
}

func (f *Fork) clashes() bool {
	if !f.A.Galera3() && !f.B.Galera3() {
		return true // B's own seqno is among those of A
	}
	bothWrote := f.Seqno <= min(f.A.End, f.B.End)
	wentBack := f.B.Founded && f.A.Seqno < f.B.Seqno && f.B.Seqno < f.A.End
	return bothWrote || wentBack || concurrent(f.A, f.B)
}

// concurrent reports whether, by the clocks, two nodes served at the same time in views that neither had in common.
func concurrent(a, b *View) bool {
	const longer = 10 * time.Second // than it takes a node to notice that it is cut off
	if a.sharesAMember(&b.Membership) {
		return false
	}
	for _, x := range a.Stays {
		for _, y := range b.Stays {
			overlap := min(x.Until.Sub(y.At), y.Until.Sub(x.At))
			if x.synced && y.synced && overlap > longer && !a.Has(y.Node) && !b.Has(x.Node) {
				return true
			}
		}
	}
	return false
}

// Writing is whether a side wrote.
type Writing uint8

// Results of View.WroteFrom.
const (
	WroteNothing Writing = iota
	MayHaveWritten
	Wrote
)

// WroteFrom follows a view and its successors, and says whether they ordered a write at a seqno or later.
func (v *View) WroteFrom(seqno int64) Writing {
	for ; v.Writes(seqno) == 0; v = v.Next {
		switch {
		case v.Next != nil:
		case v.WasLeft():
			return WroteNothing
		default:
			return MayHaveWritten
		}
	}
	return Wrote
}
