package history

import (
	"slices"
)

// A log may lack lines, as after a full disk, journald's rate limit or copytruncate. Then it shows its node in one view
// for too long, and the views that really ordered those seqnos look like another side. This file finds such stays.

// findMissed notes for each node the views that list it, and that its log lacks.
func (h *History) findMissed() {
	shared := h.sharedNames()
	for _, n := range h.Nodes {
		if name := n.ownName(); !shared[name] && !n.NameIsShared {
			n.name = name
		}
		logged := make(map[*View]bool, len(n.views))
		for e, v := range n.views {
			logged[v] = logged[v] || !e.FromSST // that one may be from its own data
		}
		for _, s := range n.Stays {
			logged[s.View] = true
		}
		for _, v := range h.Views {
			if !logged[v] && n.isListedIn(v) && !v.Began().Before(n.From) {
				n.missed = append(n.missed, v)
			}
		}
	}
}

// sharedNames returns the names that do not identify a node. Option files get copied.
func (h *History) sharedNames() map[string]bool {
	shared, taken := map[string]bool{"unspecified": true}, map[string]bool{}
	for _, n := range h.Nodes {
		name := n.ownName()
		shared[name], taken[name] = shared[name] || taken[name], true
	}
	for _, v := range h.Views {
		names := v.Names()
		for i := 1; i < len(names); i++ {
			shared[names[i]] = shared[names[i]] || names[i] == names[i-1]
		}
	}
	return shared
}

func (n *Node) isListedIn(v *View) bool {
	return slices.ContainsFunc(v.Members, func(m Member) bool {
		return n.uuids[m.UUID] || n.name != "" && m.Name == n.name
	})
}

// missedBetween returns the views that the log lacks, and that began after one seqno and by another.
func (n *Node) missedBetween(uuid string, after, upTo int64) (out []*View) {
	for _, v := range n.missed {
		if v.UUID == uuid && after < v.First() && v.First() <= upTo {
			out = append(out, v)
		}
	}
	return out
}

// link ends each view where the next began, or else where its last member is known to have left it.
func (h *History) link() {
	var all []*Stay
	for _, n := range h.Nodes {
		all = append(all, n.Stays...)
		claimed := map[*Entry]int64{}
		for _, x := range slices.Concat(slices.Concat(n.earlier...), n.data) {
			claimed[x.entry] = n.end(x)
		}
		for _, s := range n.Stays {
			s.torn = s.restartedUnseen() || s.wasElsewhere(max(claimed[s.Entry], s.reached))
		}
	}
	succeed(all)
	for _, s := range all {
		s.torn = s.torn || s.skipsAView()
		s.Node.torn[s.Entry] = s.torn
	}
	for _, v := range h.Views {
		v.End, v.Next, v.previous = v.Seqno, nil, nil
	}
	succeed(all)
	for _, s := range all {
		if s.left && !s.torn && s.View.Next == nil {
			s.View.End = max(s.View.End, s.reached)
		}
	}
}

// succeed sets the successors. Of several claims the lowest is true, and the latest of several predecessors.
func succeed(all []*Stay) {
	for _, s := range all {
		v, next := s.View, s.successor()
		if next == nil || s.torn || !v.isBefore(next) {
			continue
		}
		if v.Next == nil || next.isBefore(v.Next) {
			v.End, v.Next = max(next.First()-1, v.Seqno), next
		}
		if next.previous == nil || next.previous.isBefore(v) {
			next.previous = v
		}
	}
}

func (s *Stay) successor() *View {
	if s.next == nil {
		return nil
	}
	return s.Node.views[s.next.Entry]
}

// restartedUnseen reports whether the node goes on to the next view as another process.
func (s *Stay) restartedUnseen() bool {
	if s.next == nil {
		return false
	}
	before, after := s.self().UUID, s.next.self().UUID
	return before != "" && after != "" && before != after
}

// skipsAView reports whether another log shows a later view before the successor. Views without a common member do
// not count: those are two Primary Components that have merged.
func (s *Stay) skipsAView() bool {
	next := s.successor()
	if next == nil || next.previous == nil || !s.View.isBefore(next.previous) {
		return false
	}
	return slices.ContainsFunc(next.previous.Members, func(m Member) bool {
		return slices.ContainsFunc(s.Members, func(o Member) bool { return m == o || m.Name != "" && m.Name == o.Name })
	})
}

// wasElsewhere reports whether another log lists the node in a view that began during the stay, at a seqno that the
// stay claims. A node that is ahead of a group is listed too when it tries to join, but it is refused.
func (s *Stay) wasElsewhere(claimed int64) bool {
	return !s.refused && slices.ContainsFunc(s.Node.missedBetween(s.UUID, s.First(), claimed), func(v *View) bool {
		return !v.Began().Before(s.At) && (s.open || !v.Began().After(s.Until))
	})
}
