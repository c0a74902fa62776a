package ui

import (
	"context"
	"io"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/alter"
	"github.com/galeratop/galeratop/collector/inspect"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/ui/console"
)

func TestTheHeaviestStatementOfACalmDemoGetsItsIndex(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := onDemo(t, "calm", 80, 24, io.Discard).shows("3 of 3 nodes Synced").Press("5").shows("sessions")
		time.Sleep(10 * time.Second)
		s.Press("e").shows("ADD INDEX").Press("F").shows("Type shop-prod")
	})
}

func TestABadDeploymentIsMendedByKeyboard(t *testing.T) {
	testkit.SkipIfShort(t)
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		sim, err := demo.Start(context.Background(), demo.Options{
			Portless: true, Threads: 4, Seed: actiontest.Seed(t), Scenario: "bad-deployment", Balancing: demo.OneBalancer(),
		})
		actiontest.Must(t, err)
		t.Cleanup(func() { _ = sim.Close() })
		inspector := inspect.NewInspector(sim.Driver)
		inspector.ExplainDriver = sim.ExplainDriver
		opt := console.Options{Interval: time.Second, Cluster: "shop-prod", Output: io.Discard, Inspector: inspector, ShortWaits: true}
		audit := &actions.Audit{Path: filepath.Join(t.TempDir(), "audit.jsonl")}
		s := onScreen(t, 80, 24, audit.Path, sim.Addresses()[:1], sim.Driver, inventory.Hosts{}, opt, sim.Balancers()...)
		s.Press("5").showsWithin(time.Minute, "WARNING")
		time.Sleep(5 * time.Second) // on synctest's clock
		s.Press("e").shows("ADD INDEX").Press("F").shows("Type shop-prod").Press("shop-prod", "Enter")
		s.showsWithin(3*time.Minute, "Done:", " OK ", "before", "after")
		h, err := audit.History("shop-prod")
		actiontest.Must(t, err)
		changed := map[string]bool{}
		for _, r := range h.Runs {
			if r.Action == alter.Index && r.Stage == actions.Done.String() {
				changed[r.Steps[0].Node] = true
			}
		}
		if left := alter.Standing(h, time.Now()); len(changed) != 3 || left != nil {
			t.Errorf("changed: %v, unfinished: %+v", changed, left)
		}
	})
}
