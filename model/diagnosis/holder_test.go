package diagnosis

import (
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/stall"
)

const metadataWait = "Waiting for table metadata lock"

func session(id uint64, user, state, query string, seconds time.Duration) model.Process {
	p := model.Process{ID: id, User: user, Host: "web1", DB: "shop", Command: "Query", State: state, Query: query}
	if p.Time = seconds * time.Second; query == "" {
		p.Command = "Sleep"
	}
	return p
}

// besidePool adds idle sessions of the application, on a server that lists no locks.
func besidePool(n *model.Node, others ...model.Process) {
	modeltest.AddThreads(n, others...)
	modeltest.AddThreads(n, session(70, "app", "", "", 31), session(71, "app", "", "", 300))
	n.Sample.Slow.Locks = &model.Locks{Reading: model.Reading{At: n.Sample.At}}
}

// stalledBy has db2 pause the writers of db1, and then changes db2.
func stalledBy(cause func(*model.Node)) change {
	return func(i int, a, b, c *model.Node) {
		stuck(a, 3, halted(i, a, b, c))
		standing(b, 30)
		modeltest.Throttle(1, 30, a, c, b)
		b.Rates.Committed = model.R(0)
		cause(b)
	}
}

func swapWaits(n *model.Node) {
	applier(n, metadataWait, "RENAME TABLE items TO old_items", 30*time.Second)
	besidePool(n)
}

func rollsBack(r model.Rollback) func(*model.Node) {
	return func(n *model.Node) {
		applier(n, "Update_rows_log_event::find_row()", "UPDATE stock SET v = 1", 9*time.Second)
		waiting := model.Transaction{Thread: n.Sample.Processes.Rows[len(n.Sample.Processes.Rows)-1].ID, State: "LOCK WAIT"}
		modeltest.AddThreads(n, model.Process{ID: 42, User: "app", Host: "web1", Command: "Killed", Time: 9 * time.Second})
		n.Sample.Slow.Transactions = &model.Transactions{
			Reading: model.Reading{At: n.Sample.At}, Rows: []model.Transaction{waiting}, Rollbacks: []model.Rollback{r},
		}
	}
}

// readersQueue has three readers of db1 wait for a table.
func readersQueue(ahead ...model.Process) change {
	return func(_ int, a, _, _ *model.Node) {
		besidePool(a, ahead...)
		for id := range uint64(3) {
			modeltest.AddThreads(a, session(50+id, "app", metadataWait, "SELECT * FROM items", 8))
		}
	}
}

func backupStalls(i int, a, b, c *model.Node) {
	readLock(i, a)
	stuck(a, 3, halted(i, a, b, c))
	modeltest.Set(a, "wsrep_desync", "OFF")
	applier(a, "wsrep applier committed", "", 9*time.Second)
	besidePool(a, session(43, "backup", "", "", 20), session(42, "backup", "", "", 9), session(44, "backup", "", "", 20))
}

func TestTheFirstStepEndsWhatTheVerdictNames(t *testing.T) {
	report := session(42, "app", "Sending data", "SELECT COUNT(*) FROM items", 60)
	swapWith := func(has func(*model.Node)) change {
		return stalledBy(func(n *model.Node) { swapWaits(n); has(n) })
	}
	for name, c := range map[string]struct {
		do           change
		rule, action string
		threads      []uint64
	}{
		"no sign": {stalledBy(swapWaits), "no-writes", model.Evict, nil},
		"the plugin can be loaded": {
			swapWith(func(n *model.Node) { n.Sample.Slow.Grants = &model.Grants{Plugins: true} }),
			"no-writes", model.ListLocks, nil,
		},
		"table_handles has it": {swapWith(func(n *model.Node) {
			held := model.Lock{Thread: 71, Kind: model.LockMetadata, Mode: "SHARED_READ_ONLY", Object: "shop.items"}
			n.Sample.Slow.Locks.Known = []model.Lock{held}
		}), "no-writes", "kill-connection", []uint64{71}},
		"InnoDB shows LOCK TABLES": {swapWith(func(n *model.Node) {
			n.Sample.Slow.Transactions = &model.Transactions{LockTables: []uint64{71}}
		}), "no-writes", "kill-connection", []uint64{71}},
		"a backup is all its sessions": {backupStalls, "no-writes", "kill-connection", []uint64{42, 43, 44}},
		"a pool's session has flushed": {func(i int, a, b, c *model.Node) {
			backupStalls(i, a, b, c)
			for i := range a.Sample.Processes.Rows {
				if p := &a.Sample.Processes.Rows[i]; p.User == "backup" {
					p.User, p.Time = "app", time.Minute
				}
			}
			modeltest.AddThreads(a, session(50, "app", "Waiting for backup lock", "UPDATE items SET v = 1", 8))
			a.Sample.Slow.Locks = &model.Locks{Flushed: []uint64{43}}
		}, "no-writes", "kill-connection", []uint64{43}},
		"a flush behind a report": {
			readersQueue(report, session(43, "dba", metadataWait, "FLUSH TABLES items", 9)),
			"clients-wait", "kill-query",
			[]uint64{43},
		},
		"a flush that has closed its table": {func(_ int, a, _, _ *model.Node) {
			besidePool(a, report, session(50, "app", "Waiting for table flush", "SELECT * FROM items", 8))
		}, "clients-wait", "kill-connection", []uint64{42}},
		"a long rollback": {
			stalledBy(rollsBack(model.Rollback{Thread: 42, Rows: 900_000, PerSecond: 9000})), "no-writes", model.Evict, nil,
		},
		"a rollback to a savepoint": {stalledBy(func(n *model.Node) {
			rollsBack(model.Rollback{Thread: 42, Rows: 900_000, PerSecond: 9000})(n)
			n.Process(42).Command, n.Process(42).Query = "Query", "/* job */ rollback  work to s1"
		}), "no-writes", "", nil},
		"a rollback that is nearly done": {
			stalledBy(rollsBack(model.Rollback{Thread: 42, Rows: 9000, PerSecond: 9000})), "no-writes", "", nil,
		},
		"a rollback after a crash, before it pauses anybody": {func(_ int, _, b, _ *model.Node) {
			rollsBack(model.Rollback{Rows: 900_000})(b)
		}, "rollback", "", nil},
	} {
		f := diagnosed(Rules(), 15, c.do).Findings[0]
		killed := f.Blame.Threads
		if killed == nil && f.Thread != 0 {
			killed = []uint64{f.Thread}
		}
		if f.Rule != c.rule || f.Action != c.action || !slices.Equal(killed, c.threads) {
			t.Errorf("%s: want %s with %q for %v, got %s with %q for %v: %s",
				name, c.rule, c.action, c.threads, f.Rule, f.Action, killed, f.Title)
		}
		checkTexts(t, &f)
	}
}

func TestEveryCauseOfAStallHasAStepOrAReasonForNone(t *testing.T) {
	longRollback := rollsBack(model.Rollback{Thread: 42, Rows: 900_000, PerSecond: 9000})
	withStep := map[model.Cause]change{
		model.CauseLock: backupStalls, model.CauseRollback: stalledBy(longRollback), model.CauseDiskFull: diskFills,
	}
	whyNone := map[model.Cause]string{
		model.CauseVolume:       "no signal ends a sleep in the kernel",
		model.CauseHook:         "the program is on the host, and only a person knows whether it may be ended",
		model.CauseSchemaChange: "it runs on all nodes, and a kill would leave them different",
		model.CauseKeyless:      "the write-set is committed, and all nodes must apply it",
		model.CauseLarge:        "the write-set is committed, and all nodes must apply it",
		model.CauseDeadlock:     "the server refuses the KILL, and its stop may hang, so recover leads the restart",
		model.CauseUndecided:    "nothing is known that could be ended",
	}
	for _, cause := range stall.Causes() {
		do, hasStep := withStep[cause]
		if !hasStep {
			if whyNone[cause] == "" {
				t.Errorf("%s: want a step, or the reason why none helps", cause)
			}
			continue
		}
		if f := diagnosed(Rules(), 15, do).Findings[0]; f.Cause != cause || f.Action == "" {
			t.Errorf("%s: want a step, got %q for the cause %q", cause, f.Action, f.Cause)
		}
	}
}

func TestABackupThatIsToBeKilledIsNotAlsoLeftToFinish(t *testing.T) {
	dump := session(42, "app", "Writing to net", "SELECT /*!40001 SQL_NO_CACHE */ `id` FROM `items`", 60)
	s := diagnosed(Rules(), 15, func(_ int, a, _, _ *model.Node) {
		besidePool(a, dump, session(50, "app", "Waiting for table flush", "SELECT * FROM items", 8))
	})
	if f := findingOf(s, "clients-wait"); f == nil || f.Thread != dump.ID {
		t.Fatalf("want the kill of the dump, got %+v", f)
	}
	if f := findingOf(s, "backup"); f != nil {
		t.Errorf("want no second advice on the dump, got %q", f.Do)
	}
}
