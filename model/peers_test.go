package model_test

import (
	"slices"
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

func TestAClusterAddressNamesMembersByTheirPlaceInTheGroup(t *testing.T) {
	for address, want := range map[string][]model.Peer{
		"":                                    nil,
		"gcomm://":                            nil,
		"gcomm://0.0.0.0":                     nil,
		"gcomm://db1,db2:4667, db1":           {{"db1", 4567}, {"db2", 4667}},
		"gcomm://[fd00::3]:5000,fd00::4?a=b":  {{"fd00::3", 5000}, {"fd00::4", 4567}},
		`"gcomm://tcp://10.0.0.1:4567,db2:x"`: {{"10.0.0.1", 4567}, {"db2", 4567}},
		"dummy://db1":                         nil,
	} {
		if got := model.Peers(address, model.GroupPort); !slices.Equal(got, want) {
			t.Errorf("%q names %v, not %v", address, got, want)
		}
	}
}

func TestANodeIsFoundByAnyOfItsNamesAndByItsPortInTheGroup(t *testing.T) {
	n := modeltest.With(modeltest.Synced("db1", "db1"), "wsrep_node_address", "192.168.0.1")
	n.Sample.Server.Hostname = "db1.shop.example"
	n.Aliases = []string{"proxy:3306"}
	modeltest.With(n, "wsrep_provider_options", "base_host = 192.168.0.1; gmcast.listen_addr = tcp://0.0.0.0:4667;")
	for p, want := range map[model.Peer]bool{
		{"db1", 4667}: true, {"DB1.shop.example", 4667}: true, {"192.168.0.1", 4667}: true, {"proxy", 4667}: true,
		{"db1", 4567}: false, {"db1.other.example", 4667}: false, {"db2", 4667}: false, {"192.168", 4667}: false,
		{"db1", 3306}: true, // the client port, listed by mistake
	} {
		if n.IsPeer(p) != want {
			t.Errorf("%v is the node: %v", p, !want)
		}
	}
}
