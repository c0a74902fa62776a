package rolling

import (
	"context"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/collector"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// labConsole is a headless console on a real cluster. It counts the snapshots with fewer than two Primary nodes.
type labConsole struct {
	*Assistant
	belowTwoPrimary atomic.Int64
}

// openLabConsole waits until the given number of nodes is Synced.
func openLabConsole(t *testing.T, c *cluster.Cluster, audit *actions.Audit, synced int) *labConsole {
	t.Helper()
	driver := actiontest.LabUser("ops")
	hosts := *actiontest.LabHosts(c)
	session := actions.Session{Cluster: "shop"}
	out := &labConsole{Assistant: &Assistant{
		Runner: actions.NewRunner(actions.Options{Driver: driver, Session: session, Hosts: hosts, Audit: audit}),
		Hosts:  &hosts, Audit: audit, Session: session,
	}}
	feed := collector.New(collector.Options{Seeds: c.Addresses(), Interval: 250 * time.Millisecond, Driver: driver})
	feed.Demand(model.SubjectVariables)
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go feed.Run(ctx)
	go func() {
		defer close(done)
		for s := range feed.Snapshots() {
			out.Runner.Observe(s)
			primary := 0
			for _, n := range s.Nodes {
				// On a busy machine a reply may be late; the node still counts.
				if (n.Up() || n.Link == model.LinkStale) && n.Status().InPrimary() {
					primary++
				}
			}
			if len(s.Nodes) == 3 && primary < 2 {
				out.belowTwoPrimary.Add(1)
			}
		}
	}()
	t.Cleanup(func() {
		cancel()
		<-done
	})
	limit := time.After(30 * time.Second)
	for {
		s := out.Runner.Latest()
		if s != nil && len(s.Nodes) == 3 && len(slices.DeleteFunc(slices.Clone(s.Nodes), func(n *model.Node) bool { return !n.Synced() })) == synced {
			out.belowTwoPrimary.Store(0)
			return out
		}
		select {
		case <-limit:
			t.Fatalf("no %d Synced nodes in 30 s", synced)
		case <-time.After(100 * time.Millisecond):
		}
	}
}

// drive follows the steps to the end, or until it has run the given number of plans.
func (c *labConsole) drive(t *testing.T, plans int) *steps.Move {
	t.Helper()
	limit := time.Now().Add(6 * time.Minute) // an upgrade of one node takes a minute on a busy machine
	last := ""
	for time.Now().Before(limit) {
		c.Refresh(t.Context())
		m := c.Next()
		if m.Title != last {
			last = m.Title
			t.Log(m.Title)
		}
		switch m.Kind {
		case steps.Ask:
			if err := c.Answer(m, m.Question.Answers[0]); err != nil {
				t.Fatal(err)
			}
		case steps.Watch:
			time.Sleep(200 * time.Millisecond)
		case steps.Act:
			if plans--; plans < 0 {
				return m
			}
			run, _ := c.Start(t.Context(), m)
			result := run.Result()
			if result.Stage != actions.Done {
				t.Fatalf("%s: %+v", m.Plan.Title, result)
			}
			c.Ended(m, result, run.Readings())
		default:
			return m
		}
	}
	t.Fatalf("no end in six minutes; last: %s", last)
	return nil
}

func TestThreeNodesAreRestartedUnderLoadOneAfterTheOther(t *testing.T) {
	tier.Gate(t, tier.Heavy)
	t.Parallel()
	rollUnderLoad(t, cluster.Start(t, 3))
}

// TestThreeNodesAreUpgradedUnderLoad goes from the installed MariaDB to 11.8.
func TestThreeNodesAreUpgradedUnderLoad(t *testing.T) {
	tier.Nightly(t, tier.Heavy)
	t.Parallel()
	upgradeUnderLoad(t, "11.8.", cluster.WithUpgrade(cluster.FindRelease(t, "trixie")))
}

func TestTheInstalledReleaseIsUpgradedToMariaDB114(t *testing.T) {
	tier.OnRequest(t, tier.Heavy, tier.To114)
	t.Parallel()
	upgradeUnderLoad(t, "11.4.", cluster.WithUpgrade(cluster.NamedRelease(t, cluster.MariaDB114)))
}

func TestThePreviousSeriesIsUpgradedToMariaDB123(t *testing.T) {
	tier.OnRequest(t, tier.Heavy, tier.To123)
	t.Parallel()
	next := cluster.NamedRelease(t, cluster.MariaDB123)
	upgradeUnderLoad(t, "12.3.", cluster.WithRelease(cluster.FindRelease(t, "trixie")), cluster.WithUpgrade(next))
}

func upgradeUnderLoad(t *testing.T, series string, opts ...cluster.Option) {
	t.Helper()
	c := cluster.Start(t, 3, opts...)
	rollUnderLoad(t, c)
	for _, n := range c.Nodes() {
		var version string
		err := n.DB().QueryRowContext(t.Context(), "SELECT @@version").Scan(&version)
		if err != nil || !strings.HasPrefix(version, series) {
			t.Errorf("%s runs %s, %v", n.Name, version, err)
		}
	}
}

// rollUnderLoad restarts and upgrades all nodes under load, switching consoles halfway.
func rollUnderLoad(t *testing.T, c *cluster.Cluster) {
	t.Helper()
	load, err := c.Load(t.Context(), cluster.LoadOptions{Threads: 3, Items: 1000, Pause: 20 * time.Millisecond})
	if err != nil {
		t.Fatal(err)
	}
	audit := &actions.Audit{Path: filepath.Join(t.TempDir(), "audit.jsonl")}
	first := openLabConsole(t, c, audit, 3)
	before := map[string]int{}
	for _, n := range c.Nodes() {
		before[n.Name] = n.PID()
	}
	first.Request(Order{Upgrade: true, Drain: time.Second, Settle: time.Second})
	// The first console ends when one node is stopped; another one goes on.
	if m := first.drive(t, 2); m.Kind != steps.Act || m.Plan.Action != service.Upgrade {
		t.Fatalf("%+v", m)
	}
	second := openLabConsole(t, c, audit, 2)
	if open, err := second.Unfinished(); err != nil || open == nil {
		t.Fatalf("%+v, %v", open, err)
	}
	end := second.drive(t, 100)
	if open, err := second.Unfinished(); err != nil || open != nil || end.Kind != steps.Done {
		t.Fatalf("%+v, %v, %+v", open, err, end)
	}
	did := load.Stop()
	if did.Orders == 0 || len(end.Turns) != 3 {
		t.Fatalf("%+v, %+v", did, end.Turns)
	}
	for _, turn := range end.Turns {
		if turn.State != steps.Finished {
			t.Error(turn)
		}
	}
	if n := first.belowTwoPrimary.Load() + second.belowTwoPrimary.Load(); n > 0 {
		t.Errorf("in %d snapshots fewer than two nodes were Primary", n)
	}
	checkNoLoss(t, c, did.Orders)
	for _, n := range c.Nodes() {
		if n.PID() == before[n.Name] {
			t.Errorf("%s was not restarted", n.Name)
		}
		if n.Transfer() != "IST" {
			t.Errorf("%s got %q", n.Name, n.Transfer())
		}
	}
	t.Logf("%+v; %+v", did, end.Turns)
}

// checkNoLoss expects every acknowledged order on every node, and identical rows.
func checkNoLoss(t *testing.T, c *cluster.Cluster, orders int64) {
	t.Helper()
	if err := c.Equal(t.Context(), "shop.orders"); err != nil {
		t.Error(err)
	}
	for _, n := range c.Nodes() {
		var count int64
		if err := n.DB().QueryRowContext(t.Context(), "SELECT COUNT(*) FROM shop.orders").Scan(&count); err != nil {
			t.Fatal(err)
		}
		if count < orders {
			t.Errorf("%s has %d orders, clients were told of %d", n.Name, count, orders)
		}
	}
}
