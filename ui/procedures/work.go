package procedures

import (
	"cmp"
	"context"
	"strings"

	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/dialogs"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/model"
)

func (w *Walkthrough) setBusy(s *console.Console, what string) {
	w.busy, w.began, w.output, w.changed = what, s.Now(), nil, ""
}

// advanceAfter runs work in the background, then lists it as done under a title, if it has one, and shows the next step.
func (w *Walkthrough) advanceAfter(title string, work func() error) tea.Cmd {
	g := w.guide
	return func() tea.Msg {
		if err := work(); err != nil {
			return Continuation(func(*console.Console) tea.Cmd {
				w.busy, w.typed.Text, w.errText = "", nil, model.Printable(err.Error(), 300)
				return nil
			})
		}
		m := g.Next()
		return Continuation(func(s *console.Console) tea.Cmd {
			w.typed.Text = nil
			w.record(s, title, actions.Done)
			return w.advance(s, m)
		})
	}
}

// readHosts reads hosts or recovers their positions, as q asks.
func (w *Walkthrough) readHosts(s *console.Console, q *steps.Question, what string) tea.Cmd {
	w.setBusy(s, what)
	w.read = append(w.read, q.Nodes...)
	g, ctx, lines := w.guide, s.Ctx, make(chan string)
	return tea.Batch(w.advanceAfter(capital(q.Text), func() error {
		g.Read(ctx, q, func(node string, p actions.Progress) {
			select {
			case lines <- node + ": " + model.Printable(p.Text, 500):
			case <-ctx.Done():
			}
		})
		close(lines)
		return nil
	}), w.follow(lines))
}

// follow streams output lines to the screen.
func (w *Walkthrough) follow(lines <-chan string) tea.Cmd {
	return func() tea.Msg {
		text, ok := <-lines
		if !ok {
			return nil
		}
		return Continuation(func(*console.Console) tea.Cmd {
			if w.output = append(w.output, text); len(w.output) > console.KeepLines {
				w.output = w.output[len(w.output)-console.KeepLines:]
			}
			return w.follow(lines)
		})
	}
}

// answer submits what was typed.
func (w *Walkthrough) answer(s *console.Console) tea.Cmd {
	text, m, g := strings.TrimSpace(string(w.typed.Text)), w.shown(), w.guide
	if text == "" {
		return w.recheck(s)
	}
	w.setBusy(s, "processing the answer")
	return w.advanceAfter(m.Title+" ("+text+")", func() error { return g.Answer(m, text) })
}

// recheck reads the hosts again.
func (w *Walkthrough) recheck(s *console.Console) tea.Cmd {
	g, ctx := w.guide, s.Ctx
	g.Invalidate(w.shown())
	w.setBusy(s, "looking again")
	return func() tea.Msg {
		g.Refresh(ctx)
		m := g.Next()
		return Continuation(func(s *console.Console) tea.Cmd { //nolint:contextcheck // the console has ctx
			cmd := w.advance(s, m)
			if now := w.shown(); now.Kind == steps.Ask && now.Question.Need == steps.NeedRead {
				return w.readHosts(s, now.Question, "reading hosts")
			}
			return cmd
		})
	}
}

// pause lets the running step finish and starts no further one.
func (w *Walkthrough) pause(s *console.Console) tea.Cmd {
	w.setBusy(s, "pausing")
	return w.advanceAfter("", w.guide.(steps.Pauser).Pause)
}

// startStep runs the confirmed step with the plan that was shown.
func (w *Walkthrough) startStep(s *console.Console, plan *actions.Plan) tea.Cmd {
	m := *w.shown()
	m.Plan = plan
	w.held = w.held && len(m.Covers) == 0
	w.setBusy(s, "checking again before the start")
	g := w.guide
	ctx, cancel := context.WithCancel(s.Ctx) // a step that starts goes on with it, so only cancelStep ends it
	w.cancelStart = cancel
	return func() tea.Msg {
		run, instead := g.Start(ctx, &m)
		return Continuation(func(s *console.Console) tea.Cmd {
			if w.busy, w.cancelStart = "", nil; run != nil {
				return w.started(s, &m, run)
			}
			w.SetMove(s, instead, false)
			if ctx.Err() != nil {
				w.Hold()
				s.Notify("the step was cancelled, and nothing was run")
				return nil
			}
			w.changed = m.Title + " (nothing was run)"
			return nil
		})
	}
}

// cancelStep takes back the confirmation of a step that has not begun.
func (w *Walkthrough) cancelStep(*console.Console) tea.Cmd {
	w.cancelStart()
	return nil
}

// started tracks a step that has begun to run.
func (w *Walkthrough) started(s *console.Console, m *steps.Move, run steps.Run) tea.Cmd {
	if m.Agreed && w.held && !m.Unattended {
		run.Cancel()
	}
	g := w.guide
	plan := *m.Plan
	plan.Title = cmp.Or(m.Title, plan.Title) // as it was confirmed
	r := &console.Running{
		Plan: &plan, Job: run, Began: s.Now(), Steps: make([]actions.Progress, len(plan.Steps)), KeepOutput: true,
	}
	r.OnEnd = func() tea.Msg {
		g.Ended(m, run.Result(), run.Readings())
		return Continuation(w.finished)
	}
	s.Runs, w.run = append(s.Runs, r), r
	switch {
	case m.Unattended:
		r.Seen = true // the procedure's status line covers it
	case s.Mode == console.Mode(w):
		s.Mode = &dialogs.RunMode{Run: r, Under: w}
	}
	return s.Listen(r)
}

// finished records the result of a run and waits for the next snapshot.
func (w *Walkthrough) finished(s *console.Console) tea.Cmd {
	w.record(s, w.run.Summary(), w.run.Stage())
	if m, ok := s.Mode.(*dialogs.RunMode); ok && m.Run == w.run && m.Under == console.Mode(w) && w.run.Stage() == actions.Done {
		w.run.Seen, s.Mode = true, w
	}
	if w.run = nil; w.unattended() {
		w.polledSnap = nil // poll at once: no user needs to read the result
		return nil
	}
	w.move, w.polledSnap, w.changed, w.instead = nil, s.Latest, "", false
	return nil
}
