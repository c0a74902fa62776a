package recovery

import (
	"context"
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/nodes"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/model"
)

// How long somebody who leaves waits for the holds that are being placed, and then for new samples. Those take under a
// second, but the variables are read only every five.
const (
	holdPatience   = 5 * time.Second
	samplePatience = 6 * time.Second
)

// leftKind is a way in which a member is left.
type leftKind int

const (
	leftHeld leftKind = iota
	leftMaybeHeld
	leftSilent
	leftUnsynced
	leftClosed
	leftServing // although it is given up
)

// leftFact is one thing to say of a member to somebody who leaves.
type leftFact struct {
	node *model.Node
	kind leftKind
	file string // of its hold, if that is known
}

func (f leftFact) String() string {
	switch name := f.node.Name; f.kind {
	case leftHeld:
		if f.file == "" {
			return name + " is held. Only recover starts it; check says how to lift the hold."
		}
		return name + " is held. Only recover starts it, until you remove " + f.file + " on its host."
	case leftMaybeHeld:
		return name + " may not be held yet. Keep Puppet and reboots from starting it."
	case leftSilent:
		return name + " is stopped, or does not answer."
	case leftUnsynced:
		return name + " is " + nodes.StateText(f.node) + "."
	case leftClosed:
		return name + " rejects clients."
	default:
		return name + " is given up, but still takes clients. What they write there will be lost."
	}
}

// Standing says which members are out of service; see steps.Leaver. It offers no undo: a recovery stops and drains only
// nodes that must not have clients, so the one way back is to go on.
func (a *Assistant) Standing(ctx context.Context) *steps.Move {
	m := &steps.Move{Kind: steps.Done}
	for _, fact := range a.leftFacts(context.WithoutCancel(ctx)) {
		m.Left = append(m.Left, fact.String())
	}
	m.Left = append(m.Left, a.StillOut()...) //nolint:contextcheck // it has its own limit, and runs after Ctrl-C
	return m
}

func (a *Assistant) leftFacts(ctx context.Context) (all []leftFact) {
	waiting, cancel := context.WithTimeout(ctx, holdPatience)
	defer cancel()
	unfinished := a.awaitHolds(waiting)
	s := a.awaitSamples(ctx)
	a.mutex.Lock()
	defer a.mutex.Unlock()
	heldHere := choicesOf(a.entries).heldAtOnce
	for _, n := range s.Members().Nodes {
		if n.Defunct() {
			continue
		}
		file := holdFileOf(n, a.readings[n.ID])
		mayBeDue := heldHere[n.ID] || s.GivenUp(n.ID)
		isPending := file == "" && mayBeDue && slices.Contains(unfinished, n.ID)
		isHeld := !isPending && (file != "" || heldHere[n.ID])
		if isPending {
			all = append(all, leftFact{node: n, kind: leftMaybeHeld})
		}
		if isHeld {
			all = append(all, leftFact{n, leftHeld, file})
		}
		// A hold ends no server, so of one that runs there is more to say.
		if kind, isOut := serviceLeft(s, n); isOut && (n.Up() || !isHeld) {
			all = append(all, leftFact{node: n, kind: kind})
		}
	}
	return all
}

// holdFileOf prefers the reading, which may be nil. The snapshot still has a hold for seconds after a step lifts it.
func holdFileOf(n *model.Node, r *inventory.Reading) string {
	switch {
	case r == nil:
		return n.Hold
	case r.Err != nil:
		return ""
	}
	return r.State.Hold
}

func serviceLeft(s *model.Snapshot, n *model.Node) (kind leftKind, isOut bool) {
	switch {
	case !n.Up():
		return leftSilent, true
	case n.Status().Ready == model.Off:
		return leftUnsynced, true
	case actions.RejectsQueries(n):
		return leftClosed, true
	case s.GivenUp(n.ID): // a donor takes clients too
		return leftServing, true
	}
	return leftUnsynced, !n.Synced()
}

// awaitSamples returns a snapshot that shows the effects of all steps so far, or else the latest.
func (a *Assistant) awaitSamples(ctx context.Context) *model.Snapshot {
	ctx, cancel := context.WithTimeout(ctx, samplePatience)
	defer cancel()
	a.mutex.Lock()
	since, moved := a.now(), map[string]time.Time{}
	for order, at := range choicesOf(a.entries).Tried {
		if movesClients(order) {
			moved[order.Node] = at
		}
	}
	a.mutex.Unlock()
	isBehind := func(n *model.Node) bool {
		if !n.Up() {
			return false
		}
		variables := n.Sample.Slow.Variables
		return !n.Sample.At.After(since) || (variables != nil && variables.At.Before(moved[n.ID]))
	}
	for {
		s, updated := a.Runner.Observed()
		if s.At.After(since) && !slices.ContainsFunc(s.Members().Nodes, isBehind) {
			return s
		}
		select {
		case <-updated:
		case <-ctx.Done():
			return s
		}
	}
}
