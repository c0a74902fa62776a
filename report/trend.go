package report

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/report/servers"
)

// Trend is how long a call of a costly statement took up to the earlier report, and since.
type Trend struct {
	Text   string        `json:"text"`
	Before time.Duration `json:"before_ns"` // 0: it was not among the costliest
	Now    time.Duration `json:"now_ns"`
}

// Words says what became of it.
func (t Trend) Words() string {
	if t.Before == 0 {
		return "new among the costliest, " + brief(t.Now) + " a call"
	}
	return "from " + brief(t.Before) + " to " + brief(t.Now) + " a call"
}

// trends are the statements that are new among the costliest, or have become slower or faster by a quarter.
func trends(before, now []servers.Query) (out []Trend) {
	if len(before) == 0 {
		return nil // nothing was counted then
	}
	for _, q := range now {
		t := Trend{Text: q.Text}
		if i := slices.IndexFunc(before, func(o servers.Query) bool { return o.Schema == q.Schema && o.Text == q.Text }); i >= 0 {
			old := &before[i]
			if t.Before = old.Average(); q.Calls > old.Calls && q.Total > old.Total { // else servers have begun to count anew
				q.Calls, q.Total = q.Calls-old.Calls, q.Total-old.Total
			}
		}
		if t.Now = q.Average(); (t.Now - t.Before).Abs() > t.Before/4 {
			out = append(out, t)
		}
	}
	return out
}

// mostIncidents is how many are listed.
const mostIncidents = 100

// Saw takes in an event that was recorded since the earlier report.
func (c *Change) Saw(e model.Event) {
	if e.Kind != model.EventFinding || e.Level < model.LevelWarning {
		return
	}
	if c.Incidents = append(c.Incidents, e); len(c.Incidents) > mostIncidents {
		c.Incidents, c.Earlier = c.Incidents[1:], c.Earlier+1
	}
}
