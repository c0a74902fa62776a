package ui

import (
	"strings"

	"github.com/galeratop/galeratop/internal/safe"
)

// The smallest usable screen.
const (
	minWidth  = 40
	minHeight = 10
)

func (s *shell) draw() {
	if s.Width <= 0 || s.Height <= 0 {
		s.content = ""
		return
	}
	s.content = strings.Join(s.lines(), "\n")
}

func (s *shell) lines() []string {
	if s.Width < minWidth || s.Height < minHeight {
		l := s.Line(s.Width).Put(s.St.Warn, "too small: ").Put("", "needs 40x10")
		return s.Fit([]string{l.String()}, s.Width, s.Height)
	}
	lines := s.header()
	lines = append(lines, s.body(s.Width, s.Height-len(lines)-1)...)
	if notice, shown := s.notice(); shown {
		lines[len(lines)-1] = notice // over the pane's last line, so that no row moves
	}
	return append(lines, s.footer())
}

// body renders the pane, or the mode that covers it. A dialog that cannot be drawn must not be answered, and is closed.
func (s *shell) body(width, height int) (lines []string) {
	if s.Mode != nil {
		if err := safe.Try("a dialog", func() { lines = s.Mode.Body(&s.Console, width, height) }); err != nil {
			s.Mode = nil
			s.Notify(err.Error())
		}
	}
	if lines == nil {
		lines = s.ViewPane(width, height)
	}
	return s.Fit(lines, width, height)
}
