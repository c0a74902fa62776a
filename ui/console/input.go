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
	after int // characters behind the cursor
}

// Paster is a mode that takes pasted text: one that embeds an Input. Confirmations keep theirs in a field, since a
// clipboard must not confirm anything.
type Paster interface{ takesPaste() }

func (*Input) takesPaste() {}

// mostTyped bounds a line, whatever is in the clipboard.
const mostTyped = 1000

func (i *Input) cursor() int { return max(0, len(i.Text)-i.after) }

// Press edits the text or moves the cursor; it reports whether the text has changed.
func (i *Input) Press(k tea.KeyPressMsg) bool {
	editor := textinput.New()
	editor.CharLimit = mostTyped
	editor.SetVirtualCursor(false)
	editor.Focus()
	editor.SetValue(string(i.Text))
	editor.SetCursor(i.cursor())
	if i.cursor() == len(i.Text)-1 && key.Matches(k, editor.KeyMap.DeleteWordForward) {
		k = tea.KeyPressMsg{Code: tea.KeyDelete} // the editor would look beyond the end
	}
	editor, _ = editor.Update(k)
	before := i.Text
	i.Text = []rune(editor.Value())
	i.after = len(i.Text) - editor.Position()
	return !slices.Equal(before, i.Text)
}

// Draw appends the text to a line, scrolled so that the cursor is in sight.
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

// Marked is the text with a mark at the cursor, for where it is wrapped.
func (i *Input) Marked(mark string) string {
	return string(i.Text[:i.cursor()]) + mark + string(i.Text[i.cursor():])
}

// Typed begins the footer of a list that letters narrow: with what was typed, or with a message, after which there is
// no room for more.
func (i *Input) Typed(s *Console, l *draw.Line) (room bool) {
	l.To(1)
	if s.Said != "" {
		l.Put(s.St.Notice, s.Said)
		return false
	}
	if len(i.Text) > 0 {
		i.Draw(s.Kit, l).Put("", " ")
	}
	return true
}
