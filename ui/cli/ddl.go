package cli

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/ddlimpact"
	"github.com/galeratop/galeratop/internal/bounded"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/ddl/script"
	"github.com/galeratop/galeratop/ui/config"
)

const ddlHelp = `ddl says what a schema change would do to the cluster as it is now: the algorithm, for how long all writes would stand
still, the disk space, what is in the way, what is dangerous, and the best way to make it. Judging changes nothing.

Later statements are judged on the schema that the earlier ones leave. The account needs PROCESS, and SELECT on the
tables.

Harmless means that each statement, and the session that it runs in, is known to be harmless. What depends on privileges is
judged for --account, or else for an account with all privileges on the file's databases and no others.

Exit code: 0 harmless, 1 stops writes for longer than --max-stall or has something in its way, 2 dangerous, 3 unknown.`

type ddlOptions struct {
	flags                  config.Flags
	execute                []string
	file, database, format string
	account                string
	maxStall               time.Duration
	target                 []string // the arguments that name the cluster
}

var ddlCodes = map[ddlimpact.Verdict]int{ddlimpact.Harmless: exitOK, ddlimpact.Stalls: 1, ddlimpact.Dangerous: 2, ddlimpact.Unknown: exitUnknown}

// ddlCommand is the part of ddl that only judges.
func ddlCommand(std *streams, res *resolver, sessions sessionBuilder, o *ddlOptions) *cobra.Command {
	c := &cobra.Command{
		Use:   "ddl [flags] [HOST[:PORT]... | CLUSTER]",
		Short: "Check a schema change, or add an index node by node",
		Long:  ddlHelp,
		Example: "galeratop ddl -e 'ALTER TABLE shop.orders ADD INDEX (customer_id)' shop-prod\n" +
			"galeratop ddl -D shop --file migration.sql --format md shop-prod",
		Args: cobra.ArbitraryArgs,
	}
	c.RunE = res.clusterCommand(&o.flags, func(ctx context.Context) error {
		o.target = targetArguments(c.Flags())
		report, err := judgeDDL(ctx, std, res, sessions, o)
		if err == nil {
			err = printDDL(std, report, o.format)
		}
		switch {
		case err != nil:
			return &exitError{exitUnknown, err}
		case report.Verdict != ddlimpact.Harmless:
			return &exitError{ddlCodes[report.Verdict], errSilent}
		}
		return nil
	})
	c.SetFlagErrorFunc(unknownOnFlagError)
	connectFlags(c.Flags(), &o.flags)
	c.Flags().StringArrayVarP(&o.execute, "execute", "e", nil, "the statements to judge")
	c.Flags().Func("file", "judge the statements of this `file`; - is standard input", func(path string) error {
		if o.file != "" {
			return errors.New("give one file, or pipe several into --file -")
		}
		o.file = path
		return nil
	})
	c.Flags().StringVarP(&o.database, "database", "D", "", "the database of tables that are named without one")
	c.Flags().Func("account", "who will run the statements: `USER@HOST`, or CURRENT_USER for your own", func(name string) error {
		if name == "" { // a variable of the pipeline is not set
			return errors.New("give USER@HOST, or leave the flag out")
		}
		o.account = name
		return nil
	})
	c.Flags().DurationVar(&o.maxStall, "max-stall", time.Second, "for how long one statement may stop writes")
	formatFlag(c, &o.format, "text", "text", "json", "md")
	privacyFlag(c.Flags(), &o.flags)
	return c
}

// targetArguments repeats how the cluster was named, without what may hold a password.
func targetArguments(fs *pflag.FlagSet) []string {
	var args []string
	fs.Visit(func(f *pflag.Flag) {
		if _, connects := f.Annotations[connectionKey]; connects && f.Name != "password" {
			args = append(args, "--"+f.Name+"="+f.Value.String())
		}
	})
	args = append(args, fs.Args()...)
	if slices.ContainsFunc(args, func(arg string) bool { return strings.ContainsAny(arg, "@?;") }) {
		return []string{"CLUSTER"}
	}
	if fs.Changed("password") {
		args = append(args, "-p")
	}
	return args
}

func judgeDDL(
	ctx context.Context, std *streams, res *resolver, sessions sessionBuilder, o *ddlOptions,
) (*ddlimpact.Report, error) {
	if o.maxStall <= 0 {
		return nil, errors.New("--max-stall must be more than 0")
	}
	statements, err := readStatements(std, o)
	if err != nil {
		return nil, err
	}
	t, err := res.target(ctx, o.flags)
	if err != nil {
		return nil, err
	}
	col := sessions.session(t, HostsOf(t), readsLogs).Collector
	s, stop, err := Start(ctx, col, t, true)
	if err != nil {
		return nil, err
	}
	defer stop()
	col.SetInterval(config.MinRefresh) // discovery counts snapshots
	s = col.Discover(ctx, s)
	col.SetInterval(t.Refresh)
	return ddlimpact.Judge(ctx, statements, ddlimpact.Options{
		Snapshot: s, Schema: o.database, Account: o.account, MaxStall: o.maxStall, Target: o.target, Private: t.Privacy,
		Open: func(ctx context.Context, n *model.Node) (*db.Session, error) {
			return db.Dial(ctx, t.Driver, n.Address, n.Sample.Server.SparePort)
		},
	})
}

func readStatements(std *streams, o *ddlOptions) ([]script.Statement, error) {
	in := std.in
	switch {
	case (len(o.execute) == 0) == (o.file == ""):
		return nil, errors.New("give either -e STATEMENT or --file FILE; --file - reads standard input")
	case o.file == "":
		in = strings.NewReader(strings.Join(o.execute, "\n;"))
	case o.file != "-":
		file, err := bounded.Open(o.file)
		if err != nil {
			return nil, err
		}
		defer func() { _ = file.Close() }()
		in = file
	}
	statements, err := script.Read(in)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", cmp.Or(o.file, "-e"), err)
	}
	return statements, nil
}

func printDDL(std *streams, report *ddlimpact.Report, format string) error {
	write := (*ddlimpact.Report).Text
	switch format {
	case "json":
		return json.NewEncoder(std.out).Encode(report)
	case "md":
		write = (*ddlimpact.Report).Markdown
	}
	_, err := io.WriteString(std.out, write(report))
	return err
}
