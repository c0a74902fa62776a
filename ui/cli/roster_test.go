package cli

import (
	"context"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/roster"
)

func TestAHostNameStandsForTheMemberAtItsAddress(t *testing.T) {
	now := time.Now()
	clusters := roster.Clusters{{Name: "shop", TracksAccepted: true, Nodes: []roster.Node{
		{Name: "db1", Address: "10.0.0.11:3306", Accepted: now},
		{Name: "spare", Address: "10.0.0.11:3307"},
		{Name: "db4", Address: "10.0.0.14:3306"},
		{Name: "a", Address: "10.0.0.15:3306"},
		{Name: "b", Address: "10.0.0.15:3307"},
		{Name: "10.0.0.16", Address: "10.6.6.6:3306"},
	}}}
	lookup := func(_ context.Context, name string) ([]string, error) {
		return map[string][]string{
			"db1.shop": {"10.0.0.11"}, "db4.shop": {"fd00::14", "10.0.0.14"}, "db5.shop": {"10.0.0.15"},
			"db6.shop": {"10.0.0.16"}, "db4.crm": {"10.1.0.14"},
		}[name], nil
	}
	for name, want := range map[string]string{
		"db4.shop": "10.0.0.14:3306", "db4.shop:3306": "10.0.0.14:3306", "db4.shop:3307": "",
		"db5.shop": "", "db5.shop:3307": "10.0.0.15:3307",
		"db1.shop": "10.0.0.11:3307", "db1.shop:3306": "10.0.0.11:3306",
		"db6.shop": "", "db4.crm": "", "db4.unknown": "",
	} {
		if got, err := resolveMember(t.Context(), lookup, clusters, name); got != want || (err == nil) != (want != "") {
			t.Errorf("%s: %q, %v", name, got, err)
		}
	}
}
