package ddl

import (
	"database/sql"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
)

var cases = flag.Int("cases", 500, "how many changes the server must accept; GALERATOP_SEED chooses them")

// It runs on a Galera node of MariaDB, or on the series of MySQL that GALERATOP_LAB_MYSQL names.
func TestPredictionsAgreeWithTheServer(t *testing.T) {
	tier.Nightly(t, tier.On105, tier.On118, tier.OnMySQL80)
	o := startOracle(t)
	seed, _ := strconv.ParseUint(os.Getenv("GALERATOP_SEED"), 10, 64)
	for n := uint64(0); o.score["accepted"] < *cases; n++ {
		if n > 10*uint64(*cases) {
			t.Fatal("the server accepts too little")
		}
		o.try(&generator{Rand: rand.New(rand.NewPCG(seed, n)), mariaDB: o.server.mariaDB()})
		if o.broken { // it does not recover
			score := o.score
			o = startOracle(t)
			o.score = score
		}
	}
	t.Logf("release %s, seed %d: %v", o.server.Release, seed, o.score)
	if o.score["lighter"] > 0 {
		t.Error("a change that copies, rebuilds or builds an index was predicted to do less")
	}
	if o.score["exact"] < *cases*95/100 || o.score["other-table"] > *cases*5/100 {
		t.Error("want 95 % of the algorithms and of the tables exact")
	}
}

type oracle struct {
	*testing.T
	conn   *sql.Conn
	broken bool // the server has damaged its dictionary, or crashed
	server Server
	score  map[string]int
	format string   // the default when the table was made, as before an upgrade
	setup  []string // the statements that lead to the current case
}

func startOracle(t *testing.T) *oracle {
	o := &oracle{T: t, score: map[string]int{}}
	var node *cluster.Node
	if os.Getenv("GALERATOP_LAB_MYSQL") != "" {
		node, o.server.Flavour = cluster.StartMySQL(t, 1)[0], model.FlavourPlain
	} else {
		node, o.server.Flavour = cluster.Start(t, 1).Node(1), model.FlavourMariaDB
	}
	var err error
	o.conn, err = node.DB().Conn(t.Context())
	must(t, err)
	t.Cleanup(func() {
		if err := o.conn.Close(); !o.broken {
			must(t, err)
		}
	})
	o.server.Release = model.ParseRelease(o.value("SELECT VERSION()"))
	must(t, o.exec("CREATE DATABASE d", "USE d", "CREATE TABLE parent (id int PRIMARY KEY)", "INSERT INTO parent VALUES (1)"))
	return o
}

func (o *oracle) exec(statements ...string) error {
	for _, s := range statements {
		if _, err := o.conn.ExecContext(o.Context(), s); err != nil {
			lost := !errors.As(err, new(*mysql.MySQLError))
			if lost && strings.HasPrefix(s, "ALTER ") && !o.server.since(100600, 0) { // 10.5.23 crashes on a few, and gets no more fixes
				o.broken = true
			} else if lost {
				o.Fatalf("%v: %s; %s", err, strings.Join(o.setup, "; "), s)
			}
			return err
		}
	}
	return nil
}

func (o *oracle) value(query string) string {
	var value sql.NullString
	err := o.conn.QueryRowContext(o.Context(), query).Scan(&value)
	if answer, ok := errors.AsType[*mysql.MySQLError](err); ok && answer.Number == 1812 { // MySQL 8.0 can lose the files of a FULLTEXT index
		o.broken = true
		return ""
	}
	must(o, err)
	return value.String
}

func (o *oracle) set(scope, name, value string) {
	must(o, o.exec(fmt.Sprintf("SET %s %s = '%s'", scope, name, value)))
	o.server = o.server.With(name, value)
}

func (o *oracle) table() *Table {
	name, text := o.value("SHOW TABLES LIKE '_'"), ""
	must(o, o.conn.QueryRowContext(o.Context(), "SHOW CREATE TABLE "+name).Scan(&name, &text))
	table, err := ParseTable("d", text)
	must(o, err, text)
	return table
}

// ids returns InnoDB's numbers for the tablespaces and the indexes of the table. MySQL 8 lists no indexes of partitions.
func (o *oracle) ids() (spaces, indexes []string) {
	from := " FROM information_schema.INNODB_" + either(o.server.since(never, 80000), "", "SYS_")
	all := o.value("SELECT GROUP_CONCAT(SPACE)" + from + "TABLES WHERE NAME LIKE 'd/_' OR NAME LIKE 'd/_#%'")
	if all == "" {
		return nil, nil
	}
	indexes = strings.Fields(o.value("SELECT GROUP_CONCAT(INDEX_ID SEPARATOR ' ')" + from + "INDEXES WHERE SPACE IN (" + all + ")"))
	return strings.Split(all, ","), indexes
}

func (o *oracle) reset() error {
	const setFormat = "SET GLOBAL innodb_default_row_format = "
	return o.exec(append([]string{"DROP TABLE IF EXISTS t, u", setFormat + o.format, o.setup[0], setFormat + "dynamic"}, o.setup[1:]...)...)
}

func (o *oracle) predict(text string, t *Table) Change {
	s, err := Parse(text, "d", o.server)
	if err != nil {
		return Change{After: t, Reason: err.Error()}
	}
	return s.Apply(t, o.server)
}

func (o *oracle) miss(kind, text string, detail ...any) {
	o.score[kind]++
	o.Logf("%s: %v\n%s\n%s\n%v %s", kind, detail, text, strings.Join(o.setup, "; "), o.server.Variables, o.format)
}

// prepare makes a table with one row and sometimes a past, or returns nil if the server rejects it.
func (o *oracle) prepare(g *generator) *Table {
	o.set("SESSION", "foreign_key_checks", g.pick("ON", "ON", "OFF"))
	o.set("SESSION", "sql_mode", g.maybe(90, "STRICT_TRANS_TABLES", "STRICT_TRANS_TABLES,NO_ZERO_DATE"))
	if !o.server.since(110200, never) {
		name := either(g.mariaDB, "alter_algorithm", "old_alter_table")
		o.set("SESSION", name, either(g.IntN(40) > 0, either(g.mariaDB, "DEFAULT", "OFF"), either(g.mariaDB, g.pick("COPY", "NOCOPY"), "ON")))
	}
	if g.mariaDB {
		o.set("SESSION", "system_versioning_alter_history", g.pick("KEEP", "KEEP", "KEEP", "ERROR"))
		o.set("GLOBAL", "innodb_instant_alter_column_allowed", either(g.IntN(15) > 0, "add_drop_reorder", g.pick("never", "add_last")))
	}
	o.setup = []string{g.table(), "INSERT IGNORE INTO t (id, n, s) VALUES (1, 1, '1')"}

	o.format = either(g.IntN(10) > 0, "dynamic", "compact")
	if o.reset() != nil {
		return nil
	}
	s, err := Parse(o.setup[0], "d", o.server)
	must(o, err, o.setup[0])
	predicted, err := s.Create(o.server.With("innodb_default_row_format", o.format))
	if err != nil {
		o.miss("other-table", "", err)
		return nil
	}
	past := "ALTER TABLE t " + g.pick("DROP INDEX ft", "DROP INDEX ft, FORCE", "ADD past int", "DROP "+g.take().name)
	if g.IntN(3) == 0 && o.exec(past) == nil {
		o.setup = append(o.setup, past)
		predicted = o.predict(past, predicted).After
	}
	if o.broken {
		return nil
	}
	table := o.compareTable("", predicted)
	table.HiddenDocID, table.RowVersions, table.RowFormat = predicted.HiddenDocID, predicted.RowVersions, predicted.RowFormat
	return table
}

func (o *oracle) compareTable(text string, predicted *Table) *Table {
	table := o.table()
	if predicted.Partitioning != nil && table.Partitioning != nil { // the list of partitions is not predicted
		predicted.Partitioning = table.Partitioning
	}
	if found := Differences(predicted, table); found != nil {
		o.miss("other-table", text, found)
	}
	return table
}

type outcome struct {
	algorithm Algorithm
	rebuilds  bool
	scans     bool // it rebuilds, or builds an index
}

// run makes the change as it is written, and then on a fresh table with the lightest algorithm that the server accepts.
func (o *oracle) run(method, clauses string, predicted Change) (outcome, error) {
	text := "ALTER TABLE t " + method + clauses
	spaces, indexes := o.ids()
	if err := o.exec(text); err != nil {
		return outcome{}, err
	}
	copied := o.value("SELECT ROW_COUNT()") != "0"
	spacesAfter, indexesAfter := spaces, indexes
	if !copied {
		spacesAfter, indexesAfter = o.ids()
	}
	spaceStays := slices.ContainsFunc(spacesAfter, func(id string) bool { return slices.Contains(spaces, id) })
	newIndex := slices.ContainsFunc(indexesAfter, func(id string) bool { return !slices.Contains(indexes, id) })
	if len(indexes) == 0 {
		newIndex = len(predicted.Builds) > 0
	}
	truth := outcome{algorithm: Copy, rebuilds: copied || (len(spaces) > 0 && !spaceStays)}
	truth.scans = truth.rebuilds || (newIndex && !strings.Contains(clauses, "ADD PARTITION"))
	if predicted.Algorithm != Unknown {
		o.compareTable(text, predicted.After)
	}
	if copied || strings.Contains(method, "=COPY") {
		return outcome{Copy, true, true}, nil
	}
	if !truth.rebuilds && strings.Contains(clauses, "PARTITION") { // most releases take no ALGORITHM here
		truth.algorithm = either(o.server.mariaDB(), NoCopy, InPlace)
		return truth, nil
	}
	must(o, o.reset())
	// MySQL takes INPLACE literally; and both accept INSTANT for some changes that they then make by a rebuild.
	literal := !o.server.mariaDB() && strings.Contains(method, "INPLACE")
	for a := either(literal || truth.rebuilds, InPlace, Instant); a < Copy; a++ {
		if o.exec("ALTER TABLE t ALGORITHM="+a.String()+", "+clauses) == nil {
			truth.algorithm = a
			return truth, nil
		}
	}
	return outcome{Copy, true, true}, nil
}

func (o *oracle) try(g *generator) {
	table := o.prepare(g)
	if table == nil {
		return
	}
	method := g.maybe(12, "ALGORITHM=COPY, ", "ALGORITHM=INPLACE, ", "ALGORITHM=INSTANT, ", "LOCK=NONE, ", "LOCK=SHARED, ")
	clauses := g.change(table)
	text := "ALTER TABLE t " + method + clauses
	c := o.predict(text, table)
	truth, err := o.run(method, clauses, c)
	switch {
	case o.broken:
		o.miss("damaged", text)
	case err != nil:
		o.rejected(text, c, err)
	default:
		o.grade(text, c, truth)
	}
}

func (o *oracle) grade(text string, c Change, truth outcome) {
	o.score["accepted"]++
	o.score[truth.algorithm.String()]++
	said := outcome{c.Algorithm, c.Rebuilds, c.Rebuilds || len(c.Builds) > 0}
	kind := "inexact"
	switch {
	case said == truth:
		o.score["exact"]++
		return
	case c.Rejection != nil:
		kind = "wrongly-rejected"
	case c.Algorithm == Unknown:
		kind = "unknown"
	case truth.scans && !said.scans, truth.rebuilds && (!said.rebuilds || said.algorithm < truth.algorithm):
		kind = "lighter"
	}
	o.miss(kind, text, "server", truth.algorithm, truth.rebuilds, truth.scans, "predicted", c.Algorithm, c.Rebuilds, c.Reason)
}

var dataErrors = []uint16{1062, 1138, 1263, 1264, 1265, 1292, 1366, 1406, 1416, 1452, 3140, 3819, 4025}

func (o *oracle) rejected(text string, c Change, err error) {
	o.score["rejected"]++
	answer, _ := errors.AsType[*mysql.MySQLError](err)
	if warned := len(c.Risks) > 0 && slices.Contains(dataErrors, answer.Number); !warned && c.Algorithm != Unknown {
		o.miss("rejection-unforeseen", text, err)
	}
}

func must(tb testing.TB, err error, context ...string) {
	tb.Helper()
	if err != nil {
		tb.Fatal(err, context)
	}
}
