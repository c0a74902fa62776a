package schema

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/alter"
	"github.com/galeratop/galeratop/internal/labtest"
	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/lab/witness"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/ui/cli"
	"github.com/galeratop/galeratop/ui/cli/walkthrough"
)

// alterLab runs `galeratop ddl --run` and its relatives. more is added to config.toml.
func alterLab(
	t *testing.T, c *cluster.Cluster, audit *actions.Audit, more string, o cli.AlterOptions, out *program.Typist,
) error {
	t.Helper()
	in, hands := io.Pipe()
	defer func() { _ = in.Close(); _ = hands.Close() }()
	ctx, cancel := context.WithTimeout(t.Context(), 8*time.Minute)
	defer cancel()
	out.Input, out.Interrupt = hands, cancel
	a := cli.New(cli.Setup{In: in, Out: out, Err: io.Discard})
	o.Drain, o.Judging.MaxStall = 2*time.Second, time.Second
	err := a.Alter(ctx, labtest.Target(t, a, c, more), o, audit)
	t.Logf("%v\n%s", err, out)
	return err
}

// nodesWith returns the names of the nodes whose definition of a table contains a text.
func nodesWith(t *testing.T, c *cluster.Cluster, table, text string) string {
	t.Helper()
	var names []string
	for _, n := range c.Nodes() {
		var name, definition string
		actiontest.Must(t, n.DB().QueryRowContext(t.Context(), "SHOW CREATE TABLE "+table).Scan(&name, &definition))
		if strings.Contains(definition, text) {
			names = append(names, n.Name)
		}
	}
	return strings.Join(names, " ")
}

const mayAlter = "GRANT SELECT, ALTER ON *.* TO ops@'%'"

func TestBehindHAProxyAnIndexIsAddedWithoutAPause(t *testing.T) {
	tier.Nightly(t)
	c := labtest.RoomyCluster(t)
	labtest.PrepareSysbench(t, c)
	labtest.Exec(t, c.Node(1), append([]string{mayAlter}, witness.Schema...)...)
	for id := 50_001; id < 2_000_000; id += 50_000 {
		const fill = "INSERT INTO sbtest.sbtest1 SELECT NULL, CRC32(seq) DIV 4, MD5(seq), '' FROM sbtest.seq_%d_to_%d"
		labtest.Exec(t, c.Node(1), fmt.Sprintf(fill, id, id+49_999))
	}
	labtest.Checksums(t, c, "sbtest.sbtest1")
	f := labtest.StartFront(t, c, nil)
	during := func(what string, change func()) (pause time.Duration, results map[string]int) {
		clients, stop := witness.Start(t, f.Binds, f.Binds)
		defer stop()
		load := labtest.StartTransactions(t, f.Binds...)
		began := time.Now()
		change()
		load.AwaitMore(t)
		pause, _ = clients.Role(true)[0].Outage(began) // the one that connects anew each time
		load.Stop()
		t.Logf("%s: took %v, longest time between two writes %v, transactions %v", what, time.Since(began), pause,
			load.Results())
		return pause, load.Results()
	}
	pause, results := during("node by node", func() {
		o := cli.AlterOptions{Statement: "CREATE INDEX by_k ON sbtest.sbtest1 (k)"}
		actiontest.Must(t, alterLab(t, c, actiontest.TempAudit(t), f.TOML(), o,
			&program.Typist{Answers: []string{"shop", "q"}}))
	})
	testkit.Within(t, "between two writes while an index is added node by node", pause, time.Second)
	if len(results) != 1 {
		t.Errorf("want no transaction to fail, got %v", results)
	}
	if has, held := nodesWith(t, c, "sbtest.sbtest1", "by_k"), f.Held(); has != "db1 db2 db3" || held != "" {
		t.Errorf("the index is on %q; out afterwards: %q", has, held)
	}
	labtest.AllSynced(t, c)
	labtest.Exec(t, c.Node(1), "DROP INDEX by_k ON sbtest.sbtest1")
	plain, _ := during("plain ALTER", func() { labtest.Exec(t, c.Node(1), "CREATE INDEX by_k ON sbtest.sbtest1 (k)") })
	testkit.AtLeast(t, "times as long that a plain ALTER stops the writes", plain.Seconds()/pause.Seconds(), 1)
	labtest.Checksums(t, c, "sbtest.sbtest1")
}

func TestBehindHAProxyADrainedNodeReturnsWhenTheOthersAreGone(t *testing.T) {
	tier.Nightly(t)
	c := labtest.RoomyCluster(t)
	labtest.Exec(t, c.Node(1), mayAlter, "CREATE DATABASE shop", "CREATE TABLE shop.t (id INT PRIMARY KEY, a INT)")
	f := labtest.StartFront(t, c, nil)
	out := &program.Typist{Answers: []string{"node-by-node", "shop"}}
	ended := make(chan error, 1)
	go func() {
		ended <- alterLab(t, c, actiontest.TempAudit(t), f.TOML(),
			cli.AlterOptions{Statement: "CREATE INDEX by_a ON shop.t (a)"}, out)
	}()
	await := func(what string, ok func() bool) {
		t.Helper()
		if !testkit.Eventually(ok) {
			t.Fatalf("not seen: %s\n%s", what, out)
		}
	}
	await("a drain", func() bool { return f.Held() != "" })
	others := slices.DeleteFunc(slices.Clone(c.Nodes()),
		func(n *cluster.Node) bool { return strings.Contains(f.Held(), n.Name) })
	// The spare goes first. HAProxy sends clients to the other until its check fails, which is reason for a return.
	slices.Reverse(others)
	labtest.Exec(t, others[0], "SET GLOBAL wsrep_desync = ON") // the change waits for that, but not for a dead node
	await("a wait", func() bool { return strings.Contains(out.String(), others[0].Name+" is Primary, Donor") })
	if f.Held() == "" {
		t.Error("it was returned while clients had another node")
	}
	actiontest.Must(t, others[1].Stop(t.Context()))
	await("the return", func() bool { return f.Held() == "" })
	await("a client that is served", func() bool {
		db, err := sql.Open("mysql", "monitor:monitor@tcp("+f.Binds[0]+")/")
		actiontest.Must(t, err)
		defer func() { _ = db.Close() }()
		return db.PingContext(t.Context()) == nil
	})
	actiontest.Must(t, others[1].Start(t.Context()))
	labtest.Exec(t, others[0], "SET GLOBAL wsrep_desync = OFF")
	actiontest.Must(t, <-ended)
	if has, held := nodesWith(t, c, "shop.t", "by_a"), f.Held(); has != "db1 db2 db3" || held != "" {
		t.Errorf("the index is on %q; out afterwards: %q", has, held)
	}
}

func TestDDLRunOnARealCluster(t *testing.T) {
	tier.Gate(t, tier.On105)
	c, audit := labtest.RoomyCluster(t), actiontest.TempAudit(t)
	labtest.Exec(t, c.Node(1), "CREATE DATABASE shop", "CREATE TABLE shop.users (id INT PRIMARY KEY)",
		"GRANT SELECT ON *.* TO ops@'%'",
		"CREATE TABLE shop.t (id INT PRIMARY KEY, a INT, user INT, CONSTRAINT owner FOREIGN KEY (user) REFERENCES shop.users (id))",
		"CREATE TABLE shop.T LIKE shop.users", "INSERT INTO shop.t SELECT seq, seq, NULL FROM shop.seq_1_to_1000")
	labtest.Checksums(t, c, "shop.t")
	add := cli.AlterOptions{Statement: "ALTER TABLE shop.t ADD INDEX (a)"}
	run := func(o cli.AlterOptions, answers ...string) error {
		return alterLab(t, c, audit, "", o, &program.Typist{Answers: append(answers, "q", "q")})
	}
	expect := func(text, nodes string, unfinished bool) {
		t.Helper()
		h, err := audit.History("shop")
		actiontest.Must(t, err)
		if got, open := nodesWith(t, c, "shop.t", text), alter.Standing(h, time.Now()); got != nodes || (open != nil) != unfinished {
			t.Fatalf("%s is on %q, want %q; unfinished: %+v", text, got, nodes, open)
		}
	}
	leaveHalfWay := func() {
		t.Helper()
		hands := &program.Typist{
			Answers: []string{"node-by-node", "shop", "q"}, InterruptAt: []string{"definition has the change"},
		}
		if err := alterLab(t, c, audit, "", add, hands); !errors.Is(err, walkthrough.ErrLeft) {
			t.Fatal(err)
		}
		if has := nodesWith(t, c, "shop.t", "KEY `a`"); len(strings.Fields(has)) != 1 {
			t.Fatalf("the index is on %q", has)
		}
		expect("KEY `a_2`", "", true)
	}

	labtest.Exec(t, c.Node(1), "GRANT ALTER ON other.* TO ops@'%'")
	if err := run(add); err == nil || errors.Is(err, walkthrough.ErrLeft) {
		t.Errorf("not refused without ALTER: %v", err)
	}
	t.Log("a change that the server denies gives its node back")
	// Another table for the server, but maybe the same for us.
	labtest.Exec(t, c.Node(1), "GRANT ALTER ON shop.T TO ops@'%'")
	if err := run(add, "node-by-node", "shop", "abort"); !errors.Is(err, walkthrough.ErrAborted) {
		t.Fatal(err)
	}
	labtest.AllSynced(t, c)
	expect("KEY `a`", "", false)
	labtest.Exec(t, c.Node(1), mayAlter)

	harmful := []string{"DROP PRIMARY KEY", "DROP INDEX owner", "MODIFY a TINYINT", "ADD b INT; DROP TABLE shop.t"}
	for _, only := range harmful {
		if err := run(cli.AlterOptions{Statement: "ALTER TABLE shop.t " + only}); err == nil ||
			errors.Is(err, walkthrough.ErrLeft) {
			t.Errorf("%s is not refused: %v", only, err)
		}
	}

	leaveHalfWay()
	actiontest.Must(t, run(cli.AlterOptions{Undo: true}, "shop"))
	labtest.AllSynced(t, c)
	expect("KEY `a`", "", false)

	leaveHalfWay()
	actiontest.Must(t, run(add, "shop"))
	labtest.AllSynced(t, c)
	expect("KEY `a`", "db1 db2 db3", false)
	expect("KEY `a_2`", "", false)

	t.Log("an index may take the place of a foreign key's own")
	actiontest.Must(t, run(cli.AlterOptions{Statement: "CREATE INDEX wider ON shop.t (user, a)"}, "shop"))
	expect("KEY `wider`", "db1 db2 db3", false)

	t.Log("an instant change waits for no lock")
	instant := cli.AlterOptions{Statement: "ALTER TABLE shop.t ADD note TEXT"}
	holder, err := c.Node(3).DB().Conn(t.Context())
	actiontest.Must(t, err)
	_, err = holder.ExecContext(t.Context(), "FLUSH TABLES WITH READ LOCK")
	actiontest.Must(t, err)
	if err := run(instant, "shop"); err == nil {
		t.Error("it has run beside a global read lock")
	}
	_, err = holder.ExecContext(t.Context(), "UNLOCK TABLES")
	actiontest.Must(t, errors.Join(err, holder.Close()))
	labtest.AllSynced(t, c)
	actiontest.Must(t, run(instant, "shop"))
	expect("`note`", "db1 db2 db3", false)
}

func TestAChangeNodeByNodeReachesAnAsynchronousReplica(t *testing.T) {
	tier.Gate(t)
	c := cluster.Start(t, 2, cluster.WithOption("log_bin", "binlog"), cluster.WithOption("log_slave_updates", "ON"))
	labtest.Exec(t, c.Node(1), mayAlter)
	labtest.AllSynced(t, c)
	replica, err := c.Plain(t.Context())
	actiontest.Must(t, err)
	labtest.Exec(t, replica, "SET GLOBAL server_id = 98")
	actiontest.Must(t, replica.Follow(t.Context(), c.Node(2)))
	labtest.Exec(t, c.Node(1), "CREATE DATABASE shop", "CREATE TABLE shop.t (id INT PRIMARY KEY, a INT)")
	o := cli.AlterOptions{Statement: "CREATE INDEX by_a ON shop.t (a)"}
	hands := &program.Typist{Answers: []string{"node-by-node", "shop", "q"}}
	actiontest.Must(t, alterLab(t, c, actiontest.TempAudit(t), "", o, hands))
	var name, definition string
	testkit.Await(t, "the index on the replica", func() bool {
		row := replica.DB().QueryRowContext(t.Context(), "SHOW CREATE TABLE shop.t")
		actiontest.Must(t, row.Scan(&name, &definition))
		return strings.Contains(definition, "by_a")
	})
}
