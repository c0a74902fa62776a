package service

import (
	"testing"
	"testing/synctest"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/host"
	"github.com/galeratop/galeratop/demo"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
)

// Services are operated on simulated hosts as on real ones.
func TestServicesOfASimulatedClusterAreStoppedAndStarted(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, sim := actiontest.Simulated(t, demo.Options{Speed: 5}, actions.Session{Cluster: "shop-prod"})
		c.Options.Hosts = actions.Hosts{Transport: host.Transport{Prefix: []string{"ssh", "{host}"}, Through: sim.RunOnHost}, Name: sim.HostOf}
		effect(c, mustRun(c, "db2", Stop, "stopped at seqno"), "the rest stays Primary")
		awaitDown(c, "db2")
		effect(c, mustRun(c, "db2", Start, "Synced; it came back by IST"), "IST from ")
		if err := sim.Do(demo.Action{Do: demo.Crash, Node: "db3"}); err != nil {
			t.Fatal(err)
		}
		awaitDown(c, "db3")
		mustRun(c, "db3", Start, "Synced")
		mustRun(c, "db1", Restart, "Synced")
	})
}
