package recovery

import (
	"cmp"
	"slices"

	"github.com/galeratop/galeratop/actions/recovery/decide"
	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/history"
	"github.com/galeratop/galeratop/model/judge"
)

// factsOf turns the evidence into what package decide needs. It must not look at a fate.
func factsOf(w *world) *decide.Facts {
	f, ruling := &decide.Facts{}, judge.Of(w.Snapshot)
	for _, n := range w.members {
		f.Members = append(f.Members, memberOf(w, n))
	}
	for _, p := range w.primaries {
		f.Primaries = append(f.Primaries, f.Members.WithIDs(ids(w.membersOf(p))))
	}
	if len(w.primaries) > 1 {
		f.Kept, f.KeptBy = ruling.Kept()
	}
	for _, side := range w.sidesLastSeen() {
		f.LastSeen = append(f.LastSeen, f.Members.WithIDs(ids(side)))
	}
	for i := range w.Partings {
		p := decide.Parting{Parting: &w.Partings[i]}
		if len(p.Sides) > 1 {
			kept, by := ruling.KeptSide(p.Parting)
			p.Kept, p.KeptBy = p.Sides[max(kept, 0)].Nodes, by
		}
		f.Partings = append(f.Partings, p)
	}
	return f
}

var decideStates = map[nodeState]decide.State{
	inPrimary: decide.Primary, isJoining: decide.Joining, nonPrimary: decide.NonPrimary, outside: decide.Outside,
	isStopped: decide.Stopped,
}

func memberOf(w *world, n *node) *decide.Member {
	p := n.position
	held := n.isHeld() || (len(w.Choices.Losers) == 0 && w.isHeldWithItsSide(n))
	m := &decide.Member{
		ID: n.ID, Name: n.Name, State: decideStates[n.state], Log: n.log,
		ChosenAgainst: n.chosenAgainst, Dead: n.dead,
		Held:  held && !w.Choices.ownHolds[n.ID],
		Empty: n.isEmpty(), Contained: n.contained, Unusable: p.none != "", Usable: p.usable(),
		History: n.history(p), Last: n.lastPosition(), LastView: n.lastMembers(), LeftLast: n.leftLast(),
		Restored: n.whyRestored(), Outvoted: n.whyMayBeRight(), Unequal: n.Flaw(model.FlawUnequal),
		Damaged: n.isDamaged(), Unfit: whyUnfit(w, n),
	}
	m.NewBackup = n.chosenAgainst && m.Restored != "" && n.hasBackup() && w.mayKeepBackup(n)
	m.Nameless = slices.Contains(w.namelessMembers(), n) || (len(w.primaries) == 0 && p.usable() && !p.HasHistory())
	if n.state == isStopped {
		m.OnDisk, m.Backup = n.reading.Position().Exact(), n.reading.Position()
	}
	if len(w.primaries) == 1 && n.state != inPrimary && n.state != isJoining {
		m.OwnWrites, m.Unconfirmed = whyAhead(w, n), !sampledSince(w, n)
		m.Apart, m.WroteApart = whyApart(w, n), splitbrain.Why(w.Snapshot, n.ID, noPosition) != ""
	}
	return m
}

// history returns the state UUID of a node that is in no Primary Component, or "".
func (n *node) history(p position) string {
	switch uuid := n.Status().ClusterStateUUID; {
	case n.state == nonPrimary && history.IsSet(uuid):
		return uuid
	case p.usable():
		return cmp.Or(p.UUID, "0")
	}
	at, _ := n.noted()
	return at.UUID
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

// whyAhead returns the evidence that a node outside the group has writes of its own; "" if there is none.
func whyAhead(w *world, n *node) string {
	switch {
	case n.WithoutGalera(), n.wasOutvoted():
		return ""
	case n.state != isStopped:
		return splitbrain.PositionMismatch(w.Snapshot, n.ID, splitbrain.PositionOf(n.Node))
	case n.reading.State.RestoresPrimary():
		return "its gvwstate.dat shows it alone in its last view, while the cluster was elsewhere"
	}
	p := n.position
	if p.none != "" || !p.Exact() {
		return ""
	}
	nameless := func(o *node) bool { return o.Status().NoHistory() }
	if !p.HasHistory() && !slices.ContainsFunc(w.inState(inPrimary), nameless) {
		return "its data comes from a cluster without a history, whose seqnos mean nothing here"
	}
	return splitbrain.PositionMismatch(w.Snapshot, n.ID, p.Position)
}

// sampledSince reports whether the group was sampled after a node was seen stopped. An older sample can make the group
// seem behind.
func sampledSince(w *world, n *node) bool {
	if n.state != isStopped {
		return true
	}
	stopped := cmp.Or(n.seenStopped, n.reading.At)
	return slices.ContainsFunc(w.inState(inPrimary), func(o *node) bool { return o.Sample.At.After(stopped) })
}

// lastMembers returns the members of the last Primary Component of a node that is in none, by their gcomm UUIDs; nil
// if they are unknown. Unlike error logs, these traces are not rotated away.
func (n *node) lastMembers() (uuids []string) {
	if n.state == nonPrimary && n.Sample.Slow.Members != nil {
		for _, m := range n.Sample.Slow.Members.Rows {
			uuids = append(uuids, m.UUID)
		}
		return uuids
	}
	if n.state != isStopped {
		return nil
	}
	if v := n.reading.State.Gvwstate.Value; v != nil {
		return v.Members
	}
	if n.leftLast() {
		return []string{n.ID}
	}
	return nil
}

// leftLast reports whether a stopped node was alone in its last view. Without a history, the flag is only the default.
func (n *node) leftLast() bool {
	return n.state == isStopped && !n.reading.LacksHistory() && n.reading.SafeToBootstrap()
}

// whyUnfit returns why a node's data cannot be used, whatever it is compared with; "" if it can.
func whyUnfit(w *world, n *node) string {
	wanted := func(o *node) bool { return !o.chosenAgainst }
	switch {
	case n.state == isStopped && n.reading.Broken != "":
		return "its server cannot read its data"
	case n.state == isStopped && w.needsRebuild(n):
		return "its error log says that its data is damaged"
	case n.isAway() && n.way == waySST && slices.ContainsFunc(w.inState(inPrimary), wanted):
		return "nothing proves that its rows match the cluster's, and you chose to replace them by SST"
	case n.Up() && n.WithoutGalera() && w.finding("unreplicated", n.ID) != nil:
		return "it runs without Galera, so what was written to it reached no other node"
	}
	return ""
}

// whyApart returns why the data of a node outside the cluster differs from the cluster's; "" if nothing suggests that.
func whyApart(w *world, n *node) string {
	at := noPosition
	switch p := n.position; {
	case n.Up() && n.WithoutGalera():
		return "" // it may be a replica, whose data an SST would replace
	case n.Up():
		at = splitbrain.PositionOf(n.Node)
	case p.Exact() && p.none == "":
		at = p.Position
	}
	return splitbrain.Why(w.Snapshot, n.ID, at)
}
