package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"time"

	"github.com/spf13/cobra"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector"
	"github.com/galeratop/galeratop/collector/record"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/bundle"
	"github.com/galeratop/galeratop/ui/config"
)

const bundleHelp = `bundle writes one archive for the post-mortem: a timeline in Markdown, a recording, the findings and settings, the
error logs of hosts that can be read, and what was done from this machine.

The recording is a file of galeratop record, if you name one here or in the configuration; otherwise galeratop watches
the cluster for some seconds.
Literals in statements are masked, and users and clients get pseudonyms, unless you pass --plain.`

type bundleOptions struct {
	output, recording string
	since, until      timeFlag
	plain             bool
}

func newBundleCommand(std *streams, res *resolver, sessions sessionBuilder) *cobra.Command {
	var f config.Flags
	var o bundleOptions
	c := &cobra.Command{
		Use:   "bundle [flags] [HOST[:PORT]... | CLUSTER]",
		Short: "Pack a timeline, logs and settings for the post-mortem",
		Long:  bundleHelp,
		Example: "galeratop bundle shop-prod\n" +
			"galeratop bundle --recording shop.gtr --since 03:10 --until 04:00 shop-prod",
		Args: cobra.ArbitraryArgs,
	}
	c.RunE = res.clusterCommand(&f, func(ctx context.Context) error {
		return runBundle(ctx, std, res, sessions, f, o)
	})
	connectFlags(c.Flags(), &f)
	c.Flags().StringVarP(&o.output, "output", "o", "", "the new file (default: galeratop-CLUSTER-TIME.tar.gz)")
	c.Flags().StringVar(&o.recording, "recording", "", "a file of galeratop record, which may still be growing")
	_ = o.since.Set("1h")
	c.Flags().Var(&o.since, "since", sinceHelp)
	c.Flags().Var(&o.until, "until", "with a recording: end at this time (default: its end)")
	releasedAs(c.Flags(), "since", "from")
	releasedAs(c.Flags(), "until", "to")
	c.Flags().BoolVar(&o.plain, "plain", false, "do not mask literals, users and clients")
	return c
}

func runBundle(
	ctx context.Context, std *streams, res *resolver, sessions sessionBuilder, f config.Flags, o bundleOptions,
) error {
	if o.until.text != "" && o.recording == "" && len(f.Args) == 1 {
		o.recording = config.Recording(res.env, f.ConfigFile, f.Args[0])
	}
	if o.until.text != "" && o.recording == "" {
		return usage("--until or --to needs --recording: without one the bundle ends now")
	}
	t, err := res.target(ctx, f)
	if err != nil {
		return err
	}
	audit, err := sessions.state().auditPath()
	if err != nil {
		return err
	}
	hosts := HostsOf(t)
	s := bundle.Source{Cluster: t.Cluster, Hosts: &hosts, Audit: &actions.Audit{Path: audit, ReadOnly: true}, Plain: o.plain}
	var end func()
	var skipped []error
	defer collectRarely()()
	if o.recording != "" {
		end, err = bundleFromRecording(&o, &s, func(err error) {
			skipped = append(skipped, fmt.Errorf("%s: %w", o.recording, err))
		})
	} else {
		end, err = bundleFromCluster(ctx, std, sessions, t, &o, &s)
	}
	if err != nil {
		return err
	}
	defer end()
	path := cmp.Or(o.output, bundle.Name(cmp.Or(s.Cluster, "cluster"), time.Now()))
	made, err := bundle.Write(ctx, path, s)
	if errors.Is(err, bundle.ErrEmpty) && len(skipped) > 0 {
		return skipped[len(skipped)-1]
	}
	for _, why := range skipped {
		std.warn(model.Printable(why.Error(), 500))
	}
	if err != nil {
		return err
	}
	layout := time.TimeOnly
	if made.To.Sub(made.From) >= 24*time.Hour {
		layout = time.DateTime
	}
	_, err = fmt.Fprintf(std.out, "%s: %s to %s, %s\n", made.Path, made.From.Local().Format(time.DateTime),
		made.To.Local().Format(layout), humanize.Count(made.Snapshots, "snapshot"))
	for _, what := range made.Missing {
		std.warn("missing: " + model.Printable(what, 500))
	}
	return err
}

// bundleFromRecording fills s from the file given with --recording.
func bundleFromRecording(o *bundleOptions, s *bundle.Source, skipped func(error)) (end func(), err error) {
	r, err := record.Open(o.recording)
	if err != nil {
		return nil, err
	}
	last := endOf(r, &o.since, &o.until)
	to := o.until.In(time.Local, last)
	s.Since = o.since.In(time.Local, cmp.Or(to, last))
	if r.Damage != nil {
		skipped(r.Damage)
	}
	s.Past, s.Growing = r.Between(s.Since, to, skipped), r.Growing() && (to.IsZero() || to.After(r.End()))
	return r.Close, nil
}

// watchFor is how long a cluster is watched for a bundle without a recording.
const watchFor = 10 * time.Second

// bundleFromCluster fills s from the configured recording, if any, followed by a few seconds of live snapshots.
func bundleFromCluster(
	ctx context.Context, std *streams, sessions sessionBuilder, t *config.Target, o *bundleOptions, s *bundle.Source,
) (end func(), err error) {
	now := time.Now()
	from := o.since.In(time.Local, now)
	col := sessions.session(t, HostsOf(t), readsAll).Collector
	col.Demand(model.SubjectVariables | model.SubjectSettings | model.SubjectProcesses | model.SubjectTransactions | model.SubjectLocks | model.SubjectReplication)
	first, stop, err := Start(ctx, col, t, true)
	if err != nil {
		return nil, err
	}
	s.Cluster, s.Since = clusterName(t, first), from
	past, notice := recordedSnapshots(t, from, recordedUntil(t.Recording, now))
	if notice != "" {
		std.warn(notice)
	}
	s.Past = func(yield func(*model.Snapshot) bool) {
		if past != nil {
			for snap := range past(ctx) {
				if !yield(snap) {
					return
				}
			}
		}
		sampleUntilSettled(ctx, std, col.Snapshots(), first)(yield)
	}
	return stop, nil
}

// recordedUntil returns now, unless a recording has later times, from before the clock was set back.
func recordedUntil(path string, now time.Time) time.Time {
	if path == "" {
		return now
	}
	r, err := record.Open(path)
	if err != nil {
		return now
	}
	defer r.Close()
	if _, latest := r.Span(); latest.After(now) {
		return latest
	}
	return now
}

// sampleUntilSettled yields snapshots for watchFor, and longer while findings are still unconfirmed.
func sampleUntilSettled(
	ctx context.Context, std *streams, feed <-chan *model.Snapshot, first *model.Snapshot,
) iter.Seq[*model.Snapshot] {
	return func(yield func(*model.Snapshot) bool) {
		line := std.progress()
		defer line.clear()
		look, event := new(collector.Settling), uint64(0)
		for s := first; s != nil; {
			settled := look.Done(s) || s.At.Sub(first.At) > collector.SettleLimit
			now, last := bundle.WithEventsAfter(s, event)
			if event = last; !yield(now) || settled && s.At.Sub(first.At) >= watchFor {
				return
			}
			line.show(fmt.Sprintf("watching for %v", watchFor))
			select {
			case s = <-feed:
			case <-ctx.Done():
				return
			}
		}
	}
}
