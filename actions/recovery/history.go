package recovery

import (
	"fmt"
	"slices"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/recovery/decide"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/hostnotes"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model/history"
)

// A node that is declared lost may be ahead, and its host may start it at any time. If the cluster has kept its history,
// it then joins by IST with its own rows. So the cluster gets a new history, at the price of an SST for every other node.

// lostAhead returns the nodes that were declared lost, and are not known to be at or behind a position.
func (ms members) lostAhead(at history.Position) []*node {
	return slices.DeleteFunc(slices.Clone(ms), func(n *node) bool {
		p := n.position
		return !n.dead || (p.Exact() && p.UUID == at.UUID && p.Seqno <= at.Seqno)
	})
}

// withNewHistory returns the bootstrap that keeps lost nodes out. plain keeps the history: it stays on offer, and is
// returned where no new history can be started.
func (cr *crash) withNewHistory(best candidate, plain *steps.Move) *steps.Move {
	lost := slices.DeleteFunc(cr.lostAhead(best.Position), func(n *node) bool {
		p := n.position
		return p.Exact() && p.UUID != best.UUID // it gets an SST in any case
	})
	if len(lost) == 0 || best.torn || plain.Kind != steps.Act {
		return plain
	}
	m := steps.Move{
		Title: "Bootstrap the cluster from " + best.Name + ", with a new history", Found: plain.Found,
		Means: fmt.Sprintf("%s is at seqno %d, the highest that could be read. %s", best.Name, best.Seqno, whyNewHistory(lost)),
		Lost:  plain.Lost, GivesUp: plain.GivesUp,
	}
	rest := slices.DeleteFunc(cr.inState(isStopped), func(n *node) bool { return n == best.node })
	if len(rest) > 0 {
		m.Will = append(m.Will, priceOfSST(best.node, rest))
	}
	m.Will = append(m.Will, best.Name+" keeps all its rows, and takes writes. Seqnos start again from 0.")
	anew := cr.act(steps.Order{Node: best.ID, Action: opBootstrapAnew}, m)
	if anew.Kind != steps.Act {
		plain.Will = append(plain.Will, humanize.Join("A new history would keep "+names(lost)+" out, "+
			"but none can be started.", anew.Means))
		return plain
	}
	if len(rest) > 0 {
		plain.Title = "Bootstrap from " + best.Name + " with the old history: faster, but " + mustStayAway(lost)
		plain.Means = riskOfOldHistory(lost) + " " + names(rest) + " may rejoin by IST. " + plain.Means
		anew.Instead = plain
	}
	return anew
}

func whyNewHistory(lost []*node) string {
	return riskOfOldHistory(lost) + " A new history (state UUID) prevents that: every node then needs a full copy (SST) to join."
}

func riskOfOldHistory(lost []*node) string {
	return names(lost) + " may have newer rows, and could later join and serve different rows than the others."
}

func mustStayAway(lost []*node) string { return names(lost) + " must stay off the network" }

// stopForNewHistory turns the step that makes a running node Primary into its stop, if a lost node may be ahead: only a
// bootstrap starts a new history. The node serves no clients, and is stopped only if it is known to start again.
func (w *world) stopForNewHistory(n *node, makePrimary *steps.Move) *steps.Move {
	lost := w.lostAhead(n.lastPosition())
	if len(lost) == 0 || makePrimary.Kind != steps.Act || !w.hasHostAccess() {
		return makePrimary
	}
	if c, ok := service.ManagerCheck(opBootstrapAnew, n.ID, modelNodes(w.members), w.Hosts); ok && c.Verdict != actions.Met {
		return makePrimary
	}
	if n.reading == nil {
		return askRead([]*node{n}, whyNewHistory(lost))
	}
	stop := w.stopWaiting(n, "new-history", "to bootstrap the cluster with a new history", "the most advanced node",
		whyNewHistory(lost)+" A new history requires a restart.")
	if stop.Kind != steps.Act || w.mayBootstrapLater(n, opBootstrapAnew).Verdict != actions.Met {
		return makePrimary
	}
	w.coverStops(stop, n)
	if !stop.Agreed {
		stop.Will = slices.Insert(stop.Will, 0, "No node takes writes until "+n.Name+" has restarted, "+
			"and its buffer pool is then cold. Making it Primary at once takes seconds, but risks rows that differ.")
		makePrimary.Title = "Make " + n.Name + " Primary at once: faster, but " + mustStayAway(lost)
		makePrimary.Means = riskOfOldHistory(lost) + " " + makePrimary.Means
		stop.Instead = makePrimary
	}
	return stop
}

// containedIn returns the positions of the stopped nodes that, by their error logs, have nothing that a founder lacks.
func (w *world) containedIn(founder string) map[string]history.Position {
	all, out := w.candidates(), map[string]history.Position{}
	i := slices.IndexFunc(all, func(c candidate) bool { return c.ID == founder })
	for _, c := range all {
		notAhead := i >= 0 && c.Seqno <= all[i].Seqno
		if notAhead && c.ID != founder && w.isEarlierPoint(c, all[i]) {
			out[c.ID] = c.Position
		}
	}
	return out
}

// isEarlierPoint reports whether nothing but Galera has made a node's data, from the write-sets of the founder.
func (w *world) isEarlierPoint(c, founder candidate) bool {
	if decide.Lineage(memberOf(w, c.node), memberOf(w, founder.node)) != history.Shared {
		return false
	}
	bothSound := c.Flaws == nil && founder.Flaws == nil
	return bothSound && c.whyRestored() == "" && !c.log.Unreplicated
}

// announceNote says so if a move gives nodes up, which is then written to the hosts.
func (w *world) announceNote(m *steps.Move) {
	givesUp := asksForSide(m) || (m.Kind == steps.Act && len(w.givenUpBy(*m.Order)) > 0)
	if givesUp && w.hasHostAccess() && host.TakesNotes(w.Hosts.Transport) {
		m.Will = append(m.Will, hostnotes.File+" on the hosts tells colleagues which nodes are given up.")
	}
}
