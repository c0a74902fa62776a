package balancer_test

import (
	"database/sql"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/ask"
	"github.com/galeratop/galeratop/internal/around/balancer"
	"github.com/galeratop/galeratop/internal/clue"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/daemon"
	"github.com/galeratop/galeratop/internal/testkit/lab/proxysql"
	"github.com/galeratop/galeratop/internal/testkit/lab/standin"
)

const search, errRefused = "SELECT v FROM t WHERE v = ?", 1148

// ruleSite is a ProxySQL whose own first rule sends SELECTs to hostgroup 20, and ends the matching.
type ruleSite struct {
	*proxysql.ProxySQL
	t      *testing.T
	client balancer.Proxy
	app    *sql.DB
}

func startRuleSite(t *testing.T, n *cluster.Node) *ruleSite {
	t.Helper()
	s := &ruleSite{t: t, ProxySQL: proxysql.Start(t, proxysql.Config{Tables: map[string][]standin.Row{
		"mysql_servers": {standin.Server(10, n.Address, 1), standin.Server(20, n.Address, 1)},
		"mysql_users":   {{"default_hostgroup": "10"}},
		"mysql_query_rules": {
			{
				"rule_id": "1", "active": "1", "match_digest": "^SELECT v", "destination_hostgroup": "20",
				"re_modifiers": "caseless",
			},
			{"rule_id": "2", "active": "1", "digest": "0xab"},
			{"rule_id": "3", "active": "0"},
		},
	}})}
	s.client = balancer.Proxies([]balancer.Client{clientOf(t, s.Settings())})[0]
	var err error
	s.app, err = sql.Open("mysql", "shop:shop@tcp("+s.Clients+")/shop")
	cluster.Must(t, err)
	t.Cleanup(func() { _ = s.app.Close() })
	return s
}

// send uses a prepared statement if it has arguments.
func (s *ruleSite) send(statement string, arguments ...any) error {
	_, err := s.app.ExecContext(s.t.Context(), statement, arguments...)
	return err
}

func (s *ruleSite) ruleFor(text string, delay time.Duration) *balancer.Rule {
	cluster.Must(s.t, s.send(text, 1))
	digests, err := s.client.Digests(s.t.Context(), "shop")
	at := slices.IndexFunc(digests, func(d balancer.Digest) bool { return d.Text == text })
	if at < 0 {
		s.t.Fatalf("%q has no digest among %v: %v", text, digests, err)
	}
	own := clue.QueryRule{By: "o'dba@ops1", User: "shop", Until: time.Now().Truncate(time.Second)}
	return &balancer.Rule{QueryRule: own, Digests: []string{digests[at].ID}, Delay: delay}
}

func TestQueryRulesOnARealProxySQL(t *testing.T) {
	daemon.Program(t, proxysql.Variable)
	n := cluster.Start(t, 1).Node(1)
	cluster.Must(t, n.Exec(t.Context(), "CREATE DATABASE shop", "CREATE TABLE shop.t (id SERIAL, v INT)"))
	for name, run := range map[string]func(*testing.T, *cluster.Node){
		"a refusal comes first, and is removed":    refusesAndRemoves,
		"a delay keeps the routing":                delays,
		"a diversion lets transactions through":    diverts,
		"pending edits stay pending":               leavesEdits,
		"without digests it would match all":       needsDigests,
		"the peers of a cluster take it over":      reachesPeers,
		"only sessions that are unused are closed": endsUnused,
	} {
		t.Run(name, func(t *testing.T) { run(t, n) })
	}
}

func refusesAndRemoves(t *testing.T, n *cluster.Node) {
	s := startRuleSite(t, n)
	rule := s.ruleFor(search, 0)
	prepared, err := s.app.PrepareContext(t.Context(), search)
	cluster.Must(t, err)
	defer func() { _ = prepared.Close() }()
	s.Admin(t, rule.Statements()...) // as a person would
	cluster.Must(t, s.client.AddRule(t.Context(), rule))
	if _, err := prepared.ExecContext(t.Context(), 2); err != nil {
		t.Errorf("want what was prepared before to run, since its refusal crashes ProxySQL: %v", err)
	}
	for kind, err := range map[string]error{
		"as text": s.send("/* web */ SELECT v FROM t WHERE v = 2"), "prepared now": s.send(search, 2),
	} {
		if !ask.IsServerError(err, errRefused) || !strings.Contains(err.Error(), "galeratop") {
			t.Errorf("%s: want a refusal that names galeratop, got %v", kind, err)
		}
	}
	cluster.Must(t, s.send("SELECT v FROM t WHERE id = 2"))
	open, err := s.app.BeginTx(t.Context(), nil)
	cluster.Must(t, err)
	_, err = open.ExecContext(t.Context(), "INSERT INTO t (v) VALUES (77)")
	_, refused := open.ExecContext(t.Context(), "SELECT v FROM t WHERE v = 2")
	cluster.Must(t, errors.Join(err, open.Commit()))
	var half int
	cluster.Must(t, s.app.QueryRowContext(t.Context(), "SELECT COUNT(*) FROM t WHERE v = 77").Scan(&half))
	if refused == nil || half != 1 {
		t.Errorf("the plan says that a refusal leaves the transaction open: %v, and %d rows", refused, half)
	}
	colleague := clientOf(t, s.Settings())
	found := mustRead(t, colleague).Found.Rules
	if len(found) != 1 || !found[0].Same(rule.QueryRule) || found[0].Text == "" {
		t.Errorf("a colleague finds %v, want %v with its statement", found, rule.QueryRule)
	}
	if saved := s.Rows("disk.mysql_query_rules"); len(saved) != 3 {
		t.Errorf("the disk has %d rules, want the site's 3", len(saved))
	}
	s.Admin(t, balancer.Removal(rule.QueryRule)...)
	cluster.Must(t, s.send(search, 2))
	if hits, err := s.client.Hits(t.Context(), rule.QueryRule); hits.Known || len(mustRead(t, colleague).Found.Rules) > 0 {
		t.Errorf("want the rule gone: %v, %v", hits, err)
	}
}

func delays(t *testing.T, n *cluster.Node) {
	s := startRuleSite(t, n)
	rule := s.ruleFor(search, 300*time.Millisecond)
	cluster.Must(t, s.client.AddRule(t.Context(), rule))
	began := time.Now()
	cluster.Must(t, s.send("SELECT v FROM t WHERE v = 2"))
	routed := s.Rows("stats_mysql_query_digest WHERE digest = '" + rule.Digests[0] + "' AND hostgroup <> 20")
	if time.Since(began) < rule.Delay || len(routed) > 0 {
		t.Errorf("want it delayed, and in its own hostgroup: %v, %v", time.Since(began), routed)
	}
}

func diverts(t *testing.T, n *cluster.Node) {
	const errTimeout, asText = 9001, "SELECT v FROM t WHERE v = 2"
	s := startRuleSite(t, n)
	s.Admin(t, "SET mysql-connect_timeout_server_max = 500", "LOAD MYSQL VARIABLES TO RUNTIME")
	rule := s.ruleFor(search, 0)
	rule.Diverts = true
	if has, err := s.client.HasTransactions(t.Context(), "shop"); has || err != nil {
		t.Errorf("want no transactions yet, got %v, %v", has, err)
	}
	prepared, err := s.app.PrepareContext(t.Context(), search)
	cluster.Must(t, err)
	defer func() { _ = prepared.Close() }()
	cluster.Must(t, s.client.AddRule(t.Context(), rule))
	ended := func() int64 {
		digests, err := s.client.Digests(t.Context(), "shop")
		cluster.Must(t, err)
		return digests[slices.IndexFunc(digests, func(d balancer.Digest) bool { return d.Text == search })].Ended
	}
	before := ended()
	_, ofPrepared := prepared.ExecContext(t.Context(), 2)
	for _, err := range []error{ofPrepared, s.send(asText), s.send(search, 2)} {
		if !ask.IsServerError(err, errTimeout) || ended() != before {
			t.Errorf("want a timeout that is not counted as a copy, got %v, and %d more", err, ended()-before)
		}
	}
	timedOut, seen := make(chan error, 1), false
	go func() { timedOut <- s.send(asText) }()
	for len(timedOut) == 0 {
		sessions, err := s.client.Sessions(t.Context())
		cluster.Must(t, err)
		seen = seen || slices.ContainsFunc(sessions, balancer.Session.IsDiverted)
	}
	if !seen {
		t.Errorf("want a session that is diverted, until it gets %v", <-timedOut)
	}
	open, err := s.app.BeginTx(t.Context(), nil)
	cluster.Must(t, err)
	_, errText := open.ExecContext(t.Context(), asText)
	_, errPrepared := open.ExecContext(t.Context(), search, 2)
	cluster.Must(t, errors.Join(errText, errPrepared, open.Commit()))
	if has, err := s.client.HasTransactions(t.Context(), "shop"); !has || ended() == before {
		t.Errorf("want the transaction and its copies counted, got %v, %v", has, err)
	}
	rule.Diverts = false
	cluster.Must(t, s.client.AddRule(t.Context(), rule))
	found := mustRead(t, s.client).Found.Rules
	if err := s.send(asText); !ask.IsServerError(err, errRefused) || len(found) != 1 || found[0].Diverts {
		t.Errorf("want a refusal in place of the diversion, got %v and %v", err, found)
	}
	rule.Diverts = true
	cluster.Must(t, s.client.AddRule(t.Context(), rule))
	if err := s.send(asText); !ask.IsServerError(err, errTimeout) {
		t.Errorf("want the diversion back, got %v", err)
	}
}

func leavesEdits(t *testing.T, n *cluster.Node) {
	for _, edit := range []string{
		"UPDATE mysql_query_rules SET active = 1 WHERE rule_id = 3",
		"DELETE FROM mysql_query_rules WHERE rule_id = 2",
		"UPDATE mysql_query_rules SET destination_hostgroup = 10 WHERE rule_id = 1",
		"INSERT INTO mysql_query_rules_fast_routing VALUES ('shop', 'shop', 0, 20, '')",
	} {
		s := startRuleSite(t, n)
		running := func() int {
			return len(s.Rows("runtime_mysql_query_rules_fast_routing")) +
				len(s.Rows("runtime_mysql_query_rules WHERE IFNULL(destination_hostgroup, 20) = 20"))
		}
		rule, other := s.ruleFor(search, 0), s.ruleFor("SELECT id FROM t WHERE v = ?", 0)
		other.By = "colleague@ops2"
		cluster.Must(t, s.client.AddRule(t.Context(), rule))
		s.Admin(t, edit)
		if err := s.client.AddRule(t.Context(), other); !errors.Is(err, balancer.ErrPendingEdits) {
			t.Errorf("%s: want a refusal, got %v", edit, err)
		}
		cluster.Must(t, s.client.RemoveRule(t.Context(), rule.QueryRule))
		cluster.Must(t, s.send(search, 2))
		stillPending := errors.Is(s.client.CheckRules(t.Context()), balancer.ErrPendingEdits)
		if ours := s.Rows("mysql_query_rules WHERE rule_id < 0"); running() != 2 || !stillPending || len(ours) > 0 {
			t.Errorf("%s: %d rules run, the edit is pending: %v, and %v is left", edit, running(), stillPending, ours)
		}
	}
}

func needsDigests(t *testing.T, n *cluster.Node) {
	s := startRuleSite(t, n)
	rule := s.ruleFor(search, 0)
	s.Admin(t, "SET mysql-query_digests = 'false'", "LOAD MYSQL VARIABLES TO RUNTIME")
	if err := s.client.AddRule(t.Context(), rule); err == nil {
		t.Error("want a refusal")
	}
	cluster.Must(t, s.send("SELECT 1"))
}

func reachesPeers(t *testing.T, n *cluster.Node) {
	s, peer := startRuleSite(t, n), startRuleSite(t, n)
	proxysql.Join(s.ProxySQL, peer.ProxySQL)
	rule := s.ruleFor(search, 0)
	awaitSaved := func(want int) {
		t.Helper()
		for end := time.Now().Add(time.Minute); len(peer.Rows("disk.mysql_query_rules WHERE rule_id < 0")) != want; {
			if time.Sleep(200 * time.Millisecond); time.Now().After(end) {
				t.Fatalf("the peer has not saved %d rules of ours", want)
			}
		}
	}
	time.Sleep(2 * time.Second) // peers compare the second in which the rules were loaded
	cluster.Must(t, s.client.AddRule(t.Context(), rule))
	awaitSaved(2)
	cluster.Must(t, peer.client.AddRule(t.Context(), rule))
	cluster.Must(t, s.client.RemoveRule(t.Context(), rule.QueryRule))
	awaitSaved(0)
}

func endsUnused(t *testing.T, n *cluster.Node) {
	s := startRuleSite(t, n)
	session := func(statements ...string) *sql.Conn {
		conn, err := s.app.Conn(t.Context())
		cluster.Must(t, err)
		t.Cleanup(func() { _ = conn.Close() })
		for _, statement := range statements {
			_, err := conn.ExecContext(t.Context(), statement)
			cluster.Must(t, err)
		}
		return conn
	}
	leaked, begun := session("SET @v = 1", "SELECT @v"), session("BEGIN")
	busy := session("SET @v = 1")
	go func() { _, _ = busy.ExecContext(t.Context(), "DO SLEEP(60)") }()
	holders := []*sql.Conn{
		session("SELECT GET_LOCK('job', 0)"), session("CREATE TEMPORARY TABLE scratch (id INT)"),
		session("CREATE TABLE locked (id INT PRIMARY KEY)", "LOCK TABLES locked READ"),
	}
	const idleFor = 3 * time.Second
	time.Sleep(idleFor + time.Second)
	fresh := session("SET @v = 1", "SELECT @v")
	all, err := s.client.Sessions(t.Context())
	cluster.Must(t, err)
	ids := make([]uint64, len(all))
	for i := range all {
		ids[i] = all[i].ID
	}
	ended, err := s.client.EndUnused(t.Context(), ids, idleFor)
	cluster.Must(t, errors.Join(err, begun.PingContext(t.Context()), fresh.PingContext(t.Context())))
	time.Sleep(2 * time.Second) // ProxySQL's threads end it at their next round
	for _, conn := range holders {
		cluster.Must(t, conn.PingContext(t.Context()))
	}
	if len(ended) != 1 || leaked.PingContext(t.Context()) == nil {
		t.Errorf("ended %v, want only the leaked session", ended)
	}
}
