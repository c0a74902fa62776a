package draw

import (
	"github.com/charmbracelet/colorprofile"
	"github.com/charmbracelet/x/ansi"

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
	GraphWarn, GraphCrit          Style // graph columns above a threshold
	Bar, BarStrong, BarDim        Style
	Production, Alarm, Alert      Style
	Selection                     Style
	Keyword, literal, comment     Style
}

// NewStyles turns a theme's roles into escape sequences that the terminal's
// colour profile knows. Without colours, what must stand out is bold or
// reversed: a symbol or a word carries the meaning anyway.
func NewStyles(t *themes.Theme, profile colorprofile.Profile) *Styles {
	of := func(r themes.Role) Style { return sequence(t.Style(r), profile) }
	// Graph columns use the role's distinctive colour, which may be its background.
	ink := func(r themes.Role) Style {
		s := t.Style(r)
		if s.Background != nil && !s.Reverse {
			s.Foreground = s.Background
		}
		return sequence(themes.Style{Foreground: s.Foreground}, profile)
	}
	s := &Styles{
		GraphWarn: ink(themes.Warn), GraphCrit: ink(themes.Crit),
		Text: of(themes.Text), Dim: of(themes.Dim), Accent: of(themes.Accent), Title: of(themes.Title),
		Key: of(themes.Key), Ok: of(themes.OK), Notice: of(themes.Notice), Warn: of(themes.Warn),
		Crit: of(themes.Crit), Border: of(themes.Border), Graph: of(themes.Graph), Bar: of(themes.Bar),
		BarStrong: of(themes.BarStrong), BarDim: of(themes.BarDim), Production: of(themes.Production),
		Alarm: of(themes.Alarm), Alert: of(themes.Alert), Selection: of(themes.Selection),
		Keyword: of(themes.Keyword), literal: of(themes.Literal), comment: of(themes.Comment),
	}
	if profile <= colorprofile.ASCII {
		const bold, faint, reverse = "\x1b[1m", "\x1b[2m", "\x1b[7m"
		s.Dim, s.Border, s.comment, s.Keyword = faint, faint, faint, bold
		s.Alarm, s.Alert, s.Production, s.Selection = bold+reverse, bold, reverse, reverse
	}
	return s
}

func sequence(s themes.Style, profile colorprofile.Profile) Style {
	var a ansi.Style
	if s.Foreground != nil && profile > colorprofile.ASCII {
		a = a.ForegroundColor(profile.Convert(s.Foreground))
	}
	if s.Background != nil && profile > colorprofile.ASCII {
		a = a.BackgroundColor(profile.Convert(s.Background))
	}
	if s.Bold {
		a = a.Bold()
	}
	if s.Dim {
		a = a.Faint()
	}
	if s.Underline {
		a = a.Underline(true)
	}
	if s.Reverse {
		a = a.Reverse(true)
	}
	if len(a) == 0 {
		return ""
	}
	return Style(a.String())
}

// Level returns the style for a severity level.
func (s *Styles) Level(l model.Level) Style {
	return [...]Style{s.Ok, s.Notice, s.Warn, s.Crit}[min(int(l), 3)]
}
