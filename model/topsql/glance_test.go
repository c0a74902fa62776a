package topsql

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/sqltext"
)

const longStart = "SELECT * FROM orders WHERE customer_id = 7 AND created_at > '2026-01-01' AND status = 'open' AND total_cents > 100 "

// glance adds snapshots whose statements are truncated, as by SHOW PROCESSLIST.
func (w *topWorld) glance(seconds int) {
	w.change = func(n *model.Node) {
		list := &n.Sample.Processes
		list.Glance = true
		for i := range list.Rows {
			list.Rows[i].Query, list.Rows[i].QueryID = list.Rows[i].Query[:100]+"…", model.Num{}
			list.Rows[i].Cut = true
		}
	}
	w.seconds(seconds, nil)
	w.change = nil
}

func TestAStatementThatWasReadTruncatedKeepsItsTimeInOneRow(t *testing.T) {
	a, b := longStart+"ORDER BY id", longStart+"AND paid = 1"
	other, tail := strings.Replace(a, "customer_id", "warehouse_id", 1), " ORDER BY "+strings.Repeat("total, ", 200)
	for name, c := range map[string]struct {
		truncated, later []string // without later, the first go on running
		seconds          []time.Duration
	}{
		"it still runs":               {[]string{a}, nil, []time.Duration{12}},
		"it runs again":               {[]string{a}, []string{a}, []time.Duration{12}},
		"two with one start":          {[]string{a, b}, nil, []time.Duration{12, 12}},
		"two very long ones":          {[]string{longStart + tail, b + tail}, nil, []time.Duration{12, 12}},
		"it may have been either":     {[]string{a}, []string{a, b}, []time.Duration{10, 2, 2}},
		"another on that table began": {[]string{a}, []string{other}, []time.Duration{10, 2}},
	} {
		t.Run(name, func(t *testing.T) {
			w := newTopWorld(nil, []string{"db1"})
			w.second()
			for i, query := range c.truncated {
				w.run("db1", uint64(1+i), query)
			}
			w.glance(10)
			if c.later != nil {
				w.stop()
			}
			for i, query := range c.later {
				w.run("db1", uint64(11+i), query)
			}
			w.seconds(2, nil)
			for _, since := range []bool{false, true} {
				var seconds []time.Duration
				for _, r := range w.top.Rows(since) {
					seconds = append(seconds, r.All.Total/time.Second)
					if n := len(w.top.Threads(w.last, r.Text)); n != 1 && (c.later == nil || !sqltext.IsCut(r.Text)) {
						t.Errorf("%d threads run %s", n, r.Text)
					}
				}
				if !slices.Equal(seconds, c.seconds) {
					t.Errorf("rows of %d seconds, want %d", seconds, c.seconds)
				}
			}
		})
	}
}
