package ui

import (
	"strings"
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

// body renders the pane, or the mode that covers it.
func (s *shell) body(width, height int) []string {
	if s.Mode != nil {
		s.Activity = "a dialog"
		if lines := s.Mode.Body(&s.Console, width, height); lines != nil {
			return s.Fit(lines, width, height)
		}
	}
	s.Activity = "pane " + strings.ToLower(s.Names[s.Current])
	return s.Fit(s.Pane().View(width, height), width, height)
}
