package cli

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/galeratop/galeratop/collector/record"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/changes"
	"github.com/galeratop/galeratop/model/longterm"
	"github.com/galeratop/galeratop/model/privacy"
	"github.com/galeratop/galeratop/ui/cli/top"
	"github.com/galeratop/galeratop/ui/config"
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
		r.Notes = append(r.Notes, report.Rises()...)
	}
	if r.From.IsZero() || ctx.Err() != nil {
		return nil, ctx.Err()
	}
	if unread != nil {
		r.Notes = append(r.Notes, model.Printable("Not all was read: "+unread.Error(), 400))
	}
	return r, nil
}

// nameAccounts replaces the pseudonyms that the packaged recorder stores, for the accounts that are connected now.
func nameAccounts(ctx context.Context, sessions sessionBuilder, t *config.Target, r *top.Ranking) {
	hasPseudonym := func(s *top.Statement) bool { return slices.ContainsFunc(s.Accounts, privacy.LooksLikePseudonym) }
	if t.Privacy || !slices.ContainsFunc(r.Statements, hasPseudonym) {
		return
	}
	now, err := sessions.findMembers(ctx, t)
	if err != nil { // The past can be told while the cluster is down.
		return
	}
	names := privacy.NewRedactor()
	names.Learn(now)
	for _, s := range r.Statements {
		for i, account := range s.Accounts {
			s.Accounts[i] = names.Original(account)
		}
	}
}
