package recovery

import (
	"slices"

	"github.com/galeratop/galeratop/apart"
	"github.com/galeratop/galeratop/model"
)

// Whose data is kept is decided here, for all members at once, from the evidence alone. As long as members differ in a
// way that only a person can judge, there is a conflict and no decision, and so no node that may found a cluster.

// fate is what becomes of the data of one member.
type fate struct {
	// givenUp is why its data is replaced by SST. It is empty if the member has the data that is kept, or an earlier
	// point of it.
	givenUp string
	// ownWrites is set if it may have writes that the kept data lacks.
	ownWrites bool
}

// decision has the fate of every member. A nil decision keeps nobody, and gives nobody up.
type decision struct{ fates map[string]fate }

// newDecision is the only way to make one, so no member can be left out.
func newDecision(all members, fateOf func(*node) fate) *decision {
	d := &decision{fates: make(map[string]fate, len(all))}
	for _, n := range all {
		d.fates[n.ID] = fateOf(n)
	}
	return d
}

func (d *decision) of(n *node) fate {
	if d == nil {
		return fate{}
	}
	return d.fates[n.ID]
}

func (d *decision) keeps(n *node) bool { return d != nil && d.of(n).givenUp == "" }

// decide returns either the decision, or the conflict that a person has to end first.
func decide(w *world) (*decision, *conflict) {
	contenders := w.where(w.mayBeKept)
	if c := onlyLosersLeft(w, contenders); c != nil {
		return nil, c
	}
	for _, witness := range witnesses {
		c := witness(w, contenders)
		if c == nil {
			continue
		}
		if c.sides = within(c.sides, contenders); len(c.sides) > 1 {
			c.cover(w, contenders)
			return nil, c
		}
	}
	return newDecision(w.members, w.fateOf), nil
}

// mayBeKept reports whether a member has data that nobody has decided against.
func (w *world) mayBeKept(n *node) bool {
	if n.dead || n.isEmpty() || w.isContained(n) {
		return false
	}
	// A node that was given up for a partner still stands for their side, if that partner has lost its data since.
	standsForSide := func(p model.Parting) bool {
		side := p.Side(n.ID)
		if side < 0 || p.Sides[side].GivenUp {
			return false
		}
		partners := members(w.withIDs(p.Sides[side].Nodes)).where(func(o *node) bool { return !o.givenUp })
		return len(partners) > 0 && len(partners.where((*node).isEmpty)) == len(partners)
	}
	return !n.givenUp || slices.ContainsFunc(w.Partings, standsForSide)
}

// within returns what is left of some sides without the nodes that are not among those given.
func within(sides [][]*node, all members) (left [][]*node) {
	for _, side := range sides {
		if side = all.where(func(n *node) bool { return slices.Contains(side, n) }); len(side) > 0 {
			left = append(left, side)
		}
	}
	return left
}

// cover places the contenders of which the witness has said nothing. One that goes with a single side joins it. One
// that goes with several is from before they parted, and follows the choice. Any other is a side of its own.
func (c *conflict) cover(w *world, contenders members) {
	for _, n := range contenders {
		if c.sideOf(n) >= 0 {
			continue
		}
		var fitting []int
		for i, side := range c.sides {
			if w.goesWith(n, side) {
				fitting = append(fitting, i)
			}
		}
		switch {
		case len(fitting) == 1:
			c.sides[fitting[0]] = append(c.sides[fitting[0]], n)
		case len(fitting) > 1:
			c.earlier = append(c.earlier, n)
		case w.isChoosable(n):
			c.sides = append(c.sides, []*node{n})
		}
	}
}

func (c *conflict) sideOf(n *node) int {
	return slices.IndexFunc(c.sides, func(side []*node) bool { return slices.Contains(side, n) })
}

// isChoosable reports whether a node is known to have data from which a cluster could go on.
func (w *world) isChoosable(n *node) bool {
	return n.Up() || (n.state == isStopped && w.positionOf(n).none == "")
}

// keeping returns the decision for one side. Whoever is not known to go with it is given up.
func (c *conflict) keeping(w *world, side int) *decision {
	return newDecision(w.members, func(n *node) fate {
		follows := slices.Contains(c.earlier, n) && w.goesWith(n, c.sides[side])
		if follows || slices.Contains(c.sides[side], n) {
			return fate{}
		}
		return fate{givenUp: byChoice, ownWrites: true}
	})
}

// resolveChoice returns the ID of the named node, and those of all that are given up if it is kept. keep is "" if the
// node is on no side.
func (w *world) resolveChoice(name string) (keep string, losers []string) {
	if w.open == nil {
		return "", nil
	}
	for side, nodes := range w.open.sides {
		if i := slices.IndexFunc(nodes, func(n *node) bool { return n.Name == name }); i >= 0 {
			d := w.open.keeping(w, side)
			return nodes[i].ID, ids(w.where(func(n *node) bool { return !d.keeps(n) }))
		}
	}
	return "", nil
}

const byChoice = "its writes were given up: another node's data is kept, or it was declared lost"

// fateOf returns the fate of a member when no conflict is open.
func (w *world) fateOf(n *node) fate {
	if w.isContained(n) {
		return fate{givenUp: "it belongs to the old history", ownWrites: n.givenUp}
	}
	if n.givenUp {
		return fate{givenUp: byChoice, ownWrites: true}
	}
	f := fate{givenUp: w.whyUnfit(n)}
	isOutside := n.state != inPrimary && n.state != isJoining
	if len(w.primaries) != 1 || !w.keptSideServes() || !isOutside {
		return f
	}
	f.ownWrites = apart.Why(w.Snapshot, n.ID, noPosition) != ""
	if f.givenUp == "" {
		f.givenUp = w.whyApart(n)
	}
	return f
}

func (ms members) keptSideServes() bool {
	return slices.ContainsFunc(ms.inState(inPrimary), func(n *node) bool { return !n.givenUp })
}

// whyUnfit returns why a node's data cannot be used, whatever it is compared with; "" if it can.
func (w *world) whyUnfit(n *node) string {
	switch {
	case n.state == isStopped && n.reading.Broken != "":
		return "its server cannot read its data"
	case n.state == isStopped && w.canBeRepaired(n):
		return "its error log says that its data is damaged"
	case w.isAway(n) && w.Choices.Way[n.ID] == waySST && w.keptSideServes():
		return "nothing proves that its rows match the cluster's, and you chose to replace them by SST"
	case n.Up() && n.WithoutGalera() && w.finding("unreplicated", n.ID) != nil:
		return "it runs without Galera, so what was written to it reached no other node"
	}
	return ""
}

// whyApart returns why the data of a node outside the cluster differs from the cluster's; "" if nothing suggests that.
func (w *world) whyApart(n *node) string {
	at := noPosition
	switch p := w.positionOf(n); {
	case n.Up() && n.WithoutGalera():
		return "" // it may be a replica, whose data an SST would replace
	case n.Up():
		at = apart.PositionOf(n.Node)
	case p.Exact() && p.none == "":
		at = apart.Position{History: p.UUID, Seqno: p.Seqno}
	}
	return apart.Why(w.Snapshot, n.ID, at)
}

// losers returns the IDs of the nodes that are given up with writes of their own.
func (w *world) losers() []string {
	return ids(w.where(func(n *node) bool { return n.givenUp || w.decision.of(n).ownWrites }))
}
