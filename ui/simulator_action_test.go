package ui

import (
	"context"
	"database/sql"
	"io"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/ui/console"
)

// setting queries a global variable.
func setting(t *testing.T, db *sql.DB, name string) string {
	t.Helper()
	var value string
	if err := db.QueryRowContext(t.Context(), "SHOW GLOBAL VARIABLES LIKE '"+name+"'").Scan(&name, &value); err != nil {
		t.Fatal(err)
	}
	return value
}

func (s *labScreen) wants(got, want string) {
	s.t.Helper()
	if got != want {
		s.t.Errorf("the server has %q, not %q:\n%s", got, want, s.text())
	}
}

func TestASimulatedNodeIsDesyncedAndTakenBackFromTheKeyboard(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s, sim := onSimulator(t, console.Options{})
		s.Press("Down", "Down", "a").shows("Actions on db2", "Desync                    OFF").Press("Enter")
		s.shows("Type db2 and Enter").Press("Tab").shows("SET GLOBAL wsrep_desync = ON").Press("db1", "Enter").
			shows(`"db1" is not "db2", so nothing was run`)
		s.wants(setting(t, actiontest.Client(t, sim, 1), "wsrep_desync"), "OFF")
		s.Press("db2", "Enter").shows("Finished", "1 done", "no longer takes part in flow control", "u undo")
		s.wants(setting(t, actiontest.Client(t, sim, 1), "wsrep_desync"), "ON")
		s.Press("u").shows("Resync db2", "Run this?").Press("y").shows("Finished", "1 done", "Synced again")
		s.wants(setting(t, actiontest.Client(t, sim, 1), "wsrep_desync"), "OFF")
		s.Press("Esc").shows("Running for 1s")
	})
}

func TestASimulatedNodeIsDrainedAndOpenedAgainFromTheKeyboard(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s, sim := onSimulator(t, console.Options{})
		s.Press(":", "drain db2", "Enter", "Tab").shows("wsrep_desync = ON", "Type db2 and Enter").Press("db2", "Enter")
		s.shows("Finished", "1 done", "wants no clients")
		s.wants(setting(t, actiontest.Client(t, sim, 1), "wsrep_desync"), "ON")
		s.Press("u").shows("Undrain db2", "Run this?").Press("y").shows("Finished", "1 done", "takes clients again").
			Press("Esc")
		s.wants(setting(t, actiontest.Client(t, sim, 1), "wsrep_desync"), "OFF")
		// So earlier releases drained a node.
		actiontest.Must(t, sim.Do(demo.Action{Do: demo.Set, Node: "db2", Text: "wsrep_reject_queries=ALL"}))
		// The resulting finding offers the undo; the Nodes pane polls settings more often.
		s.Press("Esc", "2").shows("refuses all queries").Press("v").shows("undrain db2: shows the plan and asks first").Press("a")
		s.shows("Undrain db2", "Run this?").Press("y").shows("Finished", "1 done", "takes clients again")
		s.wants(setting(t, actiontest.Client(t, sim, 1), "wsrep_reject_queries"), "NONE")
	})
}

func TestSettingsOfASimulatedNodeAreTypedAndUndone(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s, _ := onSimulator(t, console.Options{})
		s.Press("3", "End", "a").shows("Actions on db3").Press("weight", "Enter").shows("pc.weight on db3: a whole number from 0 to 255, now 1")
		s.Press("300", "Enter").shows(`"300" is not valid for pc.weight`).Press("Backspace", "Backspace", "Backspace", "3", "Enter")
		s.shows("Set pc.weight of db3 to 3", "Afterwards, the total weight is 5", "Type db3 and Enter").
			Press("db3", "Enter").shows("Finished", "1 done", "total weight is 5")
		s.Press("u").shows("Set pc.weight of db3 to 1", "Type db3 and Enter").Press("db3", "Enter").
			shows("Finished", "1 done", "total weight is 3")
		s.Press("Esc", "a", "limit", "Enter").shows("gcs.fc_limit on db3: a whole number from 1 to 1000000, now 16").Press("64", "Enter").shows("differs from db1 and db2", "Type db3").Press("db3", "Enter")
		s.shows("Finished", "gcs.fc_limit is 64, and was 16")
	})
}

func TestASimulatedNodeIsStoppedFromTheKeyboardAndTheLastOnesAreNot(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s, _ := onSimulator(t, console.Options{})
		s.Press("2", "End", "a", "cleanly", "Enter").
			shows("Stop the server of db3", "The rest stays Primary", "Type db3 and Enter")
		s.Press("db3", "Enter").shows("Finished", "1 done", "db1 and db2 are still Primary")
		s.Press("Esc", "Home", "a", "cleanly", "Enter").shows("Stop the server of db1", "Type db1 and Enter").
			Press("db1", "Enter").shows("Finished", "1 done", "db2 is still Primary")
		s.Press("Esc", "Down", "a", "cleanly").shows("Refused now").Press("Enter").
			shows("REFUSED", "db2 is the only node left").Press("Esc", "Esc", "Esc")
	})
}

func TestASimulatedPrimaryIsNotBootstrapped(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s, _ := onSimulator(t, console.Options{})
		s.Press("Down", "a", "primary", "Enter").
			shows("Refused", "no Primary Component exists: db2 and db3 are Primary", "REFUSED: db1 is Primary already")
		s.Press("shop-prod", "Enter").shows("no match").Press("Esc", "Esc").shows("Running for 1s")
	})
}

func TestANodeThatDiesUnderAnOpenPlanIsNotTouched(t *testing.T) {
	for name, c := range map[string]struct {
		do   demo.Verb
		said []string
	}{
		"it crashes": {demo.Crash, []string{"no longer true: db2 answers", "REFUSED: db2 does not answer"}},
		"it hangs":   {demo.Hang, []string{"no longer true: db2 answers", "REFUSED: db2 does not answer"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				s, sim := onSimulator(t, console.Options{})
				s.Press("Down", "Down", "a", "Enter").shows("Type db2 and Enter").Press("db2")
				if err := sim.Do(demo.Action{Do: c.do, Node: "db2"}); err != nil {
					t.Fatal(err)
				}
				s.shows(c.said...).Press("Enter").shows("Nothing was run. db2 does not answer")
			})
		})
	}
}

func TestAReadOnlyConsoleChangesNothingOnASimulatedNode(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s, sim := onSimulator(t, console.Options{ReadOnly: true})
		s.Press("Down", "Down", "a").shows("Actions on db2", "read-only mode: nothing can be changed here").Press("Enter").shows("Desync: read-only mode")
		s.Press("Esc", ":", "desync db2", "Enter").shows("read-only mode")
		s.wants(setting(t, actiontest.Client(t, sim, 1), "wsrep_desync"), "OFF")
	})
}

func TestWhatAnotherConsoleChangedUnderAnOpenPlanStopsIt(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s, sim := onSimulator(t, console.Options{})
		s.Press("Down", "Down", "a", "limit", "Enter").shows("gcs.fc_limit on db2: a whole number from 1 to 1000000, now 16").Press("64", "Enter").shows("Type db2 and Enter")
		if err := sim.Do(demo.Action{Do: demo.Set, Node: "db2", Text: "wsrep_provider_options=gcs.fc_limit=200"}); err != nil {
			t.Fatal(err)
		}
		s.Press("db2", "Enter").shows("gcs.fc_limit on db2 is now 200, it was 16 when this was chosen")
	})
}

func TestASettingOfSimulatedNodesIsChangedFromTheKeyboardAndUndone(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s, sim := onSimulator(t, console.Options{})
		s.Press("7").shows("Configuration", "settings compared").Press("/", "max_conn", "Enter").shows("2000").
			Press("C").shows("max_connections on all nodes")
		s.Press("3000", "Enter").shows("Set max_connections to 3000 on db1, db2 and db3", "Type shop-prod and Enter").Press("shop-prod", "Enter")
		s.shows("Finished", "3 done", "To persist it", "max_connections = 3000", "u undo", "y copy the lines")
		for i := range 3 {
			s.wants(setting(t, actiontest.Client(t, sim, i), "max_connections"), "3000")
		}
		s.Press("u").shows("Set max_connections back on db1, db2 and db3", "Type shop-prod and Enter").Press("shop-prod", "Enter").shows("Finished", "3 done")
		for i := range 3 {
			s.wants(setting(t, actiontest.Client(t, sim, i), "max_connections"), "2000")
		}
		s.Press("Esc", "/", "Backspace", "Backspace", "Backspace", "Backspace", "Backspace", "Backspace", "Backspace", "Backspace",
			"fc_limit", "Enter").shows("gcs.fc_limit").Press("c").shows("gcs.fc_limit: on which node?").Press("Down", "Enter")
		s.shows("gcs.fc_limit on db2", "must be equal on all nodes").Press("64", "Enter").shows("only db2", "db1 has 16 and db3")
		s.Press("only db2", "Enter").shows("Type db2 and Enter").Press("db2", "Enter").
			shows("Finished", "gcs.fc_limit is 64, and was 16", "wsrep_provider_options = ", "gcs.fc_limit=64")
		s.Press("Esc", "m").shows("Changed since the console started")
	})
}

// onSimulatedHosts starts the console on a simulated cluster, with host access.
func onSimulatedHosts(t *testing.T, opt console.Options) (*labScreen, *demo.Cluster) {
	t.Helper()
	sim, err := demo.Start(context.Background(), demo.Options{Portless: true, Threads: 4, Seed: actiontest.Seed(t), Speed: 5})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = sim.Close() })
	opt.Interval, opt.Cluster, opt.Output = 200*time.Millisecond, "shop-prod", io.Discard
	hosts := inventory.Hosts{Transport: transport.Transport{Prefix: []string{"ssh", "{host}"}, Through: sim.RunOnHost}, Name: sim.HostOf}
	return onHosts(t, sim.Addresses()[:1], sim.Driver, hosts, opt).shows("3 of 3 nodes Synced"), sim
}

// inject applies actions to the simulated cluster.
func (s *labScreen) inject(sim *demo.Cluster, all ...demo.Action) *labScreen {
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
		s.Press("Down", "Down").inject(sim, demo.Action{Do: demo.Crash, Node: "db2"}).shows("✗ no answer")
		s.Press("a").shows("Actions on db2", "On its host: service").Press("starts the service").shows("Shows the plan; confirm by typing").Press("Enter")
		s.shows("Start the server of db2", "Tab shows").confirm().
			shows("Finished", "2 done", "it rejoined by IST").Press("Esc")
		s.shows("3 of 3 nodes Synced")
	})
}

func TestAnSSTIsForcedFromTheKeyboardAndACopyIsKept(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s, sim := onSimulatedHosts(t, console.Options{})
		s.inject(sim, demo.Action{Do: demo.Stop, Node: "db3"}).shows("✗ no answer").Press(":", "force-sst-copy db3", "Enter")
		s.shows("Copy the data of db3 and let it rejoin by SST", "Type shop-prod and Enter").
			Press("db3", "Enter").shows(`"db3" is not "shop-prod", so nothing was run`)
		s.confirm().showsWithin(2*time.Minute, "Finished", " done", "it rejoined by SST").Press("Esc").
			shows("3 of 3 nodes Synced")
	})
}

func TestWhatADeadTransferLeftIsClearedFromTheKeyboard(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s, sim := onSimulatedHosts(t, console.Options{})
		s.Press("Down", "Down", "Down").inject(sim, demo.Action{Do: demo.Stop, Node: "db3"}).shows("✗ no answer")
		s.inject(sim, demo.Action{Do: demo.Wipe, Node: "db3"}, demo.Action{Do: demo.Launch, Node: "db3"}).shows("receives its data")
		s.inject(sim, demo.Action{Do: demo.Strand, Node: "db3"}).Press("a", "leftovers").shows("confirm by typing db3").Press("Enter")
		s.shows("Remove failed state transfer leftovers on db3").Press("Tab").shows("sst_in_progress")
		s.confirm().shows("Finished", "done")
	})
}
