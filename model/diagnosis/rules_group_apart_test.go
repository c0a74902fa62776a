package diagnosis

import (
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/membership"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/galera"
)

// diagnoseDiverged runs the group rules on nodes whose sides are known to have diverged.
func diagnoseDiverged(known model.PartingProof, sides [][]string, nodes ...*model.Node) *model.Snapshot {
	p := model.Parting{Since: modeltest.Noon.Add(-rule.RestartGrace), Known: known, Proof: []model.Evidence{rule.Fact("db3", "error log, from seqno 13 on", "ordered by db3")}}
	for _, side := range sides {
		p.Sides = append(p.Sides, model.PartedSide{Nodes: side})
	}
	return diagnoseParted(1, p, nodes...)
}

func diagnoseParted(rounds int, p model.Parting, nodes ...*model.Node) (s *model.Snapshot) {
	d := newDiagnosis(membership.Rules)
	for i := range rounds {
		s = &model.Snapshot{At: modeltest.Noon.Add(time.Duration(i) * time.Second), Nodes: nodes, Partings: []model.Parting{p}}
		modeltest.MarkListed(s)
		galera.Complete(s)
		d.Next(s)
	}
	return s
}

func TestDivergedDataStaysCriticalWhateverTheNodesSay(t *testing.T) {
	id := func(names ...string) []string {
		out := slices.Clone(names)
		for i := range out {
			out[i] = modeltest.Synced(out[i], out[i]).ID
		}
		return out
	}
	sides := [][]string{id("db1", "db2"), id("db3")}
	all := []string{"db1", "db2", "db3"}
	whole := []*model.Node{modeltest.Synced("db1", all...), modeltest.Synced("db2", all...), modeltest.Synced("db3", all...)}
	down := func(name string) *model.Node {
		return failing(name, model.LinkDown, model.FailRefused, rule.RestartGrace)
	}
	for name, c := range map[string]struct {
		nodes []*model.Node
		facts string
	}{
		"merged, and all is green": {whole, "db1+db2 db3"},
		"the minority is down":     {[]*model.Node{modeltest.Synced("db1", "db1", "db2"), modeltest.Synced("db2", "db1", "db2"), down("db3")}, "db3 db1+db2"},
		"the majority is down":     {[]*model.Node{down("db1"), down("db2"), modeltest.Synced("db3", "db3")}, "db3 db1+db2"},
		"all are down":             {[]*model.Node{down("db1"), down("db2"), down("db3")}, "db1+db2 db3"},
	} {
		s := diagnoseDiverged(model.PartingLogged, sides, c.nodes...)
		i := slices.IndexFunc(s.Findings, func(f model.Finding) bool { return f.Rule == "apart" })
		if i < 0 {
			t.Errorf("%s: nothing is said of it: %s", name, ids(s))
			continue
		}
		checkTitle(t, name, &s.Findings[i], c.facts)
		if f := s.Findings[i]; f.Level != model.LevelCritical || !f.Since.Equal(modeltest.Noon.Add(-rule.RestartGrace)) || len(f.Title) > 95 {
			t.Errorf("%s: %s, %v, since %v", name, f.Title, f.Level, f.Since)
		}
	}
	split := diagnoseDiverged(model.PartingSeen, sides, modeltest.Synced("db1", "db1", "db2"), modeltest.Synced("db2", "db1", "db2"), modeltest.Synced("db3", "db3"))
	if slices.ContainsFunc(split.Findings, func(f model.Finding) bool { return f.Rule == "apart" }) {
		t.Errorf("beside a split brain that goes on: %s", ids(split))
	}
}

func TestALostNodeIsNotCalledDivergedAfterANewHistory(t *testing.T) {
	for _, anew := range []bool{false, true} {
		p := model.Parting{
			Since: modeltest.Noon.Add(-time.Hour), Known: model.PartingDeclared, NewHistory: anew,
			Sides: []model.PartedSide{{Nodes: []string{"db1:3306", "db2:3306"}}, {Nodes: []string{"db3:3306"}, GivenUp: true}},
			Proof: []model.Evidence{rule.Fact("db3", "given up", "11:00:00")},
		}
		s := diagnoseParted(3, p, modeltest.Synced("db1", "db1", "db2"), modeltest.Synced("db2", "db1", "db2"),
			failing("db3", model.LinkDown, model.FailRefused, time.Hour))
		diverged := slices.ContainsFunc(s.Findings, func(f model.Finding) bool {
			return f.Rule == "apart" || slices.Contains(f.Evidence, rule.Reported(s.Nodes[2], "its data", "has diverged"))
		})
		if diverged == anew || len(s.Findings) == 0 {
			t.Errorf("new history %t: %s", anew, ids(s))
		}
	}
}

func TestDivergenceIsRelativeToThePrimaryComponent(t *testing.T) {
	minority := diagnoseDiverged(model.PartingSeen, [][]string{{"db1:3306", "db2:3306"}, {"db3:3306"}}, modeltest.Synced("db1", "db1", "db2"), modeltest.Synced("db2", "db1", "db2"), modeltest.Silent("db3"))
	majority := diagnoseDiverged(model.PartingSeen, [][]string{{"db1:3306", "db2:3306"}, {"db3:3306"}}, modeltest.Silent("db1"), modeltest.Silent("db2"), modeltest.Synced("db3", "db3"))
	for i := range 3 {
		id := minority.Nodes[i].ID
		if got := minority.Divergence(id) != nil; got != (i == 2) {
			t.Errorf("with db1 and db2 Primary, %s is apart: %t", id, got)
		}
		if got := majority.Divergence(id) != nil; got != (i < 2) {
			t.Errorf("with db3 Primary, %s is apart: %t", id, got)
		}
	}
}

func TestAClusterThatBeganWithoutTheWritesOfOthersIsReported(t *testing.T) {
	s := &model.Snapshot{At: modeltest.Noon, Nodes: []*model.Node{modeltest.Synced("db1", "db1", "db2"), modeltest.Synced("db2", "db1", "db2")}}
	s.Founded = &model.Founding{
		At: modeltest.Noon.Add(-rule.RestartGrace), Node: s.Nodes[0].ID, Base: model.N(191),
		Without: []model.FormerPosition{{Node: s.Nodes[1].ID, History: "before", Seqno: 998}},
	}
	modeltest.MarkListed(s)
	galera.Complete(s)
	newDiagnosis(membership.Rules).Next(s)
	if i := slices.IndexFunc(s.Findings, func(f model.Finding) bool { return f.Rule == "founded-anew" }); i < 0 || s.Findings[i].Level != model.LevelWarning {
		t.Errorf("found %s", ids(s))
	}
}
