package recovery

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
)

// Read performs a NeedRead or NeedPosition question. Failures show up in the next move.
func (a *Assistant) Read(ctx context.Context, q *steps.Question, line func(node string, p actions.Progress)) {
	s := a.Runner.Latest()
	if s == nil {
		return
	}
	nodes := model.NodesWhere(s.Nodes, func(n *model.Node) bool { return slices.Contains(q.Nodes, n.ID) })
	if q.Need != steps.NeedPosition {
		a.readHosts(ctx, actions.WithDonors(s, nodes))
		return
	}
	a.reread(ctx, nodes, readingTTL/2)
	var all safe.Group
	for _, n := range nodes {
		all.Go(func() { a.recoverPosition(ctx, n, line) })
	}
	all.Wait()
}

// Refresh rereads hosts before their readings expire, so that a waiting recovery is not interrupted by needless
// questions.
func (a *Assistant) Refresh(ctx context.Context) {
	a.probeGroupPorts(ctx)
	s := a.Runner.Latest()
	a.mutex.Lock()
	a.entries = withObserved(a.entries, s)
	a.mutex.Unlock()
	a.compareSurvivors(ctx)
	if s == nil || !a.Hosts.Known() || a.closesASide(s) {
		return
	}
	defer a.readOwnWrites(ctx)
	a.readArbitrators(ctx, strayPollInterval)
	var due []*model.Node
	a.mutex.Lock()
	for _, n := range s.Nodes {
		if r := a.readings[n.ID]; r != nil && !n.Since.After(r.At) && isDue(s, n, r, a.now().Sub(r.At)) {
			due = append(due, n)
		}
	}
	a.mutex.Unlock()
	if len(due) > 0 {
		a.readHosts(ctx, due)
	}
}

func isDue(s *model.Snapshot, n *model.Node, r *inventory.Reading, age time.Duration) bool {
	if n.Up() {
		isLoserUnread := s.GivenUp(n.ID) && wasCutShort(r)
		return age > strayPollInterval && (isLoserUnread || service.FullDisk(r) != "")
	}
	isBlocked := len(strayScripts(r)) > 0 || isLocked(r) || service.FullDisk(r) != ""
	busy := isBlocked || (r.State != nil && recovers(r))
	mayMeetOthers := r.State != nil && r.State.Server.Value.Running && len(s.Primaries()) == 0
	expiresSoon := age > readingTTL/2 && age < readingTTL
	return expiresSoon || (age > strayPollInterval && (busy || mayMeetOthers))
}

// closesASide reports whether the next step sends the clients of a side away. It must not wait for a host.
func (a *Assistant) closesASide(s *model.Snapshot) bool {
	if len(s.GivenUpIDs()) == 0 {
		return false
	}
	m := a.Next()
	return m.Kind == steps.Act && m.Agreed && movesClients(*m.Order)
}

// wasCutShort reports whether a host did not answer during a part of its reading.
func wasCutShort(r *inventory.Reading) bool {
	return slices.ContainsFunc([]error{r.Err, r.ServiceErr}, func(err error) bool {
		failure, ok := errors.AsType[*transport.Error](err)
		return ok && failure.Code == "" && (failure.Kind == transport.Unreachable || failure.Kind == transport.TimeOut)
	})
}

// readArbitrators looks for garbd on the arbitrators' hosts where it may be Primary alone. One that cannot be read is
// left to the person, and is tried again only before a step.
func (a *Assistant) readArbitrators(ctx context.Context, unlessWithin time.Duration) {
	s := a.Runner.Latest()
	a.mutex.Lock()
	before, recent := a.garbds, a.now().Sub(a.garbdsRead) < unlessWithin
	matters := s != nil && len(s.ArbitratorHosts) > 0 && a.mayHaveStrayArbitrator(s)
	a.mutex.Unlock()
	if recent || !matters {
		return
	}
	found := map[string][]host.Arbitrator{}
	for _, at := range s.ArbitratorHosts {
		if _, read := before[at]; before != nil && !read && unlessWithin > 0 {
			continue
		}
		name, facts := a.Hosts.Of(&model.Node{Address: at})
		state, err := host.Inspect(ctx, a.Hosts.Transport, name, facts)
		if err != nil || !state.Arbitrators.Known() {
			continue
		}
		if len(state.Arbitrators.Value) > 0 || !state.Server.Value.Running { // a server may have taken its place
			found[at] = state.Arbitrators.Value
		}
	}
	a.mutex.Lock()
	defer a.mutex.Unlock()
	a.garbds, a.garbdsRead = found, a.now()
}

// readHosts refreshes host readings. A recovered position stays valid as long as nothing was written on the host.
func (a *Assistant) readHosts(ctx context.Context, nodes []*model.Node) {
	a.keep(ctx, nodes, a.Hosts.InspectAll(ctx, nodes, a.now))
}

func (a *Assistant) keep(ctx context.Context, nodes []*model.Node, fresh []*inventory.Reading) {
	a.readOutputs(ctx, nodes, fresh)
	var all safe.Group
	for i, n := range nodes {
		all.Go(func() { a.readEarlierLog(ctx, n, fresh[i]) })
	}
	all.Wait()
	a.mutex.Lock()
	defer a.mutex.Unlock()
	a.store(fresh)
}

// reread is readHosts for a run that reads them once more under their locks, so that a poll is enough.
func (a *Assistant) reread(ctx context.Context, nodes []*model.Node, unlessWithin time.Duration) {
	a.mutex.Lock()
	before := maps.Clone(a.readings)
	a.mutex.Unlock()
	nodes = model.NodesWhere(nodes, func(n *model.Node) bool {
		return before[n.ID] == nil || a.now().Sub(before[n.ID].At) >= unlessWithin
	})
	fresh := make([]*inventory.Reading, len(nodes))
	var all safe.Group
	for i, n := range nodes {
		all.Go(func() { fresh[i] = a.Hosts.Poll(ctx, n, before[n.ID], a.now) })
	}
	all.Wait()
	a.keep(ctx, nodes, fresh)
}

// store keeps the newest reading of each host, with a recovered position that still holds.
func (a *Assistant) store(readings []*inventory.Reading) {
	if a.readings == nil {
		a.readings = map[string]*inventory.Reading{}
	}
	if a.positioned == nil {
		a.positioned = map[string]*inventory.Reading{}
	}
	for _, r := range readings {
		_, known := choicesOf(a.entries).seenStopped[r.Node]
		if stopped := r.State != nil && r.State.Server.Known() && !r.State.Server.Value.Running; stopped && !known {
			a.entries = append(a.entries, entry{r.At, seenStopped{r.Node}})
		}
		switch old, kept := a.readings[r.Node], a.positioned[r.Node]; {
		case old != nil && r.At.Before(old.At): // positions are recovered side by side, and each run reads other hosts too
			r = old.CarryOver(r)
		case kept != nil && isUnread(old): // a link that was lost for a while has changed no data
			r = r.CarryOver(kept)
		default:
			r = r.CarryOver(old)
		}
		a.readings[r.Node] = r
		if r.Recovered != nil {
			a.positioned[r.Node] = r
		} else if !isUnread(r) {
			delete(a.positioned, r.Node)
		}
	}
}

// isUnread reports whether a reading tells nothing: its host did not answer, or its files could not be read.
func isUnread(r *inventory.Reading) bool {
	if r.Err != nil {
		return true
	}
	filesKnown := r.State.Grastate.Known() && r.State.Log.Known()
	return !filesKnown && !r.State.Server.Value.Running
}

// overtaken are the refusals which mean that the plan is out of date. They say nothing about the node's data.
var overtaken = []string{
	service.CodeLocked, actions.CodeChangedByOther, actions.CodeRejoined, "server-running", "server-answers",
	actions.CodeStale, "reading-stale", "host-unread", "cancelled",
}

// ownFailures are the refusals whose cause is on this machine.
var ownFailures = []string{"no-audit", actions.CodeBusy, actions.CodeReadOnly}

// recoverPosition finds the position of a stopped server. It runs a regular plan, so that it is checked and audited.
func (a *Assistant) recoverPosition(ctx context.Context, n *model.Node, line func(node string, p actions.Progress)) {
	e, err := a.Evidence()
	if err != nil {
		return
	}
	order := steps.Order{Node: n.ID, Action: service.RecoverPosition}
	plan := newWorld(e).plan(order)
	run := a.Runner.Start(ctx, plan)
	for p := range run.Progress() {
		if line != nil && p.Step >= 0 && p.Text != "" {
			line(n.Name, p)
		}
	}
	result := run.Result()
	a.mutex.Lock()
	defer a.mutex.Unlock()
	a.store(run.Readings())
	if slices.Contains(overtaken, result.Code) {
		a.lastTry = lastTry{order, a.now(), result}
		a.expire(n.ID)
		return
	}
	if slices.Contains(ownFailures, result.Code) {
		a.hindrance = result.Text
		return
	}
	old := a.readings[n.ID]
	unexplained := old != nil && old.Broken == "" && old.StartFailure == nil
	if unexplained && result.Stage != actions.Done {
		failed := *old
		failed.Err = fmt.Errorf("its position cannot be recovered: %w", runError(run, n.ID))
		a.readings[n.ID] = &failed
	}
}

// Invalidate expires the readings of all hosts that a move depends on, so that they are read
// again: somebody may have fixed something there.
func (a *Assistant) Invalidate(m *steps.Move) {
	rests := a.dependencies(m)
	a.mutex.Lock()
	defer a.mutex.Unlock()
	a.expire(m.Node)
	a.hindrance, a.own.read, a.failed.again = "", "", false
	if r := a.readings[m.Node]; r != nil && r.Unsaved != "" {
		r.Saved, r.Unsaved = false, "" // expire has made this copy; the gcache may be readable now
	}
	if m.Kind == steps.Refused && m.Order == nil {
		a.remember(lookedAgain{m.Node})
	}
	for _, n := range rests {
		a.expire(n.ID)
	}
}

// expire marks a reading as stale. It is kept for comparison with the next one, so that a position need not be
// recovered twice.
func (a *Assistant) expire(id string) {
	if old := a.readings[id]; old != nil {
		expired := *old
		expired.At, expired.StartFailure = time.Time{}, nil // somebody may have corrected it
		a.readings[id] = &expired
	}
}

// mayHaveStrayArbitrator is true without a Primary Component, and once a side that was given up can be reached.
func (a *Assistant) mayHaveStrayArbitrator(s *model.Snapshot) bool {
	reached := func(id string) bool { return a.readings[id] != nil && a.readings[id].Err == nil }
	missing := len(s.ArbitratorHosts) > s.Arbitrators
	return len(s.Primaries()) == 0 || (missing && slices.ContainsFunc(s.GivenUpIDs(), reached))
}
