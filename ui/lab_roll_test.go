package ui

import (
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/actiontest"
	"github.com/galeratop/galeratop/ui/console"

	lab "github.com/galeratop/galeratop/internal/lab/cluster"
	"github.com/galeratop/galeratop/internal/lab/service"
)

// TestRealServersAreRestartedOneAfterTheOtherKeyByKey restarts three real servers
// under load: each comes back by IST, and writes never fail for want of a quorum.
func TestRealServersAreRestartedOneAfterTheOtherKeyByKey(t *testing.T) {
	t.Parallel()
	c := lab.Start(t, 3)
	load, err := c.Load(t.Context(), lab.LoadOptions{Threads: 3, Items: 1000, Pause: 20 * time.Millisecond})
	if err != nil {
		t.Fatal(err)
	}
	pids := map[string]int{}
	for _, n := range c.Nodes() {
		pids[n.Name] = n.PID()
	}
	h := service.Of(c)
	hosts := actions.Hosts{Way: h.Way, Own: h.Own, DefaultsFile: h.DefaultsFile}
	s := onHosts(t, c.Addresses(), actiontest.LabUser("ops"), hosts, console.Options{Interval: 500 * time.Millisecond, Cluster: "lab", Hasty: true}).shows("3 of 3 nodes Synced")
	s.Press(":", "rolling restart", "Enter").shows("3 servers, one after the other", "Type galera_lab")
	s.Press("lab", "Enter").shows(`"lab" is not "galera_lab`, "nothing was started")
	// On a busy machine the snapshot may be stale at confirmation. Nothing starts then, so confirm again.
	for s.spells().leaves(wanted); strings.Contains(s.text(), "the last sample is"); s.spells().leaves(wanted) {
		s.t.Log("the view was too old")
	}
	s.showsWithin(2*time.Minute, "3 of 3 done", "all nodes have been restarted")
	t.Log(s.text())
	for _, n := range c.Nodes() {
		if got := n.Transfer(); got != "IST" || n.PID() == pids[n.Name] {
			t.Errorf("%s came back by %q, process %d as before: %t", n.Name, got, n.PID(), n.PID() == pids[n.Name])
		}
	}
	did := load.Stop()
	whole(t, c, "shop.orders")
	var orders int64
	if err := c.Node(1).DB().QueryRowContext(t.Context(), "SELECT COUNT(*) FROM shop.orders").Scan(&orders); err != nil || did.Orders == 0 || orders < did.Orders {
		t.Errorf("%d orders are there, clients were told of %d: %v", orders, did.Orders, err)
	}
}
