package collector

import (
	"context"
	"crypto/x509"
	"net"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/collector/balancer"
	"github.com/galeratop/galeratop/collector/db/pool"
	"github.com/galeratop/galeratop/collector/handover"
	"github.com/galeratop/galeratop/collector/member"
	"github.com/galeratop/galeratop/collector/roster"
	"github.com/galeratop/galeratop/collector/source"
	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/collector/tunnel"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/access"
)

// Options configures a Collector.
type Options struct {
	Cluster  string   // configured name; empty: wsrep_cluster_name
	Seeds    []string // host:port, or the absolute path of a socket
	Expected []string // host:port of members that must exist
	Named    []string // host:port of other servers that the configuration names, and so trusts
	Interval time.Duration
	Roster   roster.File // members seen earlier; the zero value stores nothing
	// Driver returns the driver configuration for an address given by the user or a server: credentials, TLS, and where
	// to dial instead (tunnels, NAT).
	Driver func(address string) (*mysql.Config, error)
	// Tunnel is the way through a bastion that Driver takes; nil without one.
	Tunnel *tunnel.Tunnel
	// Resolve looks up a host name that a server mentions; nil uses the system's resolver.
	Resolve func(ctx context.Context, network, host string) ([]netip.Addr, error)
	// InFleet keeps the password from other clusters: sources of replication are not looked for, and a server that was
	// accepted for another cluster is not trusted.
	InFleet bool
	// OnMember is told the address of each listed member until that answers. It is optional, and must not block.
	OnMember func(address string)
	// Limits returns the rules to lower or silence, for each snapshot. It is optional, and must not wait.
	Limits func() model.Limits
	// Pods returns the cluster's pods at once. If it is set, they are the nodes, and no others are looked for.
	Pods func() model.Pods
	// Announced is set if the expected nodes are containers. It maps the addresses that they have now to those of their nodes.
	Announced func() map[string]string
	// Balancers are polled beside the nodes, and closed when Run returns.
	Balancers []balancer.Client
	// Apart records diverged data; nil uses an in-memory store.
	Apart *splitbrain.Store
	// Handover keeps what the diagnosis learns for the next process. It may be nil.
	Handover *handover.Store
	// Identify asks the host at a node's address who it is, and whom its files list. It is optional.
	Identify func(ctx context.Context, n *model.Node) (*member.Identity, error)
	// Log reads the error log on a node's host; nil without host access.
	Log func(ctx context.Context, n *model.Node) (*splitbrain.Log, error)
	// Presented returns the certificates on a node's group port, asked from its host; nil without host access.
	Presented func(ctx context.Context, n *model.Node, endpoint string) ([]*x509.Certificate, error)
	// Resources logs in to a node's host for its CPU, memory and disk; nil without host access, or if nobody looks at them.
	Resources func(ctx context.Context, n *model.Node) (HostReader, error)
	// Sources are read beside those that always run.
	Sources []source.Source
	// Manager returns who manages a node's server, or nil. If it is not set, only the servers' settings tell.
	Manager func(ctx context.Context, n *model.Node) *model.Manager
	// NextStart asks a node's host what its next start would do, after each call of Manager; nil without host access.
	NextStart func(ctx context.Context, n *model.Node) *model.NextStart
}

// Collector produces snapshots of one cluster. Create it with New and start it with Run.
type Collector struct {
	options  Options
	out      chan *model.Snapshot
	interval chan time.Duration
	accepted chan string // IDs of nodes that the user has accepted
	demand   atomic.Uint32
	latest   atomic.Pointer[model.Snapshot]
	settled  chan struct{}
	once     sync.Once
	varied   bool
	observer func(*model.Snapshot)
}

// New returns a collector that is idle until Run.
func New(options Options) *Collector {
	if options.Apart == nil {
		options.Apart = splitbrain.New("")
	}
	if options.Resolve == nil {
		options.Resolve = net.DefaultResolver.LookupNetIP
	}
	options.Driver = pooled(options.Driver)
	return &Collector{
		options:  options,
		out:      make(chan *model.Snapshot, 1),
		interval: make(chan time.Duration, 1),
		accepted: make(chan string, 8),
		settled:  make(chan struct{}),
	}
}

// pooled gives the connections of a driver an owner, if they have none.
func pooled(driver func(string) (*mysql.Config, error)) func(string) (*mysql.Config, error) {
	var pools pool.Set
	return func(address string) (*mysql.Config, error) {
		cfg, err := driver(address)
		if err != nil {
			return nil, err
		}
		cfg = cfg.Clone()
		pools.Attach(cfg, address)
		return cfg, nil
	}
}

// Snapshots delivers one snapshot per tick. A slow reader skips to the newest. The channel is closed when Run returns.
func (c *Collector) Snapshots() <-chan *model.Snapshot { return c.out }

// Limits returns the rules that are lowered or silenced, for checks beside the diagnosis.
func (c *Collector) Limits() model.Limits {
	if c.options.Limits == nil {
		return nil
	}
	return c.options.Limits()
}

// Demand sets the slow subjects that are on screen.
func (c *Collector) Demand(subjects model.Subject) { c.demand.Store(uint32(subjects)) }

// VaryTicks moves each tick by a random part of the interval, so that a job with the same period is not always missed.
// Call it before Run.
func (c *Collector) VaryTicks() { c.varied = true }

// Observe has every snapshot passed to see, on the goroutine of Run. Call it before Run.
func (c *Collector) Observe(see func(*model.Snapshot)) { c.observer = see }

// SetInterval changes the time between ticks.
func (c *Collector) SetInterval(d time.Duration) {
	select {
	case <-c.interval:
	default:
	}
	select {
	case c.interval <- d:
	default:
	}
}

// Await waits until every seed has answered or failed, and returns the newest
// snapshot; nil when the context ended before there was one.
func (c *Collector) Await(ctx context.Context) *model.Snapshot {
	select {
	case <-c.settled:
	case <-ctx.Done():
	}
	return c.latest.Load()
}

// Run collects until the context ends. When it returns, every connection is
// closed and every goroutine has ended, except one that a state file holds up.
func (c *Collector) Run(ctx context.Context) {
	ctx, cancel := context.WithCancel(access.SharingAnswers(ctx))
	a := newAssembler(ctx, c)
	safe.Go(func() { a.rosterWorker.run(ctx) })
	c.options.Handover.Load()
	a.run(ctx)
	cancel()
	c.options.Handover.Close(a.diagnosis, c.latest.Load())
	a.pollers.Wait()
	a.closeBalancers()
	_ = c.options.Apart.Flush(partingsFlushTimeout) // the store keeps the error for its owner
	a.rosterWorker.wait()
	close(c.out)
}

// publish sends a snapshot, replacing any unread one.
func (c *Collector) publish(s *model.Snapshot) {
	if c.observer != nil {
		c.observer(s)
	}
	c.latest.Store(s)
	select {
	case <-c.out:
	default:
	}
	c.out <- s
}
