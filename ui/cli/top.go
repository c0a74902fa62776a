package cli

import (
	"cmp"
	"context"
	"io"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/record"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/topsql"
	"github.com/galeratop/galeratop/ui/cli/top"
	"github.com/galeratop/galeratop/ui/config"
)

const topHelp = `top ranks statements by their total time, as the Top queries pane does.

It watches a cluster for 30 seconds, or reads a recording, or slow query logs: files, folders or standard input (-),
compressed or not. With --since, --until or --compare, it reads the summary that galeratop record keeps of a cluster.
Without one, or with --slow-log, it reads the slow logs: files through host access, or the table mysql.slow_log. It
never switches a log on.`

type topOptions struct {
	since, until, compare timeFlag
	zone                  zoneFlag
	format                string
	period                time.Duration
	limit                 uint
	slowLog               bool
}

func newTopCommand(std *streams, res *resolver, sessions sessionBuilder) *cobra.Command {
	var f config.Flags
	o := topOptions{zone: zoneFlag{time.Local}}
	c := &cobra.Command{
		Use:   "top [flags] [HOST... | CLUSTER | FILE...]",
		Short: "Rank statements by time: now, or in the past",
		Long:  topHelp,
		Example: "galeratop top --for 30s shop-prod\n" +
			"galeratop top --since 02:50 --until 03:10 --ssh db1\n" +
			"galeratop top --compare 14:30 slow.log slow.log.1.gz",
		Args: cobra.ArbitraryArgs,
	}
	c.RunE = res.clusterCommand(&f, func(ctx context.Context) error { return runTop(ctx, std, res, sessions, f, &o) })
	c.Flags().DurationVar(&o.period, "for", 0, "how long to watch a cluster (default 30s)")
	c.Flags().BoolVar(&o.slowLog, "slow-log", false, "read the slow logs of the nodes instead")
	periodFlags(c.Flags(), &o.since, &o.until, &o.zone)
	c.Flags().Var(&o.compare, "compare", "show what changed after this time")
	c.Flags().UintVar(&o.limit, "limit", 10, "how many statements to list; 0 for all")
	formatFlag(c, &o.format, "text", "text", "md", "json")
	privacyFlag(c.Flags(), &f)
	connectFlags(c.Flags(), &f)
	return c
}

func runTop(
	ctx context.Context, std *streams, res *resolver, sessions sessionBuilder, f config.Flags, o *topOptions,
) error {
	r, err := rank(ctx, std, res, sessions, &f, o)
	if err != nil {
		return err
	}
	r.Limit(o.limit)
	if res.private() {
		r.Redact()
	}
	switch o.format {
	case "json":
		return std.printJSON(r)
	case "md":
		_, err = io.WriteString(std.out, r.Markdown(o.zone.Location))
	default:
		_, err = io.WriteString(std.out, r.Text(o.zone.Location, std.columns()))
	}
	return err
}

// rank chooses the source.
func rank(
	ctx context.Context, std *streams, res *resolver, sessions sessionBuilder, f *config.Flags, o *topOptions,
) (*top.Ranking, error) {
	past := o.slowLog || cmp.Or(o.since.text, o.until.text, o.compare.text) != ""
	files := namesFiles(res.env, f)
	switch {
	case o.period != 0 && (past || files):
		return nil, usage("--for watches a cluster from now on; for the past, use --since and --until")
	case o.period != 0 && o.period < time.Second:
		return nil, usage("--for %s: use at least 1s", o.period)
	case files:
		return rankFiles(ctx, std, f.Args, o)
	}
	t, err := res.target(ctx, *f)
	if err != nil {
		return nil, err
	}
	if past {
		return rankPast(ctx, std, sessions, f, t, o)
	}
	return rankNow(ctx, std, sessions, t, cmp.Or(o.period, topsql.Window))
}

func rankNow(
	ctx context.Context, std *streams, sessions sessionBuilder, t *config.Target, period time.Duration,
) (*top.Ranking, error) {
	col := sessions.quietCollector(t)
	col.Demand(top.Demand)
	col.SetInterval(time.Second)
	_, stop, err := Start(ctx, col, t, false)
	if err != nil {
		return nil, err
	}
	defer stop()
	progress := std.newProgress()
	defer progress.clear()
	sum, ready := top.NewSnapshots(false), time.Now().Add(startTimeout)
	var end time.Time
	for s := range col.Snapshots() {
		if end.IsZero() {
			if s.At.Before(ready) && slices.ContainsFunc(s.Nodes, awaitsProfile) {
				continue
			}
			end = s.At.Add(period)
		}
		sum.Add(s)
		progress.show("Watching for " + humanize.Span(max(end.Sub(s.At), time.Second)) + " more; Ctrl-C ends early")
		if !s.At.Before(end) && (digestsReach(s, end) || s.At.Sub(end) > 2*db.Digests.Cadence.Visible) {
			break
		}
	}
	return sum.Ranking(), nil
}

func awaitsProfile(n *model.Node) bool {
	return n.Failure == nil && (n.Sample == nil || n.Sample.Slow.Profile == nil)
}

// digestsReach reports whether all counters have just been read, so that they cover the same time as the samples.
func digestsReach(s *model.Snapshot, end time.Time) bool {
	return !slices.ContainsFunc(s.Nodes, func(n *model.Node) bool {
		if !n.Up() || n.Sample.Slow.Digests == nil {
			return false
		}
		d := n.Sample.Slow.Digests
		return d.Error == "" && d.At.Before(end.Add(-3*time.Second/2))
	})
}

func rankRecording(ctx context.Context, path string, r *record.Reader, o *topOptions) (*top.Ranking, error) {
	first, last := r.Span()
	period, turn, err := o.times(endOf(r, &o.since, &o.until, &o.compare))
	if err != nil {
		return nil, err
	}
	if summed := betterInSummary(ctx, path, r, o); summed != nil {
		return summed, nil
	}
	before, after := top.NewSnapshots(true), top.NewSnapshots(true)
	after.Since(turn)
	if !period.To.IsZero() {
		period.To = period.To.Add(time.Millisecond)
	}
	r.SamplesOnly = true
	readAny, skipped := false, error(nil)
	for s := range r.Between(period.From, period.To, func(err error) { skipped = err }) {
		readAny = true
		switch {
		case ctx.Err() != nil:
			return nil, ctx.Err()
		case s.At.Before(turn):
			before.Add(s)
		default:
			after.Add(s)
		}
	}
	if !readAny && skipped != nil {
		return nil, usage("%s: %w", path, skipped)
	}
	result, err := o.result(before.Ranking(), after.Ranking(), top.Period{From: first, To: last})
	if damage := cmp.Or(skipped, r.Damage); err == nil && damage != nil {
		result.Notes = append(result.Notes, model.Printable(damage.Error(), 300))
	}
	return result, err
}

// times returns the period and the moment of comparison, for data that ends at end.
func (o *topOptions) times(end time.Time) (p top.Period, turn time.Time, err error) {
	p.From, p.To, err = periodOf(&o.since, &o.until, o.zone.Location, end)
	return p, o.compare.In(o.zone.Location, cmp.Or(p.To, end)), err
}

// result compares the two parts if that was asked for. all is the time that the data covers.
func (o *topOptions) result(before, after *top.Ranking, all top.Period) (*top.Ranking, error) {
	covered := all.Text(o.zone.Location)
	switch {
	case o.compare.text != "" && (before.From.IsZero() || after.From.IsZero()):
		return nil, usage("--compare %s: choose a time within the data%s", o.compare.text, covered)
	case o.compare.text != "":
		after.Compare(before)
	case after.From.IsZero() && covered != "":
		after.Notes = []string{"The data is" + covered + "."}
	}
	return after, nil
}
