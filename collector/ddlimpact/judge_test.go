package ddlimpact

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/catalog"
	"github.com/galeratop/galeratop/collector/db/privilege"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/ddl"
	"github.com/galeratop/galeratop/model/ddl/script"
)

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// offline has read a table big of a million rows, and that there is no a or b. Any further query fails.
func offline(t testing.TB) *migration {
	sample := &model.Sample{Slow: model.Slow{Locks: &model.Locks{Metadata: true}, Transactions: &model.Transactions{}}}
	m := newMigration(&cluster{galera: true, nodes: []*node{{
		Node: &model.Node{Name: "db1"}, broken: errors.New("offline"), locks: &locks{node: &model.Node{Sample: sample}},
		server: ddl.Server{Flavour: model.FlavourMariaDB, Release: 101110, Variables: map[string]string{
			"wsrep_max_ws_rows": "1000", "sql_mode": "STRICT_TRANS_TABLES",
		}},
	}}}, Options{Snapshot: &model.Snapshot{}, Schema: "app", MaxStall: time.Second})
	parsed, err := ddl.ParseTable("app", "CREATE TABLE big (id int NOT NULL, k int, PRIMARY KEY (id)) ENGINE=InnoDB")
	must(t, err)
	big := catalog.Table{Table: parsed, Rows: 1e6, DataBytes: 50e6}
	m.replace(parsed.Name, &table{now: big, stored: &big, added: map[string]bool{}, rows: &content{stored: "big"}, childrenRead: true})
	for _, name := range []string{"a", "b"} {
		m.replace(ddl.Name{Schema: "app", Table: name}, &table{err: catalog.ErrMissing})
	}
	m.collations["app"], m.programs["app"], m.grammar = "utf8mb4_general_ci", nil, lenient{}
	m.foreignKeys = func() ([]ddl.ForeignKey, error) { return nil, nil }
	return m
}

// lenient is a server that takes any text, and has no function whose name begins with "my".
type lenient struct{}

func (lenient) syntax(context.Context, catalog.Text) error    { return nil }
func (lenient) assignment(context.Context, ddl.Setting) error { return nil }

func (lenient) builtIn(_ context.Context, word string) (bool, error) {
	return !strings.HasPrefix(word, "my"), nil
}

// outcome is the verdict of a file's last statement, and its codes.
func outcome(report *Report) string {
	r := report.Statements[len(report.Statements)-1]
	words := []string{r.Verdict.String()}
	for _, n := range slices.Concat(r.Notes, r.Blockers) {
		if n.Code != LocksUnseen || n.Verdict != Harmless {
			words = append(words, string(n.Code))
		}
	}
	return strings.Join(slices.Compact(words), " ")
}

const (
	createA     = "CREATE TABLE a (id int PRIMARY KEY, k int);"
	versionedA  = "CREATE TABLE a (id int PRIMARY KEY) WITH SYSTEM VERSIONING;"
	conditional = "SET @s = (SELECT IF(1, 'ALTER TABLE a ADD x int', 'SELECT 1')); PREPARE p FROM @s; EXECUTE p;"
)

var migrations = []struct{ sql, want string }{
	{"ALTER TABLE big ADD x int", "harmless"},
	{"ALTER TABLE big ADD x int NOT NULL DEFAULT NULL", "dangerous rejected"},
	{"ALTER TABLE big ADD x varchar(30000) CHARSET utf8mb4", "dangerous rejected"},
	{"ALTER TABLE big ADD " + strings.Repeat("x", 65) + " int", "dangerous rejected"},
	{"CREATE TABLE a (id int PRIMARY KEY) COLLATE utf8mb4_0900_ai_ci", "dangerous rejected"},
	{"CREATE TABLE a (id bigint PRIMARY KEY, FOREIGN KEY (id) REFERENCES big (id))", "dangerous rejected"},
	{"SET @@SESSION.sql_mode = CONCAT(CONCAT(@@sql_mode, ',STRICT_ALL_TABLES'), ',X'); ALTER TABLE big ADD x int", "harmless"},
	{"UPDATE big SET k = 0 WHERE k IS NULL; ALTER TABLE big MODIFY k int NOT NULL", "stalls"},
	{"UPDATE big SET k = 0 WHERE id IS NULL; ALTER TABLE big MODIFY k int NOT NULL", "unknown not-checked"},
	{"UPDATE `big` SET `big`.`k` = 'it''s' WHERE `big`.`K` IS NULL; ALTER TABLE big MODIFY k int NOT NULL", "stalls"},
	{"UPDATE big SET k = id WHERE k IS NULL AND id > 5; ALTER TABLE big MODIFY k int NOT NULL", "unknown not-checked"},
	{"UPDATE big SET k = 0 WHERE k IS NULL LIMIT 0; ALTER TABLE big MODIFY k int NOT NULL", "unknown not-checked"},
	{"UPDATE big SET k = 1 / 0 WHERE k IS NULL; ALTER TABLE big MODIFY k int NOT NULL", "unknown not-checked"},
	{"UPDATE IGNORE big SET k = 0 WHERE k IS NULL; ALTER TABLE big MODIFY k int NOT NULL", "unknown not-checked"},
	{
		"CREATE TRIGGER x BEFORE UPDATE ON big FOR EACH ROW SET NEW.k = NULL;" +
			"UPDATE big SET k = 0 WHERE k IS NULL; ALTER TABLE big MODIFY k int NOT NULL", "unknown not-checked",
	},
	{"UPDATE big SET k = 1, x = 2 LIMIT 1", "dangerous rejected"},
	{"INSERT INTO big (id, x) VALUES (1, 2)", "dangerous rejected"},
	{"ALTER TABLE big ADD x char(80) DEFAULT (version())", "unknown not-checked"},
	{"ALTER TABLE big ADD x bit DEFAULT b'1'", "harmless"},
	{"ALTER TABLE big ADD uuid char(36) DEFAULT uuid()", "dangerous rows-diverge"},
	{"ALTER TABLE big DROP PRIMARY KEY; ALTER TABLE big ADD x int AUTO_INCREMENT PRIMARY KEY", "dangerous rows-diverge"},
	{"INSERT INTO big SET x = 2", "dangerous rejected"},
	{"INSERT INTO big () VALUES ()", "dangerous rejected"},
	{"ALTER TABLE big ADD x int; UPDATE big b SET b.X = IF(k, 1, 2) LIMIT 1", "harmless untried"},
	{"ALTER TABLE big ADD x int; ALTER TABLE big ADD x int", "dangerous rejected"},
	{"RENAME TABLE big TO a; ALTER TABLE a FORCE", "stalls"},
	{"ALTER TABLE big RENAME TO a; ALTER TABLE big FORCE", "dangerous rejected"},
	{"TRUNCATE big; ALTER TABLE big ADD UNIQUE (k)", "harmless"},
	{"ALTER TABLE big ADD UNIQUE (k)", "unknown not-checked"},
	{"ALTER IGNORE TABLE big ADD UNIQUE (k)", "unknown not-checked"},
	{"ALTER TABLE big ADD x int; ALTER TABLE big MODIFY x int NOT NULL", "dangerous fails-on-data"},
	{"CREATE TABLE a LIKE big; INSERT INTO a SELECT * FROM big", "dangerous write-set-limit"},
	{"CREATE TABLE a LIKE big; INSERT INTO a SELECT * FROM big; OPTIMIZE TABLE a", "stalls"},
	{createA + "INSERT INTO a SELECT x.id, 1 FROM big x JOIN big y", "unknown not-checked"},
	{"BEGIN; DELETE FROM big LIMIT 600; DELETE FROM big LIMIT 600", "dangerous write-set-limit uncommitted"},
	{"DELETE FROM big LIMIT 600; DELETE FROM big LIMIT 600", "harmless untried"},
	{"CREATE TABLE a (k int)", "dangerous no-key"},
	{"CREATE TEMPORARY TABLE big (k int)", "harmless"},
	{"CREATE TEMPORARY TABLE big (k int); DROP TABLE big; ALTER TABLE big FORCE", "stalls"},
	{createA + "ALTER TABLE a ENGINE=MyISAM", "dangerous not-innodb"},
	{createA + "ALTER TABLE a ADD FOREIGN KEY (k) REFERENCES big (id); RENAME TABLE big TO b; DROP TABLE b", "dangerous rejected"},
	{createA + "ALTER TABLE a ADD FOREIGN KEY (k) REFERENCES big (id); SET foreign_key_checks = 0; DROP TABLE big", "harmless deletes-rows"},
	{"SET wsrep_OSU_method = RSU; ALTER TABLE big ADD x int", "dangerous not-replicated"},
	{"SET STATEMENT wsrep_on = 0 FOR DELETE FROM big", "dangerous not-replicated"},
	{"SET @old = @@wsrep_on, wsrep_on = 0; SET wsrep_on = @old; ALTER TABLE big ADD x int", "harmless"},
	{"SET wsrep_on = @other", "unknown not-understood"},
	{"USE other; ALTER TABLE big ADD x int", "unknown not-read"},
	{"ALTER TABLE big WHATEVER; ALTER TABLE big DROP x", "unknown after-unknown"},
	{"ALTER TABLE a WHATEVER; ALTER TABLE big ADD x int", "harmless"},
	{"CALL p(); ALTER TABLE big ADD x int", "unknown after-unknown"},
	{"CALL p();" + createA + "ALTER TABLE a FORCE", "harmless"},
	{"CALL p(); CREATE TABLE IF NOT EXISTS a (id int PRIMARY KEY); ALTER TABLE a FORCE", "unknown after-unknown"},
	{createA + conditional + "ALTER TABLE big ADD x int", "harmless"},
	{createA + conditional + "ALTER TABLE a DROP x", "unknown after-unknown"},

	{"SET innodb_strict_mode = 0;" + createA, "harmless"},
	{"SET innodb_strict_mode = 0; ALTER TABLE big ADD (" + wide(20) + ")", "unknown setting"},
	{"SET innodb_strict_mode = 0; ALTER TABLE big ADD (" + wide(40) + ")", "dangerous nodes-disagree setting"},
	{"SET old_mode = 'x'; SET old_mode = DEFAULT;" + createA, "harmless"},
	{"SET @old = @@x, x = 5; SET x = @old;" + createA, "harmless"},
	{"SET @old = @@x, x = 5; SELECT 6 INTO @old; SET x = @old", "unknown not-understood"},
	{"SET a_variable_of_tomorrow = 1; DELETE FROM big LIMIT 0", "unknown untried setting"},
	{"SET NAMES utf8mb4, foreign_key_checks = 0, sort_buffer_size = 1;" + createA, "harmless"},
	{"SET sql_mode = 'ORACLE';" + createA, "unknown setting"},
	{"SET max_statement_time = 1;" + createA, "unknown setting"},
	{"SET default_storage_engine = Aria;" + createA, "dangerous nodes-disagree not-innodb"},
	{versionedA + "SET system_versioning_alter_history = KEEP; ALTER TABLE a ADD x int", "dangerous nodes-disagree setting"},
	{versionedA + "SET STATEMENT system_versioning_alter_history = KEEP FOR ALTER TABLE a ADD x int", "harmless"},
	{"SET time_zone = '+05:00'; CREATE TABLE a (id timestamp DEFAULT '2020-01-01' PRIMARY KEY)", "dangerous rows-diverge"},
	{"SET STATEMENT character_set_collations = 'x' FOR ALTER TABLE big CHARSET utf8mb4 COLLATE utf8mb4_bin", "harmless"},
	{"SET character_set_collations = 'utf8mb4=utf8mb4_bin'; ALTER TABLE big CHARSET utf8mb4", "dangerous nodes-disagree setting"},

	{"CREATE TABLE a (id int PRIMARY KEY) ENGINE=Aria; INSERT INTO a VALUES (1); ALTER TABLE a ENGINE=InnoDB", "unknown rows-diverge"},
	{createA + "CREATE TABLE b (id int, x int) ENGINE=Aria; UPDATE a JOIN b USING (id) SET b.x = 1", "unknown not-checked"},

	{"LOCK TABLES big WRITE; ALTER TABLE big ADD x int", "harmless"},
	{"LOCK TABLES big READ; ALTER TABLE big ADD x int", "dangerous nodes-disagree"},
	{"LOCK TABLES big WRITE; RENAME TABLE big TO a", "dangerous nodes-disagree"},
	{"LOCK TABLES big WRITE; UNLOCK TABLES; RENAME TABLE big TO a", "harmless"},
	{createA + "LOCK TABLES big WRITE; DELETE FROM a", "dangerous rejected"},
	{"CREATE TEMPORARY TABLE big (k int); RENAME TABLE big TO a", "unknown nodes-disagree"},
	{createA + "SET autocommit = 0; DELETE FROM a", "unknown uncommitted"},
	{createA + "ALTER TABLE a ADD FOREIGN KEY (k) REFERENCES big (id); LOCK TABLES a WRITE; ALTER TABLE a RENAME b", "unknown not-checked"},
	{"BEGIN; ROLLBACK TO x", "dangerous rejected"},

	{"CREATE SEQUENCE a", "dangerous rejected"},
	{"CREATE SEQUENCE a INCREMENT BY 0 ENGINE=InnoDB", "harmless"},
	{"CREATE DEFINER=root@10.0.0.1 VIEW a AS SELECT id FROM big", "unknown privilege"},
	{"CREATE VIEW a AS SELECT x FROM big", "dangerous rejected"},
	{"CREATE PROCEDURE p() DO 1; CREATE PROCEDURE p() DO 1", "dangerous rejected"},
	{"CREATE EVENT e ON SCHEDULE EVERY 1 DAY STARTS NOW() + INTERVAL RAND() DAY DO DO 1", "unknown nodes-disagree"},
	{"SET time_zone = '+05:00'; CREATE EVENT e ON SCHEDULE EVERY 1 DAY DO DO 1", "unknown nodes-disagree"},
	{"GRANT SELECT ON app.* TO u", "unknown privilege untried"},
	{"SELECT myfunction(1)", "unknown runs-code"},
	{"CREATE FUNCTION myf() RETURNS int RETURN 1; SELECT myf()", "harmless"},
	{"CREATE FUNCTION myf() RETURNS int BEGIN DELETE FROM big; RETURN 1; END; SELECT myf()", "unknown runs-code"},
	{"CREATE FUNCTION myf() RETURNS int IF (myg()) THEN RETURN 1; SELECT myf()", "unknown runs-code"},
	{createA + "CREATE TRIGGER g AFTER DELETE ON a FOR EACH ROW DELETE FROM big; DELETE FROM a", "unknown runs-code"},

	{"INSERT INTO big (k) VALUES (1)", "dangerous rejected"},
	{"INSERT INTO big VALUES (1, 2147483648)", "dangerous rejected"},
	{"INSERT INTO big VALUES (1, -2147483648), (2, '7')", "harmless untried"},
	{"INSERT INTO big VALUES (1)", "dangerous rejected"},
	{"CREATE TABLE a (PRIMARY KEY (x)) AS SELECT id AS x FROM big LIMIT 5; ALTER TABLE a ADD y int AFTER x", "harmless"},
}

func TestTheNameOfAForeignKeyMustBeKnownToBeFree(t *testing.T) {
	const body = " (id int PRIMARY KEY, CONSTRAINT k FOREIGN KEY (id) REFERENCES big (id));"
	unread := offline(t)
	unread.foreignKeys = nil
	for _, c := range []struct {
		m         *migration
		sql, want string
	}{
		{offline(t), "CREATE TABLE a" + body, "harmless"},
		{offline(t), "CREATE TABLE a" + body + "CREATE TABLE b" + body, "dangerous rejected"},
		{unread, "CREATE TABLE a" + body, "unknown not-read"},
	} {
		report, err := c.m.judge(t.Context(), script.Split(c.sql))
		must(t, err)
		if got := outcome(report); got != c.want {
			t.Errorf("%s\n%s, not %s", c.sql, got, c.want)
		}
	}
}

func TestAStatementIsJudgedOnWhatTheEarlierOnesLeave(t *testing.T) {
	for _, c := range migrations {
		report, err := offline(t).judge(t.Context(), script.Split(c.sql))
		must(t, err)
		if got := outcome(report); got != c.want {
			t.Errorf("%s\n%s, not %s", c.sql, got, c.want)
		}
	}
}

func TestTheVerdictOfAFile(t *testing.T) {
	for sql, want := range map[string]Verdict{
		"CREATE TABLE a (k int); ALTER TABLE a ADD PRIMARY KEY (k)": Harmless,
		"ALTER TABLE big FORCE; CALL p()":                           Unknown,
		"DROP TABLE a; CALL p()":                                    Dangerous,
	} {
		if report, _ := offline(t).judge(t.Context(), script.Split(sql)); report.Verdict != want {
			t.Errorf("%s: %v", sql, report.Verdict)
		}
	}
}

func TestWhatANamedAccountLacksIsDangerous(t *testing.T) {
	for _, c := range []struct{ grants, sql, want string }{
		{"ALTER ON `app`.*", "ALTER TABLE big ADD x int", "harmless"},
		{"ALTER ON `app`.`big`", "ALTER TABLE big ADD x int", "harmless"},
		{"ALTER ON `app`.`a`", "ALTER TABLE big ADD x int", "dangerous privilege"},
		{"ALTER ON `a%`.*; SELECT ON `app`.*", "ALTER TABLE big ADD x int", "dangerous privilege"},
		{"ALL PRIVILEGES ON `app`.*", "CREATE DEFINER=u VIEW a AS SELECT 1", "harmless"},
		{"ALL PRIVILEGES ON `app`.*", "CREATE DEFINER=root VIEW a AS SELECT 1", "dangerous privilege"},
		{"ALL PRIVILEGES ON *.*", "CREATE DEFINER=root VIEW a AS SELECT 1", "harmless"},
		{"CREATE ROUTINE ON *.*", "CREATE PROCEDURE p() DO 1", "dangerous privilege"},
	} {
		m := offline(t)
		m.account = account{named: true, login: ddl.Login{User: "u", Host: "%"}}
		for grant := range strings.SplitSeq(c.grants, "; ") {
			m.account.grants = append(m.account.grants, privilege.Parse("GRANT "+grant+" TO `u`@`%`"))
		}
		if report, _ := m.judge(t.Context(), script.Split(c.sql)); outcome(report) != c.want {
			t.Errorf("%+v: %s", c, outcome(report))
		}
	}
}

func TestARebuildNeedsRoom(t *testing.T) {
	m := offline(t)
	m.free = map[string]int64{"db1": 10e6}
	if report, _ := m.judge(t.Context(), script.Split("OPTIMIZE TABLE big")); outcome(report) != "dangerous disk-full" {
		t.Error(outcome(report))
	}
}

func TestOnlyPlainConditionsAreRun(t *testing.T) {
	for where, want := range map[string]string{
		"t.a>=1 AND (`b` in ('x''y',2) or notes is null)": "`a` >= 1 AND ( `b` in ( 'x''y' , 2 ) or `notes` is null )",
		"a < NOW() - INTERVAL 3 DAY":                      "`a` < NOW() - INTERVAL 3 DAY",
		"a--1":                                            "`a` - - 1",

		"f(1)": "", "`f` (1)": "", "app.f(1)": "", "now ()": "", "a IN (SELECT 1)": "", "@a := 1": "", "1) OR (1": "",
		`a = '\''`: "", `a = "b"`: "", "1 INTO OUTFILE 'x'": "", "NEXT VALUE FOR s": "", "a = '${x}'": "", "1; DO 1": "",
	} {
		if got, _, _ := plainCondition(where); got != want {
			t.Errorf("%s: %s", where, got)
		}
	}
}

func FuzzJudge(f *testing.F) {
	for _, c := range migrations {
		f.Add(c.sql)
	}
	f.Fuzz(func(t *testing.T, text string) {
		report, err := offline(t).judge(t.Context(), script.Split(text))
		must(t, err)
		for _, r := range report.Statements {
			if (r.Kind == "" && r.Verdict != Unknown) || r.Stall.Low < 0 || r.Stall.Low > r.Stall.High {
				t.Errorf("%+v", r)
			}
		}
	})
}
