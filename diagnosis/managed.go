package diagnosis

import (
	"slices"

	"github.com/galeratop/galeratop/internal/judge"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/playbook"
)

// The rules advise as if people started the servers. Where a manager does, their advice is adapted here.

// cure is what a rule's advice does to servers.
type cure int

const (
	cureNone      cure = iota
	cureStart          // starts one
	cureRestart        // may stop and start one
	cureOther          // stops some, where a restart would do harm
	cureBootstrap      // makes a Primary Component
	cureRebuild        // replaces the data of some
)

func cureOf(f *model.Finding) cure {
	switch f.Rule {
	case "no-primary", "primary-unknown", "nobody-answers":
		if f.Level < model.LevelCritical {
			return cureNone // the servers run, and refuse the login
		}
		return cureBootstrap
	case "split-brain", "founded-alone", "nameless", "apart", "evicted", "unreplicated":
		return cureRebuild
	case "silent", "last-survivor", "no-crash-survived", "lone-founder":
		return cureStart
	case "disconnected", "join-fails", "donor-stuck", "joiner-stuck", "certification-hung", "zombie", "turns-away", "memory-limit",
		"flow-control-unseen", "name-shared", "partial-log":
		return cureRestart
	case "founded-anew", "flapping", "certificate-expired":
		return cureOther
	}
	return cureNone
}

// throughManager returns a finding, whose sentences are drafts, with the advice that holds for its nodes' manager.
func throughManager(f model.Finding, s *model.Snapshot) model.Finding {
	n := managedNodeOf(&f, s)
	if n == nil {
		return f
	}
	if playbook.React(n.Manager, f.Action).Refuses {
		f.Action = ""
	}
	who := n.Manager.Kind.Name()
	only := "Start and stop servers only through " + who + ", also in the steps below. "
	switch c := cureOf(&f); {
	case c == cureNone:
	case c == cureStart && !slices.ContainsFunc(s.Nodes, (*model.Node).Absent) && f.Kind == model.KindForecast:
		// All are there, and the advice is about weights.
	case c == cureBootstrap:
		f.Do = withoutPrimary(n, s)
	case c == cureRebuild:
		f.Do = []string{
			"Decide whose data is kept. Stop the application's writes to all other nodes, and save what only those have.",
			"They must come back BY SST ONLY, and through " + who + ". Do not just restart them: an IST keeps rows that differ.",
			"galeratop recover compares the sides, and gives the commands for that.",
		}
	case c == cureOther, n.Exit != nil, s.Divergence(n.ID) != nil, c == cureStart && n.Up():
		f.Do = slices.Concat([]string{only + "galeratop recover gives the commands."}, f.Do)
	case c == cureRestart && f.Rivals != nil: // a guess gets no command for a restart
	case c == cureStart:
		f.Do = withStart(f.Do, n, only)
	default:
		f.Do = slices.Concat([]string{only + "If one restarts " + n.Name + ": " + playbook.Line(playbook.Restart, n)}, f.Do)
	}
	return f
}

// withStart adds how a node is started. Kubernetes does that by itself, so for a pod the cure stays first.
func withStart(do []string, n *model.Node, only string) []string {
	line := playbook.Line(playbook.Start, n)
	switch {
	case n.Pod == nil:
		return slices.Concat([]string{only + "To start " + n.Name + ": " + line}, do)
	case n.Pod.Refused != "":
		return append(slices.Clone(do), "To start "+n.Name+": "+line)
	}
	return append(slices.Clone(do), "If it does not come back, see why: "+line)
}

// withoutPrimary is the advice for a cluster that only its manager may bring back.
func withoutPrimary(n *model.Node, s *model.Snapshot) []string {
	m := n.Manager
	handsOff := "Start, bootstrap and edit nothing by hand beside " + m.Kind.Name() + ": that makes two clusters. " + playbook.Election(m)
	look := "See what it is doing: " + playbook.Line(playbook.Look, n)
	const compare = "galeratop recover compares the nodes, says whether the right one is taken, and gives the commands to force it."
	if pod, o := judge.BlockedPod(s); pod != nil {
		first := "Mend " + pod.Name + " first: " + m.Kind.Name() + " needs every pod to recover the cluster. " + judge.PodCure(pod, o)
		return append(withStart([]string{first}, pod, ""), handsOff, compare)
	}
	switch m.Activity {
	case model.ManagerWaiting, model.ManagerRecovering:
		return []string{"Wait: " + m.Doing + ".", handsOff, compare}
	case model.ManagerSuspended, model.ManagerStopped:
		return []string{m.Doing + ". Ask who did that. To give control back: " + playbook.Line(playbook.Resume, n), handsOff, compare}
	case model.ManagerStuck:
		return []string{m.Doing + ".", handsOff, look, compare}
	}
	const network = "Check the network between the nodes, and from here to them: servers that still run regroup by themselves."
	return []string{network, handsOff, look, compare}
}

// managedNodeOf returns the node that a finding is about if it has such a manager, and else the first of its nodes that has.
func managedNodeOf(f *model.Finding, s *model.Snapshot) *model.Node {
	if n := s.Node(f.About); n != nil && playbook.Applies(n.Manager) {
		return n
	}
	for _, id := range f.Nodes {
		if n := s.Node(id); n != nil && playbook.Applies(n.Manager) {
			return n
		}
	}
	return nil
}
