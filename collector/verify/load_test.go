package verify

import (
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
)

// others is what others do on a server between two readings, a tenth of a second apart.
type others struct{ statements, writeSets, running int64 }

func gauged(g *gauge, steps ...others) float64 {
	for _, step := range steps {
		g.observe(activity{
			at: g.last.at.Add(100 * time.Millisecond), statements: model.N(g.last.statements.V + step.statements),
			writeSets: g.last.writeSets + step.writeSets, running: model.N(step.running),
		})
	}
	return g.load()
}

func TestLoadIsNoticedAtOnceAndMonitorsAreNone(t *testing.T) {
	for what, c := range map[string]struct {
		steps    []others
		from, to float64
	}{
		"ten consoles":               {slices.Repeat([]others{{statements: 3}}, 50), 0, 0.01},
		"a console that starts":      {[]others{{statements: 25, running: 1}}, 0, 0.01},
		"a light load":               {slices.Repeat([]others{{statements: 8, writeSets: 1}}, 50), 0.05, 0.15},
		"short reads":                {[]others{{statements: 700}}, 1, 1},
		"writes from elsewhere":      {[]others{{writeSets: 120}}, 1, 1},
		"several long reads":         {[]others{{running: 4}}, 1, 1},
		"one long read":              {slices.Repeat([]others{{running: 1}}, 5), 1, 1},
		"counters that were reset":   {[]others{{statements: -1}}, 1, 1},
		"a load that has just ended": {append([]others{{statements: 1e6, running: 500}}, make([]others, 40)...), 0, 0.1},
	} {
		g := &gauge{}
		if load := gauged(g, make([]others, 50)...); load != 0 {
			t.Fatalf("an idle server has a load of %v", load)
		}
		if load := gauged(g, c.steps...); load < c.from || load > c.to {
			t.Errorf("%s: a load of %v", what, load)
		}
	}
}

func TestUnknownLoadIsNotIdle(t *testing.T) {
	g := &gauge{}
	if g.load() != 1 || gauged(g, others{}) != 1 {
		t.Error("it is idle before there are two readings")
	}
	gauged(g, others{})
	if g.observe(activity{at: g.last.at.Add(time.Second)}); g.load() != 1 {
		t.Error("it is idle after a reading that failed")
	}
}

func TestThreadsThatNeverSleepAreNoLoad(t *testing.T) {
	n := &model.Node{Link: model.LinkUp, Sample: &model.Sample{Server: model.Server{User: "mon"}}}
	n.Sample.Processes = model.Processes{Own: []uint64{1}, Rows: []model.Process{
		{ID: 1, User: "mon", Host: "a", Command: "Query", Time: time.Minute},
		{ID: 2, User: "mon", Host: "b", Command: "Query"},
		{ID: 3, User: "repl", Host: "c", Command: "Binlog Dump"},
		{ID: 4, User: "event_scheduler", Command: "Daemon"},
		{ID: 5, User: model.SystemUser, Command: "Sleep"},
	}}
	if idle, busy := othersRunning(n, 3), othersRunning(n, 5); idle != 0 || busy != 2 {
		t.Errorf("%d run when idle, and %d when two do", idle, busy)
	}
	n.Sample.Processes.Rows[1].Time = time.Minute
	if got := othersRunning(n, 2); got != 1 {
		t.Errorf("%d run on a server that counts only clients", got)
	}
	if got := othersRunning(nil, 3); got != 2 {
		t.Errorf("%d run without a process list", got)
	}
}

func TestOnlyDenseIntegersAreGuessed(t *testing.T) {
	tab := orders(three())
	tab.key.unique = true
	if got := tab.guessEnd(span{after: key{"-300"}, upTo: key{"2700"}}, 1000, 2000); !slices.Equal(got, key{"8700"}) {
		t.Errorf("every third number: %v", got)
	}
	for what, s := range map[string]span{
		"sparse":          {after: key{"0"}, upTo: key{"1000000"}},
		"the first range": {upTo: key{"1000"}},
		"near the limit":  {after: key{"9223372036854774000"}, upTo: key{"9223372036854775000"}},
		"unsorted":        {after: key{"1000"}, upTo: key{"0"}},
	} {
		if got := tab.guessEnd(s, 1000, 1000); got != nil {
			t.Errorf("%s: %v", what, got)
		}
	}
	if tab.key.unique = false; tab.guessEnd(span{after: key{"0"}, upTo: key{"1000"}}, 1000, 1000) != nil {
		t.Error("one value of an index may have any number of rows")
	}
}
