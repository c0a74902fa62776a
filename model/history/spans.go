package history

import (
	"slices"
	"time"
)

// span is a range of seqnos in a node's data, as all logs show it.
type span struct {
	from, to int64
	view     *View    // that ordered it; nil if no log shows that
	ist      *request // by which the node received it, if it did
	// hole is set if no log shows where the node was. It may have written apart then, or received an SST.
	hole bool
}

func hole(from, to int64) span { return span{from: min(from, to+1), to: to, hole: true} }

// mend sets the node's data: what its log shows, as far as no other log contradicts that.
func (n *Node) mend() {
	for _, stretches := range n.earlier {
		n.replaced = append(n.replaced, n.spansOf(stretches))
	}
	n.held = n.spansOf(n.data)
	if len(n.held) == 0 {
		return
	}
	last := n.held[len(n.held)-1]
	n.reaches = last.to
	switch {
	case n.data[len(n.data)-1].to == openEnd:
		n.reaches = n.openUntil(last)
	case n.offered > last.to:
		n.held = append(n.held, hole(last.to+1, n.offered))
	}
	if n.beginsLate() {
		n.held = slices.Insert(n.held, 0, hole(0, n.held[0].from-1))
	}
}

// openUntil returns the last seqno that can be in the span with which a log ends.
func (n *Node) openUntil(last span) int64 {
	until := int64(openEnd)
	if last.view != nil && last.view.Next != nil {
		until = last.view.End
	}
	if missed := n.missedBetween(n.at.UUID, last.to, until); missed != nil {
		until = missed[0].First() - 1
	}
	return until
}

func (n *Node) spansOf(stretches []stretch) (out []span) {
	for _, s := range stretches {
		if last := len(out) - 1; last >= 0 && out[last].to+1 != s.from {
			out = append(out, hole(out[last].to+1, s.from-1))
		}
		out = append(out, n.vouched(s)...)
	}
	return out
}

// vouched returns a stretch as far as it can be true. The rest is filled from other logs, or is a hole.
func (n *Node) vouched(s stretch) []span {
	x := span{from: s.from, to: n.end(s), view: n.views[s.entry], ist: s.ist}
	var next *View
	switch v, to := x.view, x.to; {
	case v == nil: // an IST ends with the first view that lists the node
		missed := n.missedBetween(n.at.UUID, x.from-1, to)
		if missed == nil {
			return []span{x}
		}
		x.to, next = missed[0].First()-1, missed[0]
	case v.Next != nil && to > v.End && !n.wentOnApart(v):
		x.to, next = v.End, v.Next
	case v.Next == nil && (n.torn[s.entry] || n.endsTooLate(s)):
		x.to = min(to, v.Seqno)
	default:
		return []span{x}
	}
	return append([]span{x}, n.through(next, x.to+1, n.end(s))...)
}

// wentOnApart reports whether a view has continued in two that have no member in common, as with pc.ignore_sb. Each
// side then ends it at its own seqno.
func (n *Node) wentOnApart(v *View) bool {
	return slices.ContainsFunc(v.Stays, func(s *Stay) bool {
		return s.Node == n && s.next != nil && !s.torn && s.next.UUIDs() != nil && !v.Next.sharesAMember(&s.next.Membership)
	})
}

// endsTooLate reports whether another log shows a view between a stretch and the view that seems to end it. Where the
// node went on as a member, Stay.torn says that.
func (n *Node) endsTooLate(s stretch) bool {
	v, next := n.views[s.entry], n.views[s.endedBy]
	if next == nil || next.previous == nil || next.previous == v {
		return false
	}
	wentOn := slices.ContainsFunc(v.Stays, func(own *Stay) bool { return own.Node == n && own.next != nil })
	return !wentOn && next.previous.First() <= s.to
}

// through fills seqnos from a view and its successors, for as long as they list the node. The rest is a hole.
func (n *Node) through(v *View, from, to int64) (out []span) {
	for ; v != nil && from <= to && n.isListedIn(v); v = v.Next {
		end := min(to, v.End)
		if v.Next == nil && slices.ContainsFunc(v.Stays, func(s *Stay) bool { return s.open && !s.torn }) {
			end = to
		}
		out, from = append(out, span{from: from, to: end, view: v}), end+1
	}
	if from <= to || out == nil {
		out = append(out, hole(from, to))
	}
	return out
}

// Recent is how long the recovery from an incident may still be going on.
const Recent = 24 * time.Hour

// beginsLate reports whether there are seqnos before the first span that the log should account for.
func (n *Node) beginsLate() bool {
	if n.Copied.IsZero() {
		return n.joinedUnseen()
	}
	return n.held[0].from > n.copiedAt+1
}

// joinedUnseen reports whether another log shows the node outside the cluster shortly before its own log begins. Then
// nothing shows what it did there, or how it came back.
func (n *Node) joinedUnseen() bool {
	first := slices.IndexFunc(n.held, func(x span) bool { return x.view != nil })
	if first < 0 {
		return false
	}
	for v := n.held[first].view; v.previous != nil && n.From.Sub(v.Began()) < Recent; v = v.previous {
		before := v.previous
		named := n.name != "" && len(before.Names()) == before.Size && !slices.Contains(before.Names(), "")
		if named && before.First() < n.held[0].from && !n.isListedIn(before) {
			return true
		}
	}
	return false
}
