package ui

import (
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"

	tea "charm.land/bubbletea/v2"
)

// helpMode lists the keys, columns and symbols of the current pane.
type helpMode struct {
	console.Scroller
	of *shell
}

func (m *helpMode) Press(s *console.Console, k tea.KeyPressMsg) tea.Cmd {
	m.Scroller.Press(s, k)
	return nil
}

func (m *helpMode) Body(_ *console.Console, width, height int) []string {
	s := m.of
	p := s.PlanPage(width, true).Put(s.keyGroups(width))
	if d, ok := s.Pane().(console.Describer); ok {
		p.Heading("Columns")
		for _, c := range d.Describe() {
			p.Add(helpRow(s.Line(width), s.St.Title, c[0], "", c[1]))
		}
	}
	return m.WindowWithMore(&s.Env, p.Heading("Symbols").Add(legend(&s.Console, width)...).Lines(), width, height)
}

// helpRow fills a line with a term and what it stands for.
func helpRow(l *draw.Line, termStyle draw.Style, term string, st draw.Style, text string) string {
	return l.Fill("", " ", 2).Field(termStyle, term, 16, false).Put(st, text).String()
}
