package collector

import (
	"context"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
)

// TestASplitBrainOutlivesItsMergeOnARealCluster covers each way in which Galera reunites the sides of a split brain.
func TestASplitBrainOutlivesItsMergeOnARealCluster(t *testing.T) {
	tier.Gate(t)
	t.Parallel()
	c := cluster.Start(t, 3, cluster.WithTimeouts(cluster.Short))
	runSteps(t, c, []labStep{
		{"the minority rejoins by IST, and all is green", mergedByIST},
		{"the majority is turned away", turnedAway},
		{"a group that was split and wrote nothing", splitWithoutWrites},
	}...)
}

// splitApart cuts db3 off, makes it Primary, and inserts the given number of rows on each side.
func splitApart(ctx context.Context, t *testing.T, c *cluster.Cluster, majority, minority int) {
	t.Helper()
	must(t, c.Node(1).Exec(ctx, "CREATE DATABASE IF NOT EXISTS apart", "CREATE TABLE IF NOT EXISTS apart.t (id INT AUTO_INCREMENT PRIMARY KEY, side INT)"))
	must(t, c.Node(3).Isolate(ctx))
	must(t, c.Node(3).WaitStatus(ctx, "wsrep_cluster_status", "non-Primary"))
	waitPrimary(ctx, t, c.Node(1), c.Node(2))
	must(t, c.Node(3).Exec(ctx, "SET GLOBAL wsrep_provider_options = 'pc.bootstrap=1'"))
	waitPrimary(ctx, t, c.Node(3))
	for range majority {
		must(t, c.Node(1).Exec(ctx, "INSERT INTO apart.t (side) VALUES (1)"))
	}
	for range minority {
		must(t, c.Node(3).Exec(ctx, "INSERT INTO apart.t (side) VALUES (3)"))
	}
}

// healed restores the network, which does not merge the sides.
func healed(ctx context.Context, t *testing.T, c *cluster.Cluster) {
	t.Helper()
	must(t, c.Node(3).Heal(ctx))
	time.Sleep(2 * time.Second)
	waitPrimary(ctx, t, c.Node(3))
}

func mergedByIST(t *testing.T, c *cluster.Cluster) {
	ctx := timeoutContext(t, 3*time.Minute)
	splitApart(ctx, t, c, 12, 5)
	healed(ctx, t, c)
	must(t, c.Node(3).Stop(ctx))
	must(t, c.Node(3).Start(ctx))
	if got := c.Node(3).Transfer(); got != "IST" {
		t.Fatalf("db3 rejoined by %q", got)
	}
	// No console was running, so the error logs are the only evidence.
	w := watchAll(t, c)
	merged := incident{
		rule: "apart", level: model.LevelCritical, within: 8, title: "DIFFERENT DATA: db1+db2 and db3 diverged, but are one cluster again",
		proof: rows("db1", "error log", " in the group of db1, db2, since ", "db3", "error log", " in the group of db3, since ", "db3", "wsrep_cluster_status", "Primary, Synced"),
	}
	w.expect(merged)
	if !synced(3)(w.last) {
		t.Errorf("the nodes say something else than that all is well:\n%s", describeNodes(w.last))
	}
	// A console without host access learns of it from the shared store.
	book := filepath.Join(t.TempDir(), "apart.json")
	first := watch(t,
		Options{Seeds: c.Addresses(), Driver: w.options.Driver, Log: w.options.Log, Apart: splitbrain.New(book)})
	first.expect(merged)
	first.stop()
	second := watch(t, Options{Seeds: c.Addresses()[:1], Driver: w.options.Driver, Apart: splitbrain.New(book)})
	second.within(5, "the same without logs", func(s *model.Snapshot) bool { return finding(s, "apart") != nil })

	rebuild(ctx, t, c.Node(3))
	w.waitQuiet(20)
	second.waitQuiet(20)
}

func turnedAway(t *testing.T, c *cluster.Cluster) {
	ctx := timeoutContext(t, 3*time.Minute)
	w := watchAll(t, c)
	w.shows("three nodes", synced(3))
	splitApart(ctx, t, c, 12, 3)
	w.within(8, "a split brain", func(s *model.Snapshot) bool { return finding(s, "split-brain") != nil })
	must(t, c.Node(2).Stop(ctx))
	must(t, c.Node(1).Stop(ctx))
	must(t, c.Node(3).Heal(ctx))
	if err := c.Node(1).Start(ctx); err == nil || !strings.Contains(c.Node(1).Log(), "Reversing history") {
		t.Fatalf("db1 was not turned away: %v", err)
	}
	w.shows("one side is down", func(s *model.Snapshot) bool {
		return named(s, "db1").Link == model.LinkDown && named(s, "db2").Link == model.LinkDown && finding(s, "split-brain") == nil
	})
	w.expect(incident{
		rule: "apart", level: model.LevelCritical, within: 8, title: "db3 diverged from db1+db2: a normal start would mix their data",
		proof: rows("db3", "wsrep_cluster_status", "Primary, Synced"),
	})
	for _, n := range c.Nodes()[:2] {
		must(t, n.Wipe(ctx))
		must(t, n.Start(ctx))
	}
	w.waitQuiet(20)
}

func splitWithoutWrites(t *testing.T, c *cluster.Cluster) {
	ctx := timeoutContext(t, 3*time.Minute)
	w := watchAll(t, c)
	w.shows("three nodes", synced(3))
	splitApart(ctx, t, c, 4, 0)
	w.within(8, "a split brain", func(s *model.Snapshot) bool { return finding(s, "split-brain") != nil })
	healed(ctx, t, c)
	must(t, c.Node(3).Stop(ctx))
	must(t, c.Node(3).Start(ctx))
	w.waitQuiet(20)
}
