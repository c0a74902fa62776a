package nodes

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/history"
	"github.com/galeratop/galeratop/model/judge"
	"github.com/galeratop/galeratop/model/judge/effect"
	"github.com/galeratop/galeratop/model/settings"
)

const reconnect = "SET GLOBAL wsrep_cluster_address = @@wsrep_cluster_address"

// reconnectRows leave the group and join it again.
var reconnectRows = []*nodeRow{
	{
		id: "reconnect", name: "Reconnect", title: "Reconnect {node} to the cluster",
		does:  effect.Leaves,
		about: "leaves and rejoins the cluster over the same wsrep_cluster_address", level: actions.LevelNode,
		statements: []statementSpec{{sql: reconnect, isCommand: true}},
		checks:     []Check{Answers, addressJoins, notLastMember, oneHistory, notVotedOut, notDiverged, servedByIST, stillConnected},
		unknownRisks: []string{
			"If the node was ever Primary on its own, an IST leaves its rows different. It must then rejoin by SST " +
				"instead.",
			"If MariaDB was bootstrapped by an empty gcomm:// while it ran, it bootstraps again, " +
				"which causes a split brain.",
		},
		risks: func(c *Case) []string { return []string{actions.LeavingClients(c.node.Name, Connections(c.node))} },
		effects: func(c *Case) []string {
			return []string{c.node.Name + " refuses queries until it is back, which may take 30 s."}
		},
		unknowns: []string{"The server answers OK even if it fails to join."},
		verify: "The status is polled until the node has a new ID and is Synced in the Primary Component, " +
			"for up to 60 s.",
		checkEffect: verifyRejoined, verifyTimeout: time.Minute, statementTimeout: 40 * time.Second, rereadAll: true,
	},
}

// addressJoins requires a wsrep_cluster_address that joins rather than bootstraps.
func addressJoins(c *Case) actions.Check {
	const text = "its wsrep_cluster_address names members to join"
	address, ok := c.node.Running("wsrep_cluster_address")
	if !ok {
		return actions.Unproven(text, "the settings of "+c.node.Name+" have not been read yet").RefusedAs("settings-unread")
	}
	if settings.IsBootstrapAddress(address) {
		found := "wsrep_cluster_address is " + address + ": that would bootstrap a second cluster"
		return actions.Require(false, text, found).RefusedAs("would-bootstrap")
	}
	return actions.Require(address != "", text, "wsrep_cluster_address is "+cmp.Or(address, "empty")).RefusedAs("no-address")
}

// stillConnected requires a provider that has not given up. After "exception from gcomm, backend must be restarted", a
// reconnect mostly ends in "FIFO violation". Over SQL that looks like any other way to be Disconnected.
func stillConnected(c *Case) actions.Check {
	const text = "its group communication still runs"
	if !strings.EqualFold(c.node.Status().ClusterStatus, "Disconnected") {
		return actions.Require(true, text, "it is "+c.node.Status().ClusterStatus)
	}
	out := actions.Unproven(text, c.node.Name+" is Disconnected. Stop and start it, which keeps its position").RefusedAs("disconnected")
	out.Waivers = []actions.Waiver{{
		Risk:  "The server may abort and forget its position, which costs a full SST.",
		Words: "it may abort", Deliberate: true,
	}}
	return out
}

// notLastMember requires another Primary node: the group ends when its last member leaves.
func notLastMember(c *Case) actions.Check {
	const text = "another node is in the Primary Component"
	rest := c.Others(func(n *model.Node) bool { return n.Up() && n.Status().InPrimary() })
	if len(rest) == 0 {
		return actions.Require(false, text, c.node.Name+" is the last one that answers: if it leaves, there is no cluster left to rejoin").
			RefusedAs("last-primary")
	}
	return actions.Require(true, text, actions.Names(rest)+" "+humanize.Agree(len(rest), "answers", "answer")+" from it")
}

// oneHistory requires no sign of a split brain. A node that was Primary on its own keeps the same history, and would
// get IST on top of different rows.
func oneHistory(c *Case) actions.Check {
	found := OnePrimary(c)
	if found.Verdict != actions.Met {
		return found
	}
	const text = "it has the history of the Primary Component"
	for _, n := range c.Others(func(n *model.Node) bool { return n.Up() && n.Status().InPrimary() }) {
		if mine, theirs := historyOf(c.node), n.Status().ClusterStateUUID; mine != theirs {
			found := fmt.Sprintf("its history is %s, that of %s is %s: %s", mine, n.Name, theirs, wayBack(c))
			return actions.Require(false, text, found).RefusedAs("other-history")
		}
		if mine, theirs := c.node.Status().LastCommitted, n.Status().LastCommitted; mine.Known && theirs.Known && !c.node.Status().InPrimary() && mine.V > theirs.V {
			found := fmt.Sprintf("it is ahead of %s, at seqno %d against %d: %s", n.Name, mine.V, theirs.V, wayBack(c))
			return actions.Require(false, text, found).RefusedAs("ahead")
		}
	}
	return actions.Require(true, text, historyOf(c.node))
}

// wayBack says how a node whose data is not the group's gets back into it.
func wayBack(c *Case) string {
	if judge.Of(c.Snapshot).HoldsKeptWrites(c.node.ID) {
		return "its side is the one that is kept, so leave its data alone and run galeratop recover"
	}
	return "it must rejoin by SST only"
}

// historyOf returns the state UUID of a node's data. A node that left the group or was evicted reports zeros as the
// cluster's UUID.
func historyOf(n *model.Node) string {
	s := n.Status()
	if !history.IsSet(s.ClusterStateUUID) {
		return s.LocalStateUUID
	}
	return s.ClusterStateUUID
}

// notDiverged requires that the node's data has not diverged from the group's, which its state UUID would not show.
func notDiverged(c *Case) actions.Check {
	text := c.node.Name + " took no writes on its own"
	why := splitbrain.Why(c.Snapshot, c.node.ID, splitbrain.PositionOf(c.node))
	if why == "" {
		return actions.Require(true, text, "no console on this machine has seen any, nor does any log that was read show any")
	}
	out := actions.Require(false, text, c.node.Name+": "+why+"; "+wayBack(c)).RefusedAs("diverged")
	if c.Divergence(c.node.ID) != nil && !c.GivenUp(c.node.ID) {
		out.Waivers = []actions.Waiver{{
			Risk: "Unless the rows of " + c.node.Name + " were compared with the others', " +
				"it may report Synced with different data, since an IST leaves them as they are.",
			Words: c.node.Name + " has the right data",
		}}
	}
	return out
}

// servedByIST requires that IST is possible. An SST needs a restart, and a running server that is offered one exits.
func servedByIST(c *Case) actions.Check {
	const text = "it can rejoin by IST"
	f := galera.ForecastJoin(c.Snapshot, galera.JoinerOf(c.node), galera.GroupRate(c.Snapshot))
	switch f.Kind {
	case galera.ProspectIST:
		return actions.Require(true, text, f.Why)
	case galera.ProspectUnknown:
		return actions.Unproven(text, f.Why).RefusedAs("ist-unknown")
	}
	return actions.Require(false, text, f.Why+". A running server cannot take an SST, so stop it and start it "+
		"instead").RefusedAs("needs-sst")
}

func notVotedOut(c *Case) actions.Check {
	return actions.Require(c.node.Status().State() != model.StateInconsistent, c.node.Name+" was not voted out as inconsistent",
		"the state of "+c.node.Name+" is "+c.node.Status().State().String()).RefusedAs("inconsistent")
}

// verifyRejoined checks that the node left the group and is Synced again.
func verifyRejoined(c *Case) (actions.Stage, string) {
	s := c.node.Status()
	switch {
	case !c.node.Up() || !c.node.Sample.At.After(c.sentAt):
		return actions.Verifying, c.node.Name + " does not answer yet."
	case s.GcommUUID == c.before.Status().GcommUUID && s.GcommUUID != "":
		return actions.Verifying, c.node.Name + " has not left the cluster yet."
	case !c.node.Synced():
		return actions.Verifying, c.node.Name + " is rejoining, and is " + StateText(c.node) + "."
	}
	return actions.Done, c.node.Name + " is back in the cluster and Synced."
}
