package commands

import (
	"context"
	"database/sql"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/labtest"
	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
)

// replicaPair is a source and its replica, for running check after replication has already failed.
type replicaPair struct {
	*testing.T
	source, replica *cluster.Node
	password        string // prefix of the statement that sets the replication password
}

func TestWhoComesLateIsToldWhyAReplicaStopped(t *testing.T) {
	tier.Nightly(t)
	t.Run("10.11", func(t *testing.T) { mariadbPair(t).runFailures() })
	t.Run("11.8", func(t *testing.T) {
		mariadbPair(t, cluster.WithRelease(cluster.FindRelease(t, "trixie"))).runFailures()
	})
}

func TestWhoComesLateToMySQLServersIsToldWhyAReplicaStopped(t *testing.T) {
	tier.Nightly(t, tier.OnMySQL57, tier.OnMySQL80)
	servers := cluster.StartMySQL(t, 2)
	must(t, servers[1].FollowMySQL(t.Context(), servers[0]))
	(&replicaPair{t, servers[0], servers[1], "CHANGE REPLICATION SOURCE TO SOURCE_PASSWORD="}).runFailures()
}

// runFailures breaks replication in several ways. The first check after each must name the cause.
func (b *replicaPair) runFailures() {
	b.Helper()
	b.do(b.source, "CREATE DATABASE shop", "CREATE TABLE shop.t (id INT PRIMARY KEY, v INT)")
	b.waitFor("the table", func(map[string]string) bool {
		return b.replica.Exec(b.Context(), "SET sql_log_bin = 0", "INSERT INTO shop.t VALUES (2, 1)", "SET sql_log_bin = 1") == nil
	})

	b.do(b.source, "INSERT INTO shop.t VALUES (2, 2)")
	b.expectCause("Last_SQL_Errno", "stopped replicating from "+b.source.Address+": it already has a row with that key")
	b.do(b.replica, "SET sql_log_bin = 0", "DELETE FROM shop.t WHERE id = 2", "SET sql_log_bin = 1", "START REPLICA")

	b.do(b.replica, "STOP REPLICA", b.password+"'no'", "START REPLICA")
	b.expectCause("Last_IO_Errno", "receives nothing from "+b.source.Address+": the source rejects its account")
	b.do(b.replica, "STOP REPLICA", b.password+"'lab'", "START REPLICA")
	b.waitRunning()

	b.source.Crash()
	b.expectCause("Last_IO_Errno", "receives nothing from "+b.source.Address+": the source cannot be reached",
		b.source.Address+" does not answer: 1 replica")
	must(b.T, b.source.Launch(b.Context()))
	b.waitFor("the source", func(map[string]string) bool { return b.source.Exec(b.Context(), "DO 1") == nil })
	b.do(b.replica, "START REPLICA") // MySQL has stopped retrying
	b.waitRunning()

	b.do(b.replica, "STOP REPLICA")
	b.purgeLogs()
	b.do(b.replica, "START REPLICA")
	b.expectCause("Last_IO_Errno", "receives nothing from "+b.source.Address+": the source has purged the binary logs it needs")
}

func (b *replicaPair) do(n *cluster.Node, statements ...string) {
	b.Helper()
	must(b.T, n.Exec(b.Context(), statements...))
}

// expectCause waits for a replication error, then runs check with the replica's address and with both addresses. The
// second run may expect a different cause.
func (b *replicaPair) expectCause(errno string, causes ...string) {
	b.Helper()
	b.waitFor(errno, func(link map[string]string) bool { return link[errno] != "0" })
	for i, seeds := range [][]string{{b.replica.Address}, {b.source.Address, b.replica.Address}} {
		cause := causes[min(i, len(causes)-1)]
		if got := labtest.Command(b.T, append([]string{"check", "-u", "mon", "-pmon"}, seeds...)...); got.Code != 2 ||
			!strings.Contains(got.Out, cause) {
			b.Errorf("%v: %d, %s, not %q", seeds, got.Code, got.Out, cause)
		}
	}
}

func (b *replicaPair) waitRunning() {
	b.Helper()
	b.waitFor("both threads", func(link map[string]string) bool {
		return link["Slave_IO_Running"]+link["Replica_IO_Running"] == "Yes" && link["Slave_SQL_Running"]+link["Replica_SQL_Running"] == "Yes"
	})
}

// waitFor polls SHOW REPLICA STATUS until ok accepts it.
func (b *replicaPair) waitFor(what string, ok func(link map[string]string) bool) {
	b.Helper()
	var link map[string]string
	if !testkit.Eventually(func() bool { link = b.row(b.replica, "SHOW REPLICA STATUS"); return ok(link) }) {
		b.Fatalf("no %s: %v", what, link)
	}
}

// row returns the first row of a result by column name.
func (b *replicaPair) row(n *cluster.Node, query string) map[string]string {
	b.Helper()
	rows, err := n.DB().QueryContext(b.Context(), n.Dialect(query))
	must(b.T, err)
	defer func() { _ = rows.Close() }()
	columns, err := rows.Columns()
	must(b.T, err)
	values, into := make([]sql.NullString, len(columns)), make([]any, len(columns))
	for i := range into {
		into[i] = &values[i]
	}
	if !rows.Next() {
		b.Fatalf("%s: no answer: %v", query, rows.Err())
	}
	must(b.T, rows.Scan(into...))
	out := make(map[string]string)
	for i, name := range columns {
		out[name] = values[i].String
	}
	return out
}

// purgeLogs purges binary logs that the replica has not read. It retries, because a server keeps a log while crash
// recovery needs it.
func (b *replicaPair) purgeLogs() {
	b.Helper()
	link := b.row(b.replica, "SHOW REPLICA STATUS")
	b.do(b.source, "INSERT INTO shop.t VALUES (3, 1)", "FLUSH BINARY LOGS", "INSERT INTO shop.t VALUES (4, 1)", "FLUSH BINARY LOGS")
	for b.row(b.source, "SHOW BINARY LOGS")["Log_name"] <= link["Master_Log_File"]+link["Source_Log_File"] {
		b.do(b.source, "PURGE BINARY LOGS BEFORE NOW() + INTERVAL 1 DAY")
	}
}

func mariadbPair(t *testing.T, o ...cluster.Option) *replicaPair {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	c := cluster.Start(t, 1, append(o, cluster.WithOption("log_bin", "binlog"), cluster.WithOption("log_slave_updates", "ON"))...)
	servers := make([]*cluster.Node, 2)
	for i := range servers {
		n, err := c.Plain(ctx)
		must(t, err)
		n.SetOption("server_id", strconv.Itoa(90+i))
		must(t, n.Stop(ctx))
		must(t, n.Launch(ctx))
		must(t, n.WaitStatus(ctx, "Slave_running", "OFF"))
		must(t, n.Exec(ctx, "RESET MASTER"))
		servers[i] = n
	}
	host, port, _ := strings.Cut(servers[0].Address, ":")
	must(t, servers[1].Exec(ctx, fmt.Sprintf("CHANGE MASTER TO MASTER_HOST='%s', MASTER_PORT=%s, MASTER_USER='lab', MASTER_PASSWORD='lab', MASTER_USE_GTID=slave_pos, MASTER_CONNECT_RETRY=1", host, port), "START SLAVE"))
	return &replicaPair{t, servers[0], servers[1], "CHANGE MASTER TO MASTER_PASSWORD="}
}
