package panes

import (
	"slices"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
)

// spare fills the room that the Overview leaves with the latest events, and the figures in which a node stands out.
type spare struct {
	e     *console.Env
	nodes *nodes // nil until there is room
	of    *model.Snapshot
}

// Spare returns the latest events, for the room that another package's pane leaves.
func Spare(e *console.Env) func(width, height int) []string {
	s := &spare{e: e}
	return func(width, height int) []string { return s.eventLines(s.events(), width, height) }
}

// lines gives the figures at most half of the room.
func (s *spare) lines(events []eventRow, width, height int) []string {
	const leastEvents, leastFigures = 3, 3 // with their headings
	if height < leastEvents+leastFigures || !anySample(s.e.Snap) {
		return s.eventLines(events, width, height)
	}
	if s.nodes == nil {
		s.nodes = newNodes(s.e)
	}
	if s.of != s.e.Snap {
		s.of = s.e.Snap
		s.nodes.Refresh()
	}
	figures := s.nodes.matrix.brief(width, height/2)
	return append(s.eventLines(events, width, height-len(figures)), figures...)
}

func anySample(s *model.Snapshot) bool {
	return slices.ContainsFunc(s.Nodes, func(n *model.Node) bool { return n.Sample != nil })
}

// eventsHeight returns how many of the lines that are left the groups of short statements leave to the events.
func eventsHeight(events, left int) int {
	if events == 0 || left < 2*shortLines {
		return 0
	}
	return min(events+1, max(3, left/4))
}

// events returns the latest events, oldest first, with each incident as one.
func (s *spare) events() []eventRow {
	const enough = 200 // covers several incidents
	inside := func(v eventRow) bool { return !v.incidentStart.IsZero() && v.Kind != model.EventIncident }
	return slices.DeleteFunc(groupIncidents(s.e.Timeline(enough), s.e.Snap), inside)
}

// eventLines renders the events, if there is room for one.
func (s *spare) eventLines(all []eventRow, width, height int) []string {
	if height < 2 {
		return nil
	}
	lines := []string{s.e.Rule(width, "Events", "newest first", "", "")}
	for i := len(all) - 1; i >= 0 && len(lines) < height; i-- {
		v := &all[i]
		l := s.e.Line(width).To(1).Put(s.e.St.Dim, eventTime(s.e, &v.Event)).Fill("", " ", 2)
		l.Put(s.e.St.Level(v.Level), s.e.G.Level[min(int(v.Level), 3)]).Fill("", " ", 2)
		lines = append(lines, l.Put(s.e.St.Text, s.e.Redact(v.Text)).String())
	}
	if len(all) == 0 {
		lines = append(lines, s.e.Line(width).To(1).Put(s.e.St.Dim, "none since the console started").String())
	}
	return lines
}
