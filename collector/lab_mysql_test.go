package collector

import (
	"errors"
	"fmt"
	"net"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/inspect"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/topsql"
)

// mysqlPair is a MySQL server and its replica.
type mysqlPair struct {
	source, replica *cluster.Node
	options         Options
}

// TestMySQLServers runs a real MySQL source and replica through typical incidents.
func TestMySQLServers(t *testing.T) {
	tier.Nightly(t, tier.OnMySQL57, tier.OnMySQL80, tier.OnMySQL84)
	t.Parallel()
	servers := cluster.StartMySQL(t, 2)
	p := &mysqlPair{source: servers[0], replica: servers[1]}
	p.options = Options{Seeds: []string{p.source.Address, p.replica.Address}, Driver: credentials("mon")}
	for _, part := range []struct {
		name string
		run  func(*testing.T, *mysqlPair)
	}{
		{"every statement answers with its columns", mysqlAnswers},
		{"and so do those for PXC", mysqlAnswersAsPXC},
		{"a server of its own", mysqlAlone},
		{"a replica, found from its own address", mysqlFollows},
		{"its threads are no clients, whoever started them", mysqlLinkThreads},
		{"who holds up whom", mysqlLocks},
		{"and that without a list of all row locks", mysqlSparesLocks},
		{"a statement's plan and what statements cost", mysqlStatements},
		{"a broken link is named with its cause", mysqlBreaks},
		{"a replica that falls behind, and catches up", mysqlLags},
		{"purged logs", mysqlPurges},
		{"members of Group Replication", mysqlGroup},
	} {
		if !t.Run(part.name, func(t *testing.T) { part.run(t, p) }) {
			t.Fatal("the servers may not be healthy any more")
		}
	}
}

func mysqlAnswers(t *testing.T, p *mysqlPair) {
	runAllStatements(t, p.source.Address, model.FlavourPlain)
}

// onlyOnPXC matches the tables of Galera, and the tables and columns that Percona adds.
var onlyOnPXC = regexp.MustCompile(`mysql\.wsrep_|pxc_cluster_view|'(TIME_MS|(TABLE|USER)_STATISTICS)'`)

// mysqlAnswersAsPXC sends what PXC of the same release gets, with and without performance_schema.
func mysqlAnswersAsPXC(t *testing.T, p *mysqlPair) {
	ctx := timeoutContext(t, time.Minute)
	cfg, _ := credentials("lab")(p.source.Address)
	s, err := db.Open(ctx, cfg)
	must(t, err)
	defer s.Close()
	s.Server.Flavour = model.FlavourPXC
	var all []string
	for _, perfSchema := range []model.Flag{model.On, model.Off} {
		s.Server.PerfSchema = perfSchema
		all = append(all, inspect.InspectorQueries(&s.Server, 1)...)
		for _, st := range db.Statements() {
			if form, ok := st.Form(&s.Server); ok {
				all = append(all, form.Bounded(50))
			}
		}
	}
	slices.Sort(all)
	all = slices.Compact(all)
	t.Logf("%d statements", len(all))
	for _, sql := range all {
		switch err := s.Each(ctx, sql, 0, func(db.Row) {}); {
		case err == nil:
		case onlyOnPXC.MatchString(err.Error()), errors.Is(err, db.ErrNoForm): // or withheld for a defect of PXC
			t.Log(err)
		default:
			t.Errorf("%v\n%s", err, sql)
		}
	}
}

// healthy reports whether the verdict is OK and there are no warnings.
func healthy(s *model.Snapshot) bool {
	return s.Headline.Level == model.LevelOK && !slices.ContainsFunc(s.Findings, func(f model.Finding) bool { return f.Level > model.LevelNotice })
}

func mysqlAlone(t *testing.T, p *mysqlPair) {
	w := watch(t, Options{Seeds: []string{p.source.Address}, Driver: credentials("mon")})
	w.within(4, "a server of its own", func(s *model.Snapshot) bool {
		return healthy(s) && strings.Contains(s.Headline.Text, "runs alone: MySQL ")
	})
}

func mysqlFollows(t *testing.T, p *mysqlPair) {
	ctx := timeoutContext(t, time.Minute)
	must(t, p.replica.FollowMySQL(ctx, p.source))
	must(t, p.source.Exec(ctx, "CREATE DATABASE shop", "CREATE TABLE shop.t (id INT PRIMARY KEY, v INT)", "INSERT INTO shop.t VALUES (1, 1), (2, 1), (3, 1)"))
	p.replica.AwaitCount(ctx, t, "SELECT COUNT(*) FROM shop.t", 3)
	w := watch(t, Options{Seeds: []string{p.replica.Address}, Driver: credentials("mon")})
	w.within(8, "the source, found from its replica", func(s *model.Snapshot) bool {
		return healthy(s) && len(s.Nodes) == 2 && strings.Contains(s.Headline.Text, "feeds 1 replica, no lag")
	})
}

func mysqlLinkThreads(t *testing.T, p *mysqlPair) {
	ctx := timeoutContext(t, time.Minute)
	cfg, _ := credentials("lab")(p.replica.Address)
	s, err := db.Open(ctx, cfg)
	must(t, err)
	defer s.Close()
	for _, sql := range []string{"STOP REPLICA", "START REPLICA", "DO SLEEP(1)"} {
		must(t, s.Exec(ctx, p.replica.Dialect(sql)))
	}
	var sample model.Sample
	must(t, s.Ask(ctx, db.Processes, &sample, 50))
	if slices.ContainsFunc(sample.Processes.Rows, func(p model.Process) bool { return p.User == "lab" }) {
		t.Errorf("%+v", sample.Processes.Rows)
	}
}

func mysqlLocks(t *testing.T, p *mysqlPair) {
	ctx := timeoutContext(t, time.Minute)
	w := watch(t, p.options)
	holder := connectTo(ctx, t, p.source, "USE shop", "BEGIN", "UPDATE t SET v = 2 WHERE id = 1")
	row := connectTo(ctx, t, p.source, "USE shop").runs(ctx, "UPDATE t SET v = 3 WHERE id = 1")
	w.expectLockTree(fmt.Sprintf("%d[%d(row shop.t (PRIMARY))]", holder.id, row.id))
	must(t, p.source.Exec(ctx, fmt.Sprint("KILL ", row.id)))
	change := connectTo(ctx, t, p.source, "USE shop").runs(ctx, "ALTER TABLE t ADD w INT")
	w.expectLockTree(fmt.Sprintf("%d[%d(metadata shop.t)]", holder.id, change.id))
	reader := connectTo(ctx, t, p.source, "USE shop").runs(ctx, "SELECT * FROM t")
	w.expectLockTree(fmt.Sprintf("%d[%d(metadata shop.t)[%d(metadata shop.t)]]", holder.id, change.id, reader.id))
	for _, c := range []*lockClient{change, reader, holder} {
		must(t, p.source.Exec(ctx, fmt.Sprint("KILL ", c.id)))
	}
	w.nobodyWaits()
	for _, c := range []*lockClient{row, change, reader, holder} {
		c.end()
	}
}

// mysqlSparesLocks has the server log who reads data_locks. While it fills that table, nobody gets a row lock.
func mysqlSparesLocks(t *testing.T, p *mysqlPair) {
	ctx := timeoutContext(t, time.Minute)
	must(t, p.source.Exec(ctx, "SET GLOBAL log_output = 'TABLE'", "SET GLOBAL general_log = ON"))
	holder := connectTo(ctx, t, p.source, "USE shop", "BEGIN", "UPDATE t SET v = 2")
	waiter := connectTo(ctx, t, p.source, "USE shop").runs(ctx, "UPDATE t SET v = 3 WHERE id = 1")
	w := watch(t, p.options)
	w.expectLockTree(fmt.Sprintf("%d[%d(row shop.t (PRIMARY))]", holder.id, waiter.id))
	must(t, p.source.Exec(ctx, "SET GLOBAL general_log = OFF"))
	var all, lists int
	const count = "SELECT COUNT(*), SUM(argument LIKE '%.data_locks%') FROM mysql.general_log"
	must(t, p.source.DB().QueryRowContext(ctx, count).Scan(&all, &lists))
	if lists != 0 {
		t.Errorf("%d of %d statements read data_locks, want none", lists, all)
	}
	for _, c := range []*lockClient{waiter, holder} {
		must(t, p.source.Exec(ctx, fmt.Sprint("KILL ", c.id)))
		c.end()
	}
	w.nobodyWaits()
}

func mysqlStatements(t *testing.T, p *mysqlPair) {
	ctx := timeoutContext(t, time.Minute)
	b := &inspectFixture{t, p.source, inspect.NewInspector(credentials("lab"))}
	thread := b.runs(ctx, "SELECT SLEEP(100), v FROM t WHERE id = 2")
	if got := b.explain(ctx, thread, false); len(got.Rows) != 1 || !slices.Contains(got.Rows[0], "PRIMARY") {
		t.Errorf("the plan is %+v", got)
	}
	if got := b.inspect(ctx, thread); !strings.Contains(got.Text.Text, "SLEEP(100)") {
		t.Errorf("inspected: %+v", got)
	}
	b.look = inspect.NewInspector(credentials("mon"))
	if got := b.explain(ctx, thread, false); !got.Live && !strings.Contains(got.Refused, "ALL PRIVILEGES") {
		t.Errorf("the missing privilege is not named: %+v", got)
	}

	for range 20 {
		must(t, p.source.Exec(ctx, "SELECT COUNT(*) FROM shop.t a JOIN shop.t b WHERE a.v < b.id"))
	}
	w := watch(t, p.options)
	w.Demand(model.SubjectDigests)
	top := topsql.New()
	w.within(10, "the statement among the top queries", func(s *model.Snapshot) bool {
		top.Add(s)
		return slices.ContainsFunc(top.Rows(true), func(r topsql.Row) bool {
			return strings.Contains(r.Text, "count(*) from shop.t") && r.All.Calls.V >= 20
		})
	})
	for _, r := range top.Rows(true) { // no client but ours has read anything on the replica, except for shop
		onReplica := func(n topsql.Numbers) bool { return n.Node == p.replica.Address }
		reads := slices.Contains([]string{"select", "show", "set"}, strings.Split(r.Text, " ")[0])
		if slices.ContainsFunc(r.Nodes, onReplica) && reads && !strings.Contains(r.Text, "shop") {
			t.Errorf("ours is listed: %s", r.Text)
		}
	}
}

func mysqlBreaks(t *testing.T, p *mysqlPair) {
	ctx := timeoutContext(t, 3*time.Minute)
	alone := "SET sql_log_bin = 0"
	w := watch(t, p.options)
	w.within(8, "a healthy pair", healthy)
	on := func(n *cluster.Node, statements ...string) func() {
		return func() { t.Helper(); must(t, n.Exec(ctx, statements...)) }
	}
	password := func(to string) func() {
		return on(p.replica, "STOP REPLICA", "CHANGE REPLICATION SOURCE TO SOURCE_PASSWORD='"+to+"'", "START REPLICA")
	}
	for _, b := range []struct {
		name, cause string
		level       model.Level
		do, mend    func()
	}{
		{
			"a duplicate key", "stopped replicating from " + p.source.Address + ": it already has a row with that key", model.LevelCritical,
			func() {
				on(p.replica, alone, "INSERT INTO shop.t VALUES (10, 1)", "SET sql_log_bin = 1")()
				on(p.source, "INSERT INTO shop.t VALUES (10, 2)")()
			},
			on(p.replica, alone, "DELETE FROM shop.t WHERE id = 10", "SET sql_log_bin = 1", "START REPLICA"),
		},
		{
			"a missing row", "it lacks a row that was changed", model.LevelCritical,
			func() {
				on(p.replica, alone, "DELETE FROM shop.t WHERE id = 10", "SET sql_log_bin = 1")()
				on(p.source, "UPDATE shop.t SET v = 3 WHERE id = 10")()
			},
			on(p.replica, alone, "INSERT INTO shop.t VALUES (10, 2)", "SET sql_log_bin = 1", "START REPLICA"),
		},
		{"a stopped applier", "applies nothing", model.LevelWarning, on(p.replica, "STOP REPLICA SQL_THREAD"), on(p.replica, "START REPLICA")},
		{"a stopped receiver", "no longer receives", model.LevelWarning, on(p.replica, "STOP REPLICA IO_THREAD"), on(p.replica, "START REPLICA")},
		{"a wrong password", "the source rejects its account", model.LevelCritical, password("no"), password("lab")},
		{
			"a dead source", "does not answer", model.LevelCritical,
			p.source.Crash, func() {
				must(t, p.source.Launch(ctx))
				w.within(60, "that the replica has given up", func(s *model.Snapshot) bool {
					return strings.Contains(s.Headline.Text, p.replica.Address+" has given up connecting to "+p.source.Address)
				})
				must(t, p.replica.Exec(ctx, "START REPLICA"))
			},
		},
	} {
		b.do()
		says := func(s *model.Snapshot) bool {
			return s.Headline.Level == b.level && strings.Contains(s.Headline.Text, b.cause)
		}
		w.within(5, b.name, says)
		watch(t, p.options).within(4, b.name+", to who comes late", says)
		b.mend()
		w.within(30, "the link is well again after "+b.name, healthy)
	}
}

func mysqlLags(t *testing.T, p *mysqlPair) {
	ctx := timeoutContext(t, time.Minute)
	w := watch(t, p.options)
	// A lock on the replica is the most common cause of lag.
	lock := connectTo(ctx, t, p.replica, "LOCK TABLES shop.t READ")
	must(t, p.source.Exec(ctx, "INSERT INTO shop.t VALUES (30, 1)"))
	w.within(12, "the lag", func(s *model.Snapshot) bool {
		for _, n := range s.Nodes {
			if links := n.Links(); len(links) == 1 && links[0].Lag().V >= 4 {
				return true
			}
		}
		return false
	})
	lock.end()
	w.within(8, "no lag any more", func(s *model.Snapshot) bool {
		return healthy(s) && strings.Contains(s.Headline.Text, "feeds 1 replica, no lag")
	})
}

func mysqlPurges(t *testing.T, p *mysqlPair) {
	ctx := timeoutContext(t, time.Minute)
	must(t, p.replica.Exec(ctx, "INSERT INTO shop.t VALUES (100, 1)"))
	errant := func(s *model.Snapshot) bool { return finding(s, "errant-writes") != nil }
	watch(t, p.options).within(8, "a write of its own", errant)
	must(t, p.replica.Exec(ctx, "STOP REPLICA"))
	must(t, p.source.Exec(ctx, "INSERT INTO shop.t VALUES (40, 1)", "FLUSH BINARY LOGS"))
	var newest string
	var ignored any
	status := p.source.DB().QueryRowContext(ctx, p.source.Dialect("SHOW BINARY LOG STATUS"))
	must(t, status.Scan(&newest, &ignored, &ignored, &ignored, &ignored))
	// The thread that fed the replica may still hold the old log open, which is only a warning.
	for kept := true; kept; time.Sleep(100 * time.Millisecond) {
		must(t, p.source.Exec(ctx, "PURGE BINARY LOGS TO '"+newest+"'"))
		must(t, p.source.DB().QueryRowContext(ctx, "SELECT @@GLOBAL.gtid_purged <> @@GLOBAL.gtid_executed").Scan(&kept))
	}
	watch(t, p.options).within(6, "purged logs that a stopped replica needs", func(s *model.Snapshot) bool { return finding(s, "logs-purged") != nil })
	must(t, p.replica.Exec(ctx, "START REPLICA"))
	watch(t, p.options).within(6, "purged logs", func(s *model.Snapshot) bool {
		return strings.Contains(s.Headline.Text, "the source has purged the binary logs it needs")
	})
}

// mysqlGroup switches the pair to Group Replication.
func mysqlGroup(t *testing.T, p *mysqlPair) {
	if p.source.MySQLSeries() == "5.7" {
		t.Skip(tier.Moot + "Group Replication is read from MySQL 8.0 on")
	}
	ctx := timeoutContext(t, 2*time.Minute)
	var seats []string
	for range 2 { // a member listens on an address that the machine really has
		l, err := net.Listen("tcp4", "127.0.0.1:0")
		must(t, err)
		seats = append(seats, l.Addr().String())
		must(t, l.Close())
	}
	must(t, p.replica.Exec(ctx, "STOP REPLICA", "RESET REPLICA ALL"))
	for i, n := range []*cluster.Node{p.source, p.replica} {
		must(t, n.Exec(ctx, "DROP DATABASE shop", "RESET BINARY LOGS AND GTIDS", "INSTALL PLUGIN group_replication SONAME 'group_replication.so'",
			"SET GLOBAL group_replication_group_name = 'aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa'", "SET GLOBAL group_replication_local_address = '"+seats[i]+"'",
			"SET GLOBAL group_replication_group_seeds = '"+strings.Join(seats, ",")+"'", "SET GLOBAL group_replication_recovery_get_public_key = ON",
			"CHANGE REPLICATION SOURCE TO SOURCE_USER='lab', SOURCE_PASSWORD='lab' FOR CHANNEL 'group_replication_recovery'"))
	}
	says := func(text string) func(*model.Snapshot) bool {
		return func(s *model.Snapshot) bool { return strings.Contains(s.Headline.Text, text) }
	}
	watch(t, Options{Seeds: []string{p.source.Address}, Driver: credentials("mon")}).within(4, "a member that is in no group", says("Group Replication is OFFLINE"))
	must(t, p.source.Exec(ctx, "SET GLOBAL group_replication_bootstrap_group = ON", "START GROUP_REPLICATION", "SET GLOBAL group_replication_bootstrap_group = OFF"))
	must(t, p.replica.Exec(ctx, "START GROUP_REPLICATION"))
	w := watch(t, p.options)
	w.within(20, "two members", func(s *model.Snapshot) bool {
		placed := func(n *model.Node) bool { return n.GroupMembership() != nil } // each server is asked for its own
		return healthy(s) && says("MySQL Group Replication: 2 of 2 members ONLINE")(s) && placed(s.Nodes[0]) && placed(s.Nodes[1])
	})
	for i, role := range []string{"PRIMARY", "SECONDARY"} {
		if place := w.last.Nodes[i].GroupMembership(); place == nil || place.Role != role {
			t.Errorf("%s is %+v, not %s", w.last.Nodes[i].Name, place, role)
		}
	}
	must(t, p.replica.Exec(ctx, "STOP GROUP_REPLICATION"))
	w.within(6, "one member", says("MySQL Group Replication: 1 of 1 member ONLINE"))
}

// runAllStatements runs every statement that the server supports.
func runAllStatements(t *testing.T, address string, flavour model.Flavour) {
	t.Helper()
	ctx := timeoutContext(t, 20*time.Second)
	cfg, _ := credentials("lab")(address)
	s, err := db.Open(ctx, cfg)
	must(t, err)
	defer s.Close()
	must(t, s.Exec(ctx, db.SessionSettings)) // Open would hide a refusal
	for _, st := range db.Statements() {
		sample := model.Sample{Server: s.Server}
		for _, whole := range []*db.Statement{db.Locks, db.Settings, db.Replication, db.Registry, db.BinaryLogs, db.Tallies} {
			whole.Start(&sample) // what its parts add to
		}
		db.Deadlocks.Start(&sample)
		db.OSThreads.Start(&sample)
		form, ok := st.Form(&s.Server)
		if !ok {
			if unaided := slices.ContainsFunc(st.Forms, func(f db.Form) bool {
				return !f.PerfS && f.Since <= s.Server.Release && (f.Until == 0 || s.Server.Release < f.Until) && (f.Flavours == nil || slices.Contains(f.Flavours, flavour))
			}); unaided {
				t.Errorf("%s: no form for %s", st.Name, s.Server.Version)
			}
			continue
		}
		if err := s.Ask(ctx, st, &sample, 50); err != nil {
			t.Errorf("%s: %v\n%s", st.Name, err, form.SQL)
		}
	}
	for sql := range s.Refused {
		t.Errorf("not understood: %s", sql)
	}
}
