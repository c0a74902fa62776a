package rolling

import (
	"slices"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/internal/traffic"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/internal/around/balancer"
	"github.com/galeratop/galeratop/internal/schema/alter"
	"github.com/galeratop/galeratop/internal/schema/ddl"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/phrase"
	"github.com/galeratop/galeratop/topsql"
)

// stopwatch times the application's statements before the first step of an index change, and after the last.
type stopwatch struct{ before, after *topsql.Top }

// measuring feeds a snapshot to one of them, and reports whether that needs more.
func measuring(top **topsql.Top, s *model.Snapshot) bool {
	if *top == nil {
		*top = topsql.New()
	}
	(*top).Add(s)
	return (*top).Watched() < alter.MeasureFor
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
		if measuring(&a.watch.before, s) && m.Kind == steps.Ask {
			return wait
		}
	case m.Kind != steps.Done || m.Aborted:
	case o.Before == nil:
		m.Means = "No slow statement on the table was seen before the change, so there is no time to compare."
	case measuring(&a.watch.after, s):
		wait.Unattended = true
		return wait
	default:
		m.Found = []model.Evidence{
			{Variable: "statement", Value: model.Printable(o.Before.Statement, 300)},
			{Variable: "before", Value: o.Before.String()},
			{Variable: "after", Value: alter.Measure(a.watch.after, o.Table, o.Before.Statement).String()},
		}
	}
	return m
}

// resumable returns the procedure in the journal that the request continues as it is, or nil.
func (a *Assistant) resumable(h *actions.History) *actions.Procedure {
	want := a.Requested.Index
	if want == nil {
		return Open(h)
	}
	if p, o := alter.Unfinished(h); p != nil && p.State != Aborted && o.SQL() == want.SQL() {
		return p
	}
	return nil
}

// warnOfWriters adds to the first question that the change would wait for ever, if it would. That is no refusal: writers
// can be moved only to a node that is done, and a balancer that is not configured may notice the drain.
func warnOfWriters(out *steps.Move, s *model.Snapshot, o *Order, left []string) {
	var names []string
	for _, member := range o.Nodes {
		n := member.in(s)
		if n == nil || !slices.Contains(left, member.Name) || (alter.Turn{Node: n.ID}).TakesNoWrites(s).Verdict != actions.Failed {
			continue
		}
		if o.Drain <= 0 || !traffic.New(s, balancer.Drain, traffic.Order{Node: n.ID}).Reaches() {
			names = append(names, member.Name)
		}
	}
	if len(names) == 0 {
		return
	}
	out.Code = alter.CodeStillWrites
	out.Title += ". It CANNOT FINISH by itself: clients write directly on " + phrase.And(names) + ", and galeratop cannot move them"
	out.Means = "To let it finish, add your load balancer to config.toml, and let it drain. Or start now: when it waits for the writers, " +
		"move them to a node that is done, or choose the override (i) that lets them wait for the index."
}

// describeIndex lists what happens to each node.
func (a *Assistant) describeIndex(s *model.Snapshot, o *Order) []string {
	change := o.Index.IndexChange
	does := "desynced, and changed on its own (RSU): " + model.Printable(change.SQL(), 1000)
	var caveats []string
	if all := a.view.copies; all.Known().Verdict == actions.Met && !change.Drop {
		takes := alter.Turn{Change: change, Node: all[0].Node.ID, Copies: all}.Takes()
		does += "; that takes " + takes.String() + " on each"
		if slices.ContainsFunc(all[0].Table.Foreign, func(k ddl.ForeignKey) bool { return change.Index.StartsWith(k.Columns) }) {
			caveats = append(caveats, "the server may replace a foreign key's own index with this one, which then cannot be dropped again")
		}
	}
	if change.Drop {
		caveats = append(caveats, "statements that use the index may become slow, and those that name it in a hint fail")
	}
	if slices.ContainsFunc(s.Members().Nodes, alter.Logs) {
		caveats = append(caveats, "the change is not in the binary logs: make it on asynchronous replicas too")
	}
	return slices.Concat(alter.OldTransactions(s.Members().Nodes...), describeDrain(s, o), []string{
		does, "resynced once it has caught up; the other nodes keep accepting writes",
		"until all nodes are done, make no other change to this table",
	}, caveats)
}
