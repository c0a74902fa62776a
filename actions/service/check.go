package service

import (
	"cmp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/nodes"
	"github.com/galeratop/galeratop/galera"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/phrase"
)

// serverStopped requires proof that no server runs on the node's data.
func serverStopped(c *hostCase) actions.Check {
	text := "the server of " + c.node.Name + " is stopped"
	server := &c.state().Server
	switch {
	case c.node.Up() && c.node.Age <= actions.MaxAge(c.Snapshot):
		return actions.Require(false, text, "it answers at "+c.node.Address).RefusedAs("server-answers")
	case !server.Known():
		return actions.Unproven(text, server.Unknown).RefusedAs("server-unknown")
	case server.Value.Running:
		return actions.Require(false, text, "it is running, as process "+server.Value.PID+": it was started since, or does not answer").RefusedAs("server-running")
	}
	return actions.Require(true, text, "no process is using "+cmp.Or(c.state().DataDir.Value.Path, "its data directory"))
}

// serverRuns requires a process that can be stopped.
func serverRuns(c *hostCase) actions.Check {
	text := "the server of " + c.node.Name + " is running"
	server := &c.state().Server
	switch {
	case !server.Known():
		return actions.Unproven(text, server.Unknown).RefusedAs("server-unknown")
	case !server.Value.Running:
		return actions.Require(false, text, "no process is using "+cmp.Or(c.state().DataDir.Value.Path, "its data directory")+": it is already stopped").RefusedAs("server-stopped")
	}
	return actions.Require(true, text, "as process "+server.Value.PID)
}

// noTransferRuns requires that no script is still writing to the stopped server's data directory.
func noTransferRuns(c *hostCase) actions.Check {
	const text = "no state transfer script is running on its host"
	server := &c.state().Server
	switch {
	case !server.Known():
		return actions.Unproven(text, server.Unknown).RefusedAs("server-unknown")
	case len(server.Value.Scripts) > 0:
		return actions.Unproven(text, phrase.Number(len(server.Value.Scripts), "wsrep_sst_* process", "wsrep_sst_* processes")+", perhaps for another server: "+
			strings.Join(server.Value.Scripts, ", ")).RefusedAs("transfer-script")
	}
	return actions.Require(true, text, "none is in its process table")
}

// doesNotBootstrap requires that a normal start joins the cluster.
func doesNotBootstrap(c *hostCase) actions.Check {
	const text = "a normal start does not bootstrap a new cluster"
	founds := &c.state().Bootstraps
	switch {
	case !founds.Known():
		return actions.Unproven(text, founds.Unknown).RefusedAs("bootstrap-unknown")
	case founds.Value != "":
		return actions.Require(false, text, founds.Value+": "+c.state().Unit.Value.Cure()).RefusedAs("would-bootstrap")
	}
	return actions.Require(true, text, "its option files and its host were checked")
}

// doesNotRestorePrimary requires that the saved view does not make the node Primary on its own.
func doesNotRestorePrimary(c *hostCase) actions.Check {
	const text = "its saved view does not make it Primary on its own"
	if c.state().RestoresPrimary() {
		return actions.Require(false, text, "its gvwstate.dat lists only itself: it would make itself Primary on startup (pc.recovery); clear that first").RefusedAs("restores-primary")
	}
	return actions.Require(true, text, "its gvwstate.dat is gone, or names others")
}

// noLeftovers requires that no stale file makes the next transfer fail.
func noLeftovers(c *hostCase) actions.Check {
	const text = "there are no leftovers of a failed state transfer"
	left := &c.state().Leftovers
	switch {
	case !left.Known():
		return actions.Unproven(text, left.Unknown).RefusedAs("leftovers-unknown")
	case slices.Contains(left.Value, "sst_in_progress"):
		return actions.Require(false, text, "sst_in_progress is in its data directory: the last SST did not finish, and its data is incomplete; clear that first").RefusedAs("sst-unfinished")
	}
	return actions.Require(true, text, "there is no sst_in_progress in its data directory")
}

// primaryExists requires exactly one Primary Component.
func primaryExists(c *hostCase) actions.Check {
	const text = "there is one Primary Component to join"
	all := c.Primaries()
	switch {
	case len(all) == 0:
		return actions.Require(false, text, "no node that answers is in one: the cluster needs a recovery").RefusedAs("no-primary")
	case len(all) > 1:
		return nodes.OnePrimary(c.Case)
	}
	return actions.Require(true, text, c.JoinNames(all[0].Nodes)+" "+phrase.Agree(len(all[0].Nodes), "answers", "answer")+" from it")
}

// donorFree requires a Synced node and no other running transfer.
func donorFree(c *hostCase) actions.Check {
	const text = "a donor is free, and no other transfer is running"
	for i := range c.Transfers {
		t := &c.Transfers[i]
		if t.JoinerID == c.node.ID && t.DonorID == "" {
			continue
		}
		return actions.Require(false, text, cmp.Or(t.Donor, nodes.UnknownNode)+" is serving "+cmp.Or(t.Joiner, nodes.UnknownNode)+": wait for it to finish, or two nodes are out of service at once").RefusedAs("transfer-running")
	}
	free := c.Others((*model.Node).Synced)
	if len(free) == 0 {
		return actions.Require(false, text, "no other node is Synced").RefusedAs("no-donor")
	}
	return actions.Require(true, text, actions.Names(free)+" "+phrase.Agree(len(free), "is", "are")+" Synced")
}

// notDiverged requires that the node has no writes the others never saw. A node that was Primary on its own keeps the
// history UUID, so it would get an IST and report Synced with different rows.
func notDiverged(c *hostCase) actions.Check {
	text := c.node.Name + " took no writes on its own"
	const cure = "it must come back by SST: force one"
	stopped := c.state().Server.Known() && !c.state().Server.Value.Running
	if g := &c.state().Grastate; stopped && g.Known() && (g.Value == nil || !g.Value.HasHistory()) {
		return actions.Require(true, text, "it has no position: an SST replaces all its data")
	}
	if why := c.divergence(); why != "" {
		return actions.Require(false, text, why+"; an IST would silently keep what was written there, "+cure).RefusedAs("diverged")
	}
	head := c.mostAdvanced()
	if head == nil {
		return actions.Unproven(text, "no Primary node reports its position").RefusedAs("seqno-unknown")
	}
	found := "its history is that of " + head.Name + ", and it is not ahead"
	if galera.Untraced(c.Snapshot, c.node.ID) {
		found = "by its position only, which is no proof: " + found
	}
	return actions.Require(true, text, found)
}

// mostAdvanced returns the other Primary node with the highest seqno, or nil.
func (c *hostCase) mostAdvanced() *model.Node {
	var best *model.Node
	for _, n := range c.Others(func(n *model.Node) bool { return n.Up() && n.Status().InPrimary() }) {
		at := n.Status().LastCommitted
		if at.Known && at.V >= 0 && (best == nil || at.V > best.Status().LastCommitted.V) {
			best = n
		}
	}
	return best
}
