package ui

import (
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
)

func TestTheConsoleGoesBackToWhatItHasShown(t *testing.T) {
	watch(t, cluster(3), console.Options{}, 120, 30, func(s *screen) {
		at := s.Tick(20).Text()
		s.Tick(40).Press("@", "40s", "Enter").Has("PAST, 4").Row(0).Has("12:00:20")
		for y, line := range s.Text()[3:17] { // nodes and threads
			if line != at[y+3] {
				t.Errorf("line %d was %q and is %q", y, at[y+3], line)
			}
		}
		s.Press("[").Row(0).Has("12:00:19")
		s.Press("]", "]").Row(0).Has("12:00:21")
		s.Tick(2).Row(0).Has("12:00:21")
		s.Press("4").Has("── Queries").Press("z").Lacks("PAST").Row(0).Has("12:01:02")
	})
}

func TestTheLastStepForwardIsThePresent(t *testing.T) {
	watch(t, cluster(3), console.Options{}, 120, 30, func(s *screen) {
		s.Tick(5).Press("[").Has("PAST").Press("]").Lacks("PAST").Tick(1).Row(0).Has("12:00:06")
		s.Press("@", "nonsense", "Enter").Row(-1).Has("invalid time")
	})
}

func TestATimeOfDayIsTheLastOne(t *testing.T) {
	now := time.Date(2026, 12, 18, 0, 10, 0, 0, time.Local)
	for text, want := range map[string]time.Time{
		"3m": now.Add(-3 * time.Minute), "3m ago": now.Add(-3 * time.Minute), "00:05": now.Add(-5 * time.Minute), "23:50": now.Add(-20 * time.Minute),
	} {
		if got, ok := TimeOf(text, now); !ok || !got.Equal(want) {
			t.Errorf("%s is %v", text, got)
		}
	}
}

func TestATimeThatIsNotRememberedIsNotTakenForOneThatIs(t *testing.T) {
	watch(t, cluster(3), console.Options{}, 120, 30, func(s *screen) {
		s.Tick(20).Press("@", "5m", "Enter").Row(-1).Has("no history for").Has("the oldest snapshot, at 12:00:01")
		s.Press("@", "0s", "Enter").Lacks("PAST").Tick(1).Row(0).Has("12:00:21")
	})
}

func TestAFrozenScreenTellsThatItGotWorse(t *testing.T) {
	watch(t, incident(), console.Options{}, 80, 24, func(s *screen) {
		s.Tick(2).Press("z").Row(1).Has("PAUSED").Lacks("now ")
		s.Tick(25).Row(1).Has("old, now WARNING")
		s.Press("z", "[").Row(1).Has("PAST").Lacks("now ")
	})
}

func TestNoProcedureIsLedFromThePast(t *testing.T) {
	opt := console.Options{Recovery: &fakeGuide{move: doneMove()}, FakeRunner: &fakeRunner{}}
	watch(t, cluster(3), opt, 120, 30, func(s *screen) {
		s.Tick(5).Press("[", "Esc").Row(-1).Has("kill: not in the past").Has("z present")
		s.Press("R").Row(-1).Has("the screen shows the past")
		s.Press("z", "R").Has("── Recovery")
	})
}

func TestAPausedScreenIsNotThePresent(t *testing.T) {
	watch(t, cluster(3), console.Options{}, 120, 30, func(s *screen) {
		s.Tick(5).Press("z").Tick(5).Press("]").Row(0).Has("12:00:06")
		s.Press("]", "]", "]", "]").Lacks("PAST").Lacks("PAUSED").Row(0).Has("12:00:10")
		s.Press("]").Row(-1).Has("this is the present")
	})
}

func TestThePastOfALargeClusterIsSteppedThroughWhole(t *testing.T) {
	large := cluster(3)
	large.threads = 700
	watch(t, large, console.Options{}, 120, 30, func(s *screen) {
		s.Tick(8).Press("[").Row(0).Has("12:00:06")
		s.Press("[").Row(0).Has("12:00:03")
		s.Press("]").Row(0).Has("12:00:06")
		s.Press("]").Lacks("PAST").Row(0).Has("12:00:08")
	})
}

func TestGraphsReachAsFarBackAsTheConsoleRemembers(t *testing.T) {
	watch(t, bare(), console.Options{}, 120, 70, func(s *screen) {
		s.Tick(200).Press("2", "z").Past(1800).Lacks("nothing yet").Row(0).Has("12:03:20")
		s.Has("up to 3m").Press("z", "@", "12:15", "Enter").Has("up to 15m").Press("[", "@", "12:03", "Enter").Has("up to 3m")
	})
}

func TestTopQueriesAreThoseOfTheMomentShown(t *testing.T) {
	watch(t, cluster(3), console.Options{}, 160, 50, func(s *screen) {
		for _, table := range []string{"earlier_table", "later_table"} {
			for range 40 {
				snap := s.world.Next()
				rows := &snap.Nodes[0].Sample.Processes.Rows
				*rows = append(slices.Clone(*rows), model.Process{ID: 999, User: "app", Command: "Query", Query: "SELECT 1 FROM " + table})
				s.feed.ch <- snap
				time.Sleep(5 * time.Millisecond)
			}
		}
		s.Press("5", "@", "45s", "Enter").Has("PAST", "earlier_table").Lacks("later_table")
	})
}
