package ui

import (
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/dialogs"
)

// eventPicker is a pane in which an event can be selected.
type eventPicker interface {
	// PickedEvent returns the event under the cursor, or nil.
	PickedEvent() *model.Event
}

// logWanted returns whose log to show, and from when: that of whatever is selected, or else of a node that is down or in the verdict.
func (s *shell) logWanted() (node string, at time.Time) {
	var wanted []string
	if s.Rewound {
		at = s.Snap.At
	}
	if p, ok := s.Pane().(dialogs.NodePicker); ok {
		wanted = append(wanted, p.PickedNode())
	}
	if p, ok := s.Pane().(dialogs.ThreadSelector); ok {
		for _, t := range p.SelectedThreads() {
			wanted = append(wanted, t.Node.ID)
		}
	}
	if p, ok := s.Pane().(eventPicker); ok && p.PickedEvent() != nil {
		wanted, at = append(wanted, p.PickedEvent().Nodes...), p.PickedEvent().At
	}
	down := model.NodesWhere(s.Snap.Nodes, func(n *model.Node) bool { return !n.Up() })
	wanted = append(wanted, model.IDs(down)...)
	if len(s.Snap.Findings) > 0 {
		wanted = append(wanted, s.Snap.Findings[0].Nodes...)
	}
	for _, id := range wanted {
		if s.Snap.Node(id) != nil {
			return id, at
		}
	}
	return s.Snap.Nodes[0].ID, at
}
