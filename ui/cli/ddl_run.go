package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/alter"
	"github.com/galeratop/galeratop/actions/rolling"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/collector/ddlimpact"
	"github.com/galeratop/galeratop/collector/inspect"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/ui/cli/walkthrough"
	"github.com/galeratop/galeratop/ui/config"
)

const ddlRunHelp = `

--run makes one change, after you type the cluster's name. A non-unique index is added or dropped node by node: each is
drained, changed on its own, and returned when it has caught up. If writers cannot be moved, a plain ALTER is proposed,
with the time for which they wait. Any other ALTER, CREATE or RENAME of a table runs as it is, if it is
harmless; --max-stall says which stall you accept. Anything else is refused.
galeratop doctor --details prints the grants for it. Exit code with --run, --resume and --undo: 0 done, 1 failed or
left before the end, 2 wrong use, 3 unknown flag or no server, 7 refused.`

// AlterOptions has the flags of ddl that change a cluster.
type AlterOptions struct {
	run, resume, Undo bool
	Drain             time.Duration
	Statement         string // for run
	Judging           ddlimpact.Options
}

func newDDLCommand(std *streams, res *resolver, sessions sessionBuilder) *cobra.Command {
	var d ddlOptions
	var o AlterOptions
	c := ddlCommand(std, res, sessions, &d)
	c.Long += ddlRunHelp
	judge, change := c.RunE, res.clusterCommand(&d.flags, func(ctx context.Context) error {
		o.Judging = ddlimpact.Options{Schema: d.database, MaxStall: d.maxStall, Target: targetArguments(c.Flags())}
		return runDDL(ctx, std, res, sessions, &d, o)
	})
	c.RunE = func(c *cobra.Command, args []string) error {
		if o.run || o.resume || o.Undo {
			return change(c, args)
		}
		return judge(c, args)
	}
	c.Flags().BoolVar(&o.run, "run", false, "make the change, if it is one index or harmless")
	c.Flags().BoolVar(&o.resume, "resume", false, "finish an index change that was left half done")
	c.Flags().BoolVar(&o.Undo, "undo", false, "take back an index change that was left half done")
	c.Flags().DurationVar(&o.Drain, "drain", rolling.DefaultDrain,
		"with --run: how long clients get to leave a drained node")
	c.MarkFlagsMutuallyExclusive("run", "resume", "undo")
	c.MarkFlagsMutuallyExclusive("run", "account") // it runs with your own
	return c
}

func runDDL(
	ctx context.Context, std *streams, res *resolver, sessions sessionBuilder, d *ddlOptions, o AlterOptions,
) error {
	switch {
	case !std.onTerminal() || d.file == "-" || d.format != "text":
		return usage("a change asks for the cluster's name: it needs a terminal, and takes neither --file - nor --format")
	case o.run:
		all, err := readStatements(std, d)
		if err != nil {
			return usage("%v", err)
		}
		if len(all) != 1 || all[0].Err != nil {
			return usage("--run takes one whole statement; name its database with -D")
		}
		o.Statement = all[0].Text
	case len(d.execute) > 0 || d.file != "":
		return usage("--resume and --undo take no statement: they are about the change that is unfinished")
	}
	t, audit, err := procedureTarget(ctx, res, sessions.state(), d.flags)
	if err != nil {
		return err
	}
	return alterTarget(ctx, std, sessions, t, o, audit)
}

// alterTarget guides the operator through a schema change. Without a statement, that is the unfinished one.
func alterTarget(
	ctx context.Context, std *streams, sessions sessionBuilder, t *config.Target, o AlterOptions, audit *actions.Audit,
) error {
	hosts := HostsOf(t)
	o.Judging.Private = t.Privacy
	w, lasting, stop, err := startWalkthrough(ctx, std, sessions, t, hosts, audit, true, alter.Demand)
	if err != nil {
		return err
	}
	defer stop()
	session := w.Runner.Options.Session
	h, err := audit.History(session.Cluster)
	if err != nil {
		return err
	}
	safe.Go(w.ReadInput)
	_, order := alter.Unfinished(h)
	switch {
	case o.Statement != "":
		change := alter.IndexOf(ctx, w.Runner, o.Statement, o.Judging.Schema, order)
		if change == nil || alter.NeedsAllNodes(ctx, w.Runner, change) {
			return withRefusedCode(runAsItIs(ctx, w, o))
		}
		order = &alter.Order{IndexChange: *change}
	case order == nil:
		return usage("this user has no unfinished index change of %s on this machine; use --run with its statement", session.Cluster)
	case o.Undo:
		order = order.Undo()
	}
	inspector := inspect.NewInspector(t.Driver)
	inspector.ExplainDriver = t.ExplainDriver()
	order.Adviser = inspector
	guide := &rolling.Assistant{Runner: w.Runner, Hosts: &hosts, Audit: audit, Session: session}
	guide.Request(rolling.Order{Drain: o.Drain, Index: order})
	w.Guide = guide
	return withRefusedCode(w.Run(ctx, lasting))
}

// runAsItIs runs a harmless change, and only advises on any other.
func runAsItIs(ctx context.Context, w *walkthrough.Walkthrough, o AlterOptions) error {
	j, err := alter.Judge(ctx, w.Runner, o.Statement, o.Judging)
	if err != nil {
		return err
	}
	if !j.Runnable() {
		w.Print(j.Report.Text() + "\nRefused: --run makes only a harmless change of a table, or of one plain index.")
		return walkthrough.ErrRefused
	}
	p := j.Plan(w.Runner.Latest(), w.Runner.Options.Session)
	if why := p.Refusal(); why != "" {
		w.Print("Refused: " + w.Mask(why))
		return walkthrough.ErrRefused
	}
	w.Show(&steps.Move{Name: "Schema change", Kind: steps.Act, Title: p.Title, Plan: p})
	if ok, err := w.Confirm(ctx, p.Word); !ok {
		return cmp.Or(err, errors.New("nothing was changed"))
	}
	result := w.Runner.Start(ctx, p).Result()
	if result.Stage != actions.Done {
		return fmt.Errorf("%s: %s", result.Stage, w.Mask(result.Text))
	}
	w.Print("DONE: " + result.Text)
	return nil
}
