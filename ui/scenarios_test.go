package ui

import (
	"context"
	"io"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/ui/console"
)

// task starts the console on a demo scenario, as a first-time user sees it.
func task(t *testing.T, scenario string, width, height int, do func(*labScreen, *demo.Cluster)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		sim, err := demo.Start(context.Background(), demo.Options{Portless: true, Scenario: scenario})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = sim.Close() })
		opt := console.Options{Interval: time.Second, Cluster: "shop-prod", Output: io.Discard}
		do(onScreen(t, width, height, t.TempDir()+"/audit.jsonl", sim.Addresses()[:1], sim.Driver, inventory.Hosts{}, opt),
			sim)
	})
}

func TestTheFirstScreenNamesTheNodeThatStallsTheWriters(t *testing.T) {
	for _, size := range [][2]int{{80, 24}, {160, 50}} {
		task(t, "flow-control", size[0], size[1], func(s *labScreen, _ *demo.Cluster) {
			s.showsWithin(time.Minute, "Writes are ", ": db3 has a slow disk", "▲ Synced, slow disk")
		})
	}
}

func TestARunawayReportIsChosenAndEndedOnTheFirstScreen(t *testing.T) {
	t.Parallel()
	for _, size := range [][2]int{{80, 24}, {160, 50}} {
		task(t, "runaway", size[0], size[1], func(s *labScreen, _ *demo.Cluster) {
			s.showsWithin(time.Minute, "report", " 30s").Press("/", "c.email, COUNT", "Enter", "End")
			s.shows("x kill query").Press("x").shows("Kill the query of thread", "SELECT c.email, COUNT(*) AS n")
			s.Press("y").shows("Finished", "1 done")
		})
	}
}

func TestASplitBrainIsUnderstoodWithOneKeyFromTheFirstScreen(t *testing.T) {
	for _, size := range [][2]int{{80, 24}, {160, 50}} {
		task(t, "split-brain", size[0], size[1], func(s *labScreen, _ *demo.Cluster) {
			s.showsWithin(time.Minute, "SPLIT BRAIN: db1+db2 and db3 both accept writ", "2 members", "1 member").Press("v")
			s.shows("What it means", "What to do").shows("Choose")
		})
	}
}

func TestNoScreenIsReassuringAboutWhatGotWorseOrIsUnknown(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ scenario, once, pane, then string }{
		{"split-brain", "SPLIT BRAIN", "2", "by SST only"},
		{"split-brain", "SPLIT BRAIN", "8", "superseded after"},
		{"gcomm", "would bootstrap again is unknown", "2", "check its wsrep_cluster_address"},
		{"full-crash", "Running: unknown", "2", "unknown: no Primary node answers"},
		{"metadata-lock", ", idle in a transaction", "1", "kill: select a thread"},
	} {
		task(t, c.scenario, 160, 50, func(s *labScreen, _ *demo.Cluster) { s.showsWithin(time.Minute, c.once).Press(c.pane).shows(c.then) })
	}
}
