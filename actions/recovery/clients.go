package recovery

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/nodes"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/actions/traffic"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
)

// balancing has the steps that move clients: at the load balancers, or at the servers if there are none.
type balancing struct {
	members
	planner
	snapshot  *model.Snapshot
	session   actions.Session
	journal   *actions.History
	triedAt   map[steps.Order]time.Time
	stoppedAt map[string]time.Time
	declared  func(words string) bool
	choseSide bool

	hasStranded bool // see stranded
}

func newBalancing(w *world) *balancing {
	return &balancing{
		members: w.members, planner: w, snapshot: w.Snapshot, session: w.Session, journal: w.History,
		triedAt: w.Choices.Tried, stoppedAt: w.Choices.StoppedAt, declared: w.declared, choseSide: w.Choices.Keep != "",
		hasStranded: w.strandedJoiner() != nil,
	}
}

// part marks the drains of recoveries in the journal, so that a later one returns what an earlier one took out.
const part = "recovery"

// throughBalancers puts the steps at the load balancers ahead of m: nodes that are given up lose their clients first of all,
// and get them back as soon as they can serve. Neither holds the recovery up for good: what is refused or has failed is passed
// over, and the last step says what is still out.
func (l *balancing) throughBalancers(situation string, m *steps.Move) *steps.Move {
	if asksForSide(m) || l.session.ReadOnly || situation == steps.Blind {
		return m
	}
	// A step that is planned now would pass over that balancer, or leave a node out there.
	if slices.ContainsFunc(l.snapshot.Balancers, func(b model.Balancer) bool { return b.Link == model.LinkConnecting }) {
		return &steps.Move{Kind: steps.Watch, Code: "connecting", Title: "Waiting for a first reply from the load balancers"}
	}
	if out := l.takeOutLosers(situation, m); out != nil {
		return out
	}
	for _, n := range l.members {
		if back := l.giveBack(n, m); back != nil && l.mayOpen(situation, n) {
			return back
		}
	}
	if out := l.keepOut(m); out != nil {
		return out
	}
	if out := traffic.StillOut(l.snapshot, l.journal, part); m.Kind == steps.Done && len(out) > 0 {
		m.Means = humanize.Join(append(out, m.Means)...)
	}
	return m
}

// mayOpen is false if the node would become the donor of a stranded joiner, or if an earlier recovery may have given
// it up. The holds that show the latter are read with the logs.
func (l *balancing) mayOpen(situation string, n *node) bool {
	knowsChoice := l.choseSide || len(l.losers()) > 0
	mayBeGivenUp := !knowsChoice && (situation == readingID || l.isHeldWithItsSide(n))
	return !l.hasStranded && !mayBeGivenUp
}

// admitThroughServe returns the step that tells serve that the lost nodes are gone, if they outweigh the survivors. By
// itself it cannot tell this recovery from a bootstrap by accident: it has a state directory of its own, and the
// servers show the same after both.
func admitThroughServe(survivors, lost []*node) []steps.ManualCommand {
	var margin int64
	for _, n := range survivors {
		margin += judge.Weight(n.Node)
	}
	for _, n := range lost {
		margin -= judge.Weight(n.Node)
	}
	if margin >= 0 {
		return nil
	}
	touch := []string{"touch"}
	for _, n := range lost {
		touch = append(touch, judge.DisableFile+"."+n.Name)
	}
	return []steps.ManualCommand{{
		Node: "the hosts of serve", Line: quote.ShellLine(touch),
		Why: "as root, if galeratop serve is your health check: it admits no clients " +
			"until these files say that the majority is gone. Remove them when those nodes are back or replaced",
	}}
}

// StillOut says which nodes a recovery has taken out at load balancers and not returned.
func (a *Assistant) StillOut() []string { return traffic.StillOutNow(a.Runner, part) }

// takeOutLosers waits while the side that is kept is closed, since the losers are then the last to take writes.
func (l *balancing) takeOutLosers(situation string, next *steps.Move) *steps.Move {
	hasLosers := slices.Contains([]string{"founded-alone", "split-brain", "parted", "contested", "apart"}, situation)
	if !hasLosers || next.Code == "unconfirmed" {
		return nil
	}
	if l.keptSideIsClosed(l.snapshot) || l.allKept(l.reopens) { // A health check fails a desynced node too.
		return nil
	}
	for _, n := range l.withIDs(l.losers()) {
		if out := l.takeOut(n, next); out != nil {
			return out
		}
	}
	return nil
}

func (l *balancing) takeOut(n *node, next *steps.Move) *steps.Move {
	o := steps.Order{Node: n.ID, Action: traffic.DrainKill}
	direct := len(l.snapshot.Balancers) == 0
	if l.tried(o) || (direct && !l.closesAtOnce(n, o)) || !worthAsking(l.plan(o)) {
		return nil
	}
	m := steps.Move{
		Title: "Take " + n.Name + " out at the load balancers", Found: next.Found, Sides: next.Sides,
		Means: "The side of " + n.Name + " is given up. What clients write there will be lost, " +
			"and what they read there is not the cluster's data.",
		Will: []string{
			"The clients of " + n.Name + " are disconnected at once, and go to the other nodes.",
			n.Name + " gets clients again when it is Synced and has caught up.",
		},
	}
	if direct {
		m.Title = "Close " + n.Name + " to its clients"
		m.Will = []string{"The clients of " + n.Name + " are disconnected, and then get error 1047."}
	}
	return l.act(o, m)
}

// closesAtOnce reports whether the choice of a side ends the writes on a node. That needs only SQL, so that no slow or
// silent host lets the side confirm more rows.
func (l *balancing) closesAtOnce(n *node, o steps.Order) bool {
	return n.state == inPrimary && !judge.Disconnects(n.Node) && l.agreed(o) && l.keptSideServes()
}

// keepOut takes a node out before it is started, if its return would make two writers. Only an undrain ends those.
func (l *balancing) keepOut(next *steps.Move) *steps.Move {
	if next.Kind != steps.Act || next.Order.Action != service.Start || next.Agreed {
		return nil
	}
	n := l.find(next.Order.Node)
	back, o := traffic.FailsBack(l.snapshot, n.ID), steps.Order{Node: n.ID, Action: traffic.DrainKill}
	if len(back) == 0 || l.tried(o) || l.plan(o).Refusal() != "" {
		return nil
	}
	return l.act(o, steps.Move{
		Title: "Take " + n.Name + " out at the load balancers", Found: next.Found,
		Means: "The start of " + n.Name + " can move the writes of " + humanize.And(back) + " to another node, " +
			"while some clients stay behind. Taking " + n.Name + " out first prevents two writers.",
		Will: []string{n.Name + " is started next, and gets clients again when it is Synced and has caught up."},
	})
}

func (l *balancing) giveBack(n *node, next *steps.Move) *steps.Move {
	o := steps.Order{Node: n.ID, Action: traffic.Undrain}
	if n.state != inPrimary || !n.fate.Kept || l.tried(o) {
		return nil
	}
	if len(l.taken(n)) == 0 && !l.reopens(n) {
		return nil
	}
	m := steps.Move{
		Kind: steps.Watch, Code: "catching-up", Node: n.ID, Title: "Waiting for " + n.Name + " to catch up",
		Found: rowsOf(l.members),
		Means: "The recovery has sent the clients of " + n.Name + " away.",
	}
	switch p := l.plan(o); {
	case next.Kind == steps.Done && p.RefusalCode() == traffic.CodeLagging:
		return &m
	case !worthAsking(p):
		return nil
	}
	m.Code, m.Title = "", "Return "+n.Name+" to the load balancers"
	m.Will = []string{sendAgain(l.taken(n), n)}
	if len(l.taken(n)) == 0 {
		m.Title, m.Will, m.Instead = "Open "+n.Name+" to its clients again", nil, askToLeaveClosed(n)
		m.Means = n.Name + " has the data that is kept, but it is closed to clients or desynced. " +
			"An earlier recovery may have done that, or somebody who is working on it."
	}
	return l.act(o, m)
}

// sendAgain says which load balancers get a node back.
func sendAgain(places []actions.Place, n *node) string {
	var at []string
	for _, p := range places {
		at = lists.AppendNew(at, p.Balancer)
	}
	return humanize.And(at) + humanize.Agree(len(at), " sends", " send") + " clients to " + n.Name + " again."
}

// worthAsking reports whether a plan may run, now or after a declaration.
func worthAsking(p *actions.Plan) bool { return p.Refusal() == "" || len(p.Waivers()) > 0 }

// tried reports whether this console has run an order since it last stopped the node's server.
func (l *balancing) tried(o steps.Order) bool {
	at, ok := l.triedAt[o]
	return ok && !l.stoppedAt[o.Node].After(at) && l.snapshot.At.Sub(at) <= declarationTTL
}

func (l *balancing) taken(n *node) []actions.Place { return traffic.Taken(l.journal, part, n.Node) }

// movesClients reports whether an order is for the load balancers.
func movesClients(o steps.Order) bool {
	return o.Action == traffic.DrainKill || o.Action == traffic.Undrain
}

func (l *balancing) planTraffic(o steps.Order) *actions.Plan {
	order := traffic.Order{Node: o.Node, GivenUp: slices.Contains(l.losers(), o.Node)}
	if o.Action == traffic.Undrain {
		n := l.find(o.Node)
		order = traffic.Order{Node: o.Node, Limited: true, Places: l.placesOut(n), Server: l.reopens(n)}
	}
	order.Part = part
	return nodes.PlanTraffic(l.snapshot, l.session, o.Action, order)
}
