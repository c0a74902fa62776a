package cli

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/record"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/privacy"
	"github.com/galeratop/galeratop/ui/config"
)

const recordHelp = `record watches a cluster until it is interrupted. With -o it writes a recording, which galeratop replay plays in the console.
After a crash, or on a full disk, at most the last minute is missing, and the same command continues the file.
Beside it, in FILE.summary, it keeps 90 days for H, Z, Headroom, top and report, in at most 300 MB.

A recording consists of zstd frames with one JSON snapshot per line: zstdcat FILE | jq reads it. Without -o the lines are
printed as they come.`

type recordOptions struct {
	period time.Duration
	output string
	maxMB  int
	maxAge time.Duration
	full   bool
}

func newRecordCommand(std *streams, res *resolver, sessions sessionBuilder) *cobra.Command {
	var f config.Flags
	var o recordOptions
	c := &cobra.Command{
		Use:     "record [flags] [HOST[:PORT]... | CLUSTER]",
		Short:   "Record the cluster to a file, or print it as JSON lines",
		Long:    recordHelp,
		Example: "galeratop record -o shop.gtr shop-prod\ngaleratop replay --since 14:30 shop.gtr",
		Args:    cobra.ArbitraryArgs,
	}
	c.RunE = res.clusterCommand(&f, func(ctx context.Context) error {
		if o.output != "" && c.Flags().Changed("format") {
			return usage("--format json prints lines and -o writes a recording: use only one of them")
		}
		return runRecord(ctx, std, res, sessions, f, o)
	})
	connectFlags(c.Flags(), &f)
	refreshFlag(c.Flags(), &f)
	c.Flags().DurationVar(&o.period, "for", 0, "stop after this time")
	c.Flags().StringVarP(&o.output, "output", "o", "", "write a recording to this file, or append to it")
	c.Flags().IntVar(&o.maxMB, "max-mb", 1000, "with -o: start a new file at this size (0: no limit), and keep the previous one as FILE.old")
	c.Flags().DurationVar(&o.maxAge, "max-age", 0, "with -o: also start a new file after this time, such as 24h")
	c.Flags().BoolVar(&o.full, "full", false, "also record all settings and the digests of performance_schema, which take much more room")
	formatFlag(c, new(string), "json", "json")
	c.Flag("format").Usage += ", one snapshot per line; not with -o"
	privacyFlag(c.Flags(), &f)
	return c
}

// redactorFor returns a function that redacts snapshots in privacy mode and otherwise passes them through.
func redactorFor(t *config.Target) func(*model.Snapshot) *model.Snapshot {
	if t.Privacy {
		return privacy.NewRedactor().Snapshot
	}
	return func(s *model.Snapshot) *model.Snapshot { return s }
}

func runRecord(
	ctx context.Context, std *streams, res *resolver, sessions sessionBuilder, f config.Flags, o recordOptions,
) (failed error) {
	if o.output != "" { // or else its output is the recording, of which nothing may be dropped
		std.spoolOutput()
	}
	t, err := res.target(ctx, f)
	if err != nil {
		return err
	}
	write := json.NewEncoder(std.out).Encode
	keep := func(s *model.Snapshot) error { return write(s) }
	if o.output != "" {
		file := &recording{path: o.output, maxBytes: int64(o.maxMB) << 20, maxAge: o.maxAge}
		if err := file.open(); err != nil {
			return err
		}
		defer func() { failed = cmp.Or(failed, file.Close()) }()
		keep = file.add
	}
	col, demand := sessions.watchingSession(std, t).Collector, model.Subject(0)
	shown, summarize := redactorFor(t), func(s *model.Snapshot) *model.Snapshot { return s }
	if o.output != "" {
		col.VaryTicks()
		var closeSummary func()
		summarize, closeSummary = keepSummary(ctx, std, t, &o)
		defer closeSummary()
		demand = model.SubjectHistory
	}
	if o.full {
		demand |= model.SubjectDigests | model.SubjectSettings
	}
	col.Demand(demand)
	_, stop, err := Start(ctx, col, t, true)
	if err != nil {
		return err
	}
	defer stop()
	var end <-chan time.Time
	if o.period > 0 {
		end = time.After(o.period)
	}
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-end:
			return nil
		case s := <-col.Snapshots():
			if s == nil {
				return nil
			}
			if err := keep(shown(summarize(s))); err != nil {
				return err
			}
		}
	}
}

// keepSummary returns a function that adds a snapshot to the summary, and returns what the recording gets of it.
func keepSummary(
	ctx context.Context, std *streams, t *config.Target, o *recordOptions,
) (add func(*model.Snapshot) *model.Snapshot, end func()) {
	warn := func(err error) { std.warn(model.Printable(err.Error(), 500)) }
	lean := withoutLongLists
	if o.full {
		lean = func(s *model.Snapshot) *model.Snapshot { return s }
	}
	keeper, err := record.Keep(ctx, o.output, t.Privacy, warn)
	if err != nil {
		warn(fmt.Errorf("no summary is kept: %w", err))
		return lean, func() {}
	}
	sizes := tableSizes{driver: t.Driver, warn: warn}
	return func(s *model.Snapshot) *model.Snapshot {
		keeper.Add(s)
		if read := sizes.poll(ctx, s); read != nil {
			keeper.SetTables(read)
		}
		return lean(s)
	}, keeper.Close
}

// withoutLongLists leaves out the digests, which only the summary needs. It likewise keeps all settings only where
// the origin of one matters to a finding.
func withoutLongLists(s *model.Snapshot) *model.Snapshot {
	out := *s
	out.Nodes = slices.Clone(s.Nodes)
	for i, n := range s.Nodes {
		if n.Sample == nil {
			continue
		}
		node, sample := *n, *n.Sample
		sample.Slow.Digests = nil
		if !db.Settings.Cadence.When(n.Sample) {
			sample.Slow.Settings = nil
		}
		node.Sample, out.Nodes[i] = &sample, &node
	}
	return &out
}

// recording is a file that is rotated by size or age.
type recording struct {
	path     string
	maxBytes int64         // 0 for no limit
	maxAge   time.Duration // 0 for no limit
	*record.Writer
}

func (r *recording) open() (err error) {
	r.Writer, err = record.Append(r.path)
	return err
}

func (r *recording) add(s *model.Snapshot) error {
	if err := r.Add(s); err != nil {
		return err
	}
	late := r.maxAge > 0 && s.At.Sub(r.Begun()) >= r.maxAge
	full := r.maxBytes > 0 && r.Size() >= r.maxBytes
	if !late && !full {
		return nil
	}
	return r.Rotate()
}
