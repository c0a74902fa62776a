package procedures

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/dialogs"

	tea "charm.land/bubbletea/v2"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/model"
)

// Walkthrough shows a procedure step by step. Running work continues after its screen is closed.
type Walkthrough struct {
	console.Scroller
	guide   steps.Guide
	word    string
	leave   string          // what Esc does
	back    string          // how to return to it
	open    bool            // visible, or beneath its plan dialog
	move    *steps.Move     // the next step; nil until known
	since   time.Time       // when that step was first shown
	changed string          // title of the step that a cluster change replaced while it was shown
	instead bool            // the alternative to waiting is shown
	asked   *model.Snapshot // the newest snapshot that the guide has seen
	quiet   bool            // the feed was stale at the last poll
	asking  bool
	read    []string // IDs of nodes whose hosts the user asked to read
	again   bool     // hosts are being read again in the background
	busy    string   // the pending work; "" if there is none
	began   time.Time
	prints  []string         // server output of the pending work
	run     *console.Running // the running step, or nil
	typed   console.Input
	wrong   string
	held    bool     // Esc was pressed: nothing starts automatically until the next confirmation
	done    []string // the steps that were run, with their results
	marked  int      // index of the manual command to copy
	line    int      // its line in the body
	reach   bool     // scroll it into view
	unseen  bool     // it stopped while the screen was closed
}

var (
	_ console.Demander = (*Walkthrough)(nil)
	_ dialogs.Holder   = (*Walkthrough)(nil)
)

// Continuation is a message that applies the result of background work on the UI goroutine.
type Then func(*console.Console) tea.Cmd

func (w *Walkthrough) show(s *console.Console) {
	w.open, w.asked, w.Top, w.unseen = true, nil, 0, false
	if w.busy == "" && !w.unattended() {
		w.move, w.changed = nil, ""
	}
	s.Mode = w
}

// Demand returns the data that steps are derived from.
func (w *Walkthrough) Demand() model.Subject { return dialogs.ActionDemand }

// shown returns the step on the screen.
func (w *Walkthrough) shown() *steps.Move {
	if w.instead && w.move != nil && w.move.Instead != nil {
		return w.move.Instead
	}
	return w.move
}

func (w *Walkthrough) runs() bool { return w.run != nil }

// unattended reports whether the procedure continues without the user.
func (w *Walkthrough) unattended() bool { return w.move != nil && w.move.Unattended }

// Poll asks the guide for the next step after each snapshot, and when the feed goes stale.
func (w *Walkthrough) Consider(s *console.Console) tea.Cmd {
	if !w.open && !w.unattended() || w.asking || w.busy != "" || w.runs() {
		return nil
	}
	quiet := s.Silence() != ""
	if s.Latest == nil || s.Latest == w.asked && quiet == w.quiet {
		return nil
	}
	w.asking, w.asked, w.quiet = true, s.Latest, quiet
	g, ctx := w.guide, s.Ctx
	return func() tea.Msg {
		g.Freshen(ctx)
		m := g.Next()
		return Then(func(s *console.Console) tea.Cmd { return w.news(s, m) })
	}
}

// applyPoll shows a step that came from polling rather than from user input.
func (w *Walkthrough) news(s *console.Console, m *steps.Move) tea.Cmd {
	w.asking = false
	if w.busy != "" || w.runs() {
		return nil // work started since the poll determines the next step
	}
	if cmd := w.Refresh(s, m); cmd != nil {
		return cmd
	}
	w.Take(s, m, true)
	return w.proceed(s)
}

// advance shows the step that follows from user input.
func (w *Walkthrough) goOn(s *console.Console, m *steps.Move) tea.Cmd {
	w.busy = ""
	w.Take(s, m, false)
	return w.proceed(s)
}

// glance is how long a step is shown before it starts automatically.
const glance = 2 * time.Second

// autoStart runs a step that an earlier confirmation covers. Unless the step is unattended, the user first gets time to
// read it and press Esc.
func (w *Walkthrough) proceed(s *console.Console) tea.Cmd {
	m := w.shown()
	if !m.Agreed || !m.Unattended && (w.changed != "" || s.Mode != console.Mode(w) || s.Now().Sub(w.since) < glance) {
		return nil
	}
	return w.step(s, m.Plan)
}

// Hold keeps steps from starting automatically.
func (w *Walkthrough) Hold() {
	if w.held = !w.unattended(); w.held && w.move != nil {
		w.move = w.confirmable(w.move)
	}
}

// applyHold returns m, with its earlier confirmation revoked if the user has pressed Esc since.
func (w *Walkthrough) confirmable(m *steps.Move) *steps.Move {
	if !w.held || !m.Agreed {
		return m
	}
	out := *m
	out.Agreed = false
	return &out
}

// Take shows a step. Input typed for the previous one must not be taken
// as an answer to this one.
func (w *Walkthrough) Take(s *console.Console, m *steps.Move, news bool) {
	before := w.shown()
	w.unseen = w.unseen || !w.open && w.unattended() && !m.Unattended
	w.move = w.confirmable(m)
	w.instead = w.instead && before != nil && m.Instead != nil && StepOf(m.Instead) == StepOf(before)
	same := before != nil && StepOf(before) == StepOf(w.shown())
	if !same {
		w.since, w.wrong, w.marked, w.Top = s.Now(), "", 0, 0
		w.typed.Text = nil
		switch {
		case !news:
			w.changed = ""
		case before != nil && delicate(before):
			w.changed = before.Title
		}
	}
	d, ok := s.Mode.(*dialogs.DialogMode)
	if !ok {
		return
	}
	if _, ok := d.Of.(*stepping); ok && same {
		d.Take(s)
	} else if ok {
		s.Mode = w
	}
}

// RereadStaleHosts silently rereads hosts whose readings expire while the user is deciding on a step, so that the step
// stays on the screen. It changes nothing on the hosts.
func (w *Walkthrough) Refresh(s *console.Console, next *steps.Move) tea.Cmd {
	now := w.shown()
	if now == nil || !delicate(now) || next.Kind != steps.Ask || next.Question.Need != steps.NeedRead {
		return nil
	}
	if slices.ContainsFunc(next.Question.Nodes, func(id string) bool { return !slices.Contains(w.read, id) }) {
		return nil
	}
	if w.again {
		return func() tea.Msg { return nil }
	}
	w.again = true
	g, ctx := w.guide, s.Ctx
	return func() tea.Msg {
		g.Read(ctx, next.Question, nil)
		m := g.Next()
		return Then(func(s *console.Console) tea.Cmd {
			if w.again = false; w.busy == "" && !w.runs() {
				w.Take(s, m, true)
			}
			return nil
		})
	}
}

// delicate reports whether a key pressed for this step could mean something
// else for another step.
func delicate(m *steps.Move) bool {
	switch m.Kind {
	case steps.Ask:
		return m.Question.Need != steps.NeedRead
	case steps.Act:
		return !m.Agreed
	}
	return m.Question != nil || len(m.ByHand) > 0
}

// StepOf identifies a step; its texts can change while it stays the same step.
func StepOf(m *steps.Move) string {
	var b strings.Builder
	_, _ = fmt.Fprint(&b, m.Situation, m.Kind, m.Node)
	if q := m.Question; q != nil {
		_, _ = fmt.Fprint(&b, q.Need, q.Nodes, q.Words, q.Answers)
	}
	if m.Order != nil {
		_, _ = fmt.Fprint(&b, *m.Order)
	}
	if m.Plan != nil {
		for i := range m.Plan.Steps {
			b.WriteString(m.Plan.Steps[i].Node + m.Plan.Steps[i].About)
		}
	}
	for _, c := range m.ByHand {
		b.WriteString(c.Node + c.Line)
	}
	return b.String()
}
