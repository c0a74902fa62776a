package ui

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
)

// losing gives a world deadlocks on db1 and db2, and conflicts on db3.
func losing(w *world) *world {
	deadlock := func(at time.Time, times int64, table string) model.Deadlock {
		party := func(user, sql string, victim bool) model.DeadlockParty {
			return model.DeadlockParty{
				Thread: 77, User: user, Host: "10.4.1.12", Query: sql + "'anna@example.org'", Normal: sql + "?",
				Table: "shop." + table, Index: "PRIMARY", Mode: "X locks rec but not gap", Victim: victim,
			}
		}
		return model.Deadlock{At: at, Times: times, Streak: times, Parties: []model.DeadlockParty{
			party("cleaner", "DELETE FROM "+table+" WHERE mail = ", false), party("seller", "UPDATE "+table+" SET n = 0 WHERE mail = ", true),
		}}
	}
	for _, name := range []string{"db1", "db2"} {
		w = w.on(name, 1, func(n *model.Node) {
			at := n.Sample.At.Add(-2 * time.Second)
			n.Sample.Slow.Deadlocks = &model.Deadlocks{
				Total: model.N(40), Missed: 6, Bursts: []model.DeadlockBurst{{From: at.Add(-9 * time.Second), To: at, Count: 2}},
				Seen: []model.Deadlock{deadlock(at, 17, "stock"), deadlock(at.Add(-time.Hour), 1, "carts")},
			}
		})
	}
	return w.on("db3", 1, func(n *model.Node) {
		n.Rates.CertFailures, n.Sample.Status.CertFailures = model.R(0.5), model.N(310)
		n.Rates.BFAborts = model.R(0.3)
		put(n, model.Process{ID: 990, User: "seller", Command: "Killed"})
		suspect := model.Suspect{Text: "UPDATE `counters` SET `n` = ?", Errors: 12, At: n.Sample.At}
		n.Sample.Slow.Conflicts = &model.Conflicts{Suspects: []model.Suspect{suspect}}
		n.Aborts = &model.Aborts{Seen: []model.Abort{
			{At: n.Sample.At, Times: 9, Winner: "UPDATE counters SET n = ?", Victim: "INSERT INTO visits VALUES (?)"},
			{At: n.Sample.At, Times: 2, Winner: "UPDATE counters SET n = ?"},
		}}
	})
}

func TestDeadlocksAndConflictsLookAsTheyDid(t *testing.T) {
	for _, size := range [][2]int{{80, 24}, {160, 50}} {
		name := fmt.Sprintf("locks-deadlocks-colour-%dx%d", size[0], size[1])
		watch(t, losing(lockScenes["calm"]()), console.Options{}, size[0], size[1], func(s *screen) { s.Press("6").Tick(3).Golden(name, true) })
	}
}

func TestDeadlocksOfAllNodesAreFoldedAndOpened(t *testing.T) {
	watch(t, losing(lockChain()), console.Options{NoColor: true}, 160, 50, func(s *screen) {
		s.Press("6").Tick(2).Line("db1,db2").Has("34", "shop.stock (PRIMARY)", "cleaner, seller")
		s.Press("Down", "D", "Down").Tick(1)
		if !strings.Contains(s.Selected(), "shop.carts") {
			t.Fatalf("selected: %q", s.Selected())
		}
		s.Press("Enter").Has("DELETE FROM carts WHERE mail = 'anna@example.org'").Lacks("shop.stock")
		s.Press("Esc", "D")
		if !strings.Contains(s.Selected(), "501") {
			t.Errorf("back in the trees: %q", s.Selected())
		}
		s.Press("Esc", "/", "carts", "Enter").Has("shop.carts").Lacks("shop.stock")
	})
}

func TestPrivacyHoldsForDeadlocks(t *testing.T) {
	watch(t, losing(lockScenes["calm"]()), console.Options{NoColor: true}, 160, 50, func(s *screen) {
		s.Press("6", "P").Tick(2).Has("shop.stock").Lacks("anna", "cleaner", "seller", "10.4.1.12")
		s.Press("Enter").Has("shop.stock").Lacks("anna", "cleaner", "seller", "10.4.1.12")
	})
}

func TestDeadlocksFitEveryScreen(t *testing.T) {
	for _, size := range [][2]int{{40, 10}, {60, 12}, {80, 24}} {
		watch(t, losing(metadataPileUp()), console.Options{NoColor: true}, size[0], size[1], func(s *screen) {
			s.Press("6").Tick(2).Press("D", "Down").Has("Locks")
		})
	}
}
