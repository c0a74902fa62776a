package rolling

import (
	"testing"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/collector/host/operations"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

func TestNoNodeIsDrainedIfAManagerKeepsAnyFromBeingRestarted(t *testing.T) {
	own := map[operations.Operation][]string{operations.Stop: {"stop-it"}, operations.Start: {"start-it"}}
	for _, c := range []struct {
		manager model.Manager
		custom  map[operations.Operation][]string
		refused bool
	}{
		{model.Manager{Kind: model.ManagerSystemd}, nil, false},
		{model.Manager{Kind: model.ManagerPacemaker}, own, true},
		{model.Manager{Kind: model.ManagerPacemaker, Suspended: true}, nil, true},
		{model.Manager{Kind: model.ManagerPacemaker, Suspended: true}, own, false},
		{model.Manager{Kind: model.ManagerMariaDBOperator, Suspended: true}, own, true},
	} {
		for node := range 3 {
			f := newFixture()
			f.Readings[node].Manager, f.Hosts.Custom = &c.manager, c.custom
			galera.Complete(f.Snapshot)
			p, err := Draft(f.order)
			if err != nil {
				t.Fatal(err)
			}
			if m := Next(f.View, p); (m.Kind == Refused && m.Code == actions.CodeManaged) != c.refused {
				t.Errorf("%+v on node %d: %+v", c, node+1, m)
			}
		}
	}
}

func TestNoRestartIsPrintedWhileANodeIsDown(t *testing.T) {
	f := newFixture()
	for _, n := range f.Snapshot.Nodes {
		n.Manager = &model.Manager{Kind: model.ManagerMariaDBOperator, Member: n.Name}
	}
	commands := func() int {
		var m steps.Move
		(&Assistant{view: f.View}).guide(&m, f.Snapshot, &f.order)
		return len(m.ByHand)
	}
	whole := commands()
	f.Snapshot.Nodes[2].Link = model.LinkDown
	if whole != 3 || commands() != 0 {
		t.Errorf("%d commands, and %d while a node is down", whole, commands())
	}
}

func TestTheOperatorsPrimaryIsRestartedLast(t *testing.T) {
	s := newFixture().Snapshot
	for _, primary := range s.Nodes {
		for _, n := range s.Nodes {
			n.Manager = &model.Manager{Kind: model.ManagerMariaDBOperator, Primary: n == primary}
		}
		if order := RestartOrder(s); order[2].Name != primary.Name {
			t.Errorf("%s is the primary: %v", primary.Name, order)
		}
	}
}
