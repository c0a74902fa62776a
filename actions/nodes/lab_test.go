package nodes

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
)

// The subtests share one cluster. All but the last leave it healthy.
func TestActionsOnNodesOfARealCluster(t *testing.T) {
	tier.Gate(t, tier.On105, tier.On118, tier.OnOtherLTS)
	t.Parallel()
	c := cluster.Start(t, 3, cluster.WithTimeouts(cluster.Short))
	actiontest.Must(t, c.Node(1).Exec(t.Context(), "CREATE DATABASE acting", "CREATE TABLE acting.stock (id INT PRIMARY KEY)"))
	for _, part := range []struct {
		name string
		run  func(*testing.T, *cluster.Cluster)
	}{
		{"settings are changed and restored", changeSettings},
		{"a drained node shows it, and serves those who come all the same", drainAndBack},
		{"connections of a drained node are closed", drainAndDisconnect},
		{"what another console changed is noticed", twoConsoles},
		{"an account without the privilege is told which", deniedAction},
		{"a healthy cluster has nobody to make Primary", nothingToMakePrimary},
		{"a node reconnects", reconnectNode},
		{"a hung node is evicted and comes back", evictAndBack},
		{"only the most advanced node of all is made Primary", mostAdvancedOnly},
		{"the quorum after a stop and a crash is as forecast", stopAsForecast},
	} {
		if !t.Run(part.name, func(t *testing.T) { part.run(t, c) }) {
			t.Fatal("the cluster may not be healthy any more")
		}
	}
}

func changeSettings(t *testing.T, c *cluster.Cluster) {
	console := actiontest.LabConsole(t, c, "ops", actions.Session{})
	for _, a := range []struct{ id, value, text, look, want, back string }{
		{"desync", "", "desynced", "SELECT @@wsrep_desync", "1", "0"},
		{"fc-limit", "64", "gcs.fc_limit is 64", "SELECT REGEXP_SUBSTR(@@wsrep_provider_options, 'gcs.fc_limit = [0-9]+')", "gcs.fc_limit = 64", "gcs.fc_limit = 16"},
		{"fc-factor", "0.5", "gcs.fc_factor is 0.5", "SELECT REGEXP_SUBSTR(@@wsrep_provider_options, 'gcs.fc_factor = [0-9.]+')", "gcs.fc_factor = 0.5", "gcs.fc_factor = 1"},
		{"appliers", "3", "is 3, and was 1", "SELECT @@wsrep_slave_threads", "3", "1"},
		{
			"weight", "2", "total weight is 4", "SELECT REGEXP_SUBSTR(@@wsrep_provider_options, 'pc.weight = [0-9]+')",
			"pc.weight = 2", "pc.weight = 1",
		},
	} {
		p := mustRun(console, "db2", a.id, a.value, a.text)
		if got := actiontest.Scalar(t, c.Node(2), a.look); got != a.want {
			t.Errorf("%s: the server has %q, not %q", a.id, got, a.want)
		}
		if a.id == "weight" && actiontest.Status(t, c.Node(1), "wsrep_cluster_weight") != "4" {
			t.Error("the group does not know the new weight")
		}
		mustUndo(console, p)
		if got := actiontest.Scalar(t, c.Node(2), a.look); got != a.back {
			t.Errorf("%s: undone, the server has %q, not %q", a.id, got, a.back)
		}
	}
}

// refusedByNode reports whether err is 1047, "WSREP has not yet prepared node for application use".
func refusedByNode(err error) bool {
	var e *mysql.MySQLError
	return errors.As(err, &e) && e.Number == 1047
}

func drainAndBack(t *testing.T, c *cluster.Cluster) {
	console := actiontest.LabConsole(t, c, "ops", actions.Session{})
	client := actiontest.LabClient(t, c.Node(2), "acting")
	actiontest.Must(t, actiontest.Drain(t.Context(), client, "SELECT COUNT(*) FROM stock"))
	p := mustRun(console, "db2", "drain", "", "wants no clients")
	actiontest.Must(t, actiontest.Drain(t.Context(), client, "SELECT COUNT(*) FROM stock"))
	if got := actiontest.Status(t, c.Node(2), "wsrep_local_state_comment"); got != "Donor/Desynced" {
		t.Errorf("the drained node is %s", got)
	}
	mustUndo(console, p)
	actiontest.Must(t, actiontest.Drain(t.Context(), client, "SELECT COUNT(*) FROM stock"))
}

func drainAndDisconnect(t *testing.T, c *cluster.Cluster) {
	console := actiontest.LabConsole(t, c, "ops", actions.Session{})
	client := actiontest.LabClient(t, c.Node(2), "acting")
	p := mustRun(console, "db2", "drain-kill", "", "steps took effect")
	if err := actiontest.Drain(t.Context(), client, "SELECT 1"); err == nil || refusedByNode(err) {
		t.Errorf("the client got %v, its connection is still there", err)
	}
	mustUndo(console, p)
	actiontest.Must(t, actiontest.Drain(t.Context(), actiontest.LabClient(t, c.Node(2), "acting"), "SELECT COUNT(*) FROM stock"))
}

func twoConsoles(t *testing.T, c *cluster.Cluster) {
	first, second := actiontest.LabConsole(t, c, "ops", actions.Session{}), actiontest.LabConsole(t, c, "ops", actions.Session{})
	late := ready(first, "db3", "fc-limit", "100")
	quick := mustRun(second, "db3", "fc-limit", "50", "gcs.fc_limit is 50")
	result, _ := first.RunPlan(late)
	if !actiontest.StoppedFor(result, "changed-by-other: gcs.fc_limit db3 50 16") {
		t.Errorf("%+v", result)
	}
	mustUndo(second, quick)
}

func deniedAction(t *testing.T, c *cluster.Cluster) {
	console := actiontest.LabConsole(t, c, "ops", actions.Session{})
	console.Options.Driver = actiontest.LabUser("mon") // as after a REVOKE that no plan has seen yet
	for _, a := range []struct{ id, grant string }{{"desync", "GRANT SUPER"}, {"stop", "GRANT SHUTDOWN"}} {
		result, _ := console.RunPlan(ready(console, "db3", a.id, ""))
		if result.Stage != actions.Wrong || !strings.Contains(result.Text, a.grant) {
			t.Errorf("%s: %+v", a.id, result)
		}
	}
}

func nothingToMakePrimary(t *testing.T, c *cluster.Cluster) {
	console := actiontest.LabConsole(t, c, "ops", actions.Session{})
	for _, name := range []string{"db1", "db2", "db3"} {
		p := Plan(console.Latest(), console.Options.Session, console.NodeID(name), "make-primary", "")
		if !actiontest.RefusedFor(p, "already-primary") || p.Waivers() != nil {
			t.Errorf("%s: %q, %v", name, actiontest.RefusalText(p), p.Waivers())
		}
	}
}

func reconnectNode(t *testing.T, c *cluster.Cluster) {
	console := actiontest.LabConsole(t, c, "ops", actions.Session{})
	before := actiontest.Status(t, c.Node(2), "wsrep_gcomm_uuid")
	mustRun(console, "db2", "reconnect", "", "back in the cluster and Synced")
	if after := actiontest.Status(t, c.Node(2), "wsrep_gcomm_uuid"); after == before {
		t.Error("it has the id in the group that it had before")
	}
}

func evictAndBack(t *testing.T, c *cluster.Cluster) {
	console := actiontest.LabConsole(t, c, "ops", actions.Session{})
	actiontest.Must(t, c.SetTimeouts(t.Context(), cluster.Long)) // or the group would drop the node by itself
	actiontest.Must(t, c.Node(3).Hang())
	mustRun(console, "db3", "evict", "", "steps took effect")
	for _, i := range []int{1, 2} {
		if got := actiontest.Status(t, c.Node(i), "wsrep_cluster_size"); got != "2" {
			t.Errorf("db%d sees %s members", i, got)
		}
	}
	actiontest.Must(t, c.Node(3).Resume())
	console.Until("the evicted node as one without a group", func(s *model.Snapshot) bool {
		n := s.Node(console.NodeID("db3"))
		return n.Up() && n.Status().ClusterStatus == model.Disconnected
	})
	reconnectAtRisk(console, "db3")
	mustRun(console, "db3", "unevict", "", "steps took effect")
	actiontest.Must(t, c.SetTimeouts(t.Context(), cluster.Short))
}

func mostAdvancedOnly(t *testing.T, c *cluster.Cluster) {
	console := actiontest.LabConsole(t, c, "ops", actions.Session{Cluster: "shop"})
	actiontest.Must(t, c.Node(3).Isolate(t.Context()))
	console.WaitNonPrimary("db3")
	p := Plan(console.Latest(), console.Options.Session, console.NodeID("db3"), "make-primary", "")
	if !actiontest.RefusedFor(p, "primary-exists: db1 db2") || p.Waivers() != nil {
		t.Errorf("%q, %v", actiontest.RefusalText(p), p.Waivers())
	}
	for i := range 5 {
		actiontest.Must(t, c.Node(1).Exec(t.Context(), fmt.Sprintf("INSERT INTO acting.stock VALUES (%d)", 100+i)))
	}
	actiontest.Must(t, c.Node(1).Isolate(t.Context()))
	console.WaitNonPrimary("db1", "db2")
	p = Plan(console.Latest(), console.Options.Session, console.NodeID("db3"), "make-primary", "")
	if !actiontest.RefusedFor(p, "behind: db3 db1") || p.Waivers() != nil {
		t.Errorf("%q, %v", actiontest.RefusalText(p), p.Waivers())
	}
	// Another console is quicker: the second pc.bootstrap does not happen.
	second := actiontest.LabConsole(t, c, "ops", actions.Session{Cluster: "shop"})
	late := ready(second, "db2", "make-primary", "")
	mustRun(console, "db1", "make-primary", "", "in a cluster of 1 member")
	if result, _ := second.RunPlan(late); !actiontest.StoppedFor(result, "primary-exists: db1") {
		t.Errorf("%+v", result)
	}
	for _, n := range c.Nodes() {
		actiontest.Must(t, n.Heal(t.Context()))
	}
	for _, n := range c.Nodes() {
		actiontest.Must(t, n.WaitStatus(t.Context(), "wsrep_cluster_size", "3", "wsrep_local_state_comment", "Synced"))
		if got := actiontest.Scalar(t, n, "SELECT COUNT(*) FROM acting.stock WHERE id >= 100"); got != "5" {
			t.Errorf("%s has %s of 5 rows", n.Name, got)
		}
	}
}

func stopAsForecast(t *testing.T, c *cluster.Cluster) {
	console := actiontest.LabConsole(t, c, "ops", actions.Session{Cluster: "shop"})
	p := mustRun(console, "db3", "stop", "", "db1 and db2 are still Primary")
	if text := strings.Join(p.Effects(), "\n"); !strings.Contains(text, "a single crash can then cost quorum") {
		t.Errorf("it forecast:\n%s", text)
	}
	actiontest.Must(t, c.Node(3).Stop(t.Context())) // its process ends a little after its port is closed
	if actiontest.Status(t, c.Node(1), "wsrep_cluster_weight") != "2" {
		t.Error("the group does not weigh 2")
	}
	// The forecast said that one more crash is one too many.
	c.Node(2).Crash()
	console.WaitNonPrimary("db1")
	p = Plan(console.Latest(), console.Options.Session, console.NodeID("db1"), "make-primary", "")
	if !actiontest.RefusedFor(p, "member-unreachable: db2 db3") || len(p.Waivers()) != 2 {
		t.Errorf("%q, %v", actiontest.RefusalText(p), p.Waivers())
	}
	if result, _ := console.RunPlan(p); result.Stage != actions.Stopped {
		t.Errorf("it ran though it was refused: %+v", result)
	}
	result, _ := console.RunPlan(console.Declare(p, "db2 is dead", "db3 is dead"))
	if result.Stage != actions.Done || actiontest.Status(t, c.Node(1), "wsrep_cluster_status") != "Primary" {
		t.Fatalf("%+v", result)
	}
	actiontest.Must(t, c.Node(2).Start(t.Context()))
	mustRun(console, "db1", "stop", "", "db2 is still Primary")
	if got := actiontest.Status(t, c.Node(2), "wsrep_cluster_status"); got != "Primary" {
		t.Errorf("the last member is %s", got)
	}
	// The server counts the members a moment later than its provider lists them.
	alone := console.Until("db2 to count only itself", func(s *model.Snapshot) bool {
		return s.Node(console.NodeID("db2")).Status().ClusterSize.V == 1
	})
	p = Plan(alone, console.Options.Session, console.NodeID("db2"), "stop", "")
	if !actiontest.RefusedFor(p, "last-member: db2") {
		t.Error(actiontest.RefusalText(p))
	}
	if err := c.Node(2).Exec(context.Background(), "INSERT INTO acting.stock VALUES (999)"); err != nil {
		t.Errorf("the last member takes no writes: %v", err)
	}
}
