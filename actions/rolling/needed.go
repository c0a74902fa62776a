package rolling

import (
	"context"
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/nodes"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/actions/traffic"
	"github.com/galeratop/galeratop/actions/variables"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
)

// codeNeeded marks the steps that return a node because clients have no other. The procedure's confirmation covers them.
const codeNeeded = "needed"

const (
	// returnLimit is how long returning a node may delay a process that ends.
	returnLimit = 10 * time.Second
	// retryAfter is the pause after a return that has failed.
	retryAfter = 5 * time.Second
)

// needed returns the move that gives clients a node which the procedure has taken out, if they have no other and it is fit.
// That is a Wait while it cannot be returned yet, and nil if there is no such node.
func (t *progress) needed() (wait *Move) {
	if t.onlooker || t.awaitReplies() != nil { // a node that has not been read yet may well serve
		return nil
	}
	for _, member := range t.order.Nodes {
		one := *t
		one.member, one.node, one.urgent = member, member.in(t.Snapshot), true
		if one.node == nil || !one.mayServe() {
			continue
		}
		why := traffic.Lack(t.Snapshot, one.node.ID, one.taken(), t.Declared)
		if why == "" {
			continue
		}
		switch _, m := one.standingOfNode(); {
		case m == nil, m.Plan != nil && m.Plan.Action == variables.RestoreFile:
		case m.Kind != Act || one.isOccupied():
			wait = new(one.wait(codeNeeded, "Clients need "+member.Name+", which cannot be returned yet"))
		default:
			m.Plan.Title = "Return " + member.Name + " to its clients, since " + why
			m.Code, m.Why = codeNeeded, m.Plan.Title
			return m
		}
	}
	return wait
}

// mayServe reports whether the node has the cluster's data, and nobody else has closed it. It may have to catch up.
func (t *progress) mayServe() bool {
	c := nodes.CaseOf(t.Snapshot, t.node, nil)
	if t.Snapshot.GivenUp(t.node.ID) || nodes.OnePrimary(c).Verdict != actions.Met {
		return false
	}
	rejects := func(s actions.PastStep) bool {
		_, sets := s.Assigns("wsrep_reject_queries")
		return sets
	}
	if last := t.lastSent(drain); judge.Rejects(t.node) && (last == nil || !slices.ContainsFunc(last.Steps, rejects)) {
		return false
	}
	return judge.Reopened(t.Snapshot, t.node.ID).Rank <= judge.Slow
}

// isOccupied reports whether something is still at work on the node, such as the build of its index, or has just failed to
// return it.
func (t *progress) isOccupied() bool {
	if nodes.NotDonor(nodes.CaseOf(t.Snapshot, t.node, nil)).Verdict != actions.Met {
		return true
	}
	return slices.ContainsFunc(t.History.Runs, func(r actions.PastRun) bool {
		if len(r.Steps) == 0 || !r.Steps[0].RanOn(t.member.Name, t.member.Address) {
			return false
		}
		if !r.Ended {
			return r.Alive(t.Now)
		}
		returns := r.Action == resync || r.Action == traffic.Undrain
		return returns && r.Stage != actions.Done.String() && t.Now.Sub(r.Last) < retryAfter
	})
}

// taken returns the places where the procedure keeps the node out. A balancer that is lost holds up no urgent return.
func (t *progress) taken() []actions.Place {
	return slices.DeleteFunc(traffic.Taken(t.History, t.procedure.ID, t.node), func(p actions.Place) bool {
		answers := func(b model.Balancer) bool { return b.Name == p.Balancer && b.Up() }
		return t.urgent && !slices.ContainsFunc(t.Snapshot.Balancers, answers)
	})
}

// Needed returns the step that gives clients a node back because they have no other: Act, or Watch while that must wait.
// It is nil if there is none. Next and Standing return the same Act; this reads no host, so it can be asked at any time.
func (a *Assistant) Needed() *steps.Move {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	v := a.currentView()
	if v.onlooker || a.viewErr != nil || a.Runner.Stale(v.Snapshot) != "" {
		return nil
	}
	t, err := a.progressNow(v)
	if err != nil {
		return nil // Next reports it
	}
	if m := t.needed(); m != nil {
		return a.neededStep(v.Snapshot, m)
	}
	return nil
}

// neededStep converts a move of needed.
func (a *Assistant) neededStep(s *model.Snapshot, m *Move) *steps.Move {
	out := a.undoStep(s, m)
	out.Code, out.Agreed, out.Unattended = codeNeeded, m.Kind == Act, true
	out.Means = "The clients come first. The procedure can continue once the other nodes are back."
	return out
}

// ReturnNeeded is for a process that ends: it runs the steps of Needed, and says how they ended. It does so even if ctx
// has ended, for a limited time. The Runner must still get snapshots.
func (a *Assistant) ReturnNeeded(ctx context.Context) (did []string) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), returnLimit)
	defer cancel()
	for m := a.Needed(); m != nil && ctx.Err() == nil; m = a.Needed() {
		if m.Kind == steps.Act {
			did = append(did, m.Title+": "+awaitEnd(ctx, a.Runner.Start(ctx, m.Plan)))
		}
		_, updated := a.Runner.Observed()
		select {
		case <-updated:
		case <-ctx.Done():
		}
	}
	return did
}

// awaitEnd returns how a run has ended. Unlike Result, it does not wait for a statement that hangs.
func awaitEnd(ctx context.Context, run *actions.Run) string {
	for {
		select {
		case _, open := <-run.Progress():
			if !open {
				return run.Result().Stage.String()
			}
		case <-ctx.Done():
			return "its end was not seen"
		}
	}
}

// cancelIfLast ends a drain that waits for clients to leave, once they have no other node. It returns when the run or ctx ends.
func (a *Assistant) cancelIfLast(ctx context.Context, run *actions.Run, node string) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	safe.Go(func() { run.Result(); cancel() })
	for ctx.Err() == nil {
		s, updated := a.Runner.Observed()
		if traffic.Lack(s, node, nil, nil) != "" { // the drain watches the pools itself
			run.Cancel()
		}
		select {
		case <-updated:
		case <-ctx.Done():
		}
	}
}
