package indexadvice_test

import (
	"context"
	"database/sql"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/inspect"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/indexadvice"
)

func account(user string) func(string) (*mysql.Config, error) {
	return func(address string) (*mysql.Config, error) {
		cfg := mysql.NewConfig()
		cfg.Net, cfg.Addr, cfg.User, cfg.Passwd, cfg.MaxAllowedPacket = "tcp", address, user, user, 1<<24
		return cfg, nil
	}
}

func nodeOf(n *cluster.Node) *model.Node {
	config := must(account("lab")(n.Address))
	s := must(db.Open(context.Background(), config))
	defer s.Close()
	return &model.Node{ID: n.Name, Name: n.Name, Address: n.Address, Link: model.LinkUp, Sample: &model.Sample{Server: s.Server}}
}

func fillShop(t *testing.T, n *cluster.Node) *sql.Conn {
	conn := must(n.DB().Conn(t.Context()))
	t.Cleanup(func() { _ = conn.Close() })
	for _, statement := range []string{
		"CREATE DATABASE advised", "USE advised", customers, orders,
		"CREATE TABLE d (n int PRIMARY KEY)", "INSERT INTO d VALUES (0), (1), (2), (3), (4), (5), (6), (7), (8), (9)",
		"INSERT INTO orders SELECT n, n % 2000, n % 3, n, '2020-01-01' + INTERVAL n HOUR" +
			" FROM (SELECT 1 + a.n + 10 * b.n + 100 * c.n + 1000 * d.n AS n FROM d a, d b, d c, d) numbers",
		"INSERT INTO customers SELECT id, CONCAT('u', id, '@x'), id FROM orders WHERE id <= 2000",
		"ANALYZE TABLE customers, orders",
		"CREATE USER plans@'%' IDENTIFIED BY 'plans'", "GRANT SELECT ON advised.* TO plans@'%'",
	} {
		must(conn.ExecContext(t.Context(), statement))
	}
	return conn
}

func rowsRead(t *testing.T, conn *sql.Conn, statement string) int64 {
	total := func() (n int64) {
		const sum = "SELECT SUM(CAST(VARIABLE_VALUE AS UNSIGNED)) FROM information_schema.SESSION_STATUS" +
			" WHERE VARIABLE_NAME LIKE 'HANDLER_READ%'"
		if err := conn.QueryRowContext(t.Context(), sum).Scan(&n); err != nil {
			t.Fatal(err)
		}
		return n
	}
	first, before := total(), total()
	for _, text := range []string{"BEGIN", statement, "ROLLBACK"} {
		must(conn.ExecContext(t.Context(), text))
	}
	return total() - before - (before - first) // counting reads rows too
}

// adviseRunning checks that a running write needs no explain account.
func adviseRunning(t *testing.T, conn *sql.Conn, n *model.Node) {
	p := model.Process{DB: "advised", Query: "UPDATE orders SET code = SLEEP(1) WHERE customer_id = 777"}
	if err := conn.QueryRowContext(t.Context(), "SELECT CONNECTION_ID(), SUBSTRING_INDEX(USER(), '@', 1)").Scan(&p.ID, &p.User); err != nil {
		t.Fatal(err)
	}
	done := make(chan sql.Result)
	go func() { done <- must(conn.ExecContext(t.Context(), p.Query)) }()
	time.Sleep(500 * time.Millisecond)
	a := must(inspect.NewInspector(account("lab")).Advise(t.Context(), indexadvice.Question{Node: n, Process: p}))
	<-done
	if summary(a) != "orders(customer_id)" {
		t.Errorf("a running UPDATE: %v %s", a.Lines(), a.Explanation.Refused)
	}
}

func TestAdviceOnRealServers(t *testing.T) {
	tier.Nightly(t)
	c := cluster.Start(t, 2, cluster.WithPerformanceSchema())
	conn, ctx := fillShop(t, c.Node(1)), t.Context()
	var nodes []*model.Node
	for _, n := range c.Nodes() {
		nodes = append(nodes, nodeOf(n))
	}
	inspector := inspect.NewInspector(account("mon"))
	advise := func(on int, statement string) *indexadvice.Advice {
		p := model.Process{Query: statement, DB: "advised"}
		return must(inspector.Advise(ctx, indexadvice.Question{Node: nodes[on], Others: nodes, Process: p}))
	}
	if a := advise(0, cases[0].statement); a.Explanation.Refused == "" || a.Explanation.Grant != "" {
		t.Errorf("a client's text was sent without the explain account: %+v", a.Explanation)
	}
	inspector.ExplainDriver = account("plans")
	for _, one := range cases {
		a, before := advise(0, one.statement), rowsRead(t, conn, one.statement)
		if summary(a) != one.want {
			t.Errorf("%s: want %s, got %v %s", one.statement, one.want, a.Lines(), a.Explanation.Refused)
		}
		for _, cure := range a.Cures {
			must(conn.ExecContext(ctx, cure.Change.SQL()))
		}
		if len(a.Cures) > 0 {
			after, again := rowsRead(t, conn, one.statement), advise(0, one.statement)
			if after*10 > before || len(again.Cures) > 0 || !a.Cures[0].Writes.Known {
				t.Errorf("%s: %d rows, then %d: %v, then %v", one.statement, before, after, a.Lines(), again.Lines())
			}
		}
		for _, cure := range a.Cures {
			cure.Change.Drop = true
			must(conn.ExecContext(ctx, cure.Change.SQL()))
		}
	}
	var left int
	if err := conn.QueryRowContext(ctx, "SELECT COUNT(*) FROM orders").Scan(&left); err != nil || left != 10000 {
		t.Errorf("%d orders are left: %v", left, err)
	}
	adviseRunning(t, conn, nodes[0])

	must(conn.ExecContext(ctx, "SET SESSION wsrep_OSU_method = 'RSU'"))
	must(conn.ExecContext(ctx, "ALTER TABLE orders ADD INDEX here (customer_id)"))
	with, without := advise(0, cases[0].statement), advise(1, cases[0].statement)
	if with.Nodes[0].Outcome != indexadvice.MissingIndex || without.Nodes[0].Outcome != indexadvice.ExtraIndex ||
		summary(without) != string(indexadvice.OtherNodes) {
		t.Errorf("an index on one node: %v, and %v", with.Lines(), without.Lines())
	}
}
