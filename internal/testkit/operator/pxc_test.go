package operator

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/kill"
	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/operations"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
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

// rebooting is a testbed whose hosts lose power where servers are killed.
type rebooting struct{ *simulated }

func (a rebooting) Do(ctx context.Context, d Operation, node string) {
	if d == Kill {
		_ = a.Cluster.Do(demo.Action{Do: demo.Reboot, Node: node})
		return
	}
	a.simulated.Do(ctx, d, node)
}

func TestNobodyIsSaidToWorkOnAPXCNodeThatHasLostQuorum(t *testing.T) {
	onPXC(t, func(t *testing.T, c *actiontest.Console, sim *demo.Cluster) {
		happen(t, sim, demo.Action{Do: demo.Partition, Nodes: []string{"db3"}})
		c.Until("PXC has set pxc_maint_mode", func(s *model.Snapshot) bool {
			return slices.ContainsFunc(s.Nodes, func(n *model.Node) bool { return n.Setting("pxc_maint_mode") == "MAINTENANCE" })
		})
		time.Sleep(10 * time.Second)
		for _, f := range c.Latest().Findings {
			if f.Rule == "maintenance" {
				t.Error(f.Title)
			}
		}
	})
}

func TestPXCIsRecoveredAfterAFailedSST(t *testing.T) {
	for _, release := range []model.Release{50744, 80407} {
		synctest.Test(t, func(t *testing.T) {
			i := Incident{Seed: 1, Faults: []Fault{{Kind: "half", Nodes: []string{"db3"}, Pause: 10 * time.Second}}}
			a := simulateWith(t, &i, demo.Options{Flavour: model.FlavourPXC, Release: release})
			r := Play(t.Context(), a, i)
			_ = a.Close()
			time.Sleep(time.Hour) // let abandoned steps finish
			if len(r.Failures) > 0 {
				t.Errorf("%s: %s\n%s", release, strings.Join(r.Failures, "\n"), r.Transcript)
			}
		})
	}
}

func TestPXCIsRecoveredRightAfterAPowerFailure(t *testing.T) {
	testkit.SkipIfShort(t)
	for _, release := range testkit.ShortSample([]model.Release{80042, 50744, 80407}) {
		for _, down := range [][]string{threeNodes, {"db2"}} {
			synctest.Test(t, func(t *testing.T) {
				i := Incident{Seed: 1, Faults: []Fault{{Kind: "kill", Nodes: down, Gap: 900 * time.Millisecond, Pause: 10 * time.Second}}}
				a := simulateWith(t, &i, demo.Options{Flavour: model.FlavourPXC, Release: release})
				r := Play(t.Context(), rebooting{a}, i)
				_ = a.Close()
				time.Sleep(time.Hour) // let abandoned steps finish
				if len(r.Failures) > 0 {
					t.Errorf("%s, %v: %s\n%s", release, down, strings.Join(r.Failures, "\n"), r.Transcript)
				}
			})
		}
	}
}

func TestItIsKnownWhenTheUnitOfPXCStartsACrashedServer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := simulateAs(t, &Incident{Seed: 1}, model.FlavourPXC)
		defer func() { _ = a.Close() }()
		happen(t, a.Cluster, demo.Action{Do: demo.Crash, Node: "db2"})
		time.Sleep(10 * time.Second) // the journal has only seconds, and must follow the error log
		synctest.Wait()
		happen(t, a.Cluster, demo.Action{Do: demo.Reboot, Node: "db2"})
		for _, refused := range []bool{true, false} {
			synctest.Wait() // the simulator takes a step at the instant at which the sleep ends
			state, err := host.Inspect(t.Context(), a.site.Hosts.Transport, "db2", host.Facts{Flavour: model.FlavourPXC})
			actiontest.Must(t, err)
			if left := state.StartRefused(); (left > 0) != refused || state.Failed.Value.Cause != errorlog.CauseAfterBoot {
				t.Errorf("refused for %v, failed by %+v", left, state.Failed)
			}
			time.Sleep(state.StartRefused())
		}
	})
}

func TestTheOptionsOfPXCAreReadWithoutStartingGalera(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := simulateAs(t, &Incident{Seed: 1}, model.FlavourPXC)
		defer func() { _ = a.Close() }()
		e := host.ReadEffective(t.Context(), a.site.Hosts.Transport, "db2", host.Facts{Flavour: model.FlavourPXC})
		if !e.Known() || e.Value.Faults != nil || len(e.Value.Unclear) > 0 || !strings.HasSuffix(e.Value.Values["wsrep_provider"], ".so") {
			t.Errorf("%+v", e)
		}
	})
}

func TestCorruptDataIsRecognisedOnPXC(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := simulateAs(t, &Incident{Seed: 1}, model.FlavourPXC)
		defer func() { _ = a.Close() }()
		for _, line := range []string{"systemctl stop mysql", "rm -f /var/lib/mysql-db2/grastate.dat", "systemctl start --no-block mysql"} {
			a.run(t.Context(), "db2", line)
		}
		time.Sleep(4 * time.Second) // into the SST
		happen(t, a.Cluster, demo.Action{Do: demo.Crash, Node: "db2"})
		_, err := operations.Recover(t.Context(), a.site.Hosts.Transport, "db2", host.Facts{Flavour: model.FlavourPXC}, nil)
		if e, ok := errors.AsType[*transport.Error](err); !ok || e.Kind != transport.Broken {
			t.Error(err)
		}
	})
}

func TestAServerThatTheScriptOfPXC57HasBootstrappedIsStoppedByIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := simulateWith(t, &Incident{Seed: 1}, demo.Options{Flavour: model.FlavourPXC, Release: 50744})
		defer func() { _ = a.Close() }()
		way, facts := a.site.Hosts.Transport, host.Facts{Flavour: model.FlavourPXC}
		happen(t, a.Cluster, demo.Action{Do: demo.Stop, Node: "db2"}, demo.Action{Do: demo.Stop, Node: "db3"})
		for _, op := range []operations.Operation{operations.Stop, operations.Bootstrap, operations.Stop} {
			time.Sleep(5 * time.Second)
			service, err := operations.Detect(t.Context(), way, "db1", facts.Flavour, nil)
			actiontest.Must(t, err)
			_, err = service.Do(t.Context(), way, "db1", op, facts, nil)
			actiontest.Must(t, err)
			state, err := host.Inspect(t.Context(), way, "db1", facts)
			if err != nil || state.Server.Value.Running != (op == operations.Bootstrap) || !state.Bootstraps.Known() {
				t.Fatalf("after %s: %v, %+v, %+v", op, err, state.Server, state.Bootstraps)
			}
		}
	})
}
