package judge

import (
	"cmp"
	"slices"

	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

// KeptSide returns the index of the side of a parting whose data is kept, and why. That holds however the nodes have
// merged or failed since: more nodes, or being Primary, do not make the other side's rows the right ones.
func (r *Ruling) KeptSide(p *model.Parting) (side int, by model.KeptBy) {
	decides := !concluded(p) || r.keptBy == model.KeptByChoice
	if decides && r.splitsNow(p) {
		for _, i := range r.ranked(p) {
			if !p.Sides[i].GivenUp && slices.ContainsFunc(r.nodesOf(p.Sides[i]), r.kept.lists) {
				return i, r.keptBy
			}
		}
	}
	return r.recordedSide(p)
}

// HasDiverged reports whether a node's rows are not the ones that are kept.
func (r *Ruling) HasDiverged(id string) bool {
	return slices.ContainsFunc(r.snapshot.Partings, func(p model.Parting) bool {
		own := p.Side(id)
		kept, _ := r.KeptSide(&p)
		return own >= 0 && (own != kept || p.Sides[own].GivenUp)
	})
}

// HoldsKeptWrites reports whether a new copy of its data could destroy writes of a side that is kept: the node is on that
// side, and no other node of it is known to have them, or a member that may become its donor lacks them.
func (r *Ruling) HoldsKeptWrites(id string) bool {
	return !r.HasDiverged(id) && slices.ContainsFunc(r.snapshot.Partings, func(p model.Parting) bool {
		if p.Side(id) < 0 {
			return false
		}
		keptDonor, otherDonor := false, false
		for _, n := range r.nodes {
			if n.side != nil && n.ID != id {
				keptDonor = keptDonor || !p.Separates(id, n.ID)
				otherDonor = otherDonor || p.Separates(id, n.ID)
			}
		}
		return otherDonor || !keptDonor
	})
}

// Conclusion returns a parting as it should be stored. ok is false while too little is known to bind others to it.
func (r *Ruling) Conclusion(p *model.Parting) (_ model.Parting, ok bool) {
	out := *p
	kept, by := r.KeptSide(p)
	out.Sides = slices.Clone(p.Sides)
	for i := range out.Sides {
		out.Sides[i].Kept = ""
	}
	out.Sides[kept].Kept = by
	out.Ongoing = (p.Ongoing || r.splitsNow(p)) && r.mayRunApart(&out)
	founded := concluded(p) || by == model.KeptByChoice || r.splitsNow(p) || r.weighed(p)
	return out, founded && !r.snapshot.Looking
}

func concluded(p *model.Parting) bool {
	return slices.ContainsFunc(p.Sides, func(s model.PartedSide) bool { return s.Kept != "" })
}

// recordedSide goes by a person's choice, by what was concluded, and else by the weights that the nodes have now.
func (r *Ruling) recordedSide(p *model.Parting) (side int, by model.KeptBy) {
	side = r.ranked(p)[0]
	var total int64
	rivals := 0
	for _, s := range p.Sides {
		total += r.weightOfSide(s)
		if !s.GivenUp {
			rivals++
		}
	}
	if rivals == 1 {
		return side, model.KeptByChoice
	}
	by = model.KeptByDefault
	if r.weighed(p) {
		by = byWeight(r.weightOfSide(p.Sides[side]), total)
	}
	return side, cmp.Or(p.Sides[side].Kept, by)
}

// weighed reports whether the weights of all nodes of a parting are known. One that was never seen may outweigh the rest.
func (r *Ruling) weighed(p *model.Parting) bool {
	return !slices.ContainsFunc(r.nodes, func(n *node) bool {
		_, known := galera.WeightOf(n.Node)
		return p.Side(n.ID) >= 0 && !known
	})
}

// ranked returns the indices of the sides, the best first.
func (r *Ruling) ranked(p *model.Parting) []int {
	order := make([]int, len(p.Sides))
	for i := range order {
		order[i] = i
	}
	primary := func(s model.PartedSide) bool {
		return slices.ContainsFunc(r.nodesOf(s), func(n *node) bool { return n.side != nil })
	}
	slices.SortStableFunc(order, func(i, j int) int {
		a, b := p.Sides[i], p.Sides[j]
		return cmp.Or(
			lists.FalseFirst(a.GivenUp, b.GivenUp),
			lists.FalseFirst(b.Kept != "", a.Kept != ""),
			cmp.Compare(r.weightOfSide(b), r.weightOfSide(a)),
			lists.FalseFirst(primary(b), primary(a)),
		)
	})
	return order
}

func (r *Ruling) weightOfSide(s model.PartedSide) (weight int64) {
	for _, n := range r.nodesOf(s) {
		weight += Weight(n.Node)
	}
	return weight
}

func (r *Ruling) nodesOf(s model.PartedSide) []*node {
	return slices.DeleteFunc(slices.Clone(r.nodes), func(n *node) bool { return !slices.Contains(s.Nodes, n.ID) })
}

// hasLost reports whether it was concluded that another side than the node's is kept.
func (r *Ruling) hasLost(n *node, p *model.Parting) bool {
	own := p.Side(n.ID)
	return own >= 0 && concluded(p) && own != r.ranked(p)[0]
}

// hasKeptData reports whether a side has a node that has lost none of the partings.
func (r *Ruling) hasKeptData(s *side, partings []model.Parting) bool {
	return s.has(func(n *node) bool {
		return !slices.ContainsFunc(partings, func(p model.Parting) bool { return r.hasLost(n, &p) })
	})
}

func (r *Ruling) lostOngoingSplit(n *node) bool {
	return slices.ContainsFunc(slices.Concat(r.snapshot.Partings, r.unstored()), func(p model.Parting) bool {
		return p.Ongoing && r.hasLost(n, &p) && r.mayRunApart(&p)
	})
}

// unstored returns the split brain that Memory knows of, if any. It is stored only once a finding has confirmed it.
func (r *Ruling) unstored() []model.Parting {
	if r.snapshot.Split == nil {
		return nil
	}
	return []model.Parting{*r.snapshot.Split}
}

// splitsNow reports whether a node of the kept side and one that the parting separates from it are Primary apart. One that
// does not answer counts if it was when it was last seen.
func (r *Ruling) splitsNow(p *model.Parting) bool {
	return r.kept != nil && slices.ContainsFunc(r.nodes, func(n *node) bool {
		apart := n.side != nil && n.side != r.kept && n.side.apartFrom(r.kept)
		lastApart := p.Ongoing && !n.seen && !r.kept.lists(n)
		return (apart || lastApart) && r.kept.has(func(o *node) bool { return p.Separates(n.ID, o.ID) })
	})
}

// mayRunApart reports whether a node that has lost may still be Primary apart from one of the kept side that serves.
func (r *Ruling) mayRunApart(p *model.Parting) bool {
	runs := func(n *node) bool { return n.side != nil || n.mayRunUnseen() }
	winners := r.nodesOf(p.Sides[r.ranked(p)[0]])
	return slices.ContainsFunc(r.nodes, func(loser *node) bool {
		return r.hasLost(loser, p) && runs(loser) && slices.ContainsFunc(winners, func(n *node) bool {
			return runs(n) && !n.shut && !loser.side.lists(n) && !n.side.lists(loser)
		})
	})
}

// presentSplit returns the sides that are Primary at once, or those of the last snapshot while they may still be; or nil.
func (r *Ruling) presentSplit() *model.Parting {
	if len(r.sides) < 2 || r.kept == nil {
		if p := r.snapshot.Split; p != nil && r.mayRunApart(p) {
			return p
		}
		return nil
	}
	p := &model.Parting{Known: model.PartingSeen}
	for _, s := range r.sides {
		var side model.PartedSide
		for _, n := range r.nodes {
			if s.lists(n) && (s == r.kept || !r.kept.lists(n)) {
				side.Nodes = append(side.Nodes, n.ID)
			}
		}
		if s == r.kept {
			side.Kept = r.keptBy
		}
		p.Sides = append(p.Sides, side)
		p.Ongoing = p.Ongoing || (s != r.kept && s.apartFrom(r.kept))
	}
	return p
}
