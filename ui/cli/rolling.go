package cli

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/rolling"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/ui/cli/walkthrough"
	"github.com/galeratop/galeratop/ui/config"
)

const rollingHelp = `rolling restarts the servers of a cluster one at a time, the one that takes the writes last. Each is drained, stopped and
started through its service, with the configured upgrade command in between if --upgrade is given. A server is restarted
only if all others are Synced with nothing left to apply, and would keep quorum without it. It is taken out at the configured
load balancers first, and returned when it has caught up.

All nodes are checked before the first is touched. It starts once you type the cluster's name. q or Ctrl-C says what is
left and offers to undo it; a second Ctrl-C leaves at once. Run the same command again to continue, even on another
machine: the hosts keep the progress. --abort ends a rolling restart in progress.

--dry-run prints the order, the first step and the commands for the load balancers, and changes nothing.

--wait-stoppable NODE is for plays and scripts that stop a node themselves. It waits until the same checks let that node
be stopped, changes nothing, and needs no terminal. It is no lock: two callers at once may both get a yes.

Exit codes: 0 all nodes were restarted, --dry-run found nothing against it, or the node may be stopped now; 1 left or
aborted before the end; 7 refused, --dry-run found that a recovery is needed first, or --timeout has passed; 2 and 3 as
elsewhere.`

var errNothingToAbort = usage("there is no rolling restart to abort")

// RollingOptions has the flags of rolling.
type RollingOptions struct {
	dry, abort, upgrade bool
	Drain, Settle       time.Duration
	stoppable           string // the node to wait for
	timeout             time.Duration
}

// validate rejects flags that would be ignored. An empty node, as from an unset variable, must not start a restart.
func (o *RollingOptions) validate(given func(flag string) bool) error {
	waits := given("wait-stoppable")
	switch {
	case !waits && given("timeout"):
		return usage("--timeout needs --wait-stoppable")
	case !waits:
		return nil
	case o.stoppable == "":
		return usage("--wait-stoppable needs the name of a node")
	case o.timeout <= 0:
		return usage("--timeout must be more than 0")
	case slices.ContainsFunc([]string{"dry-run", "abort", "drain"}, given):
		return usage("--wait-stoppable only waits: it does not go with --dry-run, --abort or --drain")
	}
	return nil
}

func newRollingCommand(std *streams, res *resolver, sessions sessionBuilder) *cobra.Command {
	var f config.Flags
	var o RollingOptions
	c := &cobra.Command{
		Use:     "rolling [flags] [HOST[:PORT]... | CLUSTER]",
		Short:   "Restart or upgrade the servers one at a time",
		Long:    rollingHelp,
		Example: "galeratop rolling --dry-run shop-prod\ngaleratop rolling --upgrade shop-prod",
		Args:    cobra.ArbitraryArgs,
	}
	c.RunE = res.clusterCommand(&f, func(ctx context.Context) error {
		if err := o.validate(c.Flags().Changed); err != nil {
			return err
		}
		return runRolling(ctx, std, res, sessions, f, o)
	})
	connectFlags(c.Flags(), &f)
	c.Flags().BoolVar(&o.dry, "dry-run", false, "print the order and the first step, and change nothing")
	c.Flags().BoolVar(&o.abort, "abort", false, "end a rolling restart in progress, and offer to undo what is left")
	c.Flags().BoolVar(&o.upgrade, "upgrade", false, "run the configured upgrade command while a server is stopped")
	c.Flags().DurationVar(&o.Drain, "drain", rolling.DefaultDrain,
		"how long clients get to leave a drained node; 0 skips draining")
	c.Flags().DurationVar(&o.Settle, "settle", rolling.DefaultSettle,
		"how long to wait after a node has rejoined before the next one")
	c.Flags().StringVar(&o.stoppable, "wait-stoppable", "", "only wait until this `node` may be stopped")
	c.Flags().DurationVar(&o.timeout, "timeout", defaultStopTimeout, "how long --wait-stoppable waits")
	privacyFlag(c.Flags(), &f)
	return c
}

func runRolling(
	ctx context.Context, std *streams, res *resolver, sessions sessionBuilder, f config.Flags, o RollingOptions,
) error {
	asks := !o.dry && o.stoppable == ""
	if asks && !std.onTerminal() {
		return usage("rolling asks for the cluster's name and needs a terminal; --dry-run prints the first step without one")
	}
	t, audit, err := procedureTarget(ctx, res, sessions.state(), f)
	if err != nil {
		return err
	}
	return rollTarget(ctx, std, sessions, t, HostsOf(t), o, audit)
}

// rollTarget guides the operator through a rolling restart.
func rollTarget(
	ctx context.Context, std *streams, sessions sessionBuilder, t *config.Target, hosts inventory.Hosts,
	o RollingOptions, audit *actions.Audit,
) error {
	if o.stoppable != "" {
		return awaitStoppable(ctx, std, sessions, t, hosts, o, audit)
	}
	if o.dry {
		audit = &actions.Audit{Path: audit.Path, ReadOnly: true}
	}
	w, lasting, stop, err := startWalkthrough(ctx, std, sessions, t, hosts, audit, false, withLinks|rolling.Demand)
	if err != nil {
		return err
	}
	defer stop()
	guide := &rolling.Assistant{Runner: w.Runner, Hosts: &hosts, Audit: audit, Session: w.Runner.Options.Session}
	guide.Request(rolling.Order{Upgrade: o.upgrade, Drain: o.Drain, Settle: o.Settle})
	w.Guide = guide
	m, err := w.AwaitOrder(ctx)
	if err != nil {
		return err
	}
	switch open, err := guide.Unfinished(); {
	case err != nil:
		return err
	case open == nil && o.abort && m.Code != actions.CodeBusy:
		return errNothingToAbort
	}
	if o.dry {
		m.Will = append(m.Will, guide.BalancerCommands(m.Turns)...)
		w.Show(m)
		if m.Kind == steps.Refused || m.Recover {
			return withRefusedCode(walkthrough.ErrRefused)
		}
		return nil
	}
	if o.abort && m.Kind != steps.Done {
		if err := guide.Answer(m, rolling.Abort); err != nil {
			return fmt.Errorf("not aborted: %w (%s)", err, m.Title)
		}
	}
	safe.Go(w.ReadInput)
	return withRefusedCode(w.Run(ctx, lasting))
}
