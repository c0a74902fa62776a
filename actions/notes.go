package actions

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions/host"
	"github.com/galeratop/galeratop/internal/logs/notes"
	"github.com/galeratop/galeratop/internal/lookup"
	"github.com/galeratop/galeratop/internal/process/owned"
	"github.com/galeratop/galeratop/internal/process/safe"
	"github.com/galeratop/galeratop/model"
)

// noteTimeout keeps a host that is gone from holding up a step.
const noteTimeout = 4 * time.Second

// LeaveNotes appends a note on the host of each node. It fails only if none has taken it.
func (h *Hosts) LeaveNotes(ctx context.Context, nodes []*model.Node, note func(*model.Node) notes.Note) error {
	if h == nil || !h.Transport.TakesNotes() || len(nodes) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, noteTimeout)
	defer cancel()
	failures := make([]error, len(nodes))
	var all safe.Group
	for i, n := range nodes {
		all.Go(func() {
			name, facts := h.Of(n)
			if facts.Flavour == "" {
				installed, _ := host.Installed(ctx, h.Transport, name)
				facts.Flavour = installed.Flavour
			}
			failures[i] = host.LeaveNote(ctx, h.Transport, name, facts, note(n))
		})
	}
	all.Wait()
	if slices.Contains(failures, nil) {
		return nil
	}
	return fmt.Errorf("no note for colleagues could be left on the hosts, so tell them yourself: %w", failures[0])
}

// Notes returns those on the hosts of the nodes, as far as they can be read.
func (h *Hosts) Notes(ctx context.Context, nodes []*model.Node) []notes.Note {
	if !h.Transport.TakesNotes() {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, noteTimeout)
	defer cancel()
	found := make([][]notes.Note, len(nodes))
	var all safe.Group
	for i, n := range nodes {
		name, facts := h.Of(n)
		all.Go(func() { found[i] = host.ReadNotes(ctx, h.Transport.Bundled(), name, facts) })
	}
	all.Wait()
	return slices.Concat(found...)
}

// shareDecision notes on the hosts of the nodes that are kept who is given up, if a person here has changed that.
func (r *Runner) shareDecision(ctx context.Context) error {
	if !r.unshared.Swap(false) {
		return nil
	}
	s := r.Latest()
	kept := lookup.Where(s.Members().Nodes, func(n *model.Node) bool { return !s.GivenUp(n.ID) })
	return r.Options.Hosts.LeaveNotes(ctx, kept, func(n *model.Node) notes.Note {
		note := r.apart.NoteFor(s, n.ID)
		note.GivenUp.By = owned.Who()
		return note
	})
}
