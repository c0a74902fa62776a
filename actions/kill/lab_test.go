package kill

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
)

// The subtests share one cluster, and each leaves it healthy.
func TestKillOnARealCluster(t *testing.T) {
	tier.Quick(t, tier.On105, tier.OnOtherLTS)
	c := cluster.Start(t, 3, cluster.WithOption("max_connections", "1000"),
		// For a replica, whose dump thread may not be killed.
		cluster.WithNodeOption("db1", "log_bin", "binlog"), cluster.WithNodeOption("db1", "server_id", "101"))
	prepareShop(t, c)
	for _, part := range []struct {
		name string
		run  func(*testing.T, *cluster.Cluster)
	}{
		{"every way of running a statement", everyStatement},
		{"a transaction that stays open is reported", leftOpen},
		{"a big rollback is followed to its end", bigRollback},
		{"a commit in certification is waited for", inCertification},
		{"protected threads are refused with the reason", protectedThreads},
		{"what the server refuses is explained", withoutPrivilege},
		{"a reused ID is not hit", reusedID},
		{"another session is never hit", nobodyElse},
		{"a node outside the Primary Component", outsidePrimary},
	} {
		if !t.Run(part.name, func(t *testing.T) { part.run(t, c) }) {
			t.Fatal("the cluster may not be healthy any more")
		}
	}
}

// background runs a statement and delivers its error. It uses Query because the driver's Exec of a prepared SELECT
// misses an error that follows the column definitions, and hangs.
func background(ctx context.Context, conn *sql.Conn, query string, args ...any) <-chan error {
	out := make(chan error, 1)
	go func() { out <- actiontest.Drain(ctx, conn, query, args...) }()
	return out
}

func idOf(t *testing.T, conn *sql.Conn) (id uint64) {
	t.Helper()
	actiontest.Must(t, conn.QueryRowContext(t.Context(), "SELECT CONNECTION_ID()").Scan(&id))
	return id
}

func active(c *actiontest.Console, node string, id uint64) threads.Thread {
	c.T.Helper()
	thread := c.Thread(fmt.Sprintf("thread %d of %s at work", id, node), func(t *threads.Thread) bool {
		return t.Node.Name == node && t.ID == id && t.Active() && t.User != "unauthenticated user" // not still its login
	})
	return thread
}

// activeBeforeItsList is active for a CALL. One that began while the list was read cannot be told from the next one.
func activeBeforeItsList(c *actiontest.Console, node string, id uint64) threads.Thread {
	c.T.Helper()
	active(c, node, id)
	seen := time.Now()
	return c.Thread(fmt.Sprintf("thread %d of %s in a later list", id, node), func(t *threads.Thread) bool {
		return t.Node.Name == node && t.ID == id && listedAt(t.Node).After(seen)
	})
}

func interrupted(err error) bool {
	const errInterrupted = 1317
	var e *mysql.MySQLError
	return errors.As(err, &e) && e.Number == errInterrupted
}

func prepareShop(t *testing.T, c *cluster.Cluster) {
	t.Helper()
	actiontest.Must(t, c.Node(1).Exec(
		t.Context(), "CREATE DATABASE IF NOT EXISTS killing", "CREATE OR REPLACE TABLE killing.stock (id INT PRIMARY KEY, n INT, v VARCHAR(200))",
		"INSERT INTO killing.stock VALUES (1, 1, ''), (2, 1, '')",
		`CREATE OR REPLACE PROCEDURE killing.spin() BEGIN DECLARE i INT DEFAULT 0;
		 WHILE i < 1000000000 DO SET i = i + 1; SELECT COUNT(*) INTO @x FROM killing.stock; END WHILE; END`,
		"CREATE OR REPLACE PROCEDURE killing.nap() BEGIN SELECT SLEEP(600) INTO @x; END",
	))
}

func everyStatement(t *testing.T, c *cluster.Cluster) {
	console := actiontest.LabConsole(t, c, "ops", actions.Session{})
	holder := actiontest.LabClient(t, c.Node(1), "killing")
	_, err := holder.ExecContext(t.Context(), "BEGIN")
	actiontest.Must(t, err)
	_, err = holder.ExecContext(t.Context(), "UPDATE stock SET n = 2 WHERE id = 1")
	actiontest.Must(t, err)
	for _, s := range []struct {
		name, query string
		args        []any
	}{ // Galera reports a deadlock (1213) to a client that is killed in a lock wait.
		{"a plain statement", "SELECT SLEEP(600)", nil},
		{"a prepared statement", "SELECT SLEEP(?)", []any{600}},
		{"a procedure that waits", "CALL nap()", nil},
		{"a procedure that runs many statements", "CALL spin()", nil},
		{"a statement in a lock wait", "UPDATE stock SET n = 3 WHERE id = 1", nil},
	} {
		for _, kind := range []Kind{Query, Connection} {
			client := actiontest.LabClient(t, c.Node(1), "killing")
			id := idOf(t, client)
			ended := background(t.Context(), client, s.query, s.args...)
			thread := activeBeforeItsList(console, c.Node(1).Name, id)
			result, _ := console.RunPlan(plan(console, kind, thread.Key()))
			if result.Stage != actions.Done {
				t.Errorf("%s, %s: %+v", s.name, killWords[kind].action, result)
				continue
			}
			if err := <-ended; err == nil {
				t.Errorf("%s, %s: the client got %v", s.name, killWords[kind].action, err)
			}
			if err := client.PingContext(t.Context()); (err == nil) != (kind == Query) {
				t.Errorf("%s, %s: the connection says %v", s.name, killWords[kind].action, err)
			}
			t.Logf("%s, %s: %s", s.name, killWords[kind].action, result.Text)
		}
	}
	_, err = holder.ExecContext(t.Context(), "ROLLBACK")
	actiontest.Must(t, err)
}

func leftOpen(t *testing.T, c *cluster.Cluster) {
	console := actiontest.LabConsole(t, c, "ops", actions.Session{})
	client := actiontest.LabClient(t, c.Node(2), "killing")
	id := idOf(t, client)
	for _, q := range []string{"BEGIN", "UPDATE stock SET n = 7 WHERE id = 2", "DO SLEEP(3)"} {
		_, err := client.ExecContext(t.Context(), q)
		actiontest.Must(t, err)
	}
	ended := background(t.Context(), client, "SELECT SLEEP(600)")
	thread := console.Thread("the sleeper and its transaction", func(t *threads.Thread) bool {
		return t.ID == id && t.Node.Name == c.Node(2).Name && strings.Contains(t.Query, "600") && t.Trx != nil && t.Trx.Modified == 1
	})
	p := plan(console, Query, thread.Key())
	if !strings.Contains(actiontest.PlanText(p), "transaction stays open and keeps its locks") {
		t.Errorf("%s", actiontest.PlanText(p))
	}
	result, _ := console.RunPlan(p)
	if result.Stage != actions.Done || !strings.Contains(result.Text, "still open with 1 row changed") {
		t.Errorf("%+v", result)
	}
	if err := <-ended; !interrupted(err) {
		t.Errorf("the client got %v", err)
	}
	_, err := client.ExecContext(t.Context(), "ROLLBACK")
	actiontest.Must(t, err)
}

func bigRollback(t *testing.T, c *cluster.Cluster) {
	actiontest.Must(t, c.Node(1).Exec(
		t.Context(), "CREATE OR REPLACE TABLE killing.big (id INT PRIMARY KEY, v VARCHAR(200), KEY (v))",
		"INSERT INTO killing.big SELECT seq, REPEAT('x', 100) FROM killing.seq_1_to_60000",
	))
	console := actiontest.LabConsole(t, c, "ops", actions.Session{})
	console.Options.VerifyTimeout = 5 * time.Minute // how long the server takes is no fact of ours
	client := actiontest.LabClient(t, c.Node(1), "killing")
	id := idOf(t, client)
	_, err := client.ExecContext(t.Context(), "BEGIN")
	actiontest.Must(t, err)
	_, err = client.ExecContext(t.Context(), "UPDATE big SET v = CONCAT(id, v)")
	actiontest.Must(t, err)
	thread := console.Thread("the transaction and its size", func(t *threads.Thread) bool {
		return t.ID == id && t.Node.Name == c.Node(1).Name && t.Trx != nil && t.Trx.Modified >= 60000 && t.Idle()
	})
	p := plan(console, Connection, thread.Key())
	if !strings.Contains(actiontest.PlanText(p), "changed rows are rolled back") {
		t.Errorf("%s", actiontest.PlanText(p))
	}
	result, news := console.RunPlan(p)
	var seen []string
	rolls := false
	for _, n := range news {
		seen = append(seen, n.Text)
		rolls = rolls || strings.Contains(n.Text, "rolling back, ")
	}
	if result.Stage != actions.Done || !rolls {
		t.Errorf("%+v after %q", result, seen)
	}
	t.Logf("%q", seen)
}

// inCertification freezes a member, which blocks every commit.
func inCertification(t *testing.T, c *cluster.Cluster) {
	console := actiontest.LabConsole(t, c, "ops", actions.Session{})
	client := actiontest.LabClient(t, c.Node(1), "killing")
	id := idOf(t, client)
	actiontest.Must(t, c.Node(3).Hang())
	resume := func() { _ = c.Node(3).Resume() }
	t.Cleanup(resume)
	ended := background(t.Context(), client, "UPDATE stock SET n = n + 1 WHERE id = 2")
	thread := console.Thread("the commit that waits", func(t *threads.Thread) bool {
		return t.ID == id && t.Node.Name == c.Node(1).Name && committing(strings.ToLower(t.State))
	})
	run := console.Start(context.Background(), plan(console, Query, thread.Key()))
	deferred := ""
	for news := range run.Progress() {
		if strings.Contains(news.Text, "waiting for certification") {
			deferred = news.Text
			resume()
		}
	}
	if result := run.Result(); result.Stage != actions.Done || deferred == "" {
		t.Errorf("%+v, before that %q", result, deferred)
	}
	t.Logf("%s; then the client got: %v", deferred, <-ended)
	resume()
	for _, n := range c.Nodes() {
		actiontest.Must(t, n.WaitStatus(t.Context(), "wsrep_cluster_size", "3"))
		actiontest.Must(t, n.WaitSynced(t.Context()))
	}
}

// withoutPrivilege sends the KILL as an account that has less than the plan was told.
func withoutPrivilege(t *testing.T, c *cluster.Cluster) {
	console := actiontest.LabConsole(t, c, "ops", actions.Session{})
	console.Options.Driver = actiontest.LabUser("mon")
	client := actiontest.LabClient(t, c.Node(1), "")
	ended := background(t.Context(), client, "SELECT SLEEP(5)")
	thread := console.Thread("the sleeper", func(t *threads.Thread) bool { return strings.Contains(t.Query, "SLEEP(5)") })
	result, _ := console.RunPlan(plan(console, Query, thread.Key()))
	if result.Stage != actions.Wrong || !strings.Contains(result.Text, "GRANT CONNECTION ADMIN ON *.*") {
		t.Errorf("%+v", result)
	}
	actiontest.Must(t, <-ended)
}

func outsidePrimary(t *testing.T, c *cluster.Cluster) {
	console := actiontest.LabConsole(t, c, "ops", actions.Session{})
	lonely := c.Node(3)
	client := actiontest.LabClient(t, lonely, "")
	id := idOf(t, client)
	ended := background(t.Context(), client, "SELECT SLEEP(600)")
	actiontest.Must(t, c.SetTimeouts(t.Context(), cluster.Short))
	actiontest.Must(t, lonely.Isolate(t.Context()))
	thread := console.Thread("the sleeper outside of the Primary Component", func(t *threads.Thread) bool {
		return t.ID == id && t.Node.Name == lonely.Name && t.Active() && t.Node.Status().Ready == model.Off
	})
	p := plan(console, Connection, thread.Key())
	if len(p.Steps) != 2 || p.Steps[0].Text != db.DirtyReads {
		t.Errorf("%s", actiontest.PlanText(p))
	}
	if result, _ := console.RunPlan(p); result.Stage != actions.Done {
		t.Errorf("%+v", result)
	}
	if err := <-ended; err == nil {
		t.Error("the statement came to its end")
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	actiontest.Must(t, lonely.Heal(ctx))
	actiontest.Must(t, lonely.WaitSynced(ctx))
}
