package collector

import (
	"slices"
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

func TestOnlyTheNewestViewOfAComponentListsANode(t *testing.T) {
	member := func(name string, view int64, members ...string) *model.Node {
		n := modeltest.Answering(name, model.Primary, model.StateSynced, members...)
		n.Sample.Status.ConfID = model.N(view)
		return n
	}
	for name, c := range map[string]struct {
		first, last *model.Node
		want        []bool
	}{
		"resumed after a hang": {member("db1", 8, "db1"), member("db2", 7, "db1", "db2"), []bool{true, false}},
		"sampled a view early": {member("db1", 8, "db1", "db2"), member("db2", 7, "db1", "db2"), []bool{true, true}},
		"has just joined":      {member("db1", 7, "db1"), member("db2", 8, "db1", "db2"), []bool{true, true}},
		"beside a bootstrap":   {member("db1", 8, "db1"), member("db2", 7, "db1", "db2", "db3"), []bool{true, true}},
		"a split brain":        {member("db1", 8, "db1"), member("db2", 1, "db2"), []bool{true, true}},
	} {
		markListed([]*model.Node{c.first, c.last})
		if got := []bool{c.first.Listed, c.last.Listed}; !slices.Equal(got, c.want) {
			t.Errorf("%s: listed %v, want %v", name, got, c.want)
		}
	}
}
