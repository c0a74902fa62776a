package collector

import (
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
)

func TestPodsAreTheOnlyNodesWhateverIsAnnounced(t *testing.T) {
	a := idleAssembler(t)
	run := func(ips ...string) {
		var pods model.Pods
		for i, ip := range ips {
			name := "db-" + string(rune('0'+i))
			pods.Members = append(pods.Members, model.PodMember{Address: name + ":3306", IPs: []string{ip}, Pod: &model.Pod{Name: name}})
		}
		a.c.options.Pods = func() model.Pods { return pods }
		a.followPods(time.Now())
	}
	run("10.0.0.1", "10.0.0.2", "10.0.0.3")
	answer(a, "db-0:3306", "first", "10.0.0.1:3306", "10.0.0.1:3306,10.0.0.2:3306,db-2.db.shop.svc:3306,10.0.0.9:3306")
	a.followLeads(time.Now().Add(time.Minute))
	if got := addressesOf(a, false); !slices.Equal(got, []string{"db-0:3306", "db-1:3306", "db-2:3306"}) || len(a.hosts) > 0 {
		t.Fatalf("the nodes are %v, and %v were looked up", got, a.hosts)
	}
	for _, n := range a.nodes {
		if n.member.IsZero() {
			t.Errorf("%s is not recognised in the group", n.address)
		}
	}

	run("10.0.0.2", "10.0.0.4") // scaled down, and one has the address that another had
	answer(a, "db-0:3306", "made anew", "10.0.0.2:3306", "10.0.0.2:3306,10.0.0.4:3306")
	if len(a.nodes) != 2 || a.nodes[0].elsewhere > 0 || a.nodes[1].hasAddress("10.0.0.2:3306") {
		t.Errorf("%d nodes; the first was elsewhere %d times; the second has %v", len(a.nodes), a.nodes[0].elsewhere, a.nodes[1].aliases)
	}
}
