package service

import (
	"context"
	"errors"
	"slices"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/host/operations"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model/judge/effect"
)

// A stopped node does not stay stopped: Puppet starts it, or a reboot does. If it has data of its own, an SST then
// destroys that, and an IST mixes it with the cluster's.

// holdRow does for a node that is stopped already what the stop does for one that is given up.
var holdRow = &hostRow{
	id: Hold, name: "Hold", title: "Keep everybody from starting {node}",
	about: "keeps Puppet or a reboot from starting it, and saves the writes that only it has", level: actions.LevelNode,
	does: effect.Adjusts, checks: []hostCheck{serverStopped},
	tasks: []task{{
		lines: func(c *hostCase) ([]string, error) { return append(c.holdLines(), saveLine), nil },
		run: func(ctx context.Context, w *hostWork) error {
			w.hold(ctx)
			return w.saveWrites(ctx)
		},
		verify: isHeld, cancellable: true,
	}},
	describe: describeHold, verify: "The host is read again.",
	undo: "Remove the file of the hold, or start the node from here.",
}

// liftRow is for a member that is still held. Only a recovery offers it.
var liftRow = &hostRow{
	id: LiftHold, title: "Lift the hold of {node}", level: actions.LevelNode, does: effect.Adjusts,
	tasks: []task{{
		lines: func(c *hostCase) ([]string, error) { return []string{"rm " + c.holdFile()}, nil },
		run:   runOperation(operations.Lift), verify: isLifted,
	}},
	describe: func(c *hostCase, p *actions.Plan) {
		p.AddEffect(c.node.Name + " keeps running, and can start again after a stop or a reboot.")
	},
	verify: "The host is read again.", undo: "Stop the server, and hold it.",
}

// holds reports whether the plan places a hold, where it can.
func (c *hostCase) holds() bool {
	row := c.subject.row
	if row.id == retireID {
		return true
	}
	if row.endsServer() {
		return c.subject.order.Hold || c.lost(c.node.ID) || HasDiverged(c.Snapshot, c.node.ID)
	}
	return row.id == Hold || row.id == TakeBack || row.replaces || row.copies
}

// holdFile returns the files that the plan may write or remove, or "". It is the same for all its tasks.
func (c *hostCase) holdFile() string {
	first := c.subject.initial
	if first == nil {
		return ""
	}
	if places := c.holds() && first.NoHold == nil; !places && first.State.Hold == "" {
		return ""
	}
	return first.Service.HoldFile()
}

func (c *hostCase) holdLines() []string {
	if c.holdFile() == "" || c.subject.initial.State.Held() || !c.holds() {
		return nil
	}
	return []string{"write " + c.holdFile()}
}

func describeHold(c *hostCase, p *actions.Plan) {
	switch {
	case !c.holds():
	case c.holdFile() != "":
		p.AddEffect(c.node.Name + " is held from now on, so neither Puppet nor a reboot can start it.")
	default:
		text := "Nothing keeps Puppet or a reboot from starting " + c.node.Name + "."
		if why := c.reading().NoHold; why != nil {
			text = humanize.Join(text, why.Error())
		}
		p.AddRisk(text)
	}
}

// hold never fails: the stop that follows may be what ends a split brain.
func (w *hostWork) hold(ctx context.Context) {
	if w.holdLines() == nil || w.state().Held() {
		return
	}
	if err := runOperation(operations.Hold)(ctx, w); err != nil {
		text := w.node.Name + " is not held, so keep Puppet and reboots from starting it yourself."
		w.note(humanize.Join(text, err.Error()))
	}
}

func isHeld(c *hostCase) (actions.Stage, string) {
	switch why := c.unfinished(); {
	case why != "":
		return actions.Wrong, humanize.Sentence(why)
	case c.state().Held():
		return actions.Done, c.node.Name + " is held."
	case c.holdFile() == "":
		return actions.Done, c.node.Name + " cannot be held."
	}
	return actions.Wrong, "Puppet or a reboot can still start " + c.node.Name + "."
}

func isLifted(c *hostCase) (actions.Stage, string) {
	if c.state().Hold != "" {
		return actions.Wrong, humanize.Join(c.node.Name+" is still held.", c.unfinished())
	}
	return actions.Done, c.node.Name + " is no longer held."
}

// givingUp returns a task that ends a server so that its data stays as it is, and its own writes are safe.
func givingUp(t task) task {
	lines, end := t.lines, t.run
	t.lines = func(c *hostCase) ([]string, error) {
		own, err := lines(c)
		return slices.Concat(c.closeLines(), c.holdLines(), own), err
	}
	t.run = func(ctx context.Context, w *hostWork) error {
		w.closeSide(ctx)
		w.hold(ctx)
		if err := end(ctx, w); err != nil || !w.hasOwnWrites() {
			return err
		}
		// The last node of a side has all its writes, and must not wait for this.
		if slices.ContainsFunc(w.Nodes, w.servesSameSide) {
			return nil
		}
		pollHost(ctx, w.run, w.subject)
		if err := w.saveWrites(ctx); err != nil {
			w.note(err.Error())
		}
		return nil
	}
	return t
}

// securing returns the first task of a plan that replaces a node's data.
func securing(t task) task {
	lines, run := t.lines, t.run
	t.lines = func(c *hostCase) ([]string, error) {
		own, err := lines(c)
		return append(c.holdLines(), own...), err
	}
	t.run = func(ctx context.Context, w *hostWork) error {
		w.hold(ctx)
		w.ran = nil // an error here is not that of the task's own command, which may have taken effect
		if err := w.saveWrites(ctx); err != nil {
			return errors.New(humanize.Join(err.Error(), "The data was not touched."))
		}
		accepted := slices.Contains(w.declared, UnsavedWords(w.node.Name))
		if writesSaved(w.hostCase).Verdict != actions.Met && !accepted {
			return errors.New("not all writes of " + w.node.Name + " could be saved, so its data was not touched")
		}
		return run(ctx, w)
	}
	return t
}

// lifting returns the run of a start, which lifts a hold at the last moment.
func lifting(op operations.Operation) func(context.Context, *hostWork) error {
	return func(ctx context.Context, w *hostWork) error {
		if w.state().Hold != "" {
			if err := runOperation(operations.Lift)(ctx, w); err != nil {
				return err
			}
		}
		return runOperation(op)(ctx, w)
	}
}

// mayLift lets a start lift a hold only after typed words, or a copy. The console that has placed the hold may know
// more than this one.
func mayLift(c *hostCase) actions.Check {
	const text = "no hold protects its data"
	// The copy before an IST is only a precaution, and no consent to lift somebody's hold.
	isOthersHold := c.task == 0 // after the first task it is this plan's own
	expectsIST := isOthersHold && c.mayFallBack()
	if c.state().Hold == "" || (c.subject.row.copies && !expectsIST) {
		return actions.Require(true, text, "none that is needed")
	}
	harm := "An IST keeps rows that the other nodes do not have, or undoes a restore."
	if c.subject.row.does.Elects() {
		harm = "If " + c.node.Name + " was given up, the cluster goes on with the wrong data."
	}
	found := actions.Unproven(text, c.node.Name+" is held: a recovery has set its data aside").RefusedAs("held")
	found.Waivers = []actions.Waiver{{Words: LiftWords, Risk: harm}}
	return found
}
