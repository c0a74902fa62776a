package service

import (
	"cmp"
	"fmt"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/nodes"
	"github.com/galeratop/galeratop/actions/traffic"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/operations"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/progress"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/judge/effect"
)

// startTask starts the server and watches it join.
var startTask = task{
	lines: (*hostCase).joinCommands,
	run:   join, verify: joined, timeout: 2 * time.Minute, cancellable: true, starts: true, joins: true,
}

const (
	verifyJoin = "The status is polled until the node is Synced in the Primary Component."
	undoStart  = "Stop the server."
	undoStop   = "Start the server."
)

// serviceRows start and stop the server.
var serviceRows = []*hostRow{
	{
		id: Start, name: "Start", title: "Start the server of {node}",
		about: "starts the service on its host and watches it join", level: actions.LevelNode,
		does: effect.Joins, checks: []hostCheck{serverStopped, noTransferRuns, noLeftovers, mayLift},
		dangerous: announcesSST, tasks: []task{startTask}, describe: describeJoin,
		unknowns: []string{"The duration of the start depends on crash recovery, and on how much the node must " +
			"receive."},
		verify: verifyJoin,
		undo:   undoStart,
	},
	{
		id: Stop, name: "Stop through the service", title: "Stop the server of {node} through its service",
		about: "stops it through the service manager, so it stays down", level: actions.LevelNode,
		does: effect.Stops.And(effect.StaysDown), checks: []hostCheck{serverRuns}, describe: describeStop,
		tasks: []task{givingUp(task{
			lines: (*hostCase).stopCommands, run: keepingEvidence(keepingPages(stop)), verify: hasStopped,
			timeout: 2 * time.Minute, cancellable: true,
		})},
		unknowns: []string{actions.ShutdownTime},
		verify: "The host is checked until no process uses the data, and the other nodes until they are Primary " +
			"without this one.",
		undo: undoStop,
	},
	killRow, holdRow,
	{
		id: Restart, name: "Restart", title: "Restart the server of {node}",
		about: "restarts it through the service manager and watches it come back", level: actions.LevelNode,
		does: effect.Stops.And(effect.Joins), checks: []hostCheck{serverRuns, survivesRestart, noLeftovers},
		lastChecks: []hostCheck{comesBackByIST},
		tasks: []task{{
			lines: func(c *hostCase) ([]string, error) { return c.commands(operations.Restart) },
			run:   notingSettings(keepingEvidence(runOperation(operations.Restart))), verify: rejoinedWithSettings,
			timeout: 2 * time.Minute, cancellable: true, starts: true,
		}},
		describe: func(c *hostCase, p *actions.Plan) {
			describeLeave(c, p)
			c.describeSettings(p)
			p.AddRisk(traffic.FailbackWarnings(c.Snapshot, c.node.ID)...)
		},
		unknowns: []string{actions.ShutdownTime},
		verify:   "The status is polled until the server runs as a new process and is Synced in the Primary Component.",
	},
	{
		id: Upgrade, name: "Upgrade", title: "Upgrade the stopped server of {node}",
		about: "runs the configured upgrade command on its host", level: actions.LevelNode,
		does: effect.Adjusts, checks: []hostCheck{serverStopped, noTransferRuns},
		tasks: []task{{
			lines: func(c *hostCase) ([]string, error) { return c.commands(operations.Upgrade) },
			run:   runOperation(operations.Upgrade), verify: isUpgraded, cancellable: true,
		}},
		describe: func(c *hostCase, p *actions.Plan) {
			now := cmp.Or(c.reading().Installed.Text, "unknown")
			p.AddEffect("Another version of the server is installed. The current one is " + now + ".")
			p.AddUnknownRisk("Some packages also start the server, without the checks of galeratop.")
		},
		verify: "The installed version is read again.",
	},
	retireRow,
}

func announcesSST(c *hostCase) bool { return c.subject.announcedSST }

func describeStop(c *hostCase, p *actions.Plan) {
	describeHold(c, p)
	describeLeave(c, p)
}

func incomplete(v *host.Version) string {
	const text = "%s %s is installed without the package %s, so it can neither bootstrap nor do a state transfer. " +
		"Install that first"
	return fmt.Sprintf(text, v.Flavour.Name(), v.Release, v.MissingPackage)
}

// isUpgraded checks the installed version after an upgrade.
func isUpgraded(c *hostCase) (actions.Stage, string) {
	r := c.reading()
	switch why := c.unfinished(); {
	case why != "":
		return actions.Wrong, humanize.Join(why, "Check the host before you do anything else.")
	case r.InstalledErr != nil:
		return actions.Wrong, humanize.Join("The command has finished, but the installed version cannot be read.",
			r.InstalledErr.Error())
	case r.Installed.MissingPackage != "":
		return actions.Wrong, incomplete(&r.Installed) + "."
	}
	return actions.Done, "The installed version is " + r.Installed.Text + "."
}

// startShows is how long a start may go on without a trace on its host, after its command has been lost.
const startShows = 20 * time.Second

// joined verifies that a started server is Synced.
func joined(c *hostCase) (actions.Stage, string) {
	if c.node.Up() && c.node.Sample.At.After(c.startedAt) {
		if !c.node.Synced() {
			return actions.Verifying, c.node.Name + " answers, and is still joining (" + nodes.StateText(c.node) + ")."
		}
		c.arrival = c.expectedArrival()
		return actions.Done, c.syncedText()
	}
	if f := c.node.Failure; f != nil && (f.Kind == model.FailAccess || f.Kind == model.FailTLS) {
		return actions.NotYet, humanize.Join("The server of "+c.node.Name+" runs, but refuses the login.", f.Reason)
	}
	r := c.reading()
	server := &r.State.Server
	gone := server.Known() && !server.Value.Running && r.At.After(c.startedAt)
	if why := c.failed(); gone && (why != "" || c.failedAnew()) {
		return actions.Wrong, humanize.Join(c.notRunning(), cmp.Or(why, r.State.Failed.Value.Text))
	}
	if why := c.unfinished(); gone && why != "" && r.At.Sub(c.startedAt) > startShows {
		return actions.Wrong, humanize.Join(c.notRunning(), "Its start was cut off.", why)
	}
	return actions.Verifying, cmp.Or(whyStuck(c.Snapshot, c.node.ID), c.joinProgress())
}

func (c *hostCase) syncedText() string {
	return c.node.Name + " is Synced, and " + c.arrival.String() + "."
}

func (c *hostCase) notRunning() string { return "The server of " + c.node.Name + " is not running." }

// joinProgress says how far a started server is that does not answer yet.
func (c *hostCase) joinProgress() string {
	for i := range c.Transfers {
		if t := &c.Transfers[i]; t.JoinerID == c.node.ID {
			what, donor := cmp.Or(string(t.Kind), "its state"), cmp.Or(t.Donor, nodes.UnknownNode)
			return c.node.Name + " is receiving " + what + " from " + donor + "."
		}
	}
	if server := &c.state().Server; server.Known() && server.Value.Running {
		return "The server of " + c.node.Name + " is running, but does not answer yet."
	}
	return "The server of " + c.node.Name + " has not been seen running yet."
}

// joinedBlank is joined for a server without a position, which always gets an SST.
func joinedBlank(c *hostCase) (actions.Stage, string) {
	stage, text := joined(c)
	if stage == actions.Done {
		c.arrival = actions.ArrivalSST
		text = c.syncedText()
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

func describeJoin(c *hostCase, p *actions.Plan) {
	f := c.forecast()
	bySST := f.Kind == galera.ProspectSST
	if bySST {
		p.AddRisk("On " + c.node.Name + ", all data is replaced by a copy from a donor.")
		if _, known := c.donorSize(); known {
			f.Size = model.Num{} // describeDonor gives the size on the host, and a plan must not have two.
		}
	}
	if c.subject.row.recovers {
		p.AddEffect("The position of " + c.node.Name + " is recovered first. If it then needs an SST, it is not started.")
	} else {
		if f.Kind == galera.ProspectUnknown || c.mayFallBack() {
			p.AddRisk("If " + c.node.Name + " gets an SST, all data is replaced by a copy from a donor.")
		}
		p.AddEffect(c.joinText(f, "joins"))
		if c.mayUndoData() {
			c.describeLoss(p)
		}
	}
	p.AddEffect(delayEffects(c)...)
	p.AddRisk(nodes.LinkRestartWarnings(c.Case)...)
	if bySST {
		c.describeDonor(p)
	}
	p.AddRisk(traffic.StartRisks(c.Snapshot, c.node.ID, bySST)...)
}

// donorSize returns the size of the data on the host of the forecast's donor, or else on that of another member.
func (c *hostCase) donorSize() (size string, known bool) {
	chosen := c.forecast().Donor
	for _, donor := range c.Others((*model.Node).Synced) {
		bytes, measured, ok := dataSize(c.subject.Reading(donor.ID))
		if ok && (!known || donor.ID == chosen) {
			size, known = sizeText(bytes, measured), true
		}
	}
	return size, known
}

// describeDonor says what an SST costs the clients.
func (c *hostCase) describeDonor(p *actions.Plan) {
	size, _ := c.donorSize()
	method := progress.Method(c.node, c.reading().Flavour, c.state().Options.Value.Values)
	name := model.Printable(method, 40)
	copied := " while " + cmp.Or(size, "the files") + " are copied by "
	switch {
	case c.subject.byBackup:
		p.AddEffect("Writes go on" + copied + BackupMethod + ". The configured " + name +
			" would lock the only node that takes " +
			"writes. If the transfer fails, the unit is stopped.")
	case method == "":
		p.AddRisk("The SST method is unknown. With rsync, the donor takes no writes meanwhile.")
	case !progress.LocksDonor(method):
		p.AddEffect("Writes go on" + copied + name + ".")
	case len(progress.Writers(c.Snapshot)) > 1:
		p.AddRisk("The donor takes no writes" + copied + name + ".")
	default:
		p.AddRisk("All writes stop" + copied + name + ".")
	}
}
