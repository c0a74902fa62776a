package collector

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
)

// heldCase is a lock that keeps a node from applying.
type heldCase struct {
	locks  []string
	change string // waits for them on the same node
	node   int    // where it is tried in a short run; 0: only in a long one
	hurts  bool   // a client waits too: until then, it passes for a backup, which is only a notice
}

var heldCases = []heldCase{
	{locks: []string{"FLUSH TABLES WITH READ LOCK"}, node: 1},
	{locks: []string{"FLUSH /*!40101 LOCAL */ TABLES", "FLUSH TABLES WITH READ LOCK"}, node: 2}, // mysqldump --lock-all-tables
	{locks: []string{"BACKUP STAGE START", "BACKUP STAGE BLOCK_COMMIT"}, node: 3, hurts: true},
	{locks: []string{"SET GLOBAL wsrep_desync = ON", "FLUSH TABLES WITH READ LOCK"}, hurts: true},
	{locks: []string{"FLUSH TABLES shop.orders FOR EXPORT"}, node: 2},
	{locks: []string{"LOCK TABLES m WRITE"}, change: "ALTER TABLE m ADD COLUMN x INT", node: 2},
	{locks: []string{"LOCK TABLES m WRITE"}, change: "CREATE INDEX i ON m (v)", node: 1},
	{locks: []string{"LOCK TABLES m READ"}, change: "TRUNCATE m"},
	{locks: []string{"LOCK TABLES m READ"}, change: "ALTER TABLE m ADD COLUMN x INT"},
	{locks: []string{"LOCK TABLES m WRITE"}, change: "OPTIMIZE TABLE m"},
	{locks: []string{"LOCK TABLES m WRITE"}, change: "DROP TABLE m"},
}

// causeAccounts have the privileges to watch that docs/start.md lists, and all.
var causeAccounts = []string{"least", "lab"}

// TestCausesOnARealCluster holds a node up in several ways. Consoles that watched and checks that start late must name
// the same cause. db1 does not list its locks, db2 does by a plugin, db3 by performance_schema.
func TestCausesOnARealCluster(t *testing.T) {
	tier.Nightly(t, tier.On105, tier.On118, tier.OnOtherLTS)
	t.Parallel()
	c := cluster.Start(t, 3,
		cluster.WithNodeOption("db2", "plugin_load_add", "metadata_lock_info"),
		cluster.WithNodeOption("db3", "performance_schema", "ON"),
		cluster.WithNodeOption("db3", "performance_schema_instrument", "'wait/lock/metadata/sql/mdl=ON'"),
		cluster.WithTimeouts(cluster.Short))
	must(t, c.Node(1).Exec(timeoutContext(t, time.Minute), "CREATE DATABASE app", "CREATE USER least@'%' IDENTIFIED BY 'least'",
		"GRANT PROCESS, SLAVE MONITOR, BINLOG MONITOR ON *.* TO least@'%'", "GRANT SELECT ON mysql.wsrep_cluster_members TO least@'%'",
		"GRANT SELECT ON mysql.gtid_slave_pos TO least@'%'", "GRANT SELECT ON performance_schema.* TO least@'%'"))
	long := tier.InRounds()
	for _, held := range heldCases {
		for i, n := range c.Nodes() {
			if long || held.node == i+1 {
				t.Run(n.Name+" "+strings.Join(held.locks, ", ")+" "+held.change, func(t *testing.T) { held.run(t, c, i+1) })
			}
		}
	}
	t.Run("a rolling schema change", func(t *testing.T) { rollingChange(t, c) })
	t.Run("a desync by hand", func(t *testing.T) { desyncByHand(t, c) })
	if long {
		t.Run("an update without a key", func(t *testing.T) { keylessChange(t, c, "", "UPDATE k SET a = a + 1 WHERE a > 12500") })
		t.Run("a key that is not unique", func(t *testing.T) { keylessChange(t, c, ", KEY (b)", "UPDATE k SET a = a + 1 WHERE a > 13500") })
		t.Run("all rows without a key", func(t *testing.T) { keylessChange(t, c, "", "DELETE FROM k") })
	}
	t.Run("a delete without a key", func(t *testing.T) {
		keylessChange(t, c, "", "DELETE FROM k WHERE a > 6000")
		for _, n := range c.Nodes() { // the writers would wait a minute for its end
			n.Crash()
		}
	})
}

// causeWatch is a calm cluster with light writes on one node, and a console for each account.
type causeWatch struct {
	t    *testing.T
	c    *cluster.Cluster
	warm []*watcher
}

func watchForCause(ctx context.Context, t *testing.T, c *cluster.Cluster, writer *cluster.Node, setup ...string) *causeWatch {
	t.Helper()
	must(t, writer.Exec(ctx, append([]string{"USE app"}, setup...)...))
	load, err := c.Load(ctx, cluster.LoadOptions{Threads: 2, Reads: -1, Nodes: []*cluster.Node{writer}, Pause: 60 * time.Millisecond})
	must(t, err)
	t.Cleanup(func() { load.Stop() })
	must(t, c.CatchUp(ctx))
	cw := &causeWatch{t: t, c: c}
	for _, account := range causeAccounts {
		cw.warm = append(cw.warm, cw.start(account)) //nolint:contextcheck // it ends with the test
	}
	for _, w := range cw.warm {
		w.within(60, "three nodes", synced(3))
	}
	return cw
}

func (cw *causeWatch) start(account string) *watcher {
	return watch(cw.t, Options{Seeds: cw.c.Addresses(), Driver: credentials(account), Interval: 500 * time.Millisecond})
}

// expect requires that the first finding is right: in the end on the consoles, which say nothing wrong before, and in
// the one answer of a check.
func (cw *causeWatch) expect(ctx context.Context, right, wrong func(*model.Snapshot, *model.Finding) bool) {
	cw.t.Helper()
	told := func(s *model.Snapshot) bool {
		if len(s.Transfers) > 0 {
			cw.t.Errorf("a transfer: %+v", s.Transfers)
		}
		for i := range s.Findings {
			if f := &s.Findings[i]; wrong(s, f) {
				cw.t.Errorf("%s: %s, action %q on thread %d", f.Rule, f.Title, f.Action, f.Thread)
			}
		}
		return len(s.Findings) > 0 && right(s, &s.Findings[0])
	}
	for _, w := range cw.warm {
		w.within(40, "the cause", told)
	}
	answers := make(chan *model.Snapshot, len(causeAccounts))
	for _, account := range causeAccounts {
		w := cw.start(account) //nolint:contextcheck // it ends with the test
		go func() { answers <- w.Settle(ctx, w.last) }()
	}
	for range causeAccounts {
		s := <-answers
		if !told(s) {
			cw.t.Errorf("a check that starts late: %s%s", describeNodes(s), findings(s))
		}
		cw.t.Logf("after %d refreshes: %s", s.Tick, s.Headline.Text)
	}
}

// endClient drops a connection and waits until the cluster has recovered.
func endClient(ctx context.Context, t *testing.T, n *cluster.Node, client *lockClient) {
	t.Helper()
	client.end()
	_ = n.Exec(ctx, "SET GLOBAL wsrep_desync = OFF") // refused by some releases where it is off already
	must(t, n.WaitSynced(ctx))
}

func (h heldCase) run(t *testing.T, c *cluster.Cluster, node int) {
	ctx, n := timeoutContext(t, 2*time.Minute), c.Node(node)
	cw := watchForCause(ctx, t, c, c.Node(node%3+1), "CREATE OR REPLACE TABLE m (id INT PRIMARY KEY, v INT)")
	changed := make(chan error, 1)
	holder := connectTo(ctx, t, n, append([]string{"USE app"}, h.locks...)...)
	innocent := connectTo(ctx, t, n, "SELECT 1")
	defer innocent.end()
	defer func() { must(t, <-changed) }()
	defer endClient(ctx, t, n, holder)
	switch {
	case h.hurts:
		go func() { changed <- n.Exec(ctx, "INSERT INTO app.m VALUES (1, 1)") }()
	case h.change == "":
		changed <- nil
	default:
		go func() { changed <- n.Exec(ctx, "USE app", h.change) }()
	}
	want := holder.id
	if node == 1 {
		want = 0
	}
	cw.expect(ctx, func(s *model.Snapshot, f *model.Finding) bool {
		id := named(s, n.Name).ID
		if before106(s) && h.locks[0] == "BACKUP STAGE START" { // the server does not list the stage, so no holder is named
			return f.Rule == "read-lock" && slices.Equal(f.Nodes, []string{id})
		}
		locked := slices.ContainsFunc(s.Flow.Nodes, func(b model.FlowNode) bool { return b.ID == id && b.Reason == model.BecauseLock })
		kills := strings.HasPrefix(f.Action, "kill-")
		blamed := slices.Contains([]uint64{want, holder.id}, shownHolder(f)) && kills == (f.Thread != 0)
		return locked && blamed && f.Level >= model.LevelWarning && len(f.Nodes) > 0 && f.Nodes[0] == id
	}, func(_ *model.Snapshot, f *model.Finding) bool {
		waitItOut := slices.ContainsFunc(f.Do, func(do string) bool { return strings.HasPrefix(do, "Let ") })
		wrong := shownHolder(f) != 0 && f.Thread != holder.id
		return f.Action == "desync" || wrong || f.Kind == model.KindFault && waitItOut
	})
}

func before106(s *model.Snapshot) bool {
	return slices.ContainsFunc(s.Nodes, func(n *model.Node) bool { return n.Up() && n.Sample.Server.Release < 100600 })
}

// rollingChange desyncs a node and pauses its appliers just as a read lock does.
func rollingChange(t *testing.T, c *cluster.Cluster) {
	ctx, n := timeoutContext(t, 2*time.Minute), c.Node(2)
	cw := watchForCause(ctx, t, c, c.Node(1),
		"CREATE OR REPLACE TABLE m (id INT PRIMARY KEY)", "INSERT INTO m SELECT seq FROM seq_1_to_9000")
	client := connectTo(ctx, t, n, "SET wsrep_OSU_method = RSU")
	defer endClient(ctx, t, n, client)
	defer func() { must(t, n.Exec(ctx, fmt.Sprint("KILL QUERY ", client.id))) }()
	client.runs(ctx, "ALTER TABLE app.m ADD COLUMN slow CHAR(32) DEFAULT (MD5(REPEAT(id, 3000000))), ALGORITHM=COPY")
	cw.expect(ctx,
		func(_ *model.Snapshot, f *model.Finding) bool { return f.Rule == "ddl-stall" },
		func(_ *model.Snapshot, f *model.Finding) bool { return f.Rule == "read-lock" })
}

func desyncByHand(t *testing.T, c *cluster.Cluster) {
	ctx, n := timeoutContext(t, 2*time.Minute), c.Node(2)
	cw := watchForCause(ctx, t, c, c.Node(1))
	defer endClient(ctx, t, n, connectTo(ctx, t, n, "SET GLOBAL wsrep_desync = ON"))
	cw.expect(ctx,
		func(s *model.Snapshot, _ *model.Finding) bool { return finding(s, "desync-left") != nil },
		func(_ *model.Snapshot, f *model.Finding) bool { return f.Rule == "read-lock" })
}

func keylessChange(t *testing.T, c *cluster.Cluster, key, change string) {
	ctx := timeoutContext(t, 10*time.Minute)
	must(t, c.CatchUp(ctx))
	cw := watchForCause(ctx, t, c, c.Node(1),
		"CREATE OR REPLACE TABLE k (a INT, b INT"+key+")", "INSERT INTO k SELECT seq, seq % 2 FROM seq_1_to_15000")
	must(t, c.Node(1).Exec(ctx, "USE app", change))
	cw.expect(ctx, func(s *model.Snapshot, f *model.Finding) bool {
		named := slices.ContainsFunc(s.Flow.Nodes, func(b model.FlowNode) bool { return b.Reason == model.BecauseKeyless })
		table := "app.k"
		if before106(s) { // appliers show no schema
			table = " k"
		}
		return named && f.Level >= model.LevelWarning && strings.Contains(f.Title, table)
	}, func(_ *model.Snapshot, f *model.Finding) bool { return f.Action == "desync" })
}

// shownHolder is 0 for a thread that is offered only as a guess.
func shownHolder(f *model.Finding) uint64 {
	if f.Grade == model.GradePossible {
		return 0
	}
	return f.Thread
}
