package report

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/collector/report/servers"
	"github.com/galeratop/galeratop/internal/humanize"
)

// Trend compares a statement's mean time before and since the earlier report.
type Trend struct {
	Text   string        `json:"text"`
	Before time.Duration `json:"before_ns"` // 0: it was not among the costliest
	Now    time.Duration `json:"now_ns"`
}

// Summary describes the change.
func (t Trend) Summary() string {
	if t.Before == 0 {
		return "new among the costliest, " + humanize.Millis(t.Now.Seconds()) + " a call"
	}
	return "from " + humanize.Millis(t.Before.Seconds()) + " to " + humanize.Millis(t.Now.Seconds()) + " a call"
}

// trends returns the statements that are new among the costliest, or whose mean time changed by over 25%.
func trends(before, now []servers.Query) (out []Trend) {
	if len(before) == 0 {
		return nil // no baseline
	}
	for _, q := range now {
		t := Trend{Text: q.Text}
		if i := slices.IndexFunc(before, func(o servers.Query) bool { return o.Schema == q.Schema && o.Text == q.Text }); i >= 0 {
			old := &before[i]
			if t.Before = old.Average(); q.Calls > old.Calls && q.Total > old.Total { // otherwise the counters were reset
				q.Calls, q.Total = q.Calls-old.Calls, q.Total-old.Total
			}
		}
		if t.Now = q.Average(); (t.Now - t.Before).Abs() > t.Before/4 {
			out = append(out, t)
		}
	}
	return out
}
