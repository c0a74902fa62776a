package operator

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/kill"
	"github.com/galeratop/galeratop/demo"
	"github.com/galeratop/galeratop/internal/actiontest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/threads"
)

// onPXC runs a test on the oldest release with performance_schema.processlist, the last one without appliers there, and
// the newest of both series.
func onPXC(t *testing.T, test func(*testing.T, *actiontest.Console, *demo.Cluster)) {
	t.Helper()
	for _, release := range []model.Release{80022, 80034, 80042, 80407} {
		t.Run(release.String(), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c, sim := actiontest.Simulated(t, demo.Options{Flavour: model.FlavourPXC, Release: release}, actions.Session{})
				test(t, c, sim)
			})
		})
	}
}

func happen(t *testing.T, sim *demo.Cluster, all ...demo.Action) {
	t.Helper()
	for _, a := range all {
		actiontest.Must(t, sim.Do(a))
	}
}

func alters(t *threads.Thread) bool { return t.Active() && threads.RunsDDL(t.Process) }

func TestASchemaChangeOnPXCIsNeverKilled(t *testing.T) {
	onPXC(t, func(t *testing.T, c *actiontest.Console, sim *demo.Cluster) {
		happen(t, sim, demo.Action{Do: demo.Alter, Node: "db1"})
		alter := c.Thread("the ALTER", alters)
		if p := kill.Plan(c.Latest(), c.Options.Session, []threads.ThreadKey{alter.Key()}, kill.Query); len(p.Steps) > 0 {
			t.Error(actiontest.PlanText(p))
		}
	})
}

func TestASchemaChangeThatWaitsOnPXCIsNotTheCause(t *testing.T) {
	onPXC(t, func(t *testing.T, c *actiontest.Console, sim *demo.Cluster) {
		happen(t, sim, demo.Action{Do: demo.Load, Value: 1}, demo.Action{Do: demo.Slow, Node: "db3", Value: 0})
		c.Until("a pause", func(s *model.Snapshot) bool { return s.Nodes[0].Rates.Paused.V > 0.99 })
		happen(t, sim, demo.Action{Do: demo.Alter, Node: "db1"})
		alter := c.Thread("the ALTER", func(t *threads.Thread) bool { return alters(t) && t.Time > 20*time.Second })
		if running := threads.RunningDDL(alter.Node); running != nil || threads.WaitKind(alter.Process) != model.LockTOI {
			t.Errorf("in the state %q, it is taken to run", alter.State)
		}
		if s := c.Latest(); slices.ContainsFunc(s.Findings, func(f model.Finding) bool { return f.Rule == "ddl-stall" }) {
			t.Errorf("%+v", s.Findings)
		}
	})
}

func TestTheAppliersOfPXCAreSeenWhileTheyWaitForALock(t *testing.T) {
	onPXC(t, func(t *testing.T, c *actiontest.Console, sim *demo.Cluster) {
		happen(t, sim, demo.Action{Do: demo.LockTables, Node: "db2"}, demo.Action{Do: demo.Alter, Node: "db1"})
		c.Thread("a blocked applier", func(t *threads.Thread) bool {
			return t.Node.Name == "db2" && threads.WaitsForLock(t.Process) && threads.Applies(t.Node.Sample, t.Process)
		})
	})
}
