package serve

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/nodes"
	"github.com/galeratop/galeratop/actions/recovery"
	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

// trial is one drawn history, with everyone who has an opinion on it.
type trial struct {
	*world
	v     *watcher
	fail  func(string, *watcher)
	blind bool     // the balancer checks only the port; otherwise it does what serve says
	kept  []string // the side that has to be kept; nil before the split brain
}

func TestServeFindingsCardsAndPlansNeverContradictEachOther(t *testing.T) {
	testkit.SkipIfShort(t)
	eachHistory(t, func(r *rand.Rand, _ *world, fail func(string, *watcher)) {
		x := &trial{world: newWorld(2 + r.IntN(4)), fail: fail, blind: r.IntN(2) == 0}
		x.v = x.watch()
		x.v.edit = x.addBalancer
		x.drawCluster(r)
		x.settle(r)
		sides := x.split(r)
		x.settle(r)
		if r.IntN(3) == 0 {
			x.choose(r, sides)
			x.settle(r)
		}
		for _, s := range x.servers { // the others restart, and rejoin by IST with their own rows
			s.running, s.frozen, s.seqno = slices.Contains(x.kept, s.name), false, 1e6
		}
		x.form(true, x.names()...)
		x.settle(r)
	})
}

func (x *trial) drawCluster(r *rand.Rand) {
	for _, s := range x.servers {
		s.weight, s.frozen = pick[int64](r, 1, 1, 1, 0, 2, 3), r.IntN(6) == 0
		s.variables["read_only"] = pick(r, "OFF", "OFF", "OFF", "ON", "NO_LOCK")
		s.variables["wsrep_reject_queries"] = "NONE"
	}
	x.servers[0].weight, x.servers[0].frozen, x.servers[0].writes = pick[int64](r, 1, 3), false, 20
	x.form(true, x.names()...)
}

// split makes two sides Primary, and works out by itself which is kept.
func (x *trial) split(r *rand.Rand) (sides [2][]string) {
	var weights [2]int64
	cut := 1 + r.IntN(len(x.servers)-1)
	for i, at := range r.Perm(len(x.servers)) {
		side := min(i/cut, 1)
		sides[side], weights[side] = append(sides[side], x.servers[at].name), weights[side]+x.servers[at].weight
	}
	first := sides[0]
	if r.IntN(3) == 0 {
		first, weights[0] = append(slices.Clone(first), ""), weights[0]+1
	}
	x.form(true, first...)
	x.form(true, sides[1]...)
	x.pass(1, x.v)
	x.kept = sides[1]
	tieGoesToFirst := weights[0] == weights[1] && slices.Contains(sides[0], x.v.passing()[0])
	if weights[0] > weights[1] || tieGoesToFirst {
		x.kept = sides[0]
	}
	x.pass(4, x.v) // until a finding has confirmed it, nothing is stored
	return sides
}

// choose has a person keep the other side, in one of the three ways.
func (x *trial) choose(r *rand.Rand, sides [2][]string) {
	losers := x.kept
	x.kept = sides[0]
	if slices.Equal(losers, sides[0]) {
		x.kept = sides[1]
	}
	var ids []string
	for _, name := range losers {
		ids = append(ids, name+":3306")
	}
	switch r.IntN(3) {
	case 0:
		for _, name := range losers {
			x.db(name).variables["wsrep_reject_queries"] = "ALL"
		}
	case 1:
		x.v.disabled = losers
		x.pass(2, x.v)
		x.v.disabled = nil
	default:
		if err := x.v.store.GiveUp(x.v.snapshot, ids, x.now); err != nil {
			x.fail(err.Error(), x.v)
		}
	}
	x.pass(2, x.v)
}

func (x *trial) addBalancer(s *model.Snapshot) {
	b := model.Balancer{Name: "lb1", Kind: model.BalancerHAProxy, Link: model.LinkUp, Asked: s.At}
	for _, n := range s.Nodes {
		to := model.Backend{
			Pool: "all", Role: model.PoolReads, Name: n.Name, Node: n.ID, Check: model.CheckScript, AsksServe: true,
			State: model.BackendDown, Connections: model.N(0),
		}
		if x.blind || slices.Contains(x.v.passing(), n.Name) {
			to.State, to.Connections = model.BackendActive, model.N(5)
		}
		if x.blind {
			to.Check, to.AsksServe = model.CheckPort, false
		}
		b.Backends = append(b.Backends, to)
	}
	s.Balancers = []model.Balancer{b}
}

// settle lets the findings catch up, perhaps after a restart, and compares the answers.
func (x *trial) settle(r *rand.Rand) {
	if r.IntN(2) == 0 {
		x.v.restart()
	}
	x.pass(25, x.v)
	x.checkFindings()
	for _, n := range x.v.nodes {
		if x.kept != nil && n.passes && !slices.Contains(x.kept, n.Name) {
			x.fail(n.Name+" passes, although its side is not kept", x.v)
		}
		x.checkCard(n)
		x.checkStop(n)
	}
	x.checkRecovery()
}

func (x *trial) checkFindings() {
	s := x.v.snapshot
	blamed := map[string]bool{}
	for _, f := range s.Findings {
		n := x.v.last.node(f.About)
		switch {
		case n == nil:
		case f.Rule == "misrouted" && n.passes:
			x.fail("serve passes a node that a finding says to take out: "+f.Title, x.v)
		case f.Rule == "misrouted":
			blamed[n.ID] = true
		case f.Rule == "check-fails":
			x.fail("serve fails a node that a finding calls healthy: "+f.Title, x.v)
		case f.Rule == "apart" && slices.Contains(x.kept, n.Name):
			x.fail("a node of the kept side is named for rebuilding: "+f.Title, x.v)
		case f.Action == "undrain" && !slices.Contains(x.kept, n.Name):
			x.fail("a node of the wrong side is offered clients: "+f.Title, x.v)
		}
	}
	for _, n := range x.v.nodes {
		if x.blind && !n.passes && !blamed[n.ID] {
			x.fail("no finding says that "+n.Name+" gets clients, which serve would not give it", x.v)
		}
	}
}

func (x *trial) checkCard(n *node) {
	e := &console.Env{Kit: draw.Kit{St: new(draw.Styles), G: new(draw.Glyphs)}, Snap: x.v.snapshot}
	level := e.Condition(n.Node).Level
	merged := x.kept != nil && x.primaries() == 1
	switch {
	case n.state.Rank >= judge.Differing && level < model.LevelWarning:
		x.fail("the card of "+n.Name+" is calm", x.v)
	case merged && n.state == judge.Synced && level == model.LevelCritical:
		x.fail("the card of "+n.Name+" is red: "+e.Condition(n.Node).Word, x.v)
	}
}

// checkStop asks serve what would become of the clients if the guard of a stop is obeyed.
func (x *trial) checkStop(n *node) {
	s := *x.v.snapshot
	s.Balancers = nil
	allowed := nodes.AnotherServes(nodes.CaseOf(&s, n.Node, nil)).Verdict == actions.Met
	writable := func(name string) bool { return slices.Contains([]string{"", "OFF"}, x.db(name).variables["read_only"]) }
	heir := func(o *node) bool {
		return o != n && o.state == judge.Synced && (writable(o.Name) || !writable(n.Name))
	}
	lost := x.kept != nil && !slices.Contains(x.kept, n.Name) // may hand over to its like
	if possible := slices.ContainsFunc(x.v.nodes, heir); allowed != possible && (!lost || possible) {
		x.fail("the guard of a stop of "+n.Name+" and serve disagree on whether another node takes over", x.v)
	}
	if lost && nodes.Plan(x.v.snapshot, actions.Session{}, n.ID, "undrain", "").Refusal() == "" {
		x.fail(n.Name+" may be undrained", x.v)
	}
	if x.kept != nil && x.primaries() == 1 && judge.Of(&s).HoldsKeptWrites(n.ID) == lost {
		x.fail("the guard of an SST is wrong about "+n.Name, x.v)
	}
}

// checkRecovery requires that the recovery, if it asks, puts the kept side first, and never acts on it unasked.
func (x *trial) checkRecovery() {
	if x.kept == nil {
		return
	}
	s := x.v.snapshot
	e := &recovery.Evidence{Snapshot: s}
	for _, n := range x.v.nodes {
		if s.GivenUp(n.ID) {
			e.Choices.Losers = append(e.Choices.Losers, n.ID)
		} else if slices.Contains(x.kept, n.Name) && s.Partings[0].Sides[1-s.Partings[0].Side(n.ID)].GivenUp {
			e.Choices.Keep = n.ID
		}
	}
	m := recovery.Next(e)
	isKept := func(id string) bool { return s.Node(id) != nil && slices.Contains(x.kept, s.Node(id).Name) }
	if isKept(m.Node) || (m.Question != nil && len(m.Sides) > 0 && !isKept(m.Sides[0].Nodes[0])) {
		x.fail("the recovery turns against the kept side: "+m.Title, x.v)
	}
}
