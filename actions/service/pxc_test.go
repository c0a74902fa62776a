package service

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/model"
)

// startAfterBoot begins the start of db2, whose unit refuses, and lets it wait for a moment.
func startAfterBoot(t *testing.T) (*actions.Run, *demo.Cluster) {
	t.Helper()
	c, sim := actiontest.Simulated(t, demo.Options{Flavour: model.FlavourPXC}, actions.Session{Cluster: "shop-prod"})
	c.Options.Hosts = inventory.Hosts{Transport: transport.Transport{Prefix: []string{"ssh", "{host}"}, Through: sim.RunOnHost}, Name: sim.HostOf}
	actiontest.Must(t, sim.Do(demo.Action{Do: demo.Reboot, Node: "db2"}))
	awaitDown(c, "db2")
	time.Sleep(20 * time.Second) // until the group has dropped it
	p := allowed(c, "db2", Start)
	predicts(c, p, "The start waits")
	run := c.Start(t.Context(), p)
	go func() {
		for range run.Progress() { // drain
		}
	}()
	time.Sleep(10 * time.Second)
	return run, sim
}

func TestAStartThatWaitsForTheUnitCanBeCancelled(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		run, _ := startAfterBoot(t)
		run.Cancel()
		if result := run.Result(); result.Stage != actions.Stopped {
			t.Errorf("%+v", result)
		}
	})
}

func TestAStartThatHasWaitedForTheUnitIsCheckedAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		run, sim := startAfterBoot(t)
		actiontest.Must(t, sim.Do(demo.Action{Do: demo.Crash, Node: "!db2"}))
		if result := run.Result(); result.Stage != actions.Stopped {
			t.Errorf("it is started without a Primary Component: %+v", result)
		}
	})
}
