package gather

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/report/check"
	"github.com/galeratop/galeratop/collector/report/schema"
	"github.com/galeratop/galeratop/collector/report/servers"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
)

// harm lists statements to run on the first node, with the checks they must trigger.
var harm = []struct {
	checks string
	sql    []string
}{
	{"all-from-anywhere no-password", []string{
		"CREATE ROLE dba, staff", "GRANT ALL ON *.* TO dba", "GRANT dba TO staff", "CREATE USER faulty@'%'",
		"GRANT staff TO faulty@'%'",
	}},
	{"parent-missing", []string{"SET STATEMENT foreign_key_checks = 0 FOR CREATE TABLE faulty.orphan (id INT PRIMARY KEY, FOREIGN KEY (id) REFERENCES faulty.gone (id))"}},
	{"key-types", []string{"CREATE TABLE faulty.codes (c CHAR(9) PRIMARY KEY)", "CREATE TABLE faulty.coded (c VARCHAR(9) PRIMARY KEY, FOREIGN KEY (c) REFERENCES faulty.codes (c))"}},
	{"large-writes redo-log", []string{"INSERT INTO faulty.wide SELECT seq + IF(seq = 1, SLEEP(1), 0), 'x' FROM faulty.seq_1_to_100000"}},
	{"buffer-pool full-scans", slices.Repeat([]string{"SELECT MAX(pad), SLEEP(0.5) FROM faulty.wide"}, 4)},
	{"buffer-pool", []string{"SELECT MAX(pad) FROM faulty.seq_1_to_60000 STRAIGHT_JOIN faulty.wide ON id = seq * 7919 % 100000"}},
	{"disk-tables spills", slices.Repeat([]string{"SET STATEMENT tmp_memory_table_size = 0 FOR SELECT SLEEP(0.004) FROM faulty.seq_1_to_2 GROUP BY seq * 0"}, 400)},
	{"table-cache", []string{"SET GLOBAL table_open_cache = 10", "SELECT SUM(TABLE_ROWS) FROM information_schema.TABLES"}},
}

func TestWhatIsWrongWithRealServersIsFoundOnceItIsSo(t *testing.T) {
	tier.Nightly(t, tier.On118)
	t.Parallel()
	c := cluster.Start(t, 2, cluster.WithPerformanceSchema(), cluster.WithOption("ssl", "OFF"), cluster.WithOption("event_scheduler", "ON"),
		cluster.WithNodeOption("db1", "innodb_buffer_pool_size", "8M"))
	one, two := c.Node(1), c.Node(2)
	run(t, one, "CREATE DATABASE faulty CHARACTER SET utf8mb4", "CREATE TABLE faulty.wide (id INT PRIMARY KEY, pad BINARY(200))",
		"CREATE TABLE faulty.hot (id INT PRIMARY KEY, n INT)", "CREATE TABLE faulty.huge (id INT PRIMARY KEY, n INT, KEY (n)) STATS_AUTO_RECALC = 0",
		"INSERT INTO faulty.huge VALUES (1, 1)", "CREATE EVENT faulty.nightly ON SCHEDULE EVERY 1 DAY DO DO 1", "SELECT SLEEP(1.1)")
	want := []string{"group-in-clear", "no-tls", "sst-in-clear"}
	if got := fired(t, c, time.Minute); !slices.Equal(got, want) {
		t.Errorf("before: %v", got)
	}
	if got := fired(t, c, schema.MinIndexStatsSpan); !slices.Contains(got, "unused-index") {
		t.Errorf("after a week: %v", got)
	}
	run(t, two, "SET STATEMENT wsrep_sync_wait = 1 FOR SELECT id FROM faulty.huge FORCE INDEX (n) WHERE n = 1")
	if got := fired(t, c, schema.MinIndexStatsSpan); !slices.Equal(got, want) {
		t.Errorf("after a week, and one read on one node: %v", got)
	}

	var got []string
	step := func(checks string, do func()) {
		for _, n := range c.Nodes() { // time shares must not depend on how slow earlier steps were
			// If it were replicated, that of one node could abort that of the next.
			run(t, n, "SET wsrep_on = OFF", "TRUNCATE performance_schema.events_statements_summary_by_digest",
				"SET wsrep_on = ON")
		}
		do()
		got, want = append(got, fired(t, c, time.Minute)...), append(want, strings.Fields(checks)...)
	}
	step("few-appliers", func() { stall(t, one, two) })
	step("failing hot-rows", func() { conflict(t, one, two) })
	step("event-twice", func() { run(t, two, "SET wsrep_on = OFF", "ALTER EVENT faulty.nightly ENABLE", "SET wsrep_on = ON") })
	for _, h := range harm {
		step(h.checks, func() { run(t, one, h.sql...) })
	}
	step("heavy-indexes long-alter long-rows", func() { // sizes are what the statistics say, which a server loads at its start
		run(t, one, "UPDATE mysql.innodb_table_stats SET n_rows = 1e6, clustered_index_size = 6e7, sum_of_other_index_sizes = 12e7 WHERE table_name = 'huge'")
		actiontest.Must(t, errors.Join(one.Stop(t.Context()), one.Start(t.Context()), one.WaitSynced(t.Context())))
	})
	step("sst-locks-donor", func() {
		two.SetOption("innodb_buffer_pool_size", "1G")
		actiontest.Must(t, errors.Join(two.Stop(t.Context()), two.Start(t.Context()), two.WaitSynced(t.Context())))
	})
	step("filter-in-file", func() {
		options, err := os.ReadFile(two.DefaultsFile)
		actiontest.Must(t, err)
		actiontest.Must(t, os.WriteFile(two.DefaultsFile, append(options, "[mysqld]\nbinlog-do-db=billing\n"...), 0o600))
	})
	if got, want := distinct(got), distinct(want); !slices.Equal(got, want) {
		t.Errorf("found %v\nnot   %v", got, want)
	}
	for _, id := range slices.Concat(check.IDs(servers.Checks), check.IDs(servers.QueryChecks)) {
		if !slices.Contains(want, id) && !slices.Contains(limits, id) {
			t.Errorf("%s is never tried on a real server", id)
		}
	}
}

var limits = []string{"certificate-ends", "connections-peak", "files-peak", "memory-short"}

func TestWhatIsWrongWithRealServersThatEncryptEverythingIsOnlyTheirLimits(t *testing.T) {
	tier.Nightly(t, tier.On118)
	t.Parallel()
	c := cluster.Start(t, 1, cluster.WithTLS(), cluster.WithPartitions(), cluster.WithOption("open_files_limit", "1000"),
		cluster.WithOption("table_open_cache", "100"), cluster.WithOption("table_open_cache_instances", "1"))
	n := c.Node(1)
	options, err := os.ReadFile(n.DefaultsFile)
	actiontest.Must(t, err)
	actiontest.Must(t, os.WriteFile(n.DefaultsFile, append(options, "ssl-mode=VERIFY_CA\n"...), 0o600))
	if got := fired(t, c, time.Minute); !slices.Equal(got, limits[:1]) { // the lab's certificates last two days
		t.Errorf("before: %v", got)
	}
	var clients []*db.Session
	for range 20 {
		s, err := dial(t.Context(), n)
		actiontest.Must(t, err)
		clients = append(clients, s)
	}
	for _, s := range clients {
		s.Close()
	}
	run(t, n, "SET GLOBAL max_connections = 23, GLOBAL join_buffer_size = 1 << 40", "CREATE DATABASE files",
		"CREATE TABLE files.t (id INT) ENGINE = MyISAM PARTITION BY HASH (id) PARTITIONS "+actiontest.Scalar(t, n, "SELECT @@open_files_limit * 0.43 DIV 1"), "SELECT * FROM files.t")
	if got := fired(t, c, time.Hour); !slices.Equal(got, limits) {
		t.Errorf("found %v", got)
	}
}

// stall makes the second node pause the first with write-sets that do not depend on each other.
func stall(t *testing.T, one, two *cluster.Node) {
	t.Helper()
	run(t, one, "BEGIN NOT ATOMIC FOR i IN 1..100 DO INSERT INTO faulty.hot VALUES (i, 0); END FOR; END")
	run(t, two, "SET GLOBAL wsrep_provider_options = 'gcs.fc_limit=4'")
	lock, err := dial(t.Context(), two)
	actiontest.Must(t, err)
	defer lock.Close()
	actiontest.Must(t, lock.Exec(t.Context(), "LOCK TABLES faulty.hot WRITE"))
	written := make(chan error, 1)
	go func() {
		written <- one.Exec(t.Context(), "BEGIN NOT ATOMIC FOR i IN 101..200 DO INSERT INTO faulty.hot VALUES (i, 0); END FOR; END")
	}()
	actiontest.Must(t, one.WaitStatus(t.Context(), "wsrep_flow_control_active", "true"))
	run(t, two, "DO SLEEP(1)")
	actiontest.Must(t, lock.Exec(t.Context(), "UNLOCK TABLES"))
	actiontest.Must(t, <-written)
}

// conflict lets a hundred transactions of the first node lose against the second.
func conflict(t *testing.T, one, two *cluster.Node) {
	t.Helper()
	loser, err := dial(t.Context(), one)
	actiontest.Must(t, err)
	defer loser.Close()
	run(t, two, "SET STATEMENT wsrep_sync_wait = 1 FOR SELECT COUNT(*) FROM faulty.hot")
	for id := 1; id <= 110; id++ {
		update := fmt.Sprint("UPDATE faulty.hot SET n = n + 1 WHERE id = ", id)
		actiontest.Must(t, loser.Exec(t.Context(), "BEGIN"))
		actiontest.Must(t, loser.Exec(t.Context(), update))
		run(t, two, update)
		if loser.Exec(t.Context(), "COMMIT") == nil || loser.Exec(t.Context(), "INSERT INTO faulty.hot VALUES (200, 0)") == nil {
			t.Fatal("it did not fail")
		}
	}
}

func run(t *testing.T, n *cluster.Node, statements ...string) {
	t.Helper()
	actiontest.Must(t, n.Exec(t.Context(), statements...))
}

// fired returns the IDs of the checks with findings, ignoring the lab's own accounts. Servers derive Uptime from the
// session's timestamp, so rates do not depend on the machine's speed.
func fired(t *testing.T, c *cluster.Cluster, uptime time.Duration) (checks []string) {
	t.Helper()
	found := survey(t.Context(), t, c, func(v *Survey) {
		v.settled = time.Minute
		for i, s := range v.Servers {
			started := actiontest.Scalar(t, c.Node(i+1), "SELECT UNIX_TIMESTAMP() - VARIABLE_VALUE FROM information_schema.GLOBAL_STATUS WHERE VARIABLE_NAME = 'Uptime'")
			s.Dial = func(ctx context.Context) (*db.Session, error) {
				session, err := dial(ctx, c.Node(i+1))
				if err != nil {
					return nil, err
				}
				return session, session.Exec(ctx, fmt.Sprintf("SET timestamp = %s + %.0f", started, uptime.Seconds()))
			}
		}
	})
	for i := range found.Findings {
		if f := &found.Findings[i]; !strings.Contains(f.About, "@") || strings.HasPrefix(f.About, "faulty") {
			checks = append(checks, f.Rule)
		}
	}
	return distinct(checks)
}

func distinct(all []string) []string { return slices.Compact(slices.Sorted(slices.Values(all))) }
