package diagnosis

import (
	"slices"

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
		"flow-control-unseen", "name-shared", "founded-anew", "flapping", "certificate-expired", "partial-log":
		return cureRestart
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
	switch cureOf(&f) {
	case cureNone:
	case cureStart:
		if !slices.ContainsFunc(s.Nodes, (*model.Node).Absent) && f.Kind == model.KindForecast {
			break // all are there, and the advice is about weights
		}
		f.Do = slices.Concat(onlyThrough(n, playbook.Start), f.Do)
	case cureRestart:
		f.Do = slices.Concat(onlyThrough(n, playbook.Restart), f.Do)
	case cureBootstrap:
		f.Do = []string{
			"Check the network between the nodes, and from here to them: servers that still run regroup by themselves.",
			"Start, bootstrap and edit nothing by hand beside " + who + ": that makes two clusters. " + playbook.Election(n.Manager),
			"See what it is doing: " + playbook.Line(playbook.Look, n),
			"galeratop recover compares the nodes, says whether the right one is taken, and gives the commands to force it.",
		}
	case cureRebuild:
		f.Do = []string{
			"Decide whose data is kept. Stop the application's writes to all other nodes, and save what only those have.",
			"They must come back BY SST ONLY, and through " + who + ". Do not just restart them: an IST keeps rows that differ.",
			"galeratop recover compares the sides, and gives the commands for that.",
		}
	}
	return f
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

func onlyThrough(n *model.Node, task playbook.Task) []string {
	text := "Start and stop servers only through " + n.Manager.Kind.Name() + ", also in the steps below. "
	if !n.Up() || task == playbook.Restart {
		return []string{text + "For " + n.Name + ": " + playbook.Line(task, n)}
	}
	return []string{text + "galeratop recover gives the commands."}
}
