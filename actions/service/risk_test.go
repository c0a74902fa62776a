package service

import (
	"slices"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/model/judge/effect"
)

func TestEveryOperationThatCanHurtHasARisk(t *testing.T) {
	// A hold is not among them, because these hosts cannot place one.
	harmless := []string{RecoverPosition, CopyData, ClearLeftovers}
	for _, row := range hostRows {
		m := newMachines()
		switch {
		case row.does.Elects():
			m = allDown()
		case row.id == Kill:
			m.longSilent(1)
		case row.id != Stop && row.id != Restart:
			m.stop(1, 50) // This is too far behind for an IST.
		}
		p := m.plan(actions.Session{}, row.id)
		actiontest.CheckRisks(t, p, !slices.Contains(harmless, row.id))
		if row.does.Elects() && p.Risks()[0] != effect.SplitBrain {
			t.Errorf("%s: the first risk is %q, want the split brain", row.id, p.Risks()[0])
		}
		if (row.replaces || row.id == Start) && !strings.Contains(p.Risks()[0], "all data is replaced") {
			t.Errorf("%s: the first risk is %q, want the loss of the data", row.id, p.Risks()[0])
		}
	}
}

func TestTheRouteNamesTheTransport(t *testing.T) {
	for prefix, want := range map[string]string{
		"ssh {host} sudo -n":        "On db1, over ssh.",
		"kubectl exec {host} --":    "On db1, over kubectl.",
		"ssh {host} docker exec db": "On db1, over ssh and docker.",
		"/opt/reach {host}":         "On db1, over the configured host_command.",
		"sudo -n":                   "On this machine.",
		"":                          "On this machine.",
	} {
		m := newMachines()
		m.hosts.Transport.Prefix = strings.Fields(prefix)
		if got := m.plan(actions.Session{}, Stop).Route; got != want {
			t.Errorf("the route of %q is %q, want %q", prefix, got, want)
		}
	}
}
