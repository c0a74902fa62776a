package panes

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/topology"
)

// Heights, in lines.
const (
	cardsFrom    = 26 // of the pane, in a terminal of 30 lines: the topology has room for its cards
	cardLines    = 7
	routeLines   = 3  // above the cards: writes, reads and one kind of trouble
	summaryLines = 2  // the most for the balancers' routes on a low screen
	queryLines   = 5  // the least for the lists of statements: headings and three rows
	listLines    = 9  // charts leave them at least this
	shortLines   = 3  // the least in which groups of short statements are worth listing
	steadyLines  = 18 // with so many below the nodes, each list keeps its usual rows even while they are empty
	maxNodeRows  = manyNodes + 1
)

// View renders the topology, charts, nodes, running statements and events. The charts give way when the topology grows,
// so that the rows below stay in place.
func (o *Overview) View(width, height int) []string {
	lines := slices.Clone(topologyLines(o.e, width, o.topologyHeight(height)))
	nodes := min(len(o.nodes.Rows), manyNodes) + 2
	lists := max(listLines, height/3)
	if anySample(o.e.Snap) {
		room := min(height-len(lines)-nodes-lists, max(height/4, minChart+3))
		lines = append(lines, chartLines(o.e, width, room)...)
	}
	lines = o.appendNodes(lines, width, height)
	o.steadyRows = 0
	if left := height - len(lines); left >= steadyLines {
		o.steadyRows = left / 4
	}
	long := o.longRoom.rows(len(o.queries.Rows), o.e.Snap.At, o.queries.Selected || o.groups.Selected)
	lines = o.appendLong(lines, max(long, o.steadyRows), width, height)
	events := o.spare.events()
	lines = o.appendShort(lines, width, height-eventsHeight(len(events), height-len(lines)))
	return o.e.Fit(append(lines, o.spare.lines(events, width, height-len(lines))...), width, height)
}

// topologyHeight returns the most lines that the topology may take.
func (o *Overview) topologyHeight(height int) int {
	balanced := min(len(o.e.Snap.Balancers), 1)
	switch {
	case !o.simple():
		return max(1, height/3) + balanced // a second line of routes is taken from the cards
	case height >= cardsFrom:
		return max(cardLines+balanced*routeLines, height/4)
	}
	return 1 + balanced*summaryLines
}

// simple reports whether one line can say what the topology is: all servers are in one Primary Component, and nothing is
// transferred or replicated.
func (o *Overview) simple() bool {
	s := o.e.Snap
	if slices.ContainsFunc(s.Nodes, func(n *model.Node) bool { return len(n.Links()) > 0 || s.Unwatched(n) > 0 }) {
		return false
	}
	if s.PlainOnly() {
		return len(s.Nodes) == 1
	}
	if topology.BadLinks(s) != nil {
		return false
	}
	whole := len(s.Components) == 1 && s.Components[0].Primary && len(s.Components[0].Nodes) == len(s.Nodes)
	return whole && len(s.Transfers) == 0
}

// appendNodes adds the node table. Up to 16 nodes are all shown as long as some statements still fit.
func (o *Overview) appendNodes(lines []string, width, height int) []string {
	left := height - len(lines)
	nodes := min(len(o.nodes.Rows)+1, max(4, left*3/5, min(left-queryLines, maxNodeRows)))
	o.nodes.Height = nodes - 1
	return o.nodes.Append(append(lines, o.nodeRule(width)), o.e.Kit, width, nodes)
}

// appendLong adds the threads that are listed one by one. They may take all that is left.
func (o *Overview) appendLong(lines []string, rows, width, height int) []string {
	room := height - len(lines) - 1
	if o.groups.Selected {
		room -= shortLines
	}
	if rows > 0 {
		rows = min(rows+1, room)
	}
	return o.queries.Append(append(lines, o.queryRule(width)), o.e.Kit, width, rows)
}

// appendShort adds the groups of short statements.
func (o *Overview) appendShort(lines []string, width, height int) []string {
	room, rows := height-len(lines), len(o.groups.Rows)
	if rows > 0 {
		rows = o.shortRoom.rows(rows, o.e.Snap.At, o.groups.Selected)
	}
	if rows > 0 && o.steadyRows > 0 { // the rare ones change places all the time, and are a scroll away
		rows = o.steadyRows
	}
	if rows == 0 || room < shortLines {
		return o.groups.Append(lines, o.e.Kit, width, 0)
	}
	o.groups.Height = min(rows, room-2)
	const order = "most seen first, last 30 samples"
	lines = append(lines, o.e.Rule(width, "Statements under 1s", order, o.groups.Window(), o.e.St.Dim))
	return o.groups.Append(lines, o.e.Kit, width, o.groups.Height+1)
}

// reserve is the number of rows kept for a list. It grows at once, but a few spare rows are given up only after a delay,
// and none while it is held, so the sections below rarely move.
type reserve struct {
	kept  int
	since time.Time // when they were last needed
}

func (r *reserve) rows(needed int, now time.Time, held bool) int {
	const late, spare = 15 * time.Second, 2
	switch {
	case needed >= r.kept, !held && now.Sub(r.since).Abs() > late:
		r.kept, r.since = needed, now
	case !held:
		r.kept = min(r.kept, needed+spare)
	}
	return r.kept
}

// Graphs renders only the charts, for a screen that takes the place of the pane.
func (o *Overview) Graphs(width, height int) []string {
	if !anySample(o.e.Snap) {
		return nil
	}
	return chartLines(o.e, width, height)
}
