package diagnosis

import (
	"strings"
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

// sites are the clusters east and west; west replicates from east.
func sites() []*model.Node {
	var out []*model.Node
	for _, cluster := range []string{"east", "west"} {
		for _, i := range []string{"1", "2", "3"} {
			n := modeltest.Synced(cluster+i, cluster+"1", cluster+"2", cluster+"3")
			n.Sample.Server.ClusterName = cluster
			out = append(out, n)
		}
	}
	out[3].Sample.Slow.Replication = &model.Replication{Sources: []model.Source{{Host: "east1", Port: model.N(3306), Receives: model.On, Applies: model.On}}}
	return out
}

func TestTwoClustersThatReplicateAreNoSplitBrain(t *testing.T) {
	s := diagnoseGroup(6, sites()...)
	if len(s.Findings) > 0 || s.Headline.Level != model.LevelOK || !strings.HasPrefix(s.Headline.Text, "3 of 3 nodes Synced, Primary, with cluster west linked") {
		t.Errorf("%s: %s", s.Headline.Text, ids(s))
	}
}

func TestTroubleOfALinkedClusterIsReportedWithItsName(t *testing.T) {
	nodes := sites()
	for i, n := range nodes[3:] {
		cut := modeltest.NonPrimary(n.Name, n.Name)
		cut.Sample.Server.ClusterName, cut.Sample.Slow.Replication = "west", n.Sample.Slow.Replication
		nodes[3+i] = cut
	}
	s := diagnoseGroup(12, nodes...)
	if len(s.Findings) == 0 {
		t.Fatal("nothing is found")
	}
	for _, f := range s.Findings {
		if f.Cluster != "west" || f.Recover || !strings.HasPrefix(f.Title, "west: ") {
			t.Errorf("%+v", f)
		}
	}
}

func TestFindingsOfTheHomeClusterComeFirst(t *testing.T) {
	nodes := sites()
	for i, n := range nodes { // two members each: neither survives a crash
		if i%3 < 2 {
			n.Sample.Status.IncomingAddrs, n.Sample.Status.ClusterSize = nodes[i/3*3].Address+","+nodes[i/3*3+1].Address, model.N(2)
		}
	}
	for range 20 {
		s := diagnoseGroup(6, nodes[0], nodes[1], nodes[3], nodes[4])
		if len(s.Findings) < 2 || s.Findings[0].Cluster != "" {
			t.Fatalf("%s: %s", ids(s), s.Headline.Text)
		}
	}
}
