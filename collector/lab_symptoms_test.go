package collector

import (
	"context"
	"database/sql"
	"net"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
)

// application is clients of one node that stay until the test ends.
type application struct {
	*testing.T
	ctx     context.Context
	node    *cluster.Node
	clients sync.WaitGroup
}

// login opens a session, and closes it at the end of the test.
func (a *application) login(account string) (*sql.Conn, error) {
	db, err := sql.Open("mysql", account+"@tcp("+a.node.Address+")/app")
	if err != nil {
		return nil, err
	}
	session, err := db.Conn(a.ctx)
	if err != nil {
		_ = db.Close()
		return nil, err
	}
	a.clients.Go(func() {
		<-a.ctx.Done()
		_, _ = session.Close(), db.Close()
	})
	return session, nil
}

// hold runs statements in a session that then stays open.
func (a *application) hold(account string, statements ...string) *sql.Conn {
	session, err := a.login(account)
	must(a.T, err)
	for _, statement := range statements {
		_, err := session.ExecContext(a.ctx, statement)
		must(a.T, err)
	}
	return session
}

// repeat does something five times a second.
func (a *application) repeat(do func()) {
	a.clients.Go(func() {
		for ; a.ctx.Err() == nil; time.Sleep(200 * time.Millisecond) {
			do()
		}
	})
}

// keep sends statements again and again, whatever becomes of them.
func (a *application) keep(session *sql.Conn, statements ...string) {
	a.repeat(func() {
		for _, statement := range statements {
			_, _ = session.ExecContext(a.ctx, statement)
		}
	})
}

// set changes a global variable for the length of the test.
func (a *application) set(name, value, before string) {
	must(a.T, a.node.Exec(a.ctx, "SET GLOBAL "+name+" = "+value))
	a.Cleanup(func() { must(a.T, a.node.Exec(context.Background(), "SET GLOBAL "+name+" = "+before)) })
}

const appUser, rootUser = "app:app", "lab:lab"

// symptomCase is trouble of an application on a cluster that stays Synced.
type symptomCase struct {
	name  string
	node  int // where it is tried in a short run
	rule  string
	fact  string // in the title, for every account
	stage func(*application)
}

var symptomCases = []symptomCase{
	{"an account at its limit", 1, "logins-refused", "pool", func(a *application) {
		for range 10 {
			a.hold("pool:pool")
		}
		a.repeat(func() { _, _ = a.login("pool:pool") })
	}},
	{"a wrong password", 2, "logins-refused", "password", func(a *application) { a.repeat(func() { _, _ = a.login("app:old") }) }},
	{"a table lock", 2, "clients-wait", "app.t", func(a *application) {
		a.hold(appUser, "LOCK TABLES t WRITE")
		for range 3 {
			a.keep(a.hold(appUser), "SELECT * FROM t")
		}
	}},
	{"deadlocks", 3, "deadlocks", "update", func(a *application) {
		for _, ids := range [][2]string{{"1", "2"}, {"2", "1"}} {
			a.keep(a.hold(appUser), "BEGIN", "UPDATE t SET v = v + 1 WHERE id = "+ids[0], "DO SLEEP(0.3)",
				"UPDATE t SET v = v + 1 WHERE id = "+ids[1], "COMMIT")
		}
	}},
	{"duplicate keys", 1, "statements-fail", "", func(a *application) { a.keep(a.hold(appUser), "INSERT INTO t VALUES (1, 1)") }},
	{"XA transactions", 1, "statements-fail", "XA", func(a *application) { a.keep(a.hold(appUser), "XA START 'a'") }},
	{"a missing table", 1, "statements-fail", "", func(a *application) { a.keep(a.hold(appUser), "INSERT INTO gone VALUES (1)") }},
	{"one row for all", 1, "clients-queue", "row locks", func(a *application) {
		for range 30 {
			a.keep(a.hold(appUser), "BEGIN", "UPDATE t SET v = v + 1 WHERE id = 1", "DO SLEEP(0.03)", "COMMIT")
		}
	}},
	{"writes to a read-only node", 3, "read-only", "", func(a *application) {
		a.set("read_only", "ON", "OFF")
		a.keep(a.hold(appUser), "INSERT INTO t (v) VALUES (1)")
	}},
	{"a session without wsrep", 3, "writes-stay", "", func(a *application) {
		a.keep(a.hold(rootUser, "SET wsrep_on = OFF"), "INSERT INTO apart (v) VALUES (1)")
	}},
}

// TestSymptomsOnARealCluster makes an application fail in ways that leave all nodes Synced. db1 has MariaDB's defaults,
// db2 performance_schema, db3 a binary log.
func TestSymptomsOnARealCluster(t *testing.T) {
	tier.Nightly(t, tier.On118)
	t.Parallel()
	c := cluster.Start(t, 3, cluster.WithNodeOption("db2", "performance_schema", "ON"),
		cluster.WithNodeOption("db3", "log_bin", "binlog"))
	must(t, c.Node(1).Exec(timeoutContext(t, time.Minute), "CREATE DATABASE app", "CREATE USER least@'%' IDENTIFIED BY 'least'",
		"GRANT PROCESS, SLAVE MONITOR, BINLOG MONITOR ON *.* TO least@'%'", "GRANT SELECT ON mysql.wsrep_cluster_members TO least@'%'",
		"GRANT SELECT ON mysql.gtid_slave_pos TO least@'%'", "GRANT SELECT ON performance_schema.* TO least@'%'",
		"CREATE USER app@'%' IDENTIFIED BY 'app'", "CREATE USER pool@'%' IDENTIFIED BY 'pool' WITH MAX_USER_CONNECTIONS 10",
		"GRANT ALL ON app.* TO app@'%', pool@'%'", "CREATE TABLE app.t (id INT AUTO_INCREMENT PRIMARY KEY, v INT)",
		"CREATE TABLE app.apart LIKE app.t", "INSERT INTO app.t VALUES (1, 0), (2, 0)"))
	everywhere := rounds(0, 1) == 1
	for _, trouble := range symptomCases {
		for i, n := range c.Nodes() {
			if everywhere || trouble.node == i+1 {
				t.Run(trouble.name+" on "+n.Name, func(t *testing.T) { trouble.run(t, c, n) })
			}
		}
	}
	t.Run("all connections in use", func(t *testing.T) { allConnectionsInUse(t, c) })
	t.Run("a MyISAM table", func(t *testing.T) {
		must(t, c.Node(2).Exec(t.Context(), "CREATE TABLE app.m (id INT AUTO_INCREMENT PRIMARY KEY) ENGINE = MyISAM"))
		myISAM := symptomCase{
			rule: "writes-stay", fact: "app.m",
			stage: func(a *application) { a.keep(a.hold(appUser), "INSERT INTO m VALUES ()") },
		}
		myISAM.run(t, c, c.Node(2))
	})
	t.Run("all nodes leave", func(t *testing.T) { allNodesLeave(t, c) })
}

// consoles starts one for each account.
func consoles(t *testing.T, c *cluster.Cluster) (all []*watcher) {
	t.Helper()
	for _, account := range causeAccounts {
		all = append(all, watch(t, Options{Seeds: c.Addresses(), Driver: credentials(account), Interval: 500 * time.Millisecond}))
	}
	return all
}

func startApplication(t *testing.T, n *cluster.Node) *application {
	t.Helper()
	a := &application{T: t, ctx: t.Context(), node: n}
	t.Cleanup(a.clients.Wait)
	return a
}

// leads returns whether a rule has the first line, as a warning at least, about a node and with a fact.
func leads(rule, node, fact string) func(*model.Snapshot) bool {
	return func(s *model.Snapshot) bool {
		if len(s.Findings) == 0 || s.Headline.Level < model.LevelWarning {
			return false
		}
		f := &s.Findings[0]
		return f.Rule == rule && len(f.Nodes) > 0 && f.Nodes[0] == named(s, node).ID && strings.Contains(f.Title, fact)
	}
}

// checkLate requires that checks that start now, side by side, give the right answer.
func checkLate(t *testing.T, late []*watcher, right func(*model.Snapshot) bool) {
	t.Helper()
	var checks sync.WaitGroup
	for _, w := range late {
		checks.Go(func() {
			if s := w.Settle(t.Context(), w.last); !right(s) {
				t.Errorf("a check that starts late: %s%s", describeNodes(s), findings(s))
			}
		})
	}
	checks.Wait()
}

func (trouble *symptomCase) run(t *testing.T, c *cluster.Cluster, n *cluster.Node) {
	t.Helper()
	warm := consoles(t, c)
	for _, w := range warm {
		w.within(60, "a calm cluster", func(s *model.Snapshot) bool {
			return synced(3)(s) && !s.Pending && s.Headline.Level < model.LevelWarning
		})
	}
	trouble.stage(startApplication(t, n))
	right := leads(trouble.rule, n.Name, trouble.fact)
	for _, w := range warm {
		w.within(60, trouble.rule, right)
	}
	checkLate(t, consoles(t, c), right)
}

// allConnectionsInUse leaves an account with all privileges just the reserved connection, and any other none.
func allConnectionsInUse(t *testing.T, c *cluster.Cluster) {
	t.Helper()
	a := startApplication(t, c.Node(2))
	admin := a.hold(rootUser, "SET GLOBAL max_connections = 40")
	defer func() {
		_, err := admin.ExecContext(a.ctx, "SET GLOBAL max_connections = 151")
		must(t, err)
	}()
	a.repeat(func() { _, _ = a.login(appUser) })
	for range 44 {
		_, _ = a.login(appUser)
	}
	for account, whose := range map[string]string{"lab": "app", "least": ""} {
		w := watch(t, Options{Seeds: c.Addresses(), Driver: credentials(account), Interval: 500 * time.Millisecond})
		checkLate(t, []*watcher{w}, func(s *model.Snapshot) bool {
			return len(s.Findings) > 0 && s.Findings[0].Rule == "turns-away" && strings.Contains(s.Headline.Text, whose)
		})
		w.stop()
	}
}

func allNodesLeave(t *testing.T, c *cluster.Cluster) {
	t.Helper()
	warm := consoles(t, c)
	for _, n := range c.Nodes() {
		_ = n.Exec(timeoutContext(t, time.Minute), "SET GLOBAL wsrep_cluster_address = ''") // it may drop this connection too
	}
	right := func(s *model.Snapshot) bool {
		return leads("nobody-serves", "db1", "")(s) && s.Headline.Level == model.LevelCritical && s.Findings[0].Recover
	}
	for _, w := range warm {
		w.within(60, "no node serves", right)
	}
	checkLate(t, consoles(t, c), right)
}

// TestSymptomsOnAMySQLServer stands in for Percona XtraDB Cluster too: both tell only through performance_schema.
func TestSymptomsOnAMySQLServer(t *testing.T) {
	tier.Nightly(t, tier.OnMySQL57, tier.OnMySQL80, tier.OnMySQL84)
	t.Parallel()
	n := cluster.StartMySQL(t, 1)[0]
	must(t, n.Exec(t.Context(), "CREATE DATABASE app"))
	for rule, stage := range map[string]func(*application){
		"logins-refused":  func(a *application) { a.repeat(func() { _, _ = a.login("lab:old") }) },
		"statements-fail": func(a *application) { a.keep(a.hold(rootUser), "SELECT * FROM missing") },
		"": func(a *application) { // a check of the port
			a.repeat(func() {
				if c, err := net.Dial("tcp", n.Address); err == nil {
					_ = c.Close()
				}
			})
		},
	} {
		t.Run(rule, func(t *testing.T) {
			if rule == "logins-refused" && n.MySQLSeries() == "5.7" {
				t.Skip(tier.Moot + "with skip_name_resolve, MySQL 5.7 counts a refused login as it does a check of the port")
			}
			stage(startApplication(t, n))
			w := watch(t, Options{Seeds: []string{n.Address}, Driver: credentials("mon"), Interval: 500 * time.Millisecond})
			checkLate(t, []*watcher{w}, func(s *model.Snapshot) bool {
				return (rule == "" && s.Headline.Level < model.LevelWarning) || finding(s, rule) != nil
			})
		})
	}
}
