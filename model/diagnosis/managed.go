package diagnosis

import (
	"slices"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/diagnosis/step"
	"github.com/galeratop/galeratop/model/judge"
	"github.com/galeratop/galeratop/model/playbook"
)

// The rules advise as if people started the servers. Where a manager does, their advice is adapted here.

// onServers are the effects that concern a manager, the gravest first.
var onServers = []model.Effect{model.EffectRebuild, model.EffectPowerOff, model.EffectStop, model.EffectRestart}

// remedyOf returns what a finding's advice does to servers, and to which.
func remedyOf(f *model.Finding, steps []step.Step) model.Step {
	if remedy := rule.ByID(f.Rule).Remedy; remedy != "" {
		return model.Step{Effect: remedy}
	}
	for _, effect := range onServers {
		if i := slices.IndexFunc(steps, func(s step.Step) bool { return s.Effect == effect }); i >= 0 {
			return steps[i].Step
		}
	}
	return model.Step{}
}

// throughManager returns the steps that hold for the manager of a finding's nodes, and withdraws an action that does
// not.
func throughManager(f *model.Finding, steps []step.Step, s *model.Snapshot) []step.Step {
	remedy := remedyOf(f, steps)
	n := managedNodeOf(s, slices.Concat(remedy.Nodes, []string{f.About}, f.Nodes))
	if n == nil {
		return steps
	}
	if playbook.React(n.Manager, f.Action).Refuses {
		f.Action = ""
	}
	who, effect := n.Manager.Kind.Name(), remedy.Effect
	only := "Start and stop servers only through " + who + ", also in the steps below. "
	switch {
	case leavesServersAlone(f, effect, s):
		return steps
	case effect == model.EffectBootstrap:
		return withoutPrimary(n, s)
	case effect == model.EffectRebuild:
		return step.Harmless(
			"Decide whose data is kept. Stop the application's writes to all other nodes, and save what only those have.",
			"They must rejoin BY SST ONLY, and through "+who+". Do not just restart them: an IST keeps rows that differ.",
			"galeratop recover compares the sides, and gives the commands for that.",
		)
	case n.Exit != nil, s.Divergence(n.ID) != nil:
	case effect == model.EffectStart && !n.Up():
		return withStart(steps, n, only)
	case effect == model.EffectRestart && f.Rivals != nil: // a guess gets no command for a restart
		return steps
	case effect == model.EffectRestart:
		return append(step.Harmless(only+"If one restarts "+n.Name+": "+playbook.Line(playbook.Restart, n)), steps...)
	}
	return append(step.Harmless(only+"galeratop recover gives the commands."), steps...)
}

func leavesServersAlone(f *model.Finding, effect model.Effect, s *model.Snapshot) bool {
	switch effect {
	case model.EffectStart: // all are there, and the advice is about weights
		return f.Kind == model.KindForecast && !slices.ContainsFunc(s.Nodes, (*model.Node).Absent)
	case model.EffectBootstrap: // the servers run
		return f.Level < model.LevelCritical
	default:
		return effect == ""
	}
}

// withStart adds how a node is started. Kubernetes does that by itself, so for a pod the cure stays first.
func withStart(steps []step.Step, n *model.Node, only string) []step.Step {
	line := playbook.Line(playbook.Start, n)
	start := step.Step{Step: model.Step{Effect: model.EffectStart, Nodes: []string{n.ID}}}
	start.Text = "To start " + n.Name + ": " + line
	switch {
	case n.Pod == nil:
		start.Text = only + start.Text
		return append([]step.Step{start}, steps...)
	case n.Pod.Refused != "":
		return append(steps, start)
	}
	return append(steps, step.Step{Text: "If it does not come back, see why: " + line})
}

// withoutPrimary is the advice for a cluster that only its manager may bring back.
func withoutPrimary(n *model.Node, s *model.Snapshot) []step.Step {
	m := n.Manager
	handsOff := "Start, bootstrap and edit nothing by hand beside " + m.Kind.Name() + ": that makes two clusters. " + playbook.Election(m)
	look := "See what it is doing: " + playbook.Line(playbook.Look, n)
	const compare = "galeratop recover compares the nodes, says whether the right one is taken, and gives the commands to force it."
	if pod, o := judge.BlockedPod(s); pod != nil {
		first := "Fix " + pod.Name + " first: " + m.Kind.Name() + " needs every pod to recover the cluster. " +
			judge.PodCure(pod, o)
		return append(withStart([]step.Step{step.OfOutage(s, o, first)}, pod, ""), step.Harmless(handsOff, compare)...)
	}
	switch m.Activity {
	case model.ManagerWaiting, model.ManagerRecovering:
		return step.Harmless("Wait: "+m.Doing+".", handsOff, compare)
	case model.ManagerSuspended, model.ManagerStopped:
		return step.Harmless(m.Doing+". Ask who did that. To give control back: "+playbook.Line(playbook.Resume, n),
			handsOff, compare)
	case model.ManagerStuck:
		return step.Harmless(m.Doing+".", handsOff, look, compare)
	}
	const network = "Check the network between the nodes, and from here to them: servers that still run regroup by themselves."
	return step.Harmless(network, handsOff, look, compare)
}

// managedNodeOf returns the first of these nodes that has such a manager.
func managedNodeOf(s *model.Snapshot, ids []string) *model.Node {
	for _, id := range ids {
		if n := s.Node(id); n != nil && playbook.Applies(n.Manager) {
			return n
		}
	}
	return nil
}
