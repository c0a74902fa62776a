package checks

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/source"
	"github.com/galeratop/galeratop/model"
)

func TestStoredBaselinesAreKeptUntilTheyExpire(t *testing.T) {
	noon := time.Date(2026, 3, 12, 12, 0, 0, 0, time.UTC)
	n := &model.Node{ID: "db1:3306", Sample: &model.Sample{}}
	n.Sample.Status.ClusterStateUUID = "5f3c1c9e-0b6a-11ee-9c1d-3b7d1f0a6c11"
	usual := model.Average{Events: 2, Seconds: 300, Statements: 4800}
	old := model.Baseline{Rule: "statements-fail", Node: n.ID, Usual: usual, Exceeded: noon}
	for age, kept := range map[time.Duration][]model.Baseline{time.Minute: {old}, 2 * time.Hour: nil} {
		dir := t.TempDir()
		if err := os.CopyFS(dir, os.DirFS("../../../testdata/stored/state")); err != nil {
			t.Fatal(err)
		}
		store := &baselineStore{}
		store.file.Path = filepath.Join(dir, "baselines.json")
		added := []model.Baseline{{Rule: "connections-cut", Node: n.ID, Exceeded: noon.Add(age)}}
		s := &model.Snapshot{At: noon.Add(age), Nodes: []*model.Node{n}}
		s.Findings = []model.Finding{{Blame: model.Blame{Baselines: added}}}
		if err := store.save(t.Context(), source.Job{Snapshot: s}, nil); err != nil {
			t.Fatal(err)
		}
		var all map[string][]model.Baseline
		err := store.load(t.Context(), source.Job{}, &all)
		if got := all[baselineKey(n)]; err != nil || !slices.Equal(got, slices.Concat(added, kept)) {
			t.Errorf("after %v: %+v, %v", age, got, err)
		}
	}
}
