package judge

import (
	"maps"
	"slices"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

// Weight returns what a node counts in a choice of sides: its pc.weight, or 1 if that is unknown.
func Weight(n *model.Node) int64 {
	if w, known := galera.WeightOf(n); known {
		return w
	}
	return 1
}

// weigh sets the sides' weights and returns that of the last common view. If none was seen, the sides together stand for it.
func (r *Ruling) weigh(views []view) (total int64) {
	components := make([]*model.Component, len(r.sides))
	for i, s := range r.sides {
		components[i] = s.component
	}
	common, founder := r.commonView(views), Founder(components)
	absent := maps.Clone(common)
	for _, s := range r.sides {
		s.weight = r.weightIn(common, s)
		if s.component == founder {
			s.weight = 0 // it had left the group, which went on by right; and its data may be old, or none
		}
		total += s.weight
		maps.DeleteFunc(absent, func(id string, _ int64) bool { return r.node(id) != nil && s.lists(r.node(id)) })
	}
	for _, weight := range absent {
		total += weight
	}
	return total
}

// weightIn starts from what a side reports, since that includes arbitrators.
func (r *Ruling) weightIn(common view, s *side) int64 {
	status := s.newest.Status()
	weight, of := status.ClusterWeight.Or(0), Weight
	if weight <= 0 {
		weight, of = status.ClusterSize.Or(0), func(*model.Node) int64 { return 1 }
	}
	for _, n := range r.nodes {
		switch {
		case s.lists(n) && common != nil && inView(s.newest, n):
			weight += common[n.ID] - of(n.Node)
		case !s.lists(n) && inView(s.newest, n): // it has not yet noticed that this one is gone
			weight -= of(n.Node)
		}
	}
	return weight
}

// commonView returns the last view with nodes of several sides, or nil.
func (r *Ruling) commonView(views []view) view {
	for _, v := range slices.Backward(views) {
		present := 0
		for _, s := range r.sides {
			if s.wasIn(v) {
				present++
			}
		}
		if present > 1 {
			return v
		}
	}
	return nil
}

func (s *side) wasIn(v view) bool {
	return s.has(func(n *node) bool { _, was := v[n.ID]; return was })
}

// hiddenWeight returns the weight of the members that may be serving out of sight, apart from a side.
//
// An address that is only in wsrep_cluster_address is no member: such lists are seldom cleaned up. It counts only beside a
// lone server, while no other member was ever seen from here.
func (r *Ruling) hiddenWeight(s *side) (weight int64) {
	otherMember := func(n *node) bool { return n != s.newest && !n.foreign && !n.NamedOnly() }
	trustList := s.newest.Status().ClusterSize.V == 1 && !slices.ContainsFunc(r.nodes, otherMember)
	for _, n := range r.nodes {
		member := !n.NamedOnly() || (trustList && !n.Defunct())
		hasLeft := !n.Found.Stopped.IsZero() || n.Found.StoppedCleanly || n.Found.Outvoted
		if hasLeft && !r.policy.RequireMajority {
			continue
		}
		if member && n.mayRunUnseen() && !n.shut && !s.lists(n) && !r.hasMoved(n, s) {
			weight += Weight(n.Node)
		}
	}
	return weight
}

// hasMoved reports whether a node that does not answer is only the former address of a member.
func (r *Ruling) hasMoved(n *node, s *side) bool {
	return n.SharedName != "" && slices.ContainsFunc(r.nodes, func(o *node) bool { return s.lists(o) && o.OwnName() == n.SharedName })
}
