package nodes

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/model"
)

// ready waits until an action on a node is allowed, and returns its plan.
func ready(c *actiontest.Console, node, id, value string) *actions.Plan {
	c.T.Helper()
	at := c.NodeID(node)
	var p *actions.Plan
	last := ""
	defer func() {
		if c.T.Failed() && last != "" {
			c.T.Logf("%s of %s was refused last: %s", id, node, last)
		}
	}()
	c.Until(id+" of "+node+" can be run", func(s *model.Snapshot) bool {
		p = Plan(s, c.Options.Session, at, id, value)
		last = p.Refusal()
		return last == ""
	})
	return p
}

// mustRun runs an action on a node and expects it to be verified.
func mustRun(c *actiontest.Console, node, id, value, text string) *actions.Plan {
	c.T.Helper()
	p := ready(c, node, id, value)
	result, _ := c.RunPlan(p)
	if result.Stage != actions.Done || !strings.Contains(result.Text, text) {
		for _, n := range c.Latest().Nodes {
			if n.Sample == nil {
				continue
			}
			c.T.Logf("%s: %s, size %d, lists %q, known as %s %q and %q", n.Name, n.Link, n.Status().ClusterSize.V, n.Status().IncomingAddrs, n.Address, n.Aliases, n.Sample.Server.Incoming)
		}
		c.T.Fatalf("%s of %s: %s, %q; lacks %q", id, node, result.Stage, result.Text, text)
	}
	return p
}

// reconnectAtRisk reconnects a node that is Disconnected, which takes a person's word.
func reconnectAtRisk(c *actiontest.Console, node string) {
	c.T.Helper()
	var p *actions.Plan
	id := c.NodeID(node)
	c.Until("the refusal to reconnect", func(s *model.Snapshot) bool {
		p = Plan(s, c.Options.Session, id, "reconnect", "")
		return p.RefusalCode() == "disconnected"
	})
	if result, _ := c.RunPlan(c.Declare(p, "it may abort")); result.Stage != actions.Done {
		c.T.Fatalf("%+v", result)
	}
}

// mustUndo undoes a plan as soon as its node answers and its settings have been reread.
func mustUndo(c *actiontest.Console, p *actions.Plan) {
	c.T.Helper()
	var undo *actions.Plan
	since := time.Now() // the plan may have closed the collector's connection too
	c.Until("the node of "+p.Action, func(s *model.Snapshot) bool {
		undo = actions.Undo(s, c.Options.Session, p)
		if undo == nil || undo.Refusal() != "" {
			return false
		}
		n := s.Node(undo.Steps[0].Node)
		return n.Up() && n.Sample.At.After(since)
	})
	if result, _ := c.RunPlan(undo); result.Stage != actions.Done {
		c.T.Fatalf("undo of %s: %+v", p.Action, result)
	}
}

func TestSettingsOfASimulatedNodeAreChangedAndRestored(t *testing.T) {
	for _, flavour := range []model.Flavour{model.FlavourMariaDB, model.FlavourPXC} {
		t.Run(string(flavour), func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				c, _ := actiontest.Simulated(t, demo.Options{Flavour: flavour}, actions.Session{})
				var plans []*actions.Plan
				for _, a := range []struct{ id, value, text string }{
					{"desync", "", "desynced"},
					{"fc-limit", "64", "gcs.fc_limit is 64"},
					{"fc-factor", "0.5", "gcs.fc_factor is 0.5"},
					{"appliers", "9", "is 9, and was 4"},
					{"weight", "3", "total weight is 5"},
				} {
					plans = append(plans, mustRun(c, "db2", a.id, a.value, a.text))
				}
				for _, p := range plans {
					mustUndo(c, p)
				}
				plans = []*actions.Plan{
					mustRun(c, "db2", "drain", "", "wants no clients"),
					mustRun(c, "db3", "drain-kill", "", "steps took effect"),
				}
				for _, p := range plans {
					mustUndo(c, p)
				}
			})
		})
	}
}

func TestASimulatedNodeIsStoppedAndTheLastOnesAreNot(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, _ := actiontest.Simulated(t, demo.Options{}, actions.Session{})
		mustRun(c, "db3", "stop", "", "db1 and db2 are still Primary")
		mustRun(c, "db2", "stop", "", "db1 is still Primary")
		p := Plan(c.Latest(), actions.Session{}, c.NodeID("db1"), "stop", "")
		if !actiontest.RefusedFor(p, "last-member: db1") {
			t.Error(actiontest.RefusalText(p))
		}
		if got := Plan(c.Latest(), actions.Session{}, c.NodeID("db1"), "reconnect", ""); !actiontest.RefusedFor(got, "last-primary: db1") {
			t.Error(actiontest.RefusalText(got))
		}
	})
}

func TestATransactionThatASimulatedLinkStoppedAtIsSkipped(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, sim := actiontest.Simulated(t, demo.Options{}, actions.Session{})
		for _, a := range []demo.Action{{Do: demo.Follow, Node: "db2", Text: "old-master"}, {Do: demo.BreakLink, Node: "db2", Value: 1062}} {
			if err := sim.Do(a); err != nil {
				t.Fatal(err)
			}
		}
		p := mustRun(c, "db2", "skip-transaction", "", "Both threads run")
		if !slices.ContainsFunc(p.Effects(), func(e string) bool {
			return strings.Contains(e,
				"The whole cluster then differs")
		}) {
			t.Errorf("%q", p.Effects())
		}
	})
}

func TestASimulatedNodeReconnects(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, _ := actiontest.Simulated(t, demo.Options{Speed: 5}, actions.Session{})
		mustRun(c, "db2", "reconnect", "", "back in the cluster and Synced")
	})
}

func TestASimulatedNodeIsEvictedAndComesBackUnderANewID(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, sim := actiontest.Simulated(t, demo.Options{Speed: 5}, actions.Session{})
		if err := sim.Do(demo.Action{Do: demo.Hang, Node: "db3"}); err != nil {
			t.Fatal(err)
		}
		mustRun(c, "db3", "evict", "", "steps took effect")
		if err := sim.Do(demo.Action{Do: demo.Resume, Node: "db3"}); err != nil {
			t.Fatal(err)
		}
		c.Until("the evicted node on screen", func(s *model.Snapshot) bool {
			n := s.Node(c.NodeID("db3"))
			return n.Up() && n.Status().ClusterStatus == model.Disconnected
		})
		reconnectAtRisk(c, "db3")
		mustRun(c, "db3", "unevict", "", "steps took effect")
	})
}

func TestTheLastSimulatedMemberThatReconnectsAnywayEndsDisconnected(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, sim := actiontest.Simulated(t, demo.Options{Speed: 8}, actions.Session{})
		for _, name := range []string{"db2", "db3"} {
			if err := sim.Do(demo.Action{Do: demo.Stop, Node: name}); err != nil {
				t.Fatal(err)
			}
		}
		if _, err := actiontest.Client(t, sim, 0).ExecContext(t.Context(), reconnect); err != nil {
			t.Errorf("it says %v, not OK", err)
		}
		c.Until("db1 not in the cluster", func(s *model.Snapshot) bool {
			return s.Node(c.NodeID("db1")).Status().ClusterStatus == model.Disconnected
		})
	})
}

func TestASimulatedClusterIsMadePrimaryByItsMostAdvancedNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, sim := actiontest.Simulated(t, demo.Options{}, actions.Session{})
		for _, name := range []string{"db1", "db2", "db3"} {
			if p := Plan(c.Latest(), actions.Session{}, c.NodeID(name), "make-primary", ""); !actiontest.RefusedFor(p, "already-primary") {
				t.Error(actiontest.RefusalText(p))
			}
		}
		for _, name := range []string{"db2", "db3"} {
			if err := sim.Do(demo.Action{Do: demo.Crash, Node: name}); err != nil {
				t.Fatal(err)
			}
		}
		c.Until("db1 without quorum", func(s *model.Snapshot) bool {
			n := s.Node(c.NodeID("db1"))
			return n.Up() && !n.Status().InPrimary()
		})
		p := Plan(c.Latest(), actions.Session{}, c.NodeID("db1"), "make-primary", "")
		if !actiontest.RefusedFor(p, "member-unreachable") {
			t.Error(actiontest.RefusalText(p))
		}
		if result, _ := c.RunPlan(p); result.Stage != actions.Stopped {
			t.Errorf("%+v", result)
		}
		declared := c.Declare(p, "db2 is dead", "db3 is dead")
		result, _ := c.RunPlan(declared)
		if result.Stage != actions.Done || !strings.Contains(result.Text, "in a cluster of 1 member") {
			t.Errorf("%+v", result)
		}
	})
}

func TestWhatChangedSinceItWasConfirmedStopsTheRun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, sim := actiontest.Simulated(t, demo.Options{}, actions.Session{})
		p := ready(c, "db2", "fc-limit", "64")
		// Another console is quicker, and no snapshot has shown it yet.
		if err := sim.Do(demo.Action{Do: demo.Set, Node: "db2", Text: "wsrep_provider_options=gcs.fc_limit=200"}); err != nil {
			t.Fatal(err)
		}
		result, _ := c.RunPlan(p)
		if !actiontest.StoppedFor(result, "changed-by-other: gcs.fc_limit db2 200 16") {
			t.Errorf("%+v", result)
		}
		if lines := c.Log(); lines[1].Step == nil || len(lines[1].Step.Ran) != 0 {
			t.Errorf("%+v", lines)
		}
	})
}
