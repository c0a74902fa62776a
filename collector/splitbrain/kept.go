package splitbrain

import (
	"slices"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
)

// conclude stores which side of each parting the judge keeps. It works on the record and not on the snapshot's partings,
// so that of two processes that conclude at once, the second adopts what the first has written.
func (r *record) conclude(s *model.Snapshot, policy judge.Policy) (changed bool) {
	now := *s
	now.Partings = nil
	var stored []*parting
	for i := range r.Partings {
		if p := r.Partings[i].resolve(s); p != nil {
			now.Partings, stored = append(now.Partings, *p), append(stored, &r.Partings[i])
		}
	}
	if stored == nil {
		return false
	}
	ruling := policy.Of(&now)
	for i, p := range stored {
		if next, ok := ruling.Conclusion(&now.Partings[i]); ok {
			changed = p.adopt(s, &next) || changed
		}
	}
	return changed
}

// adopt takes over a conclusion, and reports whether that made a difference.
func (p *parting) adopt(s *model.Snapshot, from *model.Parting) (changed bool) {
	changed, p.Ongoing = p.Ongoing != from.Ongoing, from.Ongoing
	for _, side := range from.Sides {
		for _, id := range side.Nodes {
			if m := p.memberFor(s, id); m != nil && m.Kept != side.Kept {
				m.Kept, changed = side.Kept, true
			}
		}
	}
	return changed
}

// inherit keeps the conclusion about a parting of which this one is the better proof. It does not if another side has
// come to light, which may well be the heaviest.
func (p *parting) inherit(s *model.Snapshot, old *model.Parting) {
	view := p.resolve(s)
	unknown := func(side model.PartedSide) bool {
		return !slices.ContainsFunc(side.Nodes, func(id string) bool { return old.Side(id) >= 0 })
	}
	if view != nil && !slices.ContainsFunc(view.Sides, unknown) {
		p.adopt(s, old)
	}
}
