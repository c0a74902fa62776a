package galera

import (
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

// pair is the cluster east, of east1 and east2, and west, of west1 and west2, which replicates from it.
func pair(linked bool) *model.Snapshot {
	s := &model.Snapshot{At: modeltest.Noon, Home: "east"}
	for _, cluster := range []string{"east", "west"} {
		for _, name := range []string{"1", "2"} {
			n := modeltest.Synced(cluster+name, cluster+"1", cluster+"2")
			n.Sample.Server.ClusterName = cluster
			s.Nodes = append(s.Nodes, n)
		}
	}
	if linked {
		s.Nodes[2].Sample.Slow.Replication = &model.Replication{Sources: []model.Source{{Host: "east1", Port: model.N(3306), Receives: model.On, Applies: model.On}}}
	}
	Complete(s)
	return s
}

func TestAClusterThatReplicatesFromThisOneStandsBesideIt(t *testing.T) {
	s := pair(true)
	if members := s.Members(); len(members.Nodes) != 2 || len(members.Components) != 1 || members.Nodes[0].Name != "east1" {
		t.Errorf("%d nodes, %d components are of east", len(members.Nodes), len(members.Components))
	}
	others := LinkedSnapshots(s)
	if len(others) != 1 || others[0].Cluster != "west" || len(others[0].Nodes) != 2 || len(others[0].Components) != 1 {
		t.Fatalf("%+v", others)
	}
	if west := ClusterOf(s, s.Nodes[3].ID); west.SolePrimary() == nil || len(west.Nodes) != 2 {
		t.Errorf("around west2 there are %d nodes", len(west.Nodes))
	}
	if s.SolePrimary() != nil {
		t.Error("the whole has one Primary Component only")
	}
}

func TestClustersWithoutALinkWereMeantToBeOne(t *testing.T) {
	if s := pair(false); s.LinkedClusters() != nil || len(s.Members().Nodes) != 4 {
		t.Errorf("%v", s.LinkedClusters())
	}
}
