package balancer_test

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/balancer"
	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/daemon"
	"github.com/galeratop/galeratop/internal/testkit/lab/proxysql"
	"github.com/galeratop/galeratop/internal/testkit/lab/standin"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
)

const search, asText, errTimeout = "SELECT v FROM t WHERE v = ?", "SELECT v FROM t WHERE v = 2", 9001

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

func (s *ruleSite) ruleFor(text string) balancer.Rule {
	cluster.Must(s.t, s.send(text, 1))
	digests, err := s.client.Digests(s.t.Context(), "shop")
	at := slices.IndexFunc(digests, func(d balancer.Digest) bool { return d.Text == text })
	if at < 0 {
		s.t.Fatalf("%q has no digest among %v: %v", text, digests, err)
	}
	own := model.QueryRule{
		By: "o'dba@ops1", User: "shop", Until: time.Now().Truncate(time.Second), Diverts: true, Text: text,
	}
	return balancer.Rule{QueryRule: own, Digests: []string{digests[at].ID}}
}

// session returns a connection that has run some statements.
func (s *ruleSite) session(statements ...string) *sql.Conn {
	conn, err := s.app.Conn(s.t.Context())
	cluster.Must(s.t, err)
	s.t.Cleanup(func() { _ = conn.Close() })
	for _, statement := range statements {
		_, err := conn.ExecContext(s.t.Context(), statement)
		cluster.Must(s.t, err)
	}
	return conn
}

// state has all that a rule may change, in memory and at runtime.
func (s *ruleSite) state() string {
	var all strings.Builder
	for _, from := range []string{
		"mysql_query_rules ORDER BY rule_id", "mysql_query_rules_fast_routing",
		"global_variables WHERE variable_name LIKE 'mysql-%' ORDER BY variable_name",
	} {
		fmt.Fprintln(&all, s.Rows(from), s.Rows("runtime_"+from))
	}
	return fmt.Sprint(all.String(), s.Rows("sqlite_master WHERE name LIKE 'galeratop_pending%'"))
}

func (s *ruleSite) wait() string {
	return s.Rows("runtime_global_variables WHERE variable_name = 'mysql-connect_timeout_server_max'")[0]["variable_value"]
}

func TestQueryRulesOnARealProxySQL(t *testing.T) {
	tier.OnRequest(t, tier.WithProxySQL)
	daemon.Program(t, proxysql.Variable)
	n := cluster.Start(t, 1).Node(1)
	cluster.Must(t, n.Exec(t.Context(), "CREATE DATABASE shop", "CREATE TABLE shop.t (id SERIAL, v INT)"))
	for name, run := range map[string]func(*testing.T, *cluster.Node){
		"an earlier release's rollback is removed": removesRollback,
		"a diversion lets transactions through":    diverts,
		"the last diversion restores the wait":     restoresWait,
		"fast routing goes on":                     keepsFastRouting,
		"pending edits stay pending":               leavesEdits,
		"a removal can be cut at any statement":    survivesCuts,
		"transactions that can move get no rule":   needsPersistence,
		"a drain loads no edit of the hostgroups":  drainsBesideEdits,
		"without digests it would match all":       needsDigests,
		"the peers of a cluster take it over":      reachesPeers,
		"only sessions that are unused are closed": endsUnused,
	} {
		t.Run(name, func(t *testing.T) { run(t, n) })
	}
}

func removesRollback(t *testing.T, n *cluster.Node) {
	s := startRuleSite(t, n)
	rule, before := s.ruleFor(search), s.state()
	comment := "galeratop rule by o''dba@ops1 until " + rule.Until.UTC().Format(time.RFC3339) + ": " + search
	s.Admin(t, "INSERT INTO mysql_query_rules (rule_id, active, username, comment, digest, match_pattern, "+
		"replace_pattern, apply) VALUES (-1002, 1, 'shop', '"+comment+"', '"+rule.Digests[0]+"', '^[^?]+$', "+
		"'BEGIN NOT ATOMIC ROLLBACK; KILL CONNECTION CONNECTION_ID(); END', 1)", "LOAD MYSQL QUERY RULES TO RUNTIME")
	found := mustRead(t, clientOf(t, s.Settings())).Found.Rules
	if len(found) != 1 || !found[0].Same(rule.QueryRule) || found[0].Text != search {
		t.Errorf("a colleague finds %v, want %v with its statement", found, rule.QueryRule)
	}
	if saved := s.Rows("disk.mysql_query_rules"); len(saved) != 3 {
		t.Errorf("the disk has %d rules, want the site's 3", len(saved))
	}
	s.Admin(t, balancer.Removal(rule.QueryRule)...)
	if hits, err := s.client.Hits(t.Context(), rule.QueryRule); hits.Known || s.state() != before {
		t.Errorf("want the rule gone: %v, %v", hits, err)
	}
}

func diverts(t *testing.T, n *cluster.Node) {
	const errLocked, unparsed = 9006, "SET @tenant = (SELECT 7)"
	s := startRuleSite(t, n)
	rule := s.ruleFor(search)
	prepared, err := s.app.PrepareContext(t.Context(), search)
	cluster.Must(t, err)
	defer func() { _ = prepared.Close() }()
	cluster.Must(t, s.client.AddRule(t.Context(), rule))
	_, ofPrepared := prepared.ExecContext(t.Context(), 2)
	for _, err := range []error{ofPrepared, s.send(asText), s.send(search, 2)} {
		if !db.IsServerError(err, errTimeout) || s.wait() != "500" {
			t.Errorf("want a timeout after 500 ms, got %v after %s", err, s.wait())
		}
	}
	if _, err := s.session(unparsed).ExecContext(t.Context(), asText); !db.IsServerError(err, errLocked) {
		t.Errorf("a session that is locked to its hostgroup gets %v, want error %d", err, errLocked)
	}
	const write = "INSERT INTO t (v) VALUES (1)"
	for _, begin := range [][]string{
		{"BEGIN"}, {unparsed, "BEGIN", write}, {"SET autocommit = 0", write},
	} {
		open := s.session(begin...)
		_, errText := open.ExecContext(t.Context(), asText)
		_, errPrepared := open.ExecContext(t.Context(), search, 2)
		if err := errors.Join(errText, errPrepared); err != nil {
			t.Errorf("after %q, want the transaction left alone, got %v", begin, err)
		}
	}
}

func restoresWait(t *testing.T, n *cluster.Node) {
	s := startRuleSite(t, n)
	s.Admin(t, "SET mysql-connect_timeout_server_max = 7000", "LOAD MYSQL VARIABLES TO RUNTIME")
	rule, other, before := s.ruleFor(search), s.ruleFor("SELECT id FROM t WHERE v = ?"), s.state()
	other.By = "colleague@ops2"
	late := balancer.Proxies([]balancer.Client{clientOf(t, s.Settings())})[0]
	cluster.Must(t, s.client.AddRule(t.Context(), rule))
	facts, err := late.CheckRules(t.Context())
	other.Wait = facts.Wait
	cluster.Must(t, errors.Join(err, late.AddRule(t.Context(), other), late.RemoveRule(t.Context(), rule.QueryRule)))
	if s.wait() != "500" {
		t.Errorf("the wait is %s while a diversion is left, want 500", s.wait())
	}
	s.Admin(t, balancer.Removal(mustRead(t, s.client).Found.Rules[0])...)
	if s.state() != before {
		t.Errorf("want all as it was; the wait is %s", s.wait())
	}
}

func keepsFastRouting(t *testing.T, n *cluster.Node) {
	s := startRuleSite(t, n)
	rule := s.ruleFor(search)
	s.Admin(t, "DELETE FROM mysql_query_rules", "LOAD MYSQL QUERY RULES TO RUNTIME",
		"INSERT INTO mysql_query_rules_fast_routing VALUES ('shop', 'shop', 0, 20, '')", "LOAD MYSQL QUERY RULES TO RUNTIME")
	cluster.Must(t, errors.Join(s.client.AddRule(t.Context(), rule), s.send("DO 7")))
	routed := s.Rows("stats_mysql_query_digest WHERE digest_text = 'DO ?' AND hostgroup = 20")
	if err := s.send(asText); err == nil || len(routed) != 1 {
		t.Errorf("want the statement held back, and another one routed fast; got %v and %v", err, routed)
	}
}

var pendingEdits = []string{
	"UPDATE mysql_query_rules SET active = 1 WHERE rule_id = 3",
	"DELETE FROM mysql_query_rules WHERE rule_id = 2",
	"UPDATE mysql_query_rules SET destination_hostgroup = 10 WHERE rule_id = 1",
	"INSERT INTO mysql_query_rules_fast_routing VALUES ('shop', 'shop', 0, 20, '')",
	"SET mysql-max_connections = 77",
}

func drainsBesideEdits(t *testing.T, n *cluster.Node) {
	s := startRuleSite(t, n)
	s.Admin(t, "INSERT INTO mysql_replication_hostgroups (writer_hostgroup, reader_hostgroup) VALUES (30, 31)")
	for _, step := range []balancer.Change{balancer.Drain, balancer.Return} {
		change(t, s.client, step, n.Address)
		pending, loaded := s.Rows("mysql_replication_hostgroups"), s.Rows("runtime_mysql_replication_hostgroups")
		if len(pending) != 1 || len(loaded) != 0 {
			t.Errorf("%d rows are in memory and %d are loaded, want the edit still pending", len(pending), len(loaded))
		}
	}
}

// cutting is a connection that is lost at a write.
type cutting struct {
	net.Conn
	writesLeft *int
}

func (c cutting) Write(data []byte) (int, error) {
	if *c.writesLeft--; *c.writesLeft < 0 {
		return 0, errors.Join(io.ErrClosedPipe, c.Close())
	}
	return c.Conn.Write(data)
}

func survivesCuts(t *testing.T, n *cluster.Node) {
	s := startRuleSite(t, n)
	rule := s.ruleFor(search)
	saved := []string{"LOAD MYSQL QUERY RULES FROM DISK", "SET mysql-max_connections = 10000"}
	s.Admin(t, saved[1], "LOAD MYSQL VARIABLES TO RUNTIME")
	s.Admin(t, pendingEdits...)
	want := s.state()
	for writes, err := 0, io.EOF; err != nil; writes++ {
		s.Admin(t, saved...)
		cluster.Must(t, s.client.AddRule(t.Context(), rule))
		s.Admin(t, pendingEdits...)
		settings, left := s.Settings(), writes
		settings.Dial = func(ctx context.Context, network, address string) (net.Conn, error) {
			conn, err := new(net.Dialer).DialContext(ctx, network, address)
			return cutting{conn, &left}, err
		}
		err = balancer.Proxies([]balancer.Client{clientOf(t, settings)})[0].RemoveRule(t.Context(), rule.QueryRule)
		s.Admin(t, "DROP TABLE IF EXISTS galeratop_is_loading") // or the next would wait for it
		colleague := balancer.Proxies([]balancer.Client{clientOf(t, s.Settings())})[0]
		if found := mustRead(t, colleague).Found; len(found.Rules) > 0 || found.EditsAside {
			cluster.Must(t, colleague.RemoveRule(t.Context(), cmp.Or(found.Rules...)))
		}
		colleague.Close()
		if got := s.state(); got != want {
			t.Fatalf("after a cut at write %d, and what a colleague is offered:\n%s\nwant\n%s", writes, got, want)
		}
	}
}

func needsPersistence(t *testing.T, n *cluster.Node) {
	s := startRuleSite(t, n)
	s.Admin(t, "UPDATE mysql_users SET transaction_persistent = 0", "LOAD MYSQL USERS TO RUNTIME")
	if err := s.client.AddRule(t.Context(), s.ruleFor(search)); err == nil {
		t.Error("want a refusal")
	}
}

func leavesEdits(t *testing.T, n *cluster.Node) {
	for _, edit := range pendingEdits {
		s, twin := startRuleSite(t, n), startRuleSite(t, n)
		rule, other := s.ruleFor(search), s.ruleFor("SELECT id FROM t WHERE v = ?")
		other.By = "colleague@ops2"
		cluster.Must(t, s.client.AddRule(t.Context(), rule))
		s.Admin(t, edit)
		twin.Admin(t, edit)
		err := s.client.AddRule(t.Context(), other)
		if errors.Is(err, balancer.ErrPendingEdits) != strings.Contains(edit, "mysql_query_rules") {
			t.Errorf("%s: want a refusal only beside edits of the rules, got %v", edit, err)
		}
		cluster.Must(t, s.client.RemoveRule(t.Context(), rule.QueryRule))
		cluster.Must(t, errors.Join(s.client.RemoveRule(t.Context(), other.QueryRule), s.send(search, 2)))
		if got := strings.ReplaceAll(s.state(), s.Clients, twin.Clients); got != twin.state() {
			t.Errorf("%s: got\n%s\nwant\n%s", edit, got, twin.state())
		}
	}
}

func needsDigests(t *testing.T, n *cluster.Node) {
	s := startRuleSite(t, n)
	rule := s.ruleFor(search)
	s.Admin(t, "SET mysql-query_digests = 'false'", "LOAD MYSQL VARIABLES TO RUNTIME")
	if err := s.client.AddRule(t.Context(), rule); err == nil {
		t.Error("want a refusal")
	}
	cluster.Must(t, s.send("SELECT 1"))
}

func reachesPeers(t *testing.T, n *cluster.Node) {
	s, peer := startRuleSite(t, n), startRuleSite(t, n)
	proxysql.Join(s.ProxySQL, peer.ProxySQL)
	rule := s.ruleFor(search)
	awaitSaved := func(want int) {
		t.Helper()
		testkit.AwaitValue(t, "our rules that the peer has saved", want, func() int {
			return len(peer.Rows("disk.mysql_query_rules WHERE rule_id < 0"))
		})
	}
	const nextEpoch = 2 * time.Second // peers compare the second in which they have loaded something
	time.Sleep(nextEpoch)
	cluster.Must(t, s.client.AddRule(t.Context(), rule))
	awaitSaved(2)
	cluster.Must(t, peer.client.AddRule(t.Context(), rule))
	time.Sleep(nextEpoch)
	cluster.Must(t, s.client.RemoveRule(t.Context(), rule.QueryRule))
	awaitSaved(0)
	testkit.AwaitValue(t, "the wait of the peer", "10000", peer.wait)
}

func endsUnused(t *testing.T, n *cluster.Node) {
	s := startRuleSite(t, n)
	session := s.session
	leaked, hasRead := session("SET @v = 1", "SELECT @v"), session("BEGIN", "SELECT id FROM t")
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
	cluster.Must(t, errors.Join(err, fresh.PingContext(t.Context())))
	time.Sleep(2 * time.Second) // ProxySQL's threads end it at their next round
	for _, conn := range holders {
		cluster.Must(t, conn.PingContext(t.Context()))
	}
	if len(ended) != 2 || leaked.PingContext(t.Context()) == nil || hasRead.PingContext(t.Context()) == nil {
		t.Errorf("ended %v, want only the two leaked sessions", ended)
	}
}
