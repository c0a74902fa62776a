package diagnosis

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

func TestADonorThatAppliesIsNoBackup(t *testing.T) {
	s := watchSeconds(45, func(_ int, nodes []*model.Node) {
		modeltest.Donate(nodes[0])
		list := &nodes[0].Sample.Processes
		list.Rows = append(list.Rows, model.Process{
			ID: 90, User: "mariabackup", Host: "localhost", Command: "Sleep", Time: time.Minute,
		})
	})[44]
	if findingOf(s, "backup") != nil || findingOf(s, "donor-stuck") == nil {
		t.Errorf("%+v", s.Findings)
	}
}

func TestAnOutageThatTheHostsProveIsNotUnknown(t *testing.T) {
	for state, undecided := range map[model.OutageState]bool{model.OutageEnded: false, model.OutageUnknown: true} {
		s := &model.Snapshot{At: modeltest.Noon}
		for _, name := range []string{"db1", "db2", "db3"} {
			n := failing(name, model.LinkDown, model.FailTimeout, time.Minute)
			s.Nodes, s.Outages = append(s.Nodes, n), append(s.Outages, model.Outage{Node: n.ID, State: state})
		}
		if Undecided(s) != undecided {
			t.Errorf("%s: undecided is %t", state, !undecided)
		}
	}
}

func TestNoRebuildIsAdvisedAtTheEndOfAnSST(t *testing.T) {
	for name, c := range map[string]struct {
		answers  time.Duration
		filesAge int64
		rebuild  bool
	}{
		"new files": {time.Second, 30, false}, "old files": {time.Second, 90_000, true},
		"it stays on record": {time.Minute, 90, true},
	} {
		kept, lost := modeltest.Synced("db1", "db1", "db9"), modeltest.Synced("db9", "db1", "db9")
		lost.Since, lost.Sample.Slow.Files = modeltest.Noon.Add(-c.answers), &model.Files{Age: model.N(c.filesAge)}
		sides := []model.PartedSide{{Nodes: []string{kept.ID}}, {Nodes: []string{lost.ID}, GivenUp: true}}
		parting := model.Parting{Since: modeltest.Noon.Add(-time.Hour), Sides: sides}
		parting.Proof = []model.Evidence{{Node: "db9", Variable: "error log", Value: "Primary alone"}}
		f := findingOf(diagnoseParted(1, parting, kept, lost), "apart")
		if f == nil || f.Level != model.LevelCritical || (len(f.Do) > 1) != c.rebuild {
			t.Errorf("%s: %+v", name, f)
		}
	}
}
