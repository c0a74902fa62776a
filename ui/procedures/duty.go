package procedures

import (
	"fmt"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/dialogs"
	"github.com/galeratop/galeratop/ui/draw"

	tea "charm.land/bubbletea/v2"
)

// interaction is the prompt and the keys that the current step offers.
type duty struct {
	prompt string
	quiet  bool // there is nothing to do but wait
	types  bool // the prompt has a text input
	hints  []console.Hint
	keys   map[string]func(*Walkthrough, *console.Console) tea.Cmd // by key name
}

func (w *Walkthrough) duty(s *console.Console) duty {
	m := w.shown()
	switch {
	case w.busy != "":
		return duty{prompt: w.busy + ", for " + draw.Duration(s.Now().Sub(w.began)), quiet: true}
	case w.unattended():
		return unattended(w)
	case w.runs():
		return duty{prompt: "A step is running. Enter shows it", hints: []console.Hint{{Keys: "Enter", Word: "show it"}}, keys: onKey("enter", (*Walkthrough).showRun)}
	case m == nil:
		return duty{prompt: "checking the cluster", quiet: true}
	case w.changed != "":
		return duty{prompt: "Enter: go on with this step", hints: []console.Hint{{Keys: "Enter", Word: "go on"}}, keys: onKey("enter", (*Walkthrough).accept)}
	}
	return duties[m.Kind](s, w, m)
}

func unattended(w *Walkthrough) duty {
	t := duty{prompt: "Running unattended", quiet: true, hints: []console.Hint{{Keys: "p", Word: "pause before the next step"}}, keys: onKey("p", (*Walkthrough).pause)}
	if w.runs() {
		t.prompt = "A step is running. The next starts automatically"
		t.hints = append(t.hints, console.Hint{Keys: "Enter", Word: "details"})
		t.keys["enter"] = (*Walkthrough).showRun
	}
	return t
}

func onKey(key string, does func(*Walkthrough, *console.Console) tea.Cmd) map[string]func(*Walkthrough, *console.Console) tea.Cmd {
	return map[string]func(*Walkthrough, *console.Console) tea.Cmd{key: does}
}

var duties = map[steps.Kind]func(*console.Console, *Walkthrough, *steps.Move) duty{
	steps.Ask:   asks,
	steps.Act:   acts,
	steps.Watch: watches,
	steps.Done: func(*console.Console, *Walkthrough, *steps.Move) duty {
		return duty{prompt: "Nothing left to do. Esc goes back", quiet: true}
	},
	steps.Refused: refuses,
}

func asks(s *console.Console, _ *Walkthrough, m *steps.Move) duty {
	q := m.Question
	if q.Need == steps.NeedRead {
		return duty{prompt: "Enter: " + q.Text, hints: []console.Hint{{Keys: "Enter", Word: "read"}}, keys: onKey("enter", func(w *Walkthrough, s *console.Console) tea.Cmd {
			return w.look(s, q, "reading hosts")
		})}
	}
	if s.Opt.ReadOnly {
		return barred()
	}
	if q.Need == steps.NeedPosition {
		return positions(q)
	}
	return typing(q)
}

// forPositions asks for permission to run the servers to recover their positions: y or, in production, a typed word.
func positions(q *steps.Question) duty {
	if slices.Contains(q.Answers, "y") {
		return duty{prompt: "y: " + q.Text, hints: []console.Hint{{Keys: "y", Word: "recover"}}, keys: onKey("y", func(w *Walkthrough, s *console.Console) tea.Cmd {
			return w.look(s, q, "recovering positions")
		})}
	}
	return duty{
		prompt: "To " + q.Text + ", type " + strings.Join(q.Answers, " or ") + " and Enter:", types: true,
		hints: []console.Hint{{Keys: "Enter", Word: "recover; if empty: look again"}},
		keys: onKey("enter", func(w *Walkthrough, s *console.Console) tea.Cmd {
			text := strings.TrimSpace(string(w.typed.Text))
			if w.typed.Text = nil; text == "" {
				return w.lookAgain(s)
			}
			if !slices.Contains(q.Answers, text) {
				w.wrong = fmt.Sprintf("%q is not %q: nothing was run", text, strings.Join(q.Answers, " or "))
				return nil
			}
			return w.look(s, q, "recovering positions")
		}),
	}
}

// forReadOnly replaces a question that a read-only console may not answer.
func barred() duty {
	return duty{prompt: "Refused: read-only mode: no decisions or changes from here. Enter looks again", hints: []console.Hint{{Keys: "Enter", Word: "look again"}}, keys: onKey("enter", (*Walkthrough).lookAgain)}
}

func typing(q *steps.Question) duty {
	prompt := "Type " + q.Words + " and Enter:"
	switch {
	case q.Need == steps.NeedGo:
		prompt = "Type " + strings.Join(q.Answers, " or ") + " and Enter to " + q.Text + ":"
	case q.Words == "":
		prompt = q.Text + ": " + strings.Join(q.Answers, " or ") + ", and Enter:"
		prompt = strings.ToUpper(prompt[:1]) + prompt[1:]
	}
	return duty{
		prompt: prompt, types: true,
		hints: []console.Hint{{Keys: "Enter", Word: "answer; if empty: look again"}}, keys: onKey("enter", (*Walkthrough).answer),
	}
}

func acts(_ *console.Console, _ *Walkthrough, m *steps.Move) duty {
	if m.Agreed {
		return duty{prompt: "Confirmed with an earlier step, starts automatically. Esc stops it", quiet: true}
	}
	return duty{prompt: "Enter: show the plan. Nothing runs until you confirm", hints: []console.Hint{{Keys: "Enter", Word: "plan"}}, keys: onKey("enter", (*Walkthrough).confirm)}
}

func watches(s *console.Console, w *Walkthrough, m *steps.Move) duty {
	t := duty{prompt: "Watching for " + draw.Duration(s.Now().Sub(w.since)) + ". The next step follows automatically", quiet: true}
	t.keys = map[string]func(*Walkthrough, *console.Console) tea.Cmd{}
	if len(m.ByHand) > 0 {
		c := m.ByHand[w.marked%len(m.ByHand)]
		t.prompt, t.quiet = "y: copy the command for "+c.Node+". Its effect is detected automatically", false
		t.hints = append(t.hints, console.Hint{Keys: "y", Word: "copy"})
		t.keys["y"] = (*Walkthrough).copy
		if len(m.ByHand) > 1 {
			t.hints = append(t.hints, console.Hint{Keys: "Tab", Word: "next command"})
			t.keys["tab"], t.keys["shift+tab"] = (*Walkthrough).nextCommand, (*Walkthrough).lastCommand
		}
	}
	if m.Instead != nil {
		t.prompt += ". If nothing happens, i: " + m.Instead.Title
		t.hints = append(t.hints, console.Hint{Keys: "i", Word: "instead"})
		t.keys["i"] = (*Walkthrough).other
	}
	return t
}

// forRefusal handles a refused step, which a typed override may unblock.
func refuses(s *console.Console, _ *Walkthrough, m *steps.Move) duty {
	switch {
	case m.Question != nil && s.Opt.ReadOnly:
		return barred()
	case m.Question != nil:
		return typing(m.Question)
	}
	return duty{prompt: "Nothing can be done from here now. Enter looks again", hints: []console.Hint{{Keys: "Enter", Word: "look again"}}, keys: onKey("enter", (*Walkthrough).lookAgain)}
}

func (w *Walkthrough) accept(*console.Console) tea.Cmd {
	w.changed = ""
	return nil
}

func (w *Walkthrough) other(s *console.Console) tea.Cmd {
	w.instead, w.since, w.Top = true, s.Now(), 0
	return nil
}

func (w *Walkthrough) showRun(s *console.Console) tea.Cmd {
	s.Mode = &dialogs.RunMode{Of: w.run, Under: w}
	return nil
}

// copy puts the marked command into the terminal's clipboard.
func (w *Walkthrough) copy(s *console.Console) tea.Cmd {
	all := w.shown().ByHand
	c := all[w.marked%len(all)]
	s.Say("copied the command for " + c.Node)
	return tea.SetClipboard(c.Line)
}

func (w *Walkthrough) nextCommand(*console.Console) tea.Cmd { return w.mark(1) }

func (w *Walkthrough) lastCommand(*console.Console) tea.Cmd { return w.mark(-1) }

func (w *Walkthrough) mark(by int) tea.Cmd {
	n := len(w.shown().ByHand)
	w.marked = (w.marked + by + n) % n
	w.reach = true
	return nil
}

// Press handles a key press.
func (w *Walkthrough) Press(s *console.Console, k tea.KeyPressMsg) tea.Cmd {
	name := k.String()
	if slices.Contains([]string{"up", "down", "pgup", "pgdown", "home", "end"}, name) {
		w.Scroller.Press(s, k)
		return nil
	}
	if name == "esc" {
		return w.Leave(s)
	}
	if m := w.shown(); m != nil && w.busy == "" && !w.runs() && delicate(m) && s.Now().Sub(w.since) < s.Opt.Readable {
		w.wrong = console.TooEarly
		return nil
	}
	t := w.duty(s)
	if does := t.keys[name]; does != nil {
		return does(w, s)
	}
	switch {
	case t.types:
		w.wrong = ""
		w.typed.Press(k)
	case name == "P":
		s.Hide()
	}
	return nil
}

// Leave goes back; running work continues.
func (w *Walkthrough) Leave(s *console.Console) tea.Cmd {
	if m := w.shown(); m != nil && m.Agreed && !m.Unattended && !w.runs() {
		w.Hold()
		return nil
	}
	if w.instead && w.busy == "" && !w.runs() {
		w.instead, w.changed = false, ""
		w.typed.Text = nil
		return nil
	}
	s.Mode, w.open = nil, false
	w.typed.Text, w.wrong = nil, ""
	if w.move != nil && w.move.Kind == steps.Done {
		w.done = nil
	}
	switch {
	case w.unattended():
		s.Say("it continues in the background while this console is open; " + w.back)
	case w.runs():
		s.Say("the running step continues; " + w.back)
	case w.busy != "":
		s.Say(w.busy + " continues; " + w.back)
	default:
		s.Say("leaving changed nothing; " + w.back)
	}
	return nil
}
