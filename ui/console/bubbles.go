package console

import (
	"time"

	"charm.land/bubbles/v2/help"
	"charm.land/bubbles/v2/key"
	"charm.land/bubbles/v2/spinner"

	"github.com/galeratop/galeratop/themes"
	"github.com/galeratop/galeratop/ui/draw"
)

// putView appends what a Bubbles component drew from clean text, cut to the room that is left.
func putView(k draw.Kit, l *draw.Line, view string) *draw.Line {
	b := draw.Drawn(view)
	b = k.Place(min(b.Width(), l.Left()), 1, b)
	for _, line := range b.Lines() {
		l.Buf, l.At = append(l.Buf, line...), l.At+b.Width()
	}
	return l
}

// Key returns a hint for KeyHelp.
func Key(keys, does string) key.Binding { return KeyIf(true, keys, does) }

// KeyIf returns a hint that is shown only if the condition holds.
func KeyIf(shown bool, keys, does string) key.Binding {
	b := key.NewBinding(key.WithKeys(keys), key.WithHelp(draw.Clean(keys), draw.Clean(does)))
	b.SetEnabled(shown)
	return b
}

// KeyHelp appends as many hints to the footer of a dialog as fit.
func (e *Env) KeyHelp(l *draw.Line, hints ...key.Binding) {
	dim := e.St.Lipgloss(themes.Dim)
	view := help.Model{
		ShortSeparator: "  ", Ellipsis: e.G.Ellipsis,
		Styles: help.Styles{ShortKey: e.St.Lipgloss(themes.Key), ShortDesc: dim, Ellipsis: dim},
	}
	view.SetWidth(l.To(1).Left())
	putView(e.Kit, l, view.ShortHelpView(hints))
}

// Spinner returns the symbol for work that has taken so long. It has no timer: it turns with the screen's own refresh.
func (e *Env) Spinner(took time.Duration) string {
	frames := spinner.MiniDot.Frames
	if e.G == draw.ASCII {
		frames = spinner.Line.Frames
	}
	return frames[int(max(0, took/time.Second))%len(frames)]
}
