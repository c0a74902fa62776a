package service

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/operations"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/collector/preflight"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/playbook"
)

// CodeLocked refuses an operation while somebody else holds the lock of a data directory that it needs.
const CodeLocked = "locked"

// lockedNodes returns the nodes whose data directories the operation locks, in the same order for every console. What
// leads to a bootstrap locks all that can be reached, so that two people cannot bootstrap two nodes.
func (c *hostCase) lockedNodes() []*model.Node {
	all := []*model.Node{c.node}
	switch id := c.subject.row.id; {
	case c.subject.row.endsServer():
		return nil // a start that hangs must not keep anybody from ending it
	case TaskOf(id) == playbook.Force:
		all = slices.SortedFunc(slices.Values(c.Nodes), func(a, b *model.Node) int {
			return cmp.Compare(a.Address, b.Address)
		})
	}
	return slices.DeleteFunc(all, func(n *model.Node) bool {
		r := c.subject.Reading(n.ID)
		return r == nil || r.State == nil || r.Err != nil
	})
}

// lockHolder returns the refusal for a lock that somebody else was seen to hold, or nil.
func (c *hostCase) lockHolder() *actions.Check {
	for _, n := range c.lockedNodes() {
		server := &c.subject.Reading(n.ID).State.Server.Value
		if holder := cmp.Or(server.Holder, server.Copier); holder != (host.Holder{}) {
			found := actions.Require(false, "nobody else is working on the data of "+n.Name, "on "+n.Name+", "+holder.String())
			found.ID.Name = CodeLocked
			return new(found.RefusedAs(CodeLocked))
		}
	}
	return nil
}

// whyNoLock returns why a node's data directory cannot be locked, or nil.
func whyNoLock(r *inventory.Reading) error {
	if why := r.State.Leftovers.Unknown; why != "" && r.NoLock == nil {
		return errors.New(why) // it could not be listed, and flock would create a file of that name
	}
	return r.NoLock
}

// lockUnknowns says where the operation runs without a lock.
func (c *hostCase) lockUnknowns() []string {
	open := slices.DeleteFunc(c.lockedNodes(), func(n *model.Node) bool {
		return whyNoLock(c.subject.Reading(n.ID)) == nil
	})
	if len(open) == 0 {
		return nil
	}
	why := whyNoLock(c.subject.Reading(open[0].ID))
	text := "Somebody else may be working on " + actions.Names(open) + ", since no lock can be taken."
	return []string{humanize.Join(text, why.Error())}
}

// lock takes the locks that the run does not hold yet, or has lost. It fails only if somebody else has one.
func lock(ctx context.Context, r *actions.Run, subject *hostSubject) error {
	c, hosts := newHostCase(r.Runner.Latest(), subject, nil), r.Runner.Hosts()
	if c.node == nil {
		return nil // the re-check says so
	}
	for _, n := range c.lockedNodes() {
		reading := subject.Reading(n.ID)
		if subject.holds(n.ID) || whyNoLock(reading) != nil {
			continue
		}
		name, facts := hosts.Of(n)
		what := subject.row.id
		if n == c.node && subject.row.does.Elects() && subject.row.starts() {
			what = preflight.BootstrapHere
		}
		taken, err := operations.TakeLock(ctx, hosts.Transport, name, facts, reading.State.DataDir.Value.Path, what)
		switch {
		case errors.Is(err, operations.ErrLocked):
			return fmt.Errorf("%s: %w", n.Name, err)
		case err != nil:
			r.Note = humanize.Join("No lock could be taken on "+n.Name, err.Error())
		default:
			subject.keep(n.ID, taken)
		}
	}
	return nil
}

func (h *hostSubject) holds(node string) bool {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	return h.locks[node] != nil && h.locks[node].Held()
}

func (h *hostSubject) keep(node string, l *operations.Lock) {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	if lost := h.locks[node]; lost != nil {
		lost.Release()
	}
	h.locks[node] = l
}

// withoutOwnLock returns a reading without a holder if the run has that lock: any other is only trying. The caller
// holds the mutex.
func (h *hostSubject) withoutOwnLock(r *inventory.Reading) *inventory.Reading {
	if own := h.locks[r.Node]; own == nil || !own.Held() || r.State == nil {
		return r
	}
	reading, state := *r, *r.State // readings are shared
	state.Server.Value.Holder, reading.State = host.Holder{}, &state
	return &reading
}

// unlock releases the locks of a run that has ended.
func unlock(r *actions.Run) {
	subject := r.Plan.Subject.(*hostSubject)
	subject.mutex.Lock()
	locks := subject.locks
	subject.locks = map[string]*operations.Lock{}
	subject.mutex.Unlock()
	for _, l := range locks {
		l.Release()
	}
}
