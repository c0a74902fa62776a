package nodes

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
)

// mysqlTrio is a MySQL server with two replicas, and a console that watches them.
type mysqlTrio struct {
	*testing.T
	source, heir, replica *cluster.Node
	console               *actiontest.Console
}

func (m *mysqlTrio) do(n *cluster.Node, statements ...string) {
	m.Helper()
	actiontest.Must(m.T, n.Exec(m.Context(), statements...))
}

// waitEqual waits until all the servers have the same rows in a table.
func (m *mysqlTrio) waitEqual(table string, servers ...*cluster.Node) {
	m.Helper()
	cluster.AwaitSameRows(m.T, table, servers...)
}

// run runs an action as soon as it is allowed.
func (m *mysqlTrio) run(n *cluster.Node, id, value string, want actions.Stage, text string) {
	m.Helper()
	r, _ := m.console.RunPlan(ready(m.console, n.Address, id, value))
	if last := r.Steps[len(r.Steps)-1]; r.Stage != want || !strings.Contains(last.Text, text) {
		m.Fatalf("%s: %+v", id, r)
	}
}

// waitRefused waits until an action is refused for the given reason.
func (m *mysqlTrio) waitRefused(n *cluster.Node, id, value, reason string) {
	m.Helper()
	m.console.Until(id+" is refused: "+reason, func(s *model.Snapshot) bool {
		return actiontest.RefusedFor(Plan(s, m.console.Options.Session, m.console.NodeID(n.Address), id, value), reason)
	})
}

// A replica with parallel appliers skips a failed transaction and changes source, both under writes and after its
// source has died.
func TestLinksOfMySQLServersAreMovedAndMended(t *testing.T) {
	tier.Nightly(t, tier.OnMySQL80, tier.OnMySQL84)
	t.Parallel()
	servers := cluster.StartMySQL(t, 3)
	m := &mysqlTrio{T: t, source: servers[0], heir: servers[1], replica: servers[2]}
	for _, n := range servers[1:] {
		actiontest.Must(t, n.FollowMySQL(t.Context(), m.source))
	}
	m.do(m.source, "CREATE DATABASE shop", "CREATE TABLE shop.t (id INT PRIMARY KEY, v INT)", "CREATE TABLE shop.large LIKE shop.t", "CREATE TABLE shop.few LIKE shop.t",
		"INSERT INTO shop.few VALUES (1, 1), (2, 1)", "SET cte_max_recursion_depth = 20000",
		"INSERT INTO shop.large WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 20000) SELECT i, 1 FROM n")
	m.waitEqual("shop.large", servers...)
	m.console = actiontest.OpenConsole(t, []string{m.source.Address, m.heir.Address, m.replica.Address}, actiontest.LabUser("lab"), actions.Session{})
	for _, part := range []struct {
		name string
		run  func(*mysqlTrio)
	}{
		{"only the transaction that failed is skipped", (*mysqlTrio).skips},
		{"replication stops and starts, all of it or one thread", (*mysqlTrio).stops},
		{"a read-only replica can skip too", (*mysqlTrio).skipsReadOnly},
		{"it moves while the source is written", (*mysqlTrio).moves},
		{"it moves to where the binary logs still are", (*mysqlTrio).findsLogs},
		{"it moves when the source is dead", (*mysqlTrio).inherits},
	} {
		if !t.Run(part.name, func(t *testing.T) {
			now := *m
			now.T = t
			part.run(&now)
		}) {
			t.FailNow()
		}
	}
}

// skips makes a long transaction fail at its end, while the other appliers have the next ones ready. They stop with
// errors of their own, and SHOW REPLICA STATUS reports the last of those.
func (m *mysqlTrio) skips() {
	m.do(m.replica, "SET sql_log_bin = 0", "DELETE FROM shop.large WHERE id = 20000", "INSERT INTO shop.few VALUES (3, 1)", "SET sql_log_bin = 1", "STOP REPLICA SQL_THREAD")
	m.do(m.source, "UPDATE shop.large SET v = v + 1", "INSERT INTO shop.t VALUES (1, 1)", "INSERT INTO shop.t VALUES (2, 1)", "INSERT INTO shop.few VALUES (3, 1)")
	m.do(m.replica, "START REPLICA SQL_THREAD")
	m.console.Until("the cause", func(s *model.Snapshot) bool {
		return strings.Contains(s.Headline.Text, "it lacks a row that was changed")
	})
	m.run(m.replica, "skip-transaction", "", actions.Wrong, "stopped replication (error 1062")
	m.waitEqual("shop.t", m.source, m.replica)
	m.run(m.replica, "skip-transaction", "", actions.Done, "Both threads run")
	m.waitEqual("shop.few", m.source, m.replica)
}

func (m *mysqlTrio) stops() {
	from := " from " + m.source.Address
	for _, a := range []struct{ id, value, text string }{
		{"stop-replication", "", "stopped at GTID "},
		{"stop-link", "applying" + from, "applies is stopped"},
		{"stop-link", "receiving" + from, "is stopped, and"},
	} {
		p := mustRun(m.console, m.replica.Address, a.id, a.value, a.text)
		m.do(m.source, "UPDATE shop.t SET v = v + 1")
		mustUndo(m.console, p)
		m.waitEqual("shop.t", m.source, m.replica)
	}
}

// skipsReadOnly covers a replica with super_read_only.
func (m *mysqlTrio) skipsReadOnly() {
	m.do(m.replica, "SET sql_log_bin = 0", "INSERT INTO shop.few VALUES (4, 1)", "SET sql_log_bin = 1")
	p := mustRun(m.console, m.replica.Address, "read-only", "", "read_only is ON")
	m.waitRefused(m.replica, "writable", "", "replicating")
	m.do(m.replica, "SET GLOBAL super_read_only = ON")
	m.do(m.source, "INSERT INTO shop.few VALUES (4, 1)", "INSERT INTO shop.few VALUES (5, 1)")
	m.run(m.replica, "skip-transaction", "", actions.Done, "Both threads run")
	m.waitEqual("shop.few", m.source, m.replica)
	m.run(m.replica, "stop-replication", "", actions.Done, "stopped at")
	mustUndo(m.console, p)
	m.run(m.replica, "start-replication", "", actions.Done, "Both threads run")
}

func (m *mysqlTrio) moves() {
	var stop atomic.Bool
	written := make(chan error, 1)
	go func() {
		var err error
		for i := 100; !stop.Load() && err == nil; i++ {
			err = m.source.Exec(m.Context(), fmt.Sprintf("INSERT INTO shop.t VALUES (%d, 1)", i), "UPDATE shop.t SET v = v + 1 WHERE id = 1")
		}
		written <- err
	}()
	m.run(m.replica, "move-replica", m.heir.Address, actions.Done, "replicates from "+m.heir.Address)
	m.run(m.replica, "move-replica", m.source.Address, actions.Done, "replicates from "+m.source.Address)
	stop.Store(true)
	actiontest.Must(m.T, <-written)
	m.waitEqual("shop.t", m.source, m.heir, m.replica)
}

func (m *mysqlTrio) findsLogs() {
	m.do(m.replica, "STOP REPLICA")
	m.do(m.source, "INSERT INTO shop.t VALUES (40, 1)", "FLUSH BINARY LOGS", "INSERT INTO shop.t VALUES (41, 1)")
	m.waitEqual("shop.t", m.source, m.heir)
	m.do(m.source, "PURGE BINARY LOGS BEFORE NOW() + INTERVAL 1 DAY")
	m.do(m.replica, "START REPLICA")
	m.console.Until("the cause, and the way out", func(s *model.Snapshot) bool {
		return strings.Contains(s.Headline.Text, "the source has purged the binary logs it needs") && s.Findings[0].Action == "move-replica"
	})
	m.run(m.replica, "move-replica", m.heir.Address, actions.Done, "replicates from "+m.heir.Address)
	m.waitEqual("shop.t", m.source, m.heir, m.replica)
	m.run(m.replica, "move-replica", m.source.Address, actions.Done, "replicates from "+m.source.Address)
}

func (m *mysqlTrio) inherits() {
	m.do(m.heir, "INSERT INTO shop.t VALUES (50, 1)")
	m.waitRefused(m.heir, "move-replica", m.replica.Address, "errant-writes: "+m.heir.Address)
	m.source.Crash()
	m.run(m.replica, "move-replica", m.heir.Address, actions.Done, "replicates from "+m.heir.Address)
	m.run(m.heir, "end-replication", "", actions.Done, "has no source")
	m.do(m.heir, "INSERT INTO shop.t VALUES (51, 1)")
	m.waitEqual("shop.t", m.heir, m.replica)
	m.waitRefused(m.replica, "skip-transaction", "", "no-error")
}
