package dialogs

import (
	"cmp"
	"fmt"
	"slices"

	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/kill"
	"github.com/galeratop/galeratop/actions/variables"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/progress"
	"github.com/galeratop/galeratop/model/threads"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

// RunMode shows the progress of a run, step by step, and its result.
type RunMode struct {
	console.Scroller
	Run    *console.Running
	Under  console.Mode    // the mode to return to
	killed *threads.Thread // an example of what a kill was for, or nil
	inStop bool            // all writes stalled when the run began
	// waiters are the clients that waited for a lock then, or nil. A slice would make the type incomparable.
	waiters *[]threads.Thread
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
	const threads = model.SubjectProcesses | model.SubjectTransactions | model.SubjectLocks
	return threads | PlanDemand | demandOf(m.Run.Plan.Action)
}

// Press handles a key press.
func (m *RunMode) Press(s *console.Console, k tea.KeyPressMsg) tea.Cmd {
	switch k.String() {
	case "up", "down", "pgup", "pgdown", "home", "end":
		m.Scroller.Press(s, k)
		return nil
	}
	keys, _ := m.sweepKeys(s.Snap)
	if cmd, found := s.PressAction(k, keys); found {
		return cmd
	}
	switch {
	case m.Run.Over && k.String() == "u" && whyNoUndo(s, m.Run) == "":
		m.undo(s)
	case m.Run.Over && k.String() == "e" && m.killed != nil:
		m.Run.Seen, s.Mode = true, m.Under
		return explainExample(s, m.killed)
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
		m.cancel()
	}
	return nil
}

func (m *RunMode) cancel() {
	m.Run.Cancelled = true
	m.Run.Job.Cancel()
}

func (m *RunMode) undo(s *console.Console) {
	if why := whyNoUndo(s, m.Run); why != "" {
		s.Notify(why)
		return
	}
	m.Run.Seen, s.Mode = true, m.Under
	undo(s, m.Run)
}

// Body draws the run in a box over the pane.
func (m *RunMode) Body(s *console.Console, width, height int) []string {
	const leastHeight = 22
	e, r := &s.Env, m.Run
	b := draw.BoxIn(width, min(height, max(leastHeight, height*3/5))) // a long output leaves the graphs in view
	b.Word, b.Detail, b.Style = "Running", r.Tally(), e.St.Notice
	b.Note, b.NoteStyle = draw.Duration(s.Now().Sub(r.Began)), e.St.Dim
	if r.Over {
		b.Word, b.Style, b.Note = "Finished", e.StageStyle(r.Stage()), draw.Duration(r.Took)
	} else if place := placeOf(m.Under); place != "" {
		b.Note = place + ", " + b.Note
	}
	head := e.PlanPage(b.Width, false).Say(e.St.Title, r.Plan.Title)
	if line := progress.Line(s.Latest, b.Width-2); line != "" && !r.Over {
		head.Say(e.St.Accent, line)
	}
	end := head.Part(b.Width).Say(b.Style, m.outcome())
	if r.Over && m.inStop {
		end.Say(relief(s, r))
	} else if r.Over && m.waiters != nil {
		end.Say(m.waitersRelief(s))
	}
	room := max(1, b.Height-head.Height()-end.Height())
	p := m.steps(e, head.Part(b.Width)).Add(PersistLines(e, m.persistLines(s), b.Width)...)
	m.addSweep(e, p)
	m.output(e, p, room)
	content := slices.Concat(head.Lines(), m.Window(p.Lines(), room), end.Lines())
	return b.Over(s.Kit, s.ViewPane(width, height), content, width, height)
}

// Progress adds the steps of a run and as much of its output as fits in a page of some height.
func Progress(e *console.Env, p *console.Page, r *console.Running, height int) {
	m := &RunMode{Run: r}
	if m.steps(e, p); len(r.Output) > 1 {
		m.output(e, p, height)
	}
}

func (m *RunMode) output(e *console.Env, p *console.Page, height int) {
	if free := height - p.Height() - 1; len(m.Run.Output) > 0 && free > 2 {
		p.Gap().Add(e.Output(m.Run.Output, p.Width, free)...)
	}
}

// nodeWidth returns the width of the column that names the node of each step.
func nodeWidth(plan *actions.Plan, width int) (cells int) {
	for i := range plan.Steps {
		cells = max(cells, draw.Cells(plan.Steps[i].Where()))
	}
	return min(cells, width/4)
}

// maxRunSteps keeps a frame cheap while thousands are killed.
const maxRunSteps = 50

func (m *RunMode) steps(e *console.Env, p *console.Page) *console.Page {
	const stage = 10
	node := nodeWidth(m.Run.Plan, p.Width)
	for shown, i := range m.order() {
		if shown == maxRunSteps {
			return p.Note(e.St.Dim, fmt.Sprintf("and %d more: the audit log has them all", len(m.Run.Steps)-shown))
		}
		step, news := &m.Run.Plan.Steps[i], &m.Run.Steps[i]
		text := stepText(e, step)
		st := e.StageStyle(news.Stage)
		l := e.Line(p.Width).To(1).Field(st, console.StageWords[news.Stage], stage+1, false)
		p.Add(l.Field(e.St.Accent, step.Where(), node, false).Fill("", " ", 2).Put(e.St.Text, text).String())
		if news.Text != "" {
			p.Item(e.Line(stage+4), progressStyle(e, m.Run.Plan, news.Stage), news.Text)
		}
	}
	return p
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

// progressStyle highlights a progress message if the step went wrong, or if kills fail or have paused.
func progressStyle(e *console.Env, p *actions.Plan, stage actions.Stage) draw.Style {
	tally, _ := kill.TallyOf(p)
	switch status, _ := kill.StatusOf(p); {
	case stage > actions.Done:
		return e.StageStyle(stage)
	case status.Err != nil, status.WhenPaused.Known:
		return e.St.Crit
	case tally.CameBack:
		return e.St.Warn
	}
	return e.St.Dim
}

// outcome returns the result or, until then, how it will be verified.
func (m *RunMode) outcome() string {
	switch r := m.Run; {
	case r.Over && len(r.Steps) == 1 && r.Overall.Text == r.Steps[0].Text: // the step has said it
		return ""
	case r.Over:
		return r.Overall.Text
	case r.Cancelled:
		return "The remaining steps are cancelled. What was already sent to a server cannot be recalled."
	}
	return m.Run.Plan.Verify
}

// Footer renders the key hints.
func (m *RunMode) Footer(s *console.Console, l *draw.Line) {
	switch {
	case s.Message != "":
		l.To(1).Put(s.St.Notice, s.Message)
	case m.Run.Over:
		s.KeyHelp(l, m.resultKeys(s)...)
	default:
		listed, _ := m.sweepKeys(s.Snap) // those of a sweep are in the box
		s.KeyHelp(l, console.Key("Esc", "back, and leave it running"),
			console.KeyIf(!m.Run.Cancelled && len(listed) == 0, "c", "cancel remaining steps"), m.ScrollKey())
	}
}

// resultKeys returns the hints below a result.
func (m *RunMode) resultKeys(s *console.Console) []key.Binding {
	keys := []key.Binding{
		console.KeyIf(whyNoUndo(s, m.Run) == "", "u", "undo"),
		console.KeyIf(len(m.persistLines(s)) > 0, "y", "copy the lines"),
		console.KeyIf(m.killed != nil, "e", "find its index"), m.ScrollKey(),
	}
	if next, _ := m.sweepKeys(s.Snap); len(next) == 0 && !slices.ContainsFunc(keys, key.Binding.Enabled) {
		return []key.Binding{console.Key("Any key", "goes back")}
	}
	return append([]key.Binding{console.Key("Esc", "back")}, keys...)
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
	m := &RunMode{Run: r, Under: s.Mode, inStop: writesStall(s.Present())}
	if waiters := lockWaiters(s.Present()); len(waiters) > 0 {
		m.waiters = &waiters
	}
	s.Mode = m
	return cmd
}
