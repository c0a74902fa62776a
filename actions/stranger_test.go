package actions

import (
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/model"
)

// A member may announce any address and any name: the address of this machine, the name of db2.
func TestNoCommandIsRunForAMemberThatWasNotAccepted(t *testing.T) {
	for name, way := range map[string]transport.Transport{
		"by a way to each host": {Prefix: []string{"sh", "-c", "touch " + t.TempDir() + "/owned; exit 1", "{host}"}},
		"here":                  {Prefix: []string{}},
	} {
		h := &inventory.Hosts{Transport: way}
		n := &model.Node{ID: "127.0.0.1:3306", Name: "db2", Address: "127.0.0.1:3306", Failure: &model.Failure{Kind: model.FailNotAccepted}}
		r := h.Inspect(t.Context(), n, time.Now)
		if r.Err == nil || r.State != nil && r.State.Server.Known() {
			t.Errorf("%s: its host was read: %+v", name, r)
		}
		if way.PerHost() && !strings.Contains(r.Err.Error(), "not accepted") {
			t.Errorf("%s: %v", name, r.Err)
		}
	}
}

func TestTwoNodesOfOneNameAreConfirmedByTheirAddresses(t *testing.T) {
	s := &model.Snapshot{Nodes: []*model.Node{{ID: "a", Name: "db2", Address: "10.0.0.2:3306"}, {ID: "b", Name: "db2", Address: "10.6.6.6:3306"}, {ID: "c", Name: "db3", Address: "10.0.0.3:3306"}}}
	for i, want := range []string{"10.0.0.2:3306", "10.6.6.6:3306", "db3"} {
		if got := ConfirmName(s, s.Nodes[i]); got != want {
			t.Errorf("%s, not %s", got, want)
		}
	}
}
