package diagnosis

import (
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/galera"
)

// faultIn returns a rule that finds a critical fault in one cluster, from one tick to another.
func faultIn(cluster, id string, from, to uint64, covers ...string) rule.Rule {
	return rule.Rule{ID: id, Level: model.LevelCritical, Kind: model.KindFault, Covers: covers, Find: func(v *rule.View) []model.Finding {
		if tick := uint64(v.At.Sub(modeltest.Noon).Seconds()); v.LinkedCluster != cluster || tick < from || tick > to {
			return nil
		}
		return []model.Finding{{Title: id}}
	}}
}

// diagnoseSites runs rules on two linked clusters for ticks 0 and 1.
func diagnoseSites(rules ...rule.Rule) (s *model.Snapshot) {
	d := newDiagnosis(rules)
	for tick := range time.Duration(2) {
		s = &model.Snapshot{At: modeltest.Noon.Add(tick * time.Second), Nodes: sites()}
		galera.Complete(s)
		d.Next(s)
	}
	return s
}

func TestAFindingCoversOthersOnlyInItsOwnCluster(t *testing.T) {
	for cluster, hidden := range map[string]bool{"": true, "west": false} {
		s := diagnoseSites(faultIn(cluster, "no-writes", 0, 1, "disk-full"), faultIn("", "disk-full", 0, 1))
		if findingOf(s, "no-writes") == nil || (findingOf(s, "disk-full") == nil) != hidden {
			t.Errorf("cluster %q: %s", cluster, ids(s))
		}
	}
}

func TestAFindingSupersedesOthersOnlyInItsOwnCluster(t *testing.T) {
	for cluster, want := range map[string]model.Level{"": model.LevelNotice, "west": model.LevelOK} {
		s := diagnoseSites(faultIn("", "earlier", 0, 0), faultIn(cluster, "later", 1, 1))
		if !slices.ContainsFunc(s.Events, func(e model.Event) bool { return e.Kind == model.EventCleared && e.Level == want }) {
			t.Errorf("cluster %q: %+v", cluster, s.Events)
		}
	}
}

func TestFindingsThatEndTogetherAreClearedInOrderOfPriority(t *testing.T) {
	want := []string{"l", "k", "j", "i", "h", "g", "f", "e", "d", "c", "b", "a"}
	rules := make([]rule.Rule, len(want))
	for i, id := range want {
		rules[i] = faultIn("", id, 0, 0)
	}
	var got []string
	for _, e := range diagnoseSites(rules...).Events {
		if e.Kind == model.EventCleared {
			got = append(got, e.Rule)
		}
	}
	if !slices.Equal(got, want) {
		t.Error(got)
	}
}
