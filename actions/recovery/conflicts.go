package recovery

import (
	"cmp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/apart"
	"github.com/galeratop/galeratop/internal/judge"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/phrase"
)

const compareFirst = "compare the sides first: only one that runs can still change"

// concurrentPrimaries returns the conflict between Primary Components that exist side by side.
func concurrentPrimaries(w *world) *conflict {
	c := &conflict{
		code: "concurrent-primaries", title: "Which side do you keep?", means: splitMeans,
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
		return slices.ContainsFunc(w.primaries, func(o *model.Component) bool { return o != c && slices.Contains(slices.Concat(o.Nodes, o.Silent), id) })
	}
	return w.withIDs(slices.Concat(c.Nodes, slices.DeleteFunc(slices.Clone(c.Silent), claimed)))
}

// pastSplit returns the conflict between the sides of a split brain that is over.
func pastSplit(w *world) *conflict {
	p := w.undecided()
	if p == nil {
		return nil
	}
	c := &conflict{
		code: "past-split", title: "Whose data do you keep? A split brain left two versions of it", means: partedMeans, proof: p.Proof,
		fork: p.Fork, since: p.Since, advice: compareFirst,
	}
	kept, by := judge.Of(w.Snapshot).KeptSide(p)
	c.kept, c.keptBy = p.Sides[kept].Nodes, by
	for _, s := range p.Sides {
		all := w.withIDs(s.Nodes)
		side, hollow := slices.DeleteFunc(slices.Clone(all), (*node).isEmpty), slices.DeleteFunc(all, func(n *node) bool { return !n.isEmpty() })
		if len(side) == 0 {
			c.gone = append(c.gone, hollow...)
			continue
		}
		c.sides, c.emptyNodes = append(c.sides, side), append(c.emptyNodes, hollow)
	}
	if len(c.sides) < 2 {
		return nil
	}
	return c
}

// isEmpty reports whether a node has no data that could be kept.
func (n *node) isEmpty() bool {
	return n.state == isStopped && (n.reading.IncompleteSST() || n.reading.State.Empty)
}

// onlyLosersLeft returns the conflict when all nodes are down and every node with data was given up: one of them must
// be kept after all.
func onlyLosersLeft(w *world) *conflict {
	c := &conflict{
		code: "only-losers", title: "Whose data do you keep? Only data that was given up is left",
		means: "The only stopped nodes with complete data are ones that were given up before.", advice: compareFirst,
	}
	for _, n := range w.inState(isStopped) {
		if !n.isEmpty() && slices.Contains(w.Choices.Losers, n.ID) {
			c.sides = append(c.sides, []*node{n})
		}
	}
	if len(w.candidates()) > 0 || len(c.sides) == 0 {
		return nil
	}
	return c
}

// splitWhenLastSeen returns the conflict between nodes that are all down and were last seen in different Primary
// Components. Their seqnos are not comparable, despite the shared history.
func splitWhenLastSeen(w *world) *conflict {
	sides := w.sidesLastSeen()
	if len(w.candidates()) > 0 { // otherwise only given-up sides are left
		sides = slices.DeleteFunc(sides, w.Choices.gaveUp)
	}
	if len(sides) < 2 || slices.ContainsFunc(slices.Concat(sides...), func(n *node) bool { return n.ID == w.Choices.Keep }) {
		return nil // the others are losers then, so not candidates
	}
	return &conflict{
		code: "split-last-seen", title: "Which side do you keep? The nodes were in a split brain when they went down",
		means: splitMeans + " Their seqnos cannot be compared, although they share one history.", sides: sides, advice: compareFirst,
	}
}

// gaveUp reports whether all nodes of a side were given up.
func (c *Choices) gaveUp(side []*node) bool {
	return !slices.ContainsFunc(side, func(n *node) bool { return !slices.Contains(c.Losers, n.ID) })
}

// splitOnDisk returns the conflict between stopped nodes whose state files show that their last Primary Components were
// disjoint. Unlike error logs, these files are not rotated away.
func splitOnDisk(w *world) *conflict {
	all, here := w.candidates(), map[string]bool{}
	for _, c := range all {
		if members := c.lastMembers(); members != nil {
			here[members[0]] = true
		}
	}
	var views []view
	var told []candidate
	for _, c := range all {
		members := c.lastMembers()
		// A member that is gone may be here under another ID: IDs change with each start.
		if members != nil && !slices.ContainsFunc(members, func(m string) bool { return !here[m] }) {
			views, told = mergeView(views, view{members, []*node{c.node}}), append(told, c)
		}
	}
	if len(views) < 2 || w.sharedLineage(told) {
		return nil
	}
	return &conflict{
		code: "split-on-disk", title: "Which side do you keep? Their files show that the nodes were not in one cluster when they went down",
		means: splitMeans + " Their seqnos cannot be compared, although they share one history. The error logs say no more.", sides: nodesOf(views), advice: compareFirst,
	}
}

// lastMembers returns the members of the node's last Primary Component from its files, itself first; nil if unknown.
// The last node of a cleanly stopped group is marked safe.
func (c *candidate) lastMembers() []string {
	switch v, g := c.reading.State.Gvwstate, c.reading.State.Grastate.Value; {
	case !v.Known():
		return nil
	case v.Value != nil:
		return append([]string{v.Value.Me}, v.Value.Members...)
	case g != nil && g.SafeToBootstrap:
		return []string{c.ID}
	}
	return nil
}

// sharedLineage reports whether the error logs prove that the nodes' data has not diverged.
func (e *Evidence) sharedLineage(all []candidate) bool {
	for i, a := range all {
		for _, b := range all[:i] {
			if e.Logs[a.ID].Shares(e.Logs[b.ID], min(a.Seqno, b.Seqno)) != apart.Shared {
				return false
			}
		}
	}
	return true
}

// unknownSide returns the conflict between the kept side of a split brain and stopped nodes that were on no side,
// unless a log proves that they have its data. Otherwise one that is ahead would be bootstrapped and replace the chosen
// data.
func unknownSide(w *world) *conflict {
	all := w.candidates()
	for i := range w.Partings {
		sides := w.Partings[i].Sides
		if !slices.ContainsFunc(sides, func(s model.PartedSide) bool { return s.GivenUp }) {
			continue
		}
		var kept, others []candidate
		for _, c := range all {
			if slices.ContainsFunc(sides, func(s model.PartedSide) bool { return slices.Contains(s.Nodes, c.ID) }) {
				kept = append(kept, c)
			} else {
				others = append(others, c)
			}
		}
		others = slices.DeleteFunc(others, func(o candidate) bool {
			return slices.ContainsFunc(kept, func(k candidate) bool { return w.sharedLineage([]candidate{o, k}) })
		})
		if len(kept) == 0 || len(others) == 0 {
			continue
		}
		c := &conflict{
			code: "unknown-side",
			title: "Whose data do you keep? Nothing shows which side of the split brain the data of " +
				names(nodesIn(others)) + " came from",
			means: "Their seqnos cannot be compared with those of the side that was kept.", sides: [][]*node{nodesIn(kept)}, advice: compareFirst,
		}
		for _, o := range others {
			c.sides = append(c.sides, []*node{o.node})
		}
		return c
	}
	return nil
}

func nodesIn(all []candidate) []*node {
	out := make([]*node, len(all))
	for i, c := range all {
		out[i] = c.node
	}
	return out
}

// severalHistories returns the conflict between nodes of different histories while none is Primary.
func severalHistories(w *world) *conflict {
	var histories lists.Groups[string, *node]
	for _, n := range w.inState(nonPrimary) {
		if uuid := n.Status().ClusterStateUUID; strings.Trim(uuid, "0-") != "" && !slices.Contains(w.Choices.Losers, n.ID) {
			histories.Add(uuid, n)
		}
	}
	for _, c := range w.candidates() {
		histories.Add(c.UUID, c.node)
	}
	sides := make([][]*node, len(histories.Keys))
	for i, uuid := range histories.Keys {
		sides[i] = histories.Of[uuid]
	}
	return historyConflict(sides)
}

// historyConflict returns the conflict between the nodes of several histories; nil if there is only one.
func historyConflict(sides [][]*node) *conflict {
	if len(sides) < 2 {
		return nil
	}
	return &conflict{
		code: "several-histories", title: "Whose history do you keep? The nodes belong to different ones", sides: sides,
		means: "Seqnos of different histories cannot be compared. One of them was started later, by a bootstrap or on an empty data directory, " +
			"and only you can say which one is the cluster.",
		advice: "find out which history holds your data: check the error logs, and when each history began",
	}
}

// leftBehind returns the conflict between the only Primary Component and outside nodes whose data is not part of its
// history: the group was bootstrapped without them, from older data or none.
func leftBehind(w *world) *conflict {
	group := w.membersOf(w.primaries[0])
	var strays []*node
	proof := []model.Evidence(nil)
	for _, n := range w.inState(isStopped, nonPrimary, outside) {
		if why := w.ownWrites(n); why != "" {
			strays, proof = append(strays, n), append(proof, row(n.Name, "its data", why))
		}
	}
	if len(strays) == 0 || len(group) == 0 {
		return nil
	}
	return &conflict{
		code: "left-behind",
		title: "Whose data do you keep? The cluster continued without writes that " +
			names(strays) + " " + phrase.Agree(len(strays), "has", "have"),
		means: "The Primary Component was bootstrapped again, or went on, without these writes. Being Primary now, or having more nodes, does not make its data the right one.",
		proof: proof, sides: [][]*node{group, strays}, advice: compareFirst,
	}
}

// ownWrites returns the evidence that a node outside the group has writes of its own that were not given up; "" if
// there is none.
func (w *world) ownWrites(n *node) string {
	switch {
	case slices.Contains(w.Choices.Losers, n.ID), n.WithoutGalera(), n.Exit != nil && n.Exit.Reason == model.ExitOutvoted, n.Status().State() == model.StateInconsistent:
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
	if !p.HasHistory() && !slices.ContainsFunc(w.inState(inPrimary), func(o *node) bool { return o.Status().NoHistory() }) {
		return "its data comes from a cluster without a history, whose seqnos mean nothing here"
	}
	at := apart.Position{History: p.UUID, Seqno: p.Seqno}
	if !w.sampledSince(n) {
		at.Seqno = -1 // its history is still valid evidence
	}
	return apart.PositionMismatch(w.Snapshot, n.ID, at)
}

// sampledSince reports whether the group was sampled after a stopped node's host was read. An older sample can make the
// group seem behind.
func (ms members) sampledSince(n *node) bool {
	return slices.ContainsFunc(ms.inState(inPrimary), func(o *node) bool { return o.Sample.At.After(n.reading.At) })
}

// contestedGroup asks whose data to keep before any is replaced.
func contestedGroup(w *world) *steps.Move {
	if len(w.primaries) != 1 {
		return nil
	}
	if c := cmp.Or(restoredBackup(w), lostVote(w), leftBehind(w)); c != nil {
		return w.askSide(c)
	}
	return nil
}
