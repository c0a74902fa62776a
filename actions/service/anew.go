package service

import (
	"slices"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/host/operations"
	"github.com/galeratop/galeratop/model/history"
	"github.com/galeratop/galeratop/model/judge/effect"
)

const bootstrapAnew = "bootstrap-anew"

// anewRow bootstraps under a new state UUID. A lost node may have write-sets under seqnos that the cluster will use again.
// Galera compares only UUID and seqno, so only another UUID keeps it from joining by IST with those rows.
var anewRow = &hostRow{
	id: bootstrapAnew, name: "Bootstrap, new history", title: "Bootstrap the cluster from {node}, with a new history",
	about: "if a node is lost: no node can then join without a full copy (SST)", level: actions.LevelCluster, allHosts: true,
	does: effect.MakesPrimary, prepares: []change{withoutState}, checks: anewChecks, lastChecks: []hostCheck{mayLift},
	tasks: []task{
		withChecks(removeCacheTask, "The saved view and the cached write-sets belong to the old history.", anewChecks),
		withChecks(moveStateTask, "Without grastate.dat, the server keeps its rows and starts a new history.",
			anewChecks),
		withChecks(bootstrapTask, "", append(slices.Clone(bootstrapTask.checks), stateAbsent)),
	},
	describe: describeBootstrap,
	verify:   "The status is polled until the node is Primary and Synced, with another state UUID.",
	undo:     "This cannot be undone. The cluster keeps the new history.",
}

var anewChecks = append(slices.Clone(stoppedChecks), cachePathKnown, stateKnown)

func withChecks(t task, about string, checks []hostCheck) task {
	t.about, t.checks = about, checks
	return t
}

// startsHistory reports whether the bootstrap gives the cluster a new state UUID.
func (c *hostCase) startsHistory() bool {
	return c.subject.row.id == bootstrapAnew || c.subject.initial.LacksHistory()
}

// ownPosition returns the position of the node's data. That outlasts the grastate.dat which this run sets aside.
func (c *hostCase) ownPosition() history.Position {
	if c.subject.row.id == bootstrapAnew && c.subject.running() {
		return c.subject.initial.Position()
	}
	return c.reading().Position()
}

// afterReturn says what happens if a node that was declared lost starts again, and what to do before that.
func (c *hostCase) afterReturn(name string) string {
	if !c.startsHistory() {
		return effect.ReturnWarning(name)
	}
	hold := "keep its server from starting"
	if s := c.reading().Service; s != nil && s.Init == operations.Systemd && s.Unit != "" {
		hold = "boot its host with the kernel option systemd.mask=" + s.Unit + ".service"
	}
	return "If " + name + " starts again, an SST overwrites its rows. To save them, " + hold + ". " +
		"Before that host is powered on, make sure that it reaches " + c.node.Name + ", or it may make itself " +
		"Primary again."
}
