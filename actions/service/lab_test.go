package service

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
)

// Every host operation runs on one three-node cluster. Each subtest leaves it healthy.
func TestOperationsOnTheHostsOfARealCluster(t *testing.T) {
	tier.Gate(t, tier.Heavy)
	t.Parallel()
	c := cluster.Start(t, 3, cluster.WithProvider("gcache.name=custom.cache"), cluster.WithTimeouts(cluster.Short))
	actiontest.Must(t, c.Node(1).Exec(t.Context(), "CREATE DATABASE hosts", "CREATE TABLE hosts.t (i INT PRIMARY KEY, v INT)", "INSERT INTO hosts.t VALUES (1, 1), (2, 2)"))
	for _, part := range []struct {
		name string
		run  func(*testing.T, *cluster.Cluster)
	}{
		{"every host has the server of its own node only", ownServers},
		{"a crashed node is recovered and rejoins by IST", crashedStarts},
		{"a server that hangs is killed and rejoins by IST", killsTheHung},
		{"a node is stopped and started through its service", stopsAndStarts},
		{"a node that was voted out rejoins by SST, its data kept", votedOut},
		{"what a dead transfer left is cleared", staleLeftovers},
		{"what somebody else did meanwhile stops an operation", foreignChanges},
		{"nobody gets a second donor, nor loses the quorum", lastOnes},
		{"a node that wrote apart rejoins by SST only", wroteApart},
	} {
		if !t.Run(part.name, func(t *testing.T) { part.run(t, c) }) {
			t.FailNow()
		}
	}
	sameRows(t, c)
}

func sameRows(t *testing.T, c *cluster.Cluster) {
	t.Helper()
	actiontest.Must(t, c.Equal(t.Context(), "hosts.t"))
}

// predicts asserts that the plan predicts text.
func predicts(c *actiontest.Console, p *actions.Plan, text string) {
	c.T.Helper()
	if all := strings.Join(p.Effects(), "; "); !strings.Contains(all, text) {
		c.T.Errorf("%s predicts %q, which lacks %q", p.Title, all, text)
	}
}

// refuses waits until an operation is refused for a reason.
func refuses(c *actiontest.Console, node, id, reason string) {
	c.T.Helper()
	var got *actions.Plan
	if !testkit.Eventually(func() bool {
		got = Plan(c.Latest(), c.Options.Session, order(c, node, id))
		return actiontest.RefusedFor(got, reason)
	}) {
		c.T.Errorf("%s of %s is refused with %q, want %q", id, node, actiontest.RefusalText(got), reason)
	}
}

// ownServers checks the lab's isolation: other servers starting and stopping would make a node's process state unknown
// at times.
func ownServers(t *testing.T, c *cluster.Cluster) {
	console := hostConsole(t, c)
	for _, r := range console.Options.Hosts.InspectAll(t.Context(), console.Latest().Nodes, time.Now) {
		if s := r.State.Server; !s.Value.Running || len(s.Value.Others) > 0 || s.Unknown != "" {
			t.Errorf("%s: %+v", r.Node, s)
		}
	}
}

func crashedStarts(t *testing.T, c *cluster.Cluster) {
	console := hostConsole(t, c)
	refuses(console, "db3", Start, "server-answers: db3")
	c.Node(3).Crash()
	actiontest.Must(t, c.Node(1).Exec(t.Context(), "INSERT INTO hosts.t VALUES (3, 3)"))
	awaitDown(console, "db3")
	refuses(console, "db3", Stop, "server-stopped")
	p := allowed(console, "db3", RecoverPosition)
	run := console.Start(context.Background(), p)
	result := run.Result()
	want, err := c.Node(3).Position(t.Context())
	actiontest.Must(t, err)
	if result.Stage != actions.Done || !strings.Contains(result.Text, want.String()) {
		t.Fatalf("%+v, want %s", result, want)
	}
	// With the position that was recovered, the start can be forecast.
	o := order(console, "db3", Start)
	o.Readings = append(o.Readings, run.Readings()...)
	p = Plan(console.Latest(), console.Options.Session, o)
	predicts(console, p, "IST from ")
	if result, _ := console.RunPlan(p); result.Stage != actions.Done ||
		!strings.Contains(result.Text, "it rejoined by IST") || c.Node(3).Transfer() != "IST" {
		t.Fatalf("%+v, the log says %q", result, c.Node(3).Transfer())
	}
}

func killsTheHung(t *testing.T, c *cluster.Cluster) {
	console := hostConsole(t, c)
	refuses(console, "db2", Kill, "server-answers")
	actiontest.Must(t, c.Node(2).Hang())
	console.Until("db2 is silent", func(s *model.Snapshot) bool { return !s.Node(console.NodeID("db2")).Up() })
	mustRun(console, "db2", Kill, "is gone")
	mustRun(console, "db2", RecoverPosition, "db2 is at")
	mustRun(console, "db2", Start, "it rejoined by IST")
}

func stopsAndStarts(t *testing.T, c *cluster.Cluster) {
	console := hostConsole(t, c)
	predicts(console, mustRun(console, "db2", Stop, "stopped at seqno"), "The rest stays Primary")
	actiontest.Must(t, c.Node(1).Exec(t.Context(), "INSERT INTO hosts.t VALUES (4, 4)"))
	awaitDown(console, "db2")
	predicts(console, mustRun(console, "db2", Start, "it rejoined by IST"), "IST from ")
	predicts(console, mustRun(console, "db1", Restart, "Synced"), "rejoins by IST")
}

func votedOut(t *testing.T, c *cluster.Cluster) {
	console := hostConsole(t, c)
	conn := actiontest.LabClient(t, c.Node(3), "hosts")
	for _, sql := range []string{"SET SESSION wsrep_on = 0", "DELETE FROM t WHERE i = 1"} {
		_, err := conn.ExecContext(t.Context(), sql)
		actiontest.Must(t, err)
	}
	actiontest.Must(t, c.Node(1).Exec(t.Context(), "UPDATE hosts.t SET v = 7 WHERE i = 1"))
	console.Until("db3 is voted out", func(s *model.Snapshot) bool {
		return s.Node(console.NodeID("db3")).Status().State() == model.StateInconsistent
	})
	refuses(console, "db3", Restart, "diverged: inconsistent")
	mustRun(console, "db3", Stop, "stopped")
	awaitDown(console, "db3")
	p := mustRun(console, "db3", ForceSSTWithCopy, "")
	predicts(console, p, "all data is replaced")
	if !slices.ContainsFunc(p.Steps, func(s actions.Step) bool { return strings.Contains(s.Text, "/custom.cache") }) {
		t.Errorf("no step removes the configured gcache: %+v", p.Steps)
	}
	if c.Node(3).Transfer() != "SST" {
		t.Errorf("it got %q", c.Node(3).Transfer())
	}
	copies, err := filepath.Glob(c.Node(3).DataDir + ".galeratop-*")
	actiontest.Must(t, err)
	if len(copies) != 1 {
		t.Fatalf("copies: %q", copies)
	}
	if _, err := os.Stat(copies[0] + "/hosts/t.ibd"); err != nil {
		t.Error(err)
	}
	sameRows(t, c)
}

func staleLeftovers(t *testing.T, c *cluster.Cluster) {
	console := hostConsole(t, c)
	mustRun(console, "db2", Stop, "stopped")
	awaitDown(console, "db2")
	actiontest.Must(t, os.WriteFile(filepath.Join(c.Node(2).DataDir, "sst_in_progress"), nil, 0o600))
	refuses(console, "db2", Start, "sst-unfinished")
	mustRun(console, "db2", ClearLeftovers, "leftovers are gone")
	refuses(console, "db2", ForceSST, "no-copy")
	mustRun(console, "db2", ForceSSTWithCopy, "")
	if c.Node(2).Transfer() != "SST" {
		t.Errorf("it got %q", c.Node(2).Transfer())
	}
}

func foreignChanges(t *testing.T, c *cluster.Cluster) {
	console := hostConsole(t, c)
	mustRun(console, "db3", Stop, "stopped")
	awaitDown(console, "db3")
	p := allowed(console, "db3", Start)
	actiontest.Must(t, c.Node(3).Start(t.Context()))
	result, _ := console.RunPlan(p)
	stoppedFor := func(code string) bool { return actiontest.StoppedFor(result, code) }
	if !slices.ContainsFunc([]string{"server-answers", "server-running", actions.CodeRejoined}, stoppedFor) {
		t.Errorf("%+v", result)
	}
	console.Until("db3 is Synced", func(s *model.Snapshot) bool { return s.Node(console.NodeID("db3")).Synced() })
	stale := allowed(console, "db3", Restart)
	console.Options.Session.ReadOnly = true
	if result, _ := console.RunPlan(stale); result.Code != actions.CodeReadOnly {
		t.Errorf("%+v", result)
	}
	console.Options.Session.ReadOnly = false
	console.Options.Clock = func() time.Time { return time.Now().Add(time.Minute) }
	if result, _ := console.RunPlan(stale); !actiontest.StoppedFor(result, actions.CodeStale) {
		t.Errorf("%+v", result)
	}
}

func lastOnes(t *testing.T, c *cluster.Cluster) {
	console := hostConsole(t, c)
	mustRun(console, "db3", Stop, "stopped")
	awaitDown(console, "db3")
	// While one node is a donor, no other may join or leave.
	conn := actiontest.LabClient(t, c.Node(2), "")
	_, err := conn.ExecContext(t.Context(), "FLUSH TABLES WITH READ LOCK")
	actiontest.Must(t, err)
	refuses(console, "db1", Stop, "others-not-synced: db2 Donor/Desynced")
	_, err = conn.ExecContext(t.Context(), "UNLOCK TABLES")
	actiontest.Must(t, err)
	mustRun(console, "db2", Stop, "stopped")
	awaitDown(console, "db2")
	refuses(console, "db1", Stop, "last-member: db1")
	refuses(console, "db1", Restart, "last-member: db1")
	refuses(console, "db2", Bootstrap, "primary-exists: db1")
	mustRun(console, "db2", Start, "Synced")
	mustRun(console, "db3", Start, "Synced")
}

func wroteApart(t *testing.T, c *cluster.Cluster) {
	console := hostConsole(t, c)
	loser := c.Node(3)
	actiontest.Must(t, loser.Isolate(t.Context()))
	console.Until("db3 lost the others", func(s *model.Snapshot) bool {
		return !s.Node(console.NodeID("db3")).Status().InPrimary() && s.Node(console.NodeID("db1")).Status().ClusterSize.V == 2
	})
	actiontest.Must(t, loser.Exec(t.Context(), "SET GLOBAL wsrep_provider_options='pc.bootstrap=1'"))
	console.Until("db3 is Primary alone", func(s *model.Snapshot) bool { return s.Node(console.NodeID("db3")).Synced() })
	for i := range 30 { // puts it ahead of the group
		actiontest.Must(t, loser.Exec(t.Context(), fmt.Sprintf("INSERT INTO hosts.t VALUES (%d, 30)", 100+i)))
	}
	actiontest.Must(t, c.Node(1).Exec(t.Context(), "INSERT INTO hosts.t VALUES (31, 31)", "INSERT INTO hosts.t VALUES (32, 32)"))
	refuses(console, "db3", Restart, "split-brain")
	o := order(console, "db3", Stop)
	o.Losers = []string{o.Node}
	if result, _ := console.RunPlan(Plan(console.Latest(), console.Options.Session, o)); result.Stage != actions.Done {
		t.Fatalf("%+v", result)
	}
	awaitDown(console, "db3")
	// Detecting the split takes two snapshots with both sides; the node's own last sample gives the same result.
	refuses(console, "db3", Start, "diverged")
	for _, n := range console.Latest().Nodes {
		if got := console.Latest().GivenUp(n.ID); got != (n.Name == "db3") {
			t.Errorf("%s is given up: %t", n.Name, got)
		}
	}
	predicts(console, mustRun(console, "db3", ForceSSTWithCopy, ""), "saved for galeratop salvage")
	if loser.Transfer() != "SST" {
		t.Errorf("it got %q", loser.Transfer())
	}
	sameRows(t, c)
	log := loser.Log()
	if log = log[strings.LastIndex(log, " as process "):]; strings.Contains(log, "found gapless sequence") {
		t.Error("it has kept the write-sets that it wrote apart, and would hand them on by IST")
	}
}

func TestAJoinStopsWaitingWhenItsRealDonorsDie(t *testing.T) {
	tier.Gate(t)
	t.Parallel()
	c := cluster.Start(t, 3, cluster.WithTimeouts(cluster.Short))
	console := hostConsole(t, c)
	mustRun(console, "db3", Stop, "stopped at seqno")
	awaitDown(console, "db3")
	run := console.Start(t.Context(), allowed(console, "db3", Start))
	testkit.Await(t, "the start of db3", c.Node(3).Running)
	c.Node(1).Crash()
	c.Node(2).Crash()
	// Left alone, the joiner would give up after pc.wait_prim_timeout, and the step would have failed.
	if result := run.Result(); result.Stage != actions.NotYet || !c.Node(3).Running() {
		t.Errorf("want the step to end while db3 still waits, got %+v", result)
	}
}
