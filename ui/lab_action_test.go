package ui

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	lab "github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
)

func labSetting(t *testing.T, n *lab.Node, name string) string {
	t.Helper()
	return setting(t, n.DB(), name)
}

// Each action is checked against the servers themselves.
func TestActionsOnRealNodesAreDoneFromTheKeyboard(t *testing.T) {
	tier.Nightly(t)
	t.Parallel()
	c := lab.Start(t, 3)
	s := labConsole(t, c)
	for _, part := range []struct {
		name string
		run  func(*testing.T, *lab.Cluster, *labScreen)
	}{
		{"desync and its undo", desyncsAndBack},
		{"drain, and back by what is found", drainsAndBack},
		{"weight, typed, and its undo", weighsAndBack},
		{"a Primary is not bootstrapped", refusesBootstrap},
		{"a graceful stop with its forecast", stopsOne},
	} {
		if !t.Run(part.name, func(t *testing.T) { s.t = t; part.run(t, c, s) }) {
			t.Fatal("the cluster is not as the next part wants it")
		}
	}
}

func desyncsAndBack(t *testing.T, c *lab.Cluster, s *labScreen) {
	s.Press("2", "Home", "Right", "a").shows("Actions on db2")
	s.Press("Enter", "Tab").shows("Desync db2", "SET GLOBAL wsrep_desync = ON", "Type db2 and Enter")
	s.Press("db3", "Enter").shows(`"db3" is not "db2", so nothing was run`)
	s.wants(labSetting(t, c.Node(2), "wsrep_desync"), "OFF")
	s.Press("db2", "Enter").shows("Finished", "1 done", "no longer takes part in flow control")
	s.wants(labSetting(t, c.Node(2), "wsrep_desync"), "ON")
	s.Press("u").shows("Resync db2", "Run this?").Press("y").shows("Finished", "1 done", "Synced again")
	s.wants(labSetting(t, c.Node(2), "wsrep_desync"), "OFF")
	s.Press("Esc").knows("db2", "wsrep_desync", "OFF")
}

func drainsAndBack(t *testing.T, c *lab.Cluster, s *labScreen) {
	const reads = "SELECT COUNT(*) FROM mysql.help_topic"
	client := newLabClient(t, c.Node(2))
	client.exec(reads)
	s.Press(":", "drain-kill db2", "Enter").shows("Drain db2", "Type db2 and Enter").Press("db2", "Enter")
	s.shows("to notice").shows("Finished", "2 done", "rejects clients")
	if _, err := client.ExecContext(t.Context(), reads); err == nil {
		t.Error("a drained node serves a client")
	}
	s.wants(labSetting(t, c.Node(2), "wsrep_reject_queries"), "ALL_KILL")
	s.Press("Esc").shows("db2 refuses all queries").Press("v").shows("undrain db2: shows the plan and asks first").Press("a")
	s.shows("Undrain db2", "Run this?").Press("y").shows("Finished", "2 done", "takes clients again")
	s.wants(labSetting(t, c.Node(2), "wsrep_reject_queries"), "NONE")
	newLabClient(t, c.Node(2)).exec(reads)
	s.Press("Esc", "Esc").shows("3 of 3 nodes Synced")
}

func weighsAndBack(t *testing.T, c *lab.Cluster, s *labScreen) {
	s.Press("2", "Home", "Right", "a", "weight", "Enter").shows("pc.weight on db2: a whole number from 0 to 255, now 1").Press("3", "Enter")
	s.shows("Afterwards, the total weight is 5", "Type db2 and Enter").Press("db2", "Enter").
		shows("Finished", "1 done", "total weight is 5")
	if options := labSetting(t, c.Node(2), "wsrep_provider_options"); !strings.Contains(options, "pc.weight = 3") {
		t.Errorf("the server has %s", options)
	}
	s.Press("u").shows("Set pc.weight of db2 to 1", "Type db2 and Enter").Press("db2", "Enter").
		shows("Finished", "1 done", "total weight is 3")
	s.Press("Esc")
}

func refusesBootstrap(_ *testing.T, _ *lab.Cluster, s *labScreen) {
	s.Press("a", "primary", "Enter").
		shows("Refused", "REFUSED: db2 is Primary already")
	s.Press("Esc", "Esc", "Esc").shows("▼ Flow control")
}

func stopsOne(t *testing.T, c *lab.Cluster, s *labScreen) {
	s.Press("2", "End", "a", "cleanly", "Enter").
		shows("Stop the server of db3", "a single crash can then cost quorum", "Type db3 and Enter")
	s.Press("db3", "Enter").shows("Finished", "1 done", "db1 and db2 are still Primary")
	for _, n := range []int{1, 2} {
		var name, size string
		client := newLabClient(t, c.Node(n))
		if err := client.QueryRowContext(t.Context(), "SHOW STATUS LIKE 'wsrep_cluster_size'").Scan(&name, &size); err != nil {
			t.Fatal(err)
		}
		s.wants(size, "2")
	}
}

// TestOperationsOnRealHostsAreDoneFromTheKeyboard brings single nodes of a real
// cluster back, key by key, from the menu of actions.
func TestOperationsOnRealHostsAreDoneFromTheKeyboard(t *testing.T) {
	tier.Nightly(t)
	t.Parallel()
	c := lab.Start(t, 3, lab.WithTimeouts(lab.Short))
	createTable(t, c, "back")
	s := rescueConsole(t, c, 160, 50)
	for _, part := range []struct {
		name string
		run  func(*testing.T, *lab.Cluster, *labScreen)
	}{
		{"a killed node is started and gets IST", startsTheKilled},
		{"an SST is forced, and a copy is kept", forcesSST},
		{"an evicted node comes back", returnsTheEvicted},
	} {
		if !t.Run(part.name, func(t *testing.T) { s.t = t; part.run(t, c, s) }) {
			t.Fatal("the cluster is not as the next part wants it")
		}
	}
}

func startsTheKilled(t *testing.T, c *lab.Cluster, s *labScreen) {
	c.Node(2).Crash()
	s.Press("2", "Home", "Right").shows("db2 is down")
	execOn(t, c.Node(1), "INSERT INTO back.t VALUES (2)")
	// A crashed node's seqno is unknown until its position is recovered.
	s.Press("a").shows("Actions on db2", "On its host: data").Press("recover position").shows("Shows the plan").Press("Enter")
	s.shows("Recover the position of db2", "Run this?").Press("y").showsWithin(time.Minute, "Finished", "1 done").Press("Esc")
	s.Press("a").shows("Actions on db2").Press("starts the service").shows("confirm by typing db2").Press("Enter")
	s.shows("Start the server of db2", "IST from").confirm().
		showsWithin(time.Minute, "Finished", "1 done", "it rejoined by IST").Press("Esc")
	s.wants(c.Node(2).Transfer(), "IST")
	checkWhole(t, c, "back.t")
}

func forcesSST(t *testing.T, c *lab.Cluster, s *labScreen) {
	s.shows("3 of 3 nodes Synced").Press(":", "force-sst-copy db3", "Enter").shows("Refused", "REFUSED: ").Press("Esc")
	s.Press(":", "service-stop db3", "Enter").shows("Stop the server of db3").confirm().showsWithin(time.Minute, "Finished", "1 done").Press("Esc")
	s.Press(":", "force-sst-copy db3", "Enter").
		shows("Copy the data of db3 and let it rejoin by SST", "all data is replaced", "Type galera_lab")
	s.Press("db3", "Enter").shows(`"db3" is not "galera_lab`, "nothing was run")
	s.confirm().showsWithin(time.Minute, "Finished", "3 done", "it rejoined by SST").Press("Esc")
	s.wants(c.Node(3).Transfer(), "SST")
	if kept, err := filepath.Glob(c.Node(3).DataDir + ".galeratop-*/back/t.ibd"); err != nil || len(kept) != 1 {
		t.Errorf("the copy of its data: %v, %v", kept, err)
	}
	checkWhole(t, c, "back.t")
}

func returnsTheEvicted(t *testing.T, c *lab.Cluster, s *labScreen) {
	lab.Must(t, c.SetTimeouts(t.Context(), lab.Long)) // or the group would expel it by itself
	if err := c.Node(2).Hang(); err != nil {
		t.Fatal(err)
	}
	s.Press("2", "Home", "Right").shows("still listed").Press("a", "evict", "Enter").shows("Evict db2")
	s.confirm().showsWithin(time.Minute, "Finished", "steps took effect").Press("Esc")
	if err := c.Node(2).Resume(); err != nil {
		t.Fatal(err)
	}
	s.showsWithin(time.Minute, "db2 cannot join: the cluster evicted it")
	s.Press(":", "restart db2", "Enter").shows("Restart the server of db2").confirm()
	s.showsWithin(time.Minute, "Finished", "1 done", "Synced").Press("Esc")
	checkWhole(t, c, "back.t")
}
