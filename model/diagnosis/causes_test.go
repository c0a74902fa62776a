package diagnosis

import (
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
)

// sleeper adds an idle client.
func sleeper(n *model.Node, id uint64) {
	modeltest.AddThreads(n, session(id, "backup", "", "", 60))
}

// standing makes a node apply nothing, with write-sets queued.
func standing(n *model.Node, queue int64) {
	n.Sample.Status.LastCommitted, n.Sample.Status.RecvQueue, n.Rates.Committed = model.N(99_000), model.N(queue), model.R(0)
}

// heldReadLock is FLUSH TABLES WITH READ LOCK by thread 42, on a server that lists its locks.
func heldReadLock(i int, n *model.Node) {
	readLock(i, n)
	sleeper(n, 42)
	holdLock(n, "BACKUP_FTWRL2", "")
}

func TestAReadLockIsFoundAtOnceAndIsNoTransfer(t *testing.T) {
	for name, c := range map[string]struct {
		do     func(int, *model.Node)
		holder uint64
	}{
		"listed": {heldReadLock, 42},
		"not listed": {do: func(i int, n *model.Node) {
			readLock(i, n)
			sleeper(n, 42)
		}},
		"desynced by hand first": {func(i int, n *model.Node) {
			heldReadLock(i, n)
			modeltest.Set(n, "wsrep_desync", "ON")
			n.Sample.Status.DesyncCount = model.N(2)
		}, 42},
		"listed before this desync": {do: func(i int, n *model.Node) {
			heldReadLock(i, n)
			n.Sample.Slow.Locks.At = modeltest.HealthyStart.Add(-4 * time.Second)
		}},
	} {
		s := diagnosed(ownRules(), 3, func(i int, _, b, _ *model.Node) {
			b.Sample.Slow.Variables.At = modeltest.HealthyStart.Add(-time.Millisecond)
			applier(b, "wsrep applier committed", "", 5*time.Second)
			c.do(i, b)
		})
		if f := findingOf(s, "read-lock"); f == nil || f.Thread != 42 || (f.Rivals == nil) != (c.holder != 0) ||
			s.Transfers != nil {
			t.Errorf("%s: %+v, transfers %+v", name, f, s.Transfers)
		}
	}
}

// ownChange is a schema change that waits on db2, where it was issued, for thread 42. Thread 43 holds another table,
// for which a reader has waited longer.
func ownChange(n *model.Node, state, query string, listed bool) {
	standing(n, 30)
	sleeper(n, 42)
	sleeper(n, 43)
	applier(n, "Waiting for certification", "", 9*time.Second)
	modeltest.AddThreads(n,
		model.Process{ID: 18, User: "migrator", DB: "shop", Command: "Query", State: state, Query: query, Time: 20 * time.Second},
		model.Process{
			ID: 19, User: "app", Host: "web1", DB: "shop", Command: "Query", State: "Waiting for table metadata lock",
			Query: "SELECT * FROM items", Time: 30 * time.Second,
		})
	if listed {
		holdLock(n, "SHARED_READ_ONLY", "shop.orders")
		n.Sample.Slow.Locks.Known = append(n.Sample.Slow.Locks.Known,
			model.Lock{Thread: 43, Kind: model.LockMetadata, Mode: "SHARED_NO_READ_WRITE", Object: "shop.items"})
	}
}

func TestASchemaChangeThatWaitsOnItsOwnNodeIsBlamedOnTheLock(t *testing.T) {
	situations := map[string]func(i int, a, b, c *model.Node){
		"ddl-stall":               func(int, *model.Node, *model.Node, *model.Node) {},
		"flow-control-standstill": func(_ int, a, b, c *model.Node) { modeltest.Throttle(1, 30, a, c, b) },
		"no-writes":               func(i int, a, b, c *model.Node) { stuck(a, 3, halted(i, a, b, c)) },
	}
	for rule, around := range situations {
		for _, state := range []string{"Waiting for table metadata lock", threads.Isolated} {
			for _, query := range []string{alter, "TRUNCATE orders", "CREATE INDEX k ON orders (v)", "DROP TABLE shop.orders"} {
				for holder, grade := range map[uint64]model.Grade{0: model.GradePossible, 42: model.GradeShown} {
					s := diagnosed(ownRules(), 15, func(i int, a, b, c *model.Node) {
						around(i, a, b, c)
						ownChange(b, state, query, holder != 0)
					})
					f := findingOf(s, rule)
					if f != nil && f.Action == model.Evict { // it is shown that the node pauses the others
						grade = model.GradeShown
					}
					if f == nil || f.Thread != holder || (f.Action == "kill-connection") != (holder != 0) ||
						f.Nodes[0] != "db2:3306" ||
						f.Grade != grade || s.Flow.Nodes[0].Holder != holder || s.Flow.Nodes[0].Reason != model.BecauseLock {
						t.Errorf("%s, %s, %s, holder %d: %+v", rule, state, query, holder, s.Findings)
					}
				}
			}
		}
	}
}

func TestASchemaChangeThatWaitsForItsTurnIsNotBlamedOnALock(t *testing.T) {
	for name, do := range map[string]func(a, b, c *model.Node){
		"behind a write-set": func(_, b, _ *model.Node) { applier(b, "Write_rows_log_event::write_row()", "", time.Minute) },
		"not sent yet":       func(a, _, c *model.Node) { standing(a, 0); standing(c, 0) },
	} {
		s := diagnosed(nil, 1, func(_ int, a, b, c *model.Node) {
			ownChange(b, threads.Isolated, alter, true)
			do(a, b, c)
		})
		if p := threads.BlockedChange(s, s.Nodes[1]); p != nil {
			t.Errorf("%s: %+v", name, p)
		}
	}
}

func TestALockedNodeIsNotBlamedForAnotherDonorsTransfer(t *testing.T) {
	s := diagnosed(ownRules(), 15, func(i int, a, b, c *model.Node) {
		heldReadLock(i, b)
		modeltest.AddThreads(b, model.Process{
			ID: 7, User: "app", Command: "Query", State: "Waiting for backup lock", Query: "INSERT INTO t VALUES (1)",
			Time: halted(i, a, b, c),
		})
		modeltest.Donate(a)
		modeltest.Down(c)
	})
	if f := findingOf(s, "no-writes"); f == nil || f.Thread != 42 {
		t.Errorf("%+v", s.Findings)
	}
}

func TestNothingIsGuessedAboutANodeThatHasJustStopped(t *testing.T) {
	s := diagnosed(ownRules(), 3, func(_ int, a, b, c *model.Node) {
		modeltest.Throttle(1, 30, a, b, c)
		standing(c, 30)
	})
	if f := findingOf(s, "flow-control-standstill"); f == nil || f.Action != "" || !s.Flow.Pending() {
		t.Errorf("%+v, %+v", s.Findings, s.Flow)
	}
}

// Whatever keeps a node from being called hung has to be reported itself.
func TestANodeThatStandsStillHasAFinding(t *testing.T) {
	for name, c := range map[string]struct {
		rule string
		do   func(*model.Node)
	}{
		"a table lock": {"read-lock", func(n *model.Node) {
			applier(n, "Waiting for table metadata lock", "INSERT INTO orders VALUES (1)", time.Minute)
		}},
		"a large write-set": {"long-write-set", func(n *model.Node) {
			applier(n, "Write_rows_log_event::write_row()", "INSERT INTO archive SELECT * FROM orders", 0)
			n.Sample.Slow.Transactions = &model.Transactions{
				Reading: model.Reading{At: n.Sample.At},
				Rows:    []model.Transaction{{Thread: uint64(len(n.Sample.Processes.Rows)), Modified: 70_000, Age: time.Minute}},
			}
		}},
		"a schema change": {"ddl-stall", func(n *model.Node) { applier(n, "copy to tmp table", alter, time.Minute) }},
		"a client that waits for a backup lock": {"certification-hung", func(n *model.Node) {
			stuck(n, 8, time.Minute)
			modeltest.AddThreads(n, model.Process{ID: 7, User: "app", Command: "Query", State: "Waiting for backup lock", Time: time.Minute})
		}},
		"light pauses that nobody asks for": {"certification-hung", func(n *model.Node) {
			stuck(n, 8, time.Minute)
			n.Rates.Paused = model.R(0.1)
		}},
		"a request for a pause that nobody obeys": {"lagging", func(n *model.Node) { modeltest.Throttle(0, 500, n) }},
	} {
		s := diagnosed(ownRules(), 20, func(_ int, _, _, n *model.Node) {
			standing(n, 9)
			c.do(n)
		})
		if len(s.Findings) != 1 || s.Findings[0].Rule != c.rule || !slices.Contains(s.Findings[0].Nodes, "db3:3306") {
			t.Errorf("%s: %+v", name, s.Findings)
			continue
		}
		checkTexts(t, &s.Findings[0])
	}
}

func TestATableWithoutAKeyIsNamedWhateverItHoldsUp(t *testing.T) {
	for rule, around := range map[string]change{
		"long-write-set":          func(int, *model.Node, *model.Node, *model.Node) {},
		"flow-control-standstill": func(_ int, a, b, c *model.Node) { modeltest.Throttle(1, 30, a, b, c) },
		"no-writes":               func(i int, a, b, c *model.Node) { stuck(a, 3, halted(i, a, b, c)) },
	} {
		s := diagnosed(ownRules(), 15, func(i int, a, b, c *model.Node) {
			around(i, a, b, c)
			standing(c, 30)
			applier(c, "Delete_rows_log_event::find_row()", "DELETE FROM log WHERE day < 7", 0)
			c.Sample.Slow.Transactions = &model.Transactions{
				Reading: model.Reading{At: c.Sample.At}, Keyless: []string{"shop.log"},
				Rows: []model.Transaction{{Thread: 1, Modified: 189, Locked: 17_000}},
			}
		})
		if len(s.Findings) != 1 || s.Findings[0].Rule != rule || s.Findings[0].Action != "" ||
			s.Flow.Nodes[0].Reason != model.BecauseKeyless {
			t.Errorf("%s: %+v", rule, s.Findings)
			continue
		}
		checkTitle(t, "no key", &s.Findings[0], "shop.log db3")
		checkTexts(t, &s.Findings[0])
	}
}

// An applier that waits for its table shows no schema, so its lock is told by its kind.
func TestTheHolderOfAnExportLockIsNamed(t *testing.T) {
	s := diagnosed(ownRules(), 5, func(_ int, _, _, n *model.Node) {
		standing(n, 9)
		applier(n, "Waiting for table metadata lock", "INSERT INTO orders VALUES (1)", time.Minute)
		n.Process(1).DB = ""
		sleeper(n, 42)
		holdLock(n, "SHARED_NO_WRITE", "shop.orders")
	})
	if f := findingOf(s, "read-lock"); f == nil || f.Thread != 42 {
		t.Errorf("%+v", s.Findings)
	}
}
