package ui

import (
	"fmt"

	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
	"github.com/galeratop/galeratop/ui/table"

	tea "charm.land/bubbletea/v2"
)

// filterMode is active while a filter is typed; every key applies it.
type filterMode struct {
	console.Input
	before *table.Filter
	err    error
	shown  int
	all    int
}

func newFilterMode(now *table.Filter) *filterMode {
	return &filterMode{Input: console.Input{Text: []rune(now.String())}, before: now, all: -1}
}

func (m *filterMode) Press(s *console.Console, k tea.KeyPressMsg) tea.Cmd {
	switch k.String() {
	case "enter":
		if m.err == nil {
			s.Mode = nil
		}
		return nil
	case "esc":
		s.Pane().SetFilter(m.before)
		s.Mode = nil
		return nil
	}
	if !m.Input.Press(k) {
		return nil
	}
	var f *table.Filter
	// While the pattern is invalid, the list keeps the last valid one.
	if f, m.err = parseFilter(s, string(m.Text)); m.err == nil {
		m.shown, m.all = s.Pane().SetFilter(f)
	}
	return nil
}

func (m *filterMode) Body(*console.Console, int, int) []string { return nil }

func (m *filterMode) Footer(s *console.Console, l *draw.Line) {
	m.Draw(s.Kit, l.To(1).Put(s.St.Key, "/"))
	l.To(l.At + 2)
	switch {
	case m.err != nil:
		l.Put(s.St.Crit, m.err.Error())
	case m.all >= 0:
		l.Put(s.St.Dim, fmt.Sprintf("%d of %d match; Enter keeps, Esc cancels", m.shown, m.all))
	default:
		if _, ok := s.Pane().(console.ThreadFilterer); ok {
			l.Put(s.St.Dim, "words: app user:app time>5 trx>1m !node:db2; ? lists columns; Enter keeps, Esc cancels")
			return
		}
		l.Put(s.St.Dim, "text or regular expression, leading ! inverts; Enter keeps, Esc cancels")
	}
}

// parseFilter parses a filter in the current pane's syntax.
func parseFilter(s *console.Console, typed string) (*table.Filter, error) {
	if _, ok := s.Pane().(console.ThreadFilterer); ok {
		return table.NewThreadFilter(typed)
	}
	return table.NewFilter(typed)
}
