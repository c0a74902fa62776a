package serve

import (
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

func TestNodesAreFoundByWhatPeopleWriteInABalancer(t *testing.T) {
	first, second, third := modeltest.Synced("Alpha"), modeltest.Synced("beta"), modeltest.Silent("db3.shop.example")
	first.ID, first.Address, first.Sample.Server.Incoming = "1", "10.0.0.1:3306", "[fd00::1]:3306"
	second.ID, second.Address, second.Sample.Server.Incoming = "2", "10.0.0.1:3307", ""
	first.Sample.Server.Hostname, second.Sample.Server.Hostname, third.ID = "beta", "db2.shop.example", "3"
	known := namesOf([]*model.Node{first, second, third})
	for name, id := range map[string]string{
		"alpha": "1", "10.0.0.1:3306": "1", "[fd00::1]:3306": "1", "fd00::1": "1", "[fd00::1]": "1", "alpha.shop.example": "1",
		"beta": "2", "10.0.0.1:3307": "2", "DB2": "2", "db2.shop.example": "2",
		"db3": "3", "db3.shop.example:3306": "3",
		"10.0.0.1": "", "10.0.0.1:3308": "", "10": "", "db4": "", "": "",
	} {
		if got := known.find(name); got != id {
			t.Errorf("%q is node %q, want %q", name, got, id)
		}
	}
}

func TestANodeKeepsItsNameAtANewAddress(t *testing.T) {
	old, moved := modeltest.Synced("db1"), modeltest.Synced("db1")
	moved.ID, moved.Address, moved.Sample.Server.Incoming = "new", "10.0.0.9:3306", "10.0.0.9:3306"
	modeltest.Down(old)
	s := &model.Snapshot{Nodes: []*model.Node{old, moved}}
	old.Address, old.Sample.Server.Incoming = "10.0.0.1:3306", "10.0.0.1:3306"
	galera.Complete(s)
	if got := namesOf(s.Nodes).find("db1"); got != moved.ID {
		t.Errorf("db1 is %q", got)
	}
}
