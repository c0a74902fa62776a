package service

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/host"
	"github.com/galeratop/galeratop/actions/internal/sst"
	"github.com/galeratop/galeratop/actions/internal/traffic"
	"github.com/galeratop/galeratop/actions/nodes"
	"github.com/galeratop/galeratop/galera"
	"github.com/galeratop/galeratop/internal/clue/progress"
	"github.com/galeratop/galeratop/internal/judge/effect"
	"github.com/galeratop/galeratop/model"
)

// startTask starts the server and watches it join.
var startTask = task{
	lines: (*hostCase).joinCommands,
	run:   join, verify: joined, timeout: 2 * time.Minute, cancellable: true, starts: true, joins: true,
}

// serviceRows start and stop the server.
var serviceRows = []*hostRow{
	{
		id: Start, name: "Start", title: "Start the server of {node}",
		about: "starts the service on its host and watches it join", level: actions.LevelNode,
		does: effect.Joins, checks: []hostCheck{serverStopped, noTransferRuns, noLeftovers, mayLift},
		dangerous: announcesSST, tasks: []task{startTask}, effects: joinEffects,
		unknowns: []string{"how long the start takes: it depends on crash recovery and on how much it must receive"},
		verify:   "status is polled until it is Synced in the Primary Component",
		undo:     "stop it",
	},
	{
		id: Stop, name: "Stop through the service", title: "Stop the server of {node} through its service",
		about: "stops it through the service manager, so it stays down", level: actions.LevelNode,
		does: effect.Stops.And(effect.StaysDown), checks: []hostCheck{serverRuns}, effects: withEvidenceEffect(stopEffects),
		tasks: []task{givingUp(task{
			lines: (*hostCase).stopCommands, run: keepingEvidence(keepingPages(stop)), verify: hasStopped,
			timeout: 2 * time.Minute, cancellable: true,
		})},
		unknowns: []string{"how long the shutdown takes: a big rollback or many dirty pages slow it down"},
		verify:   "its host is checked until no process uses its data, and samples until the others are Primary without it",
		undo:     "start it",
	},
	killRow, holdRow,
	{
		id: Restart, name: "Restart", title: "Restart the server of {node}",
		about: "restarts it through the service manager and watches it come back", level: actions.LevelNode,
		does: effect.Stops.And(effect.Joins), checks: []hostCheck{serverRuns, survivesRestart, noLeftovers},
		lastChecks: []hostCheck{comesBackByIST},
		tasks: []task{{
			lines: func(c *hostCase) ([]string, error) { return c.commands(host.Restart) },
			run:   keepingEvidence(runOperation(host.Restart)), verify: rejoined, timeout: 2 * time.Minute, cancellable: true, starts: true,
		}},
		effects: withEvidenceEffect(func(c *hostCase) []string {
			return append(traffic.FailbackWarnings(c.Snapshot, c.node.ID), leaveEffects(c)...)
		}),
		unknowns: []string{
			"how long the shutdown and the start take: a big rollback or many dirty pages slow them down",
		},
		verify: "status is polled until it runs as a new process and is Synced in the Primary Component",
	},
	{
		id: Upgrade, name: "Upgrade", title: "Upgrade the stopped server of {node}",
		about: "runs the configured upgrade command on its host", level: actions.LevelNode,
		does: effect.Adjusts, checks: []hostCheck{serverStopped, noTransferRuns},
		tasks: []task{{
			lines: func(c *hostCase) ([]string, error) { return c.commands(host.Upgrade) },
			run:   runOperation(host.Upgrade), verify: isUpgraded, cancellable: true,
		}},
		effects: func(c *hostCase) []string {
			return []string{"another version of its server is installed; the current one is " + cmp.Or(c.reading().Installed.Text, "unknown")}
		},
		unknowns: []string{"whether the upgrade also starts the server, as some packages do"},
		verify:   "the installed version is read again",
	},
}

func announcesSST(c *hostCase) bool { return c.subject.announcedSST }

func stopEffects(c *hostCase) []string { return append(holdEffects(c), leaveEffects(c)...) }

func incomplete(v *host.Version) string {
	return fmt.Sprintf("%s %s is installed without the package %s: it can neither bootstrap nor do a state transfer; install that first", v.Flavour.Name(), v.Release, v.MissingPackage)
}

// isUpgraded checks the installed version after an upgrade.
func isUpgraded(c *hostCase) (actions.Stage, string) {
	r := c.reading()
	switch why := c.unfinished(); {
	case why != "":
		return actions.Wrong, why + "; check the host before doing anything else"
	case r.InstalledErr != nil:
		return actions.Wrong, "the command has finished, but the installed version cannot be read: " + r.InstalledErr.Error()
	case r.Installed.MissingPackage != "":
		return actions.Wrong, incomplete(&r.Installed)
	}
	return actions.Done, "installed: " + r.Installed.Text
}

// startShows is how long a start may go on without a trace on its host, after its command has been lost.
const startShows = 20 * time.Second

// joined verifies that a started server is Synced.
func joined(c *hostCase) (actions.Stage, string) {
	if c.node.Up() && c.node.Sample.At.After(c.startedAt) {
		if !c.node.Synced() {
			return actions.Verifying, "it answers and is joining: " + nodes.StateText(c.node)
		}
		c.arrival = c.expectedArrival()
		return actions.Done, "Synced; " + c.arrival.String()
	}
	if f := c.node.Failure; f != nil && (f.Kind == model.FailAccess || f.Kind == model.FailTLS) {
		return actions.NotYet, "its server runs, but refuses the login: " + f.Reason
	}
	r := c.reading()
	server := &r.State.Server
	gone := server.Known() && !server.Value.Running && r.At.After(c.startedAt)
	if why := c.failed(); gone && (why != "" || c.failedAnew()) {
		return actions.Wrong, "its server is not running: " + cmp.Or(why, r.State.Failed.Value.Text)
	}
	if why := c.unfinished(); gone && why != "" && r.At.Sub(c.startedAt) > startShows {
		return actions.Wrong, "its server is not running, and its start was cut off: " + why
	}
	return actions.Verifying, cmp.Or(whyStuck(c.Snapshot, c.node.ID), c.joinProgress())
}

// joinProgress says how far a started server is that does not answer yet.
func (c *hostCase) joinProgress() string {
	for i := range c.Transfers {
		if t := &c.Transfers[i]; t.JoinerID == c.node.ID {
			return fmt.Sprintf("receiving %s from %s", cmp.Or(string(t.Kind), "its state"), cmp.Or(t.Donor, nodes.UnknownNode))
		}
	}
	if server := &c.state().Server; server.Known() && server.Value.Running {
		return "its server is running, but does not answer yet"
	}
	return "its server has not been seen running yet"
}

// joinedBlank is joined for a server without a position, which always gets an SST.
func joinedBlank(c *hostCase) (actions.Stage, string) {
	stage, text := joined(c)
	if stage == actions.Done {
		c.arrival = actions.ArrivalSST
		text = "Synced; " + c.arrival.String()
	}
	return stage, text
}

// expectedArrival infers the kind of transfer from the gcache: after an IST it reaches back to where the node stopped,
// after an SST it starts later. With Galera 3 it starts later after both.
func (c *hostCase) expectedArrival() actions.Arrival {
	if joinerOf(c.node, c.subject.initial).Blank != "" {
		return actions.ArrivalSST
	}
	at, now := c.subject.initial.Position(), c.node.Status()
	exact := at.Exact()
	if seen := c.subject.before; !exact && seen != nil {
		// After a crash, only a lower bound is known.
		at.Seqno = seen.Status().LastCommitted.Or(-1)
	}
	switch {
	case at.Seqno < 0 || now.ClusterStateUUID != at.UUID:
		return actions.ArrivalUnknown
	case galera.BuildOf(c.node).Library.Major == 3 && hasGap(now, at.Seqno):
		return actions.ArrivalUnknown
	case !now.CachedDownto.Known || now.CachedDownto.V <= 0:
		return actions.ArrivalCurrent
	case now.CachedDownto.V <= at.Seqno+1:
		return actions.ArrivalIST
	case !exact:
		return actions.ArrivalUnknown
	}
	return actions.ArrivalSST
}

// hasGap reports whether a node has got beyond a seqno by write-sets that its gcache lacks.
func hasGap(s *model.Status, seqno int64) bool {
	reachesBack := s.CachedDownto.V > 0 && s.CachedDownto.V <= seqno+1
	return s.LastCommitted.V > seqno && !reachesBack
}

func joinEffects(c *hostCase) []string {
	f := c.forecast()
	out := append([]string{"when it starts: " + f.Describe(c.Snapshot)}, delayEffects(c)...)
	switch {
	case c.subject.row.recovers:
		out[0] = "its position is recovered first; if it then needs an SST, it is not started"
	case c.mayUndoData():
		out = append(out, c.lossEffect())
	}
	if f.Kind == galera.ProspectSST {
		out = append(out, "all its data is replaced by a copy of the donor's", c.donorEffect())
	}
	atBalancers := traffic.StartEffects(c.Snapshot, c.node.ID, f.Kind == galera.ProspectSST)
	return slices.Concat(out, atBalancers, nodes.LinkRestartWarnings(c.Case))
}

// donorEffect says what an SST costs the clients.
func (c *hostCase) donorEffect() string {
	size := "the files"
	for _, donor := range c.Others((*model.Node).Synced) {
		if bytes, measured, known := dataSize(c.subject.Reading(donor.ID)); known {
			size = sizeText(bytes, measured)
		}
	}
	method := progress.Method(c.node, c.reading().Flavour, c.state().Options.Value.Values)
	copied := " while " + size + " are copied by " + model.Printable(method, 40)
	switch {
	case c.subject.byBackup:
		return "writes go on while " + size + " are copied: this start uses " + sst.Method + ", since " +
			model.Printable(method, 40) + " would lock the only node that takes writes. If it fails, the unit is stopped"
	case method == "":
		return "its SST method is unknown; with rsync, its donor takes no writes meanwhile"
	case !progress.LocksDonor(method):
		return "writes go on" + copied
	case len(progress.Writers(c.Snapshot)) > 1:
		return "its donor takes no writes" + copied
	}
	return "all writes stop" + copied
}
