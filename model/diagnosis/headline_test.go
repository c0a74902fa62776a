package diagnosis

import (
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

func TestTheHeadlineSaysInWordsWhatTheNodesSay(t *testing.T) {
	meant := modeltest.With(&model.Node{Name: "m", Link: model.LinkUp, Sample: &model.Sample{}}, "wsrep_cluster_address", "gcomm://a,b")
	for name, c := range map[string]struct {
		nodes []*model.Node
		level model.Level
		want  string
	}{
		"nobody yet": {[]*model.Node{{Name: "a", Link: model.LinkConnecting}}, model.LevelNotice, "connecting"},
		"all well": {
			[]*model.Node{
				modeltest.Answering("a", model.Primary, model.StateSynced, "a", "b"),
				modeltest.Answering("b", model.Primary, model.StateSynced, "a", "b"),
			},
			model.LevelOK, "2 of 2 nodes Synced, Primary",
		},
		"one alone": {
			[]*model.Node{modeltest.Answering("a", model.Primary, model.StateSynced, "a")},
			model.LevelOK, "1 of 1 node Synced, Primary",
		},
		"with garbd": {
			[]*model.Node{
				modeltest.Answering("a", model.Primary, model.StateSynced, "a", "b", ""),
				modeltest.Answering("b", model.Primary, model.StateSynced, "a", "b", ""),
			},
			model.LevelOK, "2 of 2 nodes Synced, Primary, with 1 arbitrator",
		},
		"one silent": {
			[]*model.Node{modeltest.Answering("a", model.Primary, model.StateSynced, "a", "b"), modeltest.Silent("b")},
			model.LevelWarning, "no answer from b; 1 of 2 nodes Synced, Primary",
		},
		"one desynced": {
			[]*model.Node{
				modeltest.Answering("a", model.Primary, model.StateSynced, "a", "b"),
				modeltest.Answering("b", model.Primary, model.StateDonor, "a", "b"),
			},
			model.LevelWarning, "1 of 2 nodes Synced, Primary",
		},
		"quorum lost": {
			[]*model.Node{modeltest.Answering("a", model.NonPrimary, model.StateInitialized, "a"), modeltest.Silent("b"), modeltest.Silent("c")},
			model.LevelCritical, "no Primary Component, 1 node non-Primary",
		},
		"two halves": {
			[]*model.Node{
				modeltest.Answering("a", model.Primary, model.StateSynced, "a"),
				modeltest.Answering("b", model.Primary, model.StateSynced, "b"),
			},
			model.LevelCritical, "2 Primary Components at once",
		},
		"one stranger": {
			[]*model.Node{modeltest.Answering("a", model.Primary, model.StateSynced, "a", "b"), modeltest.NotAccepted("b")},
			model.LevelWarning, "1 of 2 nodes Synced, Primary; b not accepted yet",
		},
		"all silent": {
			[]*model.Node{modeltest.Silent("a"), modeltest.Silent("b"), modeltest.Silent("c")},
			model.LevelCritical, "no answer from any of 3 nodes",
		},
		"not Galera": {[]*model.Node{meant}, model.LevelWarning, "no Galera here: the server answers, but wsrep is not running"},
	} {
		s := &model.Snapshot{Nodes: c.nodes}
		galera.Complete(s)
		if h := headline(s); h.Text != c.want || h.Level != c.level {
			t.Errorf("%s: %v %q, not %v %q", name, h.Level, h.Text, c.level, c.want)
		}
	}
}

func TestAFirstAnswerIsAwaitedBeforeItIsMissed(t *testing.T) {
	member := func(state model.State) *model.Node { return modeltest.Answering("a", model.Primary, state, "a", "b") }
	for name, c := range map[string]struct {
		others []*model.Node
		waited time.Duration
		want   model.Level
	}{
		"a slow login":         {[]*model.Node{member(model.StateSynced)}, time.Second, model.LevelNotice},
		"a hung node":          {[]*model.Node{member(model.StateSynced)}, 2 * time.Second, model.LevelWarning},
		"beside a donor":       {[]*model.Node{member(model.StateDonor)}, 0, model.LevelWarning},
		"beside a silent node": {[]*model.Node{member(model.StateSynced), modeltest.Silent("c")}, 0, model.LevelWarning},
		"without Galera":       {[]*model.Node{circular("a", "c")}, time.Second, model.LevelNotice},
		"hung, without Galera": {[]*model.Node{circular("a", "c")}, 2 * time.Second, model.LevelWarning},
	} {
		late := &model.Node{ID: "b", Name: "b", Link: model.LinkConnecting, Since: modeltest.HealthyStart}
		s := &model.Snapshot{At: late.Since.Add(c.waited), Nodes: append(c.others, late)}
		galera.Complete(s)
		if s.Headline = Verdict(s); s.Headline.Level != c.want {
			t.Errorf("%s: %v %q", name, s.Headline.Level, s.Headline.Text)
		}
		if c.want == model.LevelNotice && !Undecided(s) {
			t.Errorf("%s: monitoring would call it ok", name)
		}
	}
}

func TestServersInARingReplicateFromOneAnother(t *testing.T) {
	s := diagnoseLinks(1, circular("db1", "db2"), circular("db2", "db1"))
	if !strings.HasPrefix(s.Headline.Text, "db1 and db2 replicate from one another") {
		t.Error(s.Headline.Text)
	}
}
