package rolling

import (
	"fmt"
	"slices"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/nodes"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/actions/traffic"
	"github.com/galeratop/galeratop/collector/balancer"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
)

const drain = traffic.Drain

// maxDrains is how often a node is drained before the operator is told that it does not stay out.
const maxDrains = 3

// takeOut returns the move that gets the clients off the current node; nil once it may be stopped.
func (t *progress) takeOut() *Move {
	if t.order.Drain <= 0 {
		return nil
	}
	drained, p := t.drained(), t.planTraffic(drain, traffic.Order{Node: t.node.ID})
	putBack := len(p.Places) > 0 && len(traffic.Senders(t.Snapshot, t.node.ID)) > 0 // as by a reload
	if (drained == nil || putBack) && p.RefusalCode() != actions.CodeNothingToDo {
		recent := slices.DeleteFunc(t.runsOf(t.member, drain), func(r actions.PastRun) bool { return r.Began.Before(t.procedure.At) })
		if len(recent) >= maxDrains {
			why := "something keeps putting it back: " + traffic.Whereabouts(t.Snapshot, t.node.ID)
			if drained == nil && t.lastSent(traffic.Undrain) != nil {
				why = "it was returned several times, since clients had no other node"
			}
			return &Move{Kind: Stopped, Code: traffic.CodePutBack, Node: t.member.Name, Why: why}
		}
		return new(t.actOrAsk(p))
	}
	if !toldServer(drained) {
		return nil // at balancers, the drain itself has waited
	}
	if rest := t.order.Drain - t.Now.Sub(drained.Last); rest > 0 {
		const why = "%s is drained, and its clients have %s left to disconnect"
		return new(t.wait("draining", fmt.Sprintf(why, t.member.Name, humanize.Span(rest))))
	}
	return nil
}

// keepOut takes a stopped node out again where a balancer has forgotten it, or it would get clients before it has caught
// up. That is tried once: nothing here may keep a server from being started.
func (t *progress) keepOut() *Move {
	if m := t.awaitReplies(); m != nil {
		return m
	}
	p := t.planTraffic(drain, traffic.Order{Node: t.node.ID})
	if t.order.Drain <= 0 || t.last.Action == drain || len(p.Places) == 0 || p.Refusal() != "" {
		return nil
	}
	return new(t.act(p))
}

// firstTicks bounds the wait for a node's settings, which a new process reads after its status.
const firstTicks = 10

// awaitReplies waits until each balancer and node has been read once. Before that, no node is known to be able to take over.
func (t *progress) awaitReplies() *Move {
	if slices.ContainsFunc(t.Snapshot.Balancers, func(b model.Balancer) bool { return b.Link == model.LinkConnecting }) {
		return new(t.wait("connecting", "waiting for a first reply from the load balancers"))
	}
	unread := func(n *model.Node) bool { return n.Connecting() || (n.Up() && n.Sample.Slow.Variables == nil) }
	if t.Snapshot.Tick <= firstTicks && slices.ContainsFunc(t.Snapshot.Nodes, unread) {
		return new(t.wait("connecting", "waiting for a first reply from the nodes"))
	}
	return nil
}

// giveBack returns the move that lets clients back on the node that was restarted last; nil if there is nothing to return.
func (t *progress) giveBack() *Move {
	if len(t.done) == 0 || (len(t.left) > 0 && len(t.runsOf(t.member, drain, service.Stop)) > 0) {
		return nil
	}
	member := t.order.Nodes[slices.IndexFunc(t.order.Nodes, func(m Member) bool { return m.Name == t.done[len(t.done)-1].Node })]
	n := member.in(t.Snapshot)
	if n == nil || !n.Synced() {
		return nil // that is waited for anyway
	}
	o := traffic.Order{Node: n.ID, Limited: true, Places: traffic.Taken(t.History, t.procedure.ID, n)}
	p := t.planTraffic(traffic.Undrain, o)
	if len(o.Places) == 0 || p.RefusalCode() == actions.CodeNothingToDo {
		return nil
	}
	m := t.heldUp()
	if m == nil {
		m = new(t.actOrAsk(p))
	}
	m.Node = member.Name
	return m
}

// planTraffic plans a drain or an undrain, with what the operator has declared.
func (t *progress) planTraffic(id string, o traffic.Order) *actions.Plan {
	o.Wait, o.Patient = t.order.Drain, t.order.Index != nil
	return t.declare(nodes.PlanTraffic(t.Snapshot, t.Session, id, o))
}

// declare applies the phrases that the operator has typed to a plan.
func (t *progress) declare(p *actions.Plan) *actions.Plan {
	var words []string
	for _, w := range p.Waivers() {
		if slices.Contains(t.Declared, w.Words) {
			words = append(words, w.Words)
		}
	}
	if len(words) > 0 {
		if declared, err := actions.Declare(t.Snapshot, t.Session, p, words...); err == nil {
			return declared
		}
	}
	return p
}

// actOrAsk is act for a plan whose refusal the operator may override.
func (t *progress) actOrAsk(p *actions.Plan) Move {
	m := t.act(p)
	if asked := p.Waivers(); m.Kind == Wait && len(asked) > 0 {
		m.Code, m.Waiver = p.RefusalCode(), &asked[0]
	}
	return m
}

// drained returns the run that drained the node; nil if there is none or it was undone, as by a restart.
func (t *progress) drained() *actions.PastRun {
	drains := t.runsOf(t.member, drain, traffic.Undrain, resync)
	if len(drains) == 0 {
		return nil
	}
	last := &drains[len(drains)-1]
	if last.Action != drain || last.Stage != actions.Done.String() || t.startedAfter(t.node, last.Last) {
		return nil
	}
	return last
}

// toldServer reports whether a drain, which may be nil, has changed a setting of the server.
func toldServer(r *actions.PastRun) bool {
	return r != nil && slices.ContainsFunc(r.Steps, func(s actions.PastStep) bool { return s.Balancer == "" })
}

// desyncedByDrain reports whether the procedure's own drain explains why a node is not Synced. A restart ends a drain.
func (t *progress) desyncedByDrain(n *model.Node) bool {
	if n != t.node || n.Status().State() != model.StateDonor {
		return false
	}
	holds := func(r actions.PastRun) bool { return toldServer(&r) && !t.startedAfter(n, r.Last) }
	return slices.ContainsFunc(t.runsOf(t.member, drain, desync), holds)
}

// hasJoined reports whether a node is Synced, or would be without the procedure's drain. A node whose turn is repeated
// is drained after a start, and to wait until it is Synced would never end.
func (t *progress) hasJoined(n *model.Node) bool { return n.Synced() || t.desyncedByDrain(n) }

// StillOut says which nodes the restart has taken out at load balancers and not returned.
func (a *Assistant) StillOut() []string {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	if !a.begun {
		return nil
	}
	return traffic.StillOutNow(a.Runner, a.proc.ID)
}

// describeDrain adds to the first question how the clients of each node are moved, and what they lose.
func describeDrain(out *steps.Move, s *model.Snapshot, o *Order) {
	wait := humanize.Span(o.Drain)
	switch {
	case o.Drain <= 0 && o.Index != nil:
		out.Lost = append(out.Lost,
			"No node is drained. Its clients read old data during its turn, and their commits wait.")
		return
	case o.Drain <= 0:
		out.Lost = append(out.Lost,
			"No node is drained. Its clients are disconnected, and new ones fail until health checks notice.")
		return
	case len(s.Balancers) == 0:
		out.Lost = append(out.Lost, "Each node is drained, and its clients get "+wait+" to move. "+
			"A balancer that checks only the port does not notice a drain.")
		return
	}
	names := make([]string, len(s.Balancers))
	for i := range s.Balancers {
		names[i] = s.Balancers[i].Name
	}
	closes := "Then their connections are closed."
	if o.Index != nil {
		closes = "Then their connections are closed, unless slow transactions with changed rows still run."
	}
	out.Lost = append(out.Lost, "Clients get "+wait+" to leave a drained node, and as long to return to it. "+closes)
	out.Will = append(out.Will, "Each node is taken out at "+humanize.And(names)+" until it has caught up. "+
		"A node that was out before stays out.")
	for _, n := range s.Members().Nodes {
		for _, text := range traffic.New(s, balancer.Drain, traffic.Order{Node: n.ID}).Caveats() {
			out.Lost = lists.AppendNew(out.Lost, humanize.Sentence(text))
		}
	}
}

// BalancerCommands lists what the load balancers would be sent for each of the nodes that are still to be restarted.
func (a *Assistant) BalancerCommands(turns []steps.Turn) (out []string) {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	s, o := a.Runner.Latest(), a.order()
	for _, turn := range turns {
		n := Member{turn.Name, turn.Address}.in(s)
		if n == nil || o.Drain <= 0 || turn.State == steps.Finished || turn.State == steps.FinishedAtCost {
			continue
		}
		var back []string
		for _, st := range traffic.New(s, balancer.Drain, traffic.Order{Node: n.ID, Wait: o.Drain}).Steps {
			out = append(out, humanize.Sentence(st.About)+" At "+st.Balancer+": "+st.Text)
			if st.Undo != "" {
				back = append(back, "At "+st.Balancer+", once "+n.Name+" has caught up: "+st.Undo)
			}
		}
		out = append(out, back...)
	}
	return out
}
