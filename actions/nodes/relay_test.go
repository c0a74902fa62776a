package nodes

import (
	"testing"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

func TestARelayIsNotStopped(t *testing.T) {
	w := actiontest.Group(model.FlavourMariaDB)
	refusal := func(node int) string {
		galera.Complete(w.Snapshot)
		if found := QuorumAfterStop(CaseOf(w.Snapshot, w.Nodes[node], nil)); found.Verdict != actions.Met {
			return found.Code
		}
		return ""
	}
	modeltest.Connect(w.Nodes, 3, [2]int{0, 2})
	if relay, end := refusal(1), refusal(0); relay != "relays" || end != "" {
		t.Errorf("the relay: %q; an end of the link: %q", relay, end)
	}
	modeltest.Connect(w.Nodes, 3)
	w.Nodes[0].Host.Sockets.View.ID--
	if got := refusal(1); got != "links-pending" {
		t.Errorf("with sockets of an older view: %q", got)
	}
}
