package ddlimpact

import (
	"context"
	"database/sql/driver"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/collector"
	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/testkit"
	lab "github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/ddl/script"
)

// login is that of an account that can only read.
func login(address string) (*mysql.Config, error) {
	return mysql.ParseDSN("reader:reader@tcp(" + address + ")/")
}

func watch(t *testing.T, seed *lab.Node) *model.Snapshot {
	col := collector.New(collector.Options{Seeds: []string{seed.Address}, Interval: 100 * time.Millisecond, Driver: login})
	watching, stop := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() { col.Run(watching) })
	s := col.Discover(watching, col.Await(watching))
	stop()
	running.Wait()
	return s
}

func judgeOn(t *testing.T, seed *lab.Node, sql string) *Report {
	t.Helper()
	return judgeWithin(t, seed, sql, 300*time.Millisecond)
}

func judgeWithin(t *testing.T, seed *lab.Node, sql string, maxStall time.Duration) *Report {
	t.Helper()
	report, err := Judge(t.Context(), script.Split(sql), Options{
		Snapshot: watch(t, seed), Schema: "app", MaxStall: maxStall,
		Open: func(ctx context.Context, n *model.Node) (*db.Session, error) {
			cfg, _ := login(n.Address)
			return db.Open(ctx, cfg)
		},
	})
	must(t, err)
	return report
}

func expect(t *testing.T, seed *lab.Node, sql, want string) *Result {
	t.Helper()
	report := judgeOn(t, seed, sql)
	last := report.Statements[len(report.Statements)-1]
	if got := outcome(report); got != want {
		t.Errorf("%s, not %s: %+v", got, want, last)
	}
	return last
}

// hold runs statements in a session that stays open until it is released.
func hold(t *testing.T, n *lab.Node, sql string) (release func()) {
	t.Helper()
	conn, err := n.DB().Conn(t.Context())
	must(t, err)
	for _, s := range script.Split(sql) {
		_, err := conn.ExecContext(t.Context(), s.Text)
		must(t, err)
	}
	return func() { _ = conn.Raw(func(any) error { return driver.ErrBadConn }) }
}

// everywhere runs statements on the first node, and waits until all have them.
func everywhere(t *testing.T, c *lab.Cluster, sql string) {
	t.Helper()
	hold(t, c.Node(1), sql)()
	lab.Must(t, c.CatchUp(t.Context()))
}

const smallTables = `CREATE USER reader IDENTIFIED BY 'reader'; GRANT SELECT, PROCESS ON *.* TO reader;
CREATE DATABASE app CHARACTER SET utf8mb4; USE app;
CREATE TABLE parent (id int PRIMARY KEY); INSERT INTO parent VALUES (1), (2);
CREATE TABLE child (id int PRIMARY KEY, p int, FOREIGN KEY (p) REFERENCES parent (id));
CREATE TABLE d (id int PRIMARY KEY, k int, n int, s varchar(20) COLLATE utf8mb4_bin, u varchar(20));
INSERT INTO d VALUES (1, 200, NULL, 'abc', 'é'), (2, 200, NULL, 'ABC', 'éж');`

func filled(name string, rows, words int) string {
	return fmt.Sprintf(`USE app; CREATE TABLE %s (id int PRIMARY KEY, k int, c varchar(60), p varchar(2000));
INSERT INTO %[1]s SELECT seq, CRC32(seq) %% 100000, MD5(seq), REPEAT(CONCAT(MD5(seq), ' '), %d) FROM seq_1_to_%d;
ANALYZE TABLE %[1]s;`, name, words, rows)
}

// failuresOnData takes the server as the oracle.
func failuresOnData(t *testing.T, n *lab.Node) {
	for i, change := range []string{
		"ADD UNIQUE (k)", "ADD UNIQUE (n)", "ADD UNIQUE (s)", "ADD UNIQUE (u(1))",
		"MODIFY s varchar(20) COLLATE utf8mb4_general_ci, ADD UNIQUE (s)", "MODIFY n int NOT NULL", "MODIFY k int NOT NULL",
		"MODIFY k tinyint", "MODIFY k tinyint unsigned", "MODIFY k decimal(4,2)", "MODIFY k decimal(5,2)",
		"MODIFY s char(2)", "CHANGE s z char(3)", "MODIFY u varchar(20) CHARSET latin1", "MODIFY s tinytext CHARSET latin1",
		"MODIFY s enum('abc')", "MODIFY s enum('x')", "MODIFY u varbinary(3)",
		"ADD FOREIGN KEY (k) REFERENCES parent (id)", "ADD FOREIGN KEY (id) REFERENCES parent (id)",
	} {
		hold(t, n, fmt.Sprintf("USE app; CREATE TABLE d%d LIKE d; INSERT INTO d%[1]d SELECT * FROM d", i))()
		want := "harmless"
		if n.Exec(t.Context(), "USE app", fmt.Sprintf("ALTER TABLE d%d %s", i, change)) != nil {
			want = "dangerous"
		}
		if r := judgeOn(t, n, "ALTER TABLE d "+change).Statements[0]; Worst(r.Notes).String() != want {
			t.Errorf("not %s: %+v", want, r)
		}
	}
}

func TestChangesAreJudgedOnARealCluster(t *testing.T) {
	tier.Nightly(t)
	c := lab.Start(t, 2, lab.WithNodeOption("db2", "plugin_load_add", "metadata_lock_info"))
	one, two := c.Node(1), c.Node(2)
	everywhere(t, c, smallTables+filled("big", 100_000, 1))
	const instant = "ALTER TABLE child ADD x int"

	t.Run("blockers", func(t *testing.T) {
		for _, b := range []struct {
			on        *lab.Node
			sql, want string
		}{
			{two, "LOCK TABLES d WRITE", "harmless"},
			{two, "BEGIN; SELECT * FROM parent", "harmless open-transaction"},
			{two, "LOCK TABLES parent READ", "stalls table-lock"},
			{two, "BACKUP LOCK child", "stalls table-lock"},
			{two, "FLUSH TABLES WITH READ LOCK", "stalls unfit-node global-lock"},
			{one, "LOCK TABLES child WRITE", "unknown table-lock"},
			{one, "BEGIN; SELECT * FROM child; DO SLEEP(2)", "harmless open-transaction"},
			{one, "FLUSH TABLES WITH READ LOCK", "stalls unfit-node"},
		} {
			release := hold(t, b.on, "USE app;"+b.sql)
			expect(t, one, instant, b.want)
			release()
			must(t, b.on.WaitSynced(t.Context()))
		}
	})
	t.Run("dangers", func(t *testing.T) {
		everywhere(t, c, "USE app; CREATE TABLE drift LIKE d")
		everywhere(t, c, "USE app; CREATE TABLE `f-t` (id int PRIMARY KEY, s text, FULLTEXT (s)); DROP INDEX s ON `f-t`")
		hold(t, two, "USE app; SET wsrep_on = 0; CREATE INDEX k ON drift (k); CREATE TABLE alone LIKE d; SET GLOBAL wsrep_max_ws_rows = 500")()
		expect(t, one, "ALTER TABLE drift ADD x int", "dangerous definition-differs")
		expect(t, one, "DROP TABLE alone", "dangerous definition-differs")
		expect(t, one, "DROP TABLE parent", "dangerous rejected")
		expect(t, one, "DROP DATABASE app; CREATE DATABASE app; USE app; CREATE TABLE d (id int PRIMARY KEY)", "harmless")
		expect(t, one, "DELETE FROM big WHERE id <= 500", "harmless untried")
		expect(t, one, "DELETE FROM big WHERE id <= 501", "dangerous write-set-limit")
		expect(t, one, "DELETE FROM big WHERE f(id)", "unknown runs-code not-checked")
		if r := expect(t, one, "ALTER TABLE `f-t` ADD x int", "harmless"); !r.Rebuilds {
			t.Errorf("a dropped FULLTEXT index is overlooked: %+v", r)
		}
		hold(t, two, "SET GLOBAL wsrep_max_ws_rows = 0; SET GLOBAL wsrep_max_ws_size = 4000000")()
		expect(t, one, "UPDATE big SET k = 0", "dangerous write-set-limit")
		if two.Exec(t.Context(), "UPDATE app.big SET k = 0") == nil {
			t.Error("the server takes the write-set")
		}
		hold(t, two, "SET GLOBAL wsrep_max_ws_size = DEFAULT")()
		failuresOnData(t, one)
	})
	t.Run("ways", func(t *testing.T) {
		defer keepWriting(t, one)()
		for sql, want := range map[string]Way{
			"CREATE INDEX c ON big (c)": AtOnce, "CREATE UNIQUE INDEX c ON big (c)": QuietTime,
			"CREATE FULLTEXT INDEX c ON big (c)": OnlineTool, "OPTIMIZE TABLE big": OnlineTool,
			"ALTER TABLE big CHANGE k z bigint": QuietTime, "UPDATE big SET k = 0": InBatches,
			"CREATE TRIGGER g BEFORE INSERT ON big FOR EACH ROW SET @a = 1; OPTIMIZE TABLE big": QuietTime,
			"ALTER TABLE child ADD FOREIGN KEY (id) REFERENCES big (id); OPTIMIZE TABLE big":    QuietTime,
		} {
			codes := map[bool]string{true: "stalls untried", false: "stalls"}[want == InBatches]
			if r := expect(t, one, sql, codes); r.Way != want {
				t.Errorf("%+v", r)
			}
		}
	})
	t.Run("a node that cannot be read", func(t *testing.T) {
		hold(t, two, "SET GLOBAL wsrep_reject_queries = 'ALL'")()
		expect(t, one, instant, "unknown unfit-node")
	})
}

func TestRowsDivergeWhereThatIsForeseen(t *testing.T) {
	tier.Gate(t, tier.On118)
	c := lab.Start(t, 2)
	everywhere(t, c, smallTables)
	for sql, differs := range computedValues {
		everywhere(t, c, "USE app; DROP TABLE IF EXISTS a;"+computedTable)
		verdict := judgeOn(t, c.Node(1), sql).Verdict
		everywhere(t, c, "USE app;"+sql)
		column := "ts"
		if strings.Contains(sql, " c ") {
			column = "c"
		}
		var values [2]string
		for i, n := range c.Nodes() {
			must(t, n.DB().QueryRow("SELECT CONCAT_WS('', MAX("+column+")) FROM app.a").Scan(&values[i]))
		}
		if (values[0] != values[1]) != differs || (verdict == Dangerous) != differs {
			t.Errorf("%s: %v, and the nodes have %q", sql, verdict, values)
		}
	}
}

func TestChangesAreJudgedOnMySQLWithoutGalera(t *testing.T) {
	tier.Nightly(t)
	n := lab.StartMySQL(t, 1, lab.WithPerformanceSchema())[0]
	hold(t, n, smallTables+"UPDATE performance_schema.setup_instruments SET ENABLED = 'YES' WHERE NAME LIKE '%/mdl';"+
		"CREATE TABLE big (id serial, k int); INSERT INTO big (k) VALUES (1);"+
		strings.Repeat("INSERT INTO big (k) SELECT id FROM big;", 17)+"ANALYZE TABLE big")()
	expect(t, n, "CREATE TABLE keyless (k int)", "harmless")
	expect(t, n, "CREATE INDEX k ON big (k)", "harmless")
	expect(t, n, "ALTER TABLE big MODIFY k bigint", "stalls")
	failuresOnData(t, n)
	defer hold(t, n, "BEGIN; SELECT * FROM app.child; DO SLEEP(2)")()
	expect(t, n, "ALTER TABLE child ADD x int", "stalls open-transaction")
}

// longestWait returns the slowest write of a client while do runs.
func longestWait(t *testing.T, n *lab.Node, do func()) (longest time.Duration) {
	writing, stop := context.WithCancel(t.Context())
	var client sync.WaitGroup
	defer client.Wait()
	defer stop()
	client.Go(func() {
		for ; writing.Err() == nil; time.Sleep(5 * time.Millisecond) {
			begin := time.Now()
			if _, err := n.DB().Exec("UPDATE app.d SET k = k + 1 WHERE id = 1"); err != nil {
				t.Error(err)
			}
			longest = max(longest, time.Since(begin))
		}
	})
	do()
	stop()
	client.Wait()
	return longest
}

func TestTheRealStallIsInsideTheRange(t *testing.T) {
	tier.OnRequest(t)
	c := lab.Start(t, 3, lab.WithOption("innodb_buffer_pool_size", "256M"))
	everywhere(t, c, smallTables+filled("narrow", 400_000, 0))
	everywhere(t, c, filled("medium", 120_000, 5)+filled("wide", 30_000, 40))
	inside := 0
	for _, change := range []string{
		"narrow FORCE", "narrow MODIFY k bigint", "narrow ADD INDEX (k)", "narrow ADD UNIQUE (c)", "narrow ADD x int",
		"narrow MODIFY k bigint NOT NULL", "narrow DROP INDEX c", "narrow ADD g bigint AS (k + 1) STORED",
		"medium ADD INDEX (k, c), ADD INDEX (p(100))", "medium MODIFY c varchar(70)", "medium DROP PRIMARY KEY, ADD PRIMARY KEY (k, id)",
		"medium CONVERT TO CHARACTER SET latin1", "medium ADD FOREIGN KEY (id) REFERENCES narrow (id)", "medium ADD FULLTEXT (c)",
		"wide ENGINE=InnoDB", "wide ADD INDEX (c)", "wide MODIFY p text", "wide ROW_FORMAT=COMPACT", "wide ADD FULLTEXT (p)", "wide ADD x int",
	} {
		r := judgeOn(t, c.Node(1), "ALTER TABLE "+change).Statements[0]
		took := longestWait(t, c.Node(2), func() { everywhere(t, c, "USE app; ALTER TABLE "+change) })
		within := r.Stall.Low <= took && took <= r.Stall.High
		if within {
			inside++
		}
		t.Logf("%-5t %5.2fs in %-14s %-7s %s", within, took.Seconds(), r.Stall, r.Algorithm, change)
	}
	testkit.AtLeast(t, "of 20 stalls that are inside their predicted range", float64(inside), 18)
}
