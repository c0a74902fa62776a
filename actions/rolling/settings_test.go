package rolling

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/variables"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/model"
)

func TestANodeThatFailsToStartWithASettingGetsItsOldFileAndEndsTheRestart(t *testing.T) {
	s := newFixture()
	s.order.Setting = &variables.Edit{Name: "gcache.size", Value: "9T"}
	acts := func(action string) {
		t.Helper()
		if m := s.next(t); m.Kind != Act || m.Plan.Action != action || m.Node != "db3" {
			t.Fatalf("next is %+v; want %s on db3", m, action)
		}
	}
	acts(variables.WriteFile)
	s.addRun(variables.WriteFile, "db3", "done", 5*time.Minute)
	acts(drain)
	s.addRun(service.Stop, "db3", "done", 4*time.Minute)
	s.stop()
	s.addRun(service.Start, "db3", "failed", 3*time.Minute)
	s.Readings[2].State.Failed.Value = host.Failure{At: "2026-11-23 11:57:00", Text: "no room", Cause: model.CauseOptions}
	acts(variables.RestoreFile)
	s.addRun(variables.RestoreFile, "db3", "done", 2*time.Minute)
	acts(service.Start)
	s.addRun(service.Start, "db3", "done", time.Minute)
	healthy := newFixture()
	s.Snapshot, s.Readings = healthy.Snapshot, healthy.Readings
	if m := s.next(t); m.Kind != Finished || m.Code != codeReverted {
		t.Errorf("next is %+v; want the end, with no other node touched", m)
	}
}

func TestAnAbortOffersToTakeBackAFileThatNoRestartHasRead(t *testing.T) {
	s := newFixture()
	s.order.Setting, s.procedure.State = &variables.Edit{Name: "gcache.size", Value: "1G"}, Aborted
	s.addRun(variables.WriteFile, "db3", "done", time.Minute)
	if m := s.next(t); m.undo == nil || m.undo.Plan.Action != variables.RestoreFile {
		t.Errorf("the undo is %+v; want %s", m.undo, variables.RestoreFile)
	}
}

func TestTheEndOfARestartComparesTheSettingsWithItsForecast(t *testing.T) {
	s := newFixture()
	for i, n := range s.Snapshot.Nodes {
		row := model.Assignment{Value: "500", Default: "151", Origin: model.OriginRuntime}
		n.Sample.Slow.Settings = &model.Settings{Rows: map[string]model.Assignment{"max_connections": row}}
		s.addRun(service.Stop, n.Name, "done", time.Duration(10-2*i)*time.Minute)
		s.addRun(service.Start, n.Name, "done", time.Duration(9-2*i)*time.Minute)
	}
	forecast := s.order.forecastSettings(s.Snapshot, s.Readings)
	if risks := forecast.Risks(); len(risks) != 1 {
		t.Fatalf("the risks are %q; want one for all nodes", risks)
	}
	s.order.Changes = forecast.Changes
	for _, n := range s.Snapshot.Nodes[:2] {
		n.Sample.Slow.Settings.Rows["max_connections"] = model.Assignment{Value: "151"}
	}
	if m := s.next(t); m.Kind != Finished || m.result == "" || len(m.unexpected) != 1 {
		t.Errorf("the end is %+v; want two nodes confirmed, and db3 unexpected", m)
	}
}
