package gather

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/galeratop/galeratop/model"
)

func TestNoPositionIsRecoveredWhilePacemakerIsInCharge(t *testing.T) {
	for _, managed := range []bool{true, false} {
		m := stoppedMachine()
		m["cat /data/grastate.dat"], m["ls -1 /run"], m["crm_node"] = fmt.Sprintf(state, -1, 0), "resource-agents\n", "db3\n"
		m["crm_mon"] = fmt.Sprintf(`<resources><resource id="db" resource_agent="ocf:heartbeat:galera" managed="%t"/></resources>`, managed)
		var tried atomic.Bool
		way := m.way()
		way.Through = func(ctx context.Context, name string, argv []string, out, errs io.Writer) (int, error) {
			if slices.ContainsFunc(argv, func(word string) bool { return strings.Contains(word, "recover") }) {
				tried.Store(true)
			}
			return m.way().Through(ctx, name, argv, out, errs)
		}
		f := Collect(t.Context(), Options{Transport: way, Dial: network(nil), Recover: true})
		if f.Manager == nil || f.Manager.Kind != model.ManagerPacemaker || tried.Load() == managed {
			t.Errorf("managed %t: tried %t, %+v, %s", managed, tried.Load(), f.Manager, f.NotRecovered)
		}
	}
}
