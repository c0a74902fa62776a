package service

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/nodes"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
)

// serverStopped requires proof that no server runs on the node's data.
func serverStopped(c *hostCase) actions.Check {
	text := "the server of " + c.node.Name + " is stopped"
	server := &c.state().Server
	switch {
	case c.node.Up() && c.node.Age <= actions.MaxAge(c.Snapshot):
		return actions.Require(false, text, c.node.Name+" answers at "+c.node.Address).RefusedAs(codeServerAnswers)
	case !server.Known():
		return actions.Unproven(text, server.Unknown).RefusedAs("server-unknown")
	case server.Value.Running:
		return actions.Require(false, text, "the server of "+c.node.Name+" is running, as process "+server.Value.PID).RefusedAs("server-running")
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
		return actions.Require(false, text, "the server of "+c.node.Name+" is already stopped").RefusedAs("server-stopped")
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
		return actions.Unproven(text, humanize.Number(len(server.Value.Scripts), "wsrep_sst_* process", "wsrep_sst_* processes")+", perhaps for another server: "+
			strings.Join(server.Value.Scripts, ", ")).RefusedAs("transfer-script")
	}
	return actions.Require(true, text, "none is in its process table")
}

// noLeftovers requires that no stale file makes the next transfer fail.
func noLeftovers(c *hostCase) actions.Check {
	const text = "there are no leftovers of a failed state transfer"
	left := &c.state().Leftovers
	if !left.Known() {
		return actions.Unproven(text, left.Unknown).RefusedAs("leftovers-unknown")
	}
	for _, name := range []string{"sst_in_progress", "sst-xb-tmpdir"} {
		if slices.Contains(c.state().Clearable(), name) {
			found := name + " is in its data directory: the last SST did not finish, and its data is incomplete"
			return actions.Require(false, text, found+"; clear that first").RefusedAs("sst-unfinished")
		}
	}
	return actions.Require(true, text, "nothing in its data directory makes the next one fail")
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
	free := judge.Of(c.Snapshot).Donors(c.node.ID)
	givenUp := c.Others(func(n *model.Node) bool { return n.Synced() && c.GivenUp(n.ID) })
	switch {
	case len(c.Primaries()) == 0:
		return actions.Require(true, text, "does not matter: there is no Primary Component")
	case len(givenUp) > 0 && len(c.Primaries()) == 1: // Galera chooses the donor
		found := "the data of " + actions.Names(givenUp) + " is given up, but may be copied from there: run galeratop recover"
		return actions.Require(false, text, found).RefusedAs("source-diverged")
	case len(free) == 0:
		return actions.Require(false, text, "no other node is Synced with the data that is kept").RefusedAs("no-donor")
	}
	return actions.Require(true, text, actions.Names(free)+" "+humanize.Agree(len(free), "is", "are")+" Synced")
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

// sharedDataDir returns the refusal if the commands for two nodes have reached one data directory, or else nil.
func (c *hostCase) sharedDataDir() *actions.Check {
	seen := map[string]*model.Node{}
	for _, n := range c.Nodes {
		r := c.subject.Reading(n.ID)
		gathered := r != nil && r.Start != nil && r.Start.Around != nil
		if !gathered || c.hosts.Transport.InContainer() {
			continue
		}
		network := r.Start.Around.Network
		place := fmt.Sprint(network.Value.Addresses, r.State.DataDir.Value.Path, r.State.Options.Value.Values)
		if twin := seen[place]; twin != nil && len(network.Value.Addresses) > 0 {
			found := actions.Require(false, "each node has a data directory of its own", twin.Address+" and "+n.Address+
				" lead to the same host and data: name each node by its own address, not by a virtual IP")
			found.ID.Name = "same-data"
			return new(found.RefusedAs("same-data"))
		}
		seen[place] = n
	}
	return nil
}
