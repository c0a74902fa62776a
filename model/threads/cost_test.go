package threads

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
)

func TestACostIsGivenOnlyToTheStatementThatHadTheThread(t *testing.T) {
	now := time.Unix(1e9, 0)
	for name, c := range map[string]struct {
		runs, idsAge, upFor time.Duration
		pooled              bool
		known, guessed      bool
	}{
		"a long statement":            {runs: time.Minute, known: true},
		"a short one":                 {runs: time.Millisecond, known: true, guessed: true},
		"IDs from before a restart":   {runs: time.Second, idsAge: time.Minute, upFor: 9 * time.Second},
		"a long one in a pool":        {runs: time.Minute, idsAge: time.Second, pooled: true, known: true},
		"the next one in a pool":      {runs: 3 * time.Second, idsAge: 9 * time.Second, pooled: true},
		"an earlier one in that pool": {runs: time.Minute, idsAge: -time.Minute, pooled: true},
	} {
		n := &model.Node{Sample: &model.Sample{At: now}, Host: &model.HostUsage{
			Reading: model.Reading{At: now}, Span: time.Second, Threads: &[]model.HostThread{{ID: 70, CPU: model.R(1)}},
		}}
		if c.upFor > 0 {
			n.Restart = now.Add(-c.upFor)
		}
		ids := &model.OSThreads{Reading: model.Reading{At: now.Add(-c.idsAge)}, Of: map[uint64]int64{7: 70}, Pooled: c.pooled}
		p := &model.Process{ID: 7, User: "app", Host: "web1", Command: "Query", Time: c.runs}
		if got := CostOf(n, p, ids); got.CPU.Known != c.known || got.Guessed != c.guessed {
			t.Errorf("%s: %+v", name, got)
		}
		if p.ID++; CostOf(n, p, ids).CPU.Known {
			t.Errorf("%s: another connection has a cost", name)
		}
	}
}
