package themes

import "charm.land/lipgloss/v2"

// Lipgloss returns the Lip Gloss style of a role.
func (t *Theme) Lipgloss(r Role) lipgloss.Style {
	s := t.styles[r]
	look := lipgloss.NewStyle().Bold(s.Bold).Faint(s.Dim).Underline(s.Underline).Reverse(s.Reverse)
	if s.Foreground != nil {
		look = look.Foreground(s.Foreground)
	}
	if s.Background != nil {
		look = look.Background(s.Background)
	}
	return look
}
