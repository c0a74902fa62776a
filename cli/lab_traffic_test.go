package cli

import (
	"bufio"
	"context"
	"database/sql"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/terminal/inprocess"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/daemon"
	"github.com/galeratop/galeratop/internal/testkit/lab/haproxy"
)

// reconnecting runs each transaction of oltp_read_write on a connection of its own, and prints how it ended. sysbench 1.0 has
// no --reconnect, and by itself repeats a transaction that has lost a conflict.
const reconnecting = `require("oltp_read_write")
local connect, transaction = thread_init, event
function thread_init() end
function thread_done() end
function event()
  con = nil
  local ok, err = pcall(function() connect(); transaction() end)
  if con then pcall(function() con:disconnect() end) end
  io.write("result " .. (ok and "ok" or tostring(err):match("errno = (%d+)") or con and "other" or "connect") .. "\n")
  io.flush()
end
`

func sysbenchAt(ctx context.Context, address string, args ...string) *exec.Cmd {
	host, port, _ := net.SplitHostPort(address)
	return exec.CommandContext(ctx, "sysbench", append([]string{
		"--mysql-host=" + host, "--mysql-port=" + port, "--mysql-user=lab", "--mysql-password=lab", "--mysql-db=sbtest",
		"--table-size=50000", "--rand-type=uniform", "--db-ps-mode=disable", "--mysql-ignore-errors=1", "--create-secondary=off",
	}, args...)...)
}

func prepareSysbench(t *testing.T, c *cluster.Cluster) {
	t.Helper()
	mustExec(t, c.Node(1), "CREATE DATABASE sbtest")
	if out, err := sysbenchAt(t.Context(), c.Node(1).Address, "oltp_read_write", "prepare").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
}

// transactions counts how the transactions of sysbench end: "ok", "connect", or the number of an error.
type transactions struct {
	stop   func()
	mutex  sync.Mutex
	counts map[string]int
}

func startTransactions(t *testing.T, addresses ...string) *transactions {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	var all sync.WaitGroup
	load := &transactions{counts: map[string]int{}, stop: func() { cancel(); all.Wait() }}
	t.Cleanup(load.stop)
	script := file(t, "reconnecting.lua", reconnecting)
	for i, address := range addresses {
		seed := fmt.Sprint("--rand-seed=", i+1) // by default it is the time, so both would change the same rows in step
		cmd := sysbenchAt(ctx, address, seed, "--threads=3", "--rate=20", "--time=1200", script, "run")
		out, err := cmd.StdoutPipe()
		actiontest.Must(t, err)
		actiontest.Must(t, cmd.Start())
		all.Go(func() {
			load.count(out)
			if err := cmd.Wait(); ctx.Err() == nil {
				t.Errorf("sysbench ended early: %v", err)
			}
		})
	}
	load.awaitMore(t)
	return load
}

func (l *transactions) count(out io.Reader) {
	for lines := bufio.NewScanner(out); lines.Scan(); {
		if result, ok := strings.CutPrefix(lines.Text(), "result "); ok {
			l.mutex.Lock()
			l.counts[result]++
			l.mutex.Unlock()
		}
	}
}

func (l *transactions) results() map[string]int {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	return maps.Clone(l.counts)
}

func (l *transactions) awaitMore(t *testing.T) {
	t.Helper()
	enough := l.results()["ok"] + 100
	for limit := time.Now().Add(time.Minute); l.results()["ok"] < enough; time.Sleep(100 * time.Millisecond) {
		if time.Now().After(limit) {
			t.Fatalf("transactions do not get through: %v", l.results())
		}
	}
}

// front is two HAProxy that send all clients to the first healthy node.
type front struct {
	proxies []*haproxy.HAProxy
	binds   []string
}

// startFront adds to each server what extra returns for its node.
func startFront(t *testing.T, c *cluster.Cluster, extra func(*cluster.Node) string, options ...string) *front {
	t.Helper()
	servers := c.Addresses()
	for i, n := range c.Nodes() {
		if extra != nil {
			servers[i] += " " + extra(n)
		}
	}
	f := &front{}
	for _, name := range []string{"lb1", "lb2"} {
		bind := daemon.FreeAddress(t)
		f.binds, f.proxies = append(f.binds, bind), append(f.proxies, haproxy.Start(t, name, haproxy.OneWriter(bind, servers, options...)))
	}
	return f
}

func (f *front) toml() string { return f.proxies[0].TOML("shop") + f.proxies[1].TOML("shop") }

// held returns the servers that an order keeps out: "lb2/db3".
func (f *front) held() string {
	var out []string
	for _, h := range f.proxies {
		for line := range strings.Lines(h.Do("show servers state galera")) {
			const name, adminState = 3, 6
			if fields := strings.Fields(line); len(fields) > adminState && fields[0] != "#" && fields[adminState] != "0" {
				out = append(out, h.Name+"/"+fields[name])
			}
		}
	}
	return strings.Join(out, " ")
}

// clustercheck starts a check that passes a node in state 4, and returns the options with which HAProxy asks it.
func clustercheck(t *testing.T, n *cluster.Node) string {
	t.Helper()
	db, err := sql.Open("mysql", "monitor:monitor@tcp("+n.Address+")/")
	actiontest.Must(t, err)
	db.SetMaxIdleConns(0)
	check := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var name, state string
		if db.QueryRowContext(r.Context(), "SHOW GLOBAL STATUS LIKE 'wsrep_local_state'").Scan(&name, &state) != nil || state != "4" {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
	}))
	t.Cleanup(func() { check.Close(); _ = db.Close() })
	host, port, _ := net.SplitHostPort(check.Listener.Addr().String())
	return fmt.Sprintf("addr %s port %s", host, port)
}

// patientCluster starts nodes that take no busy machine for a partition.
func patientCluster(t *testing.T) *cluster.Cluster {
	t.Helper()
	return cluster.Start(t, 3, cluster.WithProvider("evs.suspect_timeout=PT15S;evs.inactive_timeout=PT30S;gcache.size=64M"))
}

// rollLab restarts all nodes as `galeratop rolling` does. more is added to config.toml.
func rollLab(t *testing.T, c *cluster.Cluster, more string) {
	t.Helper()
	in, hands := io.Pipe()
	defer func() { _ = in.Close(); _ = hands.Close() }()
	out := &typist{answers: []string{"shop", "q"}, input: hands}
	a := inprocess.New(inprocess.Setup{In: in, Out: out, Err: io.Discard})
	ctx, cancel := context.WithTimeout(t.Context(), 8*time.Minute)
	defer cancel()
	o := inprocess.Rolling{Drain: 5 * time.Second, Settle: 3 * time.Second}
	if err := a.Roll(ctx, labTarget(t, a, c, more), labHosts(c), o, actiontest.TempAudit(t)); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
}

func TestBehindHAProxyARollingRestartFailsNoTransaction(t *testing.T) {
	c := patientCluster(t)
	prepareSysbench(t, c)
	roll := func(t *testing.T, f *front, more string) {
		t.Helper()
		load := startTransactions(t, f.binds...)
		rollLab(t, c, more)
		load.awaitMore(t)
		load.stop()
		t.Logf("transactions: %v", load.results())
		if len(load.results()) != 1 {
			t.Error("some have failed; 1213 is a conflict between two writers")
		}
	}
	t.Run("through the balancers, which check only the port", func(t *testing.T) {
		f := startFront(t, c, nil)
		f.proxies[1].Do("set server galera/db3 state maint")
		roll(t, f, f.toml())
		if held := f.held(); held != "lb2/db3" {
			t.Errorf("out afterwards: %q", held)
		}
	})
	t.Run("past balancers that are not configured and ask clustercheck", func(t *testing.T) {
		roll(t, startFront(t, c, func(n *cluster.Node) string { return clustercheck(t, n) }, "option httpchk", "timeout check 5s"), "")
	})
	checksums(t, c, "sbtest.sbtest1")
}
