package ui

import (
	"context"
	"io"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/table"
)

func TestAConsoleOfAFleetLeavesOnlyFromItsPanes(t *testing.T) {
	for want, keys := range map[string][]string{"": {"Esc"}, "prod": {":", "cluster prod", "Enter"}} {
		synctest.Test(t, func(t *testing.T) {
			left := make(chan string, 2)
			s, _ := onIncident(t, console.Options{Fleet: []string{"preprod", "prod"}, SwitchTo: func(to string) { left <- to }})
			s.Press("?").shows("Everywhere").Press("Esc")
			time.Sleep(time.Second)
			if len(left) > 0 {
				t.Fatal("the Esc that closes a dialog has left the cluster")
			}
			s.Press(keys...)
			if got := <-left; got != want {
				t.Errorf("%q led to %q", keys, got)
			}
		})
	}
}

func TestAnyCounterIsFoundAndPinned(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sim, err := demo.Start(context.Background(), demo.Options{Portless: true, Threads: 4, Seed: 1})
		actiontest.Must(t, err)
		t.Cleanup(func() { _ = sim.Close() })
		saved := make(chan map[string]table.Prefs, 1)
		s := onServers(t, sim.Addresses(), sim.Driver, console.Options{
			Interval: time.Second, Output: io.Discard, Counters: &db.CounterReader{Driver: sim.Driver},
			SavePrefs: func(now func() map[string]table.Prefs) error { saved <- now(); return nil },
		}).shows("3 of 3")
		s.Press("2", "V").shows("Bytes_sent", "B/s").Press("/", "wsrep_incoming", "Enter").shows("wsrep_incoming_addresses", "127.0.0.1")
		s.Press("P").shows("hidden").Press(" ")
		if pins := (<-saved)["pinned counters"].Columns; len(pins) != 1 || !pins["wsrep_incoming_addresses"] {
			t.Errorf("pinned: %v", pins)
		}
		s.Press("Esc").shows("Bytes_sent", "wsrep_incoming_addresses").Press("Esc").shows("Host").Press("K").shows("INNODB MONITOR OUTPUT")
	})
}
