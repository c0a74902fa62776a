package cli

import (
	"context"
	"fmt"
	"io"
	"iter"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/galeratop/galeratop/collector"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/collector/verify"
	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/config"
)

type demoFlags struct {
	scenario, flavour string
	nodes, threads    int
	list, serve       bool
}

// newDemoCommand runs the console on an in-process simulated cluster.
func newDemoCommand(std *streams, env config.Env, sessions sessionBuilder) *cobra.Command {
	var f config.Flags
	d := demoFlags{scenario: "calm", flavour: "mariadb", nodes: 3}
	c := &cobra.Command{
		Use:   "demo",
		Short: "Show the console on a simulated cluster; nothing to install",
		Args:  cobra.NoArgs,
	}
	c.RunE = command(func(ctx context.Context, _ []string) error { return runDemo(ctx, std, env, sessions, d, f) })
	fs := c.Flags()
	fs.SortFlags = false
	fs.StringVar(&d.scenario, "scenario", d.scenario, "scenario to play; see --list")
	fs.BoolVar(&d.list, "list", false, "list the scenarios")
	fs.IntVar(&d.nodes, "nodes", d.nodes, "number of nodes, 1 to 100")
	fs.IntVar(&d.threads, "threads", 0, "client threads per node (default 40)")
	fs.StringVar(&d.flavour, "flavour", d.flavour, "mariadb or pxc")
	fs.BoolVar(&d.serve, "serve", false, "only serve the simulated cluster and print how to connect")
	screenFlags(fs, &f)
	return c
}

func runDemo(
	ctx context.Context, std *streams, env config.Env, sessions sessionBuilder, d demoFlags, f config.Flags,
) error {
	if d.list {
		return listScenarios(std)
	}
	if err := d.validate(); err != nil {
		return err
	}
	if !d.serve {
		if err := std.needTerminal(); err != nil {
			return err
		}
	}
	look, err := config.Resolve(ctx, displayFlagsOnly(f), env)
	if err != nil {
		return err
	}
	o := demo.Options{Nodes: d.nodes, Scenario: d.scenario, Flavour: model.Flavour(d.flavour), Threads: d.threads}
	if !d.serve { // other processes could not reach it
		o.Balancing = demo.OneBalancer()
	}
	if d.scenario == fleetScenario {
		return watchDemoFleet(ctx, std, sessions, o, look)
	}
	sim, err := demo.Start(context.WithoutCancel(ctx), o) // like a real cluster, it outlives a signal
	if err != nil {
		return err
	}
	defer func() { _ = sim.Close() }()
	if d.serve {
		return serveDemo(ctx, std, sim)
	}
	c, setup, stop, err := collectDemo(ctx, sessions, d.scenario, sim, look)
	if err != nil {
		return err
	}
	defer stop()
	return runConsole(ctx, std, c, *setup)
}

func scenarios() []demo.Scenario {
	return append(demo.Scenarios(), demo.Scenario{Name: fleetScenario, About: "four clusters in one list, three of them in trouble"})
}

// listScenarios prints every scenario, with its recovery exercise if it has one.
func listScenarios(std *streams) error {
	for _, s := range scenarios() {
		text := fmt.Sprintf("%-24s %s\n", s.Name, s.About)
		if s.Practise != "" {
			text += fmt.Sprintf("%-24s   practise: %s\n", "", s.Practise)
		}
		if _, err := io.WriteString(std.out, text); err != nil {
			return err
		}
	}
	return nil
}

// demoHosts returns the simulated hosts. They start no real process.
func demoHosts(sim *demo.Cluster) inventory.Hosts {
	way := transport.Transport{Prefix: []string{"ssh", "{host}"}, Through: sim.RunOnHost}
	return inventory.Hosts{Transport: way, Name: sim.HostOf, Traces: new(model.Traces)}
}

// displayFlagsOnly overrides the connection flags, so that no real cluster's settings are used.
func displayFlagsOnly(f config.Flags) config.Flags {
	f.NoDefaults, f.Host, f.Port = true, "127.0.0.1", config.DefaultPort
	return f
}

func (d *demoFlags) validate() error {
	names := make([]string, 0, 8)
	for _, s := range scenarios() {
		names = append(names, s.Name)
	}
	switch {
	case !slices.Contains(names, d.scenario):
		return usage("--scenario %s: use %s", d.scenario, strings.Join(names, ", "))
	case d.serve && d.scenario == fleetScenario:
		return usage("--serve serves one cluster: choose another scenario")
	case d.nodes < 1 || d.nodes > 100:
		return usage("--nodes %d: use 1 to 100", d.nodes)
	case d.threads < 0 || d.threads > 10000:
		return usage("--threads %d: use 1 to 10000", d.threads)
	case d.flavour != string(model.FlavourMariaDB) && d.flavour != string(model.FlavourPXC):
		return usage("--flavour %s: use mariadb or pxc", d.flavour)
	}
	return nil
}

func collectDemo(
	ctx context.Context, sessions sessionBuilder, scenario string, sim *demo.Cluster, look *config.Target,
) (c *collector.Collector, setup *consoleSetup, stop func(), err error) {
	o := collector.Options{
		Seeds: sim.Addresses()[:1], Interval: look.Refresh, Driver: sim.Driver, Resolve: demo.NoSuchHost,
		Apart: splitbrain.New(""), Balancers: sim.Balancers(), Cluster: look.Cluster,
	}
	if sim.InPods() {
		o.Pods = sim.Pods
	}
	s := sessions.newSession(look, demoHosts(sim), o, readsAll)
	s.balancers = sim.Balancers
	if err := s.start(ctx, true); err != nil {
		return nil, nil, nil, err
	}
	setup = new(s.consoleSetup(sim.ExplainDriver, func(*model.Snapshot) *verify.Store { return new(verify.Store) }))
	setup.demo, setup.history = scenario, sim.Past()
	setup.pastMetrics = func(ctx context.Context) iter.Seq[*model.Snapshot] { return sim.Before(ctx, look.Refresh) }
	return s.Collector, setup, s.stop, nil
}

func serveDemo(ctx context.Context, std *streams, sim *demo.Cluster) error {
	_, err := fmt.Fprintf(std.out, "MYSQL_PWD=%s galeratop -u %s %s\n", sim.Password(), sim.User(), sim.Addresses()[0])
	if err != nil {
		return err
	}
	const longest = 24 * time.Hour
	select {
	case <-ctx.Done():
	case <-time.After(longest):
	}
	return nil
}
