package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"path/filepath"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
)

// on is a trial on the cluster, with all privileges.
func (w *workshop) on(name string, worstCode int, args ...string) trial {
	login := []string{"--no-defaults", "-u", "lab", "--password=lab", w.cluster.Addresses()[0]}
	return trial{name: name, args: slices.Concat(args, login), worstCode: worstCode}
}

// percona is the command line of a tool of Percona's on the cluster.
func (w *workshop) percona(tool string, flags ...string) []string {
	host, port, _ := net.SplitHostPort(w.cluster.Addresses()[0])
	dsn := "h=" + host + ",P=" + port + ",u=lab,p=lab"
	return slices.Concat([]string{tool, "--no-version-check"}, flags, []string{dsn})
}

// change runs statements on the first node, and waits until all have them.
func (w *workshop) change(ctx context.Context, statements ...string) error {
	if err := w.cluster.Node(1).Exec(ctx, statements...); err != nil {
		return err
	}
	return onAll(ctx, w.cluster.Nodes(), catchUp)
}

func (w *workshop) migration(ctx context.Context, scale int) ([]trial, error) {
	err := w.change(ctx, "CREATE OR REPLACE DATABASE prices", "USE prices",
		"CREATE TABLE price (id INT PRIMARY KEY, cents INT)", "INSERT INTO price SELECT seq, seq FROM seq_1_to_1000")
	var script []byte
	for range 20 * scale {
		script = fmt.Appendf(script, "UPDATE price SET cents = %d WHERE id = %d;\n", w.random.IntN(1e4), w.random.IntN(1e3))
	}
	path, errWrite := w.write("migration.sql", script)
	return []trial{w.on("ddl, 200 UPDATEs", 2, "ddl", "-D", "prices", "--file", path)}, errors.Join(err, errWrite)
}

// rows has a table that is equal on all nodes, and one in which a row in a thousand differs on the last.
func (w *workshop) rows(ctx context.Context, scale int) ([]trial, error) {
	var trials []trial
	for _, schema := range []string{"equal", "differing"} {
		err := w.change(ctx, "CREATE OR REPLACE DATABASE "+schema, "USE "+schema,
			"CREATE TABLE t (id INT PRIMARY KEY, k INT, c CHAR(100))")
		fill := fmt.Sprintf("INSERT INTO t SELECT seq, seq, MD5(seq) FROM seq_1_to_%d", 50_000*scale)
		if err := errors.Join(err, locally(ctx, w.cluster.Nodes(), "USE "+schema, fill)); err != nil {
			return nil, err
		}
		t := w.on("verify, 500,000 "+schema+" rows", 2, "verify", "--table", schema)
		t.peer = w.percona("pt-table-checksum", "--no-check-binlog-format", "--recursion-method=cluster", "-d", schema)
		trials = append(trials, t)
	}
	spoil := fmt.Sprintf("UPDATE differing.t SET k = -k WHERE id %% 1000 = %d", w.random.IntN(1000))
	return trials, locally(ctx, w.cluster.Nodes()[2:], spoil)
}

// locally runs statements on each node without replicating them, which takes a fraction of the time.
func locally(ctx context.Context, nodes []*cluster.Node, statements ...string) error {
	return onAll(ctx, nodes, slices.Concat([]string{"SET wsrep_on = OFF"}, statements, []string{"SET wsrep_on = ON"})...)
}

func (w *workshop) tables(ctx context.Context, scale int) ([]trial, error) {
	const table = "CREATE TABLE IF NOT EXISTS s%d.t%d (id INT PRIMARY KEY, a INT, b INT, KEY (a), KEY (a, b))"
	const perSchema = 25
	statements := make([]string, 0, 4*scale*(1+perSchema))
	var script []byte
	for s := range 4 * scale {
		statements = append(statements, fmt.Sprint("CREATE DATABASE IF NOT EXISTS s", s))
		for t := range perSchema {
			statements = append(statements, fmt.Sprintf(table, s, t))
			script = fmt.Appendf(script, "ALTER TABLE s%d.t%d ADD c INT;\n", s, t)
		}
	}
	path, err := w.write("tables.sql", script)
	trials := append(w.onWholeCluster("1,000 tables"),
		w.on("explain, the same", 0, "explain", "-D", "s0", "-e", "SELECT * FROM t0 WHERE b = 7"),
		w.on("verify, the same", 0, "verify", "--table", "s*"),
		w.on("ddl, an ALTER for each", 2, "ddl", "--file", path))
	trials[0].peer = w.percona("pt-duplicate-key-checker")
	return trials, errors.Join(err, w.change(ctx, statements...))
}

// onWholeCluster has the commands that look at a whole cluster, report first.
func (w *workshop) onWholeCluster(input string) []trial {
	report, last := w.on("report, "+input, 2, "report"), w.cluster.Node(3)
	preflight := w.on("preflight, the same", 2, "preflight", "--defaults-file", last.DefaultsFile)
	preflight.args = slices.DeleteFunc(preflight.args, func(arg string) bool { return arg == "--no-defaults" })
	equal := w.on("equal, the same", 1, "equal")
	equal.terminal = true
	return []trial{
		report, preflight, equal,
		w.on("check, the same", 2, "check"),
		w.on("doctor, the same", 1, "doctor"),
		w.on("record, the same", 0, "record", "--for=3s"),
		w.on("recover --dry-run, the same", 0, "recover", "--dry-run"),
		w.on("rolling --wait-stoppable, the same", 0, "rolling", "--wait-stoppable", last.Name),
	}
}

// splitBrain has both sides take orders, which salvage reads from their gcaches.
func (w *workshop) splitBrain(ctx context.Context, scale int) ([]trial, error) {
	kept, lost := w.cluster.Node(1), w.cluster.Node(3)
	if scale == scales[0] {
		err := w.split(ctx, lost, "CREATE TABLE orders (id INT AUTO_INCREMENT PRIMARY KEY, customer INT)",
			"CREATE TABLE items (id INT AUTO_INCREMENT PRIMARY KEY, order_id INT, amount INT)")
		if err != nil {
			return nil, err
		}
	}
	order := strings.Join([]string{
		"START TRANSACTION", "INSERT INTO orders (customer) VALUES (FLOOR(700 * RAND()))", "SET @o = LAST_INSERT_ID()",
		"INSERT INTO items (order_id, amount) VALUES (@o, 1), (@o, 2)", "COMMIT",
	}, "; ")
	loop := fmt.Sprintf("WHILE (SELECT IFNULL(MAX(id), 0) FROM orders) < %d DO %s; END WHILE", 3000*scale, order)
	err := onAll(ctx, []*cluster.Node{kept, lost}, "USE orders", "BEGIN NOT ATOMIC "+loop+"; END")
	return w.onLostWrites("30,000 orders a side", kept, lost), err
}

func (w *workshop) onLostWrites(input string, kept, lost *cluster.Node) []trial {
	gcache := filepath.Join(lost.DataDir, "galera.cache")
	salvage := w.on("salvage, "+input, 0, "salvage", "-o", "lost", "--lost", gcache,
		"--kept", filepath.Join(kept.DataDir, "galera.cache"))
	return []trial{
		salvage,
		{name: "writes, the same", args: []string{"writes", gcache}},
		{name: "writes --rows-of, the same", args: []string{"writes", "--rows-of=1", "--to-seqno=1000000", gcache}},
	}
}

// split creates tables in the schema orders, and then cuts a node off and lets it take writes.
func (w *workshop) split(ctx context.Context, off *cluster.Node, tables ...string) error {
	err := w.change(ctx, append([]string{"CREATE DATABASE orders", "USE orders"}, tables...)...)
	return errors.Join(err,
		onAll(ctx, w.cluster.Nodes(), "SET GLOBAL wsrep_auto_increment_control = OFF"),
		w.cluster.Partition(ctx, w.cluster.Nodes()[:2], []*cluster.Node{off}),
		off.WaitStatus(ctx, "wsrep_cluster_status", "non-Primary"),
		off.Exec(ctx, "SET GLOBAL wsrep_provider_options = 'pc.bootstrap=YES'"),
		off.WaitSynced(ctx))
}
