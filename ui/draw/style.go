package draw

import (
	"image/color"
	"strings"

	"charm.land/lipgloss/v2"
	"github.com/charmbracelet/colorprofile"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/themes"
)

// Style is an SGR escape sequence; empty is plain text.
type Style string

// Reset clears all styles.
const Reset = "\x1b[m"

// Styles holds the style of every role for one theme and colour profile.
type Styles struct {
	Text, Dim, Accent, Title, Key Style
	Ok, Notice, Warn, Crit        Style
	Border, Graph                 Style
	Writes, Load, Queue           Style // graphs of these subjects
	GraphWarn, GraphCrit          Style // graph columns above a threshold
	Bar, BarStrong, BarDim        Style
	Production, Alarm, Alert      Style
	Selection                     Style
	Keyword, literal, comment     Style

	theme   *themes.Theme
	profile colorprofile.Profile
	blocks  *blockCache
}

// NewStyles turns a theme's roles into escape sequences that the terminal's colour profile knows.
func NewStyles(t *themes.Theme, profile colorprofile.Profile) *Styles {
	if t != nil && profile == colorprofile.ANSI {
		t = t.InSixteenColours()
	}
	s := &Styles{theme: t, profile: profile, blocks: &blockCache{inks: map[Style]lipgloss.Style{}}}
	of := func(r themes.Role) Style {
		look := s.Lipgloss(r)
		st := prefix(look)
		s.blocks.inks[st] = ink(look)
		return st
	}
	s.Text, s.Dim, s.Accent, s.Title, s.Key = of(themes.Text), of(themes.Dim), of(themes.Accent), of(themes.Title), of(themes.Key)
	s.Ok, s.Notice, s.Warn, s.Crit = of(themes.OK), of(themes.Notice), of(themes.Warn), of(themes.Crit)
	s.Border, s.Graph = of(themes.Border), of(themes.Graph)
	s.Writes, s.Load, s.Queue = of(themes.GraphWrites), of(themes.GraphLoad), of(themes.GraphQueue)
	s.GraphWarn, s.GraphCrit = prefix(ink(s.Lipgloss(themes.Warn))), prefix(ink(s.Lipgloss(themes.Crit)))
	s.Bar, s.BarStrong, s.BarDim = of(themes.Bar), of(themes.BarStrong), of(themes.BarDim)
	s.Production, s.Alarm, s.Alert, s.Selection = of(themes.Production), of(themes.Alarm), of(themes.Alert), of(themes.Selection)
	s.Keyword, s.literal, s.comment = of(themes.Keyword), of(themes.Literal), of(themes.Comment)
	return s
}

// Lipgloss returns a role's style in colours that the terminal has. Lip Gloss passes escape sequences through: give it,
// and the Bubbles components that use it, only text that went through Clean.
func (s *Styles) Lipgloss(r themes.Role) lipgloss.Style {
	if s.theme == nil {
		return lipgloss.NewStyle()
	}
	look := s.theme.Lipgloss(r)
	if s.profile <= colorprofile.ASCII {
		return colourless(r, look)
	}
	if c := look.GetForeground(); isColour(c) {
		look = look.Foreground(s.profile.Convert(c))
	}
	if c := look.GetBackground(); isColour(c) {
		look = look.Background(s.profile.Convert(c))
	}
	return look
}

// colourless makes what must stand out bold or reversed. A symbol or a word carries the meaning anyway.
func colourless(r themes.Role, look lipgloss.Style) lipgloss.Style {
	plain := lipgloss.NewStyle()
	switch r {
	case themes.Dim, themes.Border, themes.Comment:
		return plain.Faint(true)
	case themes.Keyword, themes.Alert:
		return plain.Bold(true)
	case themes.Alarm:
		return plain.Bold(true).Reverse(true)
	case themes.Production, themes.Selection:
		return plain.Reverse(true)
	default:
		return look.UnsetForeground().UnsetBackground()
	}
}

// ink returns a style's distinctive colour, which may be its background, for drawing graphs and borders.
func ink(look lipgloss.Style) lipgloss.Style {
	colour := look.GetForeground()
	if isColour(look.GetBackground()) && !look.GetReverse() {
		colour = look.GetBackground()
	}
	return lipgloss.NewStyle().Foreground(colour).BorderForeground(colour)
}

func isColour(c color.Color) bool { return c != lipgloss.NoColor{} }

// prefix returns the escape sequence with which Lip Gloss starts a style.
func prefix(look lipgloss.Style) Style {
	const sample = "x" // in no SGR sequence
	start, _, _ := strings.Cut(look.Render(sample), sample)
	return Style(start)
}

// Level returns the style for a severity level.
func (s *Styles) Level(l model.Level) Style {
	return [...]Style{s.Ok, s.Notice, s.Warn, s.Crit}[min(int(l), 3)]
}
