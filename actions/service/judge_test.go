package service

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
)

// What preflight refuses keeps every plan from starting the server, and from stopping it for a start.
func TestEveryStartIsJudgedByPreflight(t *testing.T) {
	for _, c := range []struct{ option, value, code string }{
		{"wsrep_on", "ON", ""},
		{"wsrep_on", "OFF", "galera-off"},
		{"wsrep_provider", "none", "galera-off"},
		{"wsrep_cluster_name", "staging", "wrong-cluster-name"},
		{"wsrep_cluster_address", "db1,db2,db3", "bad-address"},
		{"wsrep_provider_options", "gcache.size=2GB", "own-fault"},
	} {
		for _, id := range []string{Start, Restart, Stop, ForceSST, ForceSSTWithCopy, ForceSSTAnew, Bootstrap, MarkAndBootstrap} {
			m := newMachines()
			switch id {
			case Restart, Stop:
			case Bootstrap, MarkAndBootstrap:
				m = allDown()
				m.grastate(1).SafeToBootstrap = id == Bootstrap
			default:
				down(m)
			}
			m.On(2).Server.ClusterName, m.copied = "shop", true
			m.state(1).Options.Value.Values[c.option] = c.value
			p := m.plan(actions.Session{}, id)
			if p.RefusalCode() != c.code || (id != Stop && p.Waivers() != nil) {
				t.Errorf("%s with %s=%s: %s, waivers %v", id, c.option, c.value, actiontest.RefusalText(p), p.Waivers())
			}
			if id != Stop {
				continue
			}
			order := actions.HostOrder{Node: "db1", Hosts: m.hosts, Readings: m.readings}
			if found := StartsAgain(m.Snapshot, order); found.Code != c.code {
				t.Errorf("before a stop with %s=%s: %+v", c.option, c.value, found)
			}
		}
	}
}

func TestOnlyAHarmlessDoubtCanBeOverridden(t *testing.T) {
	m := newMachines()
	down(m)
	m.state(1).Options.Value.Values["default_storage_engine"] = "InoDB"
	m.declared = []string{"try the start"}
	if p := m.plan(actions.Session{}, Start); p.Refusal() != "" || len(p.Declared) != 1 {
		t.Errorf("harmless: %s, declared %q", actiontest.RefusalText(p), p.Declared)
	}
	m.state(1).Gvwstate.Unknown = "unreadable"
	if p := m.plan(actions.Session{}, Start); p.Refusal() == "" {
		t.Error("it may make itself Primary, and is started")
	}
}

func TestAPlanKnowsOfLocks(t *testing.T) {
	holder := host.Holder{Who: "ann@desk", What: Start, Since: actiontest.Noon}
	m := allDown()
	m.state(3).Server.Value.Holder = holder
	if p := m.plan(actions.Session{}, Bootstrap); !actiontest.RefusedFor(p, "locked: db3 ann@desk") {
		t.Error(actiontest.RefusalText(p))
	}
	free := m.plan(actions.Session{}, RecoverPosition)
	if free.Refusal() != "" {
		t.Errorf("another node's lock: %s", free.Refusal())
	}
	m.readings[0].NoLock = errors.New("flock is missing")
	if p := m.plan(actions.Session{}, RecoverPosition); p.Refusal() != "" || len(p.Unknowns()) != len(free.Unknowns())+1 {
		t.Errorf("without flock: %q, unknowns %q", p.Refusal(), p.Unknowns())
	}
}

// Otherwise the port that the server held would count as taken after its stop.
func TestAPollReadsTheFactsOfAStartAgainOnlyAfterAChange(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, sim := actiontest.Simulated(t, demo.Options{}, actions.Session{})
		way := transport.Transport{Prefix: []string{"ssh", "{host}"}, Through: sim.RunOnHost}
		hosts, n := inventory.Hosts{Transport: way, Name: sim.HostOf}, c.Latest().Nodes[0]
		first := hosts.Inspect(t.Context(), n, time.Now)
		if hosts.Poll(t.Context(), n, first, time.Now).Start != first.Start {
			t.Error("read again without a change")
		}
		actiontest.Must(t, sim.Do(demo.Action{Do: demo.Crash, Node: n.Name}))
		if hosts.Poll(t.Context(), n, first, time.Now).Start == first.Start {
			t.Error("kept after the server has ended")
		}
	})
}
