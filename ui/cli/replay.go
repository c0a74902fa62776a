package cli

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"os"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/galeratop/galeratop/collector/record"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/config"
)

const replayHelp = `replay plays a recording of galeratop record in the console. All panes show what they showed then.
- and + change the speed, @ goes to any time in it, and everything that was played can be rewound with [ and ].`

func newReplayCommand(std *streams, res *resolver) *cobra.Command {
	var f config.Flags
	var since timeFlag
	var loop bool
	c := &cobra.Command{
		Use:     "replay [flags] FILE | CLUSTER",
		Short:   "Play a recording in the console",
		Long:    replayHelp,
		Example: "galeratop replay --since 14:30 shop.gtr",
		Args:    cobra.ExactArgs(1),
	}
	c.RunE = res.clusterCommand(&f, func(ctx context.Context) error {
		return runReplay(ctx, std, res, f, &since, loop)
	})
	screenFlags(c.Flags(), &f)
	c.Flags().Var(&since, "since", sinceHelp)
	releasedAs(c.Flags(), "since", "from")
	c.Flags().BoolVar(&loop, "loop", false, "start over at the end")
	return c
}

// recordingFile returns the recording of a cluster, if that is what a name stands for. A file of that name comes first.
func recordingFile(env config.Env, f config.Flags, name string) string {
	if _, err := os.Stat(name); err == nil {
		return name
	}
	return cmp.Or(config.Recording(env, f.ConfigFile, name), name)
}

// endOf returns the moment from which the flags count back in a recording. After the clock was set back, 10m still
// reaches back from what was recorded last, while 14:30 may be a later time of that day.
func endOf(r *record.Reader, flags ...*timeFlag) time.Time {
	_, latest := r.Span()
	if slices.ContainsFunc(flags, (*timeFlag).IsTimeOfDay) && latest.Sub(r.End()) < 24*time.Hour {
		return latest
	}
	return r.End()
}

func runReplay(ctx context.Context, std *streams, res *resolver, f config.Flags, since *timeFlag, loop bool) error {
	if err := std.needTerminal(); err != nil {
		return err
	}
	path := recordingFile(res.env, f, f.Args[0])
	r, err := record.Open(path)
	if err != nil {
		return err
	}
	defer r.Close()
	first, last := r.Span()
	start := since.In(time.Local, endOf(r, since))
	if start.After(last) {
		return usage("--since %s: the recording ends at %s", since, last.Local().Format(time.DateTime))
	}
	notice := fmt.Sprintf("recorded from %s to %s", first.Local().Format(time.DateTime), last.Local().Format(time.DateTime))
	if r.Damage != nil {
		notice += "; " + r.Damage.Error()
	}
	t, err := res.settings()
	if err != nil {
		return err
	}
	p := record.Play(r, start)
	p.Loop = loop
	if f.Refresh > 0 {
		p.SetInterval(f.Refresh)
	}
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	safe.Go(func() { p.Run(ctx) })
	before := func(context.Context) iter.Seq[*model.Snapshot] { return p.Before(backfillSpan) }
	return runConsole(ctx, std, p, consoleSetup{
		state: openState(res.env), history: record.History(path),
		interval: t.Refresh, theme: t.Theme, noColor: t.NoColor, ascii: t.ASCII, bell: t.Bell, readOnly: true, privacy: t.Privacy, past: before, notice: model.Printable(notice, 200),
	})
}
