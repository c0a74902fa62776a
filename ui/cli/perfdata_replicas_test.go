package cli

import (
	"slices"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

func TestPerfDataNeverPassesAnUnknownLagForNone(t *testing.T) {
	running := func(behind, delay int64) model.Source {
		return model.Source{Host: "old", Receives: model.On, Applies: model.On, Behind: model.N(behind), Delay: model.N(delay)}
	}
	stopped := model.Source{Host: "old", Receives: model.Off, Applies: model.Off}
	for name, c := range map[string]struct {
		links   []model.Source
		members bool
		want    string
	}{
		"current":               {[]model.Source{running(0, 0)}, false, "lag=0s age=0s lag_unknown=0"},
		"delayed":               {[]model.Source{running(3605, 3600)}, false, "lag=5s age=3605s delay=3600s lag_unknown=0"},
		"current and unknown":   {[]model.Source{running(0, 0), stopped}, false, "lag_unknown=1"},
		"late and unknown":      {[]model.Source{running(90, 0), stopped}, false, "lag=90s age=90s lag_unknown=1"},
		"a member stands by it": {[]model.Source{running(0, 0), stopped}, true, "lag=0s age=0s lag_unknown=0"},
	} {
		s := &model.Snapshot{}
		for i, l := range c.links {
			n := modeltest.Synced([]string{"db1", "db2"}[i], "db1", "db2")
			if !c.members {
				n.Sample.Status = model.Status{}
			}
			n.Sample.Slow.Replication = &model.Replication{Sources: []model.Source{l}}
			s.Nodes = append(s.Nodes, n)
		}
		isOther := func(f string) bool { return !strings.HasPrefix(f, "replica_") }
		got := slices.DeleteFunc(strings.Fields(PerfData(s)), isOther)
		if text := strings.NewReplacer("replica_", "", ";;;0", "").Replace(strings.Join(got, " ")); text != c.want {
			t.Errorf("%s: %s, want %s", name, text, c.want)
		}
	}
}
