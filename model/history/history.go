package history

import (
	"cmp"
	"slices"
	"time"
)

// Log is the trace of a node's log, with what else is known of the node.
type Log struct {
	*Trace
	Label        string // what the caller calls the node
	NameIsShared bool   // another node has its wsrep_node_name
	UUID         string // its present gcomm UUID; "" if unknown
}

func (l Log) ownName() string { return cmp.Or(l.Name, l.Label) }

// History is what the logs of a cluster show together. It does not change once it is made.
type History struct {
	Nodes []*Node // in the order of the logs
	Views []*View // by state UUID and seqno

	byID map[viewID][]*View
}

// View is a Primary view. It exists once, however many logs have it, and ordered the seqnos from First to End.
type View struct {
	Membership       // as Witness logged it
	End        int64 // a lower bound, unless there is a Next
	Next       *View // to which a member went on
	Founded    bool  // a member that was outside made it Primary, without a transfer
	Stays      []*Stay
	Witness    *Stay // the first to log it, even if only as replayed by an IST

	previous *View
}

// Stay is the time of one node in a view.
type Stay struct {
	*stay
	Node *Node
	View *View

	torn bool // the log lacks lines between the beginning and the end that it shows
}

// Node is a node of the history.
type Node struct {
	Log
	Index int // of its log
	Stays []*Stay

	history *History
	views   map[*Entry]*View
	torn    map[*Entry]bool
	name    string  // by which views list it; "" if that does not tell it from another
	missed  []*View // those that list it, and that its log lacks

	held     []span   // its data
	replaced [][]span // what it held before each SST, oldest first
	reaches  int64    // up to where the last span may go on, beyond what the log shows
}

// Of returns the history that some logs show together.
func Of(logs ...Log) *History {
	h := &History{byID: map[viewID][]*View{}}
	for i, l := range logs {
		n := &Node{Log: l, Index: i, history: h, views: map[*Entry]*View{}, torn: map[*Entry]bool{}}
		h.Nodes = append(h.Nodes, n)
		h.add(n)
	}
	slices.SortStableFunc(h.Views, func(a, b *View) int {
		return cmp.Or(cmp.Compare(a.UUID, b.UUID), cmp.Compare(a.Seqno, b.Seqno), a.Witness.At.Compare(b.Witness.At))
	})
	h.findMissed()
	h.link()
	for _, n := range h.Nodes {
		n.mend()
	}
	h.lend()
	return h
}

func (h *History) add(n *Node) {
	for _, e := range n.entries {
		n.views[e] = h.viewOf(n, e)
	}
	for _, own := range n.stays {
		s := &Stay{stay: own, Node: n, View: n.views[own.Entry]}
		n.Stays, s.View.Stays = append(n.Stays, s), append(s.View.Stays, s)
		s.View.Founded = s.View.Founded || s.founded
	}
}

// viewOf finds or adds the view of an entry. If the members are not listed, only the node's seat tells two apart.
func (h *History) viewOf(n *Node, e *Entry) *View {
	for _, v := range h.byID[e.id()] {
		listed := e.UUIDs() != nil && v.UUIDs() != nil
		seatTaken := slices.ContainsFunc(v.Stays, func(s *Stay) bool { return s.Own == e.Own })
		if v.Same(&e.Membership) && (listed || !seatTaken) {
			return v
		}
	}
	v := &View{Membership: e.Membership, End: e.Seqno}
	v.Witness = &Stay{stay: &stay{Entry: e}, Node: n, View: v}
	h.Views, h.byID[e.id()] = append(h.Views, v), append(h.byID[e.id()], v)
	return v
}

// Began returns when the first node entered the view.
func (v *View) Began() time.Time {
	if len(v.Stays) == 0 {
		return v.Witness.At
	}
	return slices.MinFunc(v.Stays, func(a, b *Stay) int { return a.At.Compare(b.At) }).At
}

// Has reports whether the log of a node shows it in the view.
func (v *View) Has(n *Node) bool {
	return slices.ContainsFunc(v.Stays, func(s *Stay) bool { return s.Node == n })
}

// WasLeft reports whether a log shows at which seqno its node left the view.
func (v *View) WasLeft() bool {
	return slices.ContainsFunc(v.Stays, func(s *Stay) bool { return s.left && !s.torn })
}

// Writes returns how many write-sets the view has ordered from a seqno on.
func (v *View) Writes(from int64) int64 {
	return writesIn([]span{{from: v.First(), to: v.End, view: v}}, max(from, v.First()), v.End)
}

func (v *View) isBefore(o *View) bool {
	return cmp.Or(cmp.Compare(v.Seqno, o.Seqno), cmp.Compare(v.Number, o.Number)) < 0
}

// Last returns the node's last stay, or nil.
func (n *Node) Last() *Stay {
	if len(n.Stays) == 0 {
		return nil
	}
	return n.Stays[len(n.Stays)-1]
}

// Serves reports whether the node's log ends in a view, and no other log shows that view end.
func (n *Node) Serves() bool {
	s := n.Last()
	return s != nil && s.open && s.View.Next == nil
}

// Beside reports whether two nodes are of one History. Only such can be compared.
func (n *Node) Beside(o *Node) bool { return n != nil && o != nil && n.history == o.history }
