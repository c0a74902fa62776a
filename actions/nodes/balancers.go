package nodes

import (
	"context"
	"slices"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/traffic"
	"github.com/galeratop/galeratop/collector/balancer"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

// drainState is what a drain or an undrain was asked for, and what it decided when it was first planned.
type drainState struct {
	order  traffic.Order
	resets []string       // the variables that a limited undrain may change
	urgent bool           // see rejectsAtOnce
	first  *traffic.Shift // the steps that run
}

// atBalancer stands in for the statement of a step at a balancer.
var atBalancer = &statementSpec{isCommand: true}

// PlanTraffic returns the plan for a drain or an undrain within a procedure.
func PlanTraffic(s *model.Snapshot, session actions.Session, id string, o traffic.Order) *actions.Plan {
	subject := &nodeSubject{row: rowOf(id), node: o.Node, before: s.Node(o.Node), drain: drainState{order: o}}
	// In a split brain, the side was given up and then kept after all, so no restart has opened it.
	if o.Server || (&Case{Snapshot: s}).split() {
		subject.drain.resets = []string{rejectQueries.names[0], pxcMaintMode.names[0], wsrepDesync.names[0]}
	}
	return planRow(s, session, subject)
}

// reversed returns the request that returns only what a drain has taken out.
func (t *nodeSubject) reversed() drainState {
	if t.row.opposite != traffic.Undrain || t.drain.first == nil {
		return drainState{}
	}
	back := drainState{order: traffic.Order{Limited: true, Places: t.drain.first.Sent()}}
	for i := range t.targets {
		back.resets = append(back.resets, t.targets[i].spec.setting.names...)
	}
	return back
}

// planShift works out the balancers' part from the case's snapshot.
func (c *rowCase) planShift(d *drainState) {
	c.drain = d
	if d.first == nil {
		d.order.Node, d.order.GivenUp = c.node.ID, d.order.GivenUp || c.GivenUp(c.node.ID)
		d.urgent = c.isUrgent()
	}
	change := balancer.Drain
	switch {
	case c.row.id == traffic.Undrain:
		change = balancer.Return
	case c.row.id == traffic.DrainKill || d.urgent:
		change = balancer.Cut
	}
	c.shift = traffic.New(c.Snapshot, change, d.order)
	if d.first == nil {
		d.first = c.shift
	}
}

// isUrgent reports whether the node harms its clients. Findings advise a drain for one that has founded a cluster of its own
// or is stuck, and also for lesser troubles at a balancer.
func (c *rowCase) isUrgent() bool {
	advised := slices.ContainsFunc(c.Findings, func(f model.Finding) bool { return f.About == c.node.ID && f.Action == traffic.Drain })
	if c.split() {
		return c.drain.order.GivenUp || advised || c.row.id == traffic.DrainKill
	}
	return c.drain.order.GivenUp || (advised && len(c.Balancers) == 0)
}

func (c *rowCase) describeShift(p *actions.Plan) {
	for _, check := range c.shift.Checks() {
		p.Add(check)
	}
	p.Part, p.Places = c.drain.order.Part, c.drain.first.Planned()
	p.AddEffect(c.shift.Effects()...)
	p.AddRisk(c.shift.Risks()...)
	if len(c.drain.first.Steps) > 0 {
		p.Verify = c.shift.Verification()
	}
}

// withBalancers adds the steps at the balancers to the statements: they are the first to lose a node and the last to get it.
func (c *rowCase) withBalancers(statements []nodeTarget) []nodeTarget {
	if c.shift == nil {
		return statements
	}
	var out []nodeTarget
	for _, st := range c.shift.Steps {
		out = append(out, nodeTarget{spec: atBalancer, node: c.node.ID, balancer: st})
	}
	if c.row.id == traffic.Undrain {
		return append(statements, out...)
	}
	return append(out, statements...)
}

// shiftChanged refuses a plan whose steps at the balancers are no longer the right ones.
func (c *rowCase) shiftChanged(subject *nodeSubject, rest []actions.Step) *actions.Refusal {
	if c.shift == nil || len(rest) == 0 {
		return nil
	}
	next := &subject.targets[rest[0].Target]
	if senders := traffic.Senders(c.Snapshot, c.node.ID); c.final && next.spec.needsNoSender && len(senders) > 0 {
		return actions.NewRefusal("still-sent", "clients of "+humanize.And(senders)+" may still be sent to "+c.node.Name+", and would get errors")
	}
	// Once the run has begun, its own changes show.
	if !c.drain.first.Begun() && subject.sentAt.IsZero() && !slices.Equal(c.shift.Planned(), c.drain.first.Planned()) {
		return actions.NewRefusal(actions.CodeChangedByOther,
			"the balancers have changed since this was chosen, so start over. "+traffic.Whereabouts(c.Snapshot,
				c.node.ID))
	}
	return nil
}

// executeAtBalancer runs a step at a balancer. Only the first has everything reread: while the balancers disagree, two nodes
// take writes.
func executeAtBalancer(ctx context.Context, r *actions.Run, step int) actions.Outcome {
	subject := r.Plan.Subject.(*nodeSubject)
	shift, own := subject.drain.first, subject.targets[r.Plan.Steps[step].Target].balancer
	if own != shift.Steps[0] {
		return shift.Run(ctx, r, step, own)
	}
	n := r.Runner.Latest().Node(subject.node)
	if subject.row.id == traffic.Undrain && n != nil && !slices.Contains(r.Plan.Declared, asItIs(n)) {
		if late := traffic.AwaitCatchUp(ctx, r, n); late != nil {
			return *late
		}
	}
	if _, refused := recheck(ctx, r, step); refused != nil {
		return *refused
	}
	return shift.Run(ctx, r, step, own)
}
