package ui

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/longterm"
	"github.com/galeratop/galeratop/model/metrics"
	"github.com/galeratop/galeratop/ui/console"
)

// pausedHistory has db1 paused all the time. Its first readings fail.
type pausedHistory struct{ asked, failures int }

func (h *pausedHistory) Read(_ context.Context, q longterm.Query) (all []longterm.Interval, err error) {
	if h.asked++; h.asked <= h.failures {
		return nil, errors.New("prometheus.example does not answer")
	}
	nodes := map[string]longterm.Values{"db1": {metrics.Paused.String(): {Mean: 1}}}
	for at := q.From; at.Before(q.To); at = at.Add(q.Step) {
		all = append(all, longterm.Interval{From: at, To: at.Add(q.Step), Nodes: nodes})
	}
	return all, nil
}

const fullGraph = "████████████████████"

func TestGraphsReachNinetyDaysAndReadEachStepOnce(t *testing.T) {
	history := &pausedHistory{}
	watch(t, cluster(3), console.Options{History: history}, 160, 50, func(s *screen) {
		s.Tick(3).Has("last 3s")
		for _, span := range []string{"1h", "6h", "24h", "7d", "30d", "90d"} {
			s.Press("H").Tick(1).Has("paused 0%  last "+span, fullGraph)
		}
		s.Press("2").Has("up to 90d back").Press("3").Has("90d ago", fullGraph).Press("H").Lacks("90d")
	})
	if history.asked != 3 {
		t.Errorf("asked %d times, want once for minutes, hours and days", history.asked)
	}
}

func TestHistoryIsRetriedOnlyOnDemand(t *testing.T) {
	history := &pausedHistory{failures: 1}
	watch(t, cluster(3), console.Options{History: history}, 160, 50, func(s *screen) {
		s.Tick(3).Press("H").Tick(1).Notice().Has("does not answer")
		s.Press("Esc").Tick(30).Lacks("does not answer", fullGraph).Press("H").Tick(3).Has(fullGraph)
	})
	if history.asked != 2 {
		t.Errorf("asked %d times, want 2", history.asked)
	}
}

func TestWithoutAHistoryEachViewSaysHowToGetOne(t *testing.T) {
	watch(t, cluster(3), console.Options{}, 160, 50, func(s *screen) {
		s.Tick(3).Press("H", "H", "H", "H").Notice().Has("galeratop record")
		s.Press("Z", "7", "d", "Enter").Has("galeratop record").Press("Esc", "9").Has("galeratop record")
	})
}

func TestTheMorningIsNoChangeAgainstTheWeekBefore(t *testing.T) {
	past := demo.NewPast(1, modeltest.Noon.Add(time.Hour), []string{"db1", "db2", "db3"})
	past.Changes = nil
	watch(t, cluster(3), console.Options{History: past}, 160, 50, func(s *screen) {
		s.Tick(3).Press("Z", "6", "h", "Enter").Tick(1).Has("more calls")
		s.Press("w").Tick(1).Lacks("more calls").Has("No change was seen")
	})
}

func TestTopQueriesAndZLeadToTheCounters(t *testing.T) {
	stock := cluster(3).with(func(_ uint64, n *model.Node) { n.Sample.Server.PerfSchema = model.Off })
	withActions(t, stock, console.Options{Demo: "calm"}, 80, 24, func(s *screen, _ *fakeRunner) {
		s.Tick(5).Press("5", "a").Has("Set performance_schema to ON").Press("Esc")
		s.Press("Z", "Enter").Tick(1).Press("a").Has("Set performance_schema to ON")
	})
}
