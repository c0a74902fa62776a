package topsql

import (
	"slices"
	"time"
)

// Under light load the window holds too few samples to rank anything. Those that leave it are kept in coarser slots.
const (
	olderSlot     = 12 // slots
	enoughSamples = 60 // they rank the leading few; a wider window would be slow to show a newcomer
)

// Widen extends the window of Rows into the last minutes until it has enough samples, and returns its length. It stays
// as it is if any node has digests, which count every call.
func (t *Top) Widen() time.Duration {
	slot, steps := t.slot(), int64(0)
	counted := slices.ContainsFunc(t.nodes, func(n *topNode) bool { return n.source == FromDigests })
	for {
		var samples int64
		var covered time.Duration
		for _, n := range t.nodes {
			n.widened = steps
			cover := n.cover.widened(slot, steps)
			samples, covered = samples+cover.Samples, max(covered, cover.Total)
		}
		if counted || samples >= enoughSamples || steps == topWindow {
			return max(Window, covered*time.Duration(min(steps, 1)))
		}
		steps++
	}
}

// keep passes on a cell that leaves the window.
func (r *topRing) keep(slot int64, m *Measure) {
	if !r.keeps || (m.Samples == 0 && m.Total == 0) {
		return
	}
	if r.older == nil {
		r.older = &topRing{}
	}
	if slot/olderSlot >= r.older.slot {
		r.older.at(slot/olderSlot).add(m, 1)
	}
}

// widened is sum with some of the older slots.
func (r *topRing) widened(slot, steps int64) Measure {
	m := r.sum(slot)
	if r.older == nil {
		return m
	}
	newest := (slot - topWindow) / olderSlot
	r.older.forget(newest)
	for back := range steps {
		m.add(&r.older.cells[(newest-back)%topWindow], 1)
	}
	return m
}
