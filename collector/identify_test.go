package collector

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/member"
	"github.com/galeratop/galeratop/model"
)

// hostsBehind answers for db1 to db3, and for a virtual IP that one of them may hold.
func hostsBehind(holder string, dead ...string) identifier {
	return func(_ context.Context, n *model.Node) (*member.Identity, error) {
		name := strings.NewReplacer(":3306", "", ".shop", "", "vip", holder).Replace(n.Address)
		if name == "" || slices.Contains(dead, name) {
			return nil, errors.New("no route to host")
		}
		id := &member.Identity{Key: name, Hostname: name, NodeName: name, Galera: true}
		for _, listed := range []string{"db1", "db2", "db3"} {
			m := member.Member{Peer: model.Peer{Host: listed, Port: 4567}, SQLPort: 3306, Names: []string{listed}}
			if listed == name {
				id.Own = m
			} else {
				id.Peers = append(id.Peers, m)
			}
		}
		return id, nil
	}
}

func TestANodeBehindAVirtualIPIsReadAtItsOwnAddress(t *testing.T) {
	for name, c := range map[string]struct {
		ask              identifier
		remembered, want string
	}{
		"it holds the address":         {hostsBehind("db1"), "db1:3306", "db1:3306"},
		"nobody does":                  {hostsBehind(""), "db1:3306", "db1:3306"},
		"another does":                 {hostsBehind("db2"), "db1:3306", "db1:3306"},
		"another does, and it is dead": {hostsBehind("db2", "db1"), "db1:3306", "db1:3306"},
		"nothing is remembered":        {hostsBehind("db2"), "", "db2:3306"},
	} {
		told, address := locate(t.Context(), c.ask, model.Node{Address: "vip:3306"}, c.remembered, true)
		if address != c.want || (told != nil && told.Key+":3306" != c.want) {
			t.Errorf("%s: %s, %+v", name, address, told)
		}
	}
}

func TestTwoNamesOfAStoppedNodeLeadToEachMemberOnce(t *testing.T) {
	a := idleAssembler(t)
	for _, address := range []string{"db1:3306", "db1.shop:3306"} {
		n := a.add(address)
		n.recordFailure(&model.Failure{Kind: model.FailRefused})
		told, _ := hostsBehind("")(t.Context(), &model.Node{Address: address})
		a.takeIdentity(n, told, address)
	}
	a.addListed()
	if len(a.nodes) != 3 || a.nodes.byAddress("db1.shop:3306") != a.nodes[0] || a.nodes.byAddress("db3:3306") == nil {
		t.Errorf("%d nodes", len(a.nodes))
	}
}

func TestARememberedArbitratorIsNoServerUnlessItsHostSaysSo(t *testing.T) {
	for _, isServer := range []bool{false, true} {
		a := idleAssembler(t)
		a.own.Arbitrators = []string{"db3:4567"}
		n := a.add("db3:3306")
		n.lead, n.group, n.identity.told = true, "db3:4567", &member.Identity{Galera: isServer}
		n.recordFailure(&model.Failure{Kind: model.FailRefused})
		a.probeArbitrators(time.Now())
		if slices.Contains(a.nodes, n) != isServer {
			t.Errorf("a server: %v, arbitrators: %v", isServer, a.garbds)
		}
	}
}

func TestASlowHostDoesNotMakeAServerOfARememberedArbitrator(t *testing.T) {
	a, asked := idleAssembler(t), time.Now()
	a.own.Arbitrators = []string{"db3:4567"}
	n := a.add("db3:3306")
	n.lead, n.group, n.identity = true, "db3:4567", hostIdentity{busy: true, began: asked}
	n.recordFailure(&model.Failure{Kind: model.FailRefused})
	for _, waited := range []time.Duration{0, arbitratorPatience} {
		if a.probeArbitrators(asked.Add(waited)); slices.Contains(a.nodes, n) != (waited == 0) {
			t.Errorf("after %s, the arbitrators are %v", waited, a.garbds)
		}
	}
}
