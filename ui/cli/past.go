package cli

import (
	"cmp"
	"context"
	"iter"
	"time"

	"github.com/galeratop/galeratop/collector/record"
	"github.com/galeratop/galeratop/collector/report"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/changes"
	"github.com/galeratop/galeratop/model/longterm"
	"github.com/galeratop/galeratop/model/privacy"
	"github.com/galeratop/galeratop/ui/config"
)

// How much of a recording the console loads, and how old its end may be: the recorder buffers the last minute.
const (
	backfillSpan    = 30 * time.Minute
	maxRecordingLag = 5 * time.Minute
)

// recordedSnapshots returns the snapshots of the configured recording between from and now, or a notice if it is
// unreadable or stale.
func recordedSnapshots(t *config.Target, from, now time.Time) (past func(context.Context) iter.Seq[*model.Snapshot], notice string) {
	if t.Recording == "" {
		return nil, ""
	}
	r, err := record.Open(t.Recording)
	if err != nil {
		return nil, model.Printable("the recording cannot be read: "+err.Error(), 300)
	}
	if _, last := r.Span(); now.Sub(last) > maxRecordingLag {
		r.Close()
		return nil, model.Printable(t.Recording+" ends at "+last.Local().Format(time.DateTime)+": is galeratop record still running?", 300)
	}
	return func(ctx context.Context) iter.Seq[*model.Snapshot] {
		return func(yield func(*model.Snapshot) bool) {
			defer r.Close()
			for s := range r.Between(from, now, func(error) {}) { // a damaged part shows as a gap
				if ctx.Err() != nil || !yield(s) {
					return
				}
			}
		}
	}, ""
}

// historyOf returns the configured sources of a cluster's past, or nil if there is none.
func historyOf(t *config.Target) longterm.Source {
	var all longterm.Sources
	if t.Recording != "" {
		all = append(all, record.History(t.Recording))
	}
	if t.History != nil {
		all = append(all, t.History)
	}
	if all == nil {
		return nil
	}
	return all
}

// recordedDays returns what Headroom needs of the history. Without a summary, that is as much of the recording as a
// console loads: a day would take minutes to read.
func recordedDays(
	ctx context.Context, std *streams, t *config.Target, until time.Time,
) (minutes, days []longterm.Interval) {
	if t.Recording == "" {
		return nil, nil
	}
	history := record.History(t.Recording)
	q := longterm.Query{From: until.Add(-backfillSpan), To: until, Step: time.Minute}
	var daysErr error
	if history.HasSummary() {
		q.From = until.Add(-longterm.Day)
		first := until.Add(-longterm.Kept - longterm.Day).Truncate(longterm.Day)
		days, daysErr = history.Read(ctx, longterm.Query{From: first, To: until, Step: longterm.Day})
	}
	minutes, err := history.Read(ctx, q)
	if err = cmp.Or(err, daysErr); err != nil && ctx.Err() == nil {
		std.warn(model.Printable("the recording cannot be read: "+err.Error(), 300))
	}
	return minutes, days
}

// addPeriod adds what the history has since a time, and a gap for whatever it lacks.
func addPeriod(ctx context.Context, t *config.Target, r *report.Report, now *model.Snapshot, since time.Time) {
	missing := func(why string) {
		gap := report.Gap{What: "the time since " + since.Local().Format(time.DateTime), Checks: []string{"incidents"}}
		gap.Why = model.Printable(why, 300)
		r.Checked.Gaps = append(r.Checked.Gaps, gap)
	}
	if t.Recording == "" {
		missing(longterm.HowToGet)
		return
	}
	var source longterm.Source = record.History(t.Recording)
	var damage error
	if !record.History(t.Recording).HasSummary() { // Each question would read the snapshots again.
		var all longterm.List
		all, damage = source.Read(ctx, longterm.Query{From: since.Add(-longterm.Week), To: r.At, Step: time.Minute})
		source = all
	}
	period, err := report.PeriodOf(ctx, source, changes.Span{From: since, To: r.At})
	switch err = cmp.Or(damage, err); {
	case err != nil:
		missing("not all of the history was read: " + err.Error())
	case period == nil:
		missing("nothing of it was recorded")
	case period.From.Sub(since) > maxRecordingLag || r.At.Sub(period.To) > maxRecordingLag:
		missing("the history covers only " + period.From.Local().Format(time.DateTime) + " to " +
			period.To.Local().Format(time.DateTime))
	}
	if period == nil {
		return
	}
	names := privacy.NewRedactor()
	names.Learn(now)
	period.Rename(names.Original) // The packaged recorder stores pseudonyms.
	if t.Privacy {
		period.Redact(names)
	}
	r.AddPeriod(period)
}
