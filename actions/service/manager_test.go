package service

import (
	"testing"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/host/operations"
	"github.com/galeratop/galeratop/model"
)

func TestNoOperationRunsBesideAManagerAndNoPhraseChangesThat(t *testing.T) {
	for _, kind := range model.ManagerKinds {
		for _, row := range hostRows {
			seen, read := allDown(), allDown()
			seen.Nodes[0].Manager, read.readings[0].Manager = &model.Manager{Kind: kind}, &model.Manager{Kind: kind}
			read.Nodes[0].Manager = &model.Manager{Kind: kind, Suspended: true} // it was resumed since
			for _, m := range []*machines{seen, read} {
				p := m.plan(actions.Session{}, row.id)
				if refused := p.RefusalCode() == actions.CodeManaged; refused != kind.Recovers() || refused && p.Waivers() != nil {
					t.Errorf("%s under %s: %q, waivers %v", row.id, kind, p.Refusal(), p.Waivers())
				}
			}
		}
	}
}

func TestABootstrapIsRefusedForTheManagerOfAnyNode(t *testing.T) {
	m := allDown()
	m.readings[2].Manager = &model.Manager{Kind: model.ManagerPacemaker}
	for id, want := range map[string]bool{Bootstrap: true, MarkAndBootstrap: true, MarkSafe: true, CopyData: false} {
		if p := m.plan(actions.Session{}, id); (p.RefusalCode() == actions.CodeManaged) != want {
			t.Errorf("%s: %q", id, p.Refusal())
		}
	}
}

func TestASuspendedManagerLetsThroughWhatDoesNotDependOnItsWayOfStarting(t *testing.T) {
	own := map[operations.Operation][]string{operations.Bootstrap: {"start-first"}}
	for _, c := range []struct {
		kind   model.ManagerKind
		id     string
		custom map[operations.Operation][]string
		want   string
	}{
		{model.ManagerPacemaker, CopyData, nil, ""},
		{model.ManagerPacemaker, Bootstrap, nil, actions.CodeManaged},
		{model.ManagerPacemaker, Bootstrap, own, ""},
		{model.ManagerMariaDBOperator, CopyData, nil, actions.CodeManaged},
		{model.ManagerPerconaOperator, Bootstrap, own, actions.CodeManaged},
	} {
		m := allDown()
		m.hosts.Custom = c.custom
		for _, r := range m.readings {
			r.Manager = &model.Manager{Kind: c.kind, Suspended: true}
		}
		if p := m.plan(actions.Session{}, c.id); p.RefusalCode() != c.want || c.want == "" && p.Refusal() != "" {
			t.Errorf("%+v: %q", c, p.Refusal())
		}
	}
}
