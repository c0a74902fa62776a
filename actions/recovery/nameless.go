package recovery

import (
	"fmt"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
)

const namelessMeans = "All members had lost their grastate.dat and regrouped by their last view, with nothing to compare. Each kept its own rows and says Synced. " +
	"Such a cluster works, but no node can join it by IST, and rows that differ stay different."

// nameless handles a group without a history. Once the operator has chosen whose rows to keep and the others are
// stopped, the last member is bootstrapped, which starts a history.
func nameless(w *world) *steps.Move {
	members := w.namelessMembers()
	switch {
	case len(members) == 0 || pastSplit(w) != nil || leftBehind(w) != nil:
		return nil // there may be a better choice
	case len(members) > 1:
		return w.askSide(uncompared(w))
	}
	n := members[0]
	for _, loser := range w.inState(inPrimary) {
		if loser != n {
			return w.stopLoser(loser, steps.Move{Found: w.rows(w.members), Means: namelessMeans})
		}
	}
	m := steps.Move{
		Title: "Stop " + n.Name + ", to bootstrap the cluster from it", Found: w.rows(w.members), Means: namelessMeans,
		Will: []string{"no node takes writes until the cluster is bootstrapped from " + n.Name + ", which is the next step"},
		Lost: []string{"nothing: its data stays where it is"},
	}
	if r := n.reading; r != nil && r.State != nil && r.State.Server.Known() && !r.State.Server.Value.Running {
		return &steps.Move{Kind: steps.Watch, Code: "just-stopped", Node: n.ID, Title: "Waiting until " + n.Name + " is seen to be down", Found: m.Found, Means: namelessMeans}
	}
	if !w.hasHostAccess() {
		return w.byHand("stop-by-hand", m.Title, m.Means, []*node{n}, []steps.ManualCommand{{Node: n.Name, Line: "systemctl stop mariadb", Why: "then bootstrap the cluster from it: galera_new_cluster"}})
	}
	return w.act(steps.Order{Node: n.ID, Action: service.Stop}, m)
}

// namelessMembers returns the members of a group without a history, except those given up.
func (w *world) namelessMembers() []*node {
	members := w.inState(inPrimary)
	if len(w.primaries) != 1 || !slices.ContainsFunc(members, func(n *node) bool { return n.Synced() && n.Status().NoHistory() }) {
		return nil
	}
	return slices.DeleteFunc(members, func(n *node) bool { return slices.Contains(w.Choices.Losers, n.ID) })
}

// uncompared returns the conflict between nodes that are or were in a group without a history.
func uncompared(w *world) *conflict {
	all := w.namelessMembers()
	if len(w.primaries) == 0 {
		for _, c := range w.candidates() {
			if !c.HasHistory() {
				all = append(all, c.node)
			}
		}
	}
	if len(all) < 2 {
		return nil
	}
	c := &conflict{
		code: "uncompared", title: "Whose rows do you keep? Nobody has compared those of " + names(all), means: namelessMeans,
		advice: compareFirst,
		lost:   "rows that only it has",
	}
	for _, n := range all {
		c.sides = append(c.sides, []*node{n})
		if l := w.Logs[n.ID]; l != nil && strings.Trim(l.Started.History, "0-") != "" {
			c.proof = append(c.proof, row(n.Name, "initial position, by its error log", fmt.Sprintf("%s:%d", l.Started.History, l.Started.Seqno)))
		}
	}
	return c
}
