package dialogs

import (
	"github.com/galeratop/galeratop/actions/kill"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"

	tea "charm.land/bubbletea/v2"
)

// WatchPrompt is the editor for a watch rule.
type WatchPrompt struct {
	watcher *Watcher
	console.Input
	err error
}

// NewWatchPrompt returns a prompt prefilled with text.
func NewWatchPrompt(of *Watcher, text string) *WatchPrompt {
	return &WatchPrompt{watcher: of, Input: console.Input{Text: []rune(text)}}
}

// Press handles a key press.
func (m *WatchPrompt) Press(s *console.Console, k tea.KeyPressMsg) tea.Cmd {
	switch k.String() {
	case "esc":
		s.Mode = nil
		return nil
	case "enter":
		r, err := kill.ParseRule(string(m.Text))
		if m.err = err; err == nil {
			m.watcher.Rule = &WatchState{Watch: kill.NewWatch(r)}
			s.Mode = &WatchMode{Watcher: m.watcher}
		}
		return nil
	}
	if m.Input.Press(k) {
		m.err = nil
	}
	return nil
}

// watchHelp explains the rule to first-time users.
var watchHelp = []string{
	"A watch rule kills queries or connections automatically, only from this console and only while it is open.",
	"kill query|connection after DURATION where TERMS",
	"DURATION is how long the thread must have been running its statement, or idle: 60 s, 5 min, 1 h. TERMS are those of the filter in the Queries pane; all of them must match: user:report, db:shop, node:db2, rows>0, trx>60, query:\"from orders\". A ! before a term inverts it.",
	"The rule starts with a preview, which kills nothing: it lists what the rule would have killed. Only then can it be armed.",
}

// Body renders the screen in place of the pane.
func (m *WatchPrompt) Body(s *console.Console, width, height int) []string {
	e := &s.Env
	lines := []string{e.Rule(width, "Watch rule", "nothing is armed", "", "")}
	for i, text := range watchHelp {
		st := e.St.Text
		if i == 1 {
			st = e.St.Key
		}
		lines = e.AppendProse(lines, st, text, width)
		lines = append(lines, e.Line(width).String())
	}
	lines = append(lines, e.Rule(width, "The rule", "Enter starts the preview, Ctrl-U clears, Esc cancels", "", ""))
	lines = e.AppendWrapped(lines, e.St.Accent, m.WithCursor(e.G.Cursor), width)
	if m.err != nil {
		lines = e.AppendProse(lines, e.St.Crit, m.err.Error(), width)
	}
	return e.Fit(lines, width, height)
}

// Footer renders the key hints.
func (m *WatchPrompt) Footer(s *console.Console, l *draw.Line) {
	l.To(1).Put(s.St.Key, "Enter").Put(s.St.Dim, " preview").Put(s.St.Key, "  Ctrl-U").Put(s.St.Dim, " clear")
	l.Put(s.St.Key, "  Esc").Put(s.St.Dim, " cancel")
}
