package service

import (
	"cmp"
	"context"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/operations"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

// HoldAtOnce holds a node whether or not its server runs. It touches neither that nor its data, so it runs beside other
// steps, and does without the seconds that it takes to read a host.
const HoldAtOnce = "hold-at-once"

func init() {
	replan := func(_ *model.Snapshot, _ actions.Session, p *actions.Plan, _ int) *actions.Plan { return new(*p) }
	actions.Register(&actions.Action{ID: HoldAtOnce, Concurrent: true, Replan: replan, Execute: holdAtOnce})
}

// PlanHoldAtOnce returns the plan for a node whose flavour is known, by its server or by a reading. r may be nil.
func PlanHoldAtOnce(s *model.Snapshot, session actions.Session, n *model.Node, r *inventory.Reading) *actions.Plan {
	p := &actions.Plan{
		Action: HoldAtOnce, Title: "Hold " + n.Name, Cluster: cmp.Or(session.Cluster, s.Cluster), Tick: s.Tick,
		Session: session, Level: session.Raise(actions.LevelNode), Word: actions.ConfirmName(s, n), Host: n.ID,
		Steps:   []actions.Step{{Node: n.ID, Name: n.Name, Text: "write " + host.HoldName + ".conf"}},
		Subject: holdTarget{n, r}, Verify: "systemd is asked whether it would start the server.",
	}
	managed := actions.WithManagers([]*model.Node{n}, func(string) *inventory.Reading { return r })
	if found, ok := ManagerCheck(Hold, n.ID, managed, nil); ok {
		p.Add(found)
	}
	return p
}

type holdTarget struct {
	node    *model.Node
	reading *inventory.Reading
}

func holdAtOnce(ctx context.Context, r *actions.Run, _ int) actions.Outcome {
	target, hosts := r.Plan.Subject.(holdTarget), r.Runner.Hosts()
	name, facts := hosts.Of(target.node)
	if target.reading != nil {
		facts.Flavour = cmp.Or(facts.Flavour, target.reading.Flavour)
	}
	var done []operations.StepResult
	service, err := operations.Detect(ctx, hosts.Transport, name, facts.Flavour, hosts.Custom)
	if err == nil {
		done, err = service.Do(ctx, hosts.Transport, name, operations.Hold, facts, func(string) {})
	}
	out := actions.Outcome{Stage: actions.Done, Text: target.node.Name + " is held."}
	for _, step := range done {
		out.Ran = append(out.Ran, step.Line)
	}
	if err != nil {
		out.Stage, out.Text = actions.Wrong, humanize.Join(target.node.Name+" is not held.", err.Error())
	}
	return out
}

// HasUnit reports whether systemd starts a server whose flavour is known. Without that, a hold is not worth trying.
func HasUnit(ctx context.Context, hosts *inventory.Hosts, n *model.Node) bool {
	name, facts := hosts.Of(n)
	service, err := operations.Detect(ctx, hosts.Transport, name, facts.Flavour, hosts.Custom)
	return err == nil && service.HoldFile() != ""
}
