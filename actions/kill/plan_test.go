package kill

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/overload"
	"github.com/galeratop/galeratop/model/threads"
)

func TestAPlanToKillSaysWhatItWillDo(t *testing.T) {
	for name, c := range map[string]struct {
		make    func(w actiontest.World) []threads.ThreadKey
		kind    Kind
		session actions.Session
		want    []string
		not     string
		refused string
	}{
		"a victim's lock stays": {
			make: func(w actiontest.World) []threads.ThreadKey {
				w.Thread(1, model.Process{ID: 6, Command: "Sleep"})
				w.On(1).Slow.Locks = &model.Locks{
					Reading: model.Reading{At: w.On(1).At},
					Waits:   []model.LockWait{{Waiter: 7, Blocker: 6, Kind: model.LockRow}},
				}
				return []threads.ThreadKey{w.Thread(1, model.Process{ID: 7, State: "Updating"})}
			},
			want: []string{"thread 6 on db1"},
		},
		"a guessed holder is called so": {
			make: func(w actiontest.World) []threads.ThreadKey {
				w.Thread(1, model.Process{ID: 5, State: "Sending data"})
				w.Thread(1, model.Process{ID: 7, State: "Waiting for table metadata lock"})
				idle := model.Process{ID: 6, User: "backup", DB: "shop", Command: "Sleep", Time: time.Hour}
				return []threads.ThreadKey{w.Thread(1, idle)}
			},
			kind: Connection, want: []string{"guess"},
		},
		"a backup is lost": {
			make: func(w actiontest.World) []threads.ThreadKey {
				return []threads.ThreadKey{w.Thread(1, model.Process{ID: 6, User: "backup", Command: "Sleep"})}
			},
			kind: Connection, want: []string{"backup is lost"},
		},
		"one query on MariaDB is named by its query id": {
			make: func(w actiontest.World) []threads.ThreadKey {
				return []threads.ThreadKey{w.Thread(1, model.Process{ID: 7, QueryID: model.N(99)})}
			},
			want: []string{
				"Kill the query of thread 7 on db1\nlevel 1",
				"db1: KILL QUERY ID 99 (app@10.0.0.9:4711 has been running SELECT for 5s.)", "ends with error 1317",
			},
			not: "secret",
		},
		"MySQL has no query ids, and says so": {
			make: func(w actiontest.World) []threads.ThreadKey {
				w.On(1).Server.Flavour = model.FlavourPXC
				return []threads.ThreadKey{w.Thread(1, model.Process{ID: 7})}
			},
			want: []string{"db1: KILL QUERY 7", "unknown: This server has no query IDs"},
		},
		"production asks for the node's name": {
			make: func(w actiontest.World) []threads.ThreadKey {
				return []threads.ThreadKey{w.Thread(1, model.Process{ID: 7, QueryID: model.N(99)})}
			},
			session: actions.Session{Production: true},
			want:    []string{`level 2, word "db1"`},
		},
		"many on one node ask for its name": {
			make: func(w actiontest.World) []threads.ThreadKey {
				return []threads.ThreadKey{w.Thread(2, model.Process{ID: 7}), w.Thread(2, model.Process{ID: 8})}
			},
			want: []string{"Kill 2 queries on db2", `level 2, word "db2"`, "2 statements end"},
		},
		"many on several nodes ask for the cluster's name": {
			make: func(w actiontest.World) []threads.ThreadKey {
				return []threads.ThreadKey{w.Thread(1, model.Process{ID: 7}), w.Thread(2, model.Process{ID: 7})}
			},
			kind: Connection,
			want: []string{"Kill 2 connections on 2 nodes", `level 2, word "shop"`, "KILL CONNECTION 7"},
		},
		"many in production ask for the cluster's name": {
			make: func(w actiontest.World) []threads.ThreadKey {
				return []threads.ThreadKey{w.Thread(1, model.Process{ID: 7}), w.Thread(1, model.Process{ID: 8})}
			},
			session: actions.Session{Production: true, Cluster: "shop-prod"},
			want:    []string{`level 3, word "shop-prod"`},
		},
		"a thread chosen twice is killed once": {
			make: func(w actiontest.World) []threads.ThreadKey {
				k := w.Thread(1, model.Process{ID: 7})
				return []threads.ThreadKey{k, k}
			},
			want: []string{"Kill the query of thread 7"},
		},
		"protected threads are left out with the reason": {
			make: func(w actiontest.World) []threads.ThreadKey {
				w.On(1).Processes.Own = []uint64{5}
				return []threads.ThreadKey{
					w.Thread(1, model.Process{ID: 7}),
					w.Thread(1, model.Process{ID: 2, User: model.SystemUser, Command: "Sleep"}),
					w.Thread(1, model.Process{ID: 5}),
				}
			},
			kind: Connection,
			want: []string{"Kill the connection of thread 7", "without thread 2 on db1 (system user@): a system thread", "without thread 5 on db1 (app@10.0.0.9:4711): this console's own"},
		},
		"an ALTER is refused": {
			make: func(w actiontest.World) []threads.ThreadKey {
				return []threads.ThreadKey{w.Thread(1, model.Process{ID: 7, Command: "Query", Query: "ALTER TABLE t ADD b INT"})}
			},
			refused: "protected: 7 db1 app@10.0.0.9:4711 total order isolation",
		},
		"an idle thread has no query": {
			make: func(w actiontest.World) []threads.ThreadKey {
				return []threads.ThreadKey{w.Thread(1, model.Process{ID: 7, Command: "Sleep"})}
			},
			refused: "idle: 7 db1 X",
		},
		"an idle connection can be ended": {
			make: func(w actiontest.World) []threads.ThreadKey {
				return []threads.ThreadKey{w.Thread(1, model.Process{ID: 7, Command: "Sleep", Time: time.Minute})}
			},
			kind: Connection,
			want: []string{"db1: KILL CONNECTION 7 (app@10.0.0.9:4711 has been idle for 1m0s.)", "No uncommitted changes"},
		},
		"a transaction that stays open is reported": {
			make: func(w actiontest.World) []threads.ThreadKey {
				w.Transaction(1, model.Transaction{Thread: 7, Age: time.Minute, Modified: 12345, Locked: 20000})
				return []threads.ThreadKey{w.Thread(1, model.Process{ID: 7})}
			},
			want: []string{"thread 7 on db1 is 1m0s old, with 12,345 rows changed and 20,000 rows locked"},
		},
		"a rollback is reported with its size": {
			make: func(w actiontest.World) []threads.ThreadKey {
				w.Transaction(1, model.Transaction{Thread: 7, Age: time.Minute, Modified: 12345})
				return []threads.ThreadKey{w.Thread(1, model.Process{ID: 7})}
			},
			kind: Connection,
			want: []string{"12,345 changed rows are rolled back on db1", "at most 1m0s"},
		},
		"a node that is not ready gets dirty reads first": {
			make: func(w actiontest.World) []threads.ThreadKey {
				w.On(3).Status.Ready = model.Off
				return []threads.ThreadKey{w.Thread(3, model.Process{ID: 7}), w.Thread(3, model.Process{ID: 8})}
			},
			want: []string{"db3: SET SESSION wsrep_dirty_reads = ON (db3 is not ready", "Kill 2 queries on db3"},
		},
		"a node that does not answer is left out": {
			make: func(w actiontest.World) []threads.ThreadKey {
				w.Nodes[1].Link = model.LinkDown
				return []threads.ThreadKey{w.Thread(2, model.Process{ID: 7})}
			},
			refused: "unreachable: db2",
		},
		"an old reading refuses nothing": {
			make: func(w actiontest.World) []threads.ThreadKey {
				w.Nodes[1].Link, w.Nodes[1].Age = model.LinkStale, 4*time.Second
				return []threads.ThreadKey{w.Thread(2, model.Process{ID: 7})}
			},
			want: []string{"db2: KILL QUERY"},
		},
		"a writer that commits is not promised an error": {
			make: func(w actiontest.World) []threads.ThreadKey {
				committing := model.Process{ID: 7, State: "Waiting for certification"}
				return []threads.ThreadKey{w.Thread(2, committing), w.Thread(2, model.Process{ID: 8})}
			},
			want: []string{"1 writer is already committing", "1 statement ends with error 1317"},
		},
		"a thread that is gone": {
			make:    func(actiontest.World) []threads.ThreadKey { return []threads.ThreadKey{{Node: "db1", Thread: 77}} },
			refused: "thread-gone: 77 db1",
		},
		"nothing chosen": {
			make:    func(actiontest.World) []threads.ThreadKey { return nil },
			refused: "nothing-to-do",
		},
		"a read-only console": {
			make: func(w actiontest.World) []threads.ThreadKey {
				return []threads.ThreadKey{w.Thread(1, model.Process{ID: 7})}
			},
			session: actions.Session{ReadOnly: true},
			refused: "read-only",
		},
		"what cannot be read is unknown": {
			make: func(w actiontest.World) []threads.ThreadKey {
				w.On(1).Slow.Transactions = nil
				return []threads.ThreadKey{w.Thread(1, model.Process{ID: 7})}
			},
			kind: Connection,
			want: []string{"unknown number of rows"},
			not:  "No uncommitted changes",
		},
	} {
		w := actiontest.NewWorld()
		chosen := c.make(w)
		p := Plan(w.Snapshot, c.session, chosen, c.kind)
		if !actiontest.RefusedFor(p, c.refused) {
			t.Errorf("%s: refused with %q, not %q", name, actiontest.RefusalText(p), c.refused)
		}
		text := actiontest.PlanText(p)
		for _, want := range c.want {
			if !strings.Contains(text, want) {
				t.Errorf("%s: %q is not in\n%s", name, want, text)
			}
		}
		if c.not != "" && strings.Contains(text, c.not) {
			t.Errorf("%s: %q is in\n%s", name, c.not, text)
		}
	}
}

func TestAChangedWorldTakesThreadsOutOfAPlan(t *testing.T) {
	for name, c := range map[string]struct {
		kind   Kind
		query  model.Num // of the thread, when it is chosen
		change func(w actiontest.World, p *model.Process)
		reason string // "" when it stays in
	}{
		"nothing changed":                    {query: model.N(9), change: func(actiontest.World, *model.Process) {}},
		"a query without an id that goes on": {change: func(actiontest.World, *model.Process) {}},
		"a procedure goes to its next query": {query: model.N(9), change: func(_ actiontest.World, p *model.Process) { p.QueryID = model.N(10) }},
		"another statement runs":             {query: model.N(9), change: func(_ actiontest.World, p *model.Process) { p.QueryID, p.Time = model.N(10), time.Millisecond }, reason: "other-statement"},
		"the same text runs again":           {change: func(_ actiontest.World, p *model.Process) { p.QueryID, p.Time = model.N(10), 500*time.Millisecond }, reason: "other-statement"},
		"the statement ended":                {query: model.N(9), change: func(_ actiontest.World, p *model.Process) { p.Command = "Sleep" }, reason: "idle"},
		"another client has the id":          {query: model.N(9), change: func(_ actiontest.World, p *model.Process) { p.Host, p.Time = "10.0.0.9:4712", time.Millisecond }, reason: "other-session"},
		"another client sleeps under the id": {kind: Connection, query: model.N(9), change: func(_ actiontest.World, p *model.Process) {
			p.Host, p.Time, p.Command = "10.0.0.9:4712", time.Millisecond, "Sleep"
		}, reason: "other-session"},
		"a procedure shows its definer": {query: model.N(9), change: func(_ actiontest.World, p *model.Process) {
			p.User, p.Host, p.QueryID = "root", "localhost", model.N(10)
		}},
		"another account has the connection": {kind: Connection, change: func(_ actiontest.World, p *model.Process) { p.User, p.Time = "root", time.Millisecond }, reason: "other-session: root@10.0.0.9:4711 app@10.0.0.9:4711"},
		"a connection runs something else":   {kind: Connection, query: model.N(9), change: func(_ actiontest.World, p *model.Process) { p.QueryID, p.Time = model.N(10), 0 }},
		"the thread begins to change tables": {kind: Connection, change: func(_ actiontest.World, p *model.Process) { p.Query = "ALTER TABLE t ADD b INT" }, reason: "protected: total order isolation"},
		"it is being killed":                 {kind: Connection, change: func(_ actiontest.World, p *model.Process) { p.Command = "Killed" }, reason: "being-killed"},
		"the list is cut and lacks it":       {kind: Connection, change: func(w actiontest.World, p *model.Process) { w.On(1).Processes.Left, p.ID = 3, 1000 }},
		"the list is complete and lacks it":  {kind: Connection, change: func(_ actiontest.World, p *model.Process) { p.ID = 1000 }, reason: "thread-gone"},
		"the node stops answering": {
			kind: Connection, reason: "unreachable",
			change: func(w actiontest.World, _ *model.Process) { w.Nodes[0].Link = model.LinkDown },
		},
	} {
		w := actiontest.NewWorld()
		key := w.Thread(1, model.Process{ID: 7, QueryID: c.query})
		p := Plan(w.Snapshot, actions.Session{}, []threads.ThreadKey{key}, c.kind)
		next := w.Later(time.Second)
		c.change(next, &next.On(1).Processes.Rows[0])
		again := replan(next.Snapshot, actions.Session{}, p, 0)
		if !actiontest.RefusedFor(again, c.reason) {
			t.Errorf("%s: %q, want %q", name, actiontest.RefusalText(again), c.reason)
		}
	}
}

func TestServersOfWholeSecondsTellStatementsApartByTextAndTime(t *testing.T) {
	seen := model.Process{ID: 7, User: "a", Host: "h:1", Command: "Execute", Query: "SELECT 1", Time: 4 * time.Second}
	for name, c := range map[string]struct {
		query string
		time  time.Duration
		want  bool
	}{
		"it goes on":                        {"SELECT 1", 6 * time.Second, true},
		"its time is rounded down":          {"SELECT 1", 5 * time.Second, true},
		"another text":                      {"SELECT 2", 6 * time.Second, false},
		"the same text, but begun since":    {"SELECT 1", 0, false},
		"the first text was truncated":      {"SELECT 1 FROM t", 6 * time.Second, true},
		"the row names no statement at all": {"", 6 * time.Second, false},
	} {
		now := seen
		now.Query, now.Time = c.query, c.time
		earlier := Sighting{Row: &seen, At: actiontest.Noon}
		if got := earlier.SameStatement(&now, actiontest.Noon.Add(2*time.Second)); got != c.want {
			t.Errorf("%s: %v", name, got)
		}
	}
}

func TestThePlanOfAKillCarriesNoTextOfStatements(t *testing.T) {
	w := actiontest.NewWorld()
	key := w.Thread(1, model.Process{ID: 7, Command: "Query", Query: "SET PASSWORD = 'hunter2'"})
	other := w.Thread(1, model.Process{ID: 8, Command: "Query", Query: "hunter2()"})
	p := Plan(w.Snapshot, actions.Session{}, []threads.ThreadKey{key, other}, Connection)
	text, err := json.Marshal(actiontest.Logged(t, p))
	if err != nil || strings.Contains(string(text), "hunter2") || strings.Contains(actiontest.PlanText(p), "hunter2") {
		t.Errorf("%v: %s\n%s", err, text, actiontest.PlanText(p))
	}
}

func TestAThreadOfADrainedNodeIsKilledWithDirtyReads(t *testing.T) {
	w := actiontest.Group(model.FlavourMariaDB)
	w.Set(1, "wsrep_reject_queries", "ALL")
	key := w.Thread(1, model.Process{ID: 7})
	p := Plan(w.Snapshot, actions.Session{}, []threads.ThreadKey{key}, Connection)
	if len(p.Steps) != 2 || p.Steps[0].Text != db.DirtyReads ||
		!strings.Contains(p.Steps[0].About, "rejects clients") {
		t.Errorf("%s", actiontest.PlanText(p))
	}
}

func TestARefusalKeepsItsReasonWhileItIsShown(t *testing.T) {
	w := actiontest.NewWorld()
	idle := w.Thread(1, model.Process{ID: 7, Command: "Sleep"})
	p := Plan(w.Snapshot, actions.Session{}, []threads.ThreadKey{idle}, Query)
	if code := actions.Replan(w.Later(time.Second).Snapshot, actions.Session{}, p).RefusalCode(); code != "idle" {
		t.Error(code)
	}
}

func TestTheFirstLineOfAPlanNamesTheDangerOfItsKill(t *testing.T) {
	for name, c := range map[string]struct {
		query   string
		release model.Release
		call    overload.Sign
	}{
		"inside a CALL":     {"SELECT 1 FROM t WHERE a = NAME_CONST('a',1)", 101119, overload.SignVariable},
		"an ordered KILL":   {"SELECT 1", 101104, overload.NoSign},
		"a plain statement": {"SELECT 1", 101119, overload.NoSign},
	} {
		for _, kind := range []Kind{Query, Connection} {
			w := actiontest.Group(model.FlavourMariaDB)
			w.On(1).Server.Release = c.release
			key := w.Thread(1, model.Process{ID: 7, Command: "Query", Query: c.query})
			p := Plan(w.Snapshot, actions.Session{}, []threads.ThreadKey{key}, kind)
			want := Dangers(w.Nodes[:1], c.call, kind == Connection)
			if dangerous := name != "a plain statement"; (len(want) == 1) != dangerous || p.Refusal() != "" {
				t.Fatalf("%s: dangers %q, refusal %q", name, want, p.Refusal())
			}
			if !slices.Equal(p.Risks()[:len(want)], want) {
				t.Errorf("%s: the plan begins with %q, want %q", name, p.Risks()[0], want)
			}
		}
	}
}
