package nodes

import (
	"context"
	"slices"
	"sync"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/galera"
)

// execute runs one step. It first rereads everything that the step depends on and checks the plan against that.
func execute(ctx context.Context, r *actions.Run, step int) actions.Outcome {
	st := &r.Plan.Steps[step]
	subject := r.Plan.Subject.(*nodeSubject)
	c, err := present(ctx, r, subject)
	if err != nil {
		return actions.Outcome{Stage: actions.Stopped, Text: "not run: it cannot be read again: " + err.Error()}
	}
	if subject.row.logs {
		c.log = readLogStart(ctx, r, c.Case)
	}
	if p := c.plan(r.Runner.Options.Session, subject, r.Plan, step); p.Refuse() != "" {
		return actions.Outcome{Stage: actions.Stopped, Code: p.RefusalCode(), Text: "not run: " + p.Refuse()}
	}
	l, err := r.Link(ctx, c.Node(st.Node))
	if err != nil {
		return actions.Outcome{Stage: actions.Wrong, Text: "not run: " + err.Error()}
	}
	if st.Target < 0 {
		return l.Ready(ctx, st.Text)
	}
	subject.asked = r.Runner.Options.Clock()
	limit := max(subject.row.limit, actions.OrderLimit)
	defer func() { subject.ended = r.Runner.Options.Clock() }()
	if all := subject.targets[st.Target].all; len(all) > 0 {
		return l.Script(ctx, limit, all)
	}
	return l.Order(ctx, limit, st.Text)
}

// rereadCase returns the case with fresh samples of the node and of those that receive statements, or of all nodes.
func present(ctx context.Context, r *actions.Run, subject *nodeSubject) (*rowCase, error) {
	now := *r.Runner.Latest()
	now.Nodes = slices.Clone(now.Nodes)
	failed := make([]error, len(now.Nodes))
	var all sync.WaitGroup
	for i, n := range now.Nodes {
		switch {
		case n.Up() && (subject.row.everywhere || subject.needs(n.ID) || n.ID == subject.node):
			all.Go(func() { now.Nodes[i], failed[i] = r.RereadOrSilent(ctx, n) })
		case !n.Up() && subject.row.members:
			all.Go(func() { now.Nodes[i] = r.Knock(ctx, n) })
		}
	}
	all.Wait()
	for i, err := range failed {
		if err != nil && subject.needs(now.Nodes[i].ID) {
			return nil, err
		}
	}
	now.At = r.Runner.Options.Clock()
	galera.Complete(&now)
	here := galera.Around(&now, subject.node)
	c := &Case{
		Snapshot: here, node: here.Node(subject.node), value: subject.value,
		before: subject.before, final: true, asked: subject.asked, ended: subject.ended, declared: r.Plan.Declared, told: askHosts(ctx, r, now.Nodes, subject.told),
	}
	if subject.row.members && c.node != nil && c.node.Up() {
		c.members = readLastMembers(ctx, r, c.node)
	}
	return &rowCase{c, subject.row}, nil
}

// needs reports whether a statement of the plan goes to the node.
func (t *nodeSubject) needs(node string) bool {
	return slices.ContainsFunc(t.targets, func(t nodeTarget) bool { return t.node == node })
}
