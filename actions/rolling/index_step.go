package rolling

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/internal/traffic"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/internal/around/balancer"
	"github.com/galeratop/galeratop/internal/schema/alter"
	"github.com/galeratop/galeratop/internal/schema/ddl"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/phrase"
)

// resumable returns the procedure in the journal that the request continues as it is, or nil.
func (a *Assistant) resumable(h *actions.History) *actions.Procedure {
	want := a.Requested.Index
	if want == nil {
		return Open(h)
	}
	if want.Chosen {
		return nil
	}
	if p, o := alter.Unfinished(h); p != nil && p.State != Aborted && o.SQL() == want.SQL() {
		return p
	}
	return nil
}

// The answers that change an order about an index.
const (
	wordAtOnce     = "at-once"
	wordNodeByNode = "node-by-node"
	wordUndo       = "undo"
)

// reorder takes one of those answers, and reports whether it was one. The new order is shown, and asks again.
func (a *Assistant) reorder(answer string) bool {
	o := a.Requested
	switch answer {
	case wordAtOnce, wordNodeByNode:
		o.Index = o.Index.By(answer == wordAtOnce)
	case wordUndo:
		o.Index = &alter.Order{IndexChange: o.Index.IndexChange, Undoes: !o.Index.Undoes}
		o.Index.Drop = !o.Index.Drop
	default:
		return false
	}
	before := a.watch.before
	a.leads = false
	a.request(o)
	a.watch.before = before
	return true
}

// offerWaysOut adds to the question after a failed step what else can be done with the index.
func offerWaysOut(q *steps.Question, o *alter.Order) {
	q.Text, q.Answers = "try again, stop here, or take the change back", append(q.Answers, wordUndo)
	if !o.AtOnce {
		q.Text = "try again, stop here, take the change back, or finish it on all nodes at once"
		q.Answers = append(q.Answers, wordAtOnce)
	}
}

// forecast returns the price of a plain ALTER, or nil if it is of no interest or the table is not known.
func (a *Assistant) forecast(
	ctx context.Context, o *alter.Order, all alter.Copies, earlier *alter.AtOnce,
) *alter.AtOnce {
	a.mutex.Lock()
	wanted := !a.begun || a.order().Index.AtOnce
	a.mutex.Unlock()
	stillHolds := earlier != nil && !earlier.Obstructed()
	if !wanted || stillHolds || all.Known().Verdict != actions.Met {
		return earlier
	}
	return alter.Forecast(ctx, a.Runner, o.IndexChange, all)
}

// fixedWriters names the nodes whose writers galeratop cannot move.
func fixedWriters(s *model.Snapshot, o *Order, all alter.Copies) (names []string) {
	for _, member := range o.Nodes {
		n := member.in(s)
		if n == nil || all.Has(n.ID, o.Index.IndexChange) ||
			(alter.Turn{Node: n.ID}).TakesNoWrites(s).Verdict != actions.Failed {
			continue
		}
		if o.Drain <= 0 || !traffic.New(s, balancer.Drain, traffic.Order{Node: n.ID}).Reaches() {
			names = append(names, member.Name)
		}
	}
	return names
}

// hurtsLessAtOnce reports whether a plain ALTER is the better way: writers that stay on a node wait as long for that
// node's build, and can make it fail. A longer stall is worth moving them by hand.
func (v *View) hurtsLessAtOnce(s *model.Snapshot, o *Order) bool {
	const longest = 90 * time.Second // the upper end of the forecast, which is three times the likely one
	return v.atOnce != nil && v.atOnce.Stall.High <= longest && fixedWriters(s, o, v.copies) != nil &&
		v.atOnce.Plan(s, v.Session).Refusal() == ""
}

// askForIndex fills in the first question, with the price of both ways.
func (a *Assistant) askForIndex(out *steps.Move, s *model.Snapshot, o *Order) {
	f, writers, title := a.view.atOnce, fixedWriters(s, o, a.view.copies), alter.Title(o.Index.IndexChange)
	out.Title, out.Will = title+", node by node", describeIndex(s, o)
	other := wordAtOnce
	switch {
	case o.Index.AtOnce && f != nil:
		plan := f.Plan(s, a.Session)
		out.Title, out.Turns, other = plan.Title+": all writes wait for "+f.Stall.String(), nil, wordNodeByNode
		out.Will = append([]string{"run on all nodes: " + model.Printable(o.Index.SQL(), 1000)}, plan.Effects[1:]...)
	case writers != nil: // no refusal: they can be moved to a node that is done, or by a balancer that is not configured
		out.Code = alter.CodeStillWrites
		out.Title += ". It CANNOT FINISH by itself: clients write directly on " + phrase.And(writers)
		out.Means = "Add your load balancer to config.toml, and let it drain. Or start now: when it waits for the " +
			"writers, move them to a node that is done, or choose the override (i) that lets them wait for the index."
	}
	out.Will = append(out.Will, caveats(o.Index, a.Requested.Index.Hint, a.view.copies)...)
	if f == nil {
		return
	}
	byNode := "no write waits; each node in turn is out of service for " + f.Stall.String()
	if writers != nil {
		byNode = "unless you move them, the writers on " + phrase.And(writers) + " wait for " + f.Stall.String() +
			", and can make it fail"
	}
	out.Means = strings.TrimSpace("At once: all writes wait for " + f.Stall.String() + ". Node by node: " + byNode + ". " +
		out.Means)
	out.Question.Text, out.Question.Answers = "start, or to see that way", append(out.Question.Answers, other)
}

// caveats are true of both ways.
func caveats(o *alter.Order, hint string, all alter.Copies) (out []string) {
	if o.Drop {
		return []string{"statements that use the index may become slow, and those that name it in a hint fail"}
	}
	if hint != "" {
		out = append(out, hint)
	}
	serves := func(k ddl.ForeignKey) bool { return o.Index.StartsWith(k.Columns) }
	if all.Known().Verdict == actions.Met && slices.ContainsFunc(all[0].Table.Foreign, serves) {
		out = append(out,
			"the server may replace a foreign key's own index with this one, which then cannot be dropped again")
	}
	return out
}

// describeIndex lists what happens to each node.
func describeIndex(s *model.Snapshot, o *Order) []string {
	all := slices.Concat(alter.OldTransactions(s.Members().Nodes...), describeDrain(s, o), []string{
		"desynced, and changed on its own (RSU): " + model.Printable(o.Index.SQL(), 1000),
		"resynced once it has caught up; the other nodes keep accepting writes",
		"until all nodes are done, make no other change to this table",
	})
	if slices.ContainsFunc(s.Members().Nodes, alter.Logs) {
		all = append(all, "the change is not in the binary logs: make it on asynchronous replicas too")
	}
	return all
}
