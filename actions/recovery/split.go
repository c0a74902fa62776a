package recovery

import (
	"cmp"
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/recovery/decide"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/actions/traffic"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
)

// sideVariables are those that the line of a side sums up.
var sideVariables = []string{
	"wsrep_cluster_status", "wsrep_incoming_addresses", "wsrep_cluster_state_uuid", "wsrep_cluster_conf_id",
	"wsrep_last_committed",
}

// accidentalFounder returns the node that was bootstrapped alone beside the side that is preferred, or nil.
func (w *world) accidentalFounder() *node {
	f := w.finding("founded-alone", "")
	if f == nil || len(w.primaries) < 2 {
		return nil
	}
	n := w.find(f.About)
	if n == nil || n.state != inPrimary {
		return nil
	}
	restored := n.log != nil && !n.log.Restored.IsZero()
	if kept, _ := judge.Of(w.Snapshot).Kept(); restored || slices.Contains(kept, n.ID) {
		return nil
	}
	return n
}

// bootstrappedAlone is a split brain whose cause is known.
func bootstrappedAlone(w *world) *steps.Move {
	n := w.accidentalFounder()
	if n == nil || (w.open == nil && !n.fate.GivenUp) {
		return nil
	}
	m := splitBrain(w)
	if !asksForSide(m) {
		return m
	}
	f := w.finding("founded-alone", n.ID)
	inSides := func(e model.Evidence) bool { return slices.Contains(sideVariables, e.Variable) }
	m.Found = append(slices.DeleteFunc(slices.Clone(f.Evidence), inSides), m.Found...)
	m.Means = humanize.Join(f.Title, m.Means)
	if i := slices.Index(m.Question.Nodes, n.ID); i >= 0 {
		m.Question.Answers[i] = keepOnly + n.Name
	}
	return m
}

// keepOnly precedes the name of an accidental founder in the answer that keeps it. The bare name is not enough: it is
// the name of the culprit, and so the first that comes to mind, and the other side would be stopped at once.
const keepOnly = "only "

// splitBrain handles several Primary Components.
func splitBrain(w *world) *steps.Move {
	if len(w.primaries) < 2 {
		return w.stopJustClosed()
	}
	if w.open.is(decide.CodeConcurrent) {
		return w.askPrimaries()
	}
	for _, p := range w.primaries {
		side := members(w.membersOf(p))
		if running := side.inState(inPrimary, isJoining); len(running) > 0 && !side.keptSideServes() {
			return w.stopLoser(running[0], steps.Move{Found: rowsOf(w.members), Sides: w.sides(), Means: decide.SplitMeans})
		}
	}
	return nil
}

// stopJustClosed stops a loser that seems to be down only because closing it has cut our connection too. It is still
// Primary, and could become the donor of the kept side while the error logs are read.
func (w *world) stopJustClosed() *steps.Move {
	const reconnect = 10 * time.Second
	for _, n := range w.inState(unread, unresponsive) {
		stop := steps.Order{Node: n.ID, Action: service.Stop}
		closed := w.Choices.Tried[steps.Order{Node: n.ID, Action: traffic.DrainKill}]
		isFresh := w.At.Sub(closed) < reconnect && !w.Choices.StoppedAt[n.ID].After(closed)
		if isFresh && n.fate.GivenUp && w.hasHostAccess() && w.agreed(stop) {
			return w.stopLoser(n, steps.Move{Found: rowsOf(w.members), Means: decide.SplitMeans})
		}
	}
	return nil
}

// askPrimaries asks for one of several Primary Components, once it is certain that they are.
func (w *world) askPrimaries() *steps.Move {
	m := &steps.Move{Kind: steps.Watch, Found: rowsOf(w.members), Sides: w.sides()}
	fork, _ := w.forkOf(w.open.sides)
	switch {
	case w.finding("split-brain", "") == nil && w.finding("founded-alone", "") == nil:
		m.Code, m.Title = "unconfirmed", "Several Primary Components detected: checking again"
		m.Means = "While the membership changes, nodes may briefly show two views."
	case !fork.Known && w.Looking && w.hasHostAccess():
		m.Code, m.Title = "reading-logs", readLogs
		m.Means = "The logs show what each side has written by itself, which is what you give up by choosing. " +
			"This takes a few seconds."
	default:
		return w.askSide(w.open)
	}
	return m
}

const noneServes = "No node serves clients from the last stop until the side that is kept runs again."

// stopLoser stops a node whose side was given up.
func (w *world) stopLoser(n *node, m steps.Move) *steps.Move {
	m.Code, m.Title = "given-up", "Stop "+n.Name+", whose side is given up"
	m.Will = []string{
		"The clients of " + n.Name + " are disconnected, and its writes are saved for galeratop salvage.",
		dataStays(n.Name),
	}
	m.Lost, m.Lossless = nil, true
	for _, side := range m.Sides {
		if line := w.ownLines[cmp.Or(side.Nodes...)]; line.counted {
			m.Will = append(m.Will, "These writes were made only on "+side.Names+" ("+line.text+").")
		}
	}
	if !w.keptSideServes() {
		if w.open != nil {
			return w.askOpen()
		}
		if refusal := w.keptCannotStart(); refusal != nil {
			return refusal
		}
		m.Lost = slices.Insert(m.Lost, 0, noneServes)
	}
	keptIsClosed := w.keptSideIsClosed(w.Snapshot)
	if keptIsClosed {
		m.Lost = slices.Insert(m.Lost, 0, "No node serves clients after the last stop, "+
			"because the side that is kept is closed.")
	}
	if !w.hasHostAccess() {
		return w.stopByHand(n, &m)
	}
	stop := w.act(steps.Order{Node: n.ID, Action: service.Stop}, m)
	stop.Agreed = stop.Agreed && !keptIsClosed // The choice of a side did not announce an outage.
	if stop.Kind == steps.Refused && n.Up() && n.reading != nil && wasCutShort(n.reading) {
		m.Title, m.Means = "Waiting for the host of "+n.Name+", to stop its server", stop.Means
		wait := w.stopByHand(n, &m)
		wait.Code, wait.Will[0] = "host-silent", "galeratop keeps trying the host, and goes on when it answers."
		return wait
	}
	return warnOfNoHold(n, stop)
}

func (w *world) stopByHand(n *node, m *steps.Move) *steps.Move {
	const why = "nothing may start it again yet: disable Puppet and the like there first"
	hand := w.reach.byHand("stop-by-hand", m.Title, m.Means, nil,
		[]steps.ManualCommand{{Node: n.Name, Line: "systemctl stop mariadb", Why: why}})
	if !actions.RejectsQueries(n.Node) {
		hand.Will = append(hand.Will, "Stop all nodes of that side at once. "+
			"Each write that one of them still confirms is lost.")
	}
	hand.Found, hand.Sides, hand.Node = m.Found, m.Sides, n.ID
	return hand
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

// givenUpBy returns the nodes whose writes an order may give up: those declared lost, unless they are known not to be
// ahead of the chosen node. The group will reuse their seqnos for other writes, and an IST would keep their own, so
// they must rejoin by SST.
func (w *world) givenUpBy(o steps.Order) []string {
	switch n := w.find(o.Node); {
	case w.startsHistory(o): // it no longer shares one with the others
		return slices.DeleteFunc(ids(w.members), func(id string) bool { return id == o.Node })
	case founds(o):
		return ids(w.lostAhead(n.lastPosition()))
	}
	return nil
}

// joinedLosers returns the nodes that were kept, but have since joined a side that is given up and lacks the named
// node. Their transfer has given them its writes.
func (w *world) joinedLosers() []string {
	return ids(w.where(func(n *node) bool {
		c := w.ComponentOf(n.ID)
		hasJoined := slices.Contains(w.Choices.keptOutside, n.ID) && n.state == inPrimary && c != nil
		return hasJoined && slices.ContainsFunc(c.Nodes, w.GivenUp) && !slices.Contains(c.Nodes, w.Choices.Keep)
	}))
}

// startsHistory reports whether an order gives the cluster a new state UUID.
func (w *world) startsHistory(o steps.Order) bool {
	return o.Action == opBootstrapAnew || (bootstraps(o) && w.find(o.Node).position.torn)
}
