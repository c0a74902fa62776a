package service

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
)

// A command may run for hours. This file watches what its step depends on meanwhile: the host, the other members, and
// the Primary Component that a server is to join.

// CodeLostMeanwhile ends a step that has waited for a host, or a Primary Component, which is gone.
const CodeLostMeanwhile = "lost-meanwhile"

const (
	probePause = 2 * time.Second
	probeLimit = 4 * time.Second
	// lossPatience is how long a step outlasts a silence, which may be only that of the link from here.
	lossPatience = 15 * time.Second
)

// lossError is something without which a step cannot end.
type lossError struct {
	text    string
	certain bool
}

func (e *lossError) Error() string { return e.text }

func (e *lossError) result() string {
	return e.text + " galeratop has stopped waiting, but the command may go on."
}

// lossOf returns the loss that has ended a context of watching, or nil.
func lossOf(ctx context.Context) *lossError {
	lost, _ := errors.AsType[*lossError](context.Cause(ctx))
	return lost
}

// watch is the lookout of one step.
type watch struct {
	run        *actions.Run
	subject    *hostSubject
	step       int
	hostSilent atomic.Bool
	goneAt     map[string]time.Time // when each other member was first missed
}

// watching returns a context that ends with a lossError. Each loss is published as soon as it is seen.
func watching(ctx context.Context, r *actions.Run, subject *hostSubject, step int) (_ context.Context, stop func()) {
	ctx, end := context.WithCancelCause(ctx)
	w := &watch{run: r, subject: subject, step: step, goneAt: map[string]time.Time{}}
	var lookouts safe.Group
	lookouts.Go(func() { end(w.awaitLoss(ctx)) })
	lookouts.Go(func() { w.probeHost(ctx) })
	return ctx, func() {
		end(nil)
		lookouts.Wait()
		subject.mutex.Lock()
		defer subject.mutex.Unlock()
		subject.trouble = ""
	}
}

func (w *watch) probeHost(ctx context.Context) {
	hosts := w.run.Runner.Hosts()
	name, _ := hosts.Of(w.subject.before)
	for {
		select {
		case <-ctx.Done():
			return
		case <-time.After(probePause):
			w.hostSilent.Store(hosts.Transport.IsGone(ctx, name, probeLimit))
		}
	}
}

// awaitLoss returns nil if ctx ends first.
func (w *watch) awaitLoss(ctx context.Context) error {
	var told string
	for lastWhole := time.Now(); ; {
		s, news := w.run.Runner.Observed()
		lost := w.loss(s)
		if lost == nil {
			lastWhole = time.Now()
		} else if lost.certain || time.Since(lastWhole) > lossPatience {
			return lost
		}
		if text := w.trouble(s, lost); text != told {
			told = text
			w.tell(text)
		}
		select {
		case <-news:
		case <-time.After(time.Second):
		case <-ctx.Done():
			return nil
		}
	}
}

// tell publishes a trouble, or with "" its end.
func (w *watch) tell(trouble string) {
	w.subject.mutex.Lock()
	w.subject.trouble = trouble
	w.subject.mutex.Unlock()
	w.run.Alarm(w.step, cmp.Or(trouble, "The step goes on."))
}

// progress returns the news of a step that is being verified. A trouble keeps its place.
func (h *hostSubject) progress(step int, text string) actions.Progress {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	return actions.Progress{Step: step, Stage: actions.Verifying, Text: cmp.Or(h.trouble, text), Alarm: h.trouble != ""}
}

// loss returns what the step cannot do without and does not have, or nil.
func (w *watch) loss(s *model.Snapshot) *lossError {
	n := w.subject.before
	w.subject.mutex.Lock()
	joins := w.subject.joinsGroup
	w.subject.mutex.Unlock()
	switch group := groupBeside(s, n.ID); {
	case w.hostSilent.Load():
		return &lossError{text: "The host of " + n.Name + " no longer answers."}
	case !joins || group == groupServes, s.Node(n.ID) != nil && s.Node(n.ID).Synced():
		return nil
	case group == groupSilent:
		return &lossError{text: "No member of the Primary Component answers any more, so " + n.Name + " may wait in vain."}
	}
	return &lossError{"The Primary Component that " + n.Name + " was to join is gone: no other node is in one now.", true}
}

// trouble returns what a person should know at once, or "". lost may be nil.
func (w *watch) trouble(s *model.Snapshot, lost *lossError) string {
	if lost != nil {
		return lost.text
	}
	own := w.subject.before
	gone := w.justGone(s)
	starts := w.subject.row.tasks[w.step].starts
	if len(gone) == 0 {
		if starts && w.subject.running() {
			return whyStuck(s, own.ID)
		}
		return ""
	}
	text := actions.Names(gone) + " " + humanize.Agree(len(gone), "has", "have") +
		" just left the Primary Component, or " +
		humanize.Agree(len(gone), "does", "do") + " not answer."
	if starts {
		text += " If that was the donor, the start of " + own.Name + " fails."
	}
	return text
}

// justGone returns the other members that have left a moment ago. After that, the step's own state matters more.
func (w *watch) justGone(s *model.Snapshot) (gone []*model.Node) {
	for _, n := range s.Nodes {
		if !slices.Contains(w.subject.members, n.ID) || actions.Serves(n) || s.GivenUp(n.ID) {
			delete(w.goneAt, n.ID)
			continue
		}
		w.goneAt[n.ID] = cmp.Or(w.goneAt[n.ID], time.Now())
		if time.Since(w.goneAt[n.ID]) < lossPatience {
			gone = append(gone, n)
		}
	}
	return gone
}

// otherMembers returns the IDs of the nodes beside one that are in a Primary Component.
func otherMembers(s *model.Snapshot, own string) []string {
	return model.IDs(model.NodesWhere(s.Members().Nodes, func(n *model.Node) bool {
		return n.ID != own && actions.Serves(n)
	}))
}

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
