package service

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/traffic"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/operations"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model/backup"
	"github.com/galeratop/galeratop/model/judge/effect"
	"github.com/galeratop/galeratop/model/sqltext"
)

// fileRows change files of a stopped server, or read its position from them.
var fileRows = []*hostRow{
	{
		id: RecoverPosition, name: "Recover position", title: "Recover the position of {node}",
		about: "reads the position from InnoDB: briefly starts the server in a mode that only prints it", level: actions.LevelYes,
		does: effect.Adjusts, checks: []hostCheck{serverStopped, noTransferRuns},
		tasks:      []task{recoverTask},
		describe:   func(_ *hostCase, p *actions.Plan) { p.AddEffect("InnoDB replays its log, and no data is changed.") },
		verify:     "The server prints its position.",
		concurrent: true, // on a large server it takes as long as a start after a crash
	},
	{
		id: MarkSafe, name: "Mark safe to bootstrap", title: "Set safe_to_bootstrap of {node} to 1",
		about: "allows the next bootstrap from this node", level: actions.LevelCluster, allHosts: true,
		does: effect.MakesPrimary, prepares: []change{marked}, checks: stoppedChecks, lastChecks: []hostCheck{notMarkedYet},
		tasks: []task{markTask},
		describe: func(c *hostCase, p *actions.Plan) {
			p.AddEffect("A bootstrap from " + c.node.Name + " is no longer refused.")
		},
		verify: "grastate.dat is read again.",
		undo:   "Set safe_to_bootstrap back to 0 by hand.",
	},
	{
		id: CopyData, name: "Keep a copy of the data", title: "Copy the data of {node}",
		about: "keeps a copy beside the data directory, before an SST replaces the data", level: actions.LevelNode,
		does: effect.Adjusts, checks: slices.Concat(stoppedChecks, copyChecks), tasks: []task{copyTask},
		describe: describeCopy,
		verify:   "Each file of the copy is compared with the original, by size and time.",
		undo:     "Remove the copy by hand.",
	},
	{
		replaces: true, id: ForceSST, name: "Force an SST", title: "Let {node} rejoin by SST",
		about: "moves grastate.dat aside and starts the server, so that a donor replaces all its data", level: actions.LevelCluster, allHosts: true,
		does: effect.Joins, prepares: []change{withoutState}, checks: forceSSTChecks,
		tasks: []task{securing(moveStateTask), removeCacheTask, startBlank}, describe: describeSST,
		verify: "grastate.dat must be gone. " + verifyJoin,
	},
	{
		replaces: true, copies: true, id: ForceSSTWithCopy, name: "Force an SST, keep a copy",
		title: "Copy the data of {node} and let it rejoin by SST",
		about: "copies the data, moves grastate.dat aside and starts the server", level: actions.LevelCluster, allHosts: true,
		does: effect.Joins, prepares: []change{withoutState}, checks: forceSSTChecks, lastChecks: copyChecks,
		tasks: []task{securing(copyTask), moveStateTask, removeCacheTask, startBlank},
		describe: func(c *hostCase, p *actions.Plan) {
			describeCopy(c, p)
			describeSST(c, p)
		},
		verify: "The copy is compared with the original. " + verifyJoin,
	},
	{
		replaces: true, id: ForceSSTAnew, name: "Force an SST without the broken files",
		title: "Let {node} rejoin by SST, without the files that keep it from starting",
		about: "also removes the system files of InnoDB and Aria: a server that cannot read them cannot even start to receive an SST", level: actions.LevelCluster, allHosts: true,
		does: effect.Joins, prepares: []change{withoutState}, checks: forceSSTChecks, lastChecks: []hostCheck{recreatesEngineFiles},
		tasks:    []task{securing(moveStateTask), removeCacheTask, removeEngineTask, startBlank},
		describe: describeSST,
		verify:   "grastate.dat must be gone. " + verifyJoin,
	},
	{
		id: ClearLeftovers, name: "Clear leftovers", title: "Remove failed state transfer leftovers on {node}",
		about: "removes files such as sst_in_progress, which make the next transfer fail", level: actions.LevelNode,
		does: effect.Adjusts, checks: slices.Concat(stoppedChecks, []hostCheck{hasLeftovers, hasNoDonor}),
		tasks: []task{changeTask(clearLeftovers, isClear, "")},
		describe: func(c *hostCase, p *actions.Plan) {
			p.AddEffect("The data of " + c.node.Name + " is not touched.")
			if slices.Contains(c.state().Leftovers.Value, "sst_in_progress") {
				p.AddRisk("The last SST was not finished, so the next start needs a full copy.")
			}
		},
		verify: "The data directory is listed again.",
	},
}

// stoppedChecks apply to every file change.
var stoppedChecks = []hostCheck{serverStopped, noTransferRuns, dataKnown}

var (
	copyChecks     = []hostCheck{nothingOutside, roomForCopy}
	sstChecks      = slices.Concat(stoppedChecks, []hostCheck{cachePathKnown, noLeftovers})
	forceSSTChecks = append(slices.Clone(sstChecks), stateKnown)
)

// changeTask returns a task for one file change. By default it cannot be cancelled halfway.
func changeTask(of func(*hostCase) operations.Change, seen func(*hostCase) (actions.Stage, string), about string) task {
	return task{
		about: about,
		lines: func(c *hostCase) ([]string, error) {
			if data := &c.state().Data; !data.Known() {
				return nil, errors.New(data.Unknown)
			}
			change := of(c)
			if len(change.Argv) == 0 {
				return nil, errNoChange
			}
			return []string{change.Line()}, nil
		},
		run: func(ctx context.Context, w *hostWork) error {
			change := of(w.hostCase)
			w.ran = append(w.ran, change.Line())
			return change.Apply(ctx, w.hosts.Transport, w.host, w.facts, w.report)
		},
		verify: seen,
	}
}

var errNoChange = errors.New("nothing to change on its host")

var markTask = changeTask(markSafe, isMarked, "")

// markFirstTask has no reading of its own: the change checks its mark, and the next task reads the host anyway.
var markFirstTask = func() task {
	t := markTask
	t.verify, t.run = nil, func(ctx context.Context, w *hostWork) error {
		if err := markTask.run(ctx, w); err != nil {
			return err
		}
		w.result = "safe_to_bootstrap is 1."
		w.subject.addReadings(asMarked(*w.reading())) // a new snapshot has the rest planned again before that reading
		return nil
	}
	return t
}()

// asMarked returns a reading as it is once its grastate.dat is marked safe.
func asMarked(r inventory.Reading) *inventory.Reading {
	if r.State.Grastate.Value != nil {
		r.State = new(*r.State)
		r.State.Grastate.Value = new(*r.State.Grastate.Value)
		r.State.Grastate.Value.SafeToBootstrap = true
	}
	return &r
}

func markSafe(c *hostCase) operations.Change { return operations.MarkSafe(&c.state().Data.Value) }

func clearLeftovers(c *hostCase) operations.Change {
	return operations.Clear(&c.state().Data.Value, c.state().Clearable())
}

var moveStateTask = func() task {
	t := changeTask(func(c *hostCase) operations.Change {
		if c.state().Grastate.Value == nil {
			return operations.RemoveState(&c.state().Data.Value) // someone has set it aside already
		}
		return operations.MoveStateAside(&c.state().Data.Value, c.subject.stamp)
	}, stateMoved,
		"Without grastate.dat, the server has no position and requests an SST.")
	t.checks = forceSSTChecks
	return t
}()

var removeCacheTask = func() task {
	t := changeTask(cacheRemoval, hasEnded("The saved view and the cached write-sets are gone."),
		"The saved view and the cached write-sets may not be those of the cluster.")
	t.checks = append(slices.Clone(sstChecks), stateAbsent)
	return t
}()

var removeEngineTask = func() task {
	t := changeTask(func(c *hostCase) operations.Change { return operations.RemoveEngineFiles(&c.state().Data.Value) },
		hasEnded("The files that the server could not read are gone."),
		"The server cannot start with these files, and the SST provides new ones.")
	t.checks = append(slices.Clone(sstChecks), stateAbsent)
	return t
}()

func cacheRemoval(c *hostCase) operations.Change {
	return operations.RemoveViewAndCache(&c.state().Data.Value, c.cachePath())
}

func (c *hostCase) cachePath() host.Part[string] {
	reported, _ := c.node.Running("wsrep_provider_options")
	return c.state().CachePath(reported)
}

func cachePathKnown(c *hostCase) actions.Check {
	const text = "the provider's write-set cache file is known"
	file := c.cachePath()
	if !file.Known() {
		return actions.Require(false, text, file.Unknown+": remove grastate.dat, gvwstate.dat and the gcache by hand, and start the node").RefusedAs("gcache-unknown")
	}
	return actions.Require(true, text, file.Value)
}

// startBlank starts a server that has no position any more.
var startBlank = func() task {
	t := startTask
	t.verify = joinedBlank
	t.checks, t.about = append(slices.Clone(sstChecks), stateAbsent), "The server receives all data from a donor."
	return t
}()

var recoverTask = task{
	lines: func(c *hostCase) ([]string, error) {
		lines := operations.RecoverLines(c.facts())
		if len(lines) == 0 {
			return nil, &transport.Error{
				Kind: transport.NoTransport,
				Text: "no known way to recover the position of this server",
			}
		}
		return []string{strings.Join(lines, "; or if that does not exist: ")}, nil
	},
	run: func(ctx context.Context, w *hostWork) error {
		w.ran = operations.RecoverLines(w.facts)[:1]
		p, err := operations.Recover(ctx, w.hosts.Transport, w.host, w.facts, w.report)
		said, is := errors.AsType[*transport.Error](err)
		reached := []transport.Kind{transport.Broken, transport.StartBlocked, transport.Failed, transport.Denied}
		if err != nil && (!is || !slices.Contains(reached, said.Kind)) {
			return err
		}
		r := w.hosts.Poll(ctx, w.node, w.reading(), w.run.Runner.Options.Clock)
		switch {
		case !is:
			r.Recovered = &p
		case said.Kind == transport.Broken:
			r.Broken = said.Text
		case said.Kind == transport.StartBlocked:
			r.StartFailure = &host.Failure{Text: said.Text, Cause: said.Cause}
		default:
			shown := *said // the result has only words, and recover decides by the kind
			shown.Command, shown.Text = sqltext.HideSecrets(said.Command), sqltext.HideSecrets(said.Text)
			r.Err = cmp.Or[error](r.Err, &shown)
		}
		w.subject.addReadings(r)
		return err
	},
	verify: func(c *hostCase) (actions.Stage, string) {
		if why := c.unfinished(); why != "" {
			return actions.Wrong, humanize.Join("The position of "+c.node.Name+" is unknown.", why)
		}
		r := c.reading()
		if r.Recovered == nil {
			return actions.Wrong, humanize.Join("The position is outdated.", cmp.Or(r.Outdated, "It was not recovered."))
		}
		return actions.Done, c.node.Name + " is at " + r.Recovered.String() + "."
	},
	cancellable: true,
}

func (c *hostCase) facts() host.Facts {
	_, facts := c.hosts.Of(c.node)
	facts.Flavour = c.reading().Flavour
	if unit := &c.state().Unit.Value; unit.Contained {
		return facts.WithUnit(unit)
	}
	return facts
}

func dataKnown(c *hostCase) actions.Check {
	const text = "its data directory is known, and its files may be changed"
	data := &c.state().Data
	if !data.Known() {
		return actions.Unproven(text, data.Unknown).RefusedAs("data-unknown")
	}
	return actions.Require(true, text, data.Value.Dir+", "+data.Value.Owner)
}

func stateKnown(c *hostCase) actions.Check {
	const text = "its grastate.dat is readable or absent"
	state := &c.state().Grastate
	if !state.Known() {
		return actions.Unproven(text, state.Unknown).RefusedAs("grastate-unknown")
	}
	return actions.Require(true, text, orNone(describeGrastate(c.state())))
}

func stateAbsent(c *hostCase) actions.Check {
	state := &c.state().Grastate
	found := orNone(state.Unknown)
	if state.Value != nil {
		found = c.node.Name + " still has a grastate.dat"
	}
	gone := state.Known() && state.Value == nil
	return actions.Require(gone, "its grastate.dat is gone", found).RefusedAs("grastate-present")
}

func stateMoved(c *hostCase) (actions.Stage, string) {
	switch state := &c.state().Grastate; {
	case !state.Known():
		return actions.Verifying, humanize.Join("grastate.dat cannot be checked.", state.Unknown)
	case state.Value != nil:
		return actions.Wrong, humanize.Join("grastate.dat is still there.", c.unfinished())
	}
	return actions.Done, "grastate.dat was moved aside."
}

// describeSST says which data is lost, and what the transfer costs the clients.
func describeSST(c *hostCase, p *actions.Plan) {
	p.AddRisk("On " + c.node.Name + ", all data is replaced by a copy from a donor.")
	if c.subject.row.id == ForceSSTAnew {
		p.AddRisk("What is left of the old data becomes unreadable for good.")
	}
	c.describeLoss(p)
	if last := humanize.Sentence(backup.Brief(c.Snapshot)); c.loss().Kind == LossEmpty {
		p.AddEffect(last)
	} else {
		p.AddRisk(last)
	}
	c.describeDonor(p)
	p.AddRisk(traffic.StartRisks(c.Snapshot, c.node.ID, true)...)
}

func hasLeftovers(c *hostCase) actions.Check {
	const text = "there are leftovers of a state transfer"
	left := &c.state().Leftovers
	if !left.Known() {
		return actions.Unproven(text, left.Unknown).RefusedAs("leftovers-unknown")
	}
	names := c.state().Clearable()
	found := cmp.Or(humanize.And(names), "no state transfer has left anything behind")
	return actions.Require(len(names) > 0, text, found).RefusedAs("no-leftovers")
}

// hasNoDonor requires that no donor is serving the node.
func hasNoDonor(c *hostCase) actions.Check {
	text := "no donor is serving " + c.node.Name
	for i := range c.Transfers {
		if t := &c.Transfers[i]; t.JoinerID == c.node.ID && t.DonorID != "" {
			return actions.Require(false, text, t.Donor+" is sending it a state transfer").RefusedAs("being-served")
		}
	}
	return actions.Require(true, text, "no node that answers is")
}

func isClear(c *hostCase) (actions.Stage, string) {
	left := &c.state().Leftovers
	switch names := c.state().Clearable(); {
	case !left.Known():
		return actions.Verifying, humanize.Join("The data directory cannot be listed.", left.Unknown)
	case len(names) > 0:
		text := "The data directory still has " + humanize.And(names) + "."
		return actions.Wrong, humanize.Join(text, cmp.Or(c.unfinished(), noOutput))
	}
	return actions.Done, "All leftovers are gone."
}

const noOutput = "The command printed nothing."

func notMarkedYet(c *hostCase) actions.Check {
	g := c.state().Grastate.Value
	return actions.Require(g != nil && !g.SafeToBootstrap, "its safe_to_bootstrap is 0", cmp.Or(describeGrastate(c.state()), "it has no grastate.dat")).RefusedAs("already-safe")
}

func isMarked(c *hostCase) (actions.Stage, string) {
	was, now := c.subject.initial.State.Grastate.Value, &c.state().Grastate
	switch {
	case !now.Known():
		return actions.Verifying, humanize.Join("grastate.dat cannot be read.", now.Unknown)
	case now.Value == nil || was == nil || now.Value.Position != was.Position:
		return actions.Wrong, "grastate.dat has changed to " + orNone(describeGrastate(c.state())) + "."
	case !now.Value.SafeToBootstrap:
		return actions.Wrong, humanize.Join("safe_to_bootstrap is still 0.", cmp.Or(c.unfinished(), noOutput))
	}
	return actions.Done, "safe_to_bootstrap is 1."
}
