//go:build linux

package faults

import (
	"context"
	"database/sql"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/kill"
	"github.com/galeratop/galeratop/internal/labtest"
	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/sqltext"
	"github.com/galeratop/galeratop/model/threads"
)

// The subtests share one cluster, and each leaves it healthy.
func TestPXCIsDiagnosedAndItsClientsAreKilled(t *testing.T) {
	tier.OnRequest(t, tier.OnPXC)
	c := cluster.StartPXC(t, cluster.WithTimeouts(cluster.Short))
	labtest.Exec(t, c.Node(1), "CREATE DATABASE app", "CREATE TABLE app.t (id INT PRIMARY KEY, v INT)",
		"INSERT INTO app.t VALUES (1, 0), (2, 0)", "CREATE TABLE app.changed (id INT PRIMARY KEY)")
	for _, part := range []struct {
		name string
		run  func(*testing.T, *cluster.Cluster)
	}{
		{"calm", calmPXC},
		{"a binlog lock", binlogLock},
		{"a backup lock with a schema change behind it", backupLock},
		{"one row on all nodes", oneRowEverywhere},
		{"a storm", stormOnPXC},
		{"a node that rejects queries", rejectingNode},
		{"a node that is not Primary", isolatedNode},
	} {
		t.Run(part.name, func(t *testing.T) { part.run(t, c) })
		labtest.AllSynced(t, c)
	}
}

func checkFrom(t *testing.T, n *cluster.Node) *model.Snapshot {
	t.Helper()
	s := program.JSON[model.Snapshot](t, login(n, "check")...)
	t.Log(s.Headline.Text)
	return &s
}

// keepSending has a client send a request until the test ends, and counts the successes.
func keepSending(t *testing.T, n *cluster.Node, statements ...string) *atomic.Int64 {
	t.Helper()
	cfg, err := actiontest.LabUser("lab")(n.Address)
	must(t, err)
	db, served := actiontest.OpenDB(t, cfg), new(atomic.Int64)
	db.SetMaxOpenConns(1)
	db.SetMaxIdleConns(1)
	fails := func(statement string) bool {
		_, err := db.ExecContext(t.Context(), statement)
		return err != nil
	}
	var client sync.WaitGroup
	t.Cleanup(client.Wait)
	client.Go(func() {
		for ; t.Context().Err() == nil; time.Sleep(10 * time.Millisecond) {
			if !slices.ContainsFunc(statements, fails) {
				served.Add(1)
			}
		}
	})
	return served
}

func wantServed(t *testing.T, served *atomic.Int64) {
	t.Helper()
	enough := served.Load() + 10
	testkit.Await(t, "a served client", func() bool { return served.Load() >= enough })
}

const update = "UPDATE app.t SET v = v + 1 WHERE id = 1"

func calmPXC(t *testing.T, c *cluster.Cluster) {
	wantServed(t, keepSending(t, c.Node(1), update))
	if s := checkFrom(t, c.Node(1)); s.Headline.Level >= model.LevelWarning || len(s.Nodes) != 3 {
		t.Errorf("want three nodes and no warning, got %d and %+v", len(s.Nodes), s.Findings)
	}
}

func holdLock(t *testing.T, n *cluster.Node, statement string) (conn *sql.Conn, id uint64) {
	t.Helper()
	conn = actiontest.LabClient(t, n, "app")
	must(t, conn.QueryRowContext(t.Context(), "SELECT CONNECTION_ID()").Scan(&id))
	run(t, conn, statement)
	return conn, id
}

// killHolder wants a cold check to name the holder, and its kill to let the client write again.
func killHolder(t *testing.T, c *cluster.Cluster, n *cluster.Node, holder uint64, served *atomic.Int64) {
	t.Helper()
	console := actiontest.LabConsole(t, c, "ops", actions.Session{})
	namesHolder := func(s *model.Snapshot) bool {
		return s.Headline.Level >= model.LevelWarning && s.Findings[0].Thread == holder
	}
	console.Until("the holder in the verdict", namesHolder)
	if s := checkFrom(t, c.Node(1)); !namesHolder(s) || s.Findings[0].Grade != model.GradeShown {
		t.Errorf("want thread %d shown as the holder: %+v", holder, s.Findings)
	}
	seen := console.Thread("the holder", func(t *threads.Thread) bool { return t.Node.Name == n.Name && t.ID == holder })
	plan := kill.Plan(console.Latest(), actions.Session{}, []threads.ThreadKey{seen.Key()}, kill.Connection)
	if result, _ := console.RunPlan(plan); result.Stage != actions.Done {
		t.Fatalf("want the holder killed: %+v", result)
	}
	wantServed(t, served)
}

func binlogLock(t *testing.T, c *cluster.Cluster) {
	innocent, _ := holdLock(t, c.Node(2), "LOCK TABLES FOR BACKUP")
	_, holder := holdLock(t, c.Node(2), "LOCK BINLOG FOR BACKUP")
	killHolder(t, c, c.Node(2), holder, keepSending(t, c.Node(1), update))
	run(t, innocent, "UNLOCK TABLES")
}

func backupLock(t *testing.T, c *cluster.Cluster) {
	_, holder := holdLock(t, c.Node(2), "LOCK TABLES FOR BACKUP")
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	defer cancel()
	must(t, c.Node(1).Exec(ctx, "ALTER TABLE app.changed ADD x INT"))
	killHolder(t, c, c.Node(2), holder, keepSending(t, c.Node(1), update))
}

func oneRowEverywhere(t *testing.T, c *cluster.Cluster) {
	console := actiontest.LabConsole(t, c, "mon", actions.Session{})
	for _, n := range slices.Repeat(c.Nodes(), 2) {
		keepSending(t, n, "BEGIN", update, "DO SLEEP(0.02)", "COMMIT")
	}
	isConflict := func(f model.Finding) bool { return f.Rule == "conflicts" && f.Cause == model.CauseWriters }
	console.Until("conflicts", func(s *model.Snapshot) bool { return slices.ContainsFunc(s.Findings, isConflict) })
	for range 10 {
		time.Sleep(time.Second)
		for _, f := range console.Latest().Findings {
			if f.Rule == "conflicts" && !isConflict(f) {
				t.Fatalf("want the writers as the cause, got %q: %s", f.Cause, f.Title)
			}
		}
	}
}

func stormOnPXC(t *testing.T, c *cluster.Cluster) {
	const storm, copies = "SELECT SLEEP(20) FROM app.t WHERE id = 2", 10
	console := actiontest.LabConsole(t, c, "ops", actions.Session{})
	innocent, _ := holdLock(t, c.Node(1), "BEGIN")
	run(t, innocent, update)
	for range copies {
		keepSending(t, c.Node(1), storm)
	}
	seen := console.Thread("the storm", func(t *threads.Thread) bool { return t.Query == storm })
	hint := kill.Selector{Form: sqltext.Normalise(storm), Nodes: []string{seen.Node.ID}}
	survey := kill.Look(t.Context(), console.Runner, hint)
	plan := survey.Plan(console.Latest(), actions.Session{}, kill.Order{Lasts: 6 * time.Second})
	result, _ := console.RunPlan(plan)
	if status, _ := kill.TallyOf(plan); result.Stage != actions.Done || status.Killed < 2*copies {
		t.Errorf("want each client hit again and again: %+v", result)
	}
	t.Log(result.Text)
	run(t, innocent, "COMMIT")
}

func rejectingNode(t *testing.T, c *cluster.Cluster) {
	n := c.Node(3)
	labtest.Exec(t, n, "SET GLOBAL wsrep_reject_queries = ALL")
	defer labtest.Exec(t, n, "SET GLOBAL wsrep_reject_queries = NONE")
	watchUnready(t, c, n)
}

func isolatedNode(t *testing.T, c *cluster.Cluster) {
	n := c.Node(3)
	must(t, n.Isolate(t.Context()))
	defer func() { must(t, n.Heal(t.Context())) }()
	must(t, n.WaitStatus(t.Context(), "wsrep_cluster_status", "non-Primary"))
	watchUnready(t, c, n)
}

// watchUnready wants a node that refuses clients to be read, to be reported, and to survive that (PXC-2557).
func watchUnready(t *testing.T, c *cluster.Cluster, n *cluster.Node) {
	t.Helper()
	s := checkFrom(t, n)
	at := slices.IndexFunc(s.Nodes, func(seen *model.Node) bool { return seen.Name == n.Name && seen.Up() })
	if at < 0 {
		t.Fatalf("want %s read: %+v", n.Name, s.Findings)
	}
	warnsOfIt := func(f model.Finding) bool {
		return f.Level >= model.LevelWarning && slices.Contains(f.Nodes, s.Nodes[at].ID)
	}
	if !slices.ContainsFunc(s.Findings, warnsOfIt) {
		t.Errorf("want a warning about %s: %+v", n.Name, s.Findings)
	}
	actiontest.LabConsole(t, c, "lab", actions.Session{})
	time.Sleep(3 * time.Second)
	if !n.Running() {
		t.Fatalf("%s has not survived being watched", n.Name)
	}
}
