package ui

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/actiontest"
	"github.com/galeratop/galeratop/ui/console"

	lab "github.com/galeratop/galeratop/internal/lab/cluster"
)

// TestLinksOfMySQLServersAreMendedKeyByKey begins when a replica has stopped already, on a small terminal.
func TestLinksOfMySQLServersAreMendedKeyByKey(t *testing.T) {
	t.Parallel()
	servers := lab.StartMySQL(t, 3)
	source, heir, replica := servers[0], servers[1], servers[2]
	does(t, source, "CREATE DATABASE shop", "CREATE TABLE shop.t (id INT PRIMARY KEY, v INT)")
	for _, n := range servers[1:] {
		if err := n.FollowMySQL(t.Context(), source); err != nil {
			t.Fatal(err)
		}
		for n.Exec(t.Context(), "SELECT * FROM shop.t") != nil && t.Context().Err() == nil {
			time.Sleep(100 * time.Millisecond)
		}
	}
	does(t, replica, "SET sql_log_bin = 0", "INSERT INTO shop.t VALUES (1, 1)", "SET sql_log_bin = 1")
	does(t, source, "INSERT INTO shop.t VALUES (1, 1)", "INSERT INTO shop.t VALUES (2, 1)")

	s := onScreen(t, 80, 24, filepath.Join(t.TempDir(), "audit.jsonl"), []string{source.Address, heir.Address, replica.Address},
		actiontest.LabUser("lab"), actions.Hosts{}, console.Options{Interval: time.Second})
	s.shows("CRITICAL  "+replica.Address, ": it already has a row").Press(":", "skip-transaction "+replica.Address, "Enter")
	s.shows("Skip the transaction", "Type "+replica.Address+" and Enter")
	s.Press(replica.Address, "Enter").shows("Finished  1 done")
	if log, err := os.ReadFile(s.audit); err != nil || !strings.Contains(string(log), "row changes in shop.t") {
		t.Errorf("the plan does not name what was skipped: %v", err)
	}
	s.Press("Esc").shows(source.Address+" feeds 2 replicas").Press(":", "move-replica "+replica.Address, "Enter")
	s.shows("New source:").Press("Down", "Enter").shows("Make "+replica.Address+" replicate from "+heir.Address).Press(replica.Address, "Enter").shows("Finished  2 done")
	s.Press("Esc").shows(heir.Address + " ──▶ " + replica.Address)
	does(t, source, "UPDATE shop.t SET v = v + 1")
	for _, n := range servers[1:] {
		for actiontest.Scalar(t, n, "SELECT COUNT(*) FROM shop.t WHERE v = 2") != "2" {
			time.Sleep(100 * time.Millisecond)
		}
	}
}
