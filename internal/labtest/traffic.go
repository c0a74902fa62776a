package labtest

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"maps"
	"net"
	"os/exec"
	"strings"
	"sync"
	"testing"

	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/daemon"
	"github.com/galeratop/galeratop/internal/testkit/lab/haproxy"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
)

// reconnecting runs each transaction of oltp_read_write on a connection of its own, and prints how it ended.
// sysbench 1.0 has no --reconnect, and by itself repeats a transaction that has lost a conflict.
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
		"--table-size=50000", "--rand-type=uniform", "--db-ps-mode=disable", "--mysql-ignore-errors=1",
		"--create-secondary=off",
	}, args...)...)
}

// PrepareSysbench creates the tables for StartTransactions.
func PrepareSysbench(t *testing.T, c *cluster.Cluster) {
	t.Helper()
	Exec(t, c.Node(1), "CREATE DATABASE sbtest")
	if out, err := sysbenchAt(t.Context(), c.Node(1).Address, "oltp_read_write", "prepare").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
}

// Transactions counts how the transactions of sysbench end: "ok", "connect", or the number of an error.
type Transactions struct {
	Stop   func()
	mutex  sync.Mutex
	counts map[string]int
}

// StartTransactions runs sysbench against each address.
func StartTransactions(t *testing.T, addresses ...string) *Transactions {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	var all sync.WaitGroup
	load := &Transactions{counts: map[string]int{}, Stop: func() { cancel(); all.Wait() }}
	t.Cleanup(load.Stop)
	script := program.File(t, "reconnecting.lua", reconnecting)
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
	load.AwaitMore(t)
	return load
}

func (l *Transactions) count(out io.Reader) {
	for lines := bufio.NewScanner(out); lines.Scan(); {
		if result, ok := strings.CutPrefix(lines.Text(), "result "); ok {
			l.mutex.Lock()
			l.counts[result]++
			l.mutex.Unlock()
		}
	}
}

// Results returns the counts so far.
func (l *Transactions) Results() map[string]int {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	return maps.Clone(l.counts)
}

// AwaitMore waits until further transactions have succeeded.
func (l *Transactions) AwaitMore(t *testing.T) {
	t.Helper()
	enough := l.Results()["ok"] + 100
	if !testkit.Eventually(func() bool { return l.Results()["ok"] >= enough }) {
		t.Fatalf("transactions do not get through: %v", l.Results())
	}
}

// Front is two HAProxy that send all clients to the first healthy node.
type Front struct {
	Proxies []*haproxy.HAProxy
	Binds   []string
}

// StartFront adds to each server what extra returns for its node.
func StartFront(t *testing.T, c *cluster.Cluster, extra func(*cluster.Node) string, options ...string) *Front {
	t.Helper()
	servers := c.Addresses()
	for i, n := range c.Nodes() {
		if extra != nil {
			servers[i] += " " + extra(n)
		}
	}
	f := &Front{}
	for _, name := range []string{"lb1", "lb2"} {
		bind := daemon.FreeAddress(t)
		f.Binds, f.Proxies = append(f.Binds, bind),
			append(f.Proxies, haproxy.Start(t, name, haproxy.OneWriter(bind, servers, options...)))
	}
	return f
}

// TOML returns the configuration of the balancers.
func (f *Front) TOML() string { return f.Proxies[0].TOML("shop") + f.Proxies[1].TOML("shop") }

// Held returns the servers that an order keeps out: "lb2/db3".
func (f *Front) Held() string {
	var out []string
	for _, h := range f.Proxies {
		for line := range strings.Lines(h.Do("show servers state galera")) {
			const name, adminState = 3, 6
			if fields := strings.Fields(line); len(fields) > adminState && fields[0] != "#" && fields[adminState] != "0" {
				out = append(out, h.Name+"/"+fields[name])
			}
		}
	}
	return strings.Join(out, " ")
}

// RoomyCluster starts nodes whose gcache outlasts a restart under load.
func RoomyCluster(t *testing.T, opts ...cluster.Option) *cluster.Cluster {
	t.Helper()
	return cluster.Start(t, 3, append(opts, cluster.WithProvider("gcache.size=64M"))...)
}
