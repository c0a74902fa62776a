package service

import (
	"testing"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/model"
)

func TestOnlyADirectoryWithoutADatabaseHasNothingToKeep(t *testing.T) {
	s := &model.Snapshot{Nodes: []*model.Node{{ID: "db1", Name: "db1", Link: model.LinkDown}}}
	for empty, want := range map[bool]LossKind{true: LossEmpty, false: LossBehind} {
		r := &inventory.Reading{Node: "db1", State: &host.State{Empty: empty}}
		if v := LossOf(s, &actions.HostOrder{Node: "db1", Contained: true}, r); v.Kind != want {
			t.Errorf("empty is %v: got %+v, want kind %d", empty, v, want)
		}
	}
}
