package cli

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"github.com/galeratop/galeratop/collector/verify"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/config"
)

const verifyHelp = `verify compares the rows of all tables on all servers of a cluster, and on its replicas, while they are in use. It only
reads, and locks no rows, but a schema change waits for its running query.
It uses one core of each server, slows down when they show strain, and pauses while one of
them is behind. With --gentle it also yields to any load, and then takes up to 50 times as long.

The account needs SELECT on the tables. Ctrl-C ends it and prints what was compared so far. The same command continues from
there within a day, unless a node was restarted, left or joined meanwhile.

Exit code: 0 all rows are the same, 1 something could not be compared, 2 rows or definitions differ, 3 unknown.`

type verifyOptions struct {
	tables []string
	gentle bool
	fresh  bool
	json   bool
}

func newVerifyCommand(std *streams, res *resolver, sessions sessionBuilder) *cobra.Command {
	var f config.Flags
	var o verifyOptions
	c := &cobra.Command{
		Use:   "verify [flags] [HOST[:PORT]... | CLUSTER]",
		Short: "Compare the rows of all servers, under load and without locks",
		Long:  verifyHelp,
		Example: "galeratop verify shop-prod\n" +
			"galeratop verify --table shop.orders --table 'shop.item*' shop-prod\n" +
			"galeratop verify --table '!shop.log' --gentle --format json db1.shop",
		Args: cobra.ArbitraryArgs,
	}
	c.RunE = res.clusterCommand(&f, func(ctx context.Context) error {
		code, err := runVerify(ctx, std, res, sessions, f, o)
		switch {
		case err != nil:
			return &exitError{exitUnknown, err}
		case code != exitOK:
			return &exitError{code, errSilent}
		}
		return nil
	})
	c.SetFlagErrorFunc(unknownOnFlagError)
	connectFlags(c.Flags(), &f)
	c.Flags().StringArrayVar(&o.tables, "table", nil, "compare only these: SCHEMA or SCHEMA.TABLE, with * and ?; a leading ! excludes them")
	c.Flags().BoolVar(&o.gentle, "gentle", false, "yield to any load: work only 2% of the time while the servers are busy")
	c.Flags().BoolVar(&o.fresh, "fresh", false, "start over instead of resuming the last comparison")
	jsonFlags(c, &o.json)
	privacyFlag(c.Flags(), &f)
	return c
}

func runVerify(
	ctx context.Context, std *streams, res *resolver, sessions sessionBuilder, f config.Flags, o verifyOptions,
) (int, error) {
	t, err := res.target(ctx, f)
	if err != nil {
		return 0, err
	}
	result, s, err := compareRows(ctx, std, sessions, t, o)
	if err != nil {
		return 0, err
	}
	if o.json {
		err = json.NewEncoder(std.out).Encode(result)
	} else {
		name := cmp.Or(s.Cluster, t.Seeds[0])
		_, err = io.WriteString(std.out, verify.Text(name, statusNames[verifyCode(result)], result))
	}
	if err != nil || o.json || !std.onTerminal() || t.ReadOnly || !clearsSplitBrain(s, result) {
		return verifyCode(result), err
	}
	t.Refresh = procedureRefresh
	audit, err := sessions.state().auditOf(t)
	if err != nil {
		return 0, err
	}
	_, _ = fmt.Fprintln(std.out, "\nA split brain is on record for this cluster. "+
		"You can now confirm that it left no differences.")
	return verifyCode(result), equalTarget(ctx, std, sessions, t, audit)
}

// verifyCode maps a result to the exit codes of check.
func verifyCode(r *verify.Result) int {
	all := r.Whole() || r.Filtered && !r.Interrupted && !r.Hidden && r.Incomplete() == 0
	switch {
	case r.Differs():
		return exitCodeOf[model.LevelCritical]
	case r.Rows == 0 && !all, len(r.Tables) == 0:
		return exitUnknown
	case !all || slices.ContainsFunc(r.Servers, func(s verify.Server) bool { return s.Excluded != "" }):
		return exitCodeOf[model.LevelWarning]
	}
	return exitOK
}

// compareRows runs the comparison alongside a collector. It also returns the latest snapshot.
func compareRows(
	ctx context.Context, std *streams, sessions sessionBuilder, t *config.Target, o verifyOptions,
) (*verify.Result, *model.Snapshot, error) {
	hosts := HostsOf(t)
	col := sessions.session(t, hosts, readsLogs).Collector
	s, stop, err := Start(ctx, col, t, true)
	if err != nil {
		return nil, nil, err
	}
	defer stop()
	col.SetInterval(config.MinRefresh) // settling counts snapshots
	if hosts.Known() {
		col.Settle(ctx, s) // a split brain that only the error logs tell of must be on record before the comparison begins
	} else {
		col.Discover(ctx, s)
	}
	col.SetInterval(t.Refresh)
	progress := std.progress()
	kept := verify.StoreOf(clusterName(t, s), o.tables)
	var from *verify.Checkpoint
	if !o.fresh {
		from = kept.Last()
	}
	result, err := verify.Run(ctx, verify.Options{
		From: from, Save: kept.Save,
		Driver: t.Driver, Latest: func() *model.Snapshot { return col.Await(ctx) },
		Tables: o.tables, Fast: !o.gentle, Private: t.Privacy, Progress: func(now verify.Progress) { progress.show(now.Line()) },
	})
	progress.clear()
	if errors.Is(err, verify.ErrNoTables) {
		return nil, nil, err
	}
	if err != nil {
		std.warn(model.Printable(err.Error(), 500))
	}
	if kept.Err != nil {
		std.warn("the progress cannot be saved: " + kept.Err.Error())
	}
	s = col.Await(ctx)
	if err := result.Record(sessions.state().partings, s); err != nil {
		std.warn("check and recover will not know of this result: " + err.Error())
	}
	return result, s, nil
}

// clearsSplitBrain reports whether the comparison proves that no split brain on record left different data.
func clearsSplitBrain(s *model.Snapshot, r *verify.Result) bool {
	ids := divergedNodes(s)
	return len(ids) > 0 && r.Proves(ids)
}
