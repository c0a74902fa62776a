package dialogs

import (
	"fmt"
	"slices"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"
	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/nodes"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
)

// menuMode lists the actions on one node. Typing filters the list; the cursor stays on its action.
type menuMode struct {
	console.Chooser
	node      string // ID
	under     console.Mode
	choices   []actions.NodeChoice
	userMoved bool // the user has moved the cursor
}

var (
	_ console.SnapshotListener = (*menuMode)(nil)
	_ console.Demander         = (*menuMode)(nil)
	_ console.Fetcher          = (*menuMode)(nil)
	_ stacked                  = (*menuMode)(nil)
)

// openActions shows the actions on a node.
func openActions(s *console.Console, node string) {
	m := &menuMode{node: node, under: s.Mode}
	m.OnSnapshot(s)
	s.Mode = m
}

func (m *menuMode) Below() console.Mode { return m.under }

// Next polls the node's host.
func (m *menuMode) Next(s *console.Console) tea.Cmd {
	if s.WhyReadOnly() != "" {
		return nil
	}
	return s.HostCache.Read(s, m.node, false, MenuPollInterval)
}

func (m *menuMode) Demand() model.Subject { return PlanDemand }

// OnSnapshot updates the list of actions.
func (m *menuMode) OnSnapshot(s *console.Console) {
	m.choices = append(nodes.Choices(s.Present(), s.Session(), m.node), s.HostChoices(m.node)...)
	if why := s.WhyReadOnly(); why != "" {
		for i := range m.choices {
			m.choices[i].Refused = why
		}
	}
	m.placeCursor()
}

// placeCursor keeps the cursor on a listed action. For a stopped server it preselects Start, which is far down the
// list, unless the user has moved or typed. No other action is preselected.
func (m *menuMode) placeCursor() {
	found := m.matches()
	if !m.userMoved && len(m.Text) == 0 {
		if i := slices.IndexFunc(found, func(c actions.NodeChoice) bool { return c.ID == service.Start && c.Refused == "" }); i >= 0 {
			m.At = found[i].ID
		}
	}
	named := func(c actions.NodeChoice) bool { return strings.EqualFold(c.Name, strings.TrimSpace(string(m.Text))) }
	if i := slices.IndexFunc(found, named); i >= 0 && !m.userMoved { // other actions may mention its name
		m.At = found[i].ID
	}
	if m.cursorIndex(found) < 0 && len(found) > 0 {
		m.At = found[0].ID
	}
}

// matches returns the actions that match all typed words.
func (m *menuMode) matches() []actions.NodeChoice {
	words := strings.Fields(strings.ToLower(string(m.Text)))
	var out []actions.NodeChoice
	for i := range m.choices {
		c := &m.choices[i]
		if console.HasAll(c.ID+" "+c.Name+" "+c.About, words) {
			out = append(out, *c)
		}
	}
	return out
}

func (m *menuMode) cursorIndex(found []actions.NodeChoice) int {
	return slices.IndexFunc(found, func(c actions.NodeChoice) bool { return c.ID == m.At })
}

func (m *menuMode) Press(s *console.Console, k tea.KeyPressMsg) tea.Cmd {
	found := m.matches()
	at := m.cursorIndex(found)
	switch k.String() {
	case "esc":
		if len(m.Text) > 0 {
			m.Text = nil
			m.placeCursor()
			return nil
		}
		s.Mode = m.under
	case "up", "down", "pgup", "pgdown", "home", "end":
		if to, ok := console.MoveIndex(k.String(), at, len(found)); ok {
			m.At, m.userMoved = found[to].ID, true
		}
	case "enter":
		if at < 0 {
			s.Notify("no action selected")
			return nil
		}
		startAction(s, m.node, &found[at])
	default:
		if m.Input.Press(k) {
			if !m.userMoved {
				m.At = ""
			}
			m.placeCursor()
		}
	}
	return nil
}

// MenuPollInterval is how often an open menu reads its node's host.
const MenuPollInterval = 15 * time.Second

// chosenAction returns the action under the cursor, or nil if nothing matches.
func (m *menuMode) chosenAction() *actions.NodeChoice {
	found := m.matches()
	if at := m.cursorIndex(found); at >= 0 {
		return &found[at]
	}
	return nil
}

// confirmation says how an action is confirmed.
func confirmation(level actions.Level, node, cluster string) string {
	switch level {
	case actions.LevelCluster:
		return fmt.Sprintf("confirm by typing %s, the cluster's name", cluster)
	case actions.LevelNode:
		return fmt.Sprintf("confirm by typing %s, the node's name", node)
	}
	return "confirm with y"
}
