package ui

import (
	"strings"

	"github.com/galeratop/galeratop/ui/console"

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
	lines := s.keyGroups(width)
	if d, ok := s.Pane().(console.Describer); ok {
		lines = append(lines, s.Line(width).String(), s.Rule(width, "Columns", "", "", ""))
		for _, c := range d.Describe() {
			l := s.Line(width).To(2).Field(s.St.Title, c[0], 16, false)
			lines = append(lines, l.Put("", c[1]).String())
		}
	}
	lines = append(lines, s.Line(width).String(), s.Rule(width, "Symbols", "", "", ""))
	lines = append(lines, legend(&s.Console, width)...)
	return m.WindowWithMore(&s.Env, lines, width, height)
}

func helpLine(s *shell, a *console.Action, width int) string {
	l := s.Line(width).To(2)
	keys := make([]string, 0, len(a.Binding.Keys()))
	for _, k := range a.Binding.Keys() {
		keys = append(keys, console.KeyName(k))
	}
	names := strings.Join(keys, " ")
	desc := a.Binding.Help().Desc
	if why := a.Reason(); why != "" {
		return l.Field(s.St.Dim, names, 16, false).Put(s.St.Dim, desc+" ("+why+")").String()
	}
	return l.Field(s.St.Key, names, 16, false).Put("", desc).String()
}
