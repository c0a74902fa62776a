package gather

import (
	"context"
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

func TestAMemberWithTheNodesNameIsNotTheNode(t *testing.T) {
	for _, address := range []string{"", "127.9.0.1"} {
		other := modeltest.Synced("db3", "db3")
		other.Address = "127.9.0.1:3306"
		other.Sample.Slow.Variables = &model.Variables{Values: map[string]string{"wsrep_node_address": address}}
		f := Collect(t.Context(), Options{
			Transport: stoppedMachine().way(), Dial: network(nil),
			Query: func(context.Context, []string) (*model.Snapshot, string) {
				return &model.Snapshot{Nodes: []*model.Node{other}}, ""
			},
		})
		if f.Self != "" {
			t.Errorf("with wsrep_node_address %q it is taken for the stopped node", address)
		}
	}
}
