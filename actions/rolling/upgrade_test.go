package rolling

import (
	"context"
	"io"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/collector/host/operations"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/model"
)

// failingUpgrade leads an upgrade whose command starts the server, as packages do, and fails once on each host.
func failingUpgrade(t *testing.T) *Assistant {
	t.Helper()
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	session := actions.Session{Cluster: "shop-prod"}
	c, sim := actiontest.Simulated(t, demo.Options{}, session)
	var tried sync.Map
	run := func(ctx context.Context, at string, argv []string, stdout, stderr io.Writer) (int, error) {
		if !slices.Contains(argv, "patch-db") {
			return sim.RunOnHost(ctx, at, argv, stdout, stderr)
		}
		exit, err := sim.RunOnHost(ctx, at, []string{"systemctl", "start", "mariadb"}, stdout, stderr)
		if _, again := tried.LoadOrStore(at, true); !again {
			return 100, err
		}
		return exit, err
	}
	hosts := &inventory.Hosts{
		Name: sim.HostOf, Transport: transport.Transport{Prefix: []string{"ssh", "{host}"}, Through: run},
		Custom: map[operations.Operation][]string{operations.Upgrade: {"patch-db"}},
	}
	c.Options.Hosts = *hosts
	a := &Assistant{Runner: c.Runner, Audit: c.Options.Audit, Hosts: hosts, Session: session}
	a.Request(Order{Upgrade: true, Drain: time.Second, Settle: time.Second})
	return a
}

// obey confirms and runs the moves of next until one is the awaited one, and returns that.
func obey(t *testing.T, a *Assistant, next func() *steps.Move, awaited func(*steps.Move) bool) *steps.Move {
	t.Helper()
	var m *steps.Move
	for range 150 {
		time.Sleep(pollInterval) // on synctest's clock
		a.Refresh(t.Context())
		switch m = next(); {
		case awaited(m):
			return m
		case m.Kind == steps.Ask:
			actiontest.Must(t, a.Answer(m, m.Question.Answers[0]))
		case m.Kind == steps.Act:
			run, _ := a.Start(t.Context(), m)
			a.Ended(m, run.Result(), nil)
		}
	}
	t.Fatalf("stuck at %s: %s", m.Code, m.Title)
	return nil
}

func isDone(m *steps.Move) bool { return m.Kind == steps.Done }

func TestAnUpgradeThatFailsButStartsTheServerIsRepeated(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := failingUpgrade(t)
		if m := obey(t, a, a.Next, isDone); m.Code != codeCompleted || len(m.Left) > 0 {
			t.Errorf("%s, left: %q", m.Code, m.Left)
		}
	})
}

func TestAnAbortAfterSuchAnUpgradeEndsTheSecondDrain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := failingUpgrade(t)
		obey(t, a, a.Next, func(m *steps.Move) bool { return m.Code == "step-failed" })
		obey(t, a, a.Next, func(m *steps.Move) bool { return m.Plan != nil && m.Plan.Action == drain })
		desynced := func(n *model.Node) bool { return n.Status().State() == model.StateDonor }
		anyDesynced := func(*steps.Move) bool { return slices.ContainsFunc(a.Runner.Latest().Nodes, desynced) }
		obey(t, a, a.Next, anyDesynced)
		actiontest.Must(t, a.Pause())
		actiontest.Must(t, a.Answer(a.Next(), Abort))
		m := obey(t, a, func() *steps.Move { return a.Standing(t.Context()) }, isDone)
		if len(m.Left) > 0 || anyDesynced(m) {
			t.Errorf("left: %q, desynced: %t", m.Left, anyDesynced(m))
		}
	})
}

// The restart has ended the drain, so the node is a real donor.
func TestADrainFromBeforeARestartExplainsNoDesync(t *testing.T) {
	s := newFixture()
	s.order.Upgrade = true
	s.addRun(drain, "db3", "done", 3*time.Minute)
	s.addRun(service.Stop, "db3", "done", 2*time.Minute)
	s.addRun(service.Upgrade, "db3", "done", time.Minute)
	s.Snapshot.Nodes[2].Sample.Status.Set("Uptime", "50")
	s.Snapshot.Nodes[2].Sample.Status.Set("wsrep_local_state", "2")
	if m := s.next(t); m.Kind != Wait || m.Code != "joining" {
		t.Errorf("%+v", m)
	}
}
