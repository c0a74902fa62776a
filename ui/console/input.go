package console

import (
	"slices"
	"unicode/utf8"

	"charm.land/bubbles/v2/key"
	"charm.land/bubbles/v2/textinput"
	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/themes"
	"github.com/galeratop/galeratop/ui/draw"
)

// Input is one line of text being typed, with the editing keys of a shell.
type Input struct {
	Text  []rune
	after int // characters after the cursor
}

// Paster is a mode that accepts pasted text because it embeds an Input. Confirmations use a named field instead, since
// a paste must not confirm anything.
type Paster interface{ takesPaste() }

func (*Input) takesPaste() {}

// maxInput limits the line length, pasted text included.
const maxInput = 1000

func (i *Input) cursor() int { return max(0, len(i.Text)-i.after) }

// newEditor returns a focused editor that shows about width cells of text; 0: all. Its cursor does not blink.
func newEditor(text string, cursor, width int, styles textinput.Styles) textinput.Model {
	editor := textinput.New()
	editor.Prompt, editor.CharLimit = "", maxInput
	editor.SetStyles(styles)
	editor.SetWidth(width)
	editor.Focus()
	editor.SetValue(text)
	editor.SetCursor(cursor)
	return editor
}

// Press edits the text or moves the cursor; it reports whether the text has changed.
func (i *Input) Press(k tea.KeyPressMsg) bool {
	editor := newEditor(string(i.Text), i.cursor(), 0, textinput.Styles{})
	if i.cursor() == len(i.Text)-1 && key.Matches(k, editor.KeyMap.DeleteWordForward) {
		k = tea.KeyPressMsg{Code: tea.KeyDelete} // the editor would index past the end
	}
	editor, _ = editor.Update(k)
	before := i.Text
	i.Text = []rune(editor.Value())
	i.after = len(i.Text) - editor.Position()
	return !slices.Equal(before, i.Text)
}

// Draw appends the text to a line, scrolled to keep the cursor visible.
func (i *Input) Draw(k draw.Kit, l *draw.Line) *draw.Line {
	const spare = 3 // the cursor, and a wide character at the edge
	before, after, width := draw.Clean(string(i.Text[:i.cursor()])), draw.Clean(string(i.Text[i.cursor():])), 0
	if draw.Wider(before+after, l.Left()-spare) {
		width = max(1, l.Left()-spare)
	}
	styles := textinput.Styles{Focused: textinput.StyleState{Text: k.St.Lipgloss(themes.Text)}}
	return putView(k, l, newEditor(before+after, utf8.RuneCountInString(before), width, styles).View())
}

// WithCursor returns the text with mark inserted at the cursor, for callers that wrap it.
func (i *Input) WithCursor(mark string) string {
	return string(i.Text[:i.cursor()]) + mark + string(i.Text[i.cursor():])
}

// StartFooter starts the footer of a type-to-filter list with the typed text or the pending message. It reports whether
// there is room for more.
func (i *Input) StartFooter(s *Console, l *draw.Line) (room bool) {
	l.To(1)
	if s.Message != "" {
		l.Put(s.St.Notice, s.Message)
		return false
	}
	if len(i.Text) > 0 {
		i.Draw(s.Kit, l).Put("", " ")
	}
	return true
}
