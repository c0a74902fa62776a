package dialogs

import (
	"cmp"
	"slices"

	tea "charm.land/bubbletea/v2"
	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/variables"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

// RunMode shows the progress of a run, step by step, and its result.
type RunMode struct {
	console.Scroller
	Run   *console.Running
	Under console.Mode // the mode to return to
}

// Holder is a mode that stops starting steps automatically when the user leaves one of its runs.
type Holder interface{ Hold() }

// Reopen shows the newest run again.
func Reopen(s *console.Console) {
	s.Mode = &RunMode{Run: s.Runs[len(s.Runs)-1], Under: s.Mode}
}

// WhyNoRun returns why there is no run to show, or "".
func WhyNoRun(s *console.Console) string {
	if len(s.Runs) == 0 {
		return "nothing has been run yet"
	}
	return ""
}

// Demand returns the data needed to verify a run.
func (m *RunMode) Demand() model.Subject {
	return model.SubjectProcesses | model.SubjectTransactions | model.SubjectLocks | ActionDemand
}

// Press handles a key press.
func (m *RunMode) Press(s *console.Console, k tea.KeyPressMsg) tea.Cmd {
	switch k.String() {
	case "up", "down", "pgup", "pgdown", "home", "end":
		m.Scroller.Press(s, k)
		return nil
	}
	switch {
	case m.Run.Over && k.String() == "u" && whyNoUndo(s, m.Run) == "":
		m.Run.Seen = true
		s.Mode = m.Under
		undo(s, m.Run)
	case k.String() == "y" && len(m.persistLines(s)) > 0:
		return CopyPersistLines(s, m.persistLines(s))
	case m.Run.Over:
		m.Run.Seen = true
		s.Mode = m.Under
	case k.String() == "esc":
		s.Mode = m.Under
		if w, ok := m.Under.(Holder); ok {
			w.Hold()
		}
	case k.String() == "c" && !m.Run.Cancelled:
		m.Run.Cancelled = true
		m.Run.Job.Cancel()
	}
	return nil
}

// Body renders the screen in place of the pane.
func (m *RunMode) Body(s *console.Console, width, height int) []string {
	e, r := &s.Env, m.Run
	word, st := "Running", e.St.Notice
	took := draw.Duration(s.Now().Sub(r.Began))
	if r.Over {
		word, st, took = "Finished", e.StageStyle(r.Stage()), draw.Duration(r.Took)
	}
	lines := []string{e.Rule(width, word, r.Tally(), took, e.St.Dim)}
	lines = e.AppendProse(lines, e.St.Title, e.RedactPlan(r.Plan.Title), width)
	lines = append(lines, e.Line(width).String())
	end := m.outcome(e, st, width)
	text := append(m.StepLines(e, width), PersistLines(e, m.persistLines(s), width)...)
	room := max(1, height-len(lines)-len(end))
	if free := room - len(text) - 1; len(r.Output) > 0 && free > 2 {
		text = append(append(text, e.Line(width).String()), e.Output(r.Output, width, free)...)
	}
	return append(append(lines, m.Window(text, room)...), end...)
}

// StepLines renders each step with its progress.
func (m *RunMode) StepLines(e *console.Env, width int) []string {
	node := 0
	for i := range m.Run.Plan.Steps {
		node = max(node, draw.Cells(m.Run.Plan.Steps[i].Name))
	}
	node = min(node, width/4)
	const stage = 10
	var lines []string
	for _, i := range m.order() {
		step, news := &m.Run.Plan.Steps[i], &m.Run.Steps[i]
		l := e.Line(width).To(1).Field(e.StageStyle(news.Stage), console.StageWords[news.Stage], stage, false).Fill("", " ", 1)
		l.Field(e.St.Accent, step.Name, node, false).Fill("", " ", 2)
		lines = append(lines, l.Put(e.St.Text, step.Text).String())
		if news.Text == "" {
			continue
		}
		for _, part := range console.Prose(e.RedactPlan(news.Text), width-stage-4) {
			lines = append(lines, e.Line(width).To(stage+4).Put(progressStyle(e, news.Stage), part).String())
		}
	}
	return lines
}

// order returns the step indexes in run order or, once the run is over, failures first.
func (m *RunMode) order() []int {
	order := make([]int, len(m.Run.Steps))
	for i := range order {
		order[i] = i
	}
	if m.Run.Over {
		slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(m.Run.Steps[b].Stage, m.Run.Steps[a].Stage) })
	}
	return order
}

// progressStyle highlights a progress message only if the step went wrong.
func progressStyle(e *console.Env, stage actions.Stage) draw.Style {
	if stage > actions.Done {
		return e.StageStyle(stage)
	}
	return e.St.Dim
}

// outcome renders the result or, until then, how it will be verified.
func (m *RunMode) outcome(e *console.Env, st draw.Style, width int) []string {
	r := m.Run
	lines := []string{e.Line(width).String()}
	text := "Verification: " + r.Plan.Verify
	switch {
	case r.Over:
		text = cmp.Or(r.Overall.Text, "Finished: "+r.Tally())
	case r.Cancelled:
		text = "Cancelled: steps not yet started are skipped; what was already sent to a server cannot be recalled."
	case r.Overall.Text != "":
		text = r.Overall.Text
	case r.Plan.Verify == "":
		return lines
	}
	return e.AppendProse(lines, st, e.RedactPlan(text), width)
}

// Footer renders the key hints.
func (m *RunMode) Footer(s *console.Console, l *draw.Line) {
	l.To(1)
	if s.Message != "" {
		l.Put(s.St.Notice, s.Message)
		return
	}
	if m.Run.Over {
		if whyNoUndo(s, m.Run) == "" {
			l.Put(s.St.Key, "u").Put(s.St.Dim, " undo  ")
		}
		if len(m.persistLines(s)) > 0 {
			l.Put(s.St.Key, "y").Put(s.St.Dim, " copy the lines  ")
		}
		l.Put(s.St.Key, "Any key").Put(s.St.Dim, " goes back")
	} else {
		l.Put(s.St.Key, "Esc").Put(s.St.Dim, " leaves it running in the background")
		if !m.Run.Cancelled {
			l.Put(s.St.Key, "  c").Put(s.St.Dim, " cancel remaining steps")
		}
	}
	if m.Lines > m.Height {
		l.Put(s.St.Key, "  PgUp PgDn").Put(s.St.Dim, " scroll")
	}
}

// persistLines returns the lines that persist the settings a finished run has changed, if any.
func (m *RunMode) persistLines(s *console.Console) []variables.ConfigLines {
	if !m.Run.Over {
		return nil
	}
	return variables.PersistPlan(s.Present(), m.Run.Plan, s.Files)
}

// Start runs a confirmed plan and shows its progress.
func Start(s *console.Console, p *actions.Plan) tea.Cmd {
	r, cmd := s.Launch(p)
	s.Runs = append(s.Runs, r)
	s.Mode = &RunMode{Run: r, Under: s.Mode}
	return cmd
}
