package model

import "testing"

func TestANameFindsARowOnlyIfItIsUnique(t *testing.T) {
	here, moved := Member{Name: "g", Address: "a:3306"}, Member{Name: "g", Address: "b:3306"}
	n := &Node{Name: "g", Address: "a:3306"}
	if !n.IsRow(moved, []Member{moved}) || !n.IsRow(here, []Member{here, moved}) {
		t.Error("the node is not found")
	}
	if n.IsRow(moved, []Member{here, moved}) {
		t.Error("a second row with its name is taken for it")
	}
	n.Name, n.SharedName = "a", "g"
	if n.IsRow(moved, []Member{moved}) {
		t.Error("another node's row is taken for it")
	}
}

func TestACopiedNameDoesNotHideTheHostItCameFrom(t *testing.T) {
	for host, want := range map[string]bool{"db2": false, "ip-10-0-0-1": true} {
		n := &Node{Name: "db1", Address: "10.0.0.2:3306", Link: LinkUp, Sample: &Sample{Server: Server{NodeName: "db1", Hostname: host}}}
		n.Sample.Slow.Variables = &Variables{Values: map[string]string{"wsrep_cluster_address": "gcomm://db1,db2,db3"}}
		if got := n.IsPeer(Peer{"db1", GroupPort}); got != want {
			t.Errorf("db1 on host %s is the peer db1: %v", host, got)
		}
	}
}
