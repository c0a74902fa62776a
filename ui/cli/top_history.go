package cli

import (
	"cmp"
	"context"
	"time"

	"github.com/galeratop/galeratop/collector/record"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/changes"
	"github.com/galeratop/galeratop/model/longterm"
	"github.com/galeratop/galeratop/ui/cli/top"
)

// rankHistory ranks from the summary of a recording, for data that ends at end. It returns nil if there is none, or if
// it lacks a period that is asked for.
func rankHistory(ctx context.Context, recording string, o *topOptions, end time.Time) (*top.Ranking, error) {
	history := record.History(recording)
	if recording == "" || !history.HasSummary() {
		return nil, nil //nolint:nilnil // another source may have it
	}
	period, turn, err := o.times(end)
	if err != nil {
		return nil, err
	}
	after := changes.Span{From: cmp.Or(turn, period.From, end.Add(-longterm.Kept)), To: cmp.Or(period.To, end)}
	var unread error
	rankSpan := func(s changes.Span) *top.Ranking {
		all, err := history.Read(ctx, longterm.WorkOf(s.From, s.To))
		unread = cmp.Or(unread, err)
		return top.OfHistory(all)
	}
	r := rankSpan(after)
	if !turn.IsZero() {
		before := changes.Span{From: cmp.Or(period.From, after.Previous().From), To: turn}
		earlier := rankSpan(before)
		if earlier.From.IsZero() {
			return nil, ctx.Err()
		}
		r.Compare(earlier)
		report, _ := changes.Between(ctx, history, before, after) // rankSpan has had its errors
		r.NameAccounts(report.Rows)
	}
	if r.From.IsZero() || ctx.Err() != nil {
		return nil, ctx.Err()
	}
	if unread != nil {
		r.Notes = append(r.Notes, model.Printable("Not all was read: "+unread.Error(), 400))
	}
	return r, nil
}
