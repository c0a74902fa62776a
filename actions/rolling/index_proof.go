package rolling

import (
	"context"

	"github.com/galeratop/galeratop/actions/alter"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/indexadvice"
	"github.com/galeratop/galeratop/model/topsql"
)

// stopwatch times the application's statements before the first step of an index change, and after the last.
type stopwatch struct {
	before, after *topsql.Top
	timing        *alter.Timing // before the change, with its example
	plan          *indexadvice.Advice
	explained     bool
	kept          bool // the user keeps an index that has not helped
}

// wordKeep keeps an index that has not helped.
const wordKeep = "keep"

// measuring feeds a snapshot to one of them, and reports whether that needs more.
func measuring(top **topsql.Top, s *model.Snapshot) bool {
	if *top == nil {
		*top = topsql.New()
	}
	if (*top).Watched() < alter.MeasureFor {
		(*top).Add(s)
	}
	return (*top).Watched() < alter.MeasureFor
}

// explainAfter reads the statement's plan once, when the change is made.
func (a *Assistant) explainAfter(ctx context.Context, s *model.Snapshot) {
	a.mutex.Lock()
	index, watch := a.Requested.Index, a.watch
	a.mutex.Unlock()
	if watch.after == nil || watch.explained {
		return
	}
	var plan *indexadvice.Advice
	if watch.timing != nil {
		plan = alter.Explain(ctx, index.Adviser, s, watch.timing)
	}
	a.mutex.Lock()
	defer a.mutex.Unlock()
	if index == a.Requested.Index {
		a.watch.plan, a.watch.explained = plan, true
	}
}

// timed holds the question and the result back until statements have been timed, and adds the times to the result.
func (a *Assistant) timed(s *model.Snapshot, m *steps.Move) *steps.Move {
	o := a.order().Index
	if o == nil {
		return m
	}
	wait := &steps.Move{Kind: steps.Watch, Code: "measuring", Title: "Timing the statements on the table", Turns: m.Turns}
	switch {
	case !a.begun:
		if o.Before == nil && !o.Undoes && measuring(&a.watch.before, s) && m.Kind == steps.Ask {
			return wait
		}
	case m.Kind != steps.Done || m.Aborted || o.Undoes:
	case o.Before == nil:
		m.Means = "No slow statement on the table was seen before the change, so there is no time to compare."
	case measuring(&a.watch.after, s) || !a.watch.explained:
		wait.Unattended = true
		return wait
	default:
		a.prove(m, o)
	}
	return m
}

// prove adds to the last move what the change has done for its statement.
func (a *Assistant) prove(m *steps.Move, o *alter.Order) {
	proof := alter.Proof{Timing: alter.Measure(a.watch.after, o.Table, o.Before.Statement), Plan: a.watch.plan}
	m.Found = []model.Evidence{
		{Variable: "statement", Value: model.Printable(o.Before.Statement, 300)},
		{Variable: "before", Value: o.Before.String()},
		{Variable: "after", Value: proof.After().String()},
	}
	advised := a.Requested.Index.Before != nil // else the table's busiest statement may have nothing to do with the index
	if o.Drop || m.Code != codeCompleted {
		return
	}
	if !advised && !proof.PassesOver(o.Index.Name) {
		return
	}
	switch m.Code = proof.Judge(o); m.Code {
	case alter.CodeCheap:
		m.Title = "the statement is cheap now"
		if after := proof.After(); after == nil {
			m.Title = "the statement is too fast to be seen, or no longer run"
		} else if after.Load >= 1 && 2*after.Load > o.Before.Load {
			m.Title = "the statement now reads few rows"
			m.Means = "The statement keeps as many threads busy, so it is called more often, or waits. " +
				"Top queries (5) shows which."
		}
	case alter.CodeUnproven:
		m.Title = a.view.copies.Nodes() + " have the index; there are too few samples to tell whether it has helped"
		m.Means = "In a few minutes, Z compares the time before the index with the time after it."
		return
	case alter.CodeNotCheap:
		m.Title, m.Means = "the statement is STILL SLOW", "Explain the statement again, since it may need more."
	case alter.CodeIgnored:
		m.Title = "the server IGNORES it for this statement"
		m.Means = "Have the application name the index with FORCE INDEX (" + model.Printable(o.Index.Name, 64) + ")."
		if proof.Plan.Forced != nil {
			m.Means = model.Printable(proof.Plan.HintText(), 1000)
		}
	}
	switch {
	case m.Code == alter.CodeCheap:
		m.Title = a.view.copies.Nodes() + " have the index, and " + m.Title
	case a.watch.kept:
		m.Title = a.view.copies.Nodes() + " keep the index, but " + m.Title
	default:
		m.Kind, m.Question = steps.Ask, a.question("keep the index", wordKeep, wordUndo)
		m.Title = "The index is made, but " + m.Title
	}
}
