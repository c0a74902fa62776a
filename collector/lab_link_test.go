package collector

import (
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
)

// TestBadLinksOnARealCluster drops packets between nodes: all stay Synced, but write throughput collapses.
func TestBadLinksOnARealCluster(t *testing.T) {
	tier.Nightly(t)
	t.Parallel()
	c := cluster.Start(t, 3, cluster.WithTimeouts(cluster.Short))
	runSteps(t, c, []labStep{
		{"a quarter of the packets to one node is lost", diagnoseLoss},
		{"a cable that flaps", diagnoseFlaps},
	}...)
}

func diagnoseLoss(t *testing.T, c *cluster.Cluster) {
	ctx := timeoutContext(t, 2*time.Minute)
	load, err := c.Load(ctx, cluster.LoadOptions{Threads: 6, Reads: -1, Pause: 10 * time.Millisecond})
	must(t, err)
	defer load.Stop()
	w := watchAll(t, c)
	w.shows("three nodes", synced(3))
	must(t, c.Node(3).DropPackets(ctx, 25))
	// Packet loss is random, so some seconds may see none.
	f := w.expect(incident{
		rule: "latency", level: model.LevelWarning, within: 25, title: "Every commit", names: ": a link between the nodes",
	})
	proven := func(f *model.Finding, what string) bool {
		return f != nil && slices.ContainsFunc(f.Evidence, func(e model.Evidence) bool { return e.Variable == what })
	}
	for _, what := range []string{"messages to the group", "wsrep_evs_repl_latency"} {
		if !proven(f, what) {
			t.Errorf("no word of %s: %+v", what, f.Evidence)
		}
	}
	// Between two commits there is a moment in which nobody writes.
	w.within(10, "writers that wait", func(s *model.Snapshot) bool { return proven(finding(s, "latency"), "writers waiting in COMMIT") })
	if !synced(3)(w.last) {
		t.Errorf("not all are Synced:\n%s", describeNodes(w.last))
	}
	must(t, c.Node(3).RestorePackets(ctx))
	w.waitQuiet(30, "commits-stalled") // lost packets can stall commits repeatedly, which stays a warning for a while
}

func diagnoseFlaps(t *testing.T, c *cluster.Cluster) {
	ctx := timeoutContext(t, 2*time.Minute)
	w := watchAll(t, c)
	w.shows("three nodes", synced(3))
	for range 3 {
		must(t, c.Node(3).DropPackets(ctx, 100))
		w.within(20, "db3 outside of the group", func(s *model.Snapshot) bool {
			n := named(s, "db3")
			return !n.Listed && !n.Status().InPrimary()
		})
		must(t, c.Node(3).RestorePackets(ctx))
		w.within(20, "db3 back in the group", synced(3))
	}
	w.newest()
	w.within(20, "three nodes again", func(s *model.Snapshot) bool {
		return synced(3)(s) && finding(s, "partition") == nil && finding(s, "flapping") != nil
	})
	w.expect(incident{
		rule: "flapping", level: model.LevelWarning, within: 6, title: "db3 keeps leaving the cluster: 3 times in ",
		watched: "a group tells its view and not how often that changed of late",
	})
}
