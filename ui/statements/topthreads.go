package statements

import (
	"cmp"
	"errors"
	"slices"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/actions/kill"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/indexadvice"
	"github.com/galeratop/galeratop/model/sqltext"
	"github.com/galeratop/galeratop/model/threads"
	"github.com/galeratop/galeratop/model/topsql"
	"github.com/galeratop/galeratop/ui/console"
)

// running returns the threads that run a row's statement, the longest first.
func (p *top) running(r *topRow) []threads.Thread {
	if r == nil || r.Kind != topsql.Statement {
		return nil
	}
	if p.runningOf != r.Text {
		p.runningOf, p.runningNow = r.Text, p.sum.Threads(p.e.Snap, r.Text)
	}
	return p.runningNow
}

// killable leaves out the threads whose statement is truncated: it may be another one with the same start.
func (p *top) killable(r *topRow) []threads.Thread {
	return slices.DeleteFunc(slices.Clone(p.running(r)), func(t threads.Thread) bool {
		return t.Cut && sqltext.IsCut(sqltext.Normalise(t.Query))
	})
}

const notRunning = "no thread runs it now"

// whyNoThread says why killable has no thread.
func (p *top) whyNoThread(r *topRow) string {
	switch {
	case r == nil:
		return p.WhyNoRow()
	case r.Kind != topsql.Statement:
		return "this row is many statements"
	case len(p.running(r)) > 0:
		return "text is truncated; e, then x"
	}
	return notRunning
}

// toExplain returns the view in which a row is explained: of its longest running thread, or else of its example.
func (p *top) toExplain(r *topRow) (*detail, error) {
	if r == nil || r.Kind != topsql.Statement {
		return nil, errors.New(p.whyNoThread(r))
	}
	example, err := p.exampleOf(r)
	briefExample := err == nil && r.All.Mean.Known && r.All.Mean.V < 0.5
	// The thread of a brief statement would soon show another one beside the plan.
	if now := p.running(r); len(now) > 0 && (!briefExample || now[0].Time >= time.Second) {
		return &detail{key: now[0].Key(), node: now[0].Node, process: *now[0].Process}, nil
	}
	return example, err
}

// exampleOf returns the view of a call with its values, or else of the statement with placeholders.
func (p *top) exampleOf(r *topRow) (*detail, error) {
	d := &detail{example: true, gone: "this call has ended"}
	switch {
	case r.Whole:
		d.node, d.process = p.e.Snap.Node(r.ExampleOf), model.Process{Query: r.Example, DB: r.ExampleDB}
	case r.Template != "":
		d.node, d.process = p.e.Snap.Node(r.Nodes[0].Node), model.Process{Query: r.Template, DB: cmp.Or(r.Schemas...)}
	case r.Example == "":
		return nil, errors.New("no example with values yet; try again, or run galeratop explain -e SQL")
	default:
		return nil, errors.New(notRunning + ", and its example is truncated")
	}
	if d.node == nil || !d.node.Up() {
		return nil, errors.New(notRunning + ", and the node of its example does not answer")
	}
	return d, nil
}

func (p *top) explain(s *console.Console, r *topRow) tea.Cmd {
	d, err := p.toExplain(r)
	if err != nil {
		s.Notify("e: " + err.Error())
		return nil
	}
	d.under, s.Mode = s.Mode, d
	return d.explain(s)
}

// SelectedThreads returns the threads that run the selected statement.
func (p *topPane) SelectedThreads() []threads.Thread {
	if v, ok := p.topView.(*top); ok {
		return v.killable(v.List.Current())
	}
	return nil
}

// WhyNoThread says why there are none.
func (p *topPane) WhyNoThread() string {
	if v, ok := p.topView.(*top); ok {
		return v.whyNoThread(v.List.Current())
	}
	return "press Enter first"
}

// SelectedThreads returns the threads that run the statement.
func (m *topDetail) SelectedThreads() []threads.Thread { return m.p.killable(&m.row) }

// WhyNoThread says why there are none.
func (m *topDetail) WhyNoThread() string { return m.p.whyNoThread(&m.row) }

// hintOf returns what a sweep needs to find a row's statement. A single copy that has run for long is better killed
// as the thread that it is.
func (p *top) hintOf(r *topRow) (hint kill.Selector, ok bool) {
	const long = 10 * time.Second
	if r == nil || r.Kind != topsql.Statement {
		return hint, false
	}
	if now := p.killable(r); len(now) == 1 && now[0].Time >= long {
		return hint, false
	}
	hint.Form = r.Text
	for i := range r.Nodes {
		hint.Nodes = append(hint.Nodes, r.Nodes[i].Node)
	}
	return hint, true
}

// SelectedStatement returns the statement under the cursor.
func (p *topPane) SelectedStatement() (kill.Selector, bool) {
	if v, ok := p.topView.(*top); ok {
		return v.hintOf(v.List.Current())
	}
	return kill.Selector{}, false
}

// SelectedStatement returns the statement that is shown.
func (m *topDetail) SelectedStatement() (kill.Selector, bool) { return m.p.hintOf(&m.row) }

// ExplainExample opens the plan of a call that has ended, with the advice for it. known may be nil.
func (p *topPane) ExplainExample(
	s *console.Console, n *model.Node, call model.Process, known *indexadvice.Advice,
) tea.Cmd {
	d := &detail{example: true, gone: "this call has ended", node: n, process: call, under: s.Mode}
	s.Mode = d
	plans := d.explain(s)
	if known != nil && d.advice != nil {
		d.advice.sent, d.advice.found = true, known
	}
	return plans
}
