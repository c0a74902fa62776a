package cli

import (
	"context"
	"path"
	"strings"

	"github.com/spf13/cobra"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/recovery"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/ui/cli/walkthrough"
	"github.com/galeratop/galeratop/ui/config"
)

// Exit codes of recover, besides the common ones.
const (
	exitAct     = 4 // --dry-run: a step needs confirmation
	exitAsk     = 5 // --dry-run: an answer or a recovered position is needed first
	exitWatch   = 6 // --dry-run: something is in progress or must be done by hand
	exitRefused = 7 // nothing can be done from here, and the reason was printed
)

var recoverCodes = map[steps.Kind]int{
	steps.Done: exitOK, steps.Act: exitAct, steps.Ask: exitAsk, steps.Watch: exitWatch, steps.Refused: exitRefused,
}

const recoverHelp = `recover finds out what is wrong with a cluster and guides you through the repair, one confirmed step at a time: after a
full crash, a lost quorum or a split brain, and when single nodes have to rejoin. The next step always follows from the
current state of the cluster, so you can leave and resume at any time.

Each step is shown with its exact commands and what is lost; d shows the rest. It runs once you type its confirmation.
Nothing can be confirmed in advance: there is no flag for that.

--dry-run inspects the cluster, prints the next step and exits. Exit codes: 0 nothing left to do, 4 a step needs
confirmation, 5 a question is open, 6 something is in progress or to be done by hand, 7 refused; 1 to 3 as elsewhere.
Without it: 0 the cluster is complete, 1 left before that, 7 refused.`

func newRecoverCommand(std *streams, res *resolver, sessions sessionBuilder) *cobra.Command {
	var f config.Flags
	var o RecoverOptions
	c := &cobra.Command{
		Use:     "recover [flags] [HOST[:PORT]... | CLUSTER]",
		Short:   "Recover from a crash, a lost quorum or a split brain",
		Long:    recoverHelp,
		Example: "galeratop recover --ssh db1\ngaleratop recover --dry-run shop-prod",
		Args:    cobra.ArbitraryArgs,
	}
	c.RunE = res.clusterCommand(&f, func(ctx context.Context) error {
		return runRecover(ctx, std, res, sessions, f, o)
	})
	connectFlags(c.Flags(), &f)
	c.Flags().BoolVar(&o.Dry, "dry-run", false, "print the next step and exit")
	c.Flags().BoolVar(&o.details, "details", false, "show all evidence and each line of progress at every step")
	jsonFlags(c, &o.JSON)
	c.Flag("format").Usage += "; json only with --dry-run"
	c.Flags().StringSliceVar(&o.keep, "keep", nil,
		"keep the data of these nodes, as after a restore or a comparison, and rebuild all others by SST")
	c.Flags().StringVar(&o.copyDir, "copy-dir", "",
		"`directory` on the hosts for the copy that is kept before an SST (default: beside the data directory)")
	c.Flags().BoolVar(&f.ReadOnly, "read-only", false, "change nothing")
	privacyFlag(c.Flags(), &f)
	return c
}

// RecoverOptions has the flags of recover.
type RecoverOptions struct {
	Dry, JSON, details bool
	keep               []string
	copyDir            string
}

func runRecover(
	ctx context.Context, std *streams, res *resolver, sessions sessionBuilder, f config.Flags, o RecoverOptions,
) error {
	switch {
	case o.JSON && !o.Dry:
		return usage("--format json or --json requires --dry-run")
	case o.copyDir != "" && !path.IsAbs(o.copyDir):
		return usage("--copy-dir needs an absolute path on the nodes' hosts")
	case !o.Dry && !std.onTerminal():
		return usage("recover asks before every step and needs a terminal; --dry-run prints the next step without one")
	}
	t, audit, err := procedureTarget(ctx, res, sessions.state(), f)
	if err != nil {
		return err
	}
	t.Refresh = procedureRefresh / 2 // each step waits for a sample
	return recoverTarget(ctx, std, sessions, t, HostsOf(t), o, audit)
}

// recoverTarget guides the operator through the recovery of a cluster, which may be completely down.
func recoverTarget(
	ctx context.Context, std *streams, sessions sessionBuilder, t *config.Target, hosts inventory.Hosts,
	o RecoverOptions, audit *actions.Audit,
) error {
	hosts.CopyDir = strings.TrimRight(o.copyDir, "/")
	supposes := o.Dry && o.keep != nil
	if supposes {
		sessions.apart = sessions.state().partings.Scratch()
	}
	w, lasting, stop, err := startWalkthrough(ctx, std, sessions, t, hosts, audit, o.Dry || o.keep != nil, 0)
	if err != nil {
		return err
	}
	defer stop()
	w.Guide = &recovery.Assistant{Runner: w.Runner, Hosts: &hosts, Session: w.Runner.Options.Session}
	if supposes {
		if err := supposeKeep(sessions.apart, w.Runner.Latest(), o.keep); err != nil {
			return err
		}
	}
	if o.Dry {
		return preview(std, w.Preview(ctx), o.JSON)
	}
	w.Brief = !o.details
	safe.Go(w.ReadInput)
	if o.keep != nil {
		if err := confirmKeep(ctx, w, o.keep); err != nil {
			return err
		}
	}
	return withRefusedCode(w.Run(ctx, lasting))
}

// preview prints a step and returns the exit code for its kind.
func preview(std *streams, m *steps.Move, asJSON bool) error {
	write := walkthrough.WriteText
	if asJSON {
		write = walkthrough.WriteJSON
	}
	if err := write(std.out, m); err != nil {
		return err
	}
	if code := recoverCodes[m.Kind]; code != exitOK {
		return &exitError{code, errSilent}
	}
	return nil
}
