package collector

import (
	"io"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/model"
)

// relay forwards connections to one server at a time.
type relay struct {
	net.Listener
	to    atomic.Pointer[string]
	mutex sync.Mutex
	Open  []net.Conn
	next  <-chan string // the backend for each connection; nil: always to
}

func balance(t *testing.T, to string) *relay {
	t.Helper()
	l, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	must(t, err)
	b := &relay{Listener: l}
	b.to.Store(&to)
	b.start(t)
	return b
}

func (b *relay) start(t *testing.T) {
	go b.serve()
	t.Cleanup(func() {
		_ = b.Close()
		b.cut()
	})
}

func (b *relay) serve() {
	for {
		in, err := b.Accept()
		if err != nil {
			return
		}
		to := *b.to.Load()
		if b.next != nil {
			to = <-b.next
		}
		out, err := net.Dial("tcp", to)
		if err != nil {
			_ = in.Close()
			continue
		}
		b.mutex.Lock()
		b.Open = append(b.Open, in, out)
		b.mutex.Unlock()
		go func() { _, _ = io.Copy(out, in); _ = out.Close() }()
		go func() { _, _ = io.Copy(in, out); _ = in.Close() }()
	}
}

// cut closes all connections, as a balancer does on failover.
func (b *relay) cut() {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	for _, c := range b.Open {
		_ = c.Close()
	}
	b.Open = nil
}

func loadBalancer(t *testing.T, c *cluster.Cluster) {
	b := balance(t, c.Node(1).Address)
	vip := b.Addr().String()
	w := watch(t, Options{Seeds: []string{vip}, Driver: credentials("mon")})
	w.shows("three nodes behind one address, each once", synced(3))
	other := c.Node(2).Address
	b.to.Store(&other)
	b.cut()
	w.within(4, "still three nodes, each by its own name", func(s *model.Snapshot) bool {
		n := named(s, "db1")
		return synced(3)(s) && n.HasAddress(vip) && n.Elsewhere > 0 && n.Address == c.Node(1).Address
	})
	// The same server under two names is one node.
	again := watch(t, Options{Seeds: []string{vip, c.Node(2).Address, c.Node(3).Address}, Driver: credentials("mon")})
	again.within(3, "two names of one server are one node", synced(3))
}

// roundRobin forwards each connection to the next server.
func roundRobin(t *testing.T, to ...string) string {
	t.Helper()
	l, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	must(t, err)
	next := make(chan string)
	go func() {
		for i := 0; ; i++ {
			select {
			case next <- to[i%len(to)]:
			case <-t.Context().Done():
				return
			}
		}
	}()
	b := &relay{Listener: l, next: next}
	b.to.Store(&to[0])
	b.start(t)
	return l.Addr().String()
}

// roundRobinBalancer has one address that leads each connection to another server.
func roundRobinBalancer(t *testing.T, c *cluster.Cluster) {
	w := watch(t, Options{Seeds: []string{roundRobin(t, c.Addresses()...)}, Driver: credentials("mon")})
	w.within(5, "three nodes, each with its own variables", func(s *model.Snapshot) bool {
		return synced(3)(s) && !slices.ContainsFunc(s.Nodes, func(n *model.Node) bool {
			v := n.Sample.Slow.Variables
			return v == nil || v.Values["wsrep_node_name"] != n.Name
		})
	})
	for range 4 {
		if w.next(); w.last.Headline.Level > model.LevelNotice || !synced(3)(w.last) {
			t.Errorf("%s", describeNodes(w.last))
		}
	}
}
