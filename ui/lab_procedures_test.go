package ui

import (
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	lab "github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/service"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/ui/console"
)

// rescueConsole starts the console on a lab cluster, with host access.
func rescueConsole(t *testing.T, c *lab.Cluster, width, height int) *labScreen {
	t.Helper()
	h := service.Of(c)
	hosts := inventory.Hosts{Transport: h.Way, Custom: h.Own, DefaultsFile: h.DefaultsFile}
	audit, opt := t.TempDir()+"/audit.jsonl", console.Options{Interval: 500 * time.Millisecond, Cluster: "lab"}
	return onScreen(t, width, height, audit, c.Addresses(), actiontest.LabUser("ops"), hosts, opt).shows("3 of 3 nodes Synced")
}

func execOn(t *testing.T, n *lab.Node, statements ...string) {
	t.Helper()
	if err := n.Exec(t.Context(), statements...); err != nil {
		t.Fatal(err)
	}
}

// createTable creates schema.t with one row.
func createTable(t *testing.T, c *lab.Cluster, schema string) {
	t.Helper()
	execOn(t, c.Node(1), "CREATE DATABASE "+schema, "CREATE TABLE "+schema+".t (i INT PRIMARY KEY)", "INSERT INTO "+schema+".t VALUES (1)")
}

// checkWhole expects all nodes in one Primary Component, with the same rows in a table.
func checkWhole(t *testing.T, c *lab.Cluster, table string) {
	t.Helper()
	for _, n := range c.Nodes() {
		if err := n.WaitStatus(t.Context(), "wsrep_local_state_comment", "Synced", "wsrep_cluster_status", "Primary", "wsrep_cluster_size", strconv.Itoa(len(c.Nodes()))); err != nil {
			t.Fatal(err)
		}
	}
	if err := c.Equal(t.Context(), table); err != nil {
		t.Error(err)
	}
}

// TestARealFullCrashIsRecoveredKeyByKey takes three real servers down at different
// positions and brings them back with keys alone.
func TestARealFullCrashIsRecoveredKeyByKey(t *testing.T) {
	tier.Gate(t)
	t.Parallel()
	c := lab.Start(t, 3, lab.WithOption("innodb_flush_log_at_trx_commit", "2"), lab.WithTimeouts(lab.Short))
	createTable(t, c, "crash")
	s := rescueConsole(t, c, 80, 24)
	c.Node(1).Crash()
	if err := c.Node(2).WaitStatus(t.Context(), "wsrep_cluster_size", "2", "wsrep_cluster_status", "Primary"); err != nil {
		t.Fatal(err)
	}
	execOn(t, c.Node(2), "INSERT INTO crash.t VALUES (2)") // which db1 lacks
	c.Node(3).Crash()
	c.Node(2).Crash()
	var most int64
	at := map[string]int64{}
	for _, n := range c.Nodes() {
		p, err := n.Position(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		at[n.Name], most = p.Seqno, max(most, p.Seqno)
	}
	s.shows("All 3 nodes", "R recovery").Press("R").shows("Full crash: no node is in the cluster")
	var r rescuer
	r.recovers(s, 3*time.Minute)
	checkWhole(t, c, "crash.t")
	// One confirmation marks the first node, bootstraps it and starts the others.
	first := strings.TrimPrefix(r.steps[0], "Bootstrap the cluster from ")
	if at["db1"] >= most || at[first] != most || len(r.steps) != 1 || len(r.declared) > 0 {
		t.Errorf("of %v confirmed %q, declared %q", at, r.steps, r.declared)
	}
	t.Logf("positions %v; confirmed %q", at, r.steps)
}

// One server of three survives and refuses queries.
func TestARealLostQuorumIsEndedKeyByKey(t *testing.T) {
	tier.Nightly(t)
	t.Parallel()
	c := lab.Start(t, 3, lab.WithTimeouts(lab.Short))
	createTable(t, c, "quorum")
	s := rescueConsole(t, c, 160, 50)
	c.Node(1).Crash()
	c.Node(3).Crash()
	s.showsWithin(time.Minute, "R recovery", "non-Primary").Press("R").
		shows("No Primary Component: nodes are up but refuse queries")
	var r rescuer
	r.recovers(s, 3*time.Minute)
	checkWhole(t, c, "quorum.t")
	if len(r.steps) != 1 || !strings.HasPrefix(r.steps[0], "Make the component of db2") || len(r.declared) > 0 {
		t.Errorf("confirmed %q, declared %q", r.steps, r.declared)
	}
	for _, n := range []int{1, 3} {
		s.wants(c.Node(n).Transfer(), "IST")
	}
}

// TestARealSplitBrainIsHealedBySSTKeyByKey lets two sides take writes that the
// other never sees.
func TestARealSplitBrainIsHealedBySSTKeyByKey(t *testing.T) {
	tier.Nightly(t)
	t.Parallel()
	c := lab.Start(t, 3, lab.WithPartitions(), lab.WithTimeouts(lab.Short))
	one, three := c.Node(1), c.Node(3)
	execOn(t, one, "CREATE DATABASE split", "CREATE TABLE split.t (i INT PRIMARY KEY, v VARCHAR(20))", "INSERT INTO split.t VALUES (1, 'both')")
	s := rescueConsole(t, c, 160, 50)
	if err := c.Partition(t.Context(), []*lab.Node{one, c.Node(2)}, []*lab.Node{three}); err != nil {
		t.Fatal(err)
	}
	if err := one.WaitStatus(t.Context(), "wsrep_cluster_size", "2", "wsrep_cluster_status", "Primary"); err != nil {
		t.Fatal(err)
	}
	if err := three.WaitStatus(t.Context(), "wsrep_cluster_status", "non-Primary"); err != nil {
		t.Fatal(err)
	}
	execOn(t, three, "SET GLOBAL wsrep_provider_options='pc.bootstrap=1'")
	if err := three.WaitSynced(t.Context()); err != nil {
		t.Fatal(err)
	}
	execOn(t, one, "UPDATE split.t SET v = 'kept' WHERE i = 1", "INSERT INTO split.t VALUES (2, 'kept')")
	execOn(t, three, "UPDATE split.t SET v = 'given up' WHERE i = 1", "INSERT INTO split.t VALUES (3, 'given up')")
	if err := c.Heal(t.Context()); err != nil {
		t.Fatal(err)
	}
	s.shows("SPLIT BRAIN", "R recovery").Press("R").shows("The sides", "Which side do you keep?")
	r := rescuer{side: "db2", copy: "yes"}
	r.recovers(s, 3*time.Minute)
	checkWhole(t, c, "split.t")
	var rows string
	if err := three.DB().QueryRowContext(t.Context(), "SELECT GROUP_CONCAT(i, v ORDER BY i) FROM split.t").Scan(&rows); err != nil || rows != "1kept,2kept" {
		t.Errorf("%q, %v", rows, err)
	}
	if got := three.Transfer(); got != "SST" {
		t.Errorf("db3 rejoined by %q", got)
	}
	if kept, err := filepath.Glob(three.DataDir + "*/split/t.ibd"); err != nil || len(kept) != 2 {
		t.Errorf("the copy of its data: %v, %v", kept, err)
	}
	t.Logf("confirmed %q", r.steps)
}

// TestRealServersAreRestartedOneAfterTheOtherKeyByKey restarts three real servers
// under load: each rejoins by IST, and writes never fail for want of a quorum.
func TestRealServersAreRestartedOneAfterTheOtherKeyByKey(t *testing.T) {
	tier.Nightly(t, tier.Heavy)
	t.Parallel()
	c := lab.Start(t, 3)
	load, err := c.Load(t.Context(), lab.LoadOptions{Threads: 3, Items: 1000, Pause: 20 * time.Millisecond})
	if err != nil {
		t.Fatal(err)
	}
	pids := map[string]int{}
	for _, n := range c.Nodes() {
		pids[n.Name] = n.PID()
	}
	h := service.Of(c)
	hosts := inventory.Hosts{Transport: h.Way, Custom: h.Own, DefaultsFile: h.DefaultsFile}
	s := onHosts(t, c.Addresses(), actiontest.LabUser("ops"), hosts, console.Options{Interval: 500 * time.Millisecond, Cluster: "lab", ShortWaits: true}).shows("3 of 3 nodes Synced")
	s.Press(":", "rolling restart", "Enter").shows("3 servers", "one after the other", "Type galera_lab")
	s.Press("lab", "Enter").shows(`"lab" is not "galera_lab`, "nothing was started")
	// On a busy machine the snapshot may be stale at confirmation. Nothing starts then, so confirm again.
	for s.confirm().awaitGone(wanted); strings.Contains(s.text(), "the last sample is"); s.confirm().awaitGone(wanted) {
		s.t.Log("the view was too old")
	}
	s.showsWithin(2*time.Minute, "2 of 3 done").showsWithin(2*time.Minute, "3 of 3 done", "all nodes have been restarted")
	t.Log(s.text())
	for _, n := range c.Nodes() {
		if got := n.Transfer(); got != "IST" || n.PID() == pids[n.Name] {
			t.Errorf("%s rejoined by %q, process %d as before: %t", n.Name, got, n.PID(), n.PID() == pids[n.Name])
		}
	}
	did := load.Stop()
	checkWhole(t, c, "shop.orders")
	var orders int64
	if err := c.Node(1).DB().QueryRowContext(t.Context(), "SELECT COUNT(*) FROM shop.orders").Scan(&orders); err != nil || did.Orders == 0 || orders < did.Orders {
		t.Errorf("%d orders are there, clients were told of %d: %v", orders, did.Orders, err)
	}
}
