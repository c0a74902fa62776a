package collector

import (
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
)

// hammer has clients send a statement without a pause.
func (a *application) hammer(clients int, statement string) {
	for range clients {
		session := a.hold(appUser)
		a.clients.Go(func() {
			for a.ctx.Err() == nil {
				_, _ = session.ExecContext(a.ctx, statement)
			}
		})
	}
}

// coldFinding requires that a check with the least privileges, started now, has a finding with some facts in its title.
// A busy machine gets a second chance.
func coldFinding(t *testing.T, c *cluster.Cluster, rule string, facts ...string) (found model.Finding) {
	t.Helper()
	var s *model.Snapshot
	for range 2 {
		began := time.Now()
		w := watch(t, Options{Seeds: c.Addresses(), Driver: credentials("least"), Interval: time.Second})
		s = w.Settle(t.Context(), w.last)
		w.stop()
		for _, f := range s.Findings {
			if f.Rule == rule && !slices.ContainsFunc(facts, func(fact string) bool { return !strings.Contains(f.Title, fact) }) {
				t.Logf("after %v: %s\n%v", time.Since(began).Round(time.Second), f.Title, f.Evidence)
				return f
			}
		}
	}
	t.Fatalf("no %s about %v: %s%s", rule, facts, describeNodes(s), findings(s))
	return found
}

// TestStrainOnARealCluster has MariaDB's defaults on db1, and performance_schema on db2.
func TestStrainOnARealCluster(t *testing.T) {
	tier.Nightly(t)
	// Not parallel: it takes all cores.
	c := cluster.Start(t, 2, cluster.WithNodeOption("db2", "performance_schema", "ON"),
		cluster.WithNodeOption("db1", "innodb_buffer_pool_size", "64M"))
	must(t, c.Node(1).Exec(timeoutContext(t, time.Minute), "CREATE DATABASE app", "CREATE USER least@'%' IDENTIFIED BY 'least'",
		"GRANT PROCESS, SLAVE MONITOR ON *.* TO least@'%'", "GRANT SELECT ON performance_schema.* TO least@'%'",
		"CREATE USER app@'%' IDENTIFIED BY 'app'", "GRANT ALL ON app.* TO app@'%'",
		"CREATE TABLE app.t (id INT PRIMARY KEY, v INT)", "INSERT INTO app.t VALUES (1, 0)",
		"CREATE TABLE app.orders (id INT PRIMARY KEY, customer INT, note INT, KEY (customer))",
		"INSERT INTO app.orders SELECT seq, seq, seq FROM app.seq_1_to_100000"))
	const byCustomer, byNote = "SELECT id, note FROM orders WHERE customer = 7", "SELECT COUNT(*) FROM orders WHERE note = 7"
	shop := startApplication(t, c.Node(2))
	usual := shop.hold(appUser, "SELECT v FROM t WHERE id = 1")
	opened := time.Now()
	for range 12_000 {
		_, err := usual.ExecContext(t.Context(), byCustomer)
		must(t, err)
	}
	shop.keep(usual, "SELECT v FROM t WHERE id = 1")

	t.Run("an idle reader holds the purge", func(t *testing.T) {
		a := startApplication(t, c.Node(1))
		a.hold(appUser, "SET TRANSACTION ISOLATION LEVEL READ COMMITTED", "BEGIN", "SELECT * FROM t")
		var reader uint64
		must(t, a.hold(appUser, "DO SLEEP(1.1)", "BEGIN", "SELECT * FROM t").QueryRowContext(a.ctx, "SELECT CONNECTION_ID()").Scan(&reader))
		a.hold(rootUser, "SET wsrep_on = OFF", "SET GLOBAL innodb_flush_log_at_trx_commit = 0",
			"CREATE TABLE own (id INT PRIMARY KEY, v INT) SELECT 1 AS id, 0 AS v", "FOR i IN 1..110000 DO UPDATE own SET v = i; END FOR")
		w := watch(t, Options{Seeds: c.Addresses(), Driver: credentials("least"), Interval: 500 * time.Millisecond})
		w.within(60, "a held purge", func(s *model.Snapshot) bool {
			return slices.ContainsFunc(s.Findings, func(f model.Finding) bool { return f.Rule == "history-list" })
		})
		if f := coldFinding(t, c, "history-list", "db1"); f.Thread != reader || f.Action != "kill-connection" {
			t.Errorf("thread %d holds it: %+v", reader, f)
		}
	})
	t.Run("scans saturate a node", func(t *testing.T) {
		startApplication(t, c.Node(1)).hammer(min(6*runtime.NumCPU(), 140), byNote)
		coldFinding(t, c, "saturated", "db1", "orders")
	})
	t.Run("a new statement", func(t *testing.T) {
		if young := 28*time.Second - time.Since(opened); young > 0 { // beside the others, it has to be new
			time.Sleep(young)
		}
		startApplication(t, c.Node(2)).hammer(4, byNote)
		coldFinding(t, c, "statement-changed", "new", "db2", "note")
	})
	t.Run("a lost index", func(t *testing.T) {
		must(t, c.Node(2).Exec(t.Context(), "DROP INDEX customer ON app.orders"))
		startApplication(t, c.Node(2)).hammer(4, byCustomer)
		coldFinding(t, c, "statement-changed", "slower", "db2", "customer")
	})
}
