package nodes

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
)

// The member that replicates from outside crashes under writes and another takes over. No write is lost or applied
// twice.
func TestALinkIntoARealClusterIsTakenOver(t *testing.T) {
	tier.Gate(t, tier.On118)
	t.Parallel()
	c := cluster.Start(t, 3, cluster.WithOption("log_bin", "binlog"), cluster.WithOption("log_slave_updates", "ON"),
		cluster.WithTimeouts(cluster.Short))
	ctx, cancel := context.WithTimeout(t.Context(), 4*time.Minute)
	defer cancel()
	do := func(n *cluster.Node, statements ...string) {
		t.Helper()
		if err := n.Exec(ctx, statements...); err != nil {
			t.Fatal(err)
		}
	}
	source, err := c.Plain(ctx)
	if err != nil {
		t.Fatal(err)
	}
	source.SetOption("server_id", "99")
	source.SetOption("gtid_domain_id", "7")
	if err := errors.Join(source.Stop(ctx), source.Launch(ctx), source.WaitStatus(ctx, "Slave_running", "OFF")); err != nil {
		t.Fatal(err)
	}
	for _, n := range []*cluster.Node{source, c.Node(1)} {
		do(n, "CREATE DATABASE moved", "CREATE TABLE moved.t (id INT PRIMARY KEY AUTO_INCREMENT, v INT)")
	}
	host, port, _ := strings.Cut(source.Address, ":")
	var at string
	if err := source.DB().QueryRowContext(ctx, "SELECT @@GLOBAL.gtid_binlog_pos").Scan(&at); err != nil {
		t.Fatal(err)
	}
	for _, i := range []int{2, 3} {
		do(c.Node(i), "SET GLOBAL gtid_slave_pos = '"+at+"'",
			fmt.Sprintf("CHANGE MASTER TO MASTER_HOST='%s', MASTER_PORT=%s, MASTER_USER='lab', MASTER_PASSWORD='lab', MASTER_USE_GTID=slave_pos, MASTER_CONNECT_RETRY=1", host, port))
	}
	do(c.Node(2), "START SLAVE")
	written := make(chan error, 1)
	var moved atomic.Bool
	go func() {
		var err error
		for i := 0; !moved.Load() && err == nil; i++ {
			time.Sleep(5 * time.Millisecond)
			err = source.Exec(ctx, fmt.Sprintf("INSERT INTO moved.t (v) VALUES (%d)", i), "UPDATE moved.t SET v = v + 1 WHERE id = 1")
		}
		written <- err
	}()
	before := actiontest.OpenConsole(t, c.Addresses(), actiontest.LabUser("lab"), actions.Session{})
	before.Until("who could take over, said before a stop", func(s *model.Snapshot) bool {
		return slices.ContainsFunc(s.Nodes, func(n *model.Node) bool {
			return n.Name == "db2" && strings.Contains(strings.Join(LinkEffects(CaseOf(s, n, nil)), "\n"), "db3 can take over")
		})
	})
	c.Node(2).Crash()
	x := actiontest.OpenConsole(t, []string{c.Node(1).Address}, actiontest.LabUser("lab"), actions.Session{Cluster: "lab"})
	for {
		r, _ := x.RunPlan(ready(x, "db3", "take-over-replication", ""))
		if r.Stage == actions.Done {
			break
		}
		// What the dead member had sent may still be applied between plan and statement.
		if !actiontest.StoppedFor(r, "outdated") {
			t.Fatalf("%+v", r)
		}
	}
	moved.Store(true)
	if err := <-written; err != nil {
		t.Fatal(err)
	}
	sum := func(n *cluster.Node) (out string) {
		var name string
		if err := n.DB().QueryRowContext(ctx, "CHECKSUM TABLE moved.t").Scan(&name, &out); err != nil {
			return err.Error()
		}
		return out
	}
	want := sum(source)
	for _, n := range []*cluster.Node{c.Node(1), c.Node(3)} {
		testkit.AwaitValue(t, "the rows of "+n.Name, want, func() string { return sum(n) })
	}
}

// One of two replicas is pointed at the other.
func TestAReplicaGoesOnAtAnotherWhenItsSourceDies(t *testing.T) {
	tier.Gate(t)
	t.Parallel()
	c := cluster.Start(t, 1, cluster.WithOption("log_bin", "binlog"), cluster.WithOption("log_slave_updates", "ON"))
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	var servers []*cluster.Node
	for i := range 3 {
		n, err := c.Plain(ctx)
		if err == nil {
			n.SetOption("server_id", strconv.Itoa(90+i))
			err = errors.Join(n.Stop(ctx), n.Launch(ctx), n.WaitStatus(ctx, "Slave_running", "OFF"))
		}
		if err != nil {
			t.Fatal(err)
		}
		servers = append(servers, n)
	}
	do := func(n *cluster.Node, statements ...string) {
		t.Helper()
		if err := n.Exec(ctx, statements...); err != nil {
			t.Fatal(err)
		}
	}
	source, heir, replica := servers[0], servers[1], servers[2]
	host, port, _ := strings.Cut(source.Address, ":")
	for _, n := range servers {
		do(n, "RESET MASTER")
	}
	for _, n := range servers[1:] {
		do(n, fmt.Sprintf("CHANGE MASTER TO MASTER_HOST='%s', MASTER_PORT=%s, MASTER_USER='lab', MASTER_PASSWORD='lab', MASTER_USE_GTID=slave_pos, MASTER_CONNECT_RETRY=1", host, port), "START SLAVE")
	}
	do(source, "CREATE DATABASE shop", "CREATE TABLE shop.t (id INT PRIMARY KEY)", "INSERT INTO shop.t VALUES (1), (2), (3)")
	heir.AwaitCount(ctx, t, "SELECT COUNT(*) FROM shop.t", 3)
	replica.AwaitCount(ctx, t, "SELECT COUNT(*) FROM shop.t", 3)
	source.Crash()
	x := actiontest.OpenConsole(t, []string{heir.Address, replica.Address}, actiontest.LabUser("lab"), actions.Session{})
	for {
		r, _ := x.RunPlan(ready(x, replica.Address, "move-replica", heir.Address))
		if r.Stage == actions.Done {
			break
		}
		if !actiontest.StoppedFor(r, "outdated") {
			t.Fatalf("%+v", r)
		}
	}
	if r, _ := x.RunPlan(ready(x, heir.Address, "end-replication", "")); r.Stage != actions.Done {
		t.Errorf("%+v", r)
	}
	do(heir, "INSERT INTO shop.t VALUES (4)")
	replica.AwaitCount(ctx, t, "SELECT COUNT(*) FROM shop.t", 4)
}
