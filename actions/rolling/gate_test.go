package rolling

import (
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/model"
)

func TestTheNextNodeWaitsForAWarmOneUnlessThatIsSkipped(t *testing.T) {
	for name, cold := range map[string]model.Found{
		"loading": {Work: &model.NodeWork{Phase: model.Warming}},
		"unknown": {Readings: []model.SourceReading{{Source: "warming", State: model.Failed}}},
	} {
		s := ratedFixture()
		s.Snapshot.Nodes[2].Found = cold
		if code := s.stopCode("db2"); code != "warming" {
			t.Errorf("%s, for somebody else: %q", name, code)
		}
		restarted(s, "db3", time.Minute)
		m := s.next(t)
		if m.Code != "warming" {
			t.Fatalf("%s: %+v", name, m)
		}
		s.Declared = []string{m.Waiver.Words}
		if m := s.next(t); m.Kind != Act {
			t.Errorf("%s, and skipped: %+v", name, m)
		}
	}
}

func TestOnlyALongStallPausesTheRestart(t *testing.T) {
	for lasted, want := range map[time.Duration]Kind{3 * time.Second: Act, 90 * time.Second: Stopped} {
		s := newFixture()
		restarted(s, "db3", time.Minute)
		s.Snapshot.Events = []model.Event{
			{At: s.Now, Text: "over", Rule: "no-writes", Peak: model.LevelCritical, Lasted: lasted},
		}
		if m := s.next(t); m.Kind != want {
			t.Errorf("%v: %+v", lasted, m)
		}
	}
}

func TestTheDowntimeIsThatOfTheSlowestNodeSoFar(t *testing.T) {
	s := newFixture()
	restarted(s, "db3", time.Minute)
	at := slices.IndexFunc(s.History.Runs, func(r actions.PastRun) bool { return r.Action == service.Stop })
	stop := &s.History.Runs[at]
	stop.Began = stop.Last.Add(-time.Hour)
	p := &progress{order: &s.order, runs: s.History.Runs, node: s.Snapshot.Nodes[1]}
	if away := p.downtime(); away < time.Hour {
		t.Error(away)
	}
}
