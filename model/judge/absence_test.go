package judge

import (
	"testing"

	"github.com/galeratop/galeratop/model"
)

func TestAJoinerWithAClosedPortIsNotCalledDown(t *testing.T) {
	n := &model.Node{ID: "db3", Link: model.LinkDown, Failure: &model.Failure{Kind: model.FailRefused}}
	s := &model.Snapshot{Nodes: []*model.Node{n}}
	before := CalledDown(s, n)
	s.Transfers = []model.Transfer{{JoinerID: n.ID}}
	if during := CalledDown(s, n); !before || during {
		t.Errorf("down before its transfer: %t, during it: %t", before, during)
	}
}
