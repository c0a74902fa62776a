package operator

import (
	"context"
	"errors"
	"net/netip"
	"path/filepath"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/recovery"
	"github.com/galeratop/galeratop/collector"
	"github.com/galeratop/galeratop/collector/balancer"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/collector/roster"
	"github.com/galeratop/galeratop/collector/source"
	"github.com/galeratop/galeratop/collector/source/checks"
	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/model"
)

// Console is a running galeratop.
type Console struct {
	*recovery.Assistant
	Audit   *actions.Audit
	Demand  func(model.Subject) // sets what the collector polls
	site    *Site
	updated chan struct{} // signals a new snapshot
	stop    func()
}

// Site describes how to reach a cluster, like a configuration file.
type Site struct {
	Addresses []string          // host:port of all nodes
	Names     map[string]string // node names by address
	Driver    func(address string) (*mysql.Config, error)
	Resolve   func(ctx context.Context, network, host string) ([]netip.Addr, error) // nil: the system's resolver
	Hosts     inventory.Hosts
	Balancers []balancer.Client
	State     string // state directory
	// Log replaces Hosts.Log, if it is set.
	Log func(context.Context, *model.Node) (*splitbrain.Log, error)
}

// startTimeout bounds the wait for the first snapshot.
const startTimeout = 10 * time.Second

// Open starts the program as `galeratop recover` does.
func Open(ctx context.Context, s *Site) (*Console, error) {
	book := splitbrain.New(filepath.Join(s.State, "apart.json"))
	readLog := s.Log
	if readLog == nil {
		readLog = s.Hosts.Log
	}
	col := collector.New(collector.Options{
		Cluster: "shop", Seeds: s.Addresses, Expected: s.Addresses, Interval: time.Second, Driver: s.Driver, Resolve: s.Resolve,
		Roster: roster.File{Path: filepath.Join(s.State, "members.json")}, Apart: book,
		Log: readLog, Balancers: s.Balancers,
		Sources: append((&checks.Site{Hosts: s.Hosts, Driver: s.Driver}).Work(), source.Transfers(s.Hosts.Size)),
	})
	col.Demand(model.SubjectMembers | model.SubjectVariables)
	ctx, cancel := context.WithCancel(ctx)
	done := make(chan struct{})
	go func() { defer close(done); col.Run(ctx) }()
	c := &Console{Demand: col.Demand, site: s, updated: make(chan struct{}, 1), stop: func() { cancel(); <-done }}
	waiting, enough := context.WithTimeout(ctx, startTimeout)
	defer enough()
	first := col.Await(waiting)
	if first == nil {
		c.stop()
		return nil, errors.New("no snapshot of the cluster")
	}
	session := actions.Session{Cluster: "shop"}
	c.Audit = &actions.Audit{Path: filepath.Join(s.State, "audit.jsonl")}
	runner := actions.NewRunner(actions.Options{
		Driver: s.Driver, Session: session, Hosts: s.Hosts, Balancers: s.Balancers, Audit: c.Audit, Apart: book,
	})
	runner.Observe(first)
	c.Assistant = &recovery.Assistant{Runner: runner, Hosts: &s.Hosts, Session: session}
	go c.follow(col)
	return c, nil
}

func (c *Console) follow(col *collector.Collector) {
	for s := range col.Snapshots() {
		c.Runner.Observe(s)
		select {
		case c.updated <- struct{}{}:
		default:
		}
	}
}

// next waits for a newer snapshot.
func (c *Console) next(ctx context.Context) {
	select {
	case <-c.updated:
	case <-ctx.Done():
	}
}

// name returns a node's name, even if the node has never responded.
func (c *Console) name(id string) string {
	if n := c.Runner.Latest().Node(id); n != nil {
		return c.site.Names[n.Address]
	}
	return ""
}
