package service

import (
	"net/netip"
	"slices"
	"testing"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/preflight"
	"github.com/galeratop/galeratop/model/judge/effect"
)

func TestEveryOperationDeclaresWhatItDoesAndEveryGuardIsProved(t *testing.T) {
	for _, row := range hostRows {
		if row.does == nil {
			t.Errorf("%s does not declare what it does", row.id)
		}
	}
	for g := range effect.Count {
		if len(checksOf(g)) == 0 {
			t.Errorf("nothing proves guard %d", g)
		}
	}
}

func TestTwoNodesNeverShareOneDataDirectory(t *testing.T) {
	for second, refused := range map[string]bool{"10.0.0.1": true, "10.0.0.2": false} {
		m := allDown()
		for i, address := range []string{"10.0.0.1", second} {
			m.readings[i].Start = &preflight.Facts{Around: &preflight.Around{}}
			m.readings[i].Start.Around.Network.Value.Addresses = []netip.Addr{netip.MustParseAddr(address)}
		}
		checks := m.plan(actions.Session{}, Bootstrap).Checks
		if slices.ContainsFunc(checks, func(c actions.Check) bool { return c.ID.Name == "same-data" }) != refused {
			t.Errorf("%s: %+v", second, checks)
		}
	}
}
