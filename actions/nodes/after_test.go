package nodes

import (
	"slices"
	"testing"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/traffic"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
)

func TestAPlanAsksWhoServesAfterItsStep(t *testing.T) {
	type world = actiontest.World
	const maintenance, active = model.BackendMaintenance, model.BackendActive
	readOnly := func(value string, nodes ...int) func(world) {
		return func(w world) {
			for _, n := range nodes {
				w.Set(n, "read_only", value)
			}
		}
	}
	diverged := func(name string, others ...string) func(world) {
		return func(w world) {
			w.Partings = []model.Parting{{Sides: []model.PartedSide{{Nodes: []string{name}}, {Nodes: others}}}}
		}
	}
	drained := func(change func(world)) func(world) {
		return func(w world) {
			states(w, 1, maintenance, active)
			change(w)
		}
	}
	for name, c := range map[string]struct {
		id        string
		balancers bool
		change    func(world)
		code      string
	}{
		"the only writable node is stopped": {"stop", false, readOnly("ON", 2, 3), "last-serving"},
		"or closed":                         {"drain-kill", false, readOnly("NO_LOCK", 2, 3), "last-serving"},
		"another one takes writes":          {"stop", false, readOnly("ON", 2), ""},
		"a standby cluster loses no writes": {"stop", false, readOnly("ON", 1, 2, 3), ""},
		"nor behind a balancer":             {"drain", true, readOnly("ON", 1, 2, 3), ""},
		"the next writer is read-only":      {"drain", true, readOnly("NO_LOCK_NO_ADMIN", 2), traffic.CodeLast},
		"it has other rows":                 {"drain", true, diverged("db2", "db1", "db3"), traffic.CodeLast},
		"it is far behind":                  {"drain", true, func(w world) { w.Nodes[1].Behind = 2 * judge.MaxLag }, traffic.CodeLast},
		"it is a little behind":             {"drain", true, func(w world) { w.Nodes[1].Behind = judge.MaxLag / 2 }, ""},
		"the others are out of the pool":    {"stop", true, func(w world) { states(w, 2, active, maintenance, maintenance) }, traffic.CodeLast},
		"a pool of its own holds up no stop": {
			"stop", true, func(w world) { w.Balancers[0].Backends[0].Pool = "one" }, "",
		},
		"the return has to wait": {
			"undrain", true, drained(func(w world) { w.Status(1, "wsrep_local_recv_queue", "20") }), traffic.CodeLagging,
		},
		"a node with other rows stays out": {"undrain", true, drained(diverged("db1", "db2", "db3")), "diverged"},
		"so does a read-only writer":       {"undrain", true, drained(readOnly("ON", 1)), "node-read-only"},
	} {
		w := behindTwo()
		if !c.balancers {
			w.Balancers = nil
		}
		c.change(w)
		if p := planned(w, actions.Session{}, c.id, ""); p.RefusalCode() != c.code {
			t.Errorf("%s: refused as %q, want %q: %s", name, p.RefusalCode(), c.code, p.Refusal())
		}
	}
}

func TestALoserIsTakenOutAtTheBalancersWithoutPrivileges(t *testing.T) {
	for has, statements := range map[string]int{"SUPER": 1, "PROCESS": 0} {
		w := behindTwo()
		w.Partings = []model.Parting{{Sides: []model.PartedSide{{Nodes: []string{"db1"}, GivenUp: true}, {Nodes: []string{"db2", "db3"}}}}}
		w.Nodes[0].Sample.Slow.Grants = &model.Grants{Global: map[string]bool{has: true}}
		p := planned(w, actions.Session{}, traffic.DrainKill, "")
		onServer := slices.DeleteFunc(slices.Clone(p.Steps), func(s actions.Step) bool { return s.Balancer != "" })
		if p.Refusal() != "" || len(onServer) != statements || len(p.Steps) == statements {
			t.Errorf("with %s: refused %q, steps %+v", has, p.Refusal(), p.Steps)
		}
	}
}
