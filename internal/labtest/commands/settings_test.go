//go:build linux

package commands

import (
	"context"
	"database/sql"
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/doctor"
	"github.com/galeratop/galeratop/collector/report"
	"github.com/galeratop/galeratop/collector/verify"
	"github.com/galeratop/galeratop/internal/labtest"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
)

var otherBuild = flag.String("program", "", "the build that meets the drawn settings (default: this one)")

// variable is a row of the server's own list.
type variable struct {
	name, scope, kind, value string
	least                    string
	words                    []string
}

// These make another server of it, which may well get other answers: they change replication, logs or storage.
var changesTheServer = regexp.MustCompile(`^(wsrep|innodb|aria|myisam|key_|slave|rpl|replicate|relay|gtid|master|sync_|init_|` +
	`(max_)?binlog|log_|general_log|slow_query|server_id|read_only|max_connections|proxy_protocol|require_secure|debug|` +
	`auto_increment|concurrent_insert|flush)`)

var sampleTexts = map[string][]string{
	"^character_set_": {"latin1", "utf16", "binary", "sjis", "ucs2"},
	"^collation_":     {"latin1_bin", "utf8mb4_turkish_ci", "binary", "utf16_general_ci"},
	"^time_zone":      {"+09:00", "-11:30"},
	"^lc_":            {"de_DE", "ja_JP"},
	"storage_engine":  {"MyISAM", "MEMORY", "InnoDB"},
	"_asof$":          {"2001-01-01 00:00:00"},
}

// Statements that sites put into init_connect, besides assignments.
var greetings = []string{"START TRANSACTION", "SET NAMES latin1", "SET NAMES sjis", "SET autocommit = 0", "SET sql_select_limit = 1"}

func serverVariables(t *testing.T, admin *sql.Conn) (all []variable) {
	rows, err := admin.QueryContext(t.Context(), `SELECT LOWER(VARIABLE_NAME), VARIABLE_SCOPE, VARIABLE_TYPE,
		IFNULL(IFNULL(GLOBAL_VALUE, SESSION_VALUE), 'NULL'), IFNULL(NUMERIC_MIN_VALUE, ''), IFNULL(ENUM_VALUE_LIST, '')
		FROM information_schema.SYSTEM_VARIABLES WHERE READ_ONLY = 'NO' ORDER BY 1`)
	must(t, err)
	defer func() { _ = rows.Close() }()
	for rows.Next() {
		var v variable
		var words string
		must(t, rows.Scan(&v.name, &v.scope, &v.kind, &v.value, &v.least, &words))
		v.words = strings.Split(words, ",")
		for pattern, texts := range sampleTexts {
			if regexp.MustCompile(pattern).MatchString(v.name) {
				v.words = texts
			}
		}
		if (v.least != "" || v.words[0] != "") && !changesTheServer.MatchString(v.name) {
			all = append(all, v)
		}
	}
	must(t, rows.Err())
	return all
}

// draw returns an unusual value, as SQL. Numbers are small: large ones only ask for memory.
func (v variable) draw(random *rand.Rand) string {
	word := func() string { return v.words[random.IntN(len(v.words))] }
	switch {
	case v.kind == "BOOLEAN":
		return map[bool]string{true: "OFF", false: "ON"}[v.value == "ON"]
	case v.kind == "DOUBLE":
		return []string{"0.001", "1", "100"}[random.IntN(3)]
	case v.name == "max_session_mem_used": // below what a login takes, no client gets in, and 11.8 may crash
		return []string{"150000", "500000"}[random.IntN(2)]
	case v.least != "":
		return []string{v.least, "1", "2", "1024"}[random.IntN(4)]
	case v.kind == "FLAGSET":
		return quote.Literal(word() + "=" + []string{"on", "off"}[random.IntN(2)])
	case v.kind == "SET":
		return quote.Literal(word() + "," + word())
	}
	return quote.Literal(word())
}

// siteOfSettings is a cluster with flaws that each command finds.
type siteOfSettings struct {
	*testing.T
	c      *cluster.Cluster
	admins []*sql.Conn // from before any setting
	all    []variable
}

func newSiteOfSettings(t *testing.T) *siteOfSettings {
	c := cluster.Start(t, 2, cluster.WithNodeOption("db1", "performance_schema", "ON"), cluster.WithLifetime(time.Hour))
	s := &siteOfSettings{T: t, c: c}
	labtest.Exec(t, s.c.Node(1), "SET NAMES utf8mb4", "CREATE USER site IDENTIFIED BY 'site'",
		"CREATE USER stays IDENTIFIED BY 'site'",
		"GRANT PROCESS, SLAVE MONITOR, BINLOG MONITOR, SELECT, SHOW VIEW, EVENT, TRIGGER ON *.* TO site, stays",
		"CREATE DATABASE shop CHARACTER SET utf8mb4", "USE shop", "CREATE TABLE `größe` (a int)",
		"CREATE TABLE old (id int PRIMARY KEY) ENGINE = MyISAM", "CREATE TABLE tickets (id tinyint PRIMARY KEY AUTO_INCREMENT) SELECT 120 AS id",
		"CREATE TABLE orders (id int PRIMARY KEY, who char(9), at timestamp, sum double, KEY a (who), KEY b (who, at))",
		"INSERT INTO orders SELECT seq, CONCAT('é', seq % 7), '2020-01-01', seq / 3 FROM seq_1_to_300",
		"CREATE TABLE prices (code varchar(9) PRIMARY KEY, cents int) WITH SYSTEM VERSIONING", "INSERT INTO prices VALUES ('ü', 1), ('b', 2)",
		"CREATE DEFINER = gone@localhost VIEW late AS SELECT id FROM orders")
	labtest.Exec(t, s.c.Node(2), "SET wsrep_on = OFF",
		"UPDATE shop.orders SET sum = 0 WHERE id = 250", "UPDATE shop.prices SET cents = 5 WHERE code = 'b'")
	for _, address := range s.c.Addresses() {
		db, err := sql.Open("mysql", "lab:lab@tcp("+address+")/")
		must(t, err)
		admin, err := db.Conn(t.Context())
		must(t, err)
		t.Cleanup(func() { _, _ = admin.Close(), db.Close() })
		s.admins = append(s.admins, admin)
	}
	s.all = serverVariables(t, s.admins[0])
	return s
}

// set returns false if the server refuses the value.
func (s *siteOfSettings) set(assignment string) bool {
	for _, admin := range s.admins {
		if _, err := admin.ExecContext(s.Context(), "SET GLOBAL "+assignment); err != nil {
			return false
		}
	}
	return true
}

// change draws a set of settings, and returns their assignments and how to undo them.
func (s *siteOfSettings) change(random *rand.Rand) (made, undo []string) {
	greeting := []string{greetings[random.IntN(len(greetings))]}
	for range 12 {
		v := s.all[random.IntN(len(s.all))]
		assignment, old := v.name+" = "+v.draw(random), v.value
		if v.least == "" && old != "NULL" {
			old = quote.Literal(old)
		}
		switch inGreeting := v.scope == "SESSION ONLY" || (v.scope == "SESSION" && random.IntN(4) == 0); {
		case inGreeting && s.mayGreet(append(greeting, "SET "+assignment)):
			greeting = append(greeting, "SET "+assignment)
		case !inGreeting && s.set(assignment):
			made, undo = append(made, assignment), append(undo, v.name+" = DEFAULT", v.name+" = "+old)
		}
	}
	assignment := "init_connect = " + quote.Literal(strings.Join(greeting[random.IntN(2):], "; "))
	s.set(assignment)
	return append(made, assignment), append(undo, "init_connect = ''")
}

// mayGreet reports whether the site's clients could still log in with these statements.
func (s *siteOfSettings) mayGreet(statements []string) bool {
	db, err := sql.Open("mysql", "site:site@tcp("+s.c.Node(1).Address+")/?multiStatements=true")
	must(s.T, err)
	defer func() { _ = db.Close() }()
	_, err = db.ExecContext(s.Context(), strings.Join(statements, "; "))
	return err == nil
}

func (s *siteOfSettings) command(ctx context.Context, user string, args ...string) *exec.Cmd {
	program := os.Args[0]
	if *otherBuild != "" {
		program = *otherBuild
	}
	cmd := exec.CommandContext(ctx, program, append(args, "--no-defaults", "-u", user, s.c.Node(1).Address)...)
	home := s.TempDir()
	cmd.Env = append(os.Environ(), "GALERATOP_TEST_RUN=1", "MYSQL_PWD=site", "HOME="+home, "XDG_STATE_HOME="+home)
	return cmd
}

// told is what the four commands print, as far as it does not change by itself.
type told struct {
	Findings []model.Finding
	NotSeen  []struct{ What, Why string } `json:"not_seen"`
	Checked  struct {
		Tables   int
		Findings []model.Finding
		Gaps     []report.Gap
	}
	Nodes   []doctor.Node
	Tables  []verify.Table
	Servers []struct {
		Name    string
		LeftOut string `json:"left_out"`
	}
	Schema []verify.Difference `json:"schema_differences"`
}

// facts leaves out what speaks of the machine's load.
func (o *told) facts() (all []string) {
	for _, f := range slices.Concat(o.Findings, o.Checked.Findings) {
		if f.Rule != "slow-answer" {
			all = append(all, fmt.Sprint("finds ", f.Rule, " ", f.About, "\t", f.Title, f.Evidence))
		}
	}
	for _, gap := range o.Checked.Gaps {
		all = append(all, "does not check "+gap.What+"\t"+gap.Why)
	}
	for _, gap := range o.NotSeen {
		all = append(all, "does not see "+gap.What+"\t"+gap.Why)
	}
	for _, n := range o.Nodes {
		all = append(all, "reads "+n.Name)
		for _, c := range n.Checks {
			all = append(all, fmt.Sprint(n.Name, " ", c.ID, " ", c.Status, "\t", c))
		}
	}
	for _, server := range o.Servers {
		if server.LeftOut != "" {
			all = append(all, "leaves out "+server.Name+"\t"+server.LeftOut)
		}
	}
	for _, table := range o.Tables {
		all = append(all, fmt.Sprint(table.Name, " ", table.Verdict, table.Rows, table.Differing, table.Examples, "\t", table.Missing))
	}
	return append(all, fmt.Sprint(o.Checked.Tables, " tables, and differences: ", o.Schema))
}

// answers has a line for each fact. What follows a tab explains it, and may vary.
func (s *siteOfSettings) answers() (all []string) {
	var asking sync.WaitGroup
	var mutex sync.Mutex
	for _, args := range [][]string{{"check"}, {"report"}, {"doctor"}, {"verify"}} {
		ctx, cancel := context.WithTimeout(s.Context(), time.Minute)
		var complaint strings.Builder
		cmd := s.command(ctx, "site", append(args, "--format=json")...)
		cmd.Stderr = &complaint
		asking.Go(func() {
			defer cancel()
			out, _ := cmd.Output()
			var o told
			facts := []string{"prints nothing\t" + complaint.String()}
			if json.Unmarshal(out, &o) == nil {
				facts = o.facts()
			}
			mutex.Lock()
			defer mutex.Unlock()
			for _, fact := range facts {
				all = append(all, args[0]+" "+fact)
			}
		})
	}
	asking.Wait()
	return all
}

// leftBehind counts what the idle connections of an account hold.
func (s *siteOfSettings) leftBehind(user string) (count int) {
	for _, admin := range s.admins {
		var here int
		must(s.T, admin.QueryRowContext(s.Context(), `SELECT COUNT(*) FROM information_schema.PROCESSLIST
			WHERE USER = `+quote.Literal(user)+` AND COMMAND = 'Sleep' AND TIME_MS > 200 AND ID IN (
			SELECT trx_mysql_thread_id FROM information_schema.INNODB_TRX UNION
			SELECT THREAD_ID FROM information_schema.METADATA_LOCK_INFO)`).Scan(&here))
		count += here
	}
	return count
}

// unannounced returns the differences of each command, unless it names one of the settings in what is new.
func unannounced(usual, now, settings []string) (wrong []string) {
	fact := func(line string) string { return strings.Split(line, "\t")[0] }
	only := func(these, others []string) []string {
		return slices.DeleteFunc(slices.Clone(these), func(line string) bool {
			return slices.ContainsFunc(others, func(other string) bool { return fact(other) == fact(line) })
		})
	}
	namesOne := func(line string) bool {
		line = strings.ReplaceAll(line, "-", "_") // the server spells some as options
		return slices.ContainsFunc(settings, func(s string) bool { return strings.Contains(line, strings.Fields(s)[0]) })
	}
	added := only(now, usual)
	// A server that finds our first statement too long changes every answer, and says why.
	lockedOut := func(line string) bool {
		return slices.ContainsFunc(added, func(l string) bool {
			return strings.Fields(l)[0] == strings.Fields(line)[0] && strings.Contains(l, "'max_allowed_packet'") && namesOne(l)
		})
	}
	for _, line := range added {
		if !namesOne(line) && !lockedOut(line) {
			wrong = append(wrong, "+ "+line)
		}
	}
	for _, line := range only(usual, now) {
		command := strings.Fields(line)[0]
		excuses := func(l string) bool {
			return strings.HasPrefix(l, command) && !strings.Contains(l, " finds ") && namesOne(l)
		}
		if !slices.ContainsFunc(added, excuses) && !lockedOut(line) {
			wrong = append(wrong, "- "+fact(line))
		}
	}
	return wrong
}

func TestASitesSettingsChangeNoAnswer(t *testing.T) {
	tier.Nightly(t)
	s := newSiteOfSettings(t)
	for _, n := range s.c.Nodes() {
		_ = n.Exec(t.Context(), "SET wsrep_on = OFF", "INSTALL SONAME 'metadata_lock_info'") // the lab may have it
	}
	usual := s.answers()
	for _, want := range []string{"report finds no-primary-key shop.größe", "verify shop.orders differ", "check reads db2", "doctor db2"} {
		if !slices.ContainsFunc(usual, func(line string) bool { return strings.HasPrefix(line, want) }) {
			t.Fatalf("%q is not among %q", want, usual)
		}
	}
	s.set("init_connect = 'INSERT INTO audit.logins VALUES (1)'")
	if got := labtest.Command(t, "check", "-u", "site", "-psite", s.c.Node(1).Address); got.Code != 3 ||
		!strings.Contains(got.Out, "init_connect") {
		t.Errorf("an init_connect that fails: %+v", got)
	}
	s.set("init_connect = ''")
	seeds, right := program.Seeds(t, 5), 0
	for _, seed := range seeds {
		made, undo := s.change(rand.New(rand.NewPCG(seed, 0)))
		watching, stop := context.WithCancel(t.Context())
		watcher := s.command(watching, "stays", "record", "--full")
		must(t, watcher.Start())
		wrong := unannounced(usual, s.answers(), made)
		if count := s.leftBehind("stays"); count > 0 {
			wrong = append(wrong, fmt.Sprint(count, " idle connections hold a transaction or a lock"))
		}
		stop()
		_ = watcher.Wait()
		if wrong == nil {
			right++
		} else {
			t.Errorf("seed %d: %s\n%s", seed, strings.Join(made, ", "), strings.Join(wrong[:min(len(wrong), 8)], "\n"))
		}
		for _, assignment := range undo {
			s.set(assignment)
		}
		// After a hundred runs, doctor's probes would be a finding of the report.
		labtest.Exec(t, s.c.Node(1), "SET wsrep_on = OFF", "TRUNCATE performance_schema.events_statements_summary_by_digest")
	}
	t.Logf("MEASURED: %d of %d sets, drawn from %d variables, changed no answer unannounced", right, len(seeds),
		len(s.all))
}
