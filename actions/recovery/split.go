package recovery

import (
	"cmp"
	"slices"

	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/apart"
	"github.com/galeratop/galeratop/internal/judge"
	"github.com/galeratop/galeratop/internal/lookup"
	"github.com/galeratop/galeratop/model"
)

const splitMeans = "Each side takes writes that the others never see. Galera never merges them, not even once the network is back. " +
	"The sides share a history, so a node of the wrong side that is merely restarted may get IST and report " +
	"Synced with rows that differ: it has to rejoin by SST."

// sideVariables are those that the line of a side sums up.
var sideVariables = []string{
	"wsrep_cluster_status", "wsrep_incoming_addresses", "wsrep_cluster_state_uuid", "wsrep_cluster_conf_id",
	"wsrep_last_committed",
}

// bootstrappedAlone handles a node that was bootstrapped while its peers were up.
func bootstrappedAlone(w *world) *steps.Move {
	f := w.finding("founded-alone", "")
	if f == nil || len(w.primaries) < 2 || w.Choices.Keep != "" {
		return nil
	}
	n := w.find(f.About)
	if n == nil || n.state != inPrimary || w.isKept(n.ID) {
		return nil
	}
	if log := w.Logs[n.ID]; log != nil && !log.Restored.IsZero() {
		return nil // that may be no accident: a backup was bootstrapped
	}
	otherWay := ""
	if len(w.Balancers) == 0 { // else it is drained by now, and closing the others would leave clients no node
		otherWay = " To keep its data instead, first set wsrep_reject_queries=ALL on the other nodes."
	}
	saysMore := func(e model.Evidence) bool { return !slices.Contains(sideVariables, e.Variable) }
	return w.stopLoser(n, steps.Move{
		Found: f.Evidence, Sides: w.sides(), Routine: slices.DeleteFunc(slices.Clone(f.Evidence), saysMore),
		Means: f.Title + ". It rejoins by SST only, after its data has been copied." + otherWay,
	})
}

// isKept reports whether the judge keeps the node's side of several that are Primary. A finding may be a moment older.
func (w *world) isKept(id string) bool {
	kept, _ := judge.Of(w.Snapshot).Kept()
	return slices.Contains(kept, id)
}

// splitBrain handles several Primary Components.
func splitBrain(w *world) *steps.Move {
	if len(w.primaries) < 2 {
		return nil
	}
	keep := w.kept()
	if keep == nil || !w.allGivenUp(keep) {
		if w.finding("split-brain", "") == nil && w.finding("founded-alone", "") == nil {
			return &steps.Move{
				Kind: steps.Watch, Code: "unconfirmed", Title: "Several Primary Components detected: checking again",
				Found: w.rows(w.members), Sides: w.sides(),
				Means: "While the membership changes, nodes may briefly show two views.",
			}
		}
		c := concurrentPrimaries(w)
		if at, _ := w.forkOf(c.sides); !at.Known && w.Looking && w.hasHostAccess() {
			return &steps.Move{
				Kind: steps.Watch, Code: "reading-logs", Title: readLogs, Found: w.rows(w.members), Sides: w.sides(),
				Means: "They show what each side has written by itself, which is what you give up by choosing. This takes a few seconds.",
			}
		}
		return w.askSide(c)
	}
	for _, n := range w.inState(inPrimary, isJoining) {
		if other := lookup.ComponentOf(w.Snapshot, n.ID); other != nil && other.Primary && other != keep {
			return w.stopLoser(n, steps.Move{Found: w.rows(w.members), Sides: w.sides(), Means: splitMeans})
		}
	}
	return nil
}

// kept returns the Primary Component of the chosen node, which may be unreachable by now.
func (w *world) kept() *model.Component {
	for _, p := range w.primaries {
		if slices.ContainsFunc(w.membersOf(p), func(n *node) bool { return n.ID == w.Choices.Keep }) {
			return p
		}
	}
	return nil
}

// allGivenUp reports whether all other sides were given up; a choice from an earlier split brain does not count. The
// kept component may still contain nodes that diverged earlier.
func (w *world) allGivenUp(keep *model.Component) bool {
	for _, p := range w.primaries {
		for _, id := range p.Nodes {
			if given := slices.Contains(w.Choices.Losers, id); !given && p != keep || given && id == w.Choices.Keep {
				return false
			}
		}
	}
	return true
}

const noneServes = "NO NODE SERVES CLIENTS from the last stop until the side that is kept runs again"

// stopLoser stops a node whose side was given up.
func (w *world) stopLoser(n *node, m steps.Move) *steps.Move {
	m.Code, m.Title = "given-up", "Stop "+n.Name+", whose side is given up"
	m.Will = []string{"its clients are disconnected, and its writes are saved for galeratop salvage"}
	m.Lost = []string{"nothing yet: its data stays where it is"}
	for _, side := range m.Sides {
		if line := w.ownLines[cmp.Or(side.Nodes...)]; line.counted {
			m.Will = append(m.Will, "written on "+side.Names+" alone: "+line.text)
		}
	}
	if !slices.ContainsFunc(w.inState(inPrimary), func(o *node) bool { return !slices.Contains(w.losers(), o.ID) }) {
		if refusal := w.keptCannotStart(); refusal != nil {
			return refusal
		}
		m.Will = append(m.Will, noneServes)
	}
	if !w.hasHostAccess() {
		const why = "nothing may start it again yet: disable Puppet and the like there first"
		hand := w.byHand("stop-by-hand", m.Title, m.Means, nil,
			[]steps.ManualCommand{{Node: n.Name, Line: "systemctl stop mariadb", Why: why}})
		hand.Found, hand.Sides, hand.Node = m.Found, m.Sides, n.ID
		return hand
	}
	return w.warnOfNoHold(n, w.act(steps.Order{Node: n.ID, Action: service.Stop}, m))
}

// sides summarises each Primary Component.
func (w *world) sides() []steps.Side {
	out := make([]steps.Side, 0, len(w.primaries))
	for _, p := range w.primaries {
		out = append(out, sideOf(w.withIDs(p.Nodes)))
	}
	return out
}

// view is a Primary Component as some of its nodes last saw it.
type view struct {
	members []string
	nodes   []*node
}

// sidesLastSeen groups the nodes by their last Primary views, merging views that share a member.
func (ms members) sidesLastSeen() [][]*node {
	var views []view
	for _, n := range ms {
		if members := n.lastView(); !n.dead && members != nil {
			views = mergeView(views, view{members, []*node{n}})
		}
	}
	return nodesOf(views)
}

// mergeView adds a view, merging it with those that share a member.
func mergeView(views []view, next view) []view {
	var rest []view
	for _, v := range views {
		if slices.ContainsFunc(v.members, func(m string) bool { return slices.Contains(next.members, m) }) {
			next.members = slices.Concat(v.members, next.members)
			next.nodes = slices.Concat(v.nodes, next.nodes)
			continue
		}
		rest = append(rest, v)
	}
	return append(rest, next)
}

func nodesOf(views []view) [][]*node {
	out := make([][]*node, len(views))
	for i, v := range views {
		out[i] = v.nodes
	}
	return out
}

// lastView returns the members of the Primary Component in which the node was last seen, including itself; nil if it
// was in none or did not report them.
func (n *node) lastView() []string {
	if n.Sample == nil || !n.Status().InPrimary() {
		return nil
	}
	members, _ := n.Status().Members()
	if len(members) == 0 {
		return nil
	}
	out := append([]string{n.Address}, n.Sample.Server.Incoming)
	return slices.DeleteFunc(append(out, members...), func(m string) bool { return m == "" })
}

// losers returns the IDs of nodes that were given up by choice, or have diverged from the current Primary Component.
func (w *world) losers() []string {
	out := slices.Clone(w.Choices.Losers)
	if f := w.finding("founded-alone", ""); f != nil && w.Choices.Keep == "" && len(w.primaries) > 1 && !w.isKept(f.About) {
		out = append(out, f.About)
	}
	for _, n := range w.members {
		outside := len(w.primaries) == 1 && n.state != inPrimary && n.state != isJoining
		if outside && !slices.Contains(out, n.ID) && apart.Why(w.Snapshot, n.ID, noPosition) != "" {
			out = append(out, n.ID)
		}
	}
	return out
}

// givenUpBy returns the nodes whose writes an order may give up: those declared lost, unless they are known not to be
// ahead of the chosen node. The group will reuse their seqnos for other writes, and an IST would keep their own, so
// they must rejoin by SST.
func (w *world) givenUpBy(o steps.Order) []string {
	switch n := w.find(o.Node); {
	case w.startsHistory(o): // it no longer shares one with the others
		return slices.DeleteFunc(ids(w.members), func(id string) bool { return id == o.Node })
	case bootstraps(o), o.Action == opMakePrimary:
		return ids(w.lostAhead(n.lastPosition()))
	}
	return nil
}

// startsHistory reports whether an order gives the cluster a new state UUID.
func (w *world) startsHistory(o steps.Order) bool {
	return o.Action == opBootstrapAnew || (bootstraps(o) && w.positionOf(w.find(o.Node)).torn)
}
