package recovery

import (
	"context"
	"maps"
	"slices"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
)

// The steps take one node at a time, and one can take minutes. A reboot in between would start the other nodes, so
// their holds are placed beside the first step. They cannot be a step of their own: a host that hangs must not keep
// clients on the wrong side.

// holdTask is what a step means for the hold of another node.
type holdTask struct {
	node    *model.Node
	reading *inventory.Reading // the latest, or nil
	certain bool               // the node is given up, or the step has named it
	chose   bool               // the choice was made here
	ownHold bool               // see stepEnded
}

// isDue reports whether the host, as far as it is known, needs the hold and can get it.
func (t *holdTask) isDue() bool {
	r := t.reading
	switch {
	case r == nil:
		return t.certain
	case !takesHold(r) || r.State.Empty || r.State.Held():
		return false
	}
	// A stopped node may have been kept only because its position is still unknown.
	mayDiffer := !r.State.Server.Value.Running && (t.chose || r.State.Backup)
	return t.certain || mayDiffer
}

func takesHold(r *inventory.Reading) bool {
	return r != nil && r.Err == nil && r.NoHold == nil && r.Service.HoldFile() != ""
}

// announceHolds tells somebody who takes over what their first step does beside its plan.
func announceHolds(e *Evidence, m *steps.Move) {
	if m.Kind != steps.Act || !e.Snapshot.GivenUp(m.Node) || !takesHold(e.Readings[m.Node]) {
		return
	}
	others := newWorld(e).where(func(n *node) bool {
		mayDiffer := n.fate.GivenUp || n.state == unread || n.hasBackup()
		isNamed := n.ID == m.Node || slices.Contains(m.Covers, holdOrder(n))
		return mayDiffer && !isNamed && !n.mayBeHeld()
	})
	if len(others) == 0 {
		return
	}
	text := names(others) + " " + humanize.Agree(len(others), "is", "are") + " held too"
	if slices.ContainsFunc(others, func(n *node) bool { return !n.fate.GivenUp && !n.hasBackup() }) {
		text += ", if given up or restored"
	}
	m.Will, m.AlsoHolds = append(m.Will, text+"."), humanize.Join(m.AlsoHolds, text)
}

// startHolds places the holds that a step covers. The first step that acts on a choice looks at all nodes. A hold that
// fails here is tried again, and reported, by the node's own step.
func (a *Assistant) startHolds(ctx context.Context, m *steps.Move) {
	s := a.Runner.Latest()
	a.mutex.Lock()
	defer a.mutex.Unlock()
	isFirst, chose := !a.holdsDone && s.GivenUp(m.Order.Node), choicesOf(a.entries).Keep != ""
	a.holdsDone = a.holdsDone || isFirst
	for _, n := range s.Members().Nodes {
		covered := slices.Contains(m.Covers, steps.Order{Node: n.ID, Action: opHold})
		task := holdTask{
			node: n, reading: a.readings[n.ID], certain: covered || s.GivenUp(n.ID), chose: chose,
			ownHold: !asksForSide(m.Instead),
		}
		holdsItself := n.ID == m.Order.Node && !movesClients(*m.Order)
		mayBeDue := (covered || isFirst) && (task.certain || !n.Up()) && n.Hold == ""
		if a.Hosts.Known() && mayBeDue && !holdsItself {
			a.startHold(ctx, task)
		}
	}
}

// startHold runs a task after the earlier ones of its node. The caller holds the mutex.
func (a *Assistant) startHold(ctx context.Context, task holdTask) {
	earlier, done := a.holding[task.node.ID], make(chan struct{})
	if a.holding == nil {
		a.holding = map[string]chan struct{}{}
	}
	a.holding[task.node.ID] = done
	safe.Go(func() {
		defer close(done)
		if earlier != nil {
			<-earlier
		}
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), actions.InspectTimeout)
		defer cancel()
		a.holdAtOnce(ctx, task)
	})
}

func (a *Assistant) holdAtOnce(ctx context.Context, task holdTask) {
	n := task.node
	if flavourKnown := n.Sample != nil || takesHold(task.reading); !task.certain || !flavourKnown {
		task.reading = a.Hosts.Poll(ctx, n, task.reading, a.now)
	}
	if task.reading == nil && !service.HasUnit(ctx, a.Hosts, n) {
		return
	}
	plan := service.PlanHoldAtOnce(a.Runner.Latest(), a.Session, n, task.reading)
	if !task.isDue() || plan.Refusal() != "" { // as under a manager
		return
	}
	note := func(e event) {
		a.mutex.Lock()
		defer a.mutex.Unlock()
		a.remember(e)
	}
	note(heldAtOnce{n.ID, task.ownHold}) // first, or a reading in between would take the hold for somebody else's
	if a.Runner.Start(ctx, plan).Result().Stage != actions.Done {
		note(notHeldAtOnce{n.ID})
	}
}

// awaitHolds waits for the holds that are being placed on some nodes, or on all if none is named. It returns the IDs
// of the nodes for which the context has ended first.
func (a *Assistant) awaitHolds(ctx context.Context, nodes ...string) (unfinished []string) {
	a.mutex.Lock()
	holding := maps.Clone(a.holding)
	a.mutex.Unlock()
	for id, done := range holding {
		if nodes != nil && !slices.Contains(nodes, id) {
			continue
		}
		select {
		case <-done:
		case <-ctx.Done():
		}
		select { // the one above chooses at random if both have ended
		case <-done:
		default:
			unfinished = append(unfinished, id)
		}
	}
	return unfinished
}
