package report_test

import (
	"flag"
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/report"
	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model/changes"
	"github.com/galeratop/galeratop/model/longterm"
)

var (
	pasts     = flag.Uint64("pasts", 2, "how many random pasts of 90 days to score")
	firstPast = flag.Uint64("first-past", 1, "the seed of the first")
)

func TestAReportFindsTheChangesOfNinetyDaysAndInventsNone(t *testing.T) {
	for seed := *firstPast; seed < *firstPast+*pasts; seed++ {
		past := demo.NewPast(seed, modeltest.Noon, []string{"db1", "db2", "db3"})
		p, err := report.PeriodOf(t.Context(), past, changes.Span{From: past.End.Add(-longterm.Kept), To: past.End})
		if err != nil {
			t.Fatal(err)
		}
		var missed []demo.PastChange
		dearer, edits := slices.Clone(p.Dearer), slices.Clone(p.Edits)
		for _, c := range past.Changes {
			left := len(dearer) + len(edits)
			dearer = slices.DeleteFunc(dearer, func(d report.Dearer) bool {
				return d.Text == c.Statement && d.Change == c.Change && slices.Equal(d.Accounts, []string{c.Account}) &&
					d.Since.Sub(c.At).Abs() <= 40*time.Hour // It may fall into the longest gap.
			})
			edits = slices.DeleteFunc(edits, func(e longterm.Edit) bool { return c.Edit != nil && e.From.Equal(c.At) })
			if len(dearer)+len(edits) == left {
				missed = append(missed, c)
			}
		}
		t.Logf("seed %d: %d of 10 found", seed, 10-len(missed))
		if len(missed) > 1 || len(dearer)+len(edits) > 0 {
			t.Errorf("seed %d: missed %+v\ninvented %+v %+v", seed, missed, dearer, edits)
		}
	}
}

func TestAGapCountsNeitherAsServedNorAsStopped(t *testing.T) {
	minute := func(n int, stopped, unseen float32) longterm.Interval {
		from := modeltest.Noon.Add(time.Duration(n) * time.Minute)
		return longterm.Interval{From: from, To: from.Add(time.Minute), Watched: 60, Stopped: stopped, Unseen: unseen}
	}
	past := longterm.List{minute(0, 0, 0), minute(1, 30, 0), minute(2, 0, 60), minute(50, 0, 0), minute(51, 30, 0)}
	p, err := report.PeriodOf(t.Context(), past, changes.Span{From: modeltest.Noon, To: modeltest.Noon.Add(time.Hour)})
	if err != nil || p.Seen != 240 || p.Served.V != 0.75 || p.Compared || p.Growth != nil {
		t.Errorf("%+v, %v; want 75%% of 240 s, and nothing compared", p, err)
	}
}
