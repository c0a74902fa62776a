package diagnosis

import (
	"slices"
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

const noHistory = "00000000-0000-0000-0000-000000000000"

func TestAGroupWithoutAHistoryIsReported(t *testing.T) {
	all := []string{"db1", "db2", "db3"}
	member := func(name, uuid string) *model.Node {
		return modeltest.AtPosition(modeltest.Synced(name, all...), uuid, 10)
	}
	for name, c := range map[string]struct {
		nodes []*model.Node
		want  bool
	}{
		"all say so":                     {[]*model.Node{member("db1", noHistory), member("db2", noHistory), member("db3", noHistory)}, true},
		"one that came by SST says none": {[]*model.Node{member("db1", noHistory), member("db2", noHistory), member("db3", "")}, true},
		"a group with a history":         {[]*model.Node{member("db1", "u1"), member("db2", "u1"), member("db3", "u1")}, false},
		"a joiner that knows none yet":   {[]*model.Node{member("db1", "u1"), member("db2", "u1"), modeltest.AtPosition(modeltest.Answering("db3", model.Primary, model.StateJoining, all...), noHistory, -1)}, false},
		"a node that has left":           {[]*model.Node{member("db1", "u1"), member("db2", "u1"), modeltest.AtPosition(modeltest.Answering("db3", model.Disconnected, model.StateInitialized), noHistory, -1)}, false},
	} {
		s := diagnoseGroup(3, c.nodes...)
		if got := slices.ContainsFunc(s.Findings, func(f model.Finding) bool { return f.Rule == "nameless" }); got != c.want {
			t.Errorf("%s: %s", name, ids(s))
		}
		if slices.Contains(effectsIn(s), model.EffectBootstrap) != c.want {
			t.Errorf("%s: advises %v", name, effectsIn(s))
		}
	}
}
