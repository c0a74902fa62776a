package recovery

import (
	"slices"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
	"github.com/galeratop/galeratop/model/playbook"
)

// podDown handles pods that cannot be read, beside a Primary Component. Mostly no container runs in them: Kubernetes says
// why, and the diagnosis has put that together with the logs.
func podDown(w *world) *steps.Move {
	if len(w.primaries) != 1 {
		return nil
	}
	var wait *steps.Move
	for _, n := range w.inState(unread, unreadable) {
		if n.Pod == nil {
			continue
		}
		// Mending a fault lets the pod join, so first comes what it would lose by that.
		if n.fate.Rebuild != "" && !n.Pod.Gone && playbook.Applies(n.Manager) {
			return newManagers(w).handOver(&steps.Move{Found: rowsOf([]*node{n})}, n, playbook.Rebuild)
		}
		if m := newManagers(w).podFault(n); m != nil {
			return m
		}
		if wait == nil && (n.Pod.Started.IsZero() || n.Pod.Deleted || n.reading == nil || w.At.Sub(n.Pod.Started) < readingTTL) {
			wait = &steps.Move{
				Kind: steps.Watch, Code: "pod-starts", Node: n.ID, Title: "Waiting for Kubernetes to start " + n.Name,
				Found: rowsOf([]*node{n}), Means: "The cluster runs without it. No known problem prevents it from rejoining.",
			}
			if n.Pod.Deleted {
				wait.Will = []string{"If the pod stays Terminating, its Kubernetes node may be lost. " +
					"Power that node off before you force-delete the pod."}
			}
			wait.Offer(playbook.Start, n.Node)
		}
	}
	return wait
}

// podFault returns what check says of a pod that does not come back by itself, or nil.
func (g *managers) podFault(n *node) *steps.Move {
	f, o := findingIn(g.snapshot, "silent", n.ID), n.outage
	if n.Pod == nil || f == nil || !o.Explained() || judge.PassesByItself(o) {
		return nil
	}
	if o.Rivals != nil && !n.Pod.Started.IsZero() { // this start may disprove it
		return nil
	}
	if g.cutShortByManager(n, o) {
		return nil
	}
	m := &steps.Move{
		Kind: steps.Refused, Code: "pod-fails", Node: n.ID, Name: f.Title, Title: "Fix what keeps " + n.Name +
			" from coming back",
		Found: f.Evidence, Means: "Kubernetes keeps retrying, but each attempt fails in the same way.",
		Will: f.Do[:min(len(f.Do), 1)], // the cure
	}
	if o.Cause == model.CauseNotLast {
		m.Lost = []string{
			n.uniqueWrites(g.snapshot.Partings) + " Its position cannot be read. If it is ahead of the cluster, " +
				"they are lost.",
		}
		m.Tell(playbook.Rejoin, n.Node)
	}
	addStart(m, n.Node, o)
	if a := actions.AttemptOf(n.Node, o); mayBeItsData(a) && !n.Pod.Gone {
		m.Lost = []string{n.uniqueWrites(g.snapshot.Partings) + " They are lost only if you delete its volume."}
		m.Offer(playbook.Rebuild, n.Node)
	}
	return m
}

// mendFirst returns the cure for a pod without which the operator's recovery does not go on, or nil.
func (b *ballot) mendFirst() *steps.Move {
	n, o := judge.BlockedPod(b.snapshot)
	if n == nil {
		return b.orderAgain()
	}
	m := &steps.Move{
		Kind: steps.Refused, Code: "pod-fails", Node: n.ID, Title: "Fix " + n.Name + " first: " + o.Meaning,
		Found: append(rowsOf(b.members), row(n.Name, o.File, o.Line)), Will: []string{judge.PodCure(n, o)},
		Means: b.who() + " needs every pod to recover the cluster, so waiting does not help.",
	}
	addStart(m, n, o)
	return m
}

// addStart adds how a pod gets going once its fault is mended.
func addStart(m *steps.Move, n *model.Node, o *model.Outage) {
	if o.Cause == model.CausePodRefused {
		m.Tell(playbook.Start, n)
	}
	m.Offer(playbook.Start, n)
	if judge.KeepsItsFault(n, o) {
		m.Will = append(slices.Clone(m.Will), "When its spec is corrected, delete the pod. "+
			"Kubernetes does not replace a pod that is not ready.")
		m.Offer(playbook.Restart, n)
	}
}

// orderAgain handles a pod whose server has ended after its bootstrap. Once others have joined it, it refuses another.
func (b *ballot) orderAgain() *steps.Move {
	if len(b.inState(nonPrimary)) > 0 {
		return nil // that one had joined, and may be ahead
	}
	for _, n := range b.members {
		o := b.snapshot.OutageOf(n.ID)
		if !n.underOperator() || !n.Manager.Recovering || idle(n.Manager) || !o.Explained() || o.Cause != model.CauseNotLast {
			continue
		}
		m := &steps.Move{
			Kind: steps.Refused, Code: "bootstrap-spent", Node: n.ID, Title: "Have " + b.who() + " bootstrap " + n.Name + " once more",
			Found: append(rowsOf(b.members), row(n.Name, o.File, o.Line)),
			Means: "The server that was bootstrapped has ended, and refuses to start first again. " + b.who() +
				" allows that again only after a timeout, by default of five minutes.",
			Will: []string{
				"Wait that long, or run the command. A restarted operator retries the bootstrap.",
				"Repeat the command only if no server has started after two minutes.",
			},
			Lost: []string{"Whether you wait or not, any writes that another pod has taken since " + n.Name +
				" ended are lost."},
		}
		m.Tell(playbook.Retry, n.Node)
		return m
	}
	return nil
}

// idle reports whether a manager does nothing until somebody lets it.
func idle(m *model.Manager) bool { return m.Suspended || m.Activity == model.ManagerStopped }

// leadWithActivity puts first what the manager is doing, and then whether to wait for it.
func (b *ballot) leadWithActivity(m *steps.Move) {
	manager := b.manager.Manager
	if manager.Activity == "" {
		return
	}
	m.Name = manager.Doing
	works := manager.Activity == model.ManagerRecovering || manager.Activity == model.ManagerWaiting
	needed := func(c steps.ManualCommand) bool { return !c.Optional }
	switch {
	case m.Code == codeUndecided && len(b.unknown) > 0 && works:
		m.Title, m.Question, m.ByHand = "Wait for "+b.who()+": it finds the right pod itself", nil, nil
		m.Will = []string{comparedLater}
	case m.Code == codeUndecided && idle(manager):
		m.Title, m.Question, m.ByHand = "Nothing happens until you give control back to "+b.who(), nil, nil
		m.Will = []string{
			"First ask who has stopped " + b.who() + ", and why.",
			"With control back, it finds the positions, and they are compared here.",
		}
		m.Tell(playbook.Resume, b.manager.Node)
	case m.Code == codeRight && idle(manager) && !slices.ContainsFunc(m.ByHand, needed):
		m.Tell(playbook.Resume, b.manager.Node)
	}
}

// cutShortByManager reports whether a failure may only follow from a manager that stops pods, also donors: it has no
// root cause, and another pod is away or has been restarted since.
func (g *managers) cutShortByManager(n *node, o *model.Outage) bool {
	cause := errorlog.CauseByID(o.Cause)
	recovers := n.Manager != nil && n.Manager.Activity == model.ManagerRecovering
	if !recovers || cause == nil || !cause.Interrupted {
		return false
	}
	return slices.ContainsFunc(g.snapshot.Nodes, func(peer *model.Node) bool {
		restarted := peer.Pod != nil && !o.At.IsZero() && peer.Pod.Started.After(o.At)
		return peer.ID != n.ID && (!peer.Up() || restarted)
	})
}
