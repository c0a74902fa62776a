package serve

import (
	"cmp"
	"maps"
	"slices"

	"github.com/galeratop/galeratop/galera"
	"github.com/galeratop/galeratop/model"
)

// side is the nodes in sight that are Primary together. The finding split-brain comes too late for a health check: it needs
// confirmation, and it cannot begin until the majority has noticed the loss, which takes evs.suspect_timeout.
type side struct {
	nodes  []*node
	newest *node // has its latest view
	weight int64 // in the last common view
}

// view has the weights of a Primary Component's members, by node ID.
type view map[string]int64

const keptViews = 64

// lists reports whether a node is a member of the side, in sight or not.
func (s *side) lists(n *node) bool {
	return s != nil && (n.side == s || (!n.seen && inView(s.newest, n)))
}

func (s *side) ids() []string {
	out := make([]string, len(s.nodes))
	for i, n := range s.nodes {
		out[i] = n.ID
	}
	return out
}

func (s *side) hasAny(ids []string) bool {
	return slices.ContainsFunc(s.nodes, func(n *node) bool { return slices.Contains(ids, n.ID) })
}

func (s *side) closed() bool {
	return !slices.ContainsFunc(s.nodes, func(n *node) bool { return !n.closed() })
}

func inView(of, n *node) bool { return of.Status().HasMember(n.IsMember) }

func viewNumber(n *node) int64 { return n.Status().ConfID.Or(0) }

// hasDropped reports whether a has gone on without b. A view without usable addresses proves nothing.
func hasDropped(a, b *node) bool {
	return viewNumber(a) >= viewNumber(b) && inView(a, a) && inView(b, b) && !inView(a, b)
}

func weightOf(n *node) int64 {
	if w, known := galera.WeightOf(n.Node); known {
		return w
	}
	return 1
}

// findSides divides the Primary Components further, for they join views that overlap.
func (r *round) findSides() []*side {
	var sides []*side
	for i := range r.snapshot.Components {
		first := len(sides)
		for _, n := range r.primaryNodes(&r.snapshot.Components[i]) {
			at := slices.IndexFunc(sides[first:], func(s *side) bool { return !hasDropped(s.newest, n) })
			if at < 0 {
				at, sides = len(sides)-first, append(sides, &side{newest: n})
			}
			n.side = sides[first+at]
			n.side.nodes = append(n.side.nodes, n)
		}
	}
	return sides
}

// primaryNodes returns those of a component, the latest view first. A node whose sample is from before it was dropped no
// longer counts as seen: it has probably stopped.
func (r *round) primaryNodes(c *model.Component) []*node {
	var nodes []*node
	for _, n := range r.nodes {
		if n.seen && !n.foreign && n.Status().InPrimary() && slices.Contains(c.Nodes, n.ID) {
			nodes = append(nodes, n)
		}
	}
	for _, n := range nodes {
		n.seen = !slices.ContainsFunc(nodes, func(o *node) bool {
			return hasDropped(o, n) && inView(n, o) && o.Sample.At.Sub(n.Sample.At) > r.snapshot.Interval/2
		})
	}
	nodes = slices.DeleteFunc(nodes, func(n *node) bool { return !n.seen })
	slices.SortStableFunc(nodes, func(a, b *node) int { return cmp.Compare(viewNumber(b), viewNumber(a)) })
	return nodes
}

// chooseSide sets the side that is kept, and why the others are not.
func (r *round) chooseSide() {
	sides := r.findSides()
	r.forgetLosses()
	if len(sides) == 0 {
		return
	}
	total := r.weigh(sides)
	best := slices.MaxFunc(sides, r.compareSides)
	switch {
	case r.outweighedOutOfSight(best):
		r.lost = outOfSight
		return
	case !best.closed() && slices.ContainsFunc(sides, (*side).closed):
		r.lost = notChosen
	case 2*best.weight > total:
		r.lost = minority
	default:
		r.lost = noMajority
	}
	r.kept, r.served = best, best.ids()
	for _, n := range r.nodes {
		switch {
		case n.side == best:
			n.past.lostTo = nil
		case n.side != nil && !inView(n, best.newest) && !inView(best.newest, n):
			n.past.lostTo = r.served
		}
	}
	if len(sides) == 1 {
		r.rememberView(best)
	}
}

// compareSides orders by a person's choice, then by weight. Among equals the clients stay where they are. After a cold start
// that is the side with more writes, or, if the histories differ, the one that was not started anew.
func (r *round) compareSides(a, b *side) int {
	x, y := a.newest.Status(), b.newest.Status()
	writes := 0
	if x.ClusterStateUUID == y.ClusterStateUUID {
		writes = cmp.Compare(x.LastCommitted.V, y.LastCommitted.V)
	}
	return cmp.Or(
		compareBools(b.closed(), a.closed()),
		cmp.Compare(a.weight, b.weight),
		compareBools(a.hasAny(r.served), b.hasAny(r.served)),
		writes,
		bySeniority(slices.MinFunc(b.nodes, bySeniority), slices.MinFunc(a.nodes, bySeniority)),
	)
}

// compareBools puts false first.
func compareBools(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return 1
	}
	return -1
}

// weigh sets the sides' weights and returns that of the last common view. It starts from what a side reports, since that
// includes arbitrators. If no common view was seen, the sides together stand for it.
func (r *round) weigh(sides []*side) (total int64) {
	common := r.commonView(sides)
	absent := maps.Clone(common)
	for _, s := range sides {
		status := s.newest.Status()
		weighted := status.ClusterWeight.Or(0) > 0
		s.weight = max(status.ClusterWeight.Or(0), 0)
		if !weighted {
			s.weight = status.ClusterSize.Or(0)
		}
		for _, n := range r.nodes {
			if !inView(s.newest, n) || (common == nil && s.lists(n)) {
				continue
			}
			if weighted {
				s.weight -= weightOf(n)
			} else {
				s.weight--
			}
			if s.lists(n) {
				s.weight += common[n.ID]
				delete(absent, n.ID)
			}
		}
		total += s.weight
	}
	for _, weight := range absent {
		total += weight
	}
	return total
}

// commonView returns the last view with nodes of several sides, or nil.
func (r *round) commonView(sides []*side) view {
	for _, v := range slices.Backward(r.views) {
		ids, present := slices.Collect(maps.Keys(v)), 0
		for _, s := range sides {
			if s.hasAny(ids) {
				present++
			}
		}
		if present > 1 {
			return v
		}
	}
	return nil
}

func (r *round) rememberView(s *side) {
	v := view{}
	for _, n := range r.nodes {
		if s.lists(n) {
			v[n.ID] = weightOf(n)
		}
	}
	r.views = append(slices.DeleteFunc(r.views, func(old view) bool { return maps.Equal(old, v) }), v)
	r.views = r.views[max(len(r.views)-keptViews, 0):]
}

// mayServeUnseen reports whether a node that does not answer may have clients all the same.
func (n *node) mayServeUnseen() bool { return !n.seen && !n.foreign && !n.refuses() && !n.closed() }

// forgetLosses ends a node's loss once none of those that it lost to can be serving apart from it.
func (r *round) forgetLosses() {
	for _, n := range r.nodes {
		apart := func(id string) bool {
			o := r.node(id)
			return o != nil && !n.side.lists(o) && (o.mayServeUnseen() || (o.side != nil && !o.closed()))
		}
		if !slices.ContainsFunc(n.past.lostTo, apart) {
			n.past.lostTo = nil
		}
	}
}

// outweighedOutOfSight reports whether the best side in sight must yield to nodes that do not answer. By default that takes
// a split brain that was seen: otherwise the side is as likely the survivor of a disaster, which somebody has bootstrapped.
func (r *round) outweighedOutOfSight(best *side) bool {
	var winners []string
	for _, n := range best.nodes {
		winners = append(winners, n.past.lostTo...)
	}
	hidden, winnerHidden := int64(0), false
	for _, n := range r.nodes {
		won := slices.Contains(winners, n.ID)
		if won && n.side != nil && !n.closed() {
			return false // the sides were compared
		}
		if n.mayServeUnseen() && !best.lists(n) && !n.Defunct() {
			hidden, winnerHidden = hidden+weightOf(n), winnerHidden || won
		}
	}
	return winnerHidden || (r.RequireMajority && hidden > best.weight)
}
