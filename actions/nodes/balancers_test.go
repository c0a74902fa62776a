package nodes

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/traffic"
	"github.com/galeratop/galeratop/collector/balancer"
	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/demo/group"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/model"
)

// behindTwo returns a group behind lb1 and lb2, which prefer db1.
func behindTwo() actiontest.World {
	w := actiontest.Group(model.FlavourMariaDB)
	for _, name := range []string{"lb1", "lb2"} {
		b := model.Balancer{Name: name, Kind: model.BalancerHAProxy, Link: model.LinkUp}
		for i, n := range w.Nodes {
			b.Backends = append(b.Backends, model.Backend{
				Pool: "galera", Role: model.PoolWrites, Name: n.Name, Node: n.ID, State: model.BackendStandby, Backup: i > 0, Connections: model.N(0),
			})
		}
		b.Backends[0].State = model.BackendActive
		w.Balancers = append(w.Balancers, b)
	}
	return w
}

func states(w actiontest.World, lb int, all ...model.BackendState) {
	for i, state := range all {
		w.Balancers[lb-1].Backends[i].State = state
	}
}

func TestWhatTheBalancersWouldDoDecidesADrain(t *testing.T) {
	const (
		active, standby, down = model.BackendActive, model.BackendStandby, model.BackendDown
		maintenance           = model.BackendMaintenance
		gently                = "lb1 lb2 lb1 lb2"
	)
	type world = actiontest.World
	for name, c := range map[string]struct {
		id      string
		change  func(world)
		code    string
		waivers int
		where   string // the steps go
	}{
		"the server is left alone":   {"drain", func(world) {}, "", 0, gently},
		"it closes after they have":  {"drain-kill", func(world) {}, "", 0, "lb1 lb2 db1"},
		"a node that hangs":          {"drain-kill", func(w world) { w.Silence(1) }, "", 0, "lb1 lb2"},
		"the last at one of them":    {"drain", func(w world) { states(w, 2, active, down, maintenance) }, traffic.CodeLast, 0, gently},
		"the first backup rejects":   {"drain", func(w world) { w.Set(2, "wsrep_reject_queries", "ALL") }, traffic.CodeLast, 0, gently},
		"it is read-only":            {"drain", func(w world) { w.Set(2, "read_only", "ON") }, traffic.CodeLast, 0, gently},
		"it does not answer":         {"drain", func(w world) { w.Silence(2) }, traffic.CodeLast, 0, gently},
		"it is no known node":        {"drain", func(w world) { w.Balancers[0].Backends[1].Node = "" }, traffic.CodeLast, 0, gently},
		"the second backup rejects":  {"drain", func(w world) { w.Set(3, "wsrep_reject_queries", "ALL") }, "", 0, gently},
		"a pool of its own":          {"drain", func(w world) { w.Balancers[0].Backends[0].Pool = "one" }, traffic.CodeLast, 1, gently},
		"a balancer is dead":         {"drain", func(w world) { w.Balancers[1].Link = model.LinkDown }, traffic.CodeUnusable, 1, "lb1 lb1 db1"},
		"it may only be read":        {"drain", func(w world) { w.Balancers[0].ReadOnly = "level user" }, traffic.CodeUnusable, 1, "lb2 lb2 db1"},
		"it may have it by any name": {"drain", func(w world) { w.Balancers[0].Backends[0].Node = "" }, traffic.CodeUnusable, 1, "lb2 lb2 db1"},
		"one has it out already":     {"drain", func(w world) { states(w, 1, maintenance, active) }, "", 0, "lb2 lb2"},
		"all have it out already": {"drain", func(w world) {
			states(w, 1, maintenance, active)
			states(w, 2, maintenance, active)
		}, actions.CodeNothingToDo, 0, ""},
		"the server opens first, the backup is emptied last": {"undrain", func(w world) {
			w.Set(1, "wsrep_reject_queries", "ALL")
			states(w, 1, maintenance, active)
			states(w, 2, maintenance, active)
		}, "", 0, "db1 " + gently},
		"it has not caught up": {"undrain", func(w world) {
			w.Status(1, "wsrep_local_recv_queue", "900")
			states(w, 1, maintenance, active, standby)
		}, traffic.CodeLagging, 1, "lb1 lb1"},
	} {
		w := behindTwo()
		c.change(w)
		p := planned(w, actions.Session{}, c.id, "")
		if p.RefusalCode() != c.code || len(p.Waivers()) != c.waivers || destinations(p) != c.where {
			t.Errorf("%s: %s, %d waivers, to %q\n%s", name, p.RefusalCode(), len(p.Waivers()), destinations(p), actiontest.PlanText(p))
		}
	}
}

func TestClientsOfANodeThatRejectsThemGetNoTimeToLeave(t *testing.T) {
	w := behindTwo()
	wait := func(change balancer.Change) time.Duration {
		return traffic.New(w.Snapshot, change, traffic.Order{Node: w.Nodes[0].ID}).Wait
	}
	if got := wait(balancer.Drain); got != traffic.DefaultWait {
		t.Errorf("while it serves: %v", got)
	}
	w.Set(1, "wsrep_reject_queries", "ALL")
	if drain, back := wait(balancer.Drain), wait(balancer.Return); drain > time.Second || back != traffic.DefaultWait {
		t.Errorf("while it rejects: %v for a drain, %v for the clients of a spare", drain, back)
	}
}

func destinations(p *actions.Plan) string {
	var out []string
	for i := range p.Steps {
		out = append(out, p.Steps[i].Where())
	}
	return strings.Join(out, " ")
}

func TestAStopSaysWhichBalancersStillSendClients(t *testing.T) {
	w := behindTwo()
	states(w, 1, model.BackendDraining, model.BackendActive)
	risks := strings.Join(planned(w, actions.Session{}, "stop", "").Risks(), " ")
	if strings.Contains(risks, "lb1") || !strings.Contains(risks, "lb2") {
		t.Errorf("want only lb2 among the risks: %s", risks)
	}
}

// balancedConsole is a console on a simulated cluster behind two balancers, whose clients never leave by themselves.
type balancedConsole struct {
	*actiontest.Console
	sim *demo.Cluster
}

func behindSimulated(t *testing.T, do func(*testing.T, balancedConsole)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		o := demo.Options{Balancing: group.Balancing{Balancers: 2, OneWriter: true, Pooled: true}}
		c, sim := actiontest.Simulated(t, o, actions.Session{})
		time.Sleep(5 * time.Second)
		do(t, balancedConsole{c, sim})
	})
}

// servers returns the servers for which ok holds, as the balancers have them now: "lb1/writes/db1".
func (c balancedConsole) servers(ok func(model.Backend) bool) string {
	var out []string
	for _, lb := range c.sim.Balancers() {
		reading, err := lb.Read(c.T.Context())
		actiontest.Must(c.T, err)
		for _, b := range reading.Backends {
			if ok(b) {
				out = append(out, lb.Settings().Name+"/"+b.Pool+"/"+b.Name)
			}
		}
	}
	return strings.Join(out, " ")
}

func (c balancedConsole) held() string {
	return c.servers(func(b model.Backend) bool { return b.State.Held() })
}

// byHand changes servers at a balancer, numbered from 1, behind the console's back.
func (c balancedConsole) byHand(lb int, change balancer.Change, pool string, names ...string) {
	for _, name := range names {
		actiontest.Must(c.T, c.sim.Balancers()[lb-1].Apply(c.T.Context(), change, []model.Backend{{Pool: pool, Name: name}}))
	}
}

// meddled is a balancer at which something happens just before each change.
type meddled struct {
	balancer.Client
	before func(balancer.Change) error
}

func (m meddled) Apply(ctx context.Context, change balancer.Change, backends []model.Backend) error {
	if err := m.before(change); err != nil {
		return err
	}
	return m.Client.Apply(ctx, change, backends)
}

func (c balancedConsole) meddle(lb int, before func(balancer.Change) error) {
	c.Options.Balancers[lb-1] = meddled{c.Options.Balancers[lb-1], before}
}

func TestADrainCutsWhoStaysAndItsUndoLeavesOneWriter(t *testing.T) {
	behindSimulated(t, func(t *testing.T, c balancedConsole) {
		c.byHand(2, balancer.Cut, "reads", "db1")
		time.Sleep(time.Second)
		p := mustRun(c.Console, "db1", "drain", "", "")
		if left := c.servers(func(b model.Backend) bool { return b.Name == "db1" && (b.State.In() || b.Connections.V > 0) }); left != "" {
			t.Errorf("still in use: %s", left)
		}
		time.Sleep(5 * time.Second)
		mustUndo(c.Console, p)
		writers := c.servers(func(b model.Backend) bool { return b.Pool == "writes" && b.Name != "db1" && b.Connections.V > 0 })
		if held := c.held(); held != "lb2/reads/db1" || writers != "" {
			t.Errorf("out: %q; other writers: %q", held, writers)
		}
	})
}

func TestADrainThatIsUndoneBehindOurBackClosesNoServer(t *testing.T) {
	behindSimulated(t, func(t *testing.T, c balancedConsole) {
		p := ready(c.Console, "db1", "drain-kill", "")
		time.AfterFunc(4*time.Second, func() { _ = c.sim.Do(demo.Action{Do: demo.Reload, Text: "lb1"}) })
		result, _ := c.RunPlan(p)
		if result.Stage != actions.Wrong || result.Steps[2].Stage != actions.Stopped ||
			!strings.Contains(result.Text, "lb2 sends no clients") {
			t.Errorf("%+v", result)
		}
	})
}

func TestADrainThatFailsHalfWaySaysWhereTheNodeIsOut(t *testing.T) {
	behindSimulated(t, func(t *testing.T, c balancedConsole) {
		c.meddle(2, func(balancer.Change) error { return errors.New("permission denied") })
		p := ready(c.Console, "db1", "drain", "")
		if result, _ := c.RunPlan(p); result.Stage != actions.Wrong ||
			!strings.Contains(result.Text, "lb1 sends no clients to db1. lb2 sends clients") {
			t.Fatalf("%+v", result)
		}
		if mustUndo(c.Console, p); c.held() != "" {
			t.Errorf("out: %s", c.held())
		}
	})
}

func TestADrainIsTakenBackIfTheOtherNodesGoInTheSameInstant(t *testing.T) {
	behindSimulated(t, func(t *testing.T, c balancedConsole) {
		c.meddle(2, func(balancer.Change) error { c.byHand(2, balancer.Drain, "writes", "db2", "db3"); return nil })
		if result, _ := c.RunPlan(ready(c.Console, "db1", "drain", "")); result.Stage != actions.Wrong || strings.Contains(c.held(), "db1") {
			t.Errorf("%+v; out: %s", result, c.held())
		}
	})
}

func TestWithoutBalancersADrainIsTakenBackToo(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, sim := actiontest.Simulated(t, demo.Options{}, actions.Session{})
		p := ready(c, "db1", "drain", "")
		tap := intercept(c, func(sql string) fault {
			for _, name := range []string{"db2", "db3"} {
				if sql == p.Steps[0].Text {
					_ = sim.Do(demo.Action{Do: demo.Desync, Node: name})
				}
			}
			return delivered
		})
		if result, _ := c.RunPlan(p); result.Code != "last-serving" || !strings.HasSuffix(tap.statements(), "wsrep_desync = OFF") {
			t.Errorf("%+v after %q", result, tap.statements())
		}
	})
}

func TestTheBalancersAreReadAgainJustBeforeADrain(t *testing.T) {
	for code, names := range map[string][]string{traffic.CodeLast: {"db2", "db3"}, actions.CodeChangedByOther: {"db1"}} {
		behindSimulated(t, func(t *testing.T, c balancedConsole) {
			p := ready(c.Console, "db1", "drain", "")
			c.byHand(2, balancer.Drain, "writes", names...)
			if result, _ := c.RunPlan(p); result.Code != code || strings.Contains(c.held(), "lb1") {
				t.Errorf("%+v; out: %s", result, c.held())
			}
		})
	}
}

func TestABalancerThatHangsIsLeftOutByAPhrase(t *testing.T) {
	behindSimulated(t, func(t *testing.T, c balancedConsole) {
		actiontest.Must(t, c.sim.Do(demo.Action{Do: demo.Mute, Text: "lb2"}))
		s := c.Until("lb2 without an answer", func(s *model.Snapshot) bool { return s.Balancers[1].Link == model.LinkDown })
		p := c.Declare(Plan(s, actions.Session{}, c.NodeID("db1"), "drain", ""), "go on without lb2")
		result, _ := c.RunPlan(p)
		actiontest.Must(t, c.sim.Do(demo.Action{Do: demo.Unmute, Text: "lb2"}))
		time.Sleep(5 * time.Second)
		if in := c.servers(func(b model.Backend) bool { return b.Name == "db1" && b.State.In() }); result.Stage != actions.Done || in != "" {
			t.Errorf("%+v; in: %s", result, in)
		}
		if !slices.ContainsFunc(c.Log()[0].Plan.Checks, func(c actions.CheckJSON) bool { return c.Verdict == actions.Waived.String() }) {
			t.Error("the phrase is not in the audit log")
		}
	})
}
