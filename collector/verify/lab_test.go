package verify

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/collector"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
)

// schema has the hard cases: collated keys, floats, tables without a key, duplicate rows.
var schema = []string{
	"CREATE DATABASE data",
	`CREATE TABLE data.mixed (id INT AUTO_INCREMENT PRIMARY KEY, name VARCHAR(50), price DECIMAL(10,2), w FLOAT, at TIMESTAMP NULL, doc JSON, raw BLOB,
 hidden INT INVISIBLE, twice INT AS (hidden * 2) VIRTUAL) COLLATE utf8mb4_general_ci`,
	`INSERT INTO data.mixed (id, name, price, w, at, doc, raw, hidden) SELECT seq, CONCAT('item ', seq), seq/3, seq/7, '2024-03-31 01:30:00' + INTERVAL seq MINUTE,
 CONCAT('{"a":', seq, '}'), UNHEX(MD5(seq)), seq FROM data.seq_1_to_20000`,
	"CREATE TABLE data.words (a VARCHAR(10) COLLATE utf8mb4_unicode_ci, b INT, c ENUM('x','y'), v TEXT, PRIMARY KEY (a, b, c)) COLLATE utf8mb4_general_ci",
	"INSERT INTO data.words SELECT ELT(1 + seq % 5, 'Äpfel', 'straße', 'é', 'zz', '日本'), seq DIV 5, 1 + seq % 2, seq FROM data.seq_1_to_5000",
	"CREATE TABLE data.keyless (a INT, b VARCHAR(20)) COLLATE latin1_swedish_ci",
	"INSERT INTO data.keyless SELECT seq % 50, 'twin' FROM data.seq_1_to_2000",
	"CREATE TABLE data.loose (a INT, b INT, KEY (a))",
	"INSERT INTO data.loose SELECT IF(seq % 3, seq, NULL), seq FROM data.seq_1_to_30000",
	"CREATE TABLE data.same (id BINARY(16) PRIMARY KEY, v DOUBLE)",
	"INSERT INTO data.same SELECT UNHEX(MD5(seq)), seq/11 FROM data.seq_1_to_5000",
	"CREATE VIEW data.seen AS SELECT * FROM data.mixed",
}

// planted changes rows on one node only.
var planted = []string{
	"SET SESSION wsrep_on = OFF",
	"UPDATE data.mixed SET w = w * 1.0000002 WHERE id = 7",
	"UPDATE data.mixed SET hidden = 5 WHERE id = 19000",
	"UPDATE data.mixed a JOIN data.mixed b ON a.id = 100 AND b.id = 101 SET a.name = 'item 101', b.name = 'item 100'",
	"DELETE FROM data.mixed WHERE id = 12345",
	"INSERT INTO data.words VALUES ('new', 1, 'x', NULL)",
	"UPDATE data.words SET v = CONCAT(v, ' ') WHERE a = 'straße' AND b = 10",
	"UPDATE data.keyless SET b = 'other' WHERE a = 3 LIMIT 2",
	"UPDATE data.loose SET b = 0 WHERE b IN (9, 20000)",
	"SET SESSION wsrep_on = ON",
}

func TestPlantedDifferencesAreFoundUnderLoadAndNothingElse(t *testing.T) {
	tier.Gate(t, tier.Heavy)
	c := cluster.Start(t, 3, cluster.WithOption("log_bin", "binlog"), cluster.WithOption("log_slave_updates", "ON"))
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	replica, err := c.Plain(ctx)
	if err != nil {
		t.Fatal(err)
	}
	replica.SetOption("server_id", "90")
	if err := errors.Join(replica.Stop(ctx), replica.Launch(ctx), replica.WaitStatus(ctx, "Slave_running", "OFF"), replica.Follow(ctx, c.Node(1))); err != nil {
		t.Fatal(err)
	}
	if _, err := c.Load(ctx, cluster.LoadOptions{Reads: -1, Pause: 10 * time.Millisecond}); err != nil {
		t.Fatal(err)
	}
	statements := append([]string{schema[0], "USE data"}, schema[1:]...)
	if err := errors.Join(c.Node(1).Exec(ctx, statements...), c.Node(3).WaitSynced(ctx)); err != nil {
		t.Fatal(err)
	}
	// The view is created last.
	replica.AwaitCount(ctx, t, "SELECT COUNT(*) >= 6 FROM information_schema.TABLES WHERE TABLE_SCHEMA = 'data'", 1)
	if err := errors.Join(c.Node(3).Exec(ctx, planted...), replica.Exec(ctx, "DELETE FROM data.same LIMIT 1")); err != nil {
		t.Fatal(err)
	}
	r := compared(ctx, t, append(c.Addresses(), replica.Address), true)
	t.Logf("%d rows in %v", r.Rows, r.Ended.Sub(r.Began))

	want := map[string]int{"data.mixed": 5, "data.words": 2, "data.keyless": 0, "data.loose": 0, "data.same": 1}
	for _, table := range r.Tables {
		rows, differs := want[table.Name]
		if differs != (table.Verdict == Different) || rows != table.Differing || len(table.Missing) > 0 {
			t.Errorf("%+v", table)
		}
		delete(want, table.Name)
	}
	if len(want) > 0 || len(r.Schema) > 0 || len(r.Tables) < 8 {
		t.Errorf("not found: %v; schema: %v; %d tables", want, r.Schema, len(r.Tables))
	}
	if !slices.Equal(r.Outliers, []string{"db3", nameOf(r, replica.Address)}) {
		t.Errorf("the odd ones out are %v", r.Outliers)
	}
}

func TestTheSearchEndsAtItsLimitAndNamesEveryServerFoundWrong(t *testing.T) {
	tier.Gate(t)
	c := cluster.Start(t, 3)
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	plant := func(sql string) []string { return []string{"SET wsrep_on = OFF", sql, "SET wsrep_on = ON"} }
	err := errors.Join(
		c.Node(1).Exec(ctx, schema[0], "USE data", schema[1], schema[2]),
		c.Node(2).Exec(ctx, plant("DELETE FROM data.mixed WHERE id = 501")...),
		c.Node(3).Exec(ctx, plant("UPDATE data.mixed SET w = -1 WHERE id % 2 = 0")...),
	)
	if err != nil {
		t.Fatal(err)
	}
	r := compared(ctx, t, c.Addresses(), true)
	table := r.Tables[slices.IndexFunc(r.Tables, func(t Table) bool { return t.Name == "data.mixed" })]
	if table.Differing != maxDiffering || !table.More || len(table.Missing) != 1 {
		t.Errorf("%+v", table)
	}
	if !slices.Equal(r.Outliers, []string{"db2", "db3"}) {
		t.Errorf("the odd ones out are %v", r.Outliers)
	}
}

func nameOf(r *Result, address string) string {
	i := slices.IndexFunc(r.Servers, func(s Server) bool { return s.ID == address || s.Name == address })
	if i < 0 {
		return "nobody"
	}
	return r.Servers[i].Name
}

func TestAComparisonThatWasLeftGoesOnAndStillFindsWhatDiffers(t *testing.T) {
	tier.Gate(t)
	c := cluster.Start(t, 2)
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	statements := append([]string{schema[0], "USE data"}, schema[1:]...)
	if err := errors.Join(c.Node(1).Exec(ctx, statements...), c.Node(2).WaitSynced(ctx)); err != nil {
		t.Fatal(err)
	}
	if err := c.Node(2).Exec(ctx, "SET SESSION wsrep_on = OFF", "UPDATE data.mixed SET w = 1 WHERE id = 15000"); err != nil {
		t.Fatal(err)
	}
	var mark *Checkpoint
	keep := func(o *Options) { o.From, o.Save = mark, func(m *Checkpoint) { mark = m } }
	leaving, leave := context.WithCancel(ctx)
	r := compared(leaving, t, c.Addresses(), true, keep, func(o *Options) {
		o.Progress = func(p Progress) {
			if p.Table == "data.mixed" && p.Rows > 15_000 {
				leave()
			}
		}
	})
	if !r.Interrupted || mark == nil {
		t.Fatalf("interrupted: %v, %+v", r.Interrupted, mark)
	}
	if err := c.Node(1).Exec(ctx, "ALTER TABLE data.same COMMENT 'new'"); err != nil {
		t.Fatal(err)
	}
	r = compared(ctx, t, c.Addresses(), true, keep)
	at := slices.IndexFunc(r.Tables, func(t Table) bool { return t.Name == "data.mixed" })
	if r.Resumed == nil || r.Resumed.Rows < 5000 || at < 0 || r.Tables[at].Differing != 1 || r.Tables[at].Rows != 20_000 {
		t.Errorf("taken over: %+v; %+v", r.Resumed, r.Tables)
	}
	if mark != nil {
		t.Error("a comparison that has ended is resumed")
	}
}

// compared runs a comparison beside a collector, as the program does.
func compared(ctx context.Context, t *testing.T, addresses []string, fast bool, changes ...func(*Options)) *Result {
	t.Helper()
	driver := func(address string) (*mysql.Config, error) {
		cfg := mysql.NewConfig()
		cfg.Net, cfg.Addr, cfg.User, cfg.Passwd, cfg.Logger = "tcp", address, "lab", "lab", &mysql.NopLogger{}
		return cfg, nil
	}
	col := collector.New(collector.Options{Seeds: addresses, Interval: 500 * time.Millisecond, Driver: driver})
	watching, cancel := context.WithCancel(context.WithoutCancel(ctx))
	ended := make(chan struct{})
	go func() { col.Run(watching); close(ended) }()
	defer func() { cancel(); <-ended }()
	steps, last, since := map[string]time.Duration{}, "", time.Now()
	o := Options{
		Driver: driver, Latest: func() *model.Snapshot { return col.Await(ctx) }, Fast: fast,
		Progress: func(p Progress) {
			steps[last] += time.Since(since)
			last, since = strings.TrimSpace(p.Step+" "+p.Table), time.Now()
		},
	}
	for _, change := range changes {
		change(&o)
	}
	r, err := Run(ctx, o)
	for step, took := range steps {
		if took > time.Second {
			t.Logf("%v %s", took.Round(100*time.Millisecond), step)
		}
	}
	if err != nil {
		t.Fatal(err)
	}
	return r
}
