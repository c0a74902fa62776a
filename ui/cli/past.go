package cli

import (
	"cmp"
	"context"
	"iter"
	"time"

	"github.com/galeratop/galeratop/collector/record"
	"github.com/galeratop/galeratop/collector/report"
	"github.com/galeratop/galeratop/model"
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

// addIncidents adds the incidents recorded since the earlier report, and a gap for whatever the recording does not
// cover.
func addIncidents(ctx context.Context, t *config.Target, r *report.Report) {
	missing := func(why string) {
		r.Checked.Gaps = append(r.Checked.Gaps, report.Gap{What: "incidents since the earlier report", Why: model.Printable(why, 300), Checks: []string{"incidents"}})
	}
	if t.Recording == "" {
		missing("no recording is configured")
		return
	}
	file, err := record.Open(t.Recording)
	if err != nil {
		missing(err.Error())
		return
	}
	defer file.Close()
	if from, to := file.Span(); from.After(r.Since.At) || r.At.Sub(to) > maxRecordingLag {
		missing("the recording covers only " + from.Local().Format(time.DateTime) + " to " + to.Local().Format(time.DateTime))
	}
	shown, damage := redactorFor(t), file.Damage
	for s := range file.WithEvents(ctx, r.Since.At, false, func(err error) { damage = err }) {
		for _, e := range shown(s).Events {
			r.Since.AddIncident(e)
		}
	}
	if err := cmp.Or(ctx.Err(), damage); err != nil {
		missing("not all of the recording was read: " + err.Error())
	}
}
