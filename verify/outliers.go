package verify

import (
	"slices"

	"github.com/galeratop/galeratop/internal/judge"
	"github.com/galeratop/galeratop/model"
)

// outliers returns the servers that are in the minority for any difference. Members outvote replicas; a tie among
// members has no outliers.
func (r *run) outliers() []string {
	out := []string{}
	note := func(sides []Side) {
		right := r.majority(sides)
		for i := range sides {
			if right >= 0 && i != right {
				out = append(out, sides[i].Servers...)
			}
		}
	}
	for i := range r.result.Schema {
		note(r.result.Schema[i].Sides)
	}
	for i := range r.result.Tables {
		for j := range r.result.Tables[i].Examples {
			note(r.result.Tables[i].Examples[j].Sides)
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// majority returns the index of the side with over half the votes, or -1. Replicas do not vote, nor do nodes whose
// side of a split brain is not kept.
func (r *run) majority(sides []Side) int {
	votes, all, ruling := make([]int, len(sides)), 0, judge.Of(r.first)
	for _, s := range r.servers {
		if r.replica(s) || ruling.HasDiverged(s.node.ID) {
			continue
		}
		for i := range sides {
			if slices.Contains(sides[i].Servers, s.node.Name) {
				votes[i]++
				all++
			}
		}
	}
	return slices.IndexFunc(votes, func(v int) bool { return 2*v > all })
}

// undecided reports whether a split brain is on record, and no side of it was given up.
func (r *run) undecided() bool {
	return slices.ContainsFunc(r.first.Partings, func(p model.Parting) bool {
		return !slices.ContainsFunc(p.Sides, func(s model.PartedSide) bool { return s.GivenUp })
	})
}
