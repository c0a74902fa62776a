package ui

import (
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/dialogs"
	"github.com/galeratop/galeratop/ui/draw"
	"github.com/galeratop/galeratop/ui/panes"
)

// button is an entry of the key bar.
type button struct {
	key      string // as the help names it
	from, to int
}

// lastKeys end the key bar of every pane.
var lastKeys = []console.Hint{{Keys: "?", Word: "help"}, {Keys: "q", Word: "quit"}}

// messageStays is how long a message is shown above the key bar, unless a key dismisses it first.
const messageStays = 15 * time.Second

// expireMessage ends a message that has been on a pane for long enough.
func (s *shell) expireMessage() {
	switch now := s.Now(); {
	case s.Message != s.lastMessage || s.Mode != nil:
		s.lastMessage, s.messageSince = s.Message, now
	case now.Sub(s.messageSince) > messageStays:
		s.Message = ""
	}
}

// notice returns the line above a pane's key bar: the last message, or the state of what runs in the background.
func (s *shell) notice() (line string, shown bool) {
	text, st := s.background()
	if s.Message != "" {
		text, st = s.Message, s.St.Notice
	}
	return s.Line(s.Width).To(1).Put(st, text).String(), text != "" && s.Mode == nil
}

// footer renders the mode's prompt, or else the key bar.
func (s *shell) footer() string {
	l := s.Line(s.Width)
	s.buttons = s.buttons[:0]
	if s.pasteWarning != "" {
		return l.To(1).Put(s.St.Warn, s.pasteWarning).String()
	}
	if _, ok := s.Mode.(dialogs.ThreadSelector); s.Mode != nil && (!ok || s.Message == "") {
		s.Mode.Footer(&s.Console, l)
		return l.String()
	}
	if s.Mode != nil {
		return l.To(1).Put(s.St.Notice, s.Message).String()
	}
	room := s.Width - cellsOf(lastKeys...)
	steady, changing := s.footerKeys(room)
	s.putButtons(l, steady)
	s.putButtons(l.To(room-cellsOf(changing...)), changing)
	s.putButtons(l.To(room), lastKeys)
	return l.String()
}

func (s *shell) putButtons(l *draw.Line, all []console.Hint) {
	for i := range all {
		key, _, _ := strings.Cut(all[i].Keys, " ")
		s.buttons = append(s.buttons, button{key, l.At, l.At + cellsOf(all[i])})
		console.Hints(l, s.Kit, all[i:i+1])
	}
}

func cellsOf(all ...console.Hint) (cells int) {
	for _, h := range all {
		cells += draw.Cells(h.Keys) + draw.Cells(h.Word) + 3
	}
	return cells
}

// background returns the status line for background runs, or "".
func (s *shell) background() (text string, st draw.Style) {
	for _, w := range s.walkthroughs {
		if text := w.BackgroundStatus(&s.Env); text != "" {
			return text, s.St.Notice
		}
	}
	for _, r := range slices.Backward(s.Runs) {
		if r.Seen {
			continue
		}
		word := "running: "
		if r.Over {
			word = "finished: "
		}
		return word + s.RedactPlan(r.Summary()) + "  (J shows it)", s.StageStyle(r.Stage())
	}
	return "", ""
}

// footerKeys returns the hints that fit. So that they keep their places, a disabled key is greyed out, and those that
// come and go grow from the right, and cover others if they must.
func (s *shell) footerKeys(room int) (steady, changing []console.Hint) {
	const wideBar = 130
	c := &s.Console
	changing = dialogs.KillHints(c)
	if room < wideBar {
		changing = briefKill(changing)
	}
	for _, h := range s.hintsOf(append(s.recovery.Keys(c), explainKeys(s.Pane())...)) {
		if !h.Disabled {
			changing = append(changing, h)
		}
	}
	if s.Rewound {
		changing = append(changing, console.Hint{Keys: "z", Word: "present"})
	}
	all := slices.Concat(s.Pane().Keys(), s.shellKeys(), dialogs.NodeKeys(c), panes.SettingKeys(c), s.listKeys())
	changing = leading(changing, room)
	kills := func(h console.Hint) bool { return strings.EqualFold(h.Keys[:1], "x") }
	slices.SortStableFunc(changing, func(a, b console.Hint) int { return lists.FalseFirst(kills(a), kills(b)) })
	return leading(s.hintsOf(all), room-cellsOf(changing...)), changing
}

// briefKill drops the second key that kills, or the request to select a thread.
func briefKill(all []console.Hint) []console.Hint {
	switch {
	case len(all) == 0:
	case !all[0].Disabled:
		all = slices.Delete(all, 1, 2)
	case all[0].Rank == console.RankSpare:
		all[0].Word = "kill"
	}
	return all
}

func (s *shell) hintsOf(all []console.Action) (out []console.Hint) {
	own := s.userKeys()
	for _, a := range all {
		if key := a.Binding.Help().Key; a.FooterLabel != "" && !binds(own, key) {
			out = append(out, console.Hint{Keys: key, Word: a.FooterLabel, Rank: a.Rank, Disabled: a.Reason() != ""})
		}
	}
	slices.SortStableFunc(out, func(a, b console.Hint) int { return a.Rank - b.Rank })
	return out
}

// leading returns as many of the first hints as fit.
func leading(all []console.Hint, room int) []console.Hint {
	for cellsOf(all...) > max(room, 0) {
		all = all[:len(all)-1]
	}
	return all
}
