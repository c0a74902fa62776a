package timeline

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/internal/lists"
)

// group is a Primary view, with all that the logs say of it. It ordered the seqnos after its own, up to end.
//
// Package splitbrain asks whether the nodes' data differs now, and forgets a fork once an SST has overwritten one
// side. A post-mortem asks whether there ever was one, so this compares the views themselves.
type group struct {
	*errorlog.View
	end     int64
	ended   bool   // a member went on to next, so end is exact
	next    *group // nil unless ended
	founded bool   // a member that was outside made it Primary, without a transfer
	stays   []*stay
	witness *stay // the first to log it, even if only as replayed by an IST
}

// stay is the time of one node in a group.
type stay struct {
	*group
	node    *node
	entry   *event
	index   int // of entry in the node's events
	until   time.Time
	synced  bool
	carried bool // it came from the view before, as a member that had joined
	left    bool // the log shows at which seqno
}

// lineage has the groups of all logs.
type lineage struct {
	*study
	groups []*group
	byID   map[groupID][]*group
	last   map[*node]*stay
}

type groupID struct {
	errorlog.Position
	number int64
	size   int
}

// galera3 reports whether the view took no seqno of its own.
func (g *group) galera3() bool { return g.Number != 0 }

// first is the first seqno that the group ordered.
func (g *group) first() int64 {
	if g.galera3() {
		return g.Seqno + 1
	}
	return g.Seqno
}

func (s *study) lineage() *lineage {
	l := &lineage{study: s, byID: map[groupID][]*group{}, last: map[*node]*stay{}}
	for _, n := range s.nodes {
		w := walk{lineage: l, node: n}
		for i, e := range n.events {
			w.step(i, e)
		}
		if w.in != nil && w.member {
			w.in.until = n.last()
		}
	}
	slices.SortStableFunc(l.groups, func(a, b *group) int {
		return cmp.Or(cmp.Compare(a.History, b.History), cmp.Compare(a.Seqno, b.Seqno), a.witness.entry.At.Compare(b.witness.entry.At))
	})
	return l
}

// groupOf finds or adds the group of a view that a node logged.
func (l *lineage) groupOf(v *errorlog.View, by *stay) *group {
	id := groupID{v.Position, v.Number, v.Size}
	for _, g := range l.byID[id] {
		seatTaken := slices.ContainsFunc(g.stays, func(s *stay) bool { return s.node != by.node && s.entry.View.Own == v.Own })
		mine, its := uuids(v), uuids(g.View)
		if known := mine != "" && its != ""; known && mine == its || !known && !seatTaken {
			return g
		}
	}
	g := &group{View: v, end: v.Seqno, witness: by}
	l.groups, l.byID[id] = append(l.groups, g), append(l.byID[id], g)
	return g
}

// uuids identifies the members of a view; it is "" if the log does not show them all.
func uuids(v *errorlog.View) string {
	var all []string
	for _, m := range v.Members {
		if m.UUID == "" {
			return ""
		}
		all = append(all, m.UUID)
	}
	slices.Sort(all)
	return strings.Join(all, " ")
}

// walk follows a node through its log.
type walk struct {
	*lineage
	node   *node
	in     *stay // its last, while the log may still show how far it went
	member bool  // it is still in that group
	synced bool
	behind bool // it has asked for a transfer since it was last a member
	seen   bool // the log shows it outside of any group

	before errorlog.Position // where it was when it asked
	copy   *event            // the view that came with an SST, which Galera 4 does not log again
}

func (w *walk) step(i int, e *event) {
	if w.member {
		w.in.until = e.At
	}
	switch e.Kind {
	case errorlog.Viewed:
		w.view(i, e)
	case errorlog.Shifted:
		w.shift(i, e)
	case errorlog.Started:
		w.member, w.synced, w.behind, w.seen, w.copy = false, false, false, true, nil
	case errorlog.Summary:
		if e.Run.End != errorlog.Unended {
			w.member, w.synced = false, false
		}
	case errorlog.Recovered, errorlog.Positioned:
		if !w.member { // after a crash, only the next start shows how far it had come
			w.reach(e.Position)
		}
	case errorlog.Behind, errorlog.ReceivingIST, errorlog.ReceivedSST:
		w.transfer(e)
	default:
	}
}

func (w *walk) transfer(e *event) {
	switch {
	case e.Kind == errorlog.Behind:
		w.before, w.copy = e.Position, nil
	case e.Kind == errorlog.ReceivedSST && !replaced(w.before, e.Position):
		w.copy = nil // it is from the node's own data
	}
	if joining := w.member && !w.synced; !joining { // Galera 3 logs the view before the transfer
		w.in, w.member, w.synced, w.behind = nil, false, false, true
	}
}

func (w *walk) shift(i int, e *event) {
	switch e.State {
	case "SYNCED", "DONOR/DESYNCED":
		if !w.member && w.copy != nil {
			w.enter(&stay{node: w.node, entry: w.copy, index: i, until: e.At})
		}
		w.synced = true
		if w.member {
			w.in.synced = true
		}
	case "OPEN", "CLOSED":
		if w.member && e.Position.Seqno >= w.in.Seqno && w.in.galera3() { // whose view of leaving may lack the seqno
			w.reach(errorlog.Position{History: w.in.History, Seqno: e.Position.Seqno})
		}
	}
}

// reach notes a position that the node got to in its last group.
func (w *walk) reach(p errorlog.Position) {
	if w.in == nil || w.in.left || !w.in.synced || !p.Known() || p.History != w.in.History {
		return
	}
	w.in.left = true
	if !w.in.ended {
		w.in.end = max(w.in.end, p.Seqno)
	}
}

func (w *walk) view(i int, e *event) {
	v := e.View
	if !v.Primary {
		w.reach(v.Position)
		w.member, w.seen, w.copy = false, true, nil
		return
	}
	if !v.Known() {
		return
	}
	s := &stay{node: w.node, entry: e, index: i, until: e.At}
	s.group = w.groupOf(v, s)
	switch {
	case v.Own < 0, w.member && w.in.group == s.group:
	case v.FromSST:
		w.copy = e
	default:
		w.enter(s)
	}
}

func (w *walk) enter(s *stay) {
	v := s.entry.View
	if s.group == nil {
		s.group = w.groupOf(v, s)
	}
	w.copy = nil
	if w.member && w.in.History == v.History && v.Seqno >= w.in.Seqno {
		w.in.succeed(s.group)
	}
	s.carried = w.member && w.synced || !w.member && !w.seen && !w.behind // a log that begins with a view is a member's
	s.synced = w.synced || s.carried || !w.member && !w.behind
	s.founded = s.founded || w.seen && !w.member && !w.behind
	s.stays = append(s.stays, s)
	w.in, w.member, w.synced, w.behind, w.last[w.node] = s, true, s.synced, false, s
}

// succeed ends a group where the next began. Of several claims the lowest is true: a log may lack a stretch.
func (g *group) succeed(next *group) {
	if end := next.first() - 1; !g.ended || end < g.end {
		g.end, g.ended, g.next = max(end, g.Seqno), true, next
	}
}

// title names the members of a group.
func (g *group) title() string {
	if len(g.stays) == g.Size && len(memberNames(g.View)) != g.Size {
		return strings.Join(g.nodes(), ", ")
	}
	if len(memberNames(g.View)) != g.Size {
		return fmt.Sprintf("%s with %s", members(g.View), g.witness.node.name)
	}
	return members(g.View)
}

func (g *group) nodes() (names []string) {
	for _, s := range g.stays {
		names = lists.AppendNew(names, s.node.name)
	}
	return names
}

func (g *group) has(n *node) bool {
	return slices.ContainsFunc(g.stays, func(s *stay) bool { return s.node == n })
}

func (g *group) began() time.Time {
	if len(g.stays) == 0 {
		return g.witness.entry.At
	}
	return slices.MinFunc(g.stays, func(a, b *stay) int { return a.entry.At.Compare(b.entry.At) }).entry.At
}
