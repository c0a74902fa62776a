package nodes

import (
	"cmp"
	"context"
	"slices"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

// verify polls for the effect of a step until it is seen, the timeout expires, or the run is cancelled. Settings are
// reread from the server; everything else comes from snapshots.
func verify(ctx context.Context, r *actions.Run, steps []int) {
	subject := r.Plan.Subject.(*nodeSubject)
	patience := cmp.Or(subject.row.verifyTimeout, r.Runner.Options.VerifyTimeout)
	r.Watch(steps, patience, func(i int) (actions.Stage, string) { return verifyTarget(ctx, r, subject, r.Plan.Steps[i].Target) })
}

// verifyTarget checks once for the effect of one statement.
func verifyTarget(ctx context.Context, r *actions.Run, subject *nodeSubject, target int) (actions.Stage, string) {
	t := &subject.targets[target]
	s := galera.ClusterOf(r.Runner.Latest(), subject.node)
	row, c := subject.row, &Case{
		Snapshot: s, node: s.Node(subject.node), value: subject.value, before: subject.before, sentAt: subject.sentAt, answeredAt: subject.answeredAt,
	}
	if c.node == nil || c.node.Sample == nil {
		return actions.Verifying, "The node is no longer known."
	}
	if c.sentTo = s.Node(t.node); c.sentTo == nil {
		return actions.Verifying, "The node that runs this step is no longer known."
	}
	if c.serverDied() && row.id != "stop" {
		return actions.Wrong, "The server of " + c.sentTo.Name + " has ended, and its port is closed. " +
			"Its error log says why."
	}
	if t.spec.checkEffect != nil {
		now, err := rereadCase(ctx, r, subject)
		if err != nil {
			return actions.Verifying, humanize.Join("The effect cannot be checked.", err.Error())
		}
		return t.spec.checkEffect(now.Case)
	}
	if t.spec.isCommand {
		return row.checkEffect(c)
	}
	fresh, err := r.Reread(ctx, c.node)
	if err != nil {
		return actions.Verifying, humanize.Join("The effect cannot be checked.", err.Error())
	}
	c.replaceNode(fresh)
	name := t.spec.setting.name(fresh)
	now, ok := t.spec.setting.value(fresh)
	switch {
	case !ok:
		return actions.Verifying, name + " cannot be read."
	case !equal(now, t.to):
		return actions.Verifying, name + " is still " + now + "."
	}
	subject.remember(fresh)
	if row.checkEffect == nil || t.spec.compute != nil { // the action's real effect comes with a later step
		return actions.Done, name + " is " + now + ", and was " + t.was + "."
	}
	return row.checkEffect(c)
}

// serverDied reports whether the server that was sent a statement has closed its port since.
func (c *Case) serverDied() bool {
	f := c.sentTo.Failure
	return f != nil && f.Kind == model.FailRefused && c.At.After(c.sentAt)
}

// remember caches a reread node.
func (t *nodeSubject) remember(n *model.Node) {
	if t.readBack == nil {
		t.readBack = make(map[string]*model.Node)
	}
	t.readBack[n.ID] = n
}

// withReadBack returns the snapshot, updated with the settings that were read back since.
func (t *nodeSubject) withReadBack(s *model.Snapshot) *model.Snapshot {
	now := s
	for i, n := range s.Nodes {
		known := t.readBack[n.ID]
		if known == nil || n.Sample == nil || n.Sample.Slow.Variables == nil || !n.Sample.Slow.Variables.At.Before(known.Sample.Slow.Variables.At) {
			continue
		}
		if now == s {
			fresh := *s
			fresh.Nodes = slices.Clone(s.Nodes)
			now = &fresh
		}
		node, sample := *n, *n.Sample
		sample.Slow.Variables, node.Sample = known.Sample.Slow.Variables, &sample
		if sample.At.Before(known.Sample.At) {
			sample.At, sample.Status = known.Sample.At, known.Sample.Status
		}
		now.Nodes[i] = &node
	}
	if now != s {
		galera.Complete(now)
	}
	return now
}

// replaceNode swaps in a newer sample of the node.
func (c *Case) replaceNode(fresh *model.Node) {
	s := *c.Snapshot
	s.Nodes = slices.Clone(s.Nodes)
	for i, n := range s.Nodes {
		if n.ID == fresh.ID {
			s.Nodes[i] = fresh
		}
	}
	galera.Complete(&s)
	c.Snapshot, c.node = &s, fresh
}
