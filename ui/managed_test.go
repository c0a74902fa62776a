package ui

import (
	"fmt"
	"testing"

	"github.com/galeratop/galeratop/actions/recovery"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/history"
	"github.com/galeratop/galeratop/ui/console"
)

// electionMove returns the step for three crashed nodes whose manager has these records. A node without a seqno there has
// stopped cleanly, before the others.
func electionMove(m model.Manager, member string, records ...model.ManagerRecord) *steps.Move {
	const stateID = "4a9c1f6e-0000-11f0-9b1e-8e0d5e3c1a77"
	e := &recovery.Evidence{
		Snapshot: &model.Snapshot{}, Readings: map[string]*inventory.Reading{},
		Hosts: &inventory.Hosts{Transport: transport.Transport{Prefix: []string{"ssh", "{host}"}}},
	}
	for i, record := range records {
		own, name := m, fmt.Sprint(member, i)
		own.Member, own.Record = name, &record
		state := &host.State{}
		state.Grastate.Value = &host.Grastate{Position: history.Position{UUID: stateID, Seqno: -1}}
		if !record.Seqno.Known {
			state.Grastate.Value.Seqno = int64(47000 + i)
		}
		if record.History != "" {
			state.Grastate.Value.UUID = record.History
		}
		e.Snapshot.Nodes = append(e.Snapshot.Nodes, &model.Node{ID: name, Name: name, Link: model.LinkDown, Expected: true, Manager: &own})
		e.Readings[name] = &inventory.Reading{Node: name, State: state}
	}
	return recovery.Next(e)
}

func TestGuidanceBesideAManagerLooksAsItDid(t *testing.T) {
	at := func(seqno int64) model.ManagerRecord { return model.ManagerRecord{Seqno: model.N(seqno)} }
	pacemaker := model.Manager{Kind: model.ManagerPacemaker, Resource: "galera-bundle", Primitive: "galera"}
	inShop := func(kind model.ManagerKind) model.Manager {
		return model.Manager{Kind: kind, Resource: "db", Namespace: "shop"}
	}
	chosen, stranger, none := at(48210), at(90000), model.ManagerRecord{}
	chosen.Chosen, stranger.History = true, "99999999-0000-11f0-9b1e-8e0d5e3c1a77"
	for name, m := range map[string]*steps.Move{
		"pacemaker":        electionMove(pacemaker, "controller-", at(48210), at(48377), none),
		"mariadb-operator": electionMove(inShop(model.ManagerMariaDBOperator), "db-", chosen, at(48377), at(48302)),
		"percona-operator": electionMove(inShop(model.ManagerPerconaOperator), "db-pxc-", at(48210), at(48377), stranger),
		"bitnami":          electionMove(inShop(model.ManagerBitnami), "db-", none, none, none),
	} {
		for _, size := range [][2]int{{160, 50}, {80, 24}} {
			t.Run(fmt.Sprintf("%s %dx%d", name, size[0], size[1]), func(t *testing.T) {
				withRecovery(t, m, console.Options{}, size[0], size[1], func(s *screen, _ *fakeGuide) {
					s.Golden(fmt.Sprintf("managed-%s-%dx%d", name, size[0], size[1]), false)
				})
			})
		}
	}
}
