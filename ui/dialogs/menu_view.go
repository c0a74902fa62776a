package dialogs

import (
	"fmt"
	"slices"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

const minDetailLines = 3

// Body draws the actions in their sections, and below them the details of the one
// under the cursor.
func (m *menuMode) Body(s *console.Console, width, height int) []string {
	e := &s.Env
	n := s.Present().Node(m.node)
	if n == nil {
		return e.PlanPage(width, false).Heading("Actions").Note(e.St.Warn, "this node no longer exists").Lines()
	}
	c := e.Condition(n)
	lines := []string{e.Rule(width, "Actions on "+n.Name, c.String(), m.note(s), e.St.Warn)}
	list, at := m.list(s, width)
	detail := m.detail(s, n, width, height)
	room := max(1, height-len(lines)-len(detail))
	if len(detail) > 0 {
		detail[0] = m.detailRule(e, len(list)-room, width)
	}
	return slices.Concat(lines, m.Window(list, at, room), detail)
}

// detailRule renders the heading of the details, with the number of lines scrolled out of view.
func (m *menuMode) detailRule(e *console.Env, hidden, width int) string {
	c, note, more := m.chosenAction(), "", ""
	if c.Current != "" {
		note = "now " + c.Current
	}
	switch below := hidden - m.Top; {
	case hidden <= 0:
	case m.Top > 0 && below > 0:
		more = fmt.Sprintf("%d more lines above, %d below", m.Top, below)
	case below > 0:
		more = fmt.Sprintf("%d more lines below", below)
	default:
		more = fmt.Sprintf("%d more lines above", m.Top)
	}
	return e.Rule(width, c.Name, more, note, e.St.Accent)
}

// note returns the read-only or production warning, if any.
func (m *menuMode) note(s *console.Console) string {
	if why := s.WhyReadOnly(); why != "" {
		return why + ": nothing can be changed here"
	}
	return ProductionNote(s)
}

// list renders the whole menu and returns the line of the cursor.
func (m *menuMode) list(s *console.Console, width int) (lines []string, at int) {
	e, section := &s.Env, ""
	at = -1
	for _, c := range m.matches() {
		if c.Section != section {
			section = c.Section
			lines = append(lines, e.Line(width).To(1).Put(e.St.Title, section).String())
		}
		if c.ID == m.At {
			at = len(lines)
		}
		lines = append(lines, m.row(e, &c, width))
	}
	if lines == nil {
		lines = []string{e.Line(width).To(3).Put(e.St.Dim, "no match").String()}
	}
	return lines, at
}

// Column widths of the menu. The rest of the line holds the description or the refusal.
const (
	MenuNameWidth  = 25
	menuValueWidth = 12
)

// row renders one action, dimmed and with the reason if it is refused.
func (m *menuMode) row(e *console.Env, c *actions.NodeChoice, width int) string {
	l := e.Line(width)
	name, now, text := e.St.Key, e.St.Accent, e.St.Text
	words := c.About
	if c.Refused != "" {
		name, now, text = e.St.Dim, e.St.Dim, e.St.Dim
		words = e.G.Level[3] + " " + e.RedactPlan(c.Refused)
	}
	if c.ID == m.At {
		l.Over = e.St.Selection
	}
	l.Fill("", " ", 3).Field(name, c.Name, MenuNameWidth, false).Fill("", " ", 1)
	l.Field(now, c.Current, menuValueWidth, false).Fill("", " ", 1)
	return l.Put(text, words).Done("")
}

// detail describes the action under the cursor: what it is for, and why it is refused
// or how it is confirmed.
func (m *menuMode) detail(s *console.Console, n *model.Node, width, height int) []string {
	e, c := &s.Env, m.chosenAction()
	if c == nil {
		return nil
	}
	p := e.PlanPage(width, false).Gap().Words(e.St.Text, c.About) // the gap is for the heading, which depends on the scroll position
	switch how := confirmation(c.Level, n.Name, s.Session().Cluster); {
	case c.Refused != "":
		p.Say(e.St.Warn, "Refused now: "+c.Refused)
	case c.NeedsValue:
		p.Words(e.St.Dim, "Asks for a value, then shows the plan; "+how)
	default:
		p.Words(e.St.Dim, "Shows the plan; "+how)
	}
	return e.Fit(p.Lines(), width, max(minDetailLines, min(p.Height(), height/2)))
}

func (m *menuMode) Footer(s *console.Console, l *draw.Line) {
	if !m.StartFooter(s, l) {
		return
	}
	enter, esc := "plan", "back"
	switch c := m.chosenAction(); {
	case c == nil:
	case c.NeedsValue:
		enter = "value"
	case c.Refused != "":
		enter = "why not"
	}
	if len(m.Text) > 0 {
		esc = "all actions"
	}
	s.KeyHelp(l, console.Key("Up Down", "select"), console.Key("Enter", enter),
		console.KeyIf(len(m.Text) == 0, "letters", "filter the list"), console.Key("Esc", esc))
}
