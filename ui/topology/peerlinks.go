package topology

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

// BadLinks returns the links that get a wire. The gap between two boxes stands for those that are cut between them.
func BadLinks(s *model.Snapshot) []model.PeerLink {
	var bad []model.PeerLink
	for i := range s.PeerLinks {
		l := &s.PeerLinks[i]
		if l.Bad() && (l.State != model.PeerCut || isInside(s, l)) {
			bad = append(bad, *l)
		}
	}
	return bad
}

// isInside reports whether both ends answer and share a component.
func isInside(s *model.Snapshot, l *model.PeerLink) bool {
	return slices.ContainsFunc(s.Components, func(c model.Component) bool {
		return slices.Contains(c.Nodes, l.Ends[0]) && slices.Contains(c.Nodes, l.Ends[1])
	})
}

// faultWords are for a cell of the table, and for a wire.
var faultWords = map[model.PeerFault][2]string{
	model.PeerLosesLarge: {"MTU", "large packets are lost"},
	model.PeerCongested:  {"saturated", "saturated"},
	model.PeerLossy:      {"lossy", "packets are lost"},
	model.PeerStalled:    {"stalled", "no packets get through"},
}

func (d *painter) peerLink(l *model.PeerLink, spots []Spot) wire {
	names, st := d.Snap.MemberNames(l.Ends[:]...), d.St.Warn
	mark, detail := d.G.Down, "link down"
	switch l.State {
	case model.PeerTroubled:
		mark, detail = d.G.Level[model.LevelWarning], faultWords[l.Fault][1]
	case model.PeerRelayed:
		detail += ", " + humanize.Or(d.Snap.MemberNames(l.Via...)) + " relays"
	}
	second := l.Ends[1]
	if second == model.ArbitratorName {
		second = "" // its card has only a name
	}
	return wire{
		from: column(spots, l.Ends[0], ""), to: column(spots, second, names[1]),
		st: st, about: humanize.And(names), detail: text{{st, detail}},
		label: text{{d.St.Accent, names[0]}, {st, " " + d.G.Rule + mark + d.G.Rule + " "}, {d.St.Accent, names[1]}},
	}
}

// LinkTable draws every member against every other, and below that the evidence of the bad links. Without any, it
// returns nil.
func LinkTable(e *console.Env, width int) []string {
	if !slices.ContainsFunc(e.Snap.PeerLinks, func(l model.PeerLink) bool { return l.Bad() }) {
		return nil
	}
	var ids []string
	for _, l := range e.Snap.PeerLinks {
		ids = append(ids, slices.DeleteFunc(l.Ends[:], func(id string) bool { return slices.Contains(ids, id) })...)
	}
	names := e.Snap.MemberNames(ids...)
	labels, first := slices.Clone(names), 0
	for i, id := range ids {
		if n := e.Snap.Node(id); n != nil && !e.Snap.Private {
			labels[i] += "  " + n.GroupAddress().String()
		}
		first = max(first, draw.Cells(labels[i])+cardGap)
	}
	const widestCell = 16
	first = min(first, width/3)
	cell := max(min((width-first-1)/max(len(ids), 1), widestCell), 2)
	head := e.Line(width).To(1 + first)
	for _, name := range names {
		head.Field(e.St.Dim, name, cell-1, false).Fill("", " ", 1)
	}
	lines := []string{e.Rule(width, "Links", "who reaches whom", "", ""), head.String()}
	for i, id := range ids {
		l := e.Line(width).To(1).Field(e.St.Accent, labels[i], first-1, false)
		for j, other := range ids {
			st, word := linkCell(e, id, other)
			l.To(1+first+j*cell).Field(st, word, cell-1, false)
		}
		lines = append(lines, l.String())
	}
	return append(lines, evidenceLines(e, width)...)
}

func linkCell(e *console.Env, a, b string) (draw.Style, string) {
	at := slices.IndexFunc(e.Snap.PeerLinks, func(l model.PeerLink) bool { return l.Joins(a) && l.Joins(b) })
	if a == b || at < 0 {
		return e.St.Dim, e.G.Dot
	}
	switch l := &e.Snap.PeerLinks[at]; {
	case l.State == model.PeerUnknown:
		return e.St.Dim, "? unknown"
	case l.State == model.PeerTroubled:
		return e.St.Warn, e.G.Level[model.LevelWarning] + " " + faultWords[l.Fault][0]
	case l.Bad():
		return e.St.Crit, e.G.Down + " " + string(l.State)
	case l.RTT.Known:
		return e.St.Ok, e.G.Level[model.LevelOK] + " " + humanize.Millis(l.RTT.V/1000)
	}
	return e.St.Ok, e.G.Level[model.LevelOK] + " direct"
}

func evidenceLines(e *console.Env, width int) (lines []string) {
	const most = 3
	for _, l := range e.Snap.PeerLinks {
		for _, v := range l.Evidence {
			for i, part := range draw.Wrap(e.Redact(v.Node+" "+v.Variable+": "+v.Value), width-lead, most) {
				lines = append(lines, e.Line(width).To(1+2*min(i, 1)).Put(e.St.Dim, part).String())
			}
		}
	}
	return lines
}

// LinkFact sums up a node's links to the other members.
func LinkFact(e *console.Env, n *model.Node) draw.Fact {
	if e.Snap.PeerLinks == nil {
		return draw.Fact{Name: "links", Value: "not checked: that needs access to the hosts", St: e.St.Dim}
	}
	var parts []string
	for _, l := range e.Snap.PeerLinks {
		if !l.Joins(n.ID) {
			continue
		}
		peer := slices.DeleteFunc(l.Ends[:], func(id string) bool { return id == n.ID })[0]
		_, word := linkCell(e, n.ID, peer)
		parts = append(parts, e.Snap.MemberNames(peer)[0]+" "+word)
	}
	return e.Plain("links", strings.Join(parts, ", "))
}
