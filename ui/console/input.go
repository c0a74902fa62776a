package console

import (
	"slices"

	"charm.land/bubbles/v2/key"
	"charm.land/bubbles/v2/textinput"
	tea "charm.land/bubbletea/v2"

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

// Press edits the text or moves the cursor; it reports whether the text has changed.
func (i *Input) Press(k tea.KeyPressMsg) bool {
	editor := textinput.New()
	editor.CharLimit = maxInput
	editor.SetVirtualCursor(false)
	editor.Focus()
	editor.SetValue(string(i.Text))
	editor.SetCursor(i.cursor())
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
	before, after := i.Text[:i.cursor()], i.Text[i.cursor():]
	for len(before) > 0 && draw.Wider(string(before), l.Left()-3) {
		before = before[1:]
	}
	l.Put(k.St.Text, string(before))
	if len(after) == 0 {
		return l.Put(k.St.Accent, k.G.Cursor)
	}
	return l.Put(k.St.Selection, string(after[0])).Put(k.St.Text, string(after[1:]))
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
