package recovery

import (
	"slices"

	"github.com/galeratop/galeratop/actions/recovery/decide"
)

// conflict is the open question of package decide, with its sides as nodes.
type conflict struct {
	*decide.Conflict
	sides   [][]*node
	earlier []*node
}

// setFates is the only place that sets a fate or a conflict.
func setFates(w *world) {
	fates, open := decide.Decide(factsOf(w))
	for i, n := range w.members {
		n.fate = fates[i]
	}
	if open == nil {
		return
	}
	nodesOf := func(side decide.Members) (all []*node) {
		for _, m := range side {
			all = append(all, w.find(m.ID))
		}
		return all
	}
	w.open = &conflict{Conflict: open, earlier: nodesOf(open.Earlier)}
	for _, side := range open.Sides {
		w.open.sides = append(w.open.sides, nodesOf(side))
	}
}

// resolveChoice is decide's Keep, for a question that may have ended.
func (w *world) resolveChoice(name string) (keep string, losers []string) {
	if w.open == nil {
		return "", nil
	}
	return w.open.Keep(name)
}

func (n *node) isKept() bool { return n.fate.Kept }

func (ms members) keptSideServes() bool {
	return slices.ContainsFunc(ms.inState(inPrimary), func(n *node) bool { return !n.fate.GivenUp })
}

// losers returns the IDs of the nodes that are given up with writes of their own.
func (ms members) losers() []string {
	return ids(ms.where(func(n *node) bool { return n.fate.GivenUp || n.fate.OwnWrites }))
}
