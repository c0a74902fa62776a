package recovery

import (
	"context"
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
	heldAtOnce
	covered bool // the step has named it
	chose   bool // the choice was made here
}

// isDue reports whether a host, as it is now, needs the hold and can get it.
func (t holdTask) isDue(s *model.Snapshot, r *inventory.Reading) bool {
	if !takesHold(r) || r.State.Empty || r.State.Held() {
		return false
	}
	// A stopped node may have been kept only because its position is still unknown.
	mayDiffer := !r.State.Server.Value.Running && (t.chose || r.State.Backup)
	return t.covered || s.GivenUp(t.node) || mayDiffer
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
	if len(others) > 0 {
		m.Will = append(m.Will, names(others)+" "+humanize.Agree(len(others), "is", "are")+
			" held too, if given up or restored.")
	}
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
		task := holdTask{heldAtOnce{n.ID, !asksForSide(m.Instead)}, false, chose}
		task.covered = slices.Contains(m.Covers, steps.Order{Node: n.ID, Action: opHold})
		holdsItself := n.ID == m.Order.Node && !movesClients(*m.Order)
		if a.Hosts.Known() && !holdsItself && (task.covered || isFirst) {
			a.startHold(ctx, n, task)
		}
	}
}

// startHold runs a task after the earlier ones of its node. The caller holds the mutex.
func (a *Assistant) startHold(ctx context.Context, n *model.Node, task holdTask) {
	earlier, done, before := a.holding[n.ID], make(chan struct{}), a.readings[n.ID]
	if a.holding == nil {
		a.holding = map[string]chan struct{}{}
	}
	a.holding[n.ID] = done
	safe.Go(func() {
		defer close(done)
		if earlier != nil {
			<-earlier
		}
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), actions.InspectTimeout)
		defer cancel()
		a.holdAtOnce(ctx, a.Hosts.Poll(ctx, n, before, a.now), task)
	})
}

func (a *Assistant) holdAtOnce(ctx context.Context, r *inventory.Reading, task holdTask) {
	s := a.Runner.Latest()
	if !task.isDue(s, r) {
		return
	}
	plan := service.Plan(s, a.Session, actions.HostOrder{
		ID: service.HoldAtOnce, Node: task.node, Hosts: a.Hosts, Readings: []*inventory.Reading{r},
	})
	if plan.Refusal() != "" { // as under a manager
		return
	}
	a.mutex.Lock()
	a.remember(task.heldAtOnce)
	a.mutex.Unlock()
	a.Runner.Start(ctx, plan).Result()
}

// awaitHold keeps a step on a host from overtaking the hold there, which would then outlast the node's start.
func (a *Assistant) awaitHold(ctx context.Context, node string) {
	a.mutex.Lock()
	done := a.holding[node]
	a.mutex.Unlock()
	if done == nil {
		return
	}
	select {
	case <-done:
	case <-ctx.Done():
	}
}
