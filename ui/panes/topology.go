package panes

import (
	"slices"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/dialogs"
	"github.com/galeratop/galeratop/ui/table"
	"github.com/galeratop/galeratop/ui/topology"
)

// topologyLines draws the topology in at most maxHeight lines.
func topologyLines(e *console.Env, width, maxHeight int) []string {
	return topology.Of(e).Fit(e, width, maxHeight)
}

// topologyPane is the topology on the full screen. What is selected is a node, never a place: the layout may change
// between a look and a key.
type topologyPane struct {
	e        *console.Env
	picture  *topology.Picture
	selected string                // ID; it stays while the snapshot has no such node
	nodes    *table.Table[nodeRow] // not drawn: it filters and copies
	drawn    topology.Drawing      // what is on the screen
	top      int                   // the line of drawn that is the first of the pane
	from, to int                   // the lines of the pane that show drawn
}

var (
	_ console.Mover      = (*topologyPane)(nil)
	_ console.Describer  = (*topologyPane)(nil)
	_ dialogs.NodePicker = (*topologyPane)(nil)
)

// NewTopology returns the full-screen topology with a node selected; for "", the one that most deserves a look.
func NewTopology(e *console.Env, node string) console.Pane {
	t := &topologyPane{e: e, selected: node, nodes: newNodeTable(e)}
	t.nodes.Prefs = &table.Prefs{}
	return t
}

// Demand returns the data to poll while this is shown.
func (t *topologyPane) Demand() model.Subject { return model.SubjectMembers }

// Refresh rebuilds the picture from the current snapshot.
func (t *topologyPane) Refresh() {
	t.picture = topology.Of(t.e)
	t.nodes.Set(nodeRows(t.e))
	if t.selected == "" {
		t.selected = t.picture.Unusual()
	}
}

// PickedNode returns the selected node, or "" if the snapshot has none of that ID.
func (t *topologyPane) PickedNode() string {
	if t.e.Snap.Node(t.selected) == nil {
		return ""
	}
	return t.selected
}

// Keys returns the pane's key bindings.
func (t *topologyPane) Keys() []console.Action {
	return slices.Concat([]console.Action{
		console.Do("open the node", func(s *console.Console) { s.OpenNode(t.selected) }, "enter").InFooter("open").Unless(func() string {
			if t.PickedNode() == "" {
				return "no node selected"
			}
			return ""
		}),
		console.Do("next node", func(*console.Console) { t.step(1) }, "right", "l"),
		console.Do("previous node", func(*console.Console) { t.step(-1) }, "left", "h"),
	}, console.Moves(t))
}

// matches reports whether a node passes the filter.
func (t *topologyPane) matches(id string) bool {
	return t.nodes.Filter == nil || slices.ContainsFunc(t.nodes.Rows, func(n *nodeRow) bool { return n.ID == id })
}

// step goes through the nodes in reading order.
func (t *topologyPane) step(by int) {
	if order := t.drawn.Order(t.matches); len(order) > 0 {
		at := slices.Index(order, t.selected)
		if at < 0 {
			by = 0
		}
		t.selected = order[min(max(at+by, 0), len(order)-1)]
	}
}

// Move goes some rows down or up. With all nodes in one row or a filter, it goes from node to node.
func (t *topologyPane) Move(by int) {
	order, direction := t.drawn.Order(t.matches), max(min(by, 1), -1)
	for range by * direction {
		next := t.drawn.Nearest(t.selected, direction, order)
		if next == "" || t.nodes.Filter != nil {
			t.step(direction)
		} else {
			t.selected = next
		}
	}
}

// Page moves by a screen.
func (t *topologyPane) Page(by int) { t.Move(by * max(t.to-t.from-1, 1)) }

// End selects the first or the last node.
func (t *topologyPane) End(last bool) {
	if order := t.drawn.Order(t.matches); len(order) > 0 && last {
		t.selected = order[len(order)-1]
	} else if len(order) > 0 {
		t.selected = order[0]
	}
}

// Click selects the node that was drawn there.
func (t *topologyPane) Click(x, y int) (order string) {
	if id := t.drawn.At(x, y-t.from+t.top); id != "" && y >= t.from && y < t.to {
		t.selected = id
	}
	return ""
}

// Back has no step of its own: a node is always selected.
func (t *topologyPane) Back() bool { return false }

// SetFilter fades the nodes that do not match, and selects one that does.
func (t *topologyPane) SetFilter(f *table.Filter) (shown, all int) {
	t.nodes.Filter = f
	t.nodes.Arrange()
	if !t.matches(t.selected) {
		t.End(false)
	}
	return len(t.nodes.Rows), len(t.nodes.All)
}

// Filtered returns the active filter, or nil.
func (t *topologyPane) Filtered() *table.Filter { return t.nodes.Filter }

// Columns returns the nodes as a list, to be copied.
func (t *topologyPane) Columns() (of string, list console.ColumnList) {
	t.nodes.Unselect()
	if i := slices.IndexFunc(t.nodes.Rows, func(n *nodeRow) bool { return n.ID == t.selected }); i >= 0 {
		t.nodes.Pick(i)
	}
	return "nodes", unsorted{t.nodes}
}

// unsorted is a list without columns to choose or to sort by.
type unsorted struct{ console.ColumnList }

func (unsorted) Heads() []table.Head { return nil }

func (unsorted) Reverse() string { return "keep their places in the topology" }

// Describe explains the meters.
func (t *topologyPane) Describe() [][2]string { return topology.Meters() }

// View draws the picture, and the selected node's details in what is left. A picture that is too high scrolls below
// a line that sums it up.
func (t *topologyPane) View(width, height int) []string {
	e := t.e
	view := topology.View{Selected: t.selected, Faded: func(id string) bool { return !t.matches(id) }}
	links := topology.LinkTable(e, width)
	t.drawn = t.picture.Whole(e, width, height-min(len(links), height/2), view)
	lines := t.drawn.Lines()
	if len(lines) <= height {
		t.top, t.from, t.to = 0, 0, len(lines)
		lines = slices.Concat(lines, links)
		return e.Fit(append(lines, t.detail(width, height-len(lines))...), width, height)
	}
	t.from, t.to = 1, height
	shown := height - 1
	if s, found := t.drawn.Find(t.selected); found {
		const context = 2 // lines for the edges around it
		t.top = max(min(t.top, s.Y-context), s.Y+s.Height+context-shown)
	}
	t.top = max(min(t.top, len(lines)-shown), 0)
	return slices.Concat(e.Fit(t.picture.Fit(e, width, 1), width, 1), lines[t.top:t.top+shown])
}
