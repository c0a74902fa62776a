package topology

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

// haproxy returns a balancer with a pool for writes, and one for reads if that has any servers. Each letter is the state of
// a node from db1 on: active, standby, draining, maintenance, or x for down.
func haproxy(name, writes, reads string) model.Balancer {
	states := map[rune]model.BackendState{
		'a': model.BackendActive, 's': model.BackendStandby, 'd': model.BackendDraining,
		'm': model.BackendMaintenance, 'x': model.BackendDown,
	}
	b := model.Balancer{Name: name, Kind: model.BalancerHAProxy, Link: model.LinkUp, Asked: modeltest.Noon}
	for i, role := range []model.PoolRole{model.PoolWrites, model.PoolReads} {
		for j, letter := range []string{writes, reads}[i] {
			node := fmt.Sprintf("db%d", j+1)
			backend := model.Backend{
				Pool: string(role), Role: role, Name: node, Node: node + ":3306", State: states[letter], Connections: model.N(0),
			}
			if letter == 'a' {
				backend.Connections = model.N(20)
			}
			if letter == 'x' {
				backend.Why = "Layer7 wrong status: L7STS 503: Service Unavailable"
			}
			b.Backends = append(b.Backends, backend)
		}
	}
	return b
}

func behind(s *model.Snapshot, balancers ...model.Balancer) *model.Snapshot {
	s.Balancers = balancers
	return s
}

func balanced() *model.Snapshot {
	return behind(healthy(3)(), haproxy("lb1", "ass", "aaa"), haproxy("lb2", "ass", "aaa"))
}

func balancedNine() *model.Snapshot {
	return behind(healthy(9)(), haproxy("haproxy-a", "sssssssas", "aaaaaaaaa"), haproxy("haproxy-b", "sssssssas", "aaaaaaaaa"))
}

func balancedMany() *model.Snapshot {
	return behind(healthy(30)(), haproxy("lb1", "mxa"+strings.Repeat("s", 26), "mx"+strings.Repeat("a", 27)))
}

func disagreeing() *model.Snapshot {
	return behind(healthy(3)(), haproxy("lb1", "ass", ""), haproxy("lb2", "xas", ""), haproxy("lb3", "ass", ""))
}

func silentBalancer() *model.Snapshot {
	old := haproxy("lb2", "xas", "")
	old.Link, old.Asked = model.LinkDown, modeltest.Noon.Add(-42*time.Second)
	old.Failure = &model.Failure{Kind: model.FailTimeout, Text: "10.0.0.3:9999: no answer within 5s", Since: old.Asked.Add(6 * time.Second)}
	return behind(healthy(3)(), haproxy("lb1", "asd", ""), old)
}

func failback() *model.Snapshot {
	s := balanced()
	s.Balancers[0].Backends[1].Connections, s.Balancers[1].Backends[1].Connections = model.N(17), model.N(21)
	return s
}

func noNodeLeft() *model.Snapshot { return behind(healthy(3)(), haproxy("lb1", "xxm", "xxm")) }

func balancedSplit() *model.Snapshot {
	return behind(snapshot(component(names(2)), component([]string{"db3"})), haproxy("lb1", "asx", ""), haproxy("lb2", "xxa", ""))
}

func TestRoutesSayWhereClientsGoAndHowBadThatIs(t *testing.T) {
	changed := func(s *model.Snapshot, change func(*model.Snapshot)) *model.Snapshot { change(s); return s }
	route := func(kind RouteKind, level model.Level, from string, to ...string) string {
		return fmt.Sprint(kind, level, from, to)
	}
	const ok, warn, crit = model.LevelOK, model.LevelWarning, model.LevelCritical
	writes, reads := route(Writes, ok, "lb1lb2", "db1"), route(Reads, ok, "lb1lb2", "db1", "db2", "db3")
	for name, c := range map[string]struct {
		snap *model.Snapshot
		want []string
	}{
		"no balancers":  {healthy(3)(), nil},
		"they agree":    {balanced(), []string{writes, reads}},
		"they disagree": {disagreeing(), []string{route(Writes, warn, "lb1lb3", "db1"), route(Writes, warn, "lb2", "db2")}},
		"one is silent": {silentBalancer(), []string{route(Silent, warn, "lb2"), route(Writes, ok, "lb1", "db1")}},
		"a failback":    {failback(), []string{writes, route(Lingering, warn, "lb1lb2", "db2"), reads}},
		"no node":       {noNodeLeft(), []string{route(Writes, crit, "lb1"), route(Reads, crit, "lb1")}},
		"both Primaries": {
			balancedSplit(), []string{route(Writes, warn, "lb1", "db1"), route(Writes, crit, "lb2", "db3")},
		},
		"reads on both sides": {
			behind(balancedSplit(), haproxy("lb1", "ass", "aaa")),
			[]string{route(Writes, ok, "lb1", "db1"), route(Reads, crit, "lb1", "db1", "db2", "db3")},
		},
		"old clients that do not write": {
			changed(failback(), func(s *model.Snapshot) { s.Nodes[1].Rates.Replicated = model.R(0) }), []string{writes, reads},
		},
		"a non-Primary node": {
			behind(snapshot(component(names(2)), []*model.Node{cutOff("db3")}), haproxy("lb1", "ass", "ssa")),
			[]string{route(Writes, ok, "lb1", "db1"), route(Reads, crit, "lb1", "db3")},
		},
		"a node that rejects queries": {
			changed(behind(healthy(3)(), haproxy("lb1", "a", "")), func(s *model.Snapshot) {
				modeltest.Set(s.Nodes[0], "wsrep_reject_queries", "ALL")
			}),
			[]string{route(Writes, crit, "lb1", "db1")},
		},
		"a server that is no known node": {
			changed(behind(healthy(3)(), haproxy("lb1", "xa", "")), func(s *model.Snapshot) { s.Balancers[0].Backends[1].Node = "" }),
			[]string{route(Writes, ok, "lb1", "db2?")},
		},
	} {
		var got []string
		for _, r := range Of(envOf(c.snap)).Routes {
			var from, to []string
			for _, b := range r.From {
				from = append(from, b.Name)
			}
			for _, target := range r.To {
				to = append(to, target.Name)
			}
			got = append(got, route(r.Kind, r.Level, strings.Join(from, ""), to...))
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestALowScreenNamesEveryBalancerAndEveryNodeThatTakesWrites(t *testing.T) {
	s := failback()
	s.Balancers = append(s.Balancers, haproxy("lb3", "xxa", ""), silentBalancer().Balancers[1])
	for i := range s.Balancers {
		s.Balancers[i].Name = fmt.Sprint("proxy-", i)
	}
	e := envOf(s)
	lines := Of(e).Fit(e, 80, 3)
	for _, name := range []string{"proxy-0", "proxy-1", "proxy-2", "proxy-3", "db1", "db2", "db3"} {
		if len(lines) != 3 || !strings.Contains(lines[0]+lines[1], name) {
			t.Fatalf("no %s in\n%s", name, strings.Join(lines, "\n"))
		}
	}
}

func TestAStandingCountsOnlyBalancersThatAnswer(t *testing.T) {
	e := envOf(silentBalancer())
	if s := StandingOf(e, e.Snap.Nodes[0]); s.Word != partWords[writer] || s.Out || s.Connections != model.N(20) {
		t.Errorf("with the other one's old routes: %+v", s)
	}
	e.Snap.Balancers[0].Link = model.LinkStale
	if s := StandingOf(e, e.Snap.Nodes[0]); slices.Contains(partWords[:], s.Word) || s.Word == "" || s.Connections.Known {
		t.Errorf("with none that answers: %+v", s)
	}
}

func TestAReasonIsNotCutInsideBrackets(t *testing.T) {
	const denied = "Access denied for user 'mon'@'lb' (using password: YES)"
	if got := particular("its check fails: "+denied, 20); got != denied {
		t.Error(got)
	}
}
