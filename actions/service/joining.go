package service

import (
	"cmp"
	"context"
	"slices"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/model"
)

// The command that starts a joiner may wait for hours. This file watches what the joiner depends on meanwhile.

// groupState is what is seen of the Primary Component that a node is to join.
type groupState int

const (
	groupServes groupState = iota
	groupSilent            // no member answers, but one may be there
	groupGone
)

func groupBeside(s *model.Snapshot, joiner string) groupState {
	others := model.NodesWhere(s.Members().Nodes, func(n *model.Node) bool { return n.ID != joiner && !n.Defunct() })
	mayBeThere := func(n *model.Node) bool {
		return !n.Up() && (n.Failure == nil || n.Failure.Kind != model.FailRefused) && !s.GivenUp(n.ID)
	}
	switch {
	case slices.ContainsFunc(others, func(n *model.Node) bool { return n.Up() && n.Status().InPrimary() }):
		return groupServes
	case slices.ContainsFunc(others, mayBeThere):
		return groupSilent
	}
	return groupGone
}

// lostGroup says what has become of the Primary Component that was there when the server was started.
func (h *hostSubject) lostGroup(s *model.Snapshot, n *model.Node) (groupState, string) {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	switch state := groupBeside(s, n.ID); {
	case !h.joinsGroup || state == groupServes:
		return groupServes, ""
	case state == groupSilent:
		return state, "No member of the Primary Component answers any more, so " + n.Name + " may wait in vain."
	}
	return groupGone, "The Primary Component that " + n.Name + " was to join is gone: no other node is in one now."
}

// watchStart says so when the server cannot join, until ctx ends. It ends the wait once there is nothing left to join.
func (w *hostWork) watchStart(ctx context.Context, endWait func()) {
	var told string
	for {
		s, news := w.run.Runner.Observed()
		state, lost := w.subject.lostGroup(s, w.node)
		if why := cmp.Or(lost, whyStuck(s, w.node.ID)); why != told && why != "" {
			told = why
			w.run.Publish(actions.Progress{Step: w.step, Stage: actions.Running, Text: why})
		}
		if state == groupGone {
			endWait()
		}
		select {
		case <-news:
		case <-ctx.Done():
			return
		}
	}
}

// stillJoining goes on waiting for the server, with that text, for as long as it has something to join.
func (c *hostCase) stillJoining(text string) (actions.Stage, string) {
	state, lost := c.subject.lostGroup(c.Snapshot, c.node)
	if state == groupGone {
		return actions.NotYet, lost
	}
	return actions.Verifying, cmp.Or(lost, text)
}
