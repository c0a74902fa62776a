package cli

import (
	"cmp"
	"context"
	"errors"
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

// notInHistoryError says that the history lacks a period, which another source may have.
type notInHistoryError struct{ reach string }

func (e *notInHistoryError) Error() string { return "That time is not on record: " + e.reach + "." }

// rankPast ranks from the history of a cluster, or else from its slow logs.
func rankPast(
	ctx context.Context, std *streams, sessions sessionBuilder, f *config.Flags, t *config.Target, o *topOptions,
) (*top.Ranking, error) {
	if o.slowLog {
		return rankLogsOnHosts(ctx, std, sessions, f, t, o, "")
	}
	if t.Recording == "" {
		return rankLogsOnHosts(ctx, std, sessions, f, t, o, "galeratop record would keep the statements of 90 days.")
	}
	r, err := rankHistory(ctx, record.History(t.Recording), o, time.Now())
	if lacks, is := errors.AsType[*notInHistoryError](err); is {
		return rankLogsOnHosts(ctx, std, sessions, f, t, o, lacks.Error())
	}
	if err == nil {
		nameAccounts(ctx, sessions, t, r)
	}
	return r, err
}

// betterInSummary returns the ranking from a recording's summary if that reaches further, or has the counters; else
// nil. The snapshots have examples, and are right to the second.
func betterInSummary(ctx context.Context, path string, r *record.Reader, o *topOptions) *top.Ranking {
	history := record.History(path)
	if cmp.Or(o.since.text, o.compare.text) == "" || !history.HasSummary() {
		return nil
	}
	first, _ := r.Span()
	summed, err := rankHistory(ctx, history, o, endOf(r, &o.since, &o.until, &o.compare))
	if err != nil || (!summed.Counted() && !summed.ReachesBefore(first.Add(-time.Minute))) {
		return nil
	}
	return summed
}

// rankHistory ranks data that ends at end.
func rankHistory(ctx context.Context, history longterm.Source, o *topOptions, end time.Time) (*top.Ranking, error) {
	period, turn, err := o.times(end)
	if err != nil {
		return nil, err
	}
	if !turn.IsZero() && turn.Before(period.From) {
		return nil, usage("--compare %s: choose a time after --since %s", o.compare.text, o.since.text)
	}
	lacking := func() error { return cmp.Or[error](ctx.Err(), &notInHistoryError{longterm.Reach(ctx, history, end)}) }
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
			return nil, lacking()
		}
		r.Compare(earlier)
		report, _ := changes.Between(ctx, history, before, after) // rankSpan has had its errors
		r.NameAccounts(report.Rows)
		r.Notes = append(r.Notes, report.Rises()...)
	}
	if r.From.IsZero() || ctx.Err() != nil {
		return nil, lacking()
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
