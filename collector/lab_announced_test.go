package collector

import (
	"net"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/roster"
	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/statefiletest"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
)

// TestARealClusterWithANodeBehindNAT has db2 announce an address at which only the test listens.
func TestARealClusterWithANodeBehindNAT(t *testing.T) {
	tier.Nightly(t)
	t.Parallel()
	l, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	must(t, err)
	t.Cleanup(func() { _ = l.Close() })
	var visits atomic.Int64
	go func() {
		for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
			visits.Add(1)
			_ = conn.Close()
		}
	}()
	c := cluster.Start(t, 3, cluster.WithNodeOption("db2", "wsrep_node_incoming_address", l.Addr().String()),
		cluster.WithTimeouts(cluster.Short))
	runSteps(t, c, []labStep{
		{"it is read at the address that works", func(t *testing.T, c *cluster.Cluster) { keptAtItsAddress(t, c, l.Addr().String()) }},
		{"monitors are no clients", monitorsAreNoClients},
		{"a split brain is reported while its file is locked", splitWhileLocked},
	}...)
	if n := visits.Load(); n > 0 {
		t.Errorf("%d connections to the announced address", n)
	}
}

func keptAtItsAddress(t *testing.T, c *cluster.Cluster, announced string) {
	for user, seeds := range map[string][]string{"mon": c.Addresses(), "lab": c.Addresses()[:1]} {
		file := roster.File{Path: filepath.Join(t.TempDir(), "members.json")}
		for _, run := range []string{"cold", "warm"} {
			w := watch(t, Options{Seeds: seeds, Driver: credentials(user), Roster: file, Interval: 200 * time.Millisecond})
			w.within(150, user+", "+run+": three nodes, remembered", func(s *model.Snapshot) bool {
				stored, _ := file.Read()
				return synced(3)(s) && !s.Looking && s.Headline.Level < model.LevelWarning && stored.Accepted(c.Node(2).Address)
			})
			w.stop()
			if n := named(w.last, "db2"); n.Address != c.Node(2).Address || n.Sample.Server.Incoming != announced || !n.Listed {
				t.Errorf("%s, %s: %s", user, run, describeNodes(w.last))
			}
		}
	}
}

func monitorsAreNoClients(t *testing.T, c *cluster.Cluster) {
	n := c.Node(3)
	n.DB().SetMaxIdleConns(0) // the test's own connections would be clients
	defer n.DB().SetMaxIdleConns(2)
	w := watch(t, Options{Seeds: []string{n.Address}, Driver: credentials("mon"), Interval: 200 * time.Millisecond})
	counts := func(want int64) func(*model.Snapshot) bool {
		return func(s *model.Snapshot) bool {
			if n := named(s, n.Name); n.Up() && len(n.Sample.Processes.Own) > 1 {
				clients, monitors := threads.Connections(n.Sample)
				return clients == model.N(want) && monitors == 0
			}
			return false
		}
	}
	w.within(150, "no client", counts(0))
	conn, err := n.DB().Conn(t.Context())
	must(t, err)
	defer func() { _ = conn.Close() }()
	w.within(150, "one client", counts(1))
}

// splitWhileLocked leaves the cluster split, so it comes last.
func splitWhileLocked(t *testing.T, c *cluster.Cluster) {
	path := filepath.Join(t.TempDir(), "apart.json")
	release := statefiletest.Lock(t, path)
	splitApart(timeoutContext(t, 2*time.Minute), t, c, 1, 1)
	w := watch(t, Options{Seeds: c.Addresses(), Driver: credentials("mon"), Apart: splitbrain.New(path), Interval: 200 * time.Millisecond})
	w.within(150, "the split brain and its sides", func(s *model.Snapshot) bool {
		return len(s.Partings) == 1 && slices.ContainsFunc(s.Findings, func(f model.Finding) bool { return f.Rule == "split-brain" })
	})
	later := *w.next()
	release()
	w.stop()
	if splitbrain.New(path).Fill(&later); len(later.Partings) != 1 {
		t.Errorf("stored: %+v", later.Partings)
	}
}
