package cli

import (
	"context"
	"os"

	"github.com/spf13/cobra"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis"
	"github.com/galeratop/galeratop/model/privacy"
	"github.com/galeratop/galeratop/ui/config"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/fleet"
	"github.com/galeratop/galeratop/ui/tty"
)

const fleetHelp = `fleet lists the clusters of config.toml, the worst first. Enter opens a cluster's console, Esc leads back, and
":cluster NAME" switches to another. A cluster that asks for a password does so when you open it.`

func newFleetCommand(std *streams, res *resolver) *cobra.Command {
	var f config.Flags
	c := &cobra.Command{
		Use:     "fleet [flags] [CLUSTER...]",
		Short:   "Watch all configured clusters, and open their consoles",
		Long:    fleetHelp,
		Example: "galeratop fleet\ngaleratop fleet shop-prod shop-staging",
		Args:    cobra.ArbitraryArgs,
	}
	c.RunE = res.clusterCommand(&f, func(ctx context.Context) error {
		if !std.onTerminal() {
			return usage("fleet needs a terminal; without one use galeratop check --all")
		}
		all, err := fleetOf(ctx, res, c.Flags(), f)
		if err != nil {
			return err
		}
		clusters := make([]*fleet.Cluster, len(all.names))
		for i, name := range all.names {
			connect := func(ctx context.Context, prompt bool) (*fleet.Source, error) { return all.connect(ctx, name, prompt) }
			clusters[i] = &fleet.Cluster{Name: name, Connect: connect}
		}
		look, _ := res.settings() // the rows say what is wrong with the file
		return showFleet(ctx, std, clusters, look, "")
	})
	c.Flags().StringVar(&f.ConfigFile, "config", "", "configuration file (default: see galeratop config path)")
	c.Flags().BoolVar(&f.NoDefaults, "no-defaults", false, "read no option files")
	screenFlags(c.Flags(), &f)
	return c
}

func showFleet(ctx context.Context, std *streams, clusters []*fleet.Cluster, look *config.Target, demo string) error {
	if err := std.needTerminal(); err != nil {
		return err
	}
	return fleet.Run(ctx, clusters, console.Options{
		Input: std.in, Output: std.out, Theme: look.Theme, NoColor: look.NoColor, Bell: look.Bell, Demo: demo,
		ASCII: look.ASCII || (std.out == os.Stdout && tty.OnlyASCII(ctx)),
	})
}

func (c *fleetConfig) connect(ctx context.Context, name string, prompt bool) (*fleet.Source, error) {
	own, t, err := c.open(ctx, name, prompt)
	if err != nil {
		return nil, err
	}
	s := own.sessions.session(t, HostsOf(t), readsAll)
	if err := s.start(ctx, true); err != nil {
		own.Close()
		return nil, err
	}
	return &fleet.Source{
		Feed: s.Collector, Refresh: t.Refresh, Judge: listed(t, s.state.acks()),
		Stop: func() { s.stop(); own.Close() },
		Console: func(ctx context.Context, v *fleet.Visit) error {
			setup := liveSetup(s)
			setup.fleet, setup.visit = c.names, v
			return runConsole(ctx, own.std, v.Feed, setup)
		},
	}, nil
}

// listed returns how a cluster's snapshots become its row. acks may be nil.
func listed(t *config.Target, acks *actions.Acks) func(*model.Snapshot, bool) fleet.Row {
	redactor := privacy.NewRedactor()
	return func(s *model.Snapshot, private bool) fleet.Row {
		s = diagnosis.Acknowledged(s, acks.Of(s))
		if private || t.Privacy {
			s = redactor.Snapshot(s)
		}
		shown := *s
		shown.Pending = false // as in the console, a suspicion does not count until it is confirmed
		return rowOf(&shown, t)
	}
}

func rowOf(s *model.Snapshot, t *config.Target) fleet.Row {
	v := verdictOf(s, t)
	r := fleet.Row{Name: t.Cluster, Status: fleet.Status(v.code), Text: v.withCaveat(s), Snapshot: s, Production: t.Production}
	r.Members, r.Synced = countMembers(s)
	return r
}
