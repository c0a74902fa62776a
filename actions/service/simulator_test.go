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

// Services are operated on simulated hosts as on real ones.
func TestServicesOfASimulatedClusterAreStoppedAndStarted(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, sim := actiontest.Simulated(t, demo.Options{Speed: 5}, actions.Session{Cluster: "shop-prod"})
		c.Options.Hosts = inventory.Hosts{Transport: transport.Transport{Prefix: []string{"ssh", "{host}"}, Through: sim.RunOnHost}, Name: sim.HostOf}
		predicts(c, mustRun(c, "db2", Stop, "stopped at seqno"), "The rest stays Primary")
		awaitDown(c, "db2")
		predicts(c, mustRun(c, "db2", Start, "it rejoined by IST"), "IST from ")
		if err := sim.Do(demo.Action{Do: demo.Crash, Node: "db3"}); err != nil {
			t.Fatal(err)
		}
		awaitDown(c, "db3")
		mustRun(c, "db3", Start, "Synced")
		mustRun(c, "db1", Restart, "Synced")
	})
}

func TestAnISTOfGalera3IsNotTakenForAnSST(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		pxc := demo.Options{Speed: 5, Flavour: model.FlavourPXC, Release: 50718}
		c, sim := actiontest.Simulated(t, pxc, actions.Session{Cluster: "shop-prod"})
		way := transport.Transport{Prefix: []string{"ssh", "{host}"}, Through: sim.RunOnHost}
		c.Options.Hosts = inventory.Hosts{Transport: way, Name: sim.HostOf}
		mustRun(c, "db2", Stop, "stopped at seqno")
		awaitDown(c, "db2")
		predicts(c, mustRun(c, "db2", Start, actions.ArrivalUnknown.String()), "IST from ")
	})
}

func TestAStopIsDoneAlthoughAMemberThatIsBehindStillListsTheNode(t *testing.T) {
	t.Parallel()
	w := actiontest.Group(model.FlavourMariaDB)
	before := w.Nodes[1]
	w = w.Later(time.Second)
	w.Silence(2)
	w.Status(1, "wsrep_cluster_size", "2", "wsrep_incoming_addresses", w.Nodes[0].Address+","+w.Nodes[2].Address)
	stopped := actiontest.CrashedReading()
	stopped.Node, stopped.At = before.ID, w.At
	for queue, want := range map[string]actions.Stage{"0": actions.Verifying, "900": actions.Done} {
		w.Status(3, "wsrep_local_recv_queue", queue)
		order := actions.HostOrder{Node: before.ID, Readings: []*inventory.Reading{stopped}}
		c := newHostCase(w.Snapshot, newSubject(w.Snapshot, hostRowOf(Stop), order), nil)
		c.before, c.startedAt = actiontest.Group(model.FlavourMariaDB).Nodes[1], actiontest.Noon
		if stage, text := hasStopped(c); stage != want {
			t.Errorf("with a queue of %s: %v, %s", queue, stage, text)
		}
	}
}
