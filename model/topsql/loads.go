package topsql

import (
	"time"

	"github.com/galeratop/galeratop/model"
)

// Loads returns how many threads were busy with a row's statement in each of the last steps, oldest first, and the
// length of a step. It covers at most three minutes, and only whole steps since the last gap on the row's nodes.
func (t *Top) Loads(r *Row) (loads []model.Real, step time.Duration) {
	d := [...]*topDigest{Statement: t.digests[r.Text], Left: t.left, Others: t.others}[r.Kind]
	if d == nil {
		return nil, topSlot
	}
	now, from := t.slot(), t.started
	for _, u := range d.uses {
		if u.node.chain.After(from) {
			from = u.node.chain
		}
	}
	d.forget(now)
	for slot := max(slotOf(from)+1, now-topPast+1); slot < now; slot++ {
		loads = append(loads, model.R(float64(d.past[slot%topPast])/topSlot.Seconds()))
	}
	return loads, topSlot
}
