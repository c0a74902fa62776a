package history

import "slices"

// A joiner receives whatever its donor held, including rows that no other member has. The joiner's log shows neither
// the views before an SST nor the view that an IST starts in. The donor's log does.

// lend fills those gaps in the data of each node from that of the others.
func (h *History) lend() {
	for more := true; more; { // a donor may have been a joiner earlier
		more = false
		for _, n := range h.Nodes {
			more = n.borrow() || more
		}
	}
}

func (n *Node) borrow() (lent bool) {
	var held []span
	if len(n.held) > 0 && !n.Copied.IsZero() {
		held = n.beforeSST()
		lent = held != nil
	}
	for i, x := range n.held {
		if x.ist != nil && i+1 < len(n.held) && n.held[i+1].view != nil {
			if part := n.byIST(x, n.held[i+1].view); part != nil {
				held, lent = append(held, part...), true
				continue
			}
		}
		held = append(held, x)
	}
	n.held = held
	return lent
}

// beforeSST returns the SST donor's spans that precede the joiner's first view.
func (n *Node) beforeSST() []span {
	first := n.held[0]
	for _, o := range n.history.Nodes {
		if o == n || first.view == nil || !o.GaveSST(n.Trace) {
			continue
		}
		for _, held := range o.versions() {
			if at := indexOf(held, first.view); at > 0 {
				return between(held[:at], 0, first.from-1)
			}
		}
		if hides := func(x span) bool { return x.hole && x.from <= first.from }; slices.ContainsFunc(o.held, hides) {
			return []span{hole(0, first.from-1)}
		}
	}
	return nil
}

// byIST returns the donor's spans for an IST that ends at the view next, or another member's if the donor's log does
// not go back that far. It returns nil if no log covers them.
func (n *Node) byIST(gap span, next *View) (lent []span) {
	for _, o := range n.history.Nodes {
		if o == n {
			continue
		}
		for _, held := range o.versions() {
			at := indexOf(held, next)
			if at <= 0 {
				continue
			}
			out := between(held[:at], gap.from, gap.to)
			known := fullyTraced(out, gap)
			if o.served(gap.ist) {
				if !known {
					return nil // wait until the donor's own gap is filled
				}
				return out
			}
			if known && lent == nil {
				lent = out
			}
		}
	}
	return lent
}

// versions returns every data set that the node has held, newest first.
func (n *Node) versions() [][]span {
	out := append(slices.Clone(n.replaced), n.held)
	slices.Reverse(out)
	return out
}

func indexOf(held []span, v *View) int {
	return slices.IndexFunc(held, func(x span) bool { return x.view == v })
}

// between clips spans to a range of seqnos.
func between(held []span, from, to int64) (out []span) {
	for _, x := range held {
		if x.from, x.to = max(x.from, from), min(x.to, to); x.from <= x.to || x.hole && x.from == x.to+1 {
			out = append(out, x)
		}
	}
	return out
}

// fullyTraced reports whether spans begin with a gap and all have a known view. A node that itself received part of
// them by IST may have had different data before.
func fullyTraced(held []span, gap span) bool {
	return len(held) > 0 && held[0].from == gap.from && indexOf(held, nil) < 0
}
