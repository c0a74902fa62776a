package collector

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/roster"
	"github.com/galeratop/galeratop/model"
)

// A server may name new members all the time.
func TestMembersThatOnlyAServerNamesAreFewAndNotAsked(t *testing.T) {
	dialled := 0
	a := newAssembler(t.Context(), New(Options{Driver: nil}))
	a.spawn = func(func(context.Context)) context.CancelFunc { dialled++; return func() {} }
	for i := range 5000 {
		a.addMember(fmt.Sprintf("10.6.%d.%d:3306", i/250, i%250))
	}
	if len(a.nodes) > maxUntrusted || dialled > 0 {
		t.Errorf("%d nodes, %d pollers", len(a.nodes), dialled)
	}
	if a.addMember("/var/run/mysqld/mysqld.sock") != nil {
		t.Error("a server names a socket of this machine")
	}
	a.admit(time.Now())
	for _, n := range a.nodes {
		if n.failure == nil || n.failure.Kind != model.FailNotAccepted {
			t.Fatalf("%s: %+v", n.address, n.failure)
		}
	}
}

func TestOnlyTheServerOfATrustedHostIsTrusted(t *testing.T) {
	for address, trusted := range map[string]bool{
		"10.0.0.2:3306":        true,
		"10.0.0.2:9999":        false, // any user of that host can listen there
		"10.0.0.9:3306":        false,
		"db2.example.org:3306": true,
		"db3.example.org:3306": false, // whatever that name leads to now
	} {
		a := newAssembler(t.Context(), New(Options{Driver: nil}))
		a.rosterLoaded = true
		a.hosts["db2.example.org"] = nameLookup{addresses: []string{"10.0.0.3"}, at: time.Now()}
		a.hosts["db3.example.org"] = nameLookup{addresses: []string{"10.0.0.2"}, at: time.Now()}
		a.nodes = []*node{answering("10.0.0.1:3306", 3306, map[string]string{"wsrep_cluster_address": "gcomm://10.0.0.1,10.0.0.2,db2.example.org"})}
		if is, known := a.trusts(&node{id: address, address: address, untrusted: true}); is != trusted || !known {
			t.Errorf("%s: %v, %v", address, is, known)
		}
	}
}

func TestAServerNamesFewSourcesAndNoneOfThisMachine(t *testing.T) {
	a := newAssembler(t.Context(), New(Options{Driver: nil}))
	a.spawn = func(func(context.Context)) context.CancelFunc { return func() {} }
	n := answering("10.0.0.1:3306", 3306, nil)
	a.nodes = []*node{n}
	n.slow.Replication = &model.Replication{}
	for _, host := range []string{"/tmp/sock", "0.0.0.0", "localhost", "127.0.0.1"} {
		n.slow.Replication.Sources = append(n.slow.Replication.Sources, model.Source{Host: host, Port: model.N(3306)})
	}
	for i := range 5000 {
		n.slow.Replication.Sources = append(n.slow.Replication.Sources, model.Source{Host: fmt.Sprintf("10.7.%d.%d", i/250, i%250), Port: model.N(3306)})
	}
	a.followSources(n)
	if len(a.nodes) < 2 || len(a.nodes) > 1+maxSources {
		t.Errorf("%d nodes", len(a.nodes))
	}
	for _, o := range a.nodes[1:] {
		if !strings.HasPrefix(o.address, "10.7.") {
			t.Errorf("asks %s", o.address)
		}
	}
}

// Right after connecting, only a server's wsrep_cluster_address is known.
func TestMembersAreTrustedBeforeAServersVariablesAreRead(t *testing.T) {
	a := newAssembler(t.Context(), New(Options{Driver: nil}))
	a.rosterLoaded = true
	by := answering("10.0.0.1:13306", 13306, nil)
	by.sample.Server.Peers = "gcomm://10.0.0.1,10.0.0.2"
	a.nodes = []*node{by}
	if is, known := a.trusts(&node{id: "10.0.0.2:13306", address: "10.0.0.2:13306", untrusted: true}); !is || !known {
		t.Errorf("%v, %v", is, known)
	}
}

func TestInAFleetReplicationLeadsThePasswordToNoOtherCluster(t *testing.T) {
	a, by, _ := sourceWithReplicas(t, registration(2, "10.0.1.1"), registration(3, "10.0.0.9"))
	a.c.options.InFleet = true
	by.slow.Replication = &model.Replication{Sources: []model.Source{
		{Host: "10.0.1.1", Port: model.N(3306)}, {Host: "10.0.1.2", Port: model.N(3306)},
	}}
	accepting := func(name, address string) roster.Cluster {
		return roster.Cluster{Name: name, TracksAccepted: true, Nodes: []roster.Node{{Address: address, Accepted: time.Now()}}}
	}
	a.clusters = roster.Clusters{accepting("shop", "10.0.0.9:3306"), accepting("blog", "10.0.1.1:3306")}
	a.restoreNodes(&a.clusters[0], true, time.Now())
	a.followReplicas()
	a.followSources(by)
	a.admit(time.Now())
	a.nodes = slices.DeleteFunc(a.nodes, func(n *node) bool { return n.untrusted })
	if asked := a.others(); asked != "10.0.0.9:3306" {
		t.Errorf("asks %s", asked)
	}
}
