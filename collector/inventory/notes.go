package inventory

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/operations"
	"github.com/galeratop/galeratop/collector/hostnotes"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
)

// noteTimeout keeps a host that is gone from holding up a step.
const noteTimeout = 4 * time.Second

// LeaveNotes appends a note on the host of each node. It fails only if none has taken it.
func (h *Hosts) LeaveNotes(ctx context.Context, nodes []*model.Node, note func(*model.Node) hostnotes.Note) error {
	if h == nil || !host.TakesNotes(h.Transport) || len(nodes) == 0 {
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
			failures[i] = operations.LeaveNote(ctx, h.Transport, name, facts, note(n))
		})
	}
	all.Wait()
	if slices.Contains(failures, nil) {
		return nil
	}
	return fmt.Errorf("no note for colleagues could be left on the hosts, so tell them yourself: %w", failures[0])
}

// Notes returns those on the hosts of the nodes, as far as they can be read.
func (h *Hosts) Notes(ctx context.Context, nodes []*model.Node) []hostnotes.Note {
	if !host.TakesNotes(h.Transport) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, noteTimeout)
	defer cancel()
	found := make([][]hostnotes.Note, len(nodes))
	var all safe.Group
	for i, n := range nodes {
		name, facts := h.Of(n)
		all.Go(func() { found[i] = host.ReadNotes(ctx, h.Transport.Bundled(), name, facts) })
	}
	all.Wait()
	return slices.Concat(found...)
}

// NoteEnds tells colleagues of each end that the hosts do not have yet.
func (h *Hosts) NoteEnds(ctx context.Context, nodes []*model.Node, losses []model.LostWrites) (err error) {
	losses = slices.DeleteFunc(slices.Clone(losses), func(l model.LostWrites) bool { return l.End == nil })
	if len(losses) == 0 {
		return nil
	}
	noted := h.Notes(ctx, nodes)
	for _, lost := range losses {
		hasEnd := func(n hostnotes.Note) bool { return n.Lost != nil && n.Lost.ID == lost.ID && n.Lost.End != nil }
		if !slices.ContainsFunc(noted, hasEnd) {
			err = cmp.Or(h.NoteLoss(ctx, nodes, lost), err)
		}
	}
	return err
}

// NoteLoss leaves a note of lost writes, or of their end, on the hosts of the nodes.
func (h *Hosts) NoteLoss(ctx context.Context, nodes []*model.Node, lost model.LostWrites) error {
	return h.LeaveNotes(ctx, nodes, func(*model.Node) hostnotes.Note { return hostnotes.Note{At: lost.At, Lost: &lost} })
}
