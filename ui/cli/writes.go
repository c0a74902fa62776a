package cli

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/galeratop/galeratop/actions/salvage"
	"github.com/galeratop/galeratop/collector/writeset"
	"github.com/galeratop/galeratop/collector/writeset/sides"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/ui/config"
)

const writesHelp = `writes lists transactions, rows and bytes by node, table and statement. It shows no values.

It reads the write-sets in galera.cache, so it needs neither a binary log nor performance_schema. Name a cluster with
host access, or copies of galera.cache, its page files, binary logs or a whole data directory.

With --rows-of, it prints SQL that loads the rows of one transaction, before and after, into a schema of their own.
--to-seqno adds those of the transactions up to that one. Rows that a foreign key changed by cascade are not
among them.`

type writesOptions struct {
	since, until timeFlag
	zone         zoneFlag
	seqnos       writeset.Range
	node         string
	rowsOf       int64
	chosen       sides.Latest // by rowsOf
	asJSON       bool
}

func newWritesCommand(std *streams, res *resolver, sessions sessionBuilder) *cobra.Command {
	var f config.Flags
	o := writesOptions{zone: zoneFlag{time.Local}, chosen: sides.Latest{Limit: sides.Limit()}}
	c := &cobra.Command{
		Use:     "writes [flags] CLUSTER | FILE...",
		Short:   "Show who wrote what, from the gcache",
		Long:    writesHelp,
		Example: "galeratop writes --since 10m --ssh db1\ngaleratop writes --from-seqno 1200 galera.cache",
		Args:    cobra.ArbitraryArgs,
	}
	c.RunE = res.clusterCommand(&f, func(ctx context.Context) error {
		return runWrites(ctx, std, res, sessions, f, &o)
	})
	periodFlags(c.Flags(), &o.since, &o.until, &o.zone)
	c.Flags().Int64Var(&o.seqnos.First, "from-seqno", 0, "start at this seqno")
	c.Flags().Int64Var(&o.seqnos.Last, "to-seqno", 0, "end at this seqno")
	c.Flags().StringVar(&o.node, "node", "", "the `name` of the node to read")
	c.Flags().Int64Var(&o.rowsOf, "rows-of", 0, "print SQL that loads the rows of this `seqno` into a schema of their own")
	jsonFlags(c, &o.asJSON)
	for _, other := range []string{"since", "until", "json"} {
		c.MarkFlagsMutuallyExclusive("rows-of", other)
	}
	privacyFlag(c.Flags(), &f)
	connectFlags(c.Flags(), &f)
	return c
}

func runWrites(
	ctx context.Context, std *streams, res *resolver, sessions sessionBuilder, f config.Flags, o *writesOptions,
) (err error) {
	switch last := o.seqnos.Last; {
	case o.rowsOf < 0:
		return usage("--rows-of %d: give a seqno, as writes lists them", o.rowsOf)
	case o.rowsOf > 0 && o.seqnos.First != 0:
		return usage("--from-seqno: with --rows-of, write a range as --rows-of FIRST --to-seqno LAST")
	case last != 0 && last < o.rowsOf:
		return usage("--to-seqno %d: it is below --rows-of", last)
	case last != 0 && last < max(o.seqnos.First, 0):
		return usage("--to-seqno %d: it is below --from-seqno", last)
	}
	var sum *writeset.Summary
	if namesFiles(res.env, &f) {
		sum, err = writesOfFiles(ctx, &f, o)
	} else {
		sum, err = writesOfCluster(ctx, res, sessions, &f, o)
	}
	if err != nil {
		return err
	}
	if o.rowsOf > 0 {
		return printRows(ctx, std, res, sessions, &f, o, sum)
	}
	sum.Finish(res.private())
	if o.asJSON {
		return std.printJSON(sum)
	}
	_, err = io.WriteString(std.out, sum.Text(o.zone.Location, std.columns()))
	return err
}

func printRows(
	ctx context.Context, std *streams, res *resolver, sessions sessionBuilder, f *config.Flags, o *writesOptions,
	sum *writeset.Summary,
) error {
	chosen, dropped := o.chosen.Result()
	switch {
	case dropped != nil:
		return usage("these transactions have %s, and the limit is %s; take them in parts: --rows-of %d --to-seqno %d, "+
			"and --rows-of %d --to-seqno %d", humanize.Bytes(o.chosen.Size), humanize.Bytes(o.chosen.Limit),
			o.rowsOf, dropped.Seqno, dropped.Seqno+1, o.seqnos.Last)
	case len(chosen) == 0 && o.isRange():
		return usage("no transaction has a seqno from %d to %d; these were read: %s", o.rowsOf, o.seqnos.Last, sum.Has)
	case len(chosen) == 0:
		return usage("--rows-of %d: no transaction with rows has that seqno; these were read: %s", o.rowsOf, sum.Has)
	case o.isRange() && len(sum.Lacks) > 0:
		std.warn("the write-sets " + sum.Lacks.String() + " could not be read, so their rows are missing")
	}
	if t := lists.Find(chosen, func(t *writeset.Transaction) bool { return t.Undecoded != "" }); t != nil {
		std.warn(fmt.Sprintf("some rows of seqno %d are missing: %s", t.Seqno, t.Undecoded))
	}
	saved := &salvage.Saved{Lost: &sides.Side{Transactions: chosen}, Kept: &sides.Side{}}
	if namesFiles(res.env, f) {
		f.Args = nil
	}
	if namesServers(f) {
		if err := defineTables(ctx, res, sessions, f, saved); err != nil {
			std.warn(err.Error())
		}
	}
	if res.private() {
		return usage("--rows-of: it prints values, which privacy mode hides")
	}
	if len(saved.Tables) == 0 {
		std.warn("the table is not known, so columns are numbered, ENUMs are positions, and large unsigned numbers " +
			"are negative; name a server with --host")
	}
	out, reading := bufio.NewWriter(std.out), salvage.NewReading(saved)
	if o.isRange() {
		reading.WriteUndecidedRows(out) // they may be a part of the lost ones
	} else {
		reading.WriteRows(out)
	}
	std.warn("this SQL loads into the schema " + saved.RowsSchema() + "; rows that a foreign key changed are not in it")
	return out.Flush()
}

func (o *writesOptions) isRange() bool { return o.seqnos.Last > o.rowsOf }

func (o *writesOptions) filter(end time.Time) (f sides.Filter, err error) {
	f.Seqnos = o.seqnos
	if o.rowsOf > 0 {
		f.Seqnos = writeset.Range{First: o.rowsOf, Last: max(o.rowsOf, o.seqnos.Last)}
		f.Each = func(t *writeset.Transaction) {
			// A range also lists its schema changes, as lost-rows.sql does.
			if len(t.Changes) > 0 || t.Undecoded != "" || o.isRange() {
				o.chosen.Add(t)
			}
		}
	}
	f.From, f.To, err = periodOf(&o.since, &o.until, o.zone.Location, end)
	return f, err
}

func writesOfFiles(ctx context.Context, f *config.Flags, o *writesOptions) (*writeset.Summary, error) {
	source, err := sides.Copies(f.Args...)
	if err != nil {
		return nil, usage("%w", err)
	}
	all := &writeset.Summary{}
	if o.since.Relative() || o.until.Relative() {
		all, _ = source.Summarise(ctx, sides.Filter{}) // the second pass reports errors
	}
	filter, err := o.filter(all.To)
	if err != nil {
		return nil, err
	}
	sum, err := source.Summarise(ctx, filter)
	if err != nil {
		return nil, usage("%w", err)
	}
	return sum, nil
}

func writesOfCluster(
	ctx context.Context, res *resolver, sessions sessionBuilder, f *config.Flags, o *writesOptions,
) (*writeset.Summary, error) {
	filter, err := o.filter(time.Now())
	if err != nil {
		return nil, err
	}
	t, err := res.target(ctx, *f)
	if err != nil {
		return nil, err
	}
	hosts, s, err := sessions.membersWithHosts(ctx, t, "gcache files")
	if err != nil {
		return nil, err
	}
	return sides.OfCluster(ctx, hosts, s, o.node, filter)
}
