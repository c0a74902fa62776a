package cli

import (
	"context"
	"net"
	"time"

	"github.com/spf13/cobra"

	"github.com/galeratop/galeratop/collector/verify"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/config"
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
	a.addCompletions(root)
	a.suggestCommands(root, &f, net.DefaultResolver.LookupHost)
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
	s := a.session(t, hostsOf(t), readsAll)
	if err := s.start(ctx, wait); err != nil {
		return err
	}
	defer s.stop()
	return a.console(ctx, s.Collector, liveSetup(s))
}

// liveSetup configures the console of a real cluster.
func liveSetup(s *session) consoleSetup {
	t, now := s.target, time.Now()
	checkpoints := func(s *model.Snapshot) *verify.Store { return verify.StoreOf(clusterName(t, s), nil) }
	setup := s.consoleSetup(t.ExplainDriver(), checkpoints)
	setup.past, setup.notice = recordedSnapshots(t, now.Add(-backfillSpan), now)
	setup.commands, setup.history = customCommands(t), t.History
	return setup
}
