package ui

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
	"github.com/galeratop/galeratop/ui/statements"
)

// steady is a cluster in which every node runs one report.
func steady() *world {
	w := cluster(3)
	w.threads = 1
	return w
}

func onKill(t *testing.T, w *world, opt console.Options, width, height int, test func(*screen, *fakeRunner)) {
	t.Helper()
	twoPanes(t)
	r := &fakeRunner{}
	opt.FakeRunner = r
	watch(t, w, opt, width, height, func(s *screen) {
		s.Tick(2)
		test(s, r)
	})
}

// toQueries moves the cursor of the Overview over the nodes to the first query.
func toQueries(s *screen) *screen { return s.Press("End", "Home", "j", "j", "j") }

// Two keys in one burst are a slip, or were pasted: nobody has read the plan.
func TestAKeyThatWasTypedAheadConfirmsNothing(t *testing.T) {
	onKill(t, steady(), console.Options{ConfirmDelay: console.ConfirmDelay}, 120, 30, func(s *screen, r *fakeRunner) {
		toQueries(s)
		s.keys.ch <- []byte("xy")
		s.settle().Has("Run this?", draw.TooEarly)
		if got := r.ran(); len(got) > 0 {
			t.Errorf("ran %q", got)
		}
		time.Sleep(console.ConfirmDelay)
		s.Press("y").Has("── Running  ")
	})
}

func TestTheConfirmDelayIsOnByDefault(t *testing.T) {
	s, err := newShell(t.Context(), newFakeFeed(), console.Options{Theme: "dark"})
	if err != nil {
		t.Fatal(err)
	}
	var q console.Question
	if q.Ask(s.Now()); !q.TooSoon(&s.Console) {
		t.Error("a key that comes with the question answers it")
	}
}

func TestTheChosenQueryIsKilledAfterAYes(t *testing.T) {
	onKill(t, steady(), console.Options{}, 80, 24, func(s *screen, r *fakeRunner) {
		toQueries(s).Press("x").Has("Confirm", "Kill the query of thread 1000 on db1", "SELECT customer_id, SUM(total)")
		s.Has("Run this?").Golden("kill-query-80x24", true).Press("Tab").Has("KILL QUERY ID 7")
		s.Press("y").Has("── Running  ")
		if got := r.ran(); !slices.Equal(got, []string{"db1: KILL QUERY ID 7"}) {
			t.Errorf("ran %q", got)
		}
	})
}

func TestNoPaneOffersAKillWhileNothingIsSelected(t *testing.T) {
	for _, w := range []*world{steady(), metadataPileUp()} {
		watch(t, w, console.Options{FakeRunner: &fakeRunner{}, NoColor: true}, 160, 50, func(s *screen) {
			for _, pane := range registry {
				if s.Press(pane.key).Tick(2).Selected() != "" {
					continue
				}
				s.Row(-1).Lacks("x kill", "X kill connection")
				s.Press("x").Lacks("Run this?").Press("X").Lacks("Run this?")
			}
		})
	}
}

func TestAGroupOfShortStatementsIsNotKilledButOpened(t *testing.T) {
	w := cluster(2).with(func(_ uint64, n *model.Node) {
		n.Sample.Processes.Rows = []model.Process{client(71, 0, "Updating", "DELETE FROM carts WHERE id = 7"), client(72, 0, "", "SELECT 2")}
	})
	r := &fakeRunner{}
	watch(t, w, console.Options{FakeRunner: r}, 160, 50, func(s *screen) {
		s.Tick(2).Press("End", "Down")
		for _, key := range []string{"x", "X", "\x0b", "\x18"} {
			s.Press(key).Lacks("Run this?")
		}
		s.Press("Enter").Has("DELETE FROM carts WHERE id = 7").Lacks("SELECT 2").Press("Esc").Has("Statements under 1s")
		if len(r.plans) > 0 {
			t.Errorf("ran %v", r.ran())
		}
	})
}

func TestXPresetsClosingWhereTheTransactionHasChangedRows(t *testing.T) {
	w := steady().on("db1", 0, func(n *model.Node) { n.Sample.Slow.Transactions.Rows[0].Modified = 2 })
	for want, keys := range map[string][]string{
		"db1: KILL CONNECTION 1000": {"x", "y"}, "db1: KILL QUERY ID 7": {"x", "Right", "y"},
	} {
		onKill(t, w, console.Options{}, 80, 24, func(s *screen, r *fakeRunner) {
			toQueries(s).Press(keys...)
			if got := r.ran(); !slices.Equal(got, []string{want}) {
				t.Errorf("%q ran %q, want %q", keys, got, want)
			}
		})
	}
}

func TestTheConnectionIsKilledWithWhatThatRollsBack(t *testing.T) {
	w := steady().on("db1", 0, func(n *model.Node) { n.Sample.Slow.Transactions.Rows[0].Modified = 120_000 })
	onKill(t, w, console.Options{}, 80, 24, func(s *screen, r *fakeRunner) {
		toQueries(s).Press("X").Has("Kill the connection of thread 1000 on db1", "120,000 changed rows")
		s.Golden("kill-connection-80x24", false).Press("Tab").Has("KILL CONNECTION 1000")
		s.Press("n").Notice().Has("nothing was done")
		if len(r.plans) > 0 {
			t.Errorf("ran %v", r.ran())
		}
	})
}

func TestProductionWantsTheNameTyped(t *testing.T) {
	onKill(t, steady(), console.Options{Production: true}, 80, 24, func(s *screen, r *fakeRunner) {
		toQueries(s).Press("x").Has("PRODUCTION: one level stricter", "Type db1 and Enter").Press("y", "Enter").Has("nothing was run").Golden("kill-production-80x24", false)
		if len(r.plans) > 0 {
			t.Fatalf("y ran %v in production", r.ran())
		}
		s.Tick(1).Press("db1", "Enter").Has("── Running  ")
		if len(r.plans) != 1 {
			t.Errorf("ran %v", r.ran())
		}
	})
}

func TestDisabledKillKeysSayWhy(t *testing.T) {
	for name, c := range map[string]struct {
		opt console.Options
		why string
	}{
		"read-only":  {console.Options{ReadOnly: true, FakeRunner: &fakeRunner{}}, "read-only mode"},
		"no cluster": {console.Options{}, "not connected to a live cluster"},
	} {
		watch(t, steady(), c.opt, 120, 24, func(s *screen) {
			toQueries(s.Tick(2))
			for _, key := range []string{"x", "X", "\x0b", "\x18"} {
				if s.Press(key).Notice().Has(c.why); t.Failed() {
					t.Fatalf("%s: key %q", name, key)
				}
			}
			s.Press("?").helpSays("kill the query of the selected thread; asks first (" + c.why)
		})
	}
	onKill(t, steady(), console.Options{}, 80, 24, func(s *screen, _ *fakeRunner) {
		s.Press("X").Notice().Has("X: no thread selected")
		s.Press("\x0b").Notice().Has("Ctrl-K: no filter set: this would kill every thread")
	})
}

func TestAProtectedThreadCannotBeChosen(t *testing.T) {
	w := steady().on("db1", 0, func(n *model.Node) {
		n.Sample.Processes.Rows[0].State = "applied write set"
	})
	onKill(t, w, console.Options{}, 100, 24, func(s *screen, _ *fakeRunner) {
		toQueries(s).Press("x").Notice().Has("killing it breaks replication on this node")
	})
}

func TestAThreadThatEndsUnderTheDialogIsNotKilled(t *testing.T) {
	w := steady().on("db1", 4, func(n *model.Node) { n.Sample.Processes.Rows = nil })
	onKill(t, w, console.Options{}, 80, 24, func(s *screen, r *fakeRunner) {
		toQueries(s).Press("x").Has("Run this?").Tick(2).
			Has("thread 1000 on db1", "its connection has", "REFUSED", "Kill the query of thread 1000").Lacks("Run this?")
		s.Golden("kill-gone-80x24", false).Press("y").Notice().Has("Nothing was run")
		if len(r.plans) > 0 {
			t.Errorf("ran %v", r.ran())
		}
	})
}

func TestAnotherStatementOfTheSameThreadIsNotWhatWasChosen(t *testing.T) {
	w := steady().on("db1", 4, func(n *model.Node) {
		p := &n.Sample.Processes.Rows[0]
		p.QueryID, p.Time, p.Query = model.N(99), time.Second, "UPDATE accounts SET balance = 0"
	})
	onKill(t, w, console.Options{}, 80, 24, func(s *screen, r *fakeRunner) {
		toQueries(s).Press("x", "Tab").Tick(2).Has("REFUSED", "running another one").Lacks("KILL QUERY ID 99")
		s.Press("Esc", "Esc").Tick(1).Press("End", "X", "Tab").Has("KILL CONNECTION 1000").Press("y")
		if got := r.ran(); !slices.Equal(got, []string{"db1: KILL CONNECTION 1000"}) {
			t.Errorf("ran %q", got)
		}
	})
}

func TestAllThatMatchTheFilterAreKilledTogetherAndOnesThatComeLaterAreNot(t *testing.T) {
	w := cluster(3)
	w.threads = 3
	w.with(func(tick uint64, n *model.Node) {
		for i := range n.Sample.Processes.Rows[:3] {
			p := &n.Sample.Processes.Rows[i]
			p.QueryID, p.Time = model.N(int64(100+i)), time.Duration(tick)*time.Second
		}
		for i := range n.Sample.Slow.Transactions.Rows {
			n.Sample.Slow.Transactions.Rows[i].Modified = 0
		}
		if tick > 3 {
			late := n.Sample.Processes.Rows[1]
			late.ID, late.QueryID, late.Time = 9000, model.N(900), time.Second
			n.Sample.Processes.Rows = append(n.Sample.Processes.Rows, late)
		}
	})
	onKill(t, w, console.Options{}, 120, 40, func(s *screen, r *fakeRunner) {
		s.Press("/", "shop_web", "Enter", "\x0b").Has("Kill 6 queries on 3 nodes", "Type shop-prod and Enter")
		s.Golden("kill-many-120x40", false)
		s.Tick(2).Has("Kill 6 queries").Lacks("9000").Press("shop-prod", "Enter")
		if got := r.ran(); len(got) != 6 || strings.Contains(fmt.Sprint(got), "900") {
			t.Errorf("ran %q", got)
		}
	})
}

func TestOnAFrozenFrameWhatIsChosenIsWhatIsShown(t *testing.T) {
	w := steady().on("db1", 4, func(n *model.Node) {
		p := &n.Sample.Processes.Rows[0]
		p.QueryID, p.Time, p.Query = model.N(99), time.Second, "UPDATE accounts SET balance = 0"
	})
	onKill(t, w, console.Options{}, 80, 24, func(s *screen, r *fakeRunner) {
		toQueries(s).Press("z").Tick(3).Press("x", "Tab").Has("REFUSED", "running another one")
		s.Lacks("ID 99").Press("y")
		if len(r.plans) > 0 {
			t.Errorf("ran %v", r.ran())
		}
	})
}

func TestAPrivateScreenHasNoLiteralInTheDialogOfAKill(t *testing.T) {
	onKill(t, steady(), console.Options{Privacy: true}, 80, 24, func(s *screen, _ *fakeRunner) {
		toQueries(s).Press("x", "Tab").Has("KILL QUERY ID 7", "created_at > ?").Lacks("2026-01-01")
		s.Golden("kill-privacy-80x24", false)
	})
}

func TestAThreadCanBeKilledFromItsDetailWhichStaysOpenBehindTheDialog(t *testing.T) {
	onKill(t, steady(), console.Options{}, 120, 30, func(s *screen, r *fakeRunner) {
		toQueries(s).Press("Enter").Has("Thread 1000 on db1").Press("X").Has("Kill the connection of thread 1000 on db1").Press("n").Has("Thread 1000 on db1").Lacks("Run this?")
		s.Press("x", "y").Has("── Running  ")
		if got := r.ran(); !slices.Equal(got, []string{"db1: KILL QUERY ID 7"}) {
			t.Errorf("ran %q", got)
		}
	})
}

func TestTheFooterNamesTheKeysThatKillAndWhyTheyAreDead(t *testing.T) {
	for _, c := range []struct {
		name  string
		opt   console.Options
		press []string
		says  []string
		pane  string
	}{
		{"nothing chosen", console.Options{FakeRunner: &fakeRunner{}}, nil, []string{"x X kill: select a thread", "? help"}, "1"},
		{"a thread", console.Options{FakeRunner: &fakeRunner{}}, []string{"j"}, []string{"x kill query", "X kill connection", "Enter open", "Space tag", "? help"}, "4"},
		{"tagged ones", console.Options{FakeRunner: &fakeRunner{}}, []string{"j", " ", " "}, []string{"x kill 2 queries", "X kill 2 connections", "? help"}, "4"},
		{"a filter", console.Options{FakeRunner: &fakeRunner{}}, []string{"/", "report", "Enter"}, []string{"Ctrl-K Ctrl-X kill all 3", "? help"}, "4"},
		{"read-only", console.Options{ReadOnly: true, FakeRunner: &fakeRunner{}}, []string{"j"}, []string{"x X kill: read-only mode", "Enter open", "? help"}, "4"},
		{"an applier", console.Options{FakeRunner: &fakeRunner{}}, []string{"I", "End"}, []string{"x X kill: protected thread"}, "4"},
		{"a lock's root", console.Options{FakeRunner: &fakeRunner{}}, []string{"Home"}, []string{"x kill query", "X kill connection", "Enter open", "r root"}, "6"},
		{"locks, read-only", console.Options{ReadOnly: true, FakeRunner: &fakeRunner{}}, []string{"Home"}, []string{"x X kill: read-only mode", "r root"}, "6"},
		{"detail", console.Options{FakeRunner: &fakeRunner{}, Inspector: &fakeInspector{}}, []string{"j", "Enter"}, []string{"Esc back", "x kill query", "X kill connection", "e explain", "y copy"}, "4"},
		{"detail, read-only", console.Options{ReadOnly: true, FakeRunner: &fakeRunner{}, Inspector: &fakeInspector{}}, []string{"j", "Enter"}, []string{"x X kill: read-only mode", "e explain"}, "4"},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := steady()
			if c.pane == "6" {
				w = lockChain()
			}
			watch(t, w, c.opt, 160, 24, func(s *screen) {
				s.Tick(2).Press(c.pane).Press(c.press...).Tick(1).Row(-1).Has(c.says...)
			})
		})
	}
}

func TestABlankColumnOfBlockersLeavesItsRoomToTheQuery(t *testing.T) {
	watch(t, steady(), console.Options{}, 80, 24, func(s *screen) {
		s.Tick(2).Press("4").Line("query").Lacks("blocked by").Line("report").Has("SELECT customer_id, SUM(total) FROM")
	})
	watch(t, lockChain(), console.Options{}, 80, 24, func(s *screen) { s.Tick(2).Press("4").Line("query").Has("blocked by") })
}

func TestCopiesAreOneRowOnWhichAKillActs(t *testing.T) {
	w := cluster(1).with(func(_ uint64, n *model.Node) {
		n.Sample.Processes.Rows = []model.Process{client(80, 2, "Sending data", "SELECT * FROM other")}
		for id := range uint64(5) {
			query := fmt.Sprint("SELECT * FROM t WHERE v = ", id)
			n.Sample.Processes.Rows = append(n.Sample.Processes.Rows, client(91+id, 9, "Sending data", query))
		}
	})
	for _, keys := range [][]string{{"1", "Down", "Down"}, {"4", "Home"}} {
		r := &fakeRunner{}
		watch(t, w, console.Options{FakeRunner: r}, 80, 24, func(s *screen) {
			s.Tick(2).Press(keys...).Has("×5").Lacks(" 92 ").Press("Enter").Tick(1).Has(" 92 ").Lacks("×5")
			s.Press("Esc").Press(keys[1:]...).Tick(1).Press("X").Has("×5", "from t").Press("db1", "Enter")
			if got := r.ran(); len(got) != 5 || slices.Contains(got, "db1: KILL CONNECTION 80") {
				t.Errorf("ran %q", got)
			}
		})
	}
}

func TestAFoldedRowStandsForNoThreadOfAnotherRow(t *testing.T) {
	w := cluster(1).with(func(_ uint64, n *model.Node) {
		n.Sample.Processes.Rows = nil
		for id := range uint64(6) {
			n.Sample.Processes.Rows = append(n.Sample.Processes.Rows, client(91+id, 9, "Updating", "DELETE FROM t"))
		}
		n.Sample.Slow.Transactions.Rows = []model.Transaction{{Thread: 96, State: "RUNNING", Modified: 20_000}}
	})
	s := staticShell(t, w, console.Options{}, 2)
	q := statements.NewQueries(&s.Env)
	q.Refresh()
	if _, sweeps := q.SelectedStatement(); sweeps || len(q.SelectedThreads()) != 5 {
		t.Errorf("all copies are killed: %t; %d threads are selected", sweeps, len(q.SelectedThreads()))
	}
	q.Tag(nil)
	if len(q.List.Tags) != 5 {
		t.Errorf("tagged: %v", q.List.Tags)
	}
}

// stopsWrites has no node commit before a tick. From then on, the clients commit at some rate.
func stopsWrites(until uint64, rate float64) *world {
	w := steady().with(func(tick uint64, n *model.Node) {
		if n.Rates.Committed = model.R(rate); tick < until {
			n.Rates.Committed = model.R(0)
		}
	})
	w.diagnose = func(s *model.Snapshot) {
		if s.Tick < until {
			f := model.Finding{Rule: "no-writes", Level: model.LevelCritical, Title: "No writes for 9s", Timed: true}
			s.Findings, s.Headline = []model.Finding{f}, model.Headline{Level: f.Level, Text: f.Title}
		}
	}
	return w
}

func TestAKillDuringAStopIsJudgedByTheWrites(t *testing.T) {
	for name, w := range map[string]*world{
		"kill-in-vain-80x24": stopsWrites(99, 0), "kill-helped-80x24": stopsWrites(5, 60),
		"kill-no-writers-80x24": stopsWrites(5, 0),
		"kill-unmeasured-80x24": stopsWrites(5, 0).with(func(tick uint64, n *model.Node) {
			if tick >= 5 {
				n.Rates.Committed = model.Real{}
			}
		}),
	} {
		onKill(t, w, console.Options{}, 80, 24, func(s *screen, r *fakeRunner) {
			r.finish = true
			toQueries(s).Press("X", "y").Has("Finished")
			s.Tick(5)
			s.Golden(name, false)
		})
	}
}
