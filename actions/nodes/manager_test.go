package nodes

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

func TestWhatAmountsToAStopOrABootstrapIsRefusedBesideAManager(t *testing.T) {
	always := []string{"make-primary", "reconnect", "stop"}
	for manager, want := range map[model.Manager][]string{
		{Kind: model.ManagerSystemd}:                          nil,
		{Kind: model.ManagerPacemaker}:                        always,
		{Kind: model.ManagerPacemaker, Suspended: true}:       nil,
		{Kind: model.ManagerMariaDBOperator}:                  always,
		{Kind: model.ManagerMariaDBOperator, Suspended: true}: {"reconnect"},
		{Kind: model.ManagerPerconaOperator}:                  always,
		{Kind: model.ManagerBitnami}:                          append([]string{"drain-kill"}, always...),
	} {
		w := actiontest.Group(model.FlavourMariaDB)
		w.Nodes[0].Manager = &manager
		galera.Complete(w.Snapshot)
		var got []string
		for _, row := range nodeRows {
			if p := Plan(w.Snapshot, actions.Session{}, "db1", row.id, "1"); p.RefusalCode() == actions.CodeManaged && p.Waivers() == nil {
				got = append(got, row.id)
			}
		}
		if slices.Sort(got); !slices.Equal(got, want) {
			t.Errorf("%+v refuses %v, want %v", manager, got, want)
		}
		other := Plan(w.Snapshot, actions.Session{}, "db2", "make-primary", "")
		if (other.RefusalCode() == actions.CodeManaged) != manager.InCharge() {
			t.Errorf("%+v, on another node: %q", manager, other.Refusal())
		}
	}
}

func TestAStopIsNotSentIfAManagerHasTakenChargeSinceTheSnapshot(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, _ := actiontest.Simulated(t, demo.Options{}, actions.Session{})
		id := c.NodeID("db2")
		plan := func(s *model.Snapshot) *actions.Plan { return Plan(s, actions.Session{}, id, "stop", "") }
		p := plan(c.Until("a stop that may run", func(s *model.Snapshot) bool { return plan(s).Refusal() == "" }))
		c.Options.Hosts.Manager = func(context.Context, *model.Node) *model.Manager { return &model.Manager{Kind: model.ManagerPacemaker} }
		if result, _ := c.RunPlan(p); result.Code != actions.CodeManaged || result.Stage != actions.Stopped {
			t.Errorf("%+v", result)
		}
	})
}
