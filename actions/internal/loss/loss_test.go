package loss

import (
	"testing"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/host"
	"github.com/galeratop/galeratop/model"
)

func TestAPositionProvesNothingAboutTablesThatAreNotReplicated(t *testing.T) {
	s := &model.Snapshot{Nodes: []*model.Node{{ID: "db1", Name: "db1", Link: model.LinkDown}}}
	for want, all := range map[Kind][]host.Part[[]string]{
		Nothing: {{}},
		Unknown: {{Value: []string{"app.legacy"}}, {Unknown: "sudo refuses"}},
	} {
		for _, tables := range all {
			r := &actions.Reading{Node: "db1", State: &host.State{}}
			r.State.Data.Value.Unreplicated = tables
			if v := Of(s, &actions.HostOrder{Node: "db1", Contained: true}, r); v.Kind != want {
				t.Errorf("%+v: %+v", tables, v)
			}
		}
	}
}
