package procedures

import (
	"fmt"
	"slices"
	"strings"

	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/actions/alter"
	"github.com/galeratop/galeratop/actions/form"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/dialogs"
	"github.com/galeratop/galeratop/ui/draw"
)

// interaction is the prompt and the keys that the current step offers.
type interaction struct {
	prompt    string
	passive   bool // there is nothing to do but wait
	takesText bool // the prompt has a text input
	hints     []key.Binding
	keys      map[string]func(*Walkthrough, *console.Console) tea.Cmd // by key name
}

func (w *Walkthrough) interaction(s *console.Console) interaction {
	m := w.shown()
	switch {
	case w.busy != "":
		took := s.Now().Sub(w.began)
		t := interaction{prompt: s.Spinner(took) + " " + w.busy + ", for " + draw.Duration(took), passive: true}
		if w.cancelStart != nil && !w.unattended() { // it may wait a minute for a link
			t.hints, t.keys = hint("c", "cancel this step"), onKey("c", (*Walkthrough).cancelStep)
		}
		return t
	case w.unattended() && !w.instead:
		return forUnattended(w)
	case w.stepRunning():
		return byEnter("A step is running. Enter shows it.", "show it", (*Walkthrough).showRun)
	case m == nil:
		return interaction{prompt: "The cluster is being checked.", passive: true}
	case w.changed != "":
		return byEnter("Enter continues with this step.", "continue", (*Walkthrough).accept)
	}
	return interactions[m.Kind](s, w, m)
}

func forUnattended(w *Walkthrough) interaction {
	t := interaction{prompt: "The procedure goes on by itself.", passive: true}
	t.hints = hint("p", "pause before the next step")
	t.keys = onKey("p", (*Walkthrough).pause)
	if w.stepRunning() {
		t.prompt = "A step is running. The next one starts automatically."
		t.hints = append(t.hints, console.Key("Enter", "details"))
		t.keys["enter"] = (*Walkthrough).showRun
	} else {
		t.offerAlternative(w.move)
	}
	return t
}

func hint(keys, does string) []key.Binding { return []key.Binding{console.Key(keys, does)} }

// byEnter returns an interaction whose only key is Enter.
func byEnter(prompt, word string, does func(*Walkthrough, *console.Console) tea.Cmd) interaction {
	return interaction{prompt: prompt, hints: hint("Enter", word), keys: onKey("enter", does)}
}

func capital(text string) string {
	if text == "" {
		return ""
	}
	return strings.ToUpper(text[:1]) + text[1:]
}

func onKey(key string, does func(*Walkthrough, *console.Console) tea.Cmd) map[string]func(*Walkthrough, *console.Console) tea.Cmd {
	return map[string]func(*Walkthrough, *console.Console) tea.Cmd{key: does}
}

var interactions = map[steps.Kind]func(*console.Console, *Walkthrough, *steps.Move) interaction{
	steps.Ask:     forQuestion,
	steps.Act:     forAction,
	steps.Watch:   forWatch,
	steps.Done:    forEnd,
	steps.Refused: forRefusal,
}

// forEnd offers to undo what an aborted procedure has left.
func forEnd(s *console.Console, w *Walkthrough, m *steps.Move) interaction {
	switch {
	case m.Code == alter.CodeCheap && len(dialogs.KillsOf(s, w.statement)) > 0:
		if dialogs.HasQueryRule(s) {
			const prompt = "Enter removes the query rule, which is no longer needed."
			return byEnter(prompt, "remove the rule", (*Walkthrough).endKills)
		}
		return byEnter("Enter ends the kills, which are no longer needed.", "end the kills", (*Walkthrough).endKills)
	case m.Instead != nil:
		return byEnter("Enter shows how to undo what is left.", "undo", (*Walkthrough).showAlternative)
	case m.Aborted:
		return interaction{prompt: "The procedure was aborted before its end.", passive: true}
	case len(m.ByHand) > 0:
		t := interaction{prompt: "Finished. What is left for you is listed below.", passive: true}
		t.keys = map[string]func(*Walkthrough, *console.Console) tea.Cmd{}
		t.addCopyKeys(m)
		return t
	case len(m.Will)+len(m.Left)+len(m.Losses()) > 0:
		return interaction{prompt: "Finished. What is left for you is listed below.", passive: true}
	}
	return interaction{prompt: "Nothing left to do.", passive: true}
}

func forQuestion(s *console.Console, _ *Walkthrough, m *steps.Move) interaction {
	q := m.Question
	if q.Need == steps.NeedRead {
		return byEnter("Enter: read now", "read", func(w *Walkthrough, s *console.Console) tea.Cmd {
			return w.readHosts(s, q, "reading hosts")
		})
	}
	if s.Opt.ReadOnly {
		return forReadOnly()
	}
	if q.Need == steps.NeedPosition {
		return forPositions(q)
	}
	return forTypedAnswer(q)
}

// forPositions asks for permission to run the servers to recover their positions: y or, in production, a typed word.
func forPositions(q *steps.Question) interaction {
	if slices.Contains(q.Answers, "y") {
		run := func(w *Walkthrough, s *console.Console) tea.Cmd { return w.readHosts(s, q, "recovering positions") }
		t := interaction{prompt: draw.YesOrNo("Run this?", "runs it"), hints: hint("y", "run"), keys: onKey("y", run)}
		t.keys["n"] = (*Walkthrough).Leave
		return t
	}
	return interaction{
		prompt: "Type " + strings.Join(q.Answers, " or ") + " and Enter to run this:", takesText: true,
		hints: hint("Enter", "run, or look again if empty"),
		keys: onKey("enter", func(w *Walkthrough, s *console.Console) tea.Cmd {
			text := strings.TrimSpace(string(w.typed.Text))
			if w.typed.Text = nil; text == "" {
				return w.recheck(s)
			}
			if !slices.Contains(q.Answers, text) {
				w.errText = fmt.Sprintf("%q is not %q, so nothing was run.", text, strings.Join(q.Answers, " or "))
				return nil
			}
			return w.readHosts(s, q, "recovering positions")
		}),
	}
}

// forReadOnly replaces a question that a read-only console may not answer.
func forReadOnly() interaction {
	return byEnter("In read-only mode, nothing can be decided or changed. Enter looks again.", "check again",
		(*Walkthrough).recheck)
}

func forTypedAnswer(q *steps.Question) interaction {
	prompt := "Type " + q.Words + " and Enter:"
	switch {
	case form.Meanings(q) != "":
		prompt = "Type " + strings.Join(q.Answers, " or ") + " and Enter (" + form.Meanings(q) + "):"
	case q.Need == steps.NeedGo:
		prompt = "Type " + strings.Join(q.Answers, " or ") + " and Enter to " + q.Text + ":"
	case q.Need == steps.NeedSide:
		prompt = capital(q.Text) + " (" + humanize.Or(q.Answers) + ") and Enter:"
	case q.Words == "":
		prompt = "Type " + strings.Join(q.Answers, " or ") + " and Enter:"
	case q.Dead && len(q.Answers) > 0: // the one that stands for all
		prompt = "Type " + q.Answers[0] + " and Enter:"
	}
	return interaction{
		prompt: prompt, takesText: true,
		hints: hint("Enter", "answer, or look again if empty"), keys: onKey("enter", (*Walkthrough).answer),
	}
}

// forAction is for a step that needs no answer; the others are asked for by their form.
func forAction(*console.Console, *Walkthrough, *steps.Move) interaction {
	return interaction{prompt: "You have confirmed this step with an earlier one. It starts in a moment.", passive: true}
}

func forWatch(s *console.Console, w *Walkthrough, m *steps.Move) interaction {
	waited := draw.Duration(s.Now().Sub(w.shownAt))
	t := interaction{prompt: "galeratop has waited for " + waited + ".", passive: true}
	t.keys = map[string]func(*Walkthrough, *console.Console) tea.Cmd{}
	if len(m.ByHand) > 0 {
		c := m.ByHand[w.marked%len(m.ByHand)]
		t.prompt, t.passive = "y copies the command for "+c.Node+". Its effect is detected automatically.", false
		t.addCopyKeys(m)
	}
	t.offerAlternative(m)
	return t
}

func (t *interaction) offerAlternative(m *steps.Move) {
	if m.Instead != nil {
		t.prompt += " If nothing happens, i shows this step: " + m.Instead.Title
		t.hints = append(t.hints, console.Key("i", "instead"))
		t.keys["i"] = (*Walkthrough).showAlternative
	}
}

// addCopyKeys lets the user choose among the commands of a step, and copy one.
func (t *interaction) addCopyKeys(m *steps.Move) {
	t.hints = append(t.hints, console.Key("y", "copy"))
	t.keys["y"] = (*Walkthrough).copy
	if len(m.ByHand) > 1 {
		t.hints = append(t.hints, console.Key("Tab", "next command"))
		t.keys["tab"], t.keys["shift+tab"] = (*Walkthrough).nextCommand, (*Walkthrough).previousCommand
	}
}

// forRefusal handles a refused step, which a typed override may unblock.
func forRefusal(s *console.Console, _ *Walkthrough, m *steps.Move) interaction {
	switch {
	case m.Question != nil && s.Opt.ReadOnly:
		return forReadOnly()
	case m.Question != nil:
		return forTypedAnswer(m.Question)
	case len(m.ByHand) > 0:
		t := byEnter("Nothing is run from here. y copies the marked command, and Enter looks again.", "check again",
			(*Walkthrough).recheck)
		t.addCopyKeys(m)
		return t
	}
	return byEnter("Nothing can be done from here now. Enter looks again.", "check again", (*Walkthrough).recheck)
}

func (w *Walkthrough) accept(*console.Console) tea.Cmd {
	w.changed = ""
	return nil
}

func (w *Walkthrough) showAlternative(s *console.Console) tea.Cmd {
	w.instead, w.shownAt, w.Top = true, s.Now(), 0
	return nil
}

func (w *Walkthrough) showRun(s *console.Console) tea.Cmd {
	s.Mode = &dialogs.RunMode{Run: w.run, Under: w}
	return nil
}

// copy puts the marked command into the terminal's clipboard.
func (w *Walkthrough) copy(s *console.Console) tea.Cmd {
	all := w.shown().ByHand
	c := all[w.marked%len(all)]
	return s.CopyText("the command for "+c.Node, c.Line)
}

func (w *Walkthrough) nextCommand(*console.Console) tea.Cmd { return w.mark(1) }

func (w *Walkthrough) previousCommand(*console.Console) tea.Cmd { return w.mark(-1) }

func (w *Walkthrough) mark(by int) tea.Cmd {
	n := len(w.shown().ByHand)
	w.marked = (w.marked + by + n) % n
	w.scrollPending = true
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
	if m := w.shown(); m != nil && w.busy == "" && !w.stepRunning() && needsDecision(m) && s.Now().Sub(w.shownAt) < s.Opt.ConfirmDelay {
		w.keyNote = draw.TooEarly
		return nil
	}
	w.keyNote = ""
	t := w.interaction(s)
	if does := t.keys[name]; does != nil {
		return does(w, s)
	}
	switch {
	case t.takesText:
		w.errText = ""
		w.typed.Press(k)
	case name == "P":
		s.TogglePrivacy()
	default:
		w.keyNote = console.KeyName(model.Printable(name, 20)) + " does nothing here. The last line has the keys."
	}
	return nil
}

// startsSoon reports whether the step on the screen is about to start, because an earlier confirmation covers it.
func (w *Walkthrough) startsSoon() bool {
	m := w.shown()
	return m != nil && m.Agreed && !m.Unattended && !w.stepRunning()
}

// Leave goes back; running work continues.
func (w *Walkthrough) Leave(s *console.Console) tea.Cmd {
	if w.startsSoon() {
		w.Hold()
		return nil
	}
	if w.instead && w.busy == "" && !w.stepRunning() {
		w.instead, w.changed = false, ""
		w.typed.Text = nil
		return nil
	}
	s.Mode, w.open = nil, false
	w.typed.Text, w.errText = nil, ""
	if w.move != nil && w.move.Kind == steps.Done {
		w.done = nil
	}
	switch {
	case w.unattended():
		s.Notify("it continues in the background while this console is open; " + w.returnHint)
	case w.stepRunning():
		s.Notify("the running step continues; " + w.returnHint)
	case w.busy != "":
		s.Notify(w.busy + " continues; " + w.returnHint)
	case w.move != nil && len(w.move.Left) > 0:
		s.Notify(strings.Join(w.move.Left, "; "))
	default:
		s.Notify("leaving changed nothing; " + w.returnHint)
	}
	return nil
}
