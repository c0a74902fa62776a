package ui

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	lab "github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/ui/console"
)

// TestLinksOfMySQLServersAreMendedKeyByKey begins when a replica has stopped already, on a small terminal.
func TestLinksOfMySQLServersAreMendedKeyByKey(t *testing.T) {
	tier.Nightly(t)
	t.Parallel()
	servers := lab.StartMySQL(t, 3)
	source, heir, replica := servers[0], servers[1], servers[2]
	execOn(t, source, "CREATE DATABASE shop", "CREATE TABLE shop.t (id INT PRIMARY KEY, v INT)")
	for _, n := range servers[1:] {
		if err := n.FollowMySQL(t.Context(), source); err != nil {
			t.Fatal(err)
		}
		for n.Exec(t.Context(), "SELECT * FROM shop.t") != nil && t.Context().Err() == nil {
			time.Sleep(100 * time.Millisecond)
		}
	}
	execOn(t, replica, "SET sql_log_bin = 0", "INSERT INTO shop.t VALUES (1, 1)", "SET sql_log_bin = 1")
	execOn(t, source, "INSERT INTO shop.t VALUES (1, 1)", "INSERT INTO shop.t VALUES (2, 1)")

	s := onScreen(t, 80, 24, filepath.Join(t.TempDir(), "audit.jsonl"), []string{source.Address, heir.Address, replica.Address},
		actiontest.LabUser("lab"), inventory.Hosts{}, console.Options{Interval: time.Second})
	s.shows("CRITICAL", replica.Address+" stopped replicating", "a row with that key").
		Press(":", "skip-transaction "+replica.Address, "Enter")
	s.shows("Skip the transaction", "Type "+replica.Address+" and Enter")
	s.Press(replica.Address, "Enter").shows("Finished  1 done")
	if log, err := os.ReadFile(s.audit); err != nil || !strings.Contains(string(log), "row changes in shop.t") {
		t.Errorf("the plan does not name what was skipped: %v", err)
	}
	s.Press("Esc").shows(source.Address+" feeds 2 replicas").Press(":", "move-replica "+replica.Address, "Enter")
	s.shows("New source:").Press("Down", "Enter").shows("Make "+replica.Address+" replicate from "+heir.Address).Press(replica.Address, "Enter").shows("Finished  2 done")
	s.Press("Esc").shows(heir.Address + " ──▶ " + replica.Address)
	execOn(t, source, "UPDATE shop.t SET v = v + 1")
	for _, n := range servers[1:] {
		for actiontest.Scalar(t, n, "SELECT COUNT(*) FROM shop.t WHERE v = 2") != "2" {
			time.Sleep(100 * time.Millisecond)
		}
	}
}

// The console starts when the member that replicated has died, while the source is being written.
func TestTheLinkOfADeadMemberIsTakenOverKeyByKey(t *testing.T) {
	tier.Nightly(t)
	t.Parallel()
	c := lab.Start(t, 3, lab.WithOption("log_bin", "binlog"), lab.WithOption("log_slave_updates", "ON"),
		lab.WithTimeouts(lab.Short))
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	source, err := c.Plain(ctx)
	actiontest.Must(t, err)
	source.SetOption("server_id", "99")
	source.SetOption("gtid_domain_id", "7")
	actiontest.Must(t, errors.Join(source.Stop(ctx), source.Launch(ctx), source.WaitStatus(ctx, "Slave_running", "OFF")))
	for _, n := range []*lab.Node{source, c.Node(3)} {
		execOn(t, n, "CREATE DATABASE moved", "CREATE TABLE moved.t (id INT PRIMARY KEY AUTO_INCREMENT)")
	}
	host, port, _ := strings.Cut(source.Address, ":")
	for _, n := range c.Nodes()[1:] {
		execOn(t, n, "SET GLOBAL gtid_slave_pos = '"+actiontest.Scalar(t, source, "SELECT @@gtid_binlog_pos")+"'",
			"CHANGE MASTER TO MASTER_HOST='"+host+"', MASTER_PORT="+port+", MASTER_USER='lab', MASTER_PASSWORD='lab', MASTER_USE_GTID=slave_pos")
	}
	actiontest.Must(t, c.Node(2).WaitStatus(ctx, "wsrep_last_committed",
		actiontest.Scalar(t, c.Node(3), "SELECT VARIABLE_VALUE FROM information_schema.GLOBAL_STATUS WHERE VARIABLE_NAME = 'wsrep_last_committed'")))
	execOn(t, c.Node(2), "START SLAVE")
	writing, stop := context.WithCancel(ctx)
	defer stop()
	var writer sync.WaitGroup
	writer.Go(func() {
		for writing.Err() == nil && source.Exec(ctx, "INSERT INTO moved.t VALUES ()") == nil {
			time.Sleep(20 * time.Millisecond)
		}
	})
	answer := func(query string) string { return actiontest.Scalar(t, c.Node(3), query) }
	await := func(query, want string) {
		for ; answer(query) != want; time.Sleep(100 * time.Millisecond) {
			actiontest.Must(t, ctx.Err())
		}
	}
	await("SELECT COUNT(*) > 20 FROM moved.t", "1")
	c.Node(2).Crash()
	actiontest.Must(t, c.Node(3).WaitStatus(ctx, "wsrep_cluster_size", "2"))

	s := onScreen(t, 120, 40, filepath.Join(t.TempDir(), "audit.jsonl"), []string{c.Node(1).Address}, actiontest.LabUser("lab"), inventory.Hosts{}, console.Options{Interval: time.Second})
	s.shows("▶ db3").Press(":", "take-over-replication db3", "Enter").shows("Type db3 and Enter").Press("db3", "Enter").shows("Finished  2 done")
	stop()
	writer.Wait()
	const rows = "SELECT CONCAT(COUNT(*), ' ', SUM(id)) FROM moved.t"
	await(rows, actiontest.Scalar(t, source, rows))
}
