package serve_test

import (
	"database/sql"
	"errors"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/daemon"
	"github.com/galeratop/galeratop/internal/testkit/tier"
)

const all = "db1 db2 db3"

func set(t *testing.T, assignment string, nodes ...*cluster.Node) {
	t.Helper()
	for _, n := range nodes {
		must(t, n.Exec(t.Context(), "SET GLOBAL "+assignment))
	}
}

// expectNoLateWrite checks the promise of five seconds against the rows that a node took from its own clients.
func expectNoLateWrite(t *testing.T, n *cluster.Node, since time.Time, event string) {
	t.Helper()
	const limit = 5 * time.Second
	time.Sleep(time.Until(since.Add(2 * limit)))
	var last float64
	must(t, n.DB().QueryRowContext(t.Context(), "SELECT MAX(at) FROM app.writes WHERE node = ?", n.Name).Scan(&last))
	late := time.UnixMicro(int64(last * 1e6)).Sub(since)
	t.Logf("the last write reached %s %v after %s", n.Name, late.Round(time.Millisecond), event)
	if late > limit {
		t.Errorf("that is later than %v", limit)
	}
}

func TestBehindHAProxyNoWriteReachesTheMinority(t *testing.T) {
	tier.Quick(t)
	c := startCluster(t, cluster.WithPartitions())
	minority, majority := c.Node(1), c.Nodes()[1:]
	serve := startInstance(t, c)
	p := startProxy(t, c, serve, "")
	testkit.AwaitValue(t, "the writer", "db1", p.up("writer"))
	writers, others := startClients(t, p.writes, 2), startClients(t, p.reads, 3)
	testkit.AwaitValue(t, "clients of the writer", "db1", writers.nodes)
	testkit.AwaitValue(t, "clients of all nodes", all, others.nodes)
	onMajority := func() string {
		return strings.NewReplacer("db2", "majority", "db3", "majority").Replace(writers.nodes())
	}

	// Bootstrapped at once, the writer may be Primary in every sample, and still has its clients.
	must(t, c.Partition(t.Context(), majority, []*cluster.Node{minority}))
	var began time.Time
	testkit.AwaitValue(t, "the minority", "Primary 1", func() string {
		began = time.Now()
		set(t, "wsrep_provider_options='pc.bootstrap=1'", minority)
		status, err := minority.Status(t.Context(), "wsrep_cluster_status", "wsrep_cluster_size")
		must(t, err)
		return status["wsrep_cluster_status"] + " " + status["wsrep_cluster_size"]
	})
	expectNoLateWrite(t, minority, began, "it became Primary")
	testkit.AwaitValue(t, "clients of the writer", "majority", onMajority)
	testkit.AwaitValue(t, "clients of all nodes", "db2 db3", others.nodes)

	serve.kill()
	holds(t, "with serve killed, clients of all nodes", "db2 db3", 5*time.Second, others.nodes)

	// A balancer that knows nothing has its clients on the minority, and serve starts without any state.
	writers.stop()
	others.stop()
	p.Reload(p.sections)
	writers = startClients(t, p.writes, 2)
	testkit.AwaitValue(t, "clients of a new HAProxy", "db1", writers.nodes)
	must(t, os.RemoveAll(serve.home+"/.local"))
	began = time.Now()
	serve.start()
	expectNoLateWrite(t, minority, began, "serve was started")
	testkit.AwaitValue(t, "clients after a cold start", "db2", writers.nodes)

	serve.wires[1].cut.Store(true)
	serve.wires[2].cut.Store(true)
	holds(t, "with the majority out of sight, clients", "db2", 10*time.Second, writers.nodes)
	serve.wires[1].cut.Store(false)
	serve.wires[2].cut.Store(false)

	set(t, "wsrep_reject_queries=ALL", majority...)
	testkit.AwaitValue(t, "clients after a person chose the minority", "db1", writers.nodes)
}

func TestBehindHAProxyTheClusterOutlivesServe(t *testing.T) {
	tier.Nightly(t)
	c := startCluster(t)
	serve := startInstance(t, c)
	p := startProxy(t, c, serve,
		"backend galeratop\n  option httpchk GET /health\n  server serve "+serve.address+" check\n")
	testkit.AwaitValue(t, "the writer", "db1", p.up("writer"))
	writers := startClients(t, p.writes, 2)
	testkit.AwaitValue(t, "clients", "db1", writers.nodes)

	serve.wires[0].cut.Store(true)
	holds(t, "cut off from db1, whose writes the others receive, the nodes", all, 15*time.Second, p.up("readers"))
	holds(t, "cut off from the writer, cut connections", "0", time.Second, writers.cuts)
	serve.wires[0].cut.Store(false)
	testkit.AwaitValue(t, "the nodes", all, p.up("readers"))

	for _, w := range serve.wires {
		w.cut.Store(true)
	}
	holds(t, "cut off from all, the nodes", all, 10*time.Second, p.up("readers"))
	testkit.AwaitValue(t, "cut off from all, /health", "", p.up("galeratop"))
	for _, w := range serve.wires {
		w.cut.Store(false)
	}

	serve.kill()
	serve.password = "wrong"
	serve.start()
	holds(t, "with a wrong password, the nodes", all, 3*time.Second, p.up("readers"))
	testkit.AwaitValue(t, "with a wrong password, the nodes by HTTP", all, p.up("checked"))
	serve.kill()
	serve.password = "mon"
	serve.start()

	set(t, "wsrep_reject_queries=ALL", c.Node(3))
	testkit.AwaitValue(t, "the nodes", "db1 db2", p.up("readers"))
	serve.kill()
	set(t, "wsrep_reject_queries=NONE", c.Node(3))
	testkit.AwaitValue(t, "with serve killed, the nodes by HTTP", "", p.up("checked"))
	holds(t, "through all this, cut connections", "0", 3*time.Second, writers.cuts)
	testkit.AwaitValue(t, "with serve killed, new clients", "db1 db2", startClients(t, p.reads, 2).nodes)

	must(t, c.Node(1).Stop(t.Context()))
	testkit.AwaitValue(t, "with the writer gone too, clients", "db2", writers.nodes)
	must(t, c.Node(2).Stop(t.Context()))
	testkit.AwaitValue(t, "with only the node left that serve had marked down, the nodes", "", p.up("readers"))
	holds(t, "with only that node left, new clients", "-", 2*time.Second, startClients(t, p.reads, 2).nodes)
	// A wire accepts connections for a stopped server too. A new serve could then not tell that it is stopped.
	must(t, errors.Join(serve.wires[0].port.Close(), serve.wires[1].port.Close()))
	serve.start()
	testkit.AwaitValue(t, "with serve back, clients", "db3", writers.nodes)
}

func TestBehindHAProxyTwoInstancesAgreeOnTheWriter(t *testing.T) {
	tier.Gate(t)
	c := startCluster(t)
	a, b := startInstance(t, c), startInstance(t, c)
	viaA, viaB := startProxy(t, c, a, ""), startProxy(t, c, b, "")
	both := func() string { return viaA.up("writer")() + ", " + viaB.up("writer")() }
	testkit.AwaitValue(t, "the writers", "db1, db1", both)
	ofA, ofB := startClients(t, viaA.writes, 2), startClients(t, viaB.writes, 2)
	written := func() string { return ofA.nodes() + ", " + ofB.nodes() }

	// Without a restart, nothing but the writes shows that db1 was ever away.
	set(t, "wsrep_reject_queries=ALL", c.Node(1))
	testkit.AwaitValue(t, "clients after the failover", "db2, db2", written)
	set(t, "wsrep_reject_queries=NONE", c.Node(1))
	testkit.AwaitValue(t, "the nodes", all, viaA.up("readers"))
	holds(t, "after the return, the writers", "db2, db2", 7*time.Second, both)
	late := startInstance(t, c)
	holds(t, "the writer of an instance started later", "db2", time.Second, late.writer)
	late.kill()

	ofA.stop()
	ofB.stop()
	a.kill()
	a.start()
	holds(t, "after a restart while nobody writes, the writers", "db2, db2", 3*time.Second, both)
	ofA, ofB = startClients(t, viaA.writes, 2), startClients(t, viaB.writes, 2)

	c.Node(2).Crash()
	testkit.AwaitValue(t, "clients after the crash", "db1, db1", written)
	must(t, c.Node(2).Start(t.Context()))
	testkit.AwaitValue(t, "the nodes", all, viaA.up("readers"))
	holds(t, "after the return, the writers", "db1, db1", 7*time.Second, both)

	// Only one of them fails over, and each has clients.
	must(t, os.WriteFile(a.home+"/disabled.db1", nil, 0o600))
	testkit.AwaitValue(t, "the writer of the instance with the file", "db3", viaA.up("writer"))
	must(t, os.Remove(a.home+"/disabled.db1"))
	testkit.AwaitValue(t, "clients", "db3, db3", written)
	holds(t, "the writers", "db3, db3", 7*time.Second, both)
}

func TestBehindHAProxyNodesGoOutAndAManualDrainStays(t *testing.T) {
	tier.Nightly(t)
	c := startCluster(t)
	port := daemon.FreeAddress(t)
	serve := startInstance(t, c, "--node-port", "db3="+port, "--available-when-donor", "--max-lag", "3s")
	p := startProxy(t, c, serve, "backend classic\n option httpchk\n server db3 "+port+" check inter 300ms\n")
	testkit.AwaitValue(t, "the writer", "db1", p.up("writer"))
	writers := startClients(t, p.writes, 2)
	statuses := func() string {
		status := p.field("readers", "status") // HAProxy ascribes every drain to the agent, if there is one
		return strings.ReplaceAll(status["db2"]+" "+status["db3"], " (agent)", "")
	}

	p.Do("set server readers/db2 state drain")
	p.Do("set server readers/db3 state maint")
	holds(t, "drain and maint", "DRAIN MAINT", 2*time.Second, statuses)
	set(t, "wsrep_reject_queries=ALL", c.Node(2), c.Node(3))
	testkit.AwaitValue(t, "the nodes by HTTP", "db1", p.up("checked"))
	testkit.AwaitValue(t, "the node's own port", "", p.up("classic"))
	testkit.AwaitValue(t, "rejecting", "DOWN MAINT", statuses)
	if shown := p.field("classic", "last_chk")["db3"]; !strings.Contains(shown, "wsrep_reject_queries") {
		t.Errorf("HAProxy shows the reason as %q", shown)
	}
	set(t, "wsrep_reject_queries=NONE", c.Node(2), c.Node(3))
	testkit.AwaitValue(t, "the nodes by HTTP", all, p.up("checked"))
	testkit.AwaitValue(t, "the node's own port", "db3", p.up("classic"))
	testkit.AwaitValue(t, "after the agent said down and up", "DRAIN MAINT", statuses)
	holds(t, "after the agent said down and up", "DRAIN MAINT", 2*time.Second, statuses)
	p.Do("set server readers/db2 state ready; set server readers/db3 state ready")
	testkit.AwaitValue(t, "the nodes", all, p.up("readers"))

	backup, err := c.Node(3).DB().Conn(t.Context())
	must(t, err)
	_, err = backup.ExecContext(t.Context(), "FLUSH TABLES WITH READ LOCK")
	must(t, err)
	testkit.AwaitValue(t, "with db3 behind, the nodes", "db1 db2", p.up("readers"))
	_, err = backup.ExecContext(t.Context(), "UNLOCK TABLES")
	must(t, err)
	must(t, backup.Close())
	testkit.AwaitValue(t, "after it caught up, the nodes", all, p.up("readers"))

	p.Do("set server writer/db1 state maint; set server readers/db1 state maint")
	testkit.AwaitValue(t, "with the writer in maintenance, clients", "db2", writers.nodes)
	testkit.AwaitValue(t, "the writer follows the clients", "db2", p.up("writer"))

	must(t, c.Node(3).Stop(t.Context()))
	serve.kill()
	serve.start()
	for _, name := range []string{"db3", c.Node(3).Address} {
		if status := serve.status("/node/" + name); status != http.StatusServiceUnavailable {
			t.Errorf("%s, which was down before serve started: %d", name, status)
		}
	}
}

func TestBehindHAProxyAFullWriterKeepsItsClientsAndAReloadMovesNone(t *testing.T) {
	tier.Nightly(t)
	c := startCluster(t)
	p := startProxy(t, c, startInstance(t, c), "")
	must(t, c.Node(1).Exec(t.Context(), "SET GLOBAL wsrep_desync = ON")) // it passes HAProxy's own check, and is the first in line
	testkit.AwaitValue(t, "the readers", "db2 db3", p.up("readers"))
	testkit.Await(t, "another writer than db1", func() bool { return !strings.Contains(p.up("writer")(), "db1") })
	kept := startClients(t, p.writes, 2)
	testkit.AwaitValue(t, "the writers", 1, func() int { return len(strings.Fields(p.up("writer")())) })
	writer := p.up("writer")()
	// HAProxy cuts the sessions of a spare when the writer comes up, and the spare may be that same node.
	kept.stop()
	kept = startClients(t, p.writes, 2)
	testkit.AwaitValue(t, "the writes", writer, kept.nodes)
	cuts := kept.cuts()

	n := c.Node(int(writer[2] - '0'))
	crowd, err := sql.Open("mysql", "lab:lab@tcp("+n.Address+")/")
	must(t, err)
	must(t, n.Exec(t.Context(), "SET GLOBAL max_connections = 15"))
	var held []*sql.Conn
	for conn, err := crowd.Conn(t.Context()); err == nil; conn, err = crowd.Conn(t.Context()) {
		held = append(held, conn)
	}
	holds(t, "the cuts", cuts, 6*time.Second, kept.cuts)
	for _, conn := range held {
		must(t, conn.Close())
	}
	must(t, crowd.Close())

	for range 3 {
		p.Reload(p.sections)
		fresh := startClients(t, p.writes, 2)
		testkit.AwaitValue(t, "the writes after a reload", writer, fresh.nodes)
		fresh.stop()
	}
	var elsewhere int
	must(t, c.Node(1).DB().QueryRowContext(t.Context(), "SELECT COUNT(*) FROM app.writes WHERE node = 'db1'").Scan(&elsewhere))
	if elsewhere > 0 {
		t.Errorf("%d writes have gone to a node that serve keeps out", elsewhere)
	}
}
