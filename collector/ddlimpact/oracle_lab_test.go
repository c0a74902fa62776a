package ddlimpact

import (
	"context"
	"database/sql"
	"errors"
	"flag"
	"fmt"
	"math"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	lab "github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/ddl/script"
)

var files = flag.Int("files", 40, "how many files the cluster judges; their seeds count up from GALERATOP_SEED")

// harm is what a file has done.
type harm string

const (
	noHarm     harm = "no harm"
	wasRefused harm = "refused"
	differ     harm = "nodes differ"
	lostMember harm = "member lost"
)

// oracle runs files on three nodes.
type oracle struct {
	t        *testing.T
	cluster  *lab.Cluster
	snapshot *model.Snapshot
	dirty    bool // accounts may have changed
}

func (o *oracle) start() {
	if o.cluster != nil {
		must(o.t, o.cluster.Close())
	}
	o.cluster = lab.Start(o.t, 3, lab.WithOption("log_bin", "binlog"), lab.WithOption("log_slave_updates", "ON"),
		lab.WithOption("wsrep_sync_wait", "15"), lab.WithOption("plugin_load_add", "metadata_lock_info"), lab.WithLifetime(2*time.Hour))
	hold(o.t, o.cluster.Node(1), "CREATE USER reader IDENTIFIED BY 'reader'; GRANT SELECT, PROCESS, TRIGGER, EVENT ON *.* TO reader")()
	o.snapshot, o.dirty = watch(o.t, o.cluster.Node(1)), true
}

// rows returns each row of a query as one text, or the error.
func rows(db *sql.DB, query string) (all []string) {
	result, err := db.Query(query)
	if err != nil {
		return []string{err.Error()}
	}
	defer func() { _ = result.Close() }()
	names, _ := result.Columns()
	for result.Next() {
		values, places := make([]sql.NullString, len(names)), make([]any, len(names))
		for i := range values {
			places[i] = &values[i]
		}
		_ = result.Scan(places...) // any value fits
		texts := make([]string, len(names))
		for i, v := range values {
			texts[i] = map[bool]string{true: v.String, false: "NULL"}[v.Valid]
		}
		all = append(all, strings.Join(texts, "\t"))
	}
	if err := result.Err(); err != nil {
		all = append(all, err.Error())
	}
	return all
}

// incidental depends on the node, or on the default database of who asks.
var incidental = regexp.MustCompile(" AUTO_INCREMENT=\\d+|`app`\\.")

// state lists the definitions, rows and accounts of a node.
func state(n *lab.Node) []string {
	const ours = " IN ('app', 'other')"
	all := rows(n.DB(), strings.Join([]string{
		"SELECT CONCAT_WS(' ', schema_name, default_collation_name) FROM information_schema.schemata",
		"SELECT HEX(CONCAT_WS(' ', name, type, definer, body, security_type, comment)) FROM mysql.proc WHERE db" + ours,
		"SELECT HEX(CONCAT_WS(' ', name, definer, body, starts, ends, comment)) FROM mysql.event",
		"SELECT HEX(CONCAT_WS(' ', trigger_name, definer, action_statement)) FROM information_schema.triggers WHERE trigger_schema = 'app'",
		"SELECT HEX(CONCAT_WS(' ', user, host, JSON_REMOVE(priv, '$.password_last_changed'))) FROM mysql.global_priv" +
			" WHERE host IN ('', '%')",
		"SELECT HEX(CONCAT_WS(' ', user, db, select_priv, drop_priv)) FROM mysql.db",
		"SELECT HEX(CONCAT_WS(' ', user, role, admin_option)) FROM mysql.roles_mapping",
		"SELECT HEX(CONCAT_WS(' ', user, table_name, table_priv)) FROM mysql.tables_priv",
		"SELECT HEX(CONCAT_WS(' ', user, routine_name, proc_priv)) FROM mysql.procs_priv",
	}, " UNION ALL "))
	for _, schema := range []string{"app", "other"} {
		for _, row := range rows(n.DB(), "SHOW FULL TABLES FROM "+schema) {
			name, kind, isTable := strings.Cut(row, "\t")
			if isTable {
				all = append(all, incidental.ReplaceAllString(rows(n.DB(), "SHOW CREATE TABLE "+schema+"."+name)[0], ""))
			}
			if kind == "BASE TABLE" {
				all = append(all, name+": "+strings.Join(slices.Sorted(slices.Values(rows(n.DB(), "SELECT * FROM "+schema+"."+name))), "; "))
			}
		}
	}
	slices.Sort(all)
	return all
}

func (o *oracle) compare() (harm, string) {
	var first []string
	for i, n := range o.cluster.Nodes() {
		now := state(n)
		status, err := n.Status(o.t.Context(), "wsrep_cluster_size")
		if err != nil || status["wsrep_cluster_size"] != "3" {
			return lostMember, n.Name
		}
		if i == 0 {
			first = now
		}
		if !slices.Equal(first, now) {
			both := func(line string) bool { return slices.Contains(first, line) && slices.Contains(now, line) }
			return differ, strings.Join(slices.DeleteFunc(slices.Concat(first, now), both), "\n")
		}
	}
	return noHarm, ""
}

func (o *oracle) prepare(f drawn) error {
	all := []string{"DROP DATABASE IF EXISTS app", "DROP DATABASE IF EXISTS other", "CREATE DATABASE app", "USE app"}
	if o.dirty {
		all = append(all, "DROP USER IF EXISTS u0, u1", "DROP ROLE IF EXISTS r0, r1", "CREATE TABLE t (id int)", "CREATE TABLE p (id int)")
		for user, grants := range users {
			all = append(all, "CREATE OR REPLACE USER `"+user+"` IDENTIFIED BY 'x'")
			for _, grant := range grants {
				all = append(all, "GRANT "+grant)
			}
		}
		all = append(all, "DROP TABLE t, p")
	}
	// An event leaves its time zone in the appliers, for all later files.
	all = append(all, "CREATE EVENT zone ON SCHEDULE EVERY 1 DAY DISABLE DO DO 1", "DROP EVENT zone")
	o.dirty = regexp.MustCompile(`\b[ur][01]\b`).MatchString(strings.Join(f.file, ";"))
	err := o.cluster.Node(1).Exec(o.t.Context(), append(all, f.before...)...)
	for _, n := range o.cluster.Nodes() {
		err = errors.Join(err, n.Exec(o.t.Context(), "SHOW DATABASES")) // it waits until the node has all
	}
	return err
}

// run stops at the first harm. It looks for that after each statement that was not called harmless, to spare the members.
func (o *oracle) run(f drawn, report *Report) (harm, string) {
	db, err := sql.Open("mysql", f.user+":x@tcp("+o.cluster.Node(1).Address+")/app?readTimeout=30s")
	must(o.t, err)
	defer func() { _ = db.Close() }()
	conn, err := db.Conn(o.t.Context())
	must(o.t, err)
	defer func() { _ = conn.Close() }()
	var refusal error
	for i, r := range report.Statements {
		if _, refusal = conn.ExecContext(o.t.Context(), r.SQL); refusal != nil {
			if report.Verdict == Harmless && foretold(r, refusal) {
				refusal = nil
			}
			break
		}
		locked := regexp.MustCompile(`(?s)\bLOCK TABLES`).MatchString(strings.Join(f.file[:i+1], ";"))
		if r.Verdict > Stalls && !locked && i+1 < len(report.Statements) && r.Kind != "insert" && r.Kind != "update" && r.Kind != "delete" {
			if found, how := o.compare(); found != noHarm {
				return found, how
			}
		}
	}
	_, _ = conn.Close(), db.Close()
	found, how := o.compare()
	if found == noHarm && refusal != nil {
		return wasRefused, refusal.Error()
	}
	return found, how
}

// foretold reports whether a remark has said that the statement may be refused in this way, which changes nothing.
func foretold(r *Result, refusal error) bool {
	return slices.ContainsFunc(r.Notes, func(n Note) bool {
		return (n.Code == Privilege && db.IsServerError(refusal, append([]uint16{1370, 1419}, db.Denied...)...)) ||
			(n.Code == Untried && db.IsServerError(refusal, 1048, 1062, 1264, 1406, 1451, 1452, 1133, 1146, 1396))
	})
}

// sessionSettings asks the server for its variables, and for values that differ from theirs.
func sessionSettings(n *lab.Node) (all []setting) {
	for _, row := range rows(n.DB(), "SELECT LOWER(variable_name), variable_type, enum_value_list, numeric_min_value, session_value"+
		" FROM information_schema.system_variables WHERE variable_scope LIKE 'SESSION%' AND read_only = 'NO' ORDER BY 1") {
		field := strings.Split(row, "\t")
		s := setting{name: field[0]}
		switch now, err := strconv.ParseUint(field[4], 10, 32); {
		case field[2] != "NULL":
			for value := range strings.SplitSeq(field[2], ",") {
				s.values = append(s.values, "'"+value+map[bool]string{true: "=off"}[s.name == "optimizer_switch"]+"'")
			}
		case field[3] != "NULL" && err == nil:
			s.values = []string{field[3], strconv.FormatUint(now/2+1, 10), strconv.FormatUint(2*now+1, 10)}
		case field[3] != "NULL":
			s.values = []string{field[3], "1000"}
		case strings.HasPrefix(s.name, "character_set"):
			s.values = []string{"'latin1'", "'utf8mb4'"}
		case strings.HasPrefix(s.name, "collation"):
			s.values = []string{"'latin1_bin'", "'utf8mb4_unicode_ci'"}
		default:
			s.values = map[string][]string{"lc_time_names": {"'de_DE'"}, "time_zone": {"'-03:00'"}}[s.name]
		}
		if strings.HasSuffix(s.name, "storage_engine") {
			s.values = []string{"'MyISAM'", "'InnoDB'"}
		}
		if s.values != nil {
			all = append(all, s)
		}
	}
	return all
}

func judgeAs(t *testing.T, s *model.Snapshot, account, text string) *Report {
	t.Helper()
	report, err := Judge(t.Context(), script.Split(text), Options{
		Snapshot: s, Schema: "app", Account: account, MaxStall: 5 * time.Second,
		Open: func(ctx context.Context, n *model.Node) (*db.Session, error) {
			cfg, _ := login(n.Address)
			return db.Open(ctx, cfg)
		},
	})
	must(t, err)
	return report
}

func reasons(report *Report) (all []string) {
	for _, r := range report.Statements {
		for _, n := range slices.Concat(r.Notes, r.Blockers) {
			if n.Verdict == report.Verdict && n.Verdict > Harmless {
				all = append(all, n.Text)
			}
		}
	}
	return all
}

func TestNoFileThatIsCalledHarmlessDoesHarm(t *testing.T) {
	tier.Gate(t)
	o := &oracle{t: t}
	o.start()
	settings := sessionSettings(o.cluster.Node(1))
	first, _ := strconv.ParseUint(os.Getenv("GALERATOP_SEED"), 10, 64)
	count := map[harm]map[Verdict]int{noHarm: {}, wasRefused: {}, differ: {}, lostMember: {}}
	for seed := first; seed < first+uint64(*files); seed++ {
		f := draw(seed, settings)
		if err := o.prepare(f); err != nil { // what the last file has done may cost a member only now
			t.Logf("seed %d: a new cluster, after %v", seed, err)
			o.start()
			must(t, o.prepare(f))
		}
		text := strings.Join(f.file, ";\n")
		report := judgeAs(t, o.snapshot, map[bool]string{true: f.user}[f.named], text)
		found, how := o.run(f, report)
		count[found][report.Verdict]++
		story := fmt.Sprintf("seed %d, %s (named: %t): %v, %s %.600s\n%.700s\n%q",
			seed, f.user, f.named, report.Verdict, found, how, text, reasons(report))
		switch {
		case found != noHarm && report.Verdict <= Stalls:
			t.Error(story)
		case found == noHarm && report.Verdict > Stalls:
			t.Log(story)
		}
		o.dirty = o.dirty || found == differ
		if found == lostMember {
			o.start()
		}
	}
	t.Log(count)
	fine := count[noHarm]
	all := fine[Harmless] + fine[Stalls] + fine[Unknown] + fine[Dangerous]
	// One in ten, and three times what chance adds to that in a sample of this size.
	if float64(fine[Unknown]) > 0.1*float64(all)+0.9*math.Sqrt(float64(all)) {
		t.Errorf("%d of the %d files that did no harm are called unknown", fine[Unknown], all)
	}
}

// samples show that the oracle sees each kind of harm, and that ordinary files pass.
var samples = []struct {
	user, file string
	does       harm
	verdict    Verdict
}{
	{"admin", "SET system_versioning_alter_history=KEEP; ALTER TABLE h ADD b int AFTER id", differ, Dangerous},
	{"admin", "SET innodb_strict_mode=OFF; CREATE TABLE n (id int PRIMARY KEY, " + wide(40) + ")", differ, Dangerous},
	{"admin", "LOCK TABLES t WRITE; RENAME TABLE t TO t9; UNLOCK TABLES", differ, Dangerous},
	{"owner", "CREATE FUNCTION f1(x int) RETURNS int DETERMINISTIC RETURN x + 1", differ, Dangerous},
	{"admin", "CREATE TABLE m (id int PRIMARY KEY) ENGINE=Aria; INSERT INTO m VALUES (1); ALTER TABLE m ENGINE=InnoDB", differ, Dangerous},
	{"admin", "ALTER TABLE t ADD CHECK (a >= 2)", wasRefused, Dangerous},
	{"admin", "SET @o = @@SQL_MODE; SET SQL_MODE = @o; ALTER TABLE t ADD CHECK (a >= 0 AND b IN ('x', 'y'))", noHarm, Harmless},
	{
		"admin", "CREATE TRIGGER g BEFORE UPDATE ON t FOR EACH ROW SET NEW.a = 1; ALTER TABLE t DROP a; UPDATE t SET n = 5",
		wasRefused, Dangerous,
	},
	{"admin", "CREATE SEQUENCE s1", wasRefused, Dangerous},
	{"admin", "SET NAMES utf8mb4 ALTER TABLE t ADD z int", wasRefused, Unknown},
	{"admin", "UPDATE t SET a = 1 WHERE id = 1 DROP TABLE t", wasRefused, Unknown},
	{"admin", "SET sql_mode = 'NOPE'", wasRefused, Dangerous},
	{"admin", "INSERT INTO t (id) VALUES (9)", wasRefused, Dangerous},
	{"admin", "INSERT INTO c VALUES (2, 1); DELETE FROM p WHERE id = 2; INSERT INTO c VALUES (3, 2)", wasRefused, Dangerous},
	{"owner", "ALTER TABLE t ADD z int; UPDATE t SET z = a; ALTER TABLE t MODIFY z int NOT NULL", wasRefused, Dangerous},
	{"owner", "ALTER TABLE t ADD z int; UPDATE t SET z = COALESCE(a, id); ALTER TABLE t MODIFY z int NOT NULL", noHarm, Harmless},
	{"owner", "CREATE TABLE n (PRIMARY KEY (id)) AS SELECT * FROM t; ALTER TABLE n ADD UNIQUE (a)", noHarm, Harmless},
	{
		"owner", "/*!40103 SET @OLD_TIME_ZONE=@@TIME_ZONE, TIME_ZONE='+00:00' */; /*!40101 SET NAMES utf8mb4, SQL_MODE='' */;" +
			"/*M!100616 SET @OLD_NOTE_VERBOSITY=@@NOTE_VERBOSITY, NOTE_VERBOSITY=0 */; LOCK TABLES c WRITE;" +
			"/*!40000 ALTER TABLE c DISABLE KEYS */; INSERT INTO c VALUES (5, 2); UNLOCK TABLES; SET TIME_ZONE=@OLD_TIME_ZONE",
		noHarm, Harmless,
	},
}

func TestSampleFilesDoWhatIsSaidOfThem(t *testing.T) {
	tier.Gate(t, tier.On118)
	o := &oracle{t: t}
	o.start()
	for _, s := range samples {
		f := fileOf(s.file)
		f.user = s.user
		must(t, o.prepare(f))
		report := judgeAs(t, o.snapshot, s.user, s.file)
		if found, how := o.run(f, report); found != s.does || report.Verdict != s.verdict {
			t.Errorf("%.200s: %v, %s %.600s %q", s.file, report.Verdict, found, how, reasons(report))
		}
	}
}

func TestTheVariablesThatAreSaidToTravelDo(t *testing.T) {
	tier.Nightly(t, tier.On118)
	c := lab.Start(t, 2, lab.WithOption("wsrep_sync_wait", "15"))
	hold(t, c.Node(1), "CREATE DATABASE app")()
	arrives := func(name, value string) bool {
		hold(t, c.Node(1), "CREATE OR REPLACE TABLE app.t (id int PRIMARY KEY); INSERT INTO app.t VALUES (1);"+
			"SET SESSION "+name+" = "+value+"; ALTER TABLE app.t ADD c text DEFAULT (@@session."+name+")")()
		return slices.Equal(rows(c.Node(1).DB(), "SELECT c FROM app.t"), rows(c.Node(2).DB(), "SELECT c FROM app.t"))
	}
	tried := 0
	for _, s := range sessionSettings(c.Node(1)) {
		want := slices.Contains(travelling, s.name)
		if !want && !slices.Contains([]string{"time_zone", "innodb_strict_mode", "system_versioning_alter_history"}, s.name) {
			continue
		}
		tried++
		if got := !slices.ContainsFunc(s.values[:min(2, len(s.values))], func(v string) bool { return !arrives(s.name, v) }); got != want {
			t.Errorf("%s reaches the other node: %t", s.name, got)
		}
	}
	if tried < len(travelling) {
		t.Errorf("only %d variables were tried", tried)
	}
}
