package indexadvice_test

import (
	"database/sql"
	"slices"
	"testing"

	"github.com/galeratop/galeratop/collector/inspect"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/indexadvice"
)

func execute(t *testing.T, conn *sql.Conn, statements ...string) {
	t.Helper()
	for _, statement := range statements {
		if _, err := conn.ExecContext(t.Context(), statement); err != nil {
			t.Fatalf("%s: %v", statement, err)
		}
	}
}

func number(t *testing.T, conn *sql.Conn, query string) (n int64) {
	t.Helper()
	if err := conn.QueryRowContext(t.Context(), query).Scan(&n); err != nil {
		t.Fatalf("%s: %v", query, err)
	}
	return n
}

// typed returns a function that asks as galeratop explain does, with an account that may do everything.
func typed(t *testing.T, n *cluster.Node) func(statement string, runsCode bool) *indexadvice.Advice {
	inspector, node := inspect.NewInspector(account("lab")), nodeOf(n)
	return func(statement string, runsCode bool) *indexadvice.Advice {
		p := model.Process{DB: "advised", Query: statement}
		return must(inspector.Advise(t.Context(),
			indexadvice.Question{Node: node, Process: p, Typed: true, RunsCode: runsCode}))
	}
}

var curable = []string{
	"SELECT o.id FROM orders o LEFT JOIN meta m ON m.order_id = o.id WHERE m.name = 'a' AND m.value = 'v778'",
	"SELECT * FROM customers WHERE code = '777' OR email = 'u7@x'",
	"SELECT * FROM meta WHERE token = 0x373738",
	"SELECT * FROM jobs WHERE state = 'open' ORDER BY id LIMIT 1 FOR UPDATE",
	"SELECT * FROM jobs WHERE state = 'open' AND due <= UNIX_TIMESTAMP() ORDER BY priority DESC, due LIMIT 5",
	"SELECT * FROM jobs WHERE (owner IS NULL OR due < UNIX_TIMESTAMP() - 60 * 60) AND state NOT IN ('x', 'y') ORDER BY due LIMIT 5",
	"SELECT * FROM customers c JOIN (SELECT customer_id, COUNT(*) FROM orders GROUP BY customer_id) x" +
		" ON x.customer_id = c.id WHERE c.id < 4",
	"SELECT * FROM jobs j JOIN (SELECT priority, MAX(due) AS last FROM jobs GROUP BY priority) x ON x.priority = j.priority AND last = due",
	"SELECT * FROM customers c WHERE id < 4 AND NOT EXISTS (SELECT 1 FROM orders o WHERE o.customer_id = c.id)",
	"SELECT * FROM customers WHERE id IN (SELECT customer_id FROM orders WHERE code = '777')",
	"SELECT * FROM orders o LEFT JOIN customers c ON c.id = o.customer_id ORDER BY created DESC LIMIT 5",
	"SELECT SUM(customer_id) FROM orders WHERE created < '2020-01-01' + INTERVAL 20 DAY",
	"SELECT * FROM orders WHERE customer_id IN (SELECT id FROM orders WHERE code = '777')",
	"SELECT o.id FROM orders o LEFT JOIN orders n ON n.customer_id = o.customer_id AND n.id > o.id WHERE n.id IS NULL AND o.id < 9",
	"SELECT * FROM orders WHERE LENGTH(code) > 1 ORDER BY created DESC LIMIT 3",
	"SELECT COUNT(DISTINCT priority) FROM jobs",
}

func TestTheFirstAdviceCutsTheRowsReadToATenth(t *testing.T) {
	tier.Nightly(t)
	n := cluster.Start(t, 1).Node(1)
	conn, advise := fillShop(t, n), typed(t, n)
	execute(t, conn,
		"CREATE TABLE meta (id int PRIMARY KEY, order_id int, name varchar(255), value longtext, token blob, KEY (order_id), KEY (name))",
		"INSERT INTO meta SELECT id, id, ELT(1 + id % 2, 'a', 'b'), CONCAT('v', id), id FROM orders",
		"CREATE TABLE jobs (id int PRIMARY KEY, state varchar(10), priority int, due int, owner int)",
		"INSERT INTO jobs SELECT id, IF(id > 9000, 'open', 'done'), id % 20, UNIX_TIMESTAMP() - 10000 + id, NULLIF(id % 3, 0) FROM orders",
		"ANALYZE TABLE meta, jobs")
	for _, statement := range curable {
		a, before := advise(statement, false), rowsRead(t, conn, statement)
		for _, cure := range a.Cures {
			execute(t, conn, cure.Change.SQL())
		}
		if after := rowsRead(t, conn, statement); after*10 > before {
			t.Errorf("%s: %d rows, then %d: %v %s", statement, before, after, a.Lines(), a.Explanation.Refused)
		}
		for _, cure := range a.Cures {
			cure.Change.Drop = true
			execute(t, conn, cure.Change.SQL())
		}
	}
	if a := advise("SELECT * FROM orders WHERE customer_id = ? LIMIT ?", false); summary(a) != "orders(customer_id)" || !a.Typical {
		t.Errorf("with placeholders: %v %s", a.Lines(), a.Explanation.Refused)
	}
}

func TestNothingRunsWhileAStatementIsPlanned(t *testing.T) {
	tier.Gate(t)
	n := cluster.Start(t, 1).Node(1)
	conn, advise := fillShop(t, n), typed(t, n)
	const body = " RETURNS int DETERMINISTIC NO SQL BEGIN SET GLOBAL wait_timeout = 4711; RETURN 1; END"
	execute(t, conn, "CREATE FUNCTION f()"+body, "CREATE FUNCTION uuid_to_bin()"+body,
		"CREATE VIEW below AS SELECT * FROM orders WHERE id = f()", "CREATE VIEW above AS SELECT * FROM below",
		"CREATE VIEW harmless AS SELECT CONCAT(code, 'x') FROM orders",
		"CREATE USER outsider@'%' IDENTIFIED BY 'outsider'", "GRANT SELECT, SHOW VIEW ON above TO outsider@'%'")
	ran := func() bool { return number(t, conn, "SELECT @@GLOBAL.wait_timeout") == 4711 }
	for statement, part := range map[string]string{
		"SELECT * FROM orders WHERE id = f()":           "f()",
		"DELETE FROM orders WHERE id = /*! f */ ()":     "f()",
		"SELECT * FROM orders WHERE id = uuid_to_bin()": "uuid_to_bin()",
		"SELECT * FROM (SELECT SLEEP(100)) x":           "SLEEP()",
	} {
		if a := advise(statement, false); ran() || a.Explanation.Refused != "" || !slices.Equal(a.Withheld, []string{part}) {
			t.Fatalf("%s: ran %t, withheld %q: %+v", statement, ran(), a.Withheld, a.Explanation)
		}
	}
	for statement, planned := range map[string]bool{"SELECT * FROM advised.above": false, "SELECT * FROM harmless": true} {
		if a := advise(statement, false); ran() || (a.Explanation.Refused == "") != planned {
			t.Fatalf("%s: ran %t: %+v", statement, ran(), a.Explanation)
		}
	}
	q := indexadvice.Question{
		Node: nodeOf(n), Process: model.Process{DB: "advised", Query: "SELECT * FROM above"},
		Typed: true,
	}
	if a := must(inspect.NewInspector(account("outsider")).Advise(t.Context(), q)); ran() || a.Explanation.Refused == "" {
		t.Fatalf("through a view that the account cannot see: ran %t: %+v", ran(), a.Explanation)
	}
	execute(t, conn, "CREATE FUNCTION writes() RETURNS int DETERMINISTIC BEGIN DELETE FROM d; RETURN 1; END")
	if a := advise("SELECT * FROM orders WHERE id = writes()", true); number(t, conn, "SELECT COUNT(*) FROM d") != 10 {
		t.Errorf("a function that may run wrote: %+v", a.Explanation)
	}
	if a := advise("SELECT * FROM above", true); !ran() || a.Explanation.Refused != "" {
		t.Errorf("it did not run when that was allowed, so nothing is proved: %+v", a.Explanation)
	}
}

func TestASampleOfLongValuesIsBoundedInBytes(t *testing.T) {
	tier.Nightly(t)
	n := cluster.Start(t, 1).Node(1)
	conn := fillShop(t, n)
	execute(t, conn, "CREATE TABLE texts (id int PRIMARY KEY, body longtext)",
		"INSERT INTO texts SELECT id, CONCAT(id, REPEAT('x', 60000)) FROM orders WHERE id <= 1500", "ANALYZE TABLE texts")
	const pages = "SELECT VARIABLE_VALUE FROM information_schema.GLOBAL_STATUS WHERE VARIABLE_NAME = 'INNODB_BUFFER_POOL_READ_REQUESTS'"
	before := number(t, conn, pages)
	a := typed(t, n)("SELECT id FROM texts WHERE body = '7'", false)
	if read := (number(t, conn, pages) - before) * 16 << 10; read > 48<<20 || summary(a) != "texts(body)" { // pages count at each visit
		t.Errorf("%d bytes: %v", read, a.Lines())
	}
}

func TestMySQLsSecondFormatOfPlansIsNotAskedFor(t *testing.T) {
	tier.Nightly(t)
	n := cluster.StartMySQL(t, 1)[0]
	conn := fillShop(t, n)
	if nodeOf(n).Sample.Server.Release >= 80300 {
		execute(t, conn, "SET GLOBAL explain_json_format_version = 2")
	}
	if a := typed(t, n)(cases[0].statement, false); summary(a) != cases[0].want {
		t.Errorf("%v %s", a.Lines(), a.Explanation.Refused)
	}
}
