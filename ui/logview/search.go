package logview

import (
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/ui/console"
)

// The search is for plain text, since logs are full of brackets, and ignores case. It runs from the newest line to the oldest.

func (m *mode) beginSearch(*console.Console) {
	m.Input, m.typing, m.origin, m.missed = console.Input{}, true, m.cursor, false
}

func (m *mode) pressInSearch(k tea.KeyPressMsg) {
	switch k.String() {
	case "enter":
		m.typing = false
	case "esc":
		m.Input, m.typing, m.cursor, m.missed = console.Input{}, false, m.origin, false
	default:
		if !m.Input.Press(k) {
			return
		}
		m.cursor = m.origin
		i := m.findMatch(m.origin, -1)
		if i < 0 {
			i = m.findMatch(following, -1)
		}
		m.missed = i < 0 && len(m.Text) > 0
		if i >= 0 {
			m.goTo(i)
		}
	}
}

func (m *mode) goToMatch(s *console.Console, step int) {
	if len(m.Text) == 0 {
		m.goToMark(s, step)
		return
	}
	if i := m.findMatch(m.cursor, step); i >= 0 {
		m.goTo(i)
		return
	}
	s.Notify("no " + direction(step) + " line matches")
}

// findMatch searches the real text, also in privacy mode.
func (m *mode) findMatch(from, step int) int {
	wanted := lower(string(m.Text))
	if wanted == "" {
		return -1
	}
	return m.find(from, step, func(i int) bool {
		l := &m.lines[i]
		return m.visible(i) && strings.Contains(lower(levelTags[l.Level]+l.Text+" "+l.meaning), wanted)
	})
}

// lower changes only ASCII, so that an offset in the result is one in the text.
func lower(text string) string {
	out := []byte(text)
	for i, c := range out {
		out[i] = humanize.Lower(c)
	}
	return string(out)
}
