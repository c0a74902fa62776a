package cli

import (
	"cmp"
	"context"
	"net"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/apart"
	"github.com/galeratop/galeratop/collector"
	"github.com/galeratop/galeratop/collector/inspect"
	"github.com/galeratop/galeratop/config"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/verify"
	"github.com/spf13/cobra"
)

// root runs the live console and is the parent of all other commands.
func (a *app) root() *cobra.Command {
	var f config.Flags
	var wait bool
	root := &cobra.Command{
		Use:   "galeratop [flags] [HOST[:PORT]... | CLUSTER]",
		Short: "The live console for Galera Cluster",
		Long: "galeratop shows a whole Galera cluster live: name one node, or a cluster of its config.toml.\n" +
			"It reads the option files of the mysql client.\n\n" +
			"Cluster down? Run: galeratop help emergency",
		Example: "galeratop --ssh db1\n" +
			"galeratop -u monitor -p db1.shop",
		Args:          cobra.ArbitraryArgs,
		Version:       ownVersion(),
		SilenceUsage:  true,
		SilenceErrors: true,
	}
	root.RunE = a.clusterCommand(&f, func(ctx context.Context) error {
		return a.live(ctx, f, wait)
	})
	// -h is --host, as in the mysql client, so help uses -?.
	root.PersistentFlags().BoolP("help", "?", false, "show this help")
	connectFlags(root.Flags(), &f)
	screenFlags(root.Flags(), &f)
	root.Flags().BoolVar(&wait, "wait", false, "start the console even if no server answers yet")
	root.AddCommand(a.demo(), a.check(), a.record(), a.replay(), a.bundle(), a.reportCommand(), a.accept(), a.forget(), a.equal(), a.verify(), a.preflight(), a.recover(), a.rolling(), a.config())
	root.AddCommand(a.doctor(), a.logs(), a.serve(), a.man(), a.ddl(), a.explain(), a.fleet())
	root.AddCommand(a.top(), a.writes(), a.salvage())
	addHelp(root)
	addCompletions(root)
	suggestCommands(root, &f, net.DefaultResolver.LookupHost)
	return root
}

func (a *app) live(ctx context.Context, f config.Flags, wait bool) error {
	if err := a.needTerminal(); err != nil {
		return err
	}
	t, err := a.target(ctx, f)
	if err != nil {
		return err
	}
	hosts := hostsOf(t)
	c := a.watcher(t, hosts)
	polling, started := pastSignals(ctx)
	first, stop, err := start(polling, c, t, wait)
	started()
	if err != nil {
		return err
	}
	defer stop()
	setup := a.liveSetup(t, hosts, c, first)
	defer closeBalancers(setup.balancers)
	return a.console(ctx, c, setup)
}

// liveSetup configures the console of a real cluster. The caller closes its balancers.
func (a *app) liveSetup(t *config.Target, hosts actions.Hosts, c *collector.Collector, first *model.Snapshot) consoleSetup {
	now := time.Now()
	past, notice := recordedSnapshots(t, now.Add(-backfillSpan), now)
	inspector := inspect.NewInspector(t.Driver)
	inspector.ExplainDriver = t.ExplainDriver()
	store := cmp.Or(a.apart, apart.Default())
	checkpoints := func(s *model.Snapshot) *verify.Store { return verify.StoreOf(clusterName(t, s), nil) }
	return consoleSetup{
		cluster: clusterName(t, first), interval: t.Refresh, theme: t.Theme, noColor: t.NoColor, ascii: t.ASCII, bell: t.Bell,
		readOnly: t.ReadOnly, privacy: t.Privacy, production: t.Production, inspector: inspector, driver: t.Driver,
		hosts: hosts, balancers: balancersOf(t), apart: store,
		health: healthChecks(t.Driver, &hosts, t.Privacy, c, store, checkpoints), commands: customCommands(t),
		past: past, notice: notice, history: t.History,
	}
}
