package collector

import (
	"context"
	"database/sql/driver"
	"io/fs"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
)

// finding returns a rule's confirmed finding, or nil.
func finding(s *model.Snapshot, rule string) *model.Finding {
	for i := range s.Findings {
		if f := &s.Findings[i]; f.Rule == rule {
			return f
		}
	}
	return nil
}

// waitQuiet waits until nothing worse than a notice is left, but for the findings of some rules.
func (w *watcher) waitQuiet(ticks uint64, except ...string) {
	w.t.Helper()
	w.within(ticks, "no warning left", func(s *model.Snapshot) bool {
		for _, f := range s.Findings {
			if f.Level > model.LevelNotice && !slices.Contains(except, f.Rule) {
				return false
			}
		}
		return true
	})
}

// waitStable waits until the membership has been the same for longer than the group
// takes to notice a loss: a node that was hung for seconds looks Synced when it
// resumes, and is thrown out a moment later.
func (w *watcher) waitStable() {
	w.t.Helper()
	same, last := 0, model.Num{}
	w.within(60, "a membership that stays", func(s *model.Snapshot) bool {
		if !synced(3)(s) || s.Nodes[0].Status().ConfID != last {
			same = 0
		}
		last = s.Nodes[0].Status().ConfID
		same++
		return same > 8
	})
	w.waitQuiet(20)
}

func findings(s *model.Snapshot) string {
	var all []string
	for _, f := range s.Findings {
		all = append(all, f.Rule+": "+f.Title)
	}
	return strings.Join(all, " | ")
}

// holdLock runs statements in a session that stays open until letGo is called.
func holdLock(ctx context.Context, t *testing.T, n *cluster.Node, statements ...string) (letGo func()) {
	t.Helper()
	conn, err := n.DB().Conn(ctx)
	must(t, err)
	for _, s := range statements {
		_, err := conn.ExecContext(ctx, s)
		must(t, err)
	}
	return func() {
		_ = conn.Raw(func(any) error { return driver.ErrBadConn })
		_ = conn.Close()
	}
}

// logsOf reads the error logs locally instead of through host commands.
func logsOf(c *cluster.Cluster) func(context.Context, *model.Node) (*splitbrain.Log, error) {
	return func(_ context.Context, n *model.Node) (*splitbrain.Log, error) {
		for _, node := range c.Nodes() {
			if node.Address == n.Address {
				text, err := os.ReadFile(node.ErrorLog)
				return splitbrain.ParseLog(string(text), time.Local), err
			}
		}
		return nil, fs.ErrNotExist
	}
}

func watchAll(t *testing.T, c *cluster.Cluster) *watcher {
	t.Helper()
	return watch(t, Options{Seeds: c.Addresses(), Expected: c.Addresses(), Driver: credentials("mon"), Log: logsOf(c)})
}

// TestDiagnosisOnARealCluster causes each incident on real nodes and checks the finding, its evidence and the verdict.
func TestDiagnosisOnARealCluster(t *testing.T) {
	tier.Gate(t, tier.Heavy, tier.On105, tier.On118, tier.MidUpgrade)
	t.Parallel()
	c := cluster.Start(t, 3, cluster.WithProvider("gcs.fc_limit=8"), cluster.WithTimeouts(cluster.Short))
	runSteps(t, c, []labStep{
		{"a healthy cluster has nothing worse than a notice", diagnoseHealthy},
		{"a killed server", diagnoseCrash},
		{"a hung server", diagnoseHang},
		{"a partition of two and one", diagnosePartition},
		{"a forgotten desync", diagnoseDesync},
		{"a node that rejects clients", diagnoseRefusal},
		{"an empty gcomm:// at runtime", diagnoseEmptyAddress},
		{"flow control by a read lock", diagnoseReadLock},
		{"a schema change that waits for an idle transaction", diagnoseSchemaChange},
		{"an idle transaction that holds row locks", diagnoseIdleTransaction},
		{"counters flushed on all nodes", diagnoseFlush},
		{"a state transfer with a hidden joiner", diagnoseTransfer},
		{"a node voted out", diagnoseEviction},
		{"a split brain of equals", diagnoseSplitBrain},
		{"an accidental bootstrap with an empty data directory", diagnoseSecondCluster},
		{"quorum lost", diagnoseQuorumLost},
	}...)
}

func diagnoseHealthy(t *testing.T, c *cluster.Cluster) {
	w := watchAll(t, c)
	w.shows("three nodes", synced(3))
	for range 4 {
		w.next()
		for _, f := range w.last.Findings {
			if f.Level > model.LevelNotice {
				t.Errorf("a false alarm: %s: %s", f.Rule, f.Title)
			}
		}
	}
}

// waitPrimary waits until the nodes are a Primary Component of their own.
func waitPrimary(ctx context.Context, t *testing.T, nodes ...*cluster.Node) {
	t.Helper()
	for _, n := range nodes {
		must(t, n.WaitStatus(ctx, "wsrep_cluster_size", strconv.Itoa(len(nodes)), "wsrep_cluster_status", "Primary"))
	}
}

func diagnoseCrash(t *testing.T, c *cluster.Cluster) {
	ctx := timeoutContext(t, time.Minute)
	w := watchAll(t, c)
	w.shows("three nodes", synced(3))
	c.Node(3).Crash()
	waitPrimary(ctx, t, c.Node(1), c.Node(2))
	w.expect(incident{
		rule: "silent", level: model.LevelWarning, within: 6, title: "db3 is down and is no longer a member",
		proof: rows("db3", "connection", "refused", "db1 and db2", "wsrep_incoming_addresses", "does not list db3",
			"db1 and db2", "further crashes survived", "0"),
	})
	must(t, c.Node(3).Start(ctx))
	w.shows("back", synced(3))
	w.waitQuiet(10)
}

func diagnoseHang(t *testing.T, c *cluster.Cluster) {
	ctx := timeoutContext(t, time.Minute)
	w := watchAll(t, c)
	w.shows("three nodes", synced(3))
	must(t, c.Node(2).Hang())
	waitPrimary(ctx, t, c.Node(1), c.Node(3))
	w.expect(incident{
		rule: "silent", level: model.LevelWarning, within: 6, title: "db2 does not answer and is no longer a member",
		proof: rows("db2", "connection", "", "db1 and db3", "wsrep_incoming_addresses", "does not list db2"),
	})
	must(t, c.Node(2).Resume())
	must(t, c.Node(2).WaitSynced(ctx))
	w.waitStable()
}

func diagnosePartition(t *testing.T, c *cluster.Cluster) {
	ctx := timeoutContext(t, time.Minute)
	w := watchAll(t, c)
	w.shows("three nodes", synced(3))
	must(t, c.Node(3).Isolate(ctx))
	must(t, c.Node(3).WaitStatus(ctx, "wsrep_cluster_status", "non-Primary"))
	waitPrimary(ctx, t, c.Node(1), c.Node(2))
	w.expect(incident{
		rule: "partition", level: model.LevelCritical, within: 6, about: "db3", names: " db1 and db2",
		proof: rows("db3", "wsrep_cluster_status", "non-Primary", "db3", "wsrep_cluster_conf_id", "none",
			"db3", "wsrep_incoming_addresses", c.Node(3).Address, "db3", "wsrep_last_committed", ""),
	})
	must(t, c.Node(3).Heal(ctx))
	must(t, c.Node(3).WaitSynced(ctx))
	w.waitQuiet(15)
}

func diagnoseDesync(t *testing.T, c *cluster.Cluster) {
	ctx := timeoutContext(t, time.Minute)
	w := watchAll(t, c)
	w.shows("three nodes", synced(3))
	must(t, c.Node(2).Exec(ctx, "SET GLOBAL wsrep_desync = ON"))
	w.expect(incident{
		rule: "desync-left", level: model.LevelNotice, within: 16, about: "db2",
		proof: rows("db2", "wsrep_desync", "ON", "db2", "wsrep_desync_count", "1", "db2", "wsrep_local_recv_queue", ""),
	})
	must(t, c.Node(2).Exec(ctx, "SET GLOBAL wsrep_desync = OFF"))
	must(t, c.Node(2).WaitSynced(ctx))
	w.waitQuiet(20)
}

func diagnoseEmptyAddress(t *testing.T, c *cluster.Cluster) {
	ctx := timeoutContext(t, 2*time.Minute)
	w := watchAll(t, c)
	w.shows("three nodes", synced(3))
	// A node that leaves and is started with an empty list shows it; a live one
	// shows it after a bootstrap by hand.
	must(t, c.Node(2).Stop(ctx))
	must(t, c.Node(3).Stop(ctx))
	must(t, c.Node(1).Stop(ctx))
	c.Node(1).SetOption("wsrep_cluster_address", "gcomm://")
	must(t, c.Node(1).SetSafeToBootstrap(true))
	must(t, c.Node(1).Start(ctx))
	must(t, c.Node(2).Start(ctx))
	must(t, c.Node(3).Start(ctx))
	w.expect(incident{
		rule: "empty-gcomm", level: model.LevelCritical, within: 15, about: "db1",
		proof: rows("db1", "wsrep_cluster_address", "gcomm://"),
	})
	c.Node(1).SetOption("wsrep_cluster_address", c.GroupAddress())
	must(t, c.Node(1).Stop(ctx))
	must(t, c.Node(1).Start(ctx))
	w.within(20, "nothing left of it", func(s *model.Snapshot) bool { return finding(s, "empty-gcomm") == nil && synced(3)(s) })
}
