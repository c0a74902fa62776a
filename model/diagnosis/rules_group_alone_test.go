package diagnosis

import (
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

func TestAClusterOfOneThatJoinedNobodyIsReported(t *testing.T) {
	lone := func(peers string) *model.Node {
		n := modeltest.Synced("db3", "db3")
		n.Sample.Server.Peers = peers
		return n
	}
	pair := func() []*model.Node {
		a, b := modeltest.Synced("db1", "db1", "db2"), modeltest.Synced("db2", "db1", "db2")
		a.Sample.Server.Peers = "gcomm://"
		return []*model.Node{a, b}
	}
	for name, c := range map[string]struct {
		nodes []*model.Node
		want  string
	}{
		"an empty list":          {[]*model.Node{lone("gcomm://")}, "warning lone-founder"},
		"a list without a first": {[]*model.Node{lone("gcomm://,db1,db2")}, "warning lone-founder"},
		"the last that is left":  {[]*model.Node{lone("gcomm://db1,db2,db3")}, ""},
		"others have joined it":  {pair(), ""},
	} {
		s := diagnoseGroup(4, c.nodes...)
		if f := findingOf(s, "lone-founder"); (f != nil) != (c.want != "") || f != nil && ids(s) != c.want {
			t.Errorf("%s: %s", name, ids(s))
		}
	}
}
