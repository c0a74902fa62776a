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
	p := s.PlanPage(width, true)
	s.putKeys(p)
	if d, ok := s.Pane().(console.Describer); ok {
		p.Heading("Columns")
		for _, c := range d.Describe() {
			helpRow(&s.Env, p, s.St.Title, c[0], c[1])
		}
	}
	legend(&s.Console, p.Heading("Symbols"))
	return m.WindowWithMore(&s.Env, p.Lines(), width, height)
}

// helpRow adds a term and what it stands for.
func helpRow(e *console.Env, p *console.Page, termStyle draw.Style, term, text string) {
	const termWidth = 18
	p.Verbatim(e.Line(termWidth).To(1).Field(termStyle, term, termWidth-1, false), "", text)
}
