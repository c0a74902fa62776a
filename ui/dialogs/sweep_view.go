package dialogs

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/internal/judge"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/internal/sweep"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/threads"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

// sweeps returns the runs that keep killing.
func sweeps(s *console.Console) []*console.Running {
	return slices.DeleteFunc(s.Unfinished(), func(r *console.Running) bool {
		status, _ := sweep.StatusOf(r.Plan)
		return status.Until.IsZero()
	})
}

// KillsOf returns the runs that keep killing a statement, which is in normal form.
func KillsOf(s *console.Console, form string) []*console.Running {
	return slices.DeleteFunc(sweeps(s), func(r *console.Running) bool {
		status, _ := sweep.StatusOf(r.Plan)
		return status.Filter != nil || !status.Includes(&sweep.Selector{Form: form})
	})
}

// explainer is a pane that can show the plan of a statement, and the index that it lacks.
type explainer interface {
	ExplainExample(*console.Console, *model.Node, model.Process) tea.Cmd
}

// sweepSteps returns what can follow a sweep.
func (m *RunMode) sweepSteps(status *sweep.Status) map[sweep.Step]console.Action {
	steps, keeps := map[sweep.Step]console.Action{}, !m.Run.Over && status.Lasts > 0
	offer := func(step sweep.Step, key, name string, p sweepProposal) {
		p.hint, p.earlier = status.Selector, status.Others()
		steps[step] = console.Do(name+"; asks first", func(s *console.Console) { proposeSweep(s, &p) }, key)
	}
	switch {
	case keeps:
		steps[sweep.Undo] = console.Do("end the kills", func(*console.Console) { m.cancel() }, "c")
	case !m.Run.Over:
		return nil
	case status.Limits:
		steps[sweep.Undo] = console.Do("lift the limit; asks first", m.undo, "u")
	}
	if status.Example.Process != nil {
		explain := func(s *console.Console) tea.Cmd { return explainExample(s, &status.Example) }
		steps[sweep.Explain] = console.Act("find the index that it lacks: the lasting fix", explain, "e")
	}
	if status.Limits {
		return steps
	}
	if !keeps || status.Throttles {
		offer(sweep.KeepKilling, "x", "keep killing all of them", sweepProposal{choice: keepKilling})
	}
	if !status.Idle && !status.Throttles {
		offer(sweep.Throttle, "t", "let one copy run, and keep killing the rest", sweepProposal{choice: throttle})
	}
	if status.User != "" {
		offer(sweep.Limit, "l", "limit the account, with all else that it runs", sweepProposal{limits: true})
	}
	return steps
}

func explainExample(s *console.Console, example *threads.Thread) tea.Cmd {
	nodes := s.Present().Members().Nodes
	hasRoom := func(n *model.Node) bool { return n != nil && n.Up() && !judge.IsFull(n) }
	n := lists.Find(append([]*model.Node{s.Present().Node(example.Node.ID)}, nodes...), hasRoom)
	for _, pane := range s.Panes {
		if p, can := pane.(explainer); can && n != nil {
			return p.ExplainExample(s, n, model.Process{Query: example.Query, DB: example.DB, Examined: example.Examined})
		}
	}
	s.Notify("no node has a connection left to explain it on")
	return nil
}

// sweepKeys returns those steps, the one that the effect calls for first. It is also on a, unless a has stood for
// another step on this screen: a person may be about to press it for that one.
func (m *RunMode) sweepKeys() (keys []console.Action, proposes bool) {
	status, is := sweep.StatusOf(m.Run.Plan)
	if !is {
		return nil, false
	}
	steps := m.sweepSteps(&status)
	next, proposes := steps[status.Next]
	if proposes {
		m.onA = cmp.Or(m.onA, status.Next)
		if m.onA == status.Next {
			next = console.Act(next.Name, next.Run, "a", next.Binding.Help().Key)
		}
		keys = append(keys, next)
		delete(steps, status.Next)
	}
	for _, step := range []sweep.Step{sweep.Undo, sweep.KeepKilling, sweep.Throttle, sweep.Limit, sweep.Explain} {
		if action, offered := steps[step]; offered { // a low screen has room only for the first
			keys = append(keys, action)
		}
	}
	return keys, proposes
}

// figure is one measure of the service, before a step and now.
type figure struct {
	name, short string
	before, now float64
}

func figuresOf(status *sweep.Status) []figure {
	before, now := &status.Before, &status.Now
	if !before.Known || !now.Known {
		return nil
	}
	return []figure{
		{"other commits/s", "commits/s", before.Commits, now.Commits},
		{"other reads/s", "reads/s", before.Reads, now.Reads},
		{"refused logins/s", "refused/s", before.Refused, now.Refused},
		{"clients waiting", "waiting", math.Round(before.Waiting), math.Round(now.Waiting)},
		{"killed by us/s", "killed/s", before.Failed, now.Failed},
	}
}

// addSweep adds the service of the clients, the keys that lead on, and the statement of a sweep.
func (m *RunMode) addSweep(e *console.Env, p *console.Page) {
	const name, number = 18, 8
	status, is := sweep.StatusOf(m.Run.Plan)
	if !is {
		return
	}
	row := func(st draw.Style, label, before, now string) {
		l := e.Line(p.Width).To(1).Field(e.St.Dim, label, name, false)
		p.Add(l.Field(st, before, number, true).Field(st, now, number, true).String())
	}
	later := "now"
	if m.Run.Over { // it is not measured any more
		later = "at end"
	}
	for i, f := range figuresOf(&status) {
		if i == 0 {
			row(e.St.Dim, "on all nodes", "before", later)
		}
		row(e.St.Text, f.name, sweep.Rate(f.before), sweep.Rate(f.now))
	}
	p.Gap()
	keys, proposes := m.sweepKeys()
	for i, a := range keys {
		st := e.St.Dim
		if proposes && i == 0 {
			st, a.Name = e.St.Title, "NEXT: "+a.Name
		}
		p.Item(e.Line(4).To(1).Put(e.St.Key, a.Binding.Keys()[0]), st, a.Name)
	}
	p.Gap()
	for _, line := range selectorLines(e, status.Survey) {
		p.Words(e.St.Accent, line)
	}
}

var effectWords = map[sweep.Effect]string{
	sweep.Helped: ", helps", sweep.Gone: ", none lately", sweep.Partly: ", better, NOT OVER",
	sweep.Unchanged: ", NO HELP", sweep.Worse: ", WORSE", sweep.Failed: ", FAILS",
}

// sweepBar returns a line with the selector and its effect, and one with the service.
func sweepBar(s *console.Console, r *console.Running) []string {
	status, _ := sweep.StatusOf(r.Plan)
	what := s.RedactPlan(r.Plan.Title)
	if lines := selectorLines(&s.Env, status.Survey); len(lines) > 0 && !status.Idle && status.Table == "" {
		what = lines[0]
	}
	left := draw.Duration(max(status.Until.Sub(s.Now()), 0).Round(time.Second))
	count := fmt.Sprintf("%d killed%s  Ctrl-E ends ", status.Killed, effectWords[status.Effect])
	arrow, figures := "→", &strings.Builder{}
	if s.G == draw.ASCII {
		arrow = ">"
	}
	for _, f := range figuresOf(&status) {
		figures.WriteString(" " + f.short + " " + sweep.Rate(f.before) + arrow + sweep.Rate(f.now) + " ")
	}
	service := s.Line(s.Width).Put(s.St.Text, cmp.Or(figures.String(), " the clients' service is not measured yet"))
	return []string{watchBar(s, s.St.Alert, left+" left", what, count), service.String()}
}
