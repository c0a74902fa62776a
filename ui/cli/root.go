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

// newRootCommand returns the command that runs the live console, and is the parent of all other commands.
func newRootCommand(std *streams, res *resolver, sessions sessionBuilder) *cobra.Command {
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
	root.RunE = res.clusterCommand(&f, func(ctx context.Context) error {
		return runLive(ctx, std, res, sessions, f, wait)
	})
	// -h is --host, as in the mysql client, so help uses -?.
	root.PersistentFlags().BoolP("help", "?", false, "show this help")
	connectFlags(root.Flags(), &f)
	screenFlags(root.Flags(), &f)
	root.Flags().BoolVar(&wait, "wait", false, "start the console even if no server answers yet")
	root.AddCommand(newDemoCommand(std, res.env, sessions), newReplayCommand(std, res), newFleetCommand(std, res))
	root.AddCommand(newConfigCommand(std, res.env), newAcceptCommand(std, res.env), newForgetCommand(std, res.env))
	root.AddCommand(newManCommand(std))
	for _, newCommand := range []func(*streams, *resolver, sessionBuilder) *cobra.Command{
		newCheckCommand, newRecordCommand, newBundleCommand, newReportCommand, newEqualCommand, newVerifyCommand,
		newPreflightCommand, newRecoverCommand, newRollingCommand, newDoctorCommand, newLogsCommand, newServeCommand,
		newDDLCommand, newExplainCommand, newTopCommand, newWritesCommand, newSalvageCommand,
	} {
		root.AddCommand(newCommand(std, res, sessions))
	}
	addHelp(root)
	addCompletions(res.env, root)
	suggestCommands(res.env, root, &f, net.DefaultResolver.LookupHost)
	return root
}

func runLive(
	ctx context.Context, std *streams, res *resolver, sessions sessionBuilder, f config.Flags, wait bool,
) error {
	if err := std.needTerminal(); err != nil {
		return err
	}
	t, err := res.target(ctx, f)
	if err != nil {
		return err
	}
	s := sessions.session(t, HostsOf(t), readsAll)
	if err := s.start(ctx, wait); err != nil {
		return err
	}
	defer s.stop()
	return runConsole(ctx, std, s.Collector, liveSetup(s))
}

// liveSetup configures the console of a real cluster.
func liveSetup(s *session) consoleSetup {
	t, now := s.target, time.Now()
	checkpoints := func(s *model.Snapshot) *verify.Store { return verify.StoreOf(clusterName(t, s), nil) }
	setup := s.consoleSetup(t.ExplainDriver(), checkpoints)
	setup.past, setup.notice = recordedSnapshots(t, now.Add(-backfillSpan), now)
	setup.commands, setup.history = customCommands(t), historyOf(t)
	return setup
}
