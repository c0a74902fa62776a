package collector

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
)

// TestDiagnosisOfGroupsOnARealCluster covers what needs four nodes: even splits, arbitrators, and three survivors of a
// failure.
func TestDiagnosisOfGroupsOnARealCluster(t *testing.T) {
	tier.Gate(t)
	t.Parallel()
	// With Galera's own timeouts a lost arbitrator holds up commits for much longer than one that leaves.
	c := cluster.Start(t, 4, cluster.WithProvider("gcs.fc_limit=8"),
		cluster.WithTimeouts("evs.suspect_timeout=PT5S;evs.inactive_timeout=PT10S"), cluster.WithPartitions())
	runSteps(t, c, []labStep{
		{"an incremental transfer", diagnoseIncremental},
		{"an arbitrator makes four odd", diagnoseArbitrator},
		{"a slow applier", diagnoseSlowApplier},
		{"half of the nodes crash", diagnoseHalf},
		{"two halves that both live", diagnoseHalves},
		{"an accidental bootstrap with the data of the cluster", diagnoseSecondPrimary},
		{"an arbitrator left alone", diagnoseLoneArbitrator},
	}...)
}

// noAlarmDuring fails on any critical finding or verdict while work runs.
func (w *watcher) noAlarmDuring(work func() error) {
	w.t.Helper()
	done := make(chan error, 1)
	go func() { done <- work() }()
	for {
		select {
		case err := <-done:
			must(w.t, err)
			return
		default:
		}
		s := w.next()
		bad := s.Headline.Level == model.LevelCritical
		for i := range s.Findings {
			bad = bad || s.Findings[i].Level == model.LevelCritical
		}
		if bad {
			w.t.Errorf("a false alarm: %s, of %s", s.Headline.Text, findings(s))
		}
	}
}

func diagnoseIncremental(t *testing.T, c *cluster.Cluster) {
	ctx := timeoutContext(t, time.Minute)
	w := watchAll(t, c)
	w.shows("four nodes", synced(4))
	w.noAlarmDuring(func() error { return c.Node(4).Stop(ctx) })
	must(t, c.Node(1).Exec(ctx, "CREATE DATABASE missed", "CREATE TABLE missed.t (a INT PRIMARY KEY)",
		"INSERT INTO missed.t VALUES (1)", "INSERT INTO missed.t VALUES (2)", "INSERT INTO missed.t VALUES (3)"))
	w.noAlarmDuring(func() error { return c.Node(4).Start(ctx) })
	if got := c.Node(4).Transfer(); got != "IST" {
		t.Errorf("db4 got its state by %q", got)
	}
	w.shows("db4 is back", synced(4))
	w.waitQuiet(10)
	// Give slower rules time to fire.
	for range 4 {
		for _, f := range w.next().Findings {
			if f.Level > model.LevelNotice {
				t.Errorf("after the transfer: %s: %s", f.Rule, f.Title)
			}
		}
	}
}

// startArbitrator starts an arbitrator and waits until it is seen as one.
func (w *watcher) startArbitrator(ctx context.Context, c *cluster.Cluster) *cluster.Garbd {
	w.t.Helper()
	g, err := c.Garbd(ctx)
	must(w.t, err)
	// garbd is a joiner first; it counts once nobody donates to it any more.
	for _, n := range c.Nodes() {
		must(w.t, n.WaitSynced(ctx))
	}
	w.within(6, "an arbitrator, nothing missed and no even split", func(s *model.Snapshot) bool {
		return s.Arbitrators == 1 && synced(4)(s) && s.Components[0].Size.V == 5 &&
			finding(s, "even-split") == nil && finding(s, "arbitrator-gone") == nil
	})
	// A short-lived arbitrator is not reported missing, and in an idle cluster a crash looks like a clean leave.
	for range 5 {
		w.next()
	}
	w.waitQuiet(40) // a loaded machine may slow the group, which is a finding too
	return g
}

// diagnoseArbitrator stops an arbitrator and kills the next, while a client
// writes: commits wait for a lost one until it is given up.
func diagnoseArbitrator(t *testing.T, c *cluster.Cluster) {
	ctx := timeoutContext(t, 2*time.Minute)
	load, err := c.Load(ctx, cluster.LoadOptions{Threads: 1, Reads: -1, Nodes: c.Nodes()[:1], Pause: 20 * time.Millisecond})
	must(t, err)
	t.Cleanup(func() { load.Stop() })
	w := watchAll(t, c)
	w.shows("four nodes", synced(4))
	w.expect(incident{
		rule: "even-split", level: model.LevelNotice, within: 6, title: "4 members and no arbitrator: an even network split would stop writes on both sides",
		proof: rows("", "weight of the component", "4", "db4", "pc.weight", "1"),
	})
	g := w.startArbitrator(ctx, c)
	must(t, g.Stop(ctx))
	must(t, c.Node(1).WaitStatus(ctx, "wsrep_cluster_size", "4"))
	gone := incident{
		rule: "arbitrator-gone", level: model.LevelNotice, within: 6, title: "The arbitrator has left: an even network split would now stop writes on both sides",
		watched: "an arbitrator that left is in no server's tables",
		proof:   rows("", "arbitrators", "0, and 1 until ", "db1", "wsrep_cluster_size", "4", "", "weight of the component", "4"),
	}
	w.expect(gone)

	g = w.startArbitrator(ctx, c)
	g.Crash()
	must(t, c.Node(1).WaitStatus(ctx, "wsrep_cluster_size", "4"))
	gone.level, gone.title = model.LevelWarning, "The arbitrator is lost: an even network split would now stop writes on both sides"
	gone.proof = append(gone.proof, rows("", "commits stalled", "for ")...)
	w.expect(gone)

	g = w.startArbitrator(ctx, c)
	must(t, g.Stop(ctx))
	w.waitQuiet(10)
}

// diagnoseLoneArbitrator stops all servers: garbd stays Primary, but cannot be queried and no server could join it.
func diagnoseLoneArbitrator(t *testing.T, c *cluster.Cluster) {
	ctx := timeoutContext(t, 2*time.Minute)
	w := watchAll(t, c)
	w.shows("four nodes", synced(4))
	g := w.startArbitrator(ctx, c)
	for _, n := range c.Nodes() {
		must(t, n.Stop(ctx))
	}
	f := w.expect(incident{
		rule: "nobody-answers", level: model.LevelCritical, within: 6,
		title: "All 4 nodes seem to be down (ports closed); an arbitrator may still run",
		proof: rows("db1", "connection", "", "db4", "connection", "", "", "arbitrators when a node last answered", "1"),
	})
	if !slices.ContainsFunc(f.Do, func(step string) bool { return strings.HasPrefix(step, "Stop garbd") }) {
		t.Errorf("advised: %q", f.Do)
	}
	must(t, g.Stop(ctx))
	must(t, c.Bootstrap(ctx))
	w.shows("four nodes again", synced(4))
	w.waitQuiet(20)
}

// diagnoseSlowApplier keeps the applier of a node waiting for a table that a
// client locked: unlike under a global read lock the node stays Synced.
func diagnoseSlowApplier(t *testing.T, c *cluster.Cluster) {
	ctx := timeoutContext(t, time.Minute)
	w := watchAll(t, c)
	w.shows("four nodes", synced(4))
	schema, err := c.Load(ctx, cluster.LoadOptions{Threads: 1, Nodes: c.Nodes()[:1]})
	must(t, err)
	schema.Stop()
	must(t, c.CatchUp(ctx))
	letGo := holdLock(ctx, t, c.Node(4), "LOCK TABLES shop.orders READ")
	defer letGo() // after a failure, the writers could not be stopped
	startWriters(ctx, t, c, c.Node(1))
	f := w.expect(incident{
		rule: "no-writes", level: model.LevelCritical, within: 15, title: "No writes for ",
		names: " a lock blocking the writes", verdict: "No writes for ",
		proof: rows("", "clients waiting to write", " on db1"),
	})
	if f.Nodes[0] != named(w.last, "db4").ID || f.Thread == 0 {
		t.Errorf("it is about %v", f.Nodes)
	}
	if !synced(4)(w.last) {
		t.Errorf("db4 is not Synced:\n%s", describeNodes(w.last))
	}
	for _, rule := range []string{"ddl-stall", "read-lock", "flow-control-standstill"} {
		if f := finding(w.last, rule); f != nil {
			t.Errorf("%s: %s", rule, f.Title)
		}
	}
	letGo()
	w.waitQuiet(20)
}

// diagnoseHalf kills two of four at once: the others have exactly half of the
// votes, which is no majority.
func diagnoseHalf(t *testing.T, c *cluster.Cluster) {
	ctx := timeoutContext(t, time.Minute)
	w := watchAll(t, c)
	w.shows("four nodes", synced(4))
	c.Node(3).Crash()
	c.Node(4).Crash()
	for _, n := range c.Nodes()[:2] {
		must(t, n.WaitStatus(ctx, "wsrep_cluster_status", "non-Primary"))
	}
	w.expect(incident{
		rule: "primary-unknown", level: model.LevelCritical, within: 6,
		title: "db1 and db2 refuse all queries; db3 and db4 cannot be reached, and may still be Primary",
		proof: rows("db1", "wsrep_cluster_status", "non-Primary", "db2", "wsrep_cluster_status", "non-Primary",
			"db3", "connection", "refused", "db4", "connection", "refused"),
	})
	must(t, c.Node(1).Exec(ctx, "SET GLOBAL wsrep_provider_options = 'pc.bootstrap=1'"))
	for _, n := range c.Nodes()[:2] {
		must(t, n.WaitSynced(ctx))
	}
	must(t, c.Node(3).Start(ctx))
	must(t, c.Node(4).Start(ctx))
	w.shows("four nodes again", synced(4))
	w.waitQuiet(20)
}

// diagnoseHalves cuts the network between two and two: neither half has more
// than half of the votes. Then somebody bootstraps one half, and somebody else
// the other. Nobody writes, so that every number is the same on both sides.
func diagnoseHalves(t *testing.T, c *cluster.Cluster) {
	ctx := timeoutContext(t, 2*time.Minute)
	w := watchAll(t, c)
	w.shows("four nodes", synced(4))
	left, right := c.Nodes()[:2], c.Nodes()[2:]
	must(t, c.Partition(ctx, left, right))
	for _, n := range c.Nodes() {
		must(t, n.WaitStatus(ctx, "wsrep_cluster_status", "non-Primary", "wsrep_cluster_size", "2"))
	}
	w.expect(incident{
		rule: "no-primary", level: model.LevelCritical, within: 5,
		title: "NO WRITES ANYWHERE: db1, db2, db3 and db4 are non-Primary, at the same seqno",
		proof: rows("db1", "wsrep_cluster_status", "non-Primary", "db1", "wsrep_incoming_addresses", left[0].Address, "db1", "wsrep_incoming_addresses", left[1].Address,
			"db4", "wsrep_cluster_status", "non-Primary", "db4", "wsrep_incoming_addresses", right[0].Address, "db4", "wsrep_incoming_addresses", right[1].Address),
	})
	must(t, left[0].Exec(ctx, "SET GLOBAL wsrep_provider_options = 'pc.bootstrap=1'"))
	waitPrimary(ctx, t, left...)
	w.expect(incident{
		rule: "partition", level: model.LevelCritical, within: 6, about: "db3 db4", names: " db1 and db2",
		proof: rows("db3", "wsrep_cluster_status", "non-Primary", "db4", "wsrep_incoming_addresses", right[0].Address, "db4", "wsrep_incoming_addresses", right[1].Address),
	})
	must(t, right[0].Exec(ctx, "SET GLOBAL wsrep_provider_options = 'pc.bootstrap=1'"))
	waitPrimary(ctx, t, right...)
	w.expect(incident{
		rule: "split-brain", level: model.LevelCritical, within: 5, about: "db1 db2 db3 db4", names: " db1+db2 and db3+db4 ",
		proof: rows("db1", "wsrep_cluster_status", "Primary", "db1", "wsrep_incoming_addresses", left[0].Address, "db1", "wsrep_incoming_addresses", left[1].Address,
			"db3", "wsrep_cluster_status", "Primary", "db3", "wsrep_incoming_addresses", right[0].Address, "db3", "wsrep_incoming_addresses", right[1].Address),
	})
	w.sameHistory("db1", "db3")
	if a, b := named(w.last, "db1").Status(), named(w.last, "db3").Status(); a.ClusterSize != b.ClusterSize || a.ClusterSize.V != 2 {
		t.Errorf("sizes %v and %v", a.ClusterSize, b.ClusterSize)
	}
	// Healing the network does not merge them.
	must(t, c.Heal(ctx))
	for range 5 {
		if w.next(); finding(w.last, "split-brain") == nil {
			t.Errorf("forgotten while both sides are Primary: %s", findings(w.last))
		}
	}
	for _, n := range right {
		must(t, n.Stop(ctx))
		must(t, n.Wipe(ctx))
	}
	for _, n := range right {
		must(t, n.Start(ctx))
	}
	w.shows("four nodes again", synced(4))
	w.waitQuiet(20)
}

// diagnoseSecondPrimary starts a member as the first node though the others are
// up: both sides have the same history, and so the same UUID.
func diagnoseSecondPrimary(t *testing.T, c *cluster.Cluster) {
	ctx := timeoutContext(t, time.Minute)
	w := watchAll(t, c)
	w.shows("four nodes", synced(4))
	must(t, c.Node(4).Stop(ctx))
	w.shows("db4 is down", func(s *model.Snapshot) bool { return named(s, "db4").Link == model.LinkDown })
	must(t, c.Node(4).SetSafeToBootstrap(true))
	must(t, c.Node(4).Bootstrap(ctx))
	w.expect(incident{
		rule: "founded-alone", level: model.LevelCritical, within: 8,
		about: "db4", names: "db1+db2+db3 and db4",
		proof: rows("db4", "wsrep_cluster_status", "Primary", "db4", "wsrep_incoming_addresses", c.Node(4).Address,
			"db1", "wsrep_incoming_addresses", c.Node(1).Address, "db1", "wsrep_incoming_addresses", c.Node(3).Address),
	})
	one, two := named(w.last, "db1").Status(), named(w.last, "db4").Status()
	if len(w.last.Components) != 2 || one.ClusterStateUUID != two.ClusterStateUUID {
		t.Errorf("%d components, of %s and %s", len(w.last.Components), one.ClusterStateUUID, two.ClusterStateUUID)
	}
	rebuild(ctx, t, c.Node(4))
	w.waitQuiet(20)
}
