package rolling

import (
	"context"
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/alter"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/actions/traffic"
	"github.com/galeratop/galeratop/collector/balancer"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/ddl"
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
	q.Answers = append(q.Answers, wordUndo)
	if o.AtOnce {
		q.Answers = append(q.Answers, wordNodeByNode)
		return
	}
	q.Answers = append(q.Answers, wordAtOnce)
}

// forecast returns the price of a plain ALTER, or nil if it is of no interest or the table is not known.
func (a *Assistant) forecast(
	ctx context.Context, o *alter.Order, all alter.Copies, earlier *alter.AtOnce,
) *alter.AtOnce {
	a.mutex.Lock()
	wanted := !a.begun || a.order().Index.AtOnce
	a.mutex.Unlock()
	repeats := (&alter.AtOnce{Change: o.IndexChange, Copies: all}).Repeats()
	stillHolds := earlier != nil && !earlier.Obstructed() && earlier.Repeats() == repeats
	needed := wanted || repeats
	if !needed || stillHolds || all.Known().Verdict != actions.Met {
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

// hurtsLessAtOnce reports whether a plain ALTER is the better way. On a small table it is over before one node would be
// drained, but only a hidden index spares the older transactions. Writers that stay on a node wait as long for that
// node's build, and can make it fail; a longer stall is worth moving them by hand.
func (v *View) hurtsLessAtOnce(s *model.Snapshot, o *Order) bool {
	const longest = 90 * time.Second // the upper end of the forecast, which is three times the likely one
	f := v.atOnce
	if f != nil && f.Locally() && !f.Obstructed() { // in an overload, a late sample refuses any plan for a moment
		return true
	}
	if f == nil || f.Aborts() || f.Plan(s, v.Session).Refusal() != "" {
		return false
	}
	if !f.Hides() && !f.Change.Drop {
		return false
	}
	failsNone := f.Locally() || (f.Copies.Small() && !f.FailsRequests())
	isBrief := f.Copies.Small() || f.Stall.High <= longest
	return failsNone || (isBrief && fixedWriters(s, o, v.copies) != nil)
}

// askForIndex fills in the first question, with the price of both ways.
func (a *Assistant) askForIndex(out *steps.Move, s *model.Snapshot, o *Order) {
	f, writers, title := a.view.atOnce, fixedWriters(s, o, a.view.copies), alter.Title(o.Index.IndexChange)
	if o.Index.AtOnce && f != nil {
		plan := f.Plan(s, a.Session)
		out.Title, out.Turns, out.Lost = plan.Title+": all writes wait for "+f.Stall.String(), nil, plan.Risks()
		if f.Locally() {
			out.Title = plan.Title
		}
		harmless := plan.HarmlessEffects()
		out.Will = append([]string{"All nodes run " + model.Printable(o.Index.SQL(), 1000) + "."}, harmless...)
		out.Means = "The other way is node-by-node: " + priceByNode(writers, f)
		if f.Locally() {
			out.Means = "This fails no request. The other way, node-by-node, has to move the clients off each node."
		}
		out.Question.Text, out.Question.Answers = "start", append(out.Question.Answers, wordNodeByNode)
		addCaveats(out, o.Index, a.Requested.Index.Hint, a.view.copies)
		return
	}
	if harms := a.view.harmsOfBothWays(s, o); o.Index.Preset && harms != nil {
		out.Title, out.Code, out.Turns = title+": no way is proposed", CodeNoSafeWay, nil
		out.Lost = harms
		out.Means = "Choose a way."
		if f != nil && f.Called {
			out.Means = "Stop the callers first, or choose a way."
		}
		out.Question.Text, out.Question.Answers = "see its plan", []string{wordNodeByNode, wordAtOnce}
		return
	}
	out.Title = title + ", node by node"
	if writers != nil { // no refusal: they can be moved to a node that is done, or by a balancer that is not configured
		out.Code = alter.CodeStillWrites
		out.Title += ". It CANNOT FINISH by itself: clients write directly on " + humanize.And(writers)
		out.Means = "Add your load balancer to config.toml, and let it drain. Or start now. When the change waits for " +
			"the writers, move them to a node that is done, or choose the override (i) that " +
			"lets them wait for the index."
	}
	if f != nil {
		out.Lost = []string{"Node by node, " + priceByNode(writers, f)}
		switch {
		case drainCutsCalls(s, o, f):
			out.Lost = append(out.Lost, cutsCalls)
		case f.Called:
			out.Lost = append(out.Lost, alter.AbortsCalls)
		case f.Aborts():
			out.Lost = append(out.Lost, alter.AbortsTransactions)
		}
		out.Means = humanize.Join("At once, all writes wait for "+f.Stall.String(), out.Means)
		out.Question.Text, out.Question.Answers = "start", append(out.Question.Answers, wordAtOnce)
	}
	describeIndex(out, s, o)
	a.view.describeReplicas(out, s)
	addCaveats(out, o.Index, a.Requested.Index.Hint, a.view.copies)
}

// CodeNoSafeWay asks for the way of an index change, since each does harm, such as to stop a stored procedure halfway.
const CodeNoSafeWay = "no-safe-way"

// harmsOfBothWays returns why node by node must not be preset where at once was not, or nil.
func (v *View) harmsOfBothWays(s *model.Snapshot, o *Order) []string {
	f := v.atOnce
	switch {
	case drainCutsCalls(s, o, f):
		return []string{alter.AbortsCalls, cutsCalls}
	case f == nil || !alter.HasReplicas(s):
		return nil
	case !v.copies.CanRepeat():
		return []string{"At once, all writes wait for " + f.Stall.String() + ".", missesReplicas}
	case f.Called:
		return []string{alter.AbortsCalls, "Node by node, so can the last step, which is for the replicas."}
	}
	return nil
}

const missesReplicas = "Node by node, the change is not in the binary logs. Make it on asynchronous replicas too, " +
	"or a later change of this index stops them."

const cutsCalls = "Node by node, the drain closes connections. A CALL then ends halfway, and may be sent again."

// drainCutsCalls reports whether a drain may close a connection under a CALL. Only ProxySQL moves a client between two
// of its statements.
func drainCutsCalls(s *model.Snapshot, o *Order, f *alter.AtOnce) bool {
	cuts := func(b model.Balancer) bool { return b.Kind != model.BalancerProxySQL }
	return f != nil && f.Called && o.Drain > 0 && slices.ContainsFunc(s.Balancers, cuts)
}

func priceByNode(writers []string, f *alter.AtOnce) string {
	if writers == nil {
		return "no write waits, and each node in turn is out of service for " + f.Stall.String() + "."
	}
	return "the writers on " + humanize.And(writers) + " wait for " + f.Stall.String() +
		" unless you move them, and can make the change fail."
}

// addCaveats adds what is true of both ways.
func addCaveats(out *steps.Move, o *alter.Order, hint string, all alter.Copies) {
	if o.Drop {
		out.Lost = append(out.Lost,
			"Statements that use the index may become slow, and those that name it in a hint fail.")
		return
	}
	if hint != "" {
		out.Will = append(out.Will, humanize.Sentence(hint))
	}
	serves := func(k ddl.ForeignKey) bool { return o.Index.StartsWith(k.Columns) }
	if all.Known().Verdict == actions.Met && slices.ContainsFunc(all[0].Table.Foreign, serves) {
		out.Lost = append(out.Lost,
			"The server may replace a foreign key's own index with this one, which then cannot be dropped again.")
	}
}

// describeIndex adds what happens to each node.
func describeIndex(out *steps.Move, s *model.Snapshot, o *Order) {
	out.Lost = append(out.Lost, alter.OldTransactions(s.Members().Nodes...)...)
	describeDrain(out, s, o)
	out.Will = append(out.Will,
		"Each node is desynced, and runs "+model.Printable(o.Index.SQL(), 1000)+" on its own (RSU).",
		"Make no other change to this table until all nodes are done.")
}

// describeReplicas adds how a change node by node reaches asynchronous replicas.
func (v *View) describeReplicas(out *steps.Move, s *model.Snapshot) {
	switch {
	case v.repeats(s):
		out.Will = append(out.Will, "Then it is repeated for "+v.copies.Stragglers()+". "+alter.FailsCommits)
	case alter.HasReplicas(s), slices.ContainsFunc(s.Members().Nodes, alter.Logs):
		out.Lost = append(out.Lost, missesReplicas)
	}
}
