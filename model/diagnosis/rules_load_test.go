package diagnosis

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

func allOf(do func(n *model.Node), nodes ...*model.Node) {
	for _, n := range nodes {
		do(n)
	}
}

func TestLoadThatHarmsIsFound(t *testing.T) {
	waits := func(n *model.Node, many int, state string, slept time.Duration) {
		for i := range many {
			modeltest.AddThreads(n, model.Process{ID: uint64(100 + i), User: "app", Host: "web1", Command: "Query", State: state, Query: "UPDATE shop.stock SET n=n-1", Time: slept})
		}
	}
	lost := func(failures, commits float64) change {
		return func(_ int, a, b, c *model.Node) {
			allOf(func(n *model.Node) { n.Rates.LocalCommits = model.R(commits) }, a, b, c)
			a.Rates.CertFailures, b.Rates.BFAborts = model.R(failures/2), model.R(failures/2)
			waits(a, 3, "", time.Second)
		}
	}
	checkRules(t, []ruleCase{
		{
			rule: "certification-hung", name: "five writers", facts: "db2 5", level: model.LevelCritical, seconds: 20,
			bad: func(_ int, _, b, _ *model.Node) {
				b.Sample.Status.LastCommitted = model.N(100_000)
				idleDisk(b)
				waits(b, 5, "Waiting for certification", 9*time.Second)
			},
			near: func(_ int, _, b, _ *model.Node) { waits(b, 5, "Waiting for certification", 9*time.Second) },
		},
		{
			rule: "certification-hung", name: "three writers", facts: "db2", level: model.LevelCritical, seconds: 20,
			bad: func(_ int, _, b, _ *model.Node) {
				b.Sample.Status.LastCommitted = model.N(100_000)
				idleDisk(b)
				waits(b, 3, "Waiting for certification", 9*time.Second)
			},
			near: func(_ int, _, b, c *model.Node) { // a member was just lost
				b.Sample.Status.LastCommitted = model.N(100_000)
				waits(b, 5, "Waiting for certification", 9*time.Second)
				c.Link = model.LinkStale
			},
		},
		{
			rule: "zombie", facts: "db2 14s", level: model.LevelCritical, seconds: 20,
			bad: func(_ int, _, b, _ *model.Node) { b.Sample.Status.LastCommitted = model.N(100_000) },
			near: func(_ int, a, b, c *model.Node) {
				allOf(func(n *model.Node) { n.Sample.Status.LastCommitted = model.N(100_000) }, a, b, c)
			},
		},
		{
			rule: "ddl-stall", name: "metadata lock", facts: "db1 42", level: model.LevelWarning,
			bad: func(_ int, a, _, _ *model.Node) {
				modeltest.AddThreads(a, model.Process{ID: 2, User: model.SystemUser, Command: "Sleep", State: "Waiting for table metadata lock", DB: "shop", Query: "ALTER TABLE t ADD b INT", Time: 5 * time.Second},
					model.Process{ID: 42, User: "app", Host: "web1", Command: "Sleep", Time: 8 * time.Second})
				holdLock(a, "SHARED_READ_ONLY", "shop.t")
			},
			near: func(_ int, a, _, _ *model.Node) {
				modeltest.AddThreads(a, model.Process{ID: 2, User: "app", Command: "Query", State: "altering table", Query: "ALTER TABLE t ADD b INT", Time: 5 * time.Second})
			},
		},
		{
			rule: "ddl-stall", name: "lock shown as isolation", facts: "db1 42", level: model.LevelWarning,
			bad: func(_ int, a, _, _ *model.Node) {
				modeltest.AddThreads(a, model.Process{ID: 2, User: model.SystemUser, Command: "Sleep", State: "Waiting to execute in isolation", DB: "shop", Query: "ALTER TABLE t ADD b INT", Time: 5 * time.Second},
					model.Process{ID: 42, User: "app", Host: "web1", Command: "Sleep", Time: 8 * time.Second})
				holdLock(a, "SHARED_READ_ONLY", "shop.t")
			},
			near: func(_ int, a, _, _ *model.Node) {
				modeltest.AddThreads(a, model.Process{ID: 2, User: model.SystemUser, Command: "Sleep", State: "Waiting to execute in isolation", Query: "INSERT INTO t VALUES (1)", Time: 50 * time.Second})
			},
		},
		{
			// It names the client, as Locks does, and not the applier of the first node.
			rule: "ddl-stall", name: "running", facts: "7 db2 4 2", level: model.LevelWarning,
			bad: func(_ int, a, b, _ *model.Node) {
				change := model.Process{
					ID: 7, User: "app", Command: "Query", State: "altering table", Query: "ALTER TABLE t ADD b INT",
					Time: 5 * time.Second,
				}
				modeltest.AddThreads(b, change)
				change.ID, change.User, change.Command = 2, model.SystemUser, "Sleep"
				modeltest.AddThreads(a, change)
				waits(a, 2, "Waiting for TOI DDL", 4*time.Second)
				waits(b, 2, "Waiting to execute in isolation", 4*time.Second)
			},
			near: func(_ int, a, _, _ *model.Node) { waits(a, 2, "Waiting for TOI DDL", time.Second) },
		},
		{
			rule: "conflicts", name: "few", facts: "2 2%", level: model.LevelNotice,
			bad: lost(2, 30), near: lost(0.8, 3),
		},
		{
			rule: "conflicts", name: "snapshot isolation", facts: "50 62%", level: model.LevelWarning,
			bad: together(lost(50, 10), func(_ int, a, _, _ *model.Node) {
				modeltest.Set(a, model.SnapshotIsolation, "ON")
			}),
			near: lost(50, 5000),
		},
		{
			rule: "conflicts", name: "many", facts: "50 62%", level: model.LevelWarning,
			bad: lost(50, 10), near: lost(50, 5000),
		},
		{
			rule: "turns-away", name: "at max_connections", facts: "db2 100 100", level: model.LevelWarning,
			bad:  func(_ int, _, b, _ *model.Node) { b.Sample.Status.ThreadsConnected = model.N(100) },
			near: func(_ int, _, b, _ *model.Node) { b.Sample.Status.ThreadsConnected = model.N(99) },
		},
		{
			rule: "turns-away", name: "our connection refused", facts: "db2", level: model.LevelWarning,
			bad: func(_ int, _, b, _ *model.Node) {
				b.Link, b.Listed, b.Failure = model.LinkDown, true, &model.Failure{Kind: model.FailFull, Text: "db2:3306: Too many connections"}
			},
			near: func(_ int, _, b, _ *model.Node) {
				b.Link, b.Listed, b.Failure = model.LinkDown, true, &model.Failure{Kind: model.FailAccess}
			},
		},
		{
			rule: "turns-away", name: "account limit", facts: "db2 app 2 2", level: model.LevelWarning,
			bad: func(_ int, _, b, _ *model.Node) {
				modeltest.Set(b, "max_user_connections", "2")
				b.Sample.Processes.Rows = []model.Process{{ID: 1, User: "app"}, {ID: 2, User: "app"}, {ID: 3, User: model.SystemUser}}
			},
			near: func(_ int, _, b, _ *model.Node) {
				modeltest.Set(b, "max_user_connections", "0")
				b.Sample.Processes.Rows = []model.Process{{ID: 1, User: "app"}, {ID: 2, User: "app"}}
			},
		},
		{
			rule: "turns-away", name: "not ready", facts: "db2", level: model.LevelWarning,
			bad:  func(_ int, _, b, _ *model.Node) { b.Sample.Status.Ready = model.Off },
			near: func(_ int, _, b, _ *model.Node) { b.Sample.Status.Ready = model.On },
		},
		{
			rule: "connections", facts: "db2 96 100", level: model.LevelWarning,
			bad:  func(_ int, _, b, _ *model.Node) { b.Sample.Status.ThreadsConnected = model.N(96) },
			near: func(_ int, _, b, _ *model.Node) { b.Sample.Status.ThreadsConnected = model.N(84) },
		},
		{
			rule: "send-queue", facts: "db2 12", level: model.LevelNotice,
			bad: func(_ int, _, b, _ *model.Node) {
				b.Sample.Status.SendQueue, b.Sample.Status.EVSReplLatency = model.N(12), "0/0/0/0/0"
			},
			near: func(i int, _, b, _ *model.Node) { b.Sample.Status.SendQueue = model.N(200 * int64(i%2)) },
		},
		{
			rule: "send-queue", name: "unless flow control holds it back", facts: "db2 12", level: model.LevelNotice,
			bad: func(_ int, _, b, _ *model.Node) {
				b.Sample.Status.SendQueue, b.Sample.Status.EVSReplLatency = model.N(12), "0/0/0/0/0"
			},
			near: func(_ int, a, b, c *model.Node) {
				b.Sample.Status.SendQueue, c.Rates.FCSent = model.N(12), model.R(3)
				allOf(func(n *model.Node) { n.Rates.Paused = model.R(0.6) }, a, b, c)
			},
		},
		{
			rule: "latency", facts: "db2 400", level: model.LevelNotice,
			bad: func(i int, _, b, _ *model.Node) {
				b.Sample.Status.EVSReplLatency = fmt.Sprintf("0.1/0.4/2/0.5/%d", 100+10*i)
			},
			near: func(_ int, _, b, _ *model.Node) { b.Sample.Status.EVSReplLatency = "0.1/0.4/2/0.5/100" }, // nothing was sent since
		},
		{
			rule: "history-list", facts: "db2 2.5", level: model.LevelNotice,
			bad:  func(_ int, _, b, _ *model.Node) { b.Sample.Status.HistoryLength = model.N(2_500_000) },
			near: func(_ int, _, b, _ *model.Node) { b.Sample.Status.HistoryLength = model.N(900_000) },
		},
		{
			rule: "slow-answer", facts: "db2 3.5s", level: model.LevelWarning,
			bad:  func(_ int, _, b, _ *model.Node) { b.Sample.Took = 3500 * time.Millisecond },
			near: func(i int, _, b, _ *model.Node) { b.Sample.Took = time.Duration(i%2) * 3 * time.Second },
		},
	})
}

// opens gives a node a transaction that was read some time ago, and its thread.
func opens(n *model.Node, p model.Process, trx model.Transaction, ago time.Duration) {
	p.ID, p.User, p.Host = 42, "app", "web1"
	trx.Thread = 42
	modeltest.AddThreads(n, p)
	n.Sample.Slow.Transactions = &model.Transactions{Reading: model.Reading{At: n.Sample.At.Add(-ago)}, Rows: []model.Transaction{trx}}
}

func TestTransactionsThatHarmAreFound(t *testing.T) {
	asleep := func(slept time.Duration) model.Process { return model.Process{Command: "Sleep", Time: slept} }
	working := model.Process{Command: "Query", Query: "DELETE FROM log", Time: 20 * time.Second}
	checkRules(t, []ruleCase{
		{
			rule: "idle-transaction", name: "long idle", facts: "42 db1 1m30s", level: model.LevelWarning,
			bad: func(_ int, a, _, _ *model.Node) {
				opens(a, asleep(90*time.Second), model.Transaction{Age: 95 * time.Second, Locked: 3}, time.Second)
			},
			near: func(_ int, a, _, _ *model.Node) { // a reader keeps no locks
				opens(a, asleep(90*time.Second), model.Transaction{Age: 95 * time.Second}, time.Second)
			},
		},
		{
			rule: "idle-transaction", name: "blocking", facts: "42 db1 4s", level: model.LevelWarning,
			bad: func(_ int, a, _, _ *model.Node) {
				a.Sample.Status.RowLockWaits = model.N(1)
				opens(a, asleep(4*time.Second), model.Transaction{Age: 5 * time.Second, Modified: 1}, time.Second)
			},
			near: func(_ int, a, _, _ *model.Node) { // nobody waits
				opens(a, asleep(4*time.Second), model.Transaction{Age: 5 * time.Second, Modified: 1}, time.Second)
			},
		},
		{
			rule: "idle-transaction", name: "older reading", facts: "42 db1 4s", level: model.LevelWarning,
			bad: func(_ int, a, _, _ *model.Node) {
				a.Sample.Status.RowLockWaits = model.N(1)
				opens(a, asleep(4*time.Second), model.Transaction{Age: 90 * time.Second, Locked: 1}, 2*time.Second)
			},
			near: func(_ int, a, _, _ *model.Node) { // the thread did something after the list was read
				a.Sample.Status.RowLockWaits = model.N(1)
				opens(a, asleep(4*time.Second), model.Transaction{Age: 90 * time.Second, Locked: 1}, 8*time.Second)
			},
		},
		{
			rule: "idle-transaction", name: "a busy batch is not idle", facts: "42 db1 1m10s", level: model.LevelWarning,
			bad: func(_ int, a, _, _ *model.Node) {
				opens(a, asleep(70*time.Second), model.Transaction{Age: 5 * time.Minute, Modified: 900}, 0)
			},
			near: func(_ int, a, _, _ *model.Node) {
				opens(a, asleep(0), model.Transaction{Age: 5 * time.Minute, Modified: 900}, 0)
			},
		},
		{
			rule: "huge-transaction", facts: "42 db1 250000", level: model.LevelWarning,
			bad: func(_ int, a, _, _ *model.Node) {
				opens(a, working, model.Transaction{Age: 30 * time.Second, Modified: 250_000}, time.Second)
			},
			near: func(_ int, a, _, _ *model.Node) {
				opens(a, working, model.Transaction{Age: 30 * time.Second, Modified: 250_000, State: "ROLLING BACK"}, time.Second)
			},
		},
		{
			rule: "long-transaction", facts: "42 db1 11m1s", level: model.LevelNotice,
			bad: func(_ int, a, _, _ *model.Node) {
				opens(a, working, model.Transaction{Age: 11 * time.Minute}, time.Second)
			},
			near: func(_ int, a, _, _ *model.Node) {
				opens(a, working, model.Transaction{Age: 9 * time.Minute}, time.Second)
			},
		},
	})
}

// Seen on MariaDB 10.11: the node of an ALTER with wsrep_OSU_method=RSU is desynced while it waits,
// and synced again once it is killed.
func TestASchemaChangeOfOneNodeMayBeCancelled(t *testing.T) {
	does := func(desync string) string {
		s := diagnosed(ownRules(), 12, func(i int, _, b, _ *model.Node) {
			readLock(i, b)
			modeltest.Set(b, "wsrep_desync", desync)
			modeltest.AddThreads(b, model.Process{ID: 7, User: "admin", Host: "adm", Command: "Query", State: "Waiting for table metadata lock", Query: "ALTER TABLE t ADD b INT", Time: 5 * time.Second},
				model.Process{ID: 42, User: "app", Host: "web1", Command: "Sleep", Time: 8 * time.Second})
			holdLock(b, "SHARED_READ", "shop.t")
		})
		if len(s.Transfers) > 0 {
			t.Errorf("taken for a donor: %+v", s.Transfers)
		}
		f := findingOf(s, "ddl-stall")
		return f.Why + " " + strings.Join(f.Do, " ")
	}
	if text := does("OFF"); !strings.Contains(text, "on db2 only") ||
		!strings.Contains(text, "Cancel the schema change") || strings.Contains(text, "Do not kill") {
		t.Errorf("outside of the total order: %s", text)
	}
	if text := does("ON"); strings.Contains(text, "Cancel") || !strings.Contains(text, "Do not kill") {
		t.Errorf("perhaps within the total order: %s", text)
	}
}
