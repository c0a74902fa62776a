package recovery

import (
	"cmp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/apart"
	"github.com/galeratop/galeratop/internal/judge"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/phrase"
)

// witnesses each return the sides that one kind of evidence tells apart, or nil; the most telling come first. They get
// the members whose data may still be kept. Those that they leave out are placed by decide.
var witnesses = []func(*world, members) *conflict{
	concurrentPrimaries, pastSplit, splitWhenLastSeen, restoredBackup, lostVote, leftBehind, severalHistories,
	uncompared, unequalRows, heldApart, unknownSide, splitOnDisk,
}

// The codes of the conflicts that some step treats in its own way.
const (
	codeRestored   = "restored"
	codeConcurrent = "concurrent-primaries"
	codePastSplit  = "past-split"
	codeLastSeen   = "split-last-seen"
	codeUncompared = "uncompared"
	codeUnequal    = "unequal"
)

const (
	compareFirst  = "compare the sides first: only one that runs can still change"
	notComparable = " Their seqnos cannot be compared, although they share one history."
)

// concurrentPrimaries tells Primary Components apart that exist side by side.
func concurrentPrimaries(w *world, _ members) *conflict {
	if len(w.primaries) < 2 {
		return nil
	}
	c := &conflict{
		code: codeConcurrent, title: "Which side do you keep?", means: splitMeans,
		advice: "stop application writes to the side that you will give up, now, at the load balancer",
	}
	c.kept, c.keptBy = judge.Of(w.Snapshot).Kept()
	for _, p := range w.primaries {
		c.sides = append(c.sides, w.membersOf(p))
	}
	return c
}

// membersOf returns the nodes of a component, including unreachable ones that no other component claims.
func (w *world) membersOf(c *model.Component) []*node {
	claimed := func(id string) bool {
		return slices.ContainsFunc(w.primaries, func(o *model.Component) bool {
			return o != c && slices.Contains(slices.Concat(o.Nodes, o.Silent), id)
		})
	}
	return w.withIDs(slices.Concat(c.Nodes, slices.DeleteFunc(slices.Clone(c.Silent), claimed)))
}

// sidesOf returns the sides of a parting that still have some of these members.
func (ms members) sidesOf(p *model.Parting) (sides [][]*node) {
	for _, s := range p.Sides {
		sides = append(sides, ms.withIDs(s.Nodes))
	}
	return within(sides, ms)
}

// pastSplit tells the sides of a split brain apart that is over.
func pastSplit(w *world, all members) *conflict {
	for i := range w.Partings {
		p := &w.Partings[i]
		sides := all.sidesOf(p)
		if len(sides) < 2 || p.Known == model.PartingDeclared {
			continue
		}
		kept, by := judge.Of(w.Snapshot).KeptSide(p)
		return &conflict{
			code: codePastSplit, title: "Whose data do you keep? A split brain left two versions of it",
			means: partedMeans, advice: compareFirst, proof: p.Proof, fork: p.Fork, since: p.Since,
			sides: sides, kept: p.Sides[kept].Nodes, keptBy: by,
		}
	}
	return nil
}

// splitWhenLastSeen tells nodes apart that are all down, and were last seen in different Primary Components.
func splitWhenLastSeen(w *world, _ members) *conflict {
	if len(w.primaries) > 0 {
		return nil
	}
	return &conflict{
		code: codeLastSeen, title: "Which side do you keep? The nodes were in a split brain when they went down",
		means: splitMeans + notComparable, advice: compareFirst, sides: w.sidesLastSeen(),
	}
}

// leftBehind tells the only Primary Component from outside nodes whose data is not part of its history: it was
// bootstrapped without them, from older data or none.
func leftBehind(w *world, all members) *conflict {
	if len(w.primaries) != 1 || !w.keptSideServes() {
		return nil
	}
	c := &conflict{
		code: "left-behind", advice: compareFirst,
		means: "The Primary Component was bootstrapped again, or went on, without these writes. " +
			"Being Primary now, or having more nodes, does not make its data the right one.",
	}
	var strays []*node
	for _, n := range all.inState(isStopped, nonPrimary, outside) {
		if why := w.ownWrites(n); why != "" {
			strays, c.proof = append(strays, n), append(c.proof, row(n.Name, "its data", why))
			c.unconfirmed = c.unconfirmed || !w.sampledSince(n)
		}
	}
	c.title = "Whose data do you keep? The cluster continued without writes that " +
		names(strays) + " " + phrase.Agree(len(strays), "has", "have")
	c.sides = append([][]*node{w.membersOf(w.primaries[0])}, w.lineages(strays)...)
	return c
}

// ownWrites returns the evidence that a node outside the group has writes of its own; "" if there is none.
func (w *world) ownWrites(n *node) string {
	switch {
	case n.WithoutGalera(), n.wasOutvoted():
		return ""
	case n.state != isStopped:
		return apart.PositionMismatch(w.Snapshot, n.ID, apart.PositionOf(n.Node))
	case n.reading.State.RestoresPrimary():
		return "its gvwstate.dat shows it alone in its last view, while the cluster was elsewhere"
	}
	p := w.positionOf(n)
	if p.none != "" || !p.Exact() {
		return ""
	}
	nameless := func(o *node) bool { return o.Status().NoHistory() }
	if !p.HasHistory() && !slices.ContainsFunc(w.inState(inPrimary), nameless) {
		return "its data comes from a cluster without a history, whose seqnos mean nothing here"
	}
	return apart.PositionMismatch(w.Snapshot, n.ID, apart.Position{History: p.UUID, Seqno: p.Seqno})
}

// sampledSince reports whether the group was sampled after a node was seen stopped. An older sample can make the group
// seem behind.
func (w *world) sampledSince(n *node) bool {
	if n.state != isStopped {
		return true
	}
	stopped := cmp.Or(w.Choices.seenStopped[n.ID], n.reading.At)
	return slices.ContainsFunc(w.inState(inPrimary), func(o *node) bool { return o.Sample.At.After(stopped) })
}

// severalHistories tells nodes apart by their state UUIDs, while none is Primary.
func severalHistories(w *world, all members) *conflict {
	if len(w.primaries) > 0 {
		return nil
	}
	var histories lists.Groups[string, *node]
	for _, n := range all {
		at, known := n.noted()
		switch p := w.positionOf(n); n.state {
		case nonPrimary:
			at.UUID = n.Status().ClusterStateUUID
			known = strings.Trim(at.UUID, "0-") != ""
		case isStopped:
			at, known = p.Position, p.usable()
		}
		if known {
			histories.Add(at.UUID, n)
		}
	}
	if len(histories.Keys) < 2 {
		return nil
	}
	c := &conflict{
		code: "several-histories", title: "Whose history do you keep? The nodes belong to different ones",
		means: "Seqnos of different histories cannot be compared. One of them was started later, " +
			"by a bootstrap or on an empty data directory, and only you can say which one is the cluster.",
		advice: "find out which history holds your data: check the error logs, and when each history began",
	}
	for _, uuid := range histories.Keys {
		c.sides = append(c.sides, w.lineages(histories.Of[uuid])...)
	}
	return c
}

// heldApart tells held nodes from the others. A hold says that a recovery has found a node's data to differ, but not
// which data was kept. It outlasts logs and workstations, so it counts until a person has chosen again.
func heldApart(w *world, all members) *conflict {
	held := all.where(func(n *node) bool { return n.isHeld() && !w.Choices.ownHolds[n.ID] })
	if len(held) == 0 {
		return nil
	}
	c := &conflict{
		code: "held", name: "An earlier recovery has held a node", advice: "ask who has run recover, and whose data was kept",
		title: "Whose data do you keep? " + names(held) + " " + phrase.Agree(len(held), "is", "are") + " held",
		means: "galeratop holds a node whose data differs from the others'. Usually that node was given up. " +
			"Its seqno cannot be compared with theirs.",
		sides: w.lineages(held),
	}
	rest := all.where(func(n *node) bool { return !slices.Contains(held, n) })
	if slices.ContainsFunc(rest, w.isChoosable) {
		c.sides = append(w.lineages(rest), c.sides...)
	}
	return c
}

// unknownSide tells the side that was kept in a split brain from stopped nodes that were on no side. Otherwise one that
// is ahead would be bootstrapped, and replace the chosen data.
func unknownSide(w *world, all members) *conflict {
	for i := 0; len(w.primaries) == 0 && i < len(w.Partings); i++ {
		kept := slices.Concat(all.sidesOf(&w.Partings[i])...)
		if len(kept) == 0 {
			continue
		}
		c := &conflict{
			code: "unknown-side", advice: compareFirst, sides: [][]*node{kept},
			means: "Their seqnos cannot be compared with those of the side that was kept.",
		}
		if c.cover(w, all); len(c.sides) > 1 {
			c.title = "Whose data do you keep? Nothing shows which side of the split brain the data of " +
				names(slices.Concat(c.sides[1:]...)) + " came from"
			return c
		}
	}
	return nil
}

// splitOnDisk tells two nodes apart that were last in different Primary Components, while none is Primary.
func splitOnDisk(w *world, all members) *conflict {
	all = all.where(func(n *node) bool { return n.state == nonPrimary || w.positionOf(n).usable() })
	for i := 0; len(w.primaries) == 0 && i < len(all); i++ {
		for _, other := range all[i+1:] {
			if w.mayHaveParted(all[i], other) {
				return &conflict{
					code: "split-on-disk", means: splitMeans + notComparable, advice: compareFirst,
					title: "Which side do you keep? The nodes may not have been in one cluster when they went down",
					sides: [][]*node{{all[i]}, {other}},
				}
			}
		}
	}
	return nil
}

// onlyLosersLeft returns the conflict when every node with data was given up: one of them must be kept after all.
func onlyLosersLeft(w *world, contenders members) *conflict {
	// Beside a running cluster, a position that is of no use may yet be the one that is kept.
	mayHaveData := func(n *node) bool { return len(w.primaries) > 0 || w.positionOf(n).none == "" }
	if slices.ContainsFunc(contenders, mayHaveData) {
		return nil
	}
	c := &conflict{
		code: "only-losers", title: "Whose data do you keep? Only data that was given up is left",
		means: "The only nodes with complete data are ones that were given up before.", advice: compareFirst,
	}
	for _, n := range w.inState(isStopped, inPrimary, nonPrimary) {
		if n.givenUp && !n.isEmpty() {
			c.sides = append(c.sides, []*node{n})
		}
	}
	if c.sides == nil {
		return nil
	}
	return c
}
