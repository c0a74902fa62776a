package indexadvice_test

import (
	"database/sql"
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/inspect"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/indexadvice"
)

const claim = "UPDATE jobs SET owner = 6 WHERE owner = 0 AND due <= NOW() AND state = 'waiting'" +
	" ORDER BY tries, due LIMIT 25"

// writes are of the kinds that applications send: queues, purges and joins.
var writes = []string{
	claim,
	"UPDATE jobs SET state = 'running' WHERE state = 'waiting' ORDER BY priority DESC, id DESC LIMIT 1",
	"UPDATE jobs j SET j.owner = 7 WHERE j.queue = 'q3' AND j.state = 'waiting' ORDER BY j.tries LIMIT 10",
	"UPDATE jobs SET tries = tries + 1 WHERE token = 't777'",
	"UPDATE jobs SET owner = 0 WHERE state = 'waiting' AND locked < '2020-01-01 02:00'",
	"UPDATE jobs SET owner = 8 ORDER BY locked LIMIT 5",
	"UPDATE jobs SET owner = 9 WHERE id =" +
		" (SELECT id FROM (SELECT id FROM jobs WHERE queue = 'q1' ORDER BY locked LIMIT 1) x)",
	"DELETE FROM jobs WHERE state = 'waiting' AND owner = 0 ORDER BY tries, locked LIMIT 20",
	"DELETE FROM jobs WHERE token IN ('t1', 't2', 't3')",
	"DELETE FROM events WHERE created < '2020-01-03'",
	"DELETE FROM events WHERE created < '2021-01-01' ORDER BY created LIMIT 100",
	"DELETE FROM events WHERE kind = 'k5' AND created < '2020-03-01' ORDER BY id LIMIT 50",
	"DELETE FROM events WHERE DATE(created) = '2020-01-05'",
	"DELETE FROM events WHERE order_id = 77 OR kind = 'none'",
	"DELETE e FROM events e JOIN orders o ON o.id = e.order_id WHERE o.code = '777'",
	"DELETE FROM events WHERE order_id IN (SELECT id FROM orders WHERE customer_id = 7)",
	"DELETE FROM e USING events e LEFT JOIN orders o ON o.id = e.order_id" +
		" WHERE o.id IS NULL AND e.created < '2020-01-02'",
	"UPDATE orders o JOIN customers c ON c.id = o.customer_id SET o.code = 'x' WHERE c.email = 'u7@x'",
	"UPDATE customers c SET code = (SELECT COUNT(*) FROM orders o WHERE o.customer_id = c.id) WHERE c.id < 4",
	"UPDATE orders SET code = 'y' WHERE customer_id IN (SELECT id FROM customers WHERE email = 'u9@x')",
}

func fillQueues(t *testing.T, n *cluster.Node) *sql.Conn {
	conn := fillShop(t, n)
	execute(t, conn,
		`CREATE TABLE jobs (id int PRIMARY KEY, state varchar(20), due datetime, tries int, owner bigint, priority int,
			queue varchar(20), token varchar(20), locked datetime, KEY (state), KEY (due), KEY (owner))`,
		`INSERT INTO jobs SELECT seq, 'waiting', NOW() - INTERVAL seq SECOND, 0, 0, seq % 20, CONCAT('q', seq % 4),
			CONCAT('t', seq), '2020-01-01' + INTERVAL seq MINUTE FROM seq_1_to_30000`,
		"CREATE TABLE events (id int PRIMARY KEY, order_id int, kind varchar(10), created datetime)",
		`INSERT INTO events SELECT seq, seq % 10000, CONCAT('k', seq % 50), '2020-01-01' + INTERVAL 20 * seq MINUTE
			FROM seq_1_to_30000`,
		"ANALYZE TABLE jobs, events")
	return conn
}

func needsNone(a *indexadvice.Advice) bool {
	return slices.ContainsFunc(a.Reasons, func(r indexadvice.Reason) bool { return r.Code == indexadvice.FewRows })
}

// A write is judged by the rows that it really reads, before and after its cure.
func TestNoWriteIsCalledCuredWhileItIsNot(t *testing.T) {
	tier.Nightly(t)
	n := cluster.Start(t, 1).Node(1)
	conn, advise := fillQueues(t, n), typed(t, n)
	cured := 0
	for _, statement := range writes {
		a, before := advise(statement, false), rowsRead(t, conn, statement)
		for _, cure := range a.Cures {
			execute(t, conn, cure.Change.SQL())
		}
		plain, advised := rowsRead(t, conn, statement), rowsRead(t, conn, a.Rewritten(statement))
		switch again := advise(statement, false); {
		case a.Explanation.Refused != "":
			t.Errorf("%s: %+v", statement, a.Explanation)
		case len(a.Cures) > 0 && advised*10 > before:
			t.Errorf("%s: %d rows, then %d: %v", statement, before, advised, a.Lines())
		case plain*10 > before && (needsNone(again) || again.Read*10 < plain):
			t.Errorf("%s: it still reads %d rows: %v", statement, plain, again.Lines())
		case len(a.Cures) > 0 && plain*10 > before && rowsRead(t, conn, again.Rewritten(statement))*10 > before:
			t.Errorf("%s: the server ignores the index, and the hint is missing: %v", statement, again.Lines())
		case len(a.Cures) > 0:
			cured++
		default:
			t.Logf("%s: no cure for %d rows: %v", statement, before, a.Lines())
		}
		for _, cure := range a.Cures {
			cure.Change.Drop = true
			execute(t, conn, cure.Change.SQL())
		}
	}
	t.Logf("MEASURED: %d of %d writes are cured", cured, len(writes))
	if cured < 16 {
		t.Errorf("only %d are cured", cured)
	}
}

func TestThePlanOfASelectIsNotPassedOffAsThatOfAWrite(t *testing.T) {
	tier.Nightly(t)
	n := cluster.Start(t, 1).Node(1)
	execute(t, fillQueues(t, n), "ALTER TABLE jobs ADD INDEX claim (owner, state, tries, due)")
	q := indexadvice.Question{Node: nodeOf(n), Process: model.Process{DB: "advised", Query: claim}, Typed: true}
	reader := inspect.NewInspector(account("plans"))
	if a := must(reader.Advise(t.Context(), q)); !a.OfSelect || needsNone(a) || a.Grant != "UPDATE ON advised.jobs" {
		t.Errorf("without UPDATE: %q, %v", a.Grant, a.Lines())
	}
	q.Process.Examined = model.N(30_000)
	if a := must(reader.Advise(t.Context(), q)); a.Read != 30_000 || a.Reasons[0].Code != indexadvice.Contradicted {
		t.Errorf("against the counters: %v", a.Lines())
	}
}

// Another session holds every row, so an EXPLAIN that asks for a lock times out, and gives no plan.
func TestPlanningLocksNothingAndReplicatesNothing(t *testing.T) {
	tier.Gate(t)
	n := cluster.Start(t, 1).Node(1)
	conn, advise := fillShop(t, n), typed(t, n)
	const lockedRead = "SELECT id FROM customers WHERE id = 7 LOCK IN SHARE MODE"
	execute(t, conn,
		"CREATE TABLE my (id int PRIMARY KEY, v int) ENGINE MyISAM SELECT id, 0 AS v FROM customers",
		"CREATE TABLE ar (id int PRIMARY KEY, v int) ENGINE Aria SELECT * FROM my",
		"CREATE VIEW joined AS SELECT o.id, o.code FROM orders o JOIN customers c ON c.id = o.customer_id",
		"CREATE VIEW locking AS "+lockedRead,
		"CREATE TRIGGER counts AFTER UPDATE ON orders FOR EACH ROW UPDATE my SET v = v + 1",
		"SET GLOBAL wsrep_mode = 'REPLICATE_MYISAM,REPLICATE_ARIA'", "SET GLOBAL tx_isolation = 'SERIALIZABLE'",
		"BEGIN", "SELECT SUM(code) FROM orders FOR UPDATE", "SELECT SUM(code) FROM customers FOR UPDATE")
	const seqno = "SELECT VARIABLE_VALUE FROM information_schema.GLOBAL_STATUS" +
		" WHERE VARIABLE_NAME = 'wsrep_last_committed'"
	type outcome struct{ planned, ofSelect bool }
	itself, ofSelect, refused := outcome{true, false}, outcome{true, true}, outcome{}
	for statement, want := range map[string]outcome{
		"UPDATE orders SET code = 1 WHERE id = 7":                         itself,
		"UPDATE orders o FORCE INDEX (PRIMARY) SET code = 1 WHERE id = 7": itself,
		"DELETE FROM orders WHERE id = 7":                                 itself,
		"SELECT * FROM orders WHERE id = 7":                               itself,
		"SELECT * FROM orders WHERE id = 7 FOR UPDATE":                    itself,
		"INSERT INTO my SELECT id, 1 FROM orders WHERE id = 7":            itself,
		lockedRead: itself,

		"UPDATE orders o JOIN customers c USING (id) SET o.code = 1 WHERE id = 7":        ofSelect,
		"UPDATE orders o JOIN customers c USING (id) SET o.code = 1 WHERE o.id = ?":      ofSelect,
		"UPDATE orders o /*! JOIN customers c USING (id) */ SET o.code = 1 WHERE id = 7": ofSelect,
		"UPDATE orders SET code = (SELECT code FROM customers WHERE id = 7)":             ofSelect,
		"DELETE FROM orders WHERE id IN (SELECT code FROM customers WHERE id = 7)":       ofSelect,
		"DELETE orders FROM orders WHERE id = 7":                                         ofSelect,
		"UPDATE joined SET code = 1 WHERE id = 7":                                        ofSelect,
		"UPDATE my SET v = 1 WHERE id = 7":                                               ofSelect,
		"DELETE FROM ar WHERE id = 7":                                                    ofSelect,

		"INSERT INTO my VALUES (0, 0)":                         refused,
		"SELECT * FROM orders WHERE id = (" + lockedRead + ")": refused,
		"SELECT * FROM locking":                                refused,
	} {
		before, a := number(t, conn, seqno), advise(statement, false)
		if got := (outcome{a.Explanation.Refused == "", a.OfSelect}); got != want || a.Explanation.Took > time.Second {
			t.Errorf("%s: got %+v, want %+v: %s", statement, got, want, a.Explanation.Refused)
		}
		if after := number(t, conn, seqno); after != before {
			t.Errorf("%s: it took %d seqnos, want none", statement, after-before)
		}
	}
}
