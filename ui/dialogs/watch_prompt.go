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
func (m *WatchPrompt) Body(s *console.Console, width, _ int) []string {
	p := s.PlanPage(width, false).Rule("Watch rule", "nothing is armed", "", "")
	for i, st := range []draw.Style{s.St.Text, s.St.Key, s.St.Text, s.St.Text} {
		p.Words(st, watchHelp[i]).Gap()
	}
	p.Heading("The rule").Verbatim(s.Line(1), s.St.Accent, m.WithCursor(s.G.Cursor))
	if m.err != nil {
		p.Words(s.St.Crit, m.err.Error())
	}
	return p.Lines()
}

// Footer renders the key hints.
func (m *WatchPrompt) Footer(s *console.Console, l *draw.Line) {
	s.KeyHelp(l, console.Key("Enter", "preview"), console.Key("Ctrl-U", "clear"), console.Key("Esc", "cancel"))
}
