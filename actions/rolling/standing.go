package rolling

import (
	"context"
	"errors"
	"slices"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/nodes"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/actions/traffic"
	"github.com/galeratop/galeratop/actions/variables"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

// codeUndo marks the steps that put a node back into service. They are confirmed one by one, and run without the
// restart.
const codeUndo = "undo"

// standing returns what the procedure has changed and not taken back, and the next move to undo it, if there is one.
func (t *progress) standing() (left []string, undo *Move) {
	for _, member := range t.order.Nodes {
		one := *t
		one.member, one.node = member, member.in(t.Snapshot)
		text, m := one.standingOfNode()
		if text != "" {
			left = append(left, member.Name+" "+text)
		}
		if undo == nil {
			undo = m
		}
	}
	return append(left, traffic.StillOut(t.Snapshot, t.History, t.procedure.ID)...), undo
}

func (t *progress) standingOfNode() (text string, undo *Move) {
	_, _, back := t.isBack(t.member)
	stop := t.lastSent(service.Stop)
	away := stop != nil && !back
	switch {
	case t.node == nil && away:
		return "was stopped, and is no longer known.", nil
	case t.node == nil:
		return "", nil
	case t.order.Index != nil:
		return t.standingDesync()
	case away && !t.node.Up():
		return "is stopped, and has to be started.", new(t.hostAction(service.Start))
	case away && t.startedAfter(t.node, stop.Began) && !t.hasJoined(t.node):
		return "has been started, but is not Synced yet.", new(t.wait("joining", t.member.Name+" is joining"))
	case away && t.mayBeStopping(stop):
		return "may be stopping, since the command was sent.", new(t.wait("stopping", t.member.Name+" may be stopping"))
	}
	text, undo = t.standingDrain()
	if undo == nil && !back && t.hasNewFile(t.member) {
		return "has a new option file, which takes effect at its next restart.", new(t.fileAction(variables.RestoreFile))
	}
	return text, undo
}

func (t *progress) standingDrain() (text string, undo *Move) {
	o := traffic.Order{Node: t.node.ID, Limited: true, Places: t.taken()}
	o.Server = t.isSignalling()
	if o.Server {
		text = "was drained, and stays so until someone undrains it."
	}
	if !o.Server && len(o.Places) == 0 {
		return "", nil
	}
	p := t.planTraffic(traffic.Undrain, o)
	if !o.Server && p.RefusalCode() == actions.CodeNothingToDo {
		return "", nil
	}
	return text, new(t.act(p))
}

// mayBeStopping reports whether the node answers only because a stop has not taken effect yet.
func (t *progress) mayBeStopping(stop *actions.PastRun) bool {
	return stop.Stage != actions.Wrong.String() && !t.startedAfter(t.node, stop.Began) && t.Now.Sub(stop.Last) < stopDelay
}

// lastSent returns the member's newest run of an action that may have sent something, or nil.
func (t *progress) lastSent(id string) *actions.PastRun {
	for _, r := range slices.Backward(t.runsOf(t.member, id)) {
		sent := func(s actions.PastStep) bool {
			return s.Stage != actions.Stopped.String() && s.Stage != actions.Waiting.String()
		}
		if !r.Ended || slices.ContainsFunc(r.Steps, sent) {
			return &r
		}
	}
	return nil
}

// isSignalling reports whether the setting that the procedure's drain has changed on the server may still hold.
func (t *progress) isSignalling() bool {
	runs := t.runsOf(t.member, drain, traffic.Undrain, resync)
	runs = slices.DeleteFunc(runs, func(r actions.PastRun) bool { return !toldServer(&r) })
	if len(runs) == 0 || t.startedAfter(t.node, runs[len(runs)-1].Last) {
		return false
	}
	last := runs[len(runs)-1]
	byDesync := t.node.Sample != nil && t.node.Sample.Server.Flavour != model.FlavourPXC
	undone := last.Action == traffic.Undrain || (last.Action == resync && byDesync)
	if undone && last.Stage == actions.Done.String() {
		return false
	}
	if !t.node.Up() || t.node.Sample.Slow.Variables == nil || !t.node.Sample.Slow.Variables.At.After(last.Last) {
		return true // no reading since
	}
	o := traffic.Order{Node: t.node.ID, Limited: true, Server: true}
	return len(nodes.PlanTraffic(t.Snapshot, t.Session, traffic.Undrain, o).Steps) > 0
}

// Standing ends this console's part in the restart, and says what is left; see steps.Leaver.
func (a *Assistant) Standing(ctx context.Context) *steps.Move {
	if ctx.Err() == nil {
		a.Refresh(ctx)
	}
	a.mutex.Lock()
	defer a.mutex.Unlock()
	a.leads = false
	a.release()
	if !a.begun {
		return &steps.Move{Kind: steps.Done}
	}
	v := a.currentView()
	t, err := a.progressNow(v)
	if err != nil {
		text := humanize.Join("It is not known what is left.", model.Printable(err.Error(), 300))
		return &steps.Move{Kind: steps.Done, Left: []string{text}}
	}
	// The snapshot may be older than the last command.
	reread, cancel := context.WithTimeout(context.WithoutCancel(ctx), rereadLimit)
	defer cancel()
	v.Snapshot.Balancers = traffic.Reread(reread, a.Runner, v.Snapshot.Balancers)
	left, undo := t.standing()
	if a.unshared.Load() && len(left) > 0 {
		left = append(left, "This is not recorded on any host, so tell your colleagues.")
	}
	if undo == nil {
		return &steps.Move{Kind: steps.Done, Left: left}
	}
	out := a.undoStep(v.Snapshot, undo)
	if back := t.needed(); back != nil && back.Kind == Act {
		out = a.neededStep(v.Snapshot, back)
	}
	out.Left = left
	return out
}

// progressNow returns the procedure's state by the journal as it is now, which it puts into the view.
func (a *Assistant) progressNow(v *View) (_ *progress, err error) {
	if v.History, err = a.history(v.Readings); err != nil {
		return nil, err
	}
	t := &progress{View: v, procedure: a.proc, order: new(a.order())}
	t.partition()
	return t, nil
}

// undoStep converts a move of standing.
func (a *Assistant) undoStep(s *model.Snapshot, m *Move) *steps.Move {
	o := a.order()
	out := &steps.Move{Kind: steps.Watch, Code: codeUndo, Node: o.idOf(s, m.Node), Title: m.Why}
	do, _ := o.verb()
	out.Means = "The " + do + " is not finished. This puts " + m.Node + " back into service."
	if m.Kind == Act {
		out.Kind, out.Plan, out.Order = steps.Act, m.Plan, &steps.Order{Node: out.Node, Action: m.Plan.Action}
	}
	return a.withSituation(out)
}

// Close is for a console that quits. If it has run steps of a restart that is unfinished or has left something out of
// service, the error says so. It first calls ReturnNeeded.
func (a *Assistant) Close(ctx context.Context) error {
	a.mutex.Lock()
	ran, open := a.ran, a.begun && (a.proc.State == Begun || a.proc.State == Paused)
	index := a.order().Index != nil
	a.mutex.Unlock()
	if !ran {
		return nil
	}
	ended, cancel := context.WithCancel(ctx)
	cancel() // no host is read
	left := a.ReturnNeeded(ctx)
	left = append(left, a.Standing(ended).Left...)
	if open && index {
		left = append(left,
			"The index change is unfinished. galeratop ddl --resume continues it, and --undo reverts it.")
	} else if open {
		left = append(left,
			"The rolling restart is unfinished. galeratop rolling continues it, or undoes it with --abort.")
	}
	if len(left) == 0 {
		return nil
	}
	return errors.New(humanize.Join(left...))
}
