package dialogs

import (
	"cmp"
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

// PickMode asks for a node where none is selected yet; nodes are listed by component.
type PickMode struct {
	console.Chooser
	Under console.Mode
	// Title, Hint and OnPick are optional; by default the node's action menu opens.
	Title, Hint string
	OnPick      func(s *console.Console, node string)
}

// openPick opens the picker. The cursor is tied to a node from the start, so it follows that node if the components
// change.
func openPick(s *console.Console) {
	m := &PickMode{Under: s.Mode}
	if found := m.matches(&s.Env); len(found) > 0 {
		m.At = found[0].node.ID
	}
	s.Mode = m
}

// Below returns the mode the picker was opened from.
func (m *PickMode) Below() console.Mode { return m.Under }

// Demand returns the data to poll while this is shown.
func (m *PickMode) Demand() model.Subject { return PlanDemand }

// pickRow is a node and the heading it is listed under.
type pickRow struct {
	node *model.Node
	head string
}

// matches returns the nodes whose name contains the input, Primary Components first.
func (m *PickMode) matches(e *console.Env) []pickRow {
	var out []pickRow
	seen := make(map[string]bool)
	add := func(head string, ids []string) {
		for _, id := range ids {
			n := e.Snap.Node(id)
			if n == nil || seen[id] {
				continue
			}
			seen[id] = true
			if strings.Contains(strings.ToLower(n.Name), strings.ToLower(string(m.Text))) {
				out = append(out, pickRow{n, head})
			}
		}
	}
	for _, primary := range []bool{true, false} {
		for i := range e.Snap.Components {
			if c := &e.Snap.Components[i]; c.Primary == primary {
				add(e.BoxTitle(c, console.DetailLevels-1), slices.Concat(c.Nodes, c.Silent))
			}
		}
	}
	add("Not in the cluster", model.IDs(e.Snap.Nodes))
	return out
}

func (m *PickMode) cursorIndex(found []pickRow) int {
	return max(0, slices.IndexFunc(found, func(p pickRow) bool { return p.node.ID == m.At }))
}

// Press handles a key press.
func (m *PickMode) Press(s *console.Console, k tea.KeyPressMsg) tea.Cmd {
	found := m.matches(&s.Env)
	switch k.String() {
	case "esc":
		s.Mode = m.Under
	case "up", "down", "pgup", "pgdown", "home", "end":
		if to, ok := console.MoveIndex(k.String(), m.cursorIndex(found), len(found)); ok {
			m.At = found[to].node.ID
		}
	case "enter":
		if len(found) == 0 {
			s.Notify("no match")
			return nil
		}
		if id := found[m.cursorIndex(found)].node.ID; m.OnPick != nil {
			m.OnPick(s, id)
		} else {
			openActions(s, id)
		}
	default:
		m.Input.Press(k)
	}
	return nil
}

// Body renders the screen in place of the pane.
func (m *PickMode) Body(s *console.Console, width, height int) []string {
	e := &s.Env
	found := m.matches(e)
	var list []string
	at, head := 0, ""
	for i, p := range found {
		if p.head != head {
			head = p.head
			list = append(list, e.Line(width).To(1).Put(e.St.Title, head).String())
		}
		l, c := e.Line(width), e.Condition(p.node)
		if i == m.cursorIndex(found) {
			at, l.Over = len(list), e.St.Selection
		}
		l.Fill("", " ", 3).Field(e.St.Accent, p.node.Name, MenuNameWidth, false).Fill("", " ", 1)
		list = append(list, l.Put(c.St, c.String()).Done(""))
	}
	if len(found) == 0 {
		list = append(list, e.Line(width).To(3).Put(e.St.Dim, "no match").String())
	}
	visible := m.Window(list, at, max(1, height-1))
	return e.Fit(slices.Insert(visible, 0, e.Rule(width, cmp.Or(m.Title, "Actions: on which node?"), "", "", "")), width, height)
}

// Footer renders the key hints.
func (m *PickMode) Footer(s *console.Console, l *draw.Line) {
	if m.StartFooter(s, l) {
		s.KeyHelp(l, console.Key("Up Down", "select"), console.Key("Enter", cmp.Or(m.Hint, "its actions")),
			console.Key("letters", "filter"), console.Key("Esc", "back"))
	}
}
