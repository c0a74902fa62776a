package recovery

import (
	"slices"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/actions/traffic"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
)

// Whether a node is closed is read from its server and from the balancers, because whoever closed it may have worked
// on another machine. They do not tell who that was, or why, so a person confirms each reopening.

// isClosed reports whether a setting of the server, or an order at a balancer, keeps writers from a node.
func (n *node) isClosed(s *model.Snapshot) bool {
	return judge.Closed(n.Node) || traffic.KeepsWritersOut(s, n.ID)
}

func (n *node) isDesyncedByHand() bool { return model.ParseFlag(n.Setting("wsrep_desync")) == model.On }

// allKept reports whether the side that is kept is Primary, and something is true of all its nodes that are.
func (ms members) allKept(is func(*node) bool) bool {
	isException := func(n *node) bool { return !n.fate.GivenUp && !is(n) }
	return ms.keptSideServes() && !slices.ContainsFunc(ms.inState(inPrimary), isException)
}

func (ms members) keptSideIsClosed(s *model.Snapshot) bool {
	return ms.allKept(func(n *node) bool { return n.isClosed(s) })
}

// reopens reports whether the recovery proposes to open a node, whoever has closed it. While other nodes serve and no
// side has been given up, a closed node without a hold is taken for somebody's maintenance.
func (l *balancing) reopens(n *node) bool {
	if l.declared(leaveWords(n)) || (!n.isClosed(l.snapshot) && !n.isDesyncedByHand()) {
		return false
	}
	return l.choseSide || n.Hold != "" || len(l.losers()) > 0 || l.keptSideIsClosed(l.snapshot)
}

func leaveWords(n *node) string { return "leave " + n.Name + " closed" }

// askToLeaveClosed lets a recovery go on without a node that a person has drained on purpose.
func askToLeaveClosed(n *node) *steps.Move {
	words := leaveWords(n)
	return &steps.Move{
		Kind: steps.Ask, Code: "leave-closed", Node: n.ID, Title: "Leave " + n.Name + " closed",
		Means: "The recovery goes on, and " + n.Name + " stays as it is until somebody undrains it.",
		Question: &steps.Question{
			Need: steps.NeedWords, Words: words, Answers: []string{words}, Text: "go on without it",
			Risk: n.Name + " may get no clients, and cannot take over from another node.",
		},
	}
}

// writers returns the members that would take a write. No write is tried, because it would change the application's
// data. A cluster that is a replica is read-only on purpose, so it only has to take reads.
func (w *world) writers() []*node {
	ruling, role := judge.Of(w.Snapshot), model.PoolWrites
	if slices.ContainsFunc(w.members, func(n *node) bool { return len(n.Links()) > 0 }) {
		role = model.PoolReads
	}
	return w.where(func(n *node) bool {
		return n.state == inPrimary && ruling.Passes(n.ID, role) && !n.isClosed(w.Snapshot)
	})
}

// awaitWriter keeps a recovery from ending while no node would take a write.
func (w *world) awaitWriter() *steps.Move {
	if len(w.writers()) > 0 {
		return nil
	}
	m := &steps.Move{
		Kind: steps.Watch, Code: "no-writer", Title: "The cluster is up, but no node takes writes",
		Means: "Unless that is intended, undrain a node or make it writable. The recovery then ends by itself.",
	}
	ruling := judge.Of(w.Snapshot)
	for _, n := range w.inState(inPrimary) {
		why := ruling.Reason(n.ID, model.PoolWrites).String()
		if traffic.KeepsWritersOut(w.Snapshot, n.ID) {
			why += ", and out at a load balancer"
		}
		m.Found = append(m.Found, row(n.Name, "writes", why))
	}
	return m
}

// stillClosed names the members that the recovery leaves closed.
func (w *world) stillClosed() (notes []string) {
	for _, n := range w.inState(inPrimary) {
		if n.isClosed(w.Snapshot) {
			notes = append(notes, n.Name+" is closed to clients. Undrain it, unless somebody is working on it.")
		}
	}
	return notes
}

// placesOut returns where a node is to be returned at the balancers.
func (l *balancing) placesOut(n *node) []actions.Place {
	if l.reopens(n) {
		return append(traffic.HeldOut(l.snapshot, n.ID), l.taken(n)...)
	}
	return l.taken(n)
}
