package diagnosis

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
)

// halted stops all commits from second 5 on and returns how long they have been stopped.
func halted(second int, nodes ...*model.Node) time.Duration {
	for _, n := range nodes {
		n.Sample.Status.LocalCommits = model.N(7000 + 30*int64(min(second, 5)))
		n.Sample.Status.LastCommitted = model.N(100_000 + 100*int64(min(second, 5)))
		idleDisk(n)
	}
	return time.Duration(max(second-5, 0)) * time.Second
}

func idleDisk(n *model.Node) {
	n.Sample.Slow.Usage = &model.Usage{Reading: model.Reading{At: n.Sample.At}, PendingFsyncs: model.N(0)}
}

// stuck adds clients waiting to commit, as MariaDB shows them.
func stuck(n *model.Node, clients int, waited time.Duration) {
	for i := range clients {
		state := []string{"Commit", "Waiting for certification"}[i%2]
		modeltest.AddThreads(n, model.Process{ID: uint64(100 + i), User: "app", Host: "web1", DB: "shop", Command: "Query", State: state, Query: "INSERT INTO cart VALUES (1)", Time: waited})
	}
}

// applier adds a system thread. MariaDB shows their command as Sleep.
func applier(n *model.Node, state, query string, since time.Duration) {
	modeltest.AddThreads(n, model.Process{ID: uint64(len(n.Sample.Processes.Rows) + 1), User: model.SystemUser, DB: "shop", Command: "Sleep", State: state, Query: query, Time: since})
}

const alter = "ALTER TABLE orders ADD COLUMN c2 INT, ALGORITHM=COPY"

// alters is a schema change as three nodes of MariaDB 10.11 showed it.
func alters(i int, a, b, c *model.Node) {
	t := halted(i, a, b, c)
	for _, n := range []*model.Node{a, b, c} {
		stuck(n, 3, t)
		applier(n, "Waiting for certification", "", t)
	}
	if t == 0 {
		return
	}
	applier(a, "copy to tmp table", alter, t)
	applier(c, "copy to tmp table", alter, t)
	a.Sample.Processes.Rows[4].Progress = model.R(47.1)
	modeltest.AddThreads(b, model.Process{ID: 18, User: "migrator", Host: "web1", DB: "shop", Command: "Query", State: "copy to tmp table", Query: "/* V42 */ " + alter, Time: t, Progress: model.R(43.2)})
}

// diskFills simulates a full disk on db3, as seen on MariaDB.
func diskFills(i int, a, b, c *model.Node) {
	t := halted(i, a, b, c)
	for _, n := range []*model.Node{a, b, c} {
		stuck(n, 3, t)
		n.Rates.Paused = model.R(min(t.Seconds(), 1))
	}
	if t == 0 {
		return
	}
	applier(a, "wsrep applier committed", "", t)
	applier(b, "wsrep applier committed", "", t)
	applier(c, "Waiting for someone to free space", "", t)
	c.Sample.Status.RecvQueue, c.Sample.Status.FCRequested = model.N(29), model.On
	c.Sample.Slow.Disks = &model.Disks{Rows: []model.Disk{{Path: "/", Total: 1 << 40, Available: 1 << 38, Holds: "data"}, {Path: "/var/log/mysql", Total: 8 << 20, Available: 188 << 10, Holds: "binary logs"}}}
}

// applies is a write-set of 800,000 rows that the second and third node apply.
func applies(i int, a, b, c *model.Node) {
	t := halted(i, a, b, c)
	query := "INSERT INTO archive SELECT * FROM orders"
	if i < 5 {
		modeltest.AddThreads(a, model.Process{ID: 29, User: "report", Host: "web1", Command: "Query", State: "Sending data", Query: query, Time: time.Duration(i+9) * time.Second})
		a.Sample.Slow.Transactions = &model.Transactions{Reading: model.Reading{At: a.Sample.At}, Rows: []model.Transaction{{Thread: 29, Modified: 800_000, Age: 10 * time.Second}}}
		return
	}
	stuck(a, 3, t)
	applier(a, "wsrep applier committed", "", t)
	for _, n := range []*model.Node{b, c} {
		stuck(n, 3, t)
		applier(n, "Write_rows_log_event::write_row()", query, 0)
		n.Sample.Status.RecvQueue, n.Rates.Committed = model.N(30), model.R(0)
		n.Sample.Slow.Transactions = &model.Transactions{Reading: model.Reading{At: n.Sample.At}, Rows: []model.Transaction{{Thread: 4, Modified: 70_000 * int64(i-4)}}}
	}
}

func TestAWriteStopIsTheFirstLineWithItsBestProvedCause(t *testing.T) {
	for _, c := range []struct {
		name, facts string
		do          change
		action      string
		thread      uint64
		nodes       []string
	}{
		{name: "a schema change", facts: "9s ALTER TABLE shop.orders migrator db2 43%", do: alters, nodes: []string{"db1:3306", "db2:3306", "db3:3306"}},
		{name: "a full disk", facts: "9s db3 188", do: diskFills, action: "evict", nodes: []string{"db3:3306"}},
		{name: "a large write-set", facts: "9s 800,000 archive report db1", do: applies, nodes: []string{"db2:3306", "db3:3306"}},
		{
			name: "threads that the account may not see", facts: "9s",
			do: func(i int, a, b, c *model.Node) {
				t := halted(i, a, b, c)
				a.Sample.Processes = model.Processes{OwnOnly: true, Grant: "PROCESS"}
				if t > 0 {
					a.Sample.Status.RecvQueue, a.Sample.Status.OpenTransactions = model.N(5), model.N(3)
				}
			}, nodes: []string{"db1:3306"},
		},
		{name: "nothing that is seen", facts: "9s", do: func(i int, a, b, c *model.Node) { stuck(b, 2, halted(i, a, b, c)) }, nodes: []string{"db2:3306"}},
		{
			name: "a lock that the server lists", facts: "9s 42 db1 ALTER TABLE shop.orders",
			do: func(i int, a, b, c *model.Node) {
				lockedChange(i, a, b, c)
				holdLock(a, "SHARED_READ_ONLY", "shop.orders")
			}, action: "kill-connection", thread: 42, nodes: []string{"db1:3306"},
		},
		{
			name: "a lock whose holder is guessed", facts: "9s 42 db1 ALTER TABLE shop.orders", do: lockedChange,
			action: "kill-connection", thread: 42, nodes: []string{"db1:3306"},
		},
		{
			name: "a full disk beside a schema change that waits for its turn", facts: "9s db3",
			do: func(i int, a, b, c *model.Node) {
				diskFills(i, a, b, c)
				modeltest.AddThreads(b, model.Process{ID: 18, User: "migrator", Host: "web1", DB: "shop", Command: "Query", State: threads.Isolated, Query: alter, Time: 2 * time.Second})
			}, action: "evict", nodes: []string{"db3:3306"},
		},
		{
			name: "a member that hangs", facts: "9s db3",
			do: func(i int, a, b, c *model.Node) {
				stuck(a, 3, halted(i, a, b, c))
				if i > 5 {
					c.Link = model.LinkStale
				}
			}, nodes: []string{"db3:3306"},
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := diagnosed(ownRules(), 15, c.do)
			f := findingOf(s, "no-writes")
			if f == nil || f.Level != model.LevelCritical || !strings.HasPrefix(s.Headline.Text, f.Title) {
				t.Fatalf("%+v: %+v", s.Headline, s.Findings)
			}
			if f.Action != c.action || f.Thread != c.thread || len(f.Nodes) < len(c.nodes) || !slices.Equal(f.Nodes[:len(c.nodes)], c.nodes) {
				t.Errorf("it does %q to thread %d on %q", f.Action, f.Thread, f.Nodes)
			}
			checkTitle(t, c.name, f, c.facts)
			checkTexts(t, f)
			for _, rule := range []string{"certification-hung", "zombie", "slow-answer", "flow-control-standstill", "flow-control-unseen", "ddl-stall", "disk-full", "read-lock"} {
				if other := findingOf(s, rule); other != nil {
					t.Errorf("%s as well: %s", rule, other.Title)
				}
			}
		})
	}
}

// lockedChange is a schema change that waits on the first node for a table that a client
// locked and sleeps on.
func lockedChange(i int, a, b, c *model.Node) {
	t := halted(i, a, b, c)
	for _, n := range []*model.Node{a, b, c} {
		stuck(n, 3, t)
	}
	modeltest.AddThreads(a, model.Process{
		ID: 42, User: "backup", Host: "web1", DB: "shop", Command: "Sleep",
		Time: t + 9*time.Second,
	},
		model.Process{ID: 43, User: "app", Host: "web1", Command: "Sleep", Time: t + time.Second})
	if t == 0 {
		return
	}
	applier(a, threads.Isolated, alter, t)
	modeltest.AddThreads(b, model.Process{ID: 18, User: "migrator", Host: "web1", DB: "shop", Command: "Query", State: "altering table", Query: alter, Time: t})
}

// A console started mid-stall has no history and must take the duration from thread times.
func TestAChangeOfOneNodeMayBeCancelledWhenItStopsTheOnlyWriters(t *testing.T) {
	s := diagnosed(Rules(), 15, func(i int, a, b, c *model.Node) {
		readLock(i, b)
		waited := halted(i, a, b, c)
		modeltest.Set(b, "wsrep_desync", "OFF")
		stuck(b, 3, waited)
		modeltest.AddThreads(b, model.Process{
			ID: 7, User: "admin", Host: "adm", Command: "Query", State: "Waiting for table metadata lock",
			Query: alter, Time: waited,
		})
	})
	f := &s.Findings[0]
	cancels := func(a model.Step) bool { return a.Effect == model.EffectKill && a.Thread == 7 }
	if f.Level != model.LevelCritical || !slices.ContainsFunc(f.Steps, cancels) {
		t.Errorf("%+v", f)
	}
}

func TestAConsoleThatStartsInAWriteStopSaysTheSame(t *testing.T) {
	for name, do := range map[string]change{"a schema change": alters, "a full disk": diskFills, "a large write-set": applies} {
		watched := diagnosed(ownRules(), 20, do)
		late := diagnosed(ownRules(), 3, func(i int, a, b, c *model.Node) {
			do(i+17, a, b, c)
			for _, n := range []*model.Node{a, b, c} {
				if t := n.Sample.Slow.Transactions; t != nil {
					t.At = n.Sample.At
				}
			}
		})
		a, b := findingOf(watched, "no-writes"), findingOf(late, "no-writes")
		if a == nil || b == nil {
			t.Errorf("%s: watched %+v, late %+v", name, watched.Headline, late.Headline)
			continue
		}
		checkTitle(t, name+", seen late", b, "14s")
		// The size and author of a large write-set left with its client.
		if a.Title != b.Title && name != "a large write-set" || a.Level != b.Level {
			t.Errorf("%s: watched %q, late %q", name, a.Title, b.Title)
		}
	}
}

func TestNoWriteStopWhereNobodyIsHeldUp(t *testing.T) {
	for name, do := range map[string]change{
		"an idle cluster": func(i int, a, b, c *model.Node) { halted(i, a, b, c) },
		"a report that only reads": func(i int, a, b, c *model.Node) {
			t := halted(i, a, b, c)
			modeltest.AddThreads(a, model.Process{ID: 9, User: "report", Host: "web1", Command: "Query", State: "Sending data", Query: "SELECT * FROM orders", Time: t})
		},
		"a large transaction that commits while nobody else writes": func(i int, a, b, c *model.Node) {
			t := halted(i, a, b, c)
			modeltest.AddThreads(a, model.Process{ID: 9, User: "etl", Host: "web1", Command: "Query", State: "Commit", Query: "COMMIT", Time: t})
			a.Sample.Slow.Transactions = &model.Transactions{Reading: model.Reading{At: a.Sample.At}, Rows: []model.Transaction{{Thread: 9, Modified: 300_000}}}
		},
		"long commits that get on": func(i int, a, b, c *model.Node) {
			halted(0, a, b, c)
			a.Sample.Status.LastCommitted, a.Sample.Status.LocalCommits = model.N(100_000+int64(i)), model.N(7000+int64(i))
			stuck(a, 4, 4*time.Second)
		},
		"one node that stands while the others write": func(i int, _, _, c *model.Node) {
			stuck(c, 3, halted(i, c))
		},
	} {
		for _, seconds := range []int{3, 9, 25} {
			if f := findingOf(diagnosed(ownRules(), seconds, do), "no-writes"); f != nil {
				t.Errorf("%s, after %d s: %s", name, seconds, f.Title)
			}
		}
	}
}

func TestAFullDiskIsFoundInTheWordsOfMySQL8(t *testing.T) {
	s := diagnosed(ownRules(), 12, func(_ int, _, _, c *model.Node) {
		modeltest.AddThreads(c, model.Process{
			ID: 9, User: "etl", Host: "web1", Command: "Query", State: "Waiting for disk space", Time: 9 * time.Second,
		})
	})
	if f := findingOf(s, "disk-full"); f == nil || f.Level != model.LevelCritical {
		t.Errorf("want disk-full as critical: %+v", s.Findings)
	}
}

func TestADiskThatIsFullIsFoundBeforeItStopsAll(t *testing.T) {
	s := diagnosed(ownRules(), 12, func(_ int, _, _, c *model.Node) {
		modeltest.AddThreads(c, model.Process{ID: 9, User: "etl", Host: "web1", Command: "Query", State: "Waiting for someone to free space", Query: "INSERT INTO t VALUES (1)", Time: 9 * time.Second})
		c.Sample.Slow.Disks = &model.Disks{Reading: model.Reading{Error: "the disks plugin is not installed"}}
	})
	f := findingOf(s, "disk-full")
	if f == nil || f.Level != model.LevelCritical {
		t.Fatalf("%+v", s.Findings)
	}
	checkTitle(t, "", f, "db3 1")
	checkTexts(t, f)
}

func TestASchemaChangeIsNamedWithoutTheRestOfItsStatement(t *testing.T) {
	for query, want := range map[string]string{
		"alter table orders add x int":                   "ALTER TABLE shop.orders",
		"/* V1 */ ALTER ONLINE TABLE `a`.`b c` DROP d":   "ALTER TABLE a.b c",
		"CREATE UNIQUE INDEX k ON orders (v, pad)":       "CREATE INDEX ON shop.orders",
		"OPTIMIZE NO_WRITE_TO_BINLOG TABLE orders":       "OPTIMIZE TABLE shop.orders",
		"TRUNCATE orders":                                "TRUNCATE TABLE shop.orders",
		"DROP TABLE IF EXISTS orders, items":             "DROP TABLE shop.orders",
		"/*!40000 ALTER TABLE orders DISABLE KEYS */":    "ALTER TABLE shop.orders",
		"CREATE OR REPLACE VIEW v AS SELECT 'secret'":    "CREATE VIEW shop.v",
		"DROP INDEX k ON shop2.orders":                   "DROP INDEX ON shop2.orders",
		"ALTER":                                          "a schema change",
		"CREATE TABLE IF NOT EXISTS orders2 LIKE orders": "CREATE TABLE shop.orders2",
		"ANALYZE TABLE orders":                           "ANALYZE TABLE shop.orders",
	} {
		if got := threads.DescribeDDL(&model.Process{DB: "shop", Query: query}); got != want {
			t.Errorf("%q is %q, not %q", query, got, want)
		}
	}
}

// deadlocks is pt-table-checksum under load, as seen on MariaDB 10.11: on db1 and db2 its statement waits for a row
// that a later write-set has locked.
func deadlocks(i int, a, b, c *model.Node) {
	t := halted(i, a, b, c)
	stuck(c, 3, t)
	for _, n := range []*model.Node{a, b} {
		applier(n, "Sending data", "REPLACE INTO percona.checksums SELECT COUNT(*) FROM orders", t)
		applier(n, "Waiting for certification", "", t)
		stuck(n, 3, t)
		n.Sample.Status.RowLockWaits, n.Sample.Status.RecvQueue, n.Sample.Status.FCRequested = model.N(1), model.N(31), model.On
		n.Rates.Paused = model.R(1)
		n.Sample.Slow.Locks = &model.Locks{Reading: model.Reading{At: n.Sample.At}, Known: []model.Lock{
			{Thread: 1, Kind: model.LockRow, Object: "shop.orders (PRIMARY)", Record: "10:297:32", Mode: "S", Pending: true},
			{Thread: 2, Kind: model.LockRow, Object: "shop.orders (PRIMARY)", Record: "10:297:32", Mode: "X"},
		}}
	}
	client := a.Process(1)
	client.User, client.Host, client.Command = "dba", "admin1", "Query"
}

func TestAppliersCountAsDeadlockedOnlyIfNoneOfThemCanContinue(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*model.Node)
		want   []string
	}{
		"as seen": {func(*model.Node) {}, []string{"db1", "db2"}},
		"only where it was issued": {func(n *model.Node) {
			if n.Name == "db2" {
				n.Sample.Processes.Rows = nil
			}
		}, []string{"db1"}},
		"a client's commit stalled first": {change: func(n *model.Node) {
			rows := &n.Sample.Processes.Rows
			*rows = append(*rows, model.Process{ID: 900, User: "app", Command: "Query", State: "Commit", Time: time.Minute})
		}},
		"another node asks for the pause": {change: func(n *model.Node) {
			if n.Name == "db2" {
				n.Sample.Processes.Rows = nil
			} else {
				n.Sample.Status.RecvQueue, n.Sample.Status.FCRequested = model.N(1), model.Off
			}
		}},
		"an ordinary client waits":         {func(n *model.Node) { n.Process(1).Query = "UPDATE orders SET paid = 1" }, []string{"db2"}},
		"the node only obeys flow control": {change: func(n *model.Node) { n.Sample.Status.RecvQueue = model.N(0) }},
		"a short wait":                     {change: func(n *model.Node) { n.Process(1).Time = 3 * time.Second }},
		"a replica's SQL thread waits":     {change: func(n *model.Node) { n.Process(1).User, n.Process(1).Command = model.SystemUser, "Slave_SQL" }},
		"the holder still applies":         {change: func(n *model.Node) { n.Process(2).State = "Write_rows_log_event::write_row()" }},
		"another applier is busy":          {change: func(n *model.Node) { applier(n, "Commit", "", time.Minute) }},
		"the holder is unknown":            {change: func(n *model.Node) { n.Sample.Slow.Locks.Known = n.Sample.Slow.Locks.Known[:1] }},
	} {
		f := findingOf(diagnosed(ownRules(), 25, func(i int, db1, db2, db3 *model.Node) {
			deadlocks(i, db1, db2, db3)
			c.change(db1)
			c.change(db2)
		}), "no-writes")
		var got []string
		for _, e := range f.Evidence {
			if e.Variable == "holds the row" {
				got = append(got, e.Node)
			}
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: deadlocked are %q: %s", name, got, f.Title)
		}
		checkTexts(t, f)
	}
}

func TestACheckDoesNotEndWithAWarningWhileAStopBuildsUp(t *testing.T) {
	for seconds := 7; seconds <= 13; seconds++ {
		s := diagnosed(Rules(), seconds, func(i int, a, b, c *model.Node) {
			stuck(a, 12, halted(i, a, b, c))
			for row := range a.Sample.Processes.Rows {
				a.Sample.Processes.Rows[row].State = "Waiting for TOI DDL"
			}
		})
		if s.Headline.Level != model.LevelCritical && !s.Pending {
			t.Errorf("after %d snapshots: %+v, pending: %t", seconds, s.Headline, s.Pending)
		}
	}
}
