package balancers

import (
	"database/sql"
	"io"
	"net"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/nodes"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/labtest"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/cli"
)

// clientThrough connects through a balancer, and stays connected like a client of a pool.
func clientThrough(t *testing.T, bind string) *sql.Conn {
	t.Helper()
	return actiontest.LabClient(t, &cluster.Node{Address: bind}, "")
}

// servedBy returns the node that serves a connection, or "" if it is closed.
func servedBy(t *testing.T, conn *sql.Conn) (node string) {
	t.Helper()
	_ = conn.QueryRowContext(t.Context(), "SELECT @@wsrep_node_name").Scan(&node)
	return node
}

// readyAgent answers HAProxy's agent check with "ready", and returns the options with which it is asked.
func readyAgent(t *testing.T) string {
	t.Helper()
	l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	actiontest.Must(t, err)
	t.Cleanup(func() { _ = l.Close() })
	go func() {
		for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
			_, _ = io.WriteString(conn, "ready\n")
			_ = conn.Close()
		}
	}()
	_, port, _ := net.SplitHostPort(l.Addr().String())
	return "agent-check agent-addr 127.0.0.1 agent-port " + port
}

// actOnLab runs an action on db1 as a console that has just started would.
func actOnLab(t *testing.T, c *cluster.Cluster, f *labtest.Front, id string) actions.Result {
	t.Helper()
	a := cli.New(cli.Setup{Out: io.Discard, Err: io.Discard})
	runner, stop, err := a.Runner(t.Context(), labtest.Target(t, a, c, f.TOML()), inventory.Hosts{},
		actiontest.TempAudit(t), false)
	actiontest.Must(t, err)
	defer stop()
	console := &actiontest.Console{T: t, Runner: runner}
	var p *actions.Plan
	console.Until(id+" of db1 can be run", func(s *model.Snapshot) bool {
		p = nodes.Plan(s, runner.Options.Session, console.NodeID("db1"), id, "")
		return p.Refusal() == ""
	})
	result, _ := console.RunPlan(p)
	t.Logf("%s: %s", id, result.Text)
	return result
}

func TestBehindHAProxyADrainIsVerified(t *testing.T) {
	tier.Nightly(t)
	c := labtest.RoomyCluster(t)
	t.Run("clients that stay are cut, on the backup too", func(t *testing.T) {
		f := labtest.StartFront(t, c, nil)
		before := clientThrough(t, f.Binds[0])
		if got := actOnLab(t, c, f, "drain"); got.Stage != actions.Done || f.Held() != "lb1/db1 lb2/db1" ||
			servedBy(t, before) != "" {
			t.Fatalf("%+v; out: %q", got, f.Held())
		}
		meanwhile := clientThrough(t, f.Binds[1])
		if got := servedBy(t, meanwhile); got != "db2" {
			t.Fatalf("served by %q", got)
		}
		if got := actOnLab(t, c, f, "undrain"); got.Stage != actions.Done || f.Held() != "" || servedBy(t, meanwhile) != "" {
			t.Fatalf("%+v; out: %q", got, f.Held())
		}
		if got := servedBy(t, clientThrough(t, f.Binds[1])); got != "db1" {
			t.Errorf("served by %q", got)
		}
	})
	t.Run("an agent undoes it, so the server stays open", func(t *testing.T) {
		agent := readyAgent(t)
		got := actOnLab(t, c, labtest.StartFront(t, c, func(*cluster.Node) string { return agent }), "drain-kill")
		if rejects := actiontest.Scalar(t, c.Node(1), "SELECT @@wsrep_reject_queries"); got.Stage == actions.Done || rejects != "NONE" {
			t.Errorf("%+v; wsrep_reject_queries is %s", got, rejects)
		}
	})
}

func TestBehindHAProxyTheLosingSideLosesItsClientsFirst(t *testing.T) {
	tier.Gate(t)
	c := cluster.Start(t, 3, cluster.WithPartitions(), cluster.WithTimeouts(cluster.Short))
	one, two, three := c.Node(1), c.Node(2), c.Node(3)
	f := labtest.StartFront(t, c, nil)
	labtest.Exec(t, one, "CREATE DATABASE split", "CREATE TABLE split.t (i INT PRIMARY KEY)")
	actiontest.Must(t, c.Partition(t.Context(), []*cluster.Node{one}, []*cluster.Node{two, three}))
	actiontest.Must(t, two.WaitStatus(t.Context(), "wsrep_cluster_size", "2", "wsrep_cluster_status", "Primary"))
	actiontest.Must(t, one.WaitStatus(t.Context(), "wsrep_cluster_status", "non-Primary"))
	labtest.Exec(t, one, "SET GLOBAL wsrep_provider_options='pc.bootstrap=1'")
	actiontest.Must(t, one.WaitSynced(t.Context()))
	labtest.Exec(t, one, "INSERT INTO split.t VALUES (1)")
	labtest.Exec(t, two, "INSERT INTO split.t VALUES (2)")
	actiontest.Must(t, c.Heal(t.Context()))
	if got := servedBy(t, clientThrough(t, f.Binds[0])); got != "db1" {
		t.Fatalf("served by %q", got)
	}
	dead := "[[clusters.shop.balancers]]\nname = \"lb3\"\nkind = \"haproxy\"\naddress = \"" + program.ClosedPort(t) +
		"\"\n"
	p := &labtest.Person{Side: "db2", Again: 30, Words: []string{"go on without lb3"}, More: f.TOML() + dead}
	if err := p.Recovers(t, c, cli.RecoverOptions{}); err != nil {
		t.Fatalf("%v\n%s", err, p.Text())
	}
	labtest.AllSynced(t, c)
	labtest.Checksums(t, c, "split.t")
	h, err := (&actions.Audit{Path: filepath.Join(c.Dir, "state", "audit.jsonl")}).ReadLog("shop")
	actiontest.Must(t, err)
	var did []string
	for _, r := range h.Runs {
		t.Logf("%s: %s after %v: %s", r.Title, r.Stage, r.Last.Sub(r.Began).Round(time.Millisecond), r.Text)
		did = append(did, r.Action)
	}
	if strings.Join(did, " ") != "drain-kill service-stop force-sst-copy undrain" || f.Held() != "" {
		t.Errorf("ran %v; out: %q\n%s", did, f.Held(), p.Text())
	}
}
