package nodes

import (
	"context"
	"slices"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/traffic"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model/galera"
)

const notRun = "The step was not run."

// execute runs one step. It first rereads everything that the step depends on and checks the plan against that.
func execute(ctx context.Context, r *actions.Run, step int) actions.Outcome {
	st := &r.Plan.Steps[step]
	subject := r.Plan.Subject.(*nodeSubject)
	if st.Balancer != "" {
		return executeAtBalancer(ctx, r, step)
	}
	c, refused := recheck(ctx, r, step)
	if refused != nil {
		return *refused
	}
	l, err := r.Link(ctx, c.Node(st.Node))
	if err != nil {
		return actions.Outcome{Stage: actions.Wrong, Text: humanize.Join(notRun, err.Error())}
	}
	if st.Target < 0 {
		return l.Prepare(ctx, st.Text)
	}
	if subject.row.run != nil {
		return subject.row.run(ctx, r, c.Case, l)
	}
	subject.sentAt = r.Runner.Options.Clock()
	limit := max(subject.row.statementTimeout, actions.ApplyTimeout)
	defer func() { subject.answeredAt = r.Runner.Options.Clock() }()
	if all := subject.targets[st.Target].script; len(all) > 0 {
		return l.Script(ctx, limit, all)
	}
	out := l.Apply(ctx, limit, st.Text)
	if t := &subject.targets[st.Target]; t.spec.isSignal && out.Stage == actions.Verifying && !subject.drain.urgent {
		return keepLastNode(ctx, r, l, t, out)
	}
	return out
}

// recheck rereads the case and plans the remaining steps against it. It returns an outcome if they must not run.
func recheck(ctx context.Context, r *actions.Run, step int) (*rowCase, *actions.Outcome) {
	subject := r.Plan.Subject.(*nodeSubject)
	c, err := rereadCase(ctx, r, subject)
	if err != nil {
		return nil, &actions.Outcome{Stage: actions.Stopped, Text: humanize.Join(notRun,
			"The node cannot be read again.", err.Error())}
	}
	if subject.row.rereadLogs {
		c.log = readLogStart(ctx, r, c.Case)
	}
	if p := c.plan(r.Runner.Options.Session, subject, r.Plan, step); p.Refusal() != "" {
		return nil, &actions.Outcome{Stage: actions.Stopped, Code: p.RefusalCode(), Text: humanize.Join(notRun,
			p.Refusal())}
	}
	return c, nil
}

// rereadCase returns the case with fresh samples of the node and of those that receive statements, or of all nodes.
func rereadCase(ctx context.Context, r *actions.Run, subject *nodeSubject) (*rowCase, error) {
	managers := readManagers(ctx, r, subject) // first, so that the samples are the newest
	now := *r.Runner.Latest()
	now.Nodes = actions.WithManagers(now.Nodes, managers)
	failed := make([]error, len(now.Nodes))
	var all safe.Group
	for i, n := range now.Nodes {
		switch {
		case n.Up() && (subject.row.rereadAll || subject.needs(n.ID) || n.ID == subject.node):
			all.Go(func() { now.Nodes[i], failed[i] = r.RereadOrStale(ctx, n) })
		case !n.Up() && subject.row.rereadMembers:
			all.Go(func() { now.Nodes[i] = r.Probe(ctx, n) })
		}
	}
	all.Wait()
	if subject.row.atBalancers != nil {
		now.Balancers = traffic.Reread(ctx, r.Runner, now.Balancers)
	}
	for i, err := range failed {
		if err != nil && subject.needs(now.Nodes[i].ID) {
			return nil, err
		}
	}
	now.At = r.Runner.Options.Clock()
	galera.Complete(&now)
	here := galera.ClusterOf(&now, subject.node)
	c := &Case{
		Snapshot: here, node: here.Node(subject.node), value: subject.value,
		before: subject.before, final: true, sentAt: subject.sentAt, answeredAt: subject.answeredAt, declared: r.Plan.Declared, readings: rereadHosts(ctx, r, now.Nodes, subject.readings),
	}
	if subject.row.rereadMembers && c.node != nil && c.node.Up() {
		c.members = readLastMembers(ctx, r, c.node)
	}
	return &rowCase{c, subject.row}, nil
}

// needs reports whether a statement of the plan goes to the node.
func (t *nodeSubject) needs(node string) bool {
	return slices.ContainsFunc(t.targets, func(t nodeTarget) bool { return t.node == node && t.balancer == nil })
}
