package indexadvice_test

import (
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/ddl"
	"github.com/galeratop/galeratop/model/indexadvice"
)

var releases = []string{"mariadb-10.11", "mariadb-11.8", "mysql-5.7", "mysql-8.0"}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func recorded(release string) []string {
	return strings.Split(string(must(os.ReadFile("testdata/"+release+".txt"))), "\n\n")
}

// shop returns the tables of the cases with every nth row as their sample, and more indexes on orders.
func shop(nth int, indexes ...ddl.Index) (tables []*indexadvice.Table) {
	for i, definition := range []string{customers, orders} {
		d := must(ddl.ParseTable("shop", definition))
		if definition == orders {
			d.Indexes = append(d.Indexes, indexes...)
		}
		t := &indexadvice.Table{Name: d.Name, Definition: d, Indexes: d.Indexes, Rows: []int64{2000, 10000}[i]}
		t.Sample = indexadvice.Sample{Whole: nth == 1, Columns: map[string][]sql.NullString{}}
		for n := 1; n <= int(t.Rows); n += nth {
			t.Sample.Rows++
			for name, v := range map[string]any{
				"id": n, "email": fmt.Sprintf("u%d@x", n), "code": n, "customer_id": n % 2000, "status": n % 3,
				"created": time.Date(2020, 1, 1, n, 0, 0, 0, time.UTC).Format(time.DateTime),
			} {
				t.Sample.Columns[name] = append(t.Sample.Columns[name], sql.NullString{String: fmt.Sprint(v), Valid: true})
			}
		}
		tables = append(tables, t)
	}
	return tables
}

func analysed(release string, i int, tables []*indexadvice.Table) *indexadvice.Analysis {
	return indexadvice.Analyse(must(indexadvice.ReadPlan(recorded(release)[i])), cases[i].statement, "shop", tables,
		time.Now())
}

func TestRecordedPlansGetTheirAdviceWithoutLiterals(t *testing.T) {
	tables := shop(1)
	for _, release := range releases {
		for i, c := range cases {
			a := analysed(release, i, tables).Advise(nil, nil)
			shown := string(must(json.Marshal([]any{a, a.Lines()})))
			if summary(a) != c.want || strings.Contains(shown, "777") {
				t.Errorf("%s: %s: want %s, got %v", release, c.statement, c.want, a.Lines())
			}
		}
	}
}

func TestACureNamesItsRolesAndWhatItReplaces(t *testing.T) {
	c := analysed(releases[0], 3, shop(7)).Advise(nil, nil).Cures[0]
	if !slices.Equal(c.Roles, []indexadvice.Role{indexadvice.Equal, indexadvice.Sort}) ||
		!slices.Equal(c.Redundant, []string{"status"}) {
		t.Errorf("%+v", c)
	}
}

func TestStatisticsOfAnEmptyTableGetNoHint(t *testing.T) {
	x := ddl.Index{Name: "x", Kind: ddl.Plain, Parts: []ddl.Part{{Column: "customer_id"}, {Column: "code"}}}
	tables := shop(7, x)
	tables[1].Analysed = model.N(2)
	a := analysed(releases[0], 0, tables).Advise(nil, nil)
	if len(a.Reasons) != 1 || a.Reasons[0].Code != indexadvice.Stale || a.Forced != nil {
		t.Errorf("reasons %+v and hint %+v, want only stale statistics", a.Reasons, a.Forced)
	}
}

func TestAnIndexThatExistsOrCannotBeJudgedIsNotAdvised(t *testing.T) {
	x := ddl.Index{Name: "x", Kind: ddl.Plain, Parts: []ddl.Part{{Column: "customer_id"}, {Column: "code"}}}
	hidden, stale := x, shop(1, x)
	hidden.Hidden, stale[1].Rows = true, 3
	for want, a := range map[indexadvice.Code]*indexadvice.Advice{
		indexadvice.Unused:      analysed(releases[0], 0, shop(7, x)).Advise(nil, nil),
		indexadvice.Stale:       analysed(releases[0], 0, stale).Advise(nil, nil),
		indexadvice.HiddenIndex: analysed(releases[0], 0, shop(7, hidden)).Advise(nil, nil),
		indexadvice.OtherNodes: analysed(releases[0], 0,
			shop(7)).Advise([]indexadvice.Peer{{Node: "db2", Tables: shop(7, x)}}, nil),
		indexadvice.Unread: analysed(releases[0], 0, nil).Advise(nil, errors.New("denied")),
	} {
		if summary(a) != string(want) {
			t.Errorf("want %s, got %v", want, a.Lines())
		}
	}
}

func TestAnUnusedIndexIsNamed(t *testing.T) {
	x := ddl.Index{Name: "x", Kind: ddl.Plain, Parts: []ddl.Part{{Column: "customer_id"}}}
	if got := analysed(releases[0], 0, shop(7, x)).Advise(nil, nil).Reasons; len(got) != 1 || got[0].Index != "x" {
		t.Errorf("%+v", got)
	}
}

func TestTablesAreFoundAnywhereInAStatement(t *testing.T) {
	for text, want := range map[string]string{
		"SELECT " + strings.Repeat("a, ", 1000) + "a FROM t":                              "[d.t]",
		"WITH w (a) AS (SELECT a FROM u) SELECT EXTRACT(YEAR FROM a) FROM w, e.t x":       "[e.t d.u]",
		"UPDATE IGNORE t LEFT JOIN (u, v) ON f(a, b) SET a = (SELECT 1 FROM dual), b = 2": "[d.t d.u d.v]",
	} {
		if got := fmt.Sprint(indexadvice.TablesOf(text, "d")); got != want {
			t.Errorf("%s: %s", text, got)
		}
	}
}

func TestWritesBecomeTheirSearch(t *testing.T) {
	for text, want := range map[string]string{
		"/* from */ DELETE a FROM a JOIN b WHERE c RETURNING d":                       "SELECT * FROM a JOIN b WHERE c",
		"SELECT a FROM t WHERE b FOR UPDATE SKIP LOCKED":                              "SELECT a FROM t WHERE b",
		"INSERT INTO t SET a = 1":                                                     "INSERT INTO t SET a = 1",
		"INSERT INTO t (a) SELECT a FROM u JOIN v ON b ON DUPLICATE KEY UPDATE a = 1": "SELECT a FROM u JOIN v ON b",
		"SELECT a FROM t ORDER BY a LIMIT 1 FOR UPDATE":                               "SELECT a FROM t ORDER BY a LIMIT 1",
		"UPDATE": "UPDATE",

		"UPDATE IGNORE t SET a = (SELECT 1 WHERE 2), b = ' where ' WHERE c LIMIT 1": "SELECT *," +
			"a = (SELECT 1 WHERE 2) FROM t WHERE c LIMIT 1",
		"DELETE FROM a USING a JOIN b USING (c) WHERE d": "SELECT * FROM a JOIN b USING (c) WHERE d",
		"DELETE a FROM a JOIN b USING (c)":               "SELECT * FROM a JOIN b USING (c)",
		"UPDATE t SET a = DEFAULT, b = (SELECT 1);":      "SELECT *,b = (SELECT 1) FROM t",
		"SELECT a FROM t LOCK IN SHARE MODE":             "SELECT a FROM t",
		"SELECT a FROM t FOR SHARE NOWAIT":               "SELECT a FROM t",
		"SELECT a FROM t FOR SYSTEM_TIME ALL":            "SELECT a FROM t FOR SYSTEM_TIME ALL",
	} {
		if got := strings.Join(strings.Fields(indexadvice.AsSelect(text)), " "); got != want {
			t.Errorf("%s became %s", text, got)
		}
	}
}

func TestLocksAreFoundAtAnyDepth(t *testing.T) {
	for text, want := range map[string]bool{
		"SELECT share, t.update, REPLACE(a, 'for update', '') FROM t": false,
		"SELECT (SELECT a FROM t LOCK IN SHARE MODE)":                 true,
		"(SELECT a FROM t FOR SHARE) UNION SELECT 1":                  true,
		"SELECT a FROM t FOR SYSTEM_TIME ALL FOR UPDATE":              true,
		"WITH w AS (SELECT 1) DELETE FROM t":                          true,
		"REPLACE t VALUES (1)":                                        true,
	} {
		if got := indexadvice.Locks(text); got != want {
			t.Errorf("%s: got %v, want %v", text, got, want)
		}
	}
}

func TestOnlyTheSyntaxForOneTableHasASoleTable(t *testing.T) {
	for text, want := range map[string]string{
		"UPDATE IGNORE e.t x FORCE INDEX (i) SET a = 1, b = 2": "t",
		"DELETE FROM e.t WHERE a IN (1, 2) LIMIT 1":            "t",
		"DELETE FROM t;":                   "t",
		"UPDATE t, t x SET a = 1":          "",
		"UPDATE (t JOIN u) SET a = 1":      "",
		"UPDATE t JOIN (SELECT 1) x SET a": "",
		"DELETE t FROM t":                  "",
		"DELETE FROM t USING t":            "",
		"DELETE FROM t FORCE INDEX (i)":    "",
		"DELETE":                           "",
		"SELECT * FROM t":                  "",
	} {
		if got, _ := indexadvice.SoleTable(text, "d"); got.Table != want {
			t.Errorf("%s: got %q, want %q", text, got.Table, want)
		}
	}
}

func FuzzReadPlan(f *testing.F) {
	for _, release := range releases {
		for i, plan := range recorded(release) {
			f.Add(plan, cases[i].statement)
		}
	}
	tables := shop(97)
	f.Fuzz(func(t *testing.T, text, statement string) {
		if search := indexadvice.AsSelect(statement); len(search) > len(statement)+len("SELECT * FROM ") {
			t.Errorf("it grew to %q", search)
		}
		plan, err := indexadvice.ReadPlan(text)
		if err != nil {
			return
		}
		a := indexadvice.Analyse(plan, statement, "shop", tables, time.Now()).Advise(nil, nil)
		if (len(a.Cures) == 0) == (len(a.Reasons) == 0) || a.Read < 0 || strings.ContainsAny(fmt.Sprint(a.Lines()), "\x1b\n") {
			t.Errorf("%+v", a)
		}
	})
}
