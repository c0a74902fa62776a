package ui

import (
	"context"
	"io"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/host"
	"github.com/galeratop/galeratop/demo"
	"github.com/galeratop/galeratop/internal/actiontest"
	"github.com/galeratop/galeratop/ui/console"
)

// onSimulatedHosts starts the console on a simulated cluster, with host access.
func onSimulatedHosts(t *testing.T, opt console.Options) (*labScreen, *demo.Cluster) {
	t.Helper()
	sim, err := demo.Start(context.Background(), demo.Options{Portless: true, Threads: 4, Seed: actiontest.Seed(t), Speed: 5})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = sim.Close() })
	opt.Interval, opt.Cluster, opt.Output = 200*time.Millisecond, "shop-prod", io.Discard
	hosts := actions.Hosts{Way: host.Way{Prefix: []string{"ssh", "{host}"}, Through: sim.RunOnHost}, Name: sim.HostOf}
	return onHosts(t, sim.Addresses()[:1], sim.Driver, hosts, opt).shows("3 of 3 nodes Synced"), sim
}

// inject applies actions to the simulated cluster.
func (s *labScreen) happens(sim *demo.Cluster, all ...demo.Action) *labScreen {
	s.t.Helper()
	for _, a := range all {
		if err := sim.Do(a); err != nil {
			s.t.Fatal(err)
		}
	}
	return s
}

func TestACrashedNodeIsStartedFromTheKeyboardAndComesBackByIST(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s, sim := onSimulatedHosts(t, console.Options{})
		s.Press("Down", "Down").happens(sim, demo.Action{Do: demo.Crash, Node: "db2"}).shows("✗ no answer")
		s.Press("a").shows("Actions on db2", "On its host: service").Press("starts the service").shows("Shows the plan; confirm by typing").Press("Enter")
		s.shows("Start the server of db2", "systemctl start mariadb", "met").spells().shows("Finished", "1 done", "Synced; it came back by IST").Press("Esc")
		s.shows("3 of 3 nodes Synced")
	})
}

func TestAnSSTIsForcedFromTheKeyboardAndACopyIsKept(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s, sim := onSimulatedHosts(t, console.Options{})
		s.happens(sim, demo.Action{Do: demo.Stop, Node: "db3"}).shows("✗ no answer").Press(":", "force-sst-copy db3", "Enter")
		s.shows("Copy the data of db3 and let it come back by SST", "Type shop-prod and Enter").Press("db3", "Enter").shows(`"db3" is not "shop-prod": nothing was run`)
		s.spells().showsWithin(2*time.Minute, "Finished", " done", "it came back by SST").Press("Esc").shows("3 of 3 nodes Synced")
	})
}

func TestWhatADeadTransferLeftIsClearedFromTheKeyboard(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s, sim := onSimulatedHosts(t, console.Options{})
		s.Press("Down", "Down", "Down").happens(sim, demo.Action{Do: demo.Stop, Node: "db3"}).shows("✗ no answer")
		s.happens(sim, demo.Action{Do: demo.Wipe, Node: "db3"}, demo.Action{Do: demo.Launch, Node: "db3"}).shows("receives its data")
		s.happens(sim, demo.Action{Do: demo.Strand, Node: "db3"}).Press("a", "leftovers").shows("confirm by typing db3").Press("Enter")
		s.shows("Remove failed state transfer leftovers on db3", "sst_in_progress").spells().shows("Finished", "done")
	})
}
