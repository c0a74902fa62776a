package tty

import (
	"time"
	"unicode"

	tea "charm.land/bubbletea/v2"
	uv "github.com/charmbracelet/ultraviolet"
	"github.com/charmbracelet/x/ansi"
	"github.com/charmbracelet/x/ansi/parser"
)

// This file keeps the rest of an escape sequence from acting as keys. Bubble Tea passes that on if it does not
// know the sequence, or if a slow link has split it.

const (
	escape       = "\x1b"
	linuxConsole = escape + "[[" // F1 to F5 add A to E

	restWithin      = time.Second
	afterEscapeOnly = 150 * time.Millisecond // Esc is also a key, and a person is slower
)

// GuardSequences returns the option that filters a program's input.
func GuardSequences() tea.ProgramOption {
	var g guard
	return tea.WithFilter(func(_ tea.Model, msg tea.Msg) tea.Msg { return g.filter(msg, time.Now()) })
}

type guard struct {
	begun string // a sequence that has not ended
	at    time.Time
}

func (g *guard) filter(msg tea.Msg, now time.Time) tea.Msg {
	switch m := msg.(type) {
	case uv.UnknownEvent:
		g.begin(string(m), now)
	case uv.UnknownCsiEvent:
		g.begin(string(m), now)
	case tea.KeyPressMsg:
		return g.press(m, now)
	}
	return msg
}

func (g *guard) begin(text string, at time.Time) {
	p := ansi.GetParser()
	defer ansi.PutParser(p)
	for i := range len(text) {
		p.Advance(text[i])
	}
	g.begun, g.at = "", at
	takesLetter := text == linuxConsole || text == escape+"O"
	if takesLetter || p.State() != parser.GroundState {
		g.begun = text
	}
}

func (g *guard) press(k tea.KeyPressMsg, now time.Time) tea.Msg {
	if !g.continues(k.Text, now) {
		g.begin(startOf(k), now)
		return k
	}
	letter, isFunctionKey := rune(k.Text[0]), g.begun == linuxConsole
	g.begin(g.begun+k.Text, g.at)
	if isFunctionKey && letter >= 'A' && letter <= 'E' {
		return tea.KeyPressMsg{Code: tea.KeyF1 + letter - 'A'}
	}
	return nil
}

func (g *guard) continues(text string, now time.Time) bool {
	if g.begun == escape {
		return (text == "[" || text == "O") && now.Sub(g.at) < afterEscapeOnly
	}
	return g.begun != "" && text != "" && now.Sub(g.at) < restWithin
}

// startOf returns the bytes of a key that may be the start of a sequence.
func startOf(k tea.KeyPressMsg) string {
	switch {
	case k.Code == tea.KeyEscape:
		return escape
	case k.Mod == tea.ModAlt|tea.ModShift:
		return escape + string(unicode.ToUpper(k.Code))
	case k.Mod == tea.ModAlt && unicode.IsPunct(k.Code):
		return escape + string(k.Code)
	}
	return ""
}
