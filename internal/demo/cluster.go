package demo

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/galeratop/galeratop/internal/demo/answer"
	"github.com/galeratop/galeratop/internal/demo/group"
	"github.com/galeratop/galeratop/internal/demo/protocol"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
)

// User is the account that watches and changes the simulated servers.
const User = "galeratop"

// Manual as Options.Speed stops the clock: only Cluster.Advance moves it.
const Manual = -1

// Options configures a simulation; the zero value is a healthy three-node MariaDB cluster.
type Options struct {
	Nodes      int           // default 3; raised to what the scenario needs
	Arbitrator bool          // add a garbd
	Scenario   string        // one of Scenarios; empty: nothing happens by itself
	Flavour    model.Flavour // model.FlavourMariaDB (default) or model.FlavourPXC
	Release    model.Release // of PXC, default 8.0.42; only the differences that galeratop depends on are simulated
	Seed       uint64
	Threads    int           // client threads per node, default 40
	Speed      float64       // simulated seconds per second, default 1; or Manual
	Password   string        // default: a random one
	SST        time.Duration // duration of an SST, default 20 s or the scenario's
	Respawn    bool          // systemd restarts killed servers after 5 s
	NodeName   string        // wsrep_node_name of all nodes; default: each one's own
	Ledger     bool          // record every write, for CompareRows
	// Balancing puts HAProxy in front of the nodes: see Cluster.Balancers. A scenario may ask for more.
	group.Balancing
	// Portless opens no sockets: clients connect through Cluster.Dial. This lets the simulation run in a
	// testing/synctest bubble.
	Portless bool
}

// Cluster is a running simulation.
type Cluster struct {
	mu       sync.Mutex // guards everything below
	engine   *group.Engine
	kubelet  *kubelet // nil unless the nodes are pods
	hosts    []*host
	sockets  map[net.Conn]bool // connections to the balancers
	protocol protocol.Server
	speed    float64
	portless bool
	callers  int // connections made by Dial
	done     chan struct{}
	stepped  chan struct{} // closed with the next step; nil while nobody waits
	stop     sync.Once
	closed   bool
	group    safe.Workers
}

func (o *Options) defaults() error {
	o.Nodes = cmp.Or(o.Nodes, 3)
	if s := findScenario(o.Scenario); s != nil {
		o.Nodes = max(o.Nodes, s.minNodes())
		o.Arbitrator = o.Arbitrator || s.Arbitrator
		o.Balancers, o.OneWriter, o.Pooled = max(o.Balancers, s.Balancers), o.OneWriter || s.OneWriter, o.Pooled || s.Pooled
		o.AllowDonors = o.AllowDonors || s.AllowDonors
	}
	o.Threads = cmp.Or(o.Threads, 40)
	o.Flavour = cmp.Or(o.Flavour, group.MariaDB)
	o.Speed = cmp.Or(o.Speed, 1)
	if o.Password == "" {
		o.Password = rand.Text()
	}
	switch {
	case o.Nodes < 1 || o.Nodes > 1000 || o.Threads < 0 || o.Threads > 100_000:
		return errors.New("demo: 1 to 1000 nodes with up to 100000 threads each")
	case o.Balancers < 0 || o.Balancers > 16:
		return errors.New("demo: up to 16 balancers")
	case group.Profiles[o.Flavour] == nil:
		return fmt.Errorf("demo: unknown flavour %q", o.Flavour)
	case o.Scenario != "" && findScenario(o.Scenario) == nil:
		return fmt.Errorf("demo: unknown scenario %q", o.Scenario)
	}
	return nil
}

// Start starts a cluster whose nodes each listen on their own loopback port. It runs until Close or until ctx ends.
func Start(ctx context.Context, o Options) (*Cluster, error) {
	if err := o.defaults(); err != nil {
		return nil, err
	}
	c := &Cluster{
		speed: o.Speed, portless: o.Portless, done: make(chan struct{}), sockets: make(map[net.Conn]bool),
		protocol: protocol.Server{
			Version: group.ProfileOf(o.Flavour, o.Release).Greeting,
			User:    User, OtherUser: answer.ExplainUser, Password: o.Password,
		},
	}
	var failed error
	c.mu.Lock()
	c.engine = o.simulate(time.Now(), func(n *group.Node) string {
		h, err := c.newHost(n)
		if err != nil {
			failed = errors.Join(failed, err)
			return ""
		}
		return fmt.Sprintf("127.0.0.1:%d", h.port)
	})
	if s := findScenario(o.Scenario); s != nil && s.Probe > 0 {
		c.runInPods(s.Probe)
	}
	c.syncNetwork()
	c.mu.Unlock()
	if failed != nil {
		_ = c.Close()
		return nil, failed
	}
	c.group.Go(func() { c.run(ctx) })
	return c, nil
}

// newHost allocates an address for a node.
func (c *Cluster) newHost(n *group.Node) (*host, error) {
	h := &host{c: c, node: n, wires: make(map[*wire]bool), gate: newGate()}
	if n.Name == model.ArbitratorName {
		return h, nil
	}
	if err := h.listen(); err != nil {
		return nil, fmt.Errorf("demo: %w", err)
	}
	c.hosts = append(c.hosts, h)
	return h, nil
}

// run advances the simulated clock in real time. If the machine cannot keep up, the excess is dropped.
func (c *Cluster) run(ctx context.Context) {
	ticker := time.NewTicker(group.StepTime)
	defer ticker.Stop()
	last, due := time.Now(), time.Duration(0)
	for {
		select {
		case <-ctx.Done():
			c.shut()
			return
		case <-c.done:
			return
		case now := <-ticker.C:
			if c.speed > 0 {
				due = min(due+time.Duration(float64(now.Sub(last))*c.speed), time.Duration(float64(time.Second)*c.speed))
				c.Advance(due - due%group.StepTime)
				due %= group.StepTime
			}
			last = now
		}
	}
}

// Advance advances the simulated clock, in whole steps of 50 ms.
func (c *Cluster) Advance(d time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for range d / group.StepTime {
		if c.closed {
			return
		}
		c.engine.Step()
		c.syncNetwork()
		c.notifyStep()
	}
}

// syncNetwork opens and closes sockets to match the engine's state.
func (c *Cluster) syncNetwork() {
	for _, h := range c.hosts {
		h.syncNetwork()
	}
}

// Do applies an action now, or returns why it does not apply.
func (c *Cluster) Do(a Action) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed {
		return errors.New("demo: the cluster is closed")
	}
	err := act(c.engine, a)
	c.syncNetwork()
	return err
}

// Addresses returns host:port of all data nodes, db1 first.
func (c *Cluster) Addresses() []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	out := make([]string, len(c.hosts))
	for i, h := range c.hosts {
		out[i] = h.node.Address
	}
	return out
}

// User returns the user name to log in with.
func (c *Cluster) User() string { return c.protocol.User }

// Password returns the password to log in with.
func (c *Cluster) Password() string { return c.protocol.Password }

// DSN returns a go-sql-driver data source name for node i of Addresses.
func (c *Cluster) DSN(i int) string {
	return c.User() + ":" + c.Password() + "@tcp(" + c.Addresses()[i] + ")/"
}

// Narration returns the latest events, oldest first.
func (c *Cluster) Narration() []group.Line {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.engine.Narration)
}

// Unserved reports whether any simulated client fails or waits, or has no node to turn to.
func (c *Cluster) Unserved() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	nodes := c.engine.Nodes
	return slices.ContainsFunc(nodes, (*group.Node).Unserved) || !slices.ContainsFunc(nodes, (*group.Node).Serving)
}

// Now returns the elapsed simulated time.
func (c *Cluster) Now() time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.engine.Now
}

// Close stops everything and returns when no goroutine is left.
func (c *Cluster) Close() error {
	c.shut()
	c.group.Wait()
	return nil
}

func (c *Cluster) shut() {
	c.stop.Do(func() {
		close(c.done)
		c.mu.Lock()
		defer c.mu.Unlock()
		c.closed = true
		for _, h := range c.hosts {
			h.close(false)
			if h.claim != nil {
				_ = h.claim.Close()
			}
		}
		for conn := range c.sockets {
			_ = conn.Close()
		}
	})
}
