package judge

import (
	"cmp"
	"slices"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
)

// Kept returns the IDs of the nodes in sight whose side is kept, and why. It returns none unless several sides are Primary.
func (r *Ruling) Kept() (ids []string, by model.KeptBy) {
	if len(r.sides) < 2 || r.kept == nil {
		return nil, ""
	}
	for _, n := range r.nodes {
		if n.side == r.kept {
			ids = append(ids, n.ID)
		}
	}
	return ids, r.keptBy
}

// Because says why a side is kept.
func Because(by model.KeptBy) string {
	switch by {
	case model.KeptByChoice:
		return "a person chose that side"
	case model.KeptByMajority:
		return "that side has the majority by weight"
	default:
		return "no side is known to have a majority, so this is only a guess"
	}
}

var lostTo = map[model.KeptBy]Reason{
	model.KeptByChoice: NotChosen, model.KeptByMajority: Minority, model.KeptByDefault: NoMajority,
}

// chooseSide sets the Primary side that is kept, and why the others are not.
func (r *Ruling) chooseSide(views []view) {
	if len(r.sides) == 0 {
		return
	}
	total := int64(0)
	if len(r.sides) > 1 || r.policy.OnlyKeptData {
		total = r.weigh(views)
	}
	best := slices.MaxFunc(r.sides, func(a, b *side) int { return r.compareSides(a, b, views) })
	if r.yieldsToUnseen(best) {
		r.lost = OutOfSight
		return
	}
	r.kept, r.keptBy = best, r.whyKept(best, total)
	r.lost = lostTo[r.keptBy]
}

// compareSides orders by a person's choice, by what was concluded before, and by weight. Among equals the clients stay
// where they are. If that is unknown, it is the side with more writes, or, if the histories differ, the one that was not
// started anew.
func (r *Ruling) compareSides(a, b *side, views []view) int {
	prefer := func(is func(*side) bool) int { return lists.FalseFirst(is(a), is(b)) }
	x, y := a.newest.Status(), b.newest.Status()
	writes := 0
	if x.ClusterStateUUID == y.ClusterStateUUID {
		writes = cmp.Compare(x.LastCommitted.V, y.LastCommitted.V)
	}
	return cmp.Or(
		-prefer((*side).shut),
		prefer(func(s *side) bool { return r.hasKeptData(s, r.snapshot.Partings) }),
		prefer(func(s *side) bool { return r.hasKeptData(s, r.unstored()) }),
		cmp.Compare(a.weight, b.weight),
		prefer(r.getsWriters),
		prefer(func(s *side) bool { return len(views) > 0 && s.wasIn(views[len(views)-1]) }),
		writes,
		BySeniority(b.senior(), a.senior()),
	)
}

func (r *Ruling) getsWriters(s *side) bool {
	return slices.ContainsFunc(r.snapshot.Balancers, func(b model.Balancer) bool {
		return b.Up() && slices.ContainsFunc(b.Backends, func(x model.Backend) bool {
			return x.Role == model.PoolWrites && x.Connections.V > 0 && s.has(func(n *node) bool { return n.ID == x.Node })
		})
	})
}

func (s *side) senior() *model.Node {
	return slices.MinFunc(s.nodes, func(a, b *node) int { return BySeniority(a.Node, b.Node) }).Node
}

// BySeniority puts the server first that has run longest. One that was restarted thus comes last.
func BySeniority(a, b *model.Node) int {
	return cmp.Or(cmp.Compare(uptime(b), uptime(a)), humanize.CompareNatural(a.Name, b.Name), cmp.Compare(a.ID, b.ID))
}

// uptime is in whole seconds, so that all who ask at one time get the same order; 0 if the node never answered.
func uptime(n *model.Node) int64 {
	return n.Status().Uptime.Or(0) + int64(n.Age.Round(time.Second).Seconds())
}

func (r *Ruling) whyKept(best *side, total int64) model.KeptBy {
	if !best.shut() && (slices.ContainsFunc(r.sides, (*side).shut) || r.winnersAreShut(best)) {
		return model.KeptByChoice
	}
	for _, p := range slices.Concat(r.snapshot.Partings, r.unstored()) {
		beaten := func(s *side) bool { return !r.hasKeptData(s, []model.Parting{p}) }
		if slices.ContainsFunc(r.sides, beaten) && !beaten(best) {
			_, by := r.recordedSide(&p)
			return by
		}
	}
	return byWeight(best.weight, total)
}

func byWeight(weight, total int64) model.KeptBy {
	if model.KeepsQuorum(total, weight, 0) {
		return model.KeptByMajority
	}
	return model.KeptByDefault
}

// winners returns the nodes that a side has lost to, in split brains that are not known to be over.
func (r *Ruling) winners(s *side) (nodes []*node) {
	for _, p := range slices.Concat(r.snapshot.Partings, r.unstored()) {
		if p.Ongoing && !r.hasKeptData(s, []model.Parting{p}) {
			kept, _ := r.recordedSide(&p)
			nodes = append(nodes, r.nodesOf(p.Sides[kept])...)
		}
	}
	return nodes
}

func (r *Ruling) winnersAreShut(s *side) bool {
	winners := r.winners(s)
	return len(winners) > 0 && !slices.ContainsFunc(winners, func(n *node) bool { return !n.shut })
}

// yieldsToUnseen reports whether the best side in sight must yield to nodes that do not answer. It must if it has lost
// to them in a split brain. Under OnlyKeptData, it also must if they outweigh it.
func (r *Ruling) yieldsToUnseen(best *side) bool {
	winners := r.winners(best)
	if slices.ContainsFunc(winners, func(n *node) bool { return n.side != nil && !n.shut }) {
		return false // the sides were compared
	}
	hidden := func(n *node) bool { return n.mayRunUnseen() && !n.shut && !best.lists(n) }
	return slices.ContainsFunc(winners, hidden) || (r.policy.OnlyKeptData && r.hiddenWeight(best) > best.weight)
}

// lostForGood reports whether all nodes of a side have lost to a majority or to a person's choice. That holds while the
// winners are down, until a person disables them all.
func (r *Ruling) lostForGood(s *side) (by model.KeptBy, lost bool) {
	if s == nil || !r.policy.OnlyKeptData {
		return "", false
	}
	for _, p := range slices.Concat(r.snapshot.Partings, r.unstored()) {
		kept, by := r.KeptSide(&p)
		hasNotLost := func(n *node) bool { return p.Side(n.ID) < 0 || p.Side(n.ID) == kept }
		mayReturn := func(n *node) bool { return !n.disabled && !r.snapshot.GivenUp(n.ID) }
		if by != model.KeptByDefault && !s.has(hasNotLost) && slices.ContainsFunc(r.nodesOf(p.Sides[kept]), mayReturn) {
			return by, true
		}
	}
	return "", false
}
