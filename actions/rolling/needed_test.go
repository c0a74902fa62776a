package rolling

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/alter"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/traffic"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/model"
)

// balance adds a balancer with one pool, which has the nodes in these states.
func (s *fixture) balance(states ...model.BackendState) {
	b := model.Balancer{Name: "lb1", Kind: model.BalancerHAProxy, Link: model.LinkUp, Asked: noon}
	for i, n := range s.Snapshot.Nodes {
		b.Backends = append(b.Backends, model.Backend{Pool: "app", Role: model.PoolReads, Name: n.Name, Node: n.ID, State: states[i]})
	}
	s.Snapshot.Balancers = append(s.Snapshot.Balancers, b)
}

// drainAt records that the procedure has taken db3 out at balancers.
func (s *fixture) drainAt(balancers ...string) {
	s.addRun(drain, "db3", "done", time.Minute)
	r := &s.History.Runs[len(s.History.Runs)-1]
	r.Steps = nil
	for _, b := range balancers {
		r.Steps = append(r.Steps, actions.PastStep{Node: "db3", Balancer: b, Stage: "done"})
		r.Places = append(r.Places, actions.Place{Balancer: b, Pool: "app"})
	}
}

func TestANodeIsReturnedOnlyIfItIsOursFitAndNeeded(t *testing.T) {
	const in, out, down = model.BackendActive, model.BackendDraining, model.BackendDown
	world := func(s *fixture) actiontest.World { return actiontest.World{Snapshot: s.Snapshot} }
	alone := func(s *fixture) {
		world(s).Silence(1)
		world(s).Silence(2)
		world(s).Status(3, "wsrep_cluster_size", "1", "wsrep_cluster_weight", "1", "wsrep_incoming_addresses", "db3:3306")
	}
	last := func(s *fixture) { s.desync(); alone(s) }
	for name, c := range map[string]struct {
		change   func(*fixture)
		returned bool
	}{
		"the others are gone": {last, true},
		"one other is left":   {func(s *fixture) { s.desync(); world(s).Silence(1) }, false},
		"the others only read": {func(s *fixture) {
			s.desync()
			world(s).Set(1, "read_only", "ON")
			world(s).Set(2, "read_only", "ON")
		}, true},
		"paused":                 {func(s *fixture) { last(s); s.procedure.State = Paused }, true},
		"aborted":                {func(s *fixture) { last(s); s.procedure.State = Aborted }, true},
		"another console works":  {func(s *fixture) { last(s); s.Others = &actions.Others{Busy: []string{"a start"}} }, true},
		"not confirmed here":     {func(s *fixture) { last(s); s.onlooker = true }, false},
		"somebody else's desync": {func(s *fixture) { last(s); s.History.Runs[0].Part = "" }, false},
		"closed by somebody":     {func(s *fixture) { last(s); world(s).Set(3, "wsrep_reject_queries", "ALL") }, false},
		"non-Primary":            {func(s *fixture) { last(s); world(s).Status(3, "wsrep_cluster_status", "non-Primary") }, false},
		"a build goes on":        {func(s *fixture) { last(s); world(s).Status(3, "wsrep_desync_count", "2") }, false},
		"a build begins":         {func(s *fixture) { last(s); s.addRun(alter.Index, "db3", "", time.Second) }, false},
		"a return has failed":    {func(s *fixture) { last(s); s.addRun(resync, "db3", "failed", time.Second) }, false},
		"and is tried again":     {func(s *fixture) { last(s); s.addRun(resync, "db3", "failed", retryAfter) }, true},
		"closed by its drain": {func(s *fixture) {
			last(s)
			world(s).On(3).Slow.Variables.Values["wsrep_reject_queries"] = "ALL"
			s.History.Runs[0].Steps[0].Sets = actions.Assignment{Name: "wsrep_reject_queries", Value: "ALL"}
		}, true},
		"a split brain": {func(s *fixture) {
			s.desync()
			world(s).SplitBrain()
			world(s).Set(2, "read_only", "ON")
		}, false},
		"given up": {func(s *fixture) {
			last(s)
			sides := []model.PartedSide{{Nodes: []string{"db3"}, GivenUp: true}, {Nodes: []string{"db1"}}}
			s.Snapshot.Partings = []model.Parting{{Sides: sides}}
		}, false},
		"an empty pool":         {func(s *fixture) { s.balance(down, down, out); s.drainAt("lb1") }, true},
		"a pool with a node":    {func(s *fixture) { s.balance(down, in, out); s.drainAt("lb1") }, false},
		"somebody else's drain": {func(s *fixture) { s.balance(down, down, out) }, false},
		"a pool that may be empty": {
			func(s *fixture) { s.balance(down, down, out); s.drainAt("lb1"); s.Declared = []string{"empty app"} }, false,
		},
		"one balancer is lost": {func(s *fixture) {
			s.balance(down, down, out)
			s.Snapshot.Balancers = append(s.Snapshot.Balancers, model.Balancer{Name: "lb2", Link: model.LinkDown})
			s.drainAt("lb1", "lb2")
		}, true},
	} {
		for _, restart := range []bool{false, true} {
			s := indexFixture(t)
			if restart {
				s.procedure.Kind, s.order.Index = Name, nil
			}
			c.change(s)
			m := s.next(t)
			returns := m.Kind == Act && (m.Plan.Action == resync || m.Plan.Action == traffic.Undrain)
			if (m.Code == codeNeeded) != c.returned || (c.returned && !returns) {
				t.Errorf("%s, restart %t: %d %s: %s", name, restart, m.Kind, m.Code, m.Why)
			}
		}
	}
}

func TestANodeThatMayBeStoppingIsNotReturned(t *testing.T) {
	s := newFixture()
	s.balance(model.BackendDown, model.BackendDown, model.BackendDraining)
	s.drainAt("lb1")
	s.addRun(service.Stop, "db3", actions.NotYet.String(), time.Second)
	if m := s.next(t); m.Code == codeNeeded {
		t.Error(m.Why)
	}
}
