package console

import (
	"fmt"
	"slices"

	"github.com/galeratop/galeratop/ui/draw"

	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"
)

// Scroller scrolls text that covers the pane.
type Scroller struct{ Top, Height, Lines int }

// Press handles a key.
func (m *Scroller) Press(s *Console, k tea.KeyPressMsg) {
	by := 0
	switch k.String() {
	case "down", "j":
		by = 1
	case "up", "k":
		by = -1
	case "pgdown", "space", "ctrl+f":
		by = max(1, m.Height-1)
	case "pgup", "ctrl+b":
		by = -max(1, m.Height-1)
	case "ctrl+d":
		by = max(1, m.Height/2)
	case "ctrl+u":
		by = -max(1, m.Height/2)
	case "home", "g":
		by = -m.Lines
	case "end", "G":
		by = m.Lines
	case "esc", "q", "enter", "?":
		s.Mode = nil
	case "P":
		s.TogglePrivacy()
	default:
		if s.Unbound != nil {
			s.Unbound(k)
		}
	}
	m.Top = max(0, min(m.Top+by, m.Lines-m.Height))
}

// Window returns the visible lines.
func (m *Scroller) Window(lines []string, height int) []string {
	m.Lines, m.Height = len(lines), height
	m.Top = max(0, min(m.Top, m.Lines-m.Height))
	return lines[m.Top:min(len(lines), m.Top+height)]
}

// WindowWithMore is like Window, but uses the last line to show how many lines follow.
func (m *Scroller) WindowWithMore(e *Env, lines []string, width, height int) []string {
	visible := m.Window(lines, height)
	if more := len(lines) - m.Top - height; more > 0 && height > 2 {
		text := fmt.Sprintf("%s %d more lines, PgDn", e.G.More, more+1)
		visible = append(slices.Clone(visible[:height-1]), e.Line(width).To(1).Put(e.St.Notice, text).String())
	}
	return visible
}

// ScrollKey returns the hint for scrolling, enabled if there is more than fits.
func (m *Scroller) ScrollKey() key.Binding { return KeyIf(m.Lines > m.Height, "PgUp PgDn", "scroll") }

// Footer renders a message, or else the key hints.
func (m *Scroller) Footer(s *Console, l *draw.Line) {
	if s.Message != "" {
		l.To(1).Put(s.St.Notice, s.Message)
		return
	}
	s.KeyHelp(l, Key("Esc", "back"), m.ScrollKey())
}
