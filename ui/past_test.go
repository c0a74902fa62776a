package ui

import (
	"context"
	"errors"
	"iter"
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/timeline"
	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis"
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
		if got, err := timeline.ParseBound(text); err != nil || !got.In(time.Local, now).Equal(want) {
			t.Errorf("%s: got %v and %v, want %v", text, got, err, want)
		}
	}
}

func TestATimeThatIsNotRememberedIsNotTakenForOneThatIs(t *testing.T) {
	watch(t, cluster(3), console.Options{}, 120, 30, func(s *screen) {
		s.Tick(20).Press("@", "5m", "Enter").Notice().Has("no history for").Has("the oldest snapshot, at 12:00:01")
		s.Press("@", "2d", "Enter").Notice().Has("no history for 2026-02-2")
		s.Press("@", noon.Add(15*time.Second).Local().Format(time.DateTime), "Enter").Has("PAST").Has("12:00:15")
		s.Press("@", "0s", "Enter").Lacks("PAST").Tick(1).Row(0).Has("12:00:21")
	})
}

func TestAFrozenScreenTellsThatItGotWorse(t *testing.T) {
	watch(t, incident(), console.Options{}, 80, 24, func(s *screen) {
		s.Tick(2).Press("z").Row(1).Has("PAUSED").Lacks("now ")
		s.Tick(25).Row(1).Has("old, now WARNING")
		s.Press("z", "[").Row(2).Has("PAST").Lacks("now ")
	})
}

func TestNoProcedureStartsWhileRewound(t *testing.T) {
	opt := console.Options{Recovery: &fakeGuide{move: doneMove()}, FakeRunner: &fakeRunner{}}
	watch(t, cluster(3), opt, 120, 30, func(s *screen) {
		s.Tick(5).Press("[", "1").Row(-1).Has("kill: not in the past").Has("z present")
		s.Press("R").Notice().Has("the screen shows the past")
		s.Press("z", "R").Has("── Recovery")
	})
}

func TestAPausedScreenIsNotThePresent(t *testing.T) {
	watch(t, cluster(3), console.Options{}, 120, 30, func(s *screen) {
		s.Tick(5).Press("z").Tick(5).Press("]").Row(0).Has("12:00:06")
		s.Press("]", "]", "]", "]").Lacks("PAST").Lacks("PAUSED").Row(0).Has("12:00:10")
		s.Press("]").Notice().Has("this is the present")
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
	t.Parallel()
	testkit.SkipIfShort(t)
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

// eventful is a cluster that has trouble from its 30th second to its 60th, and more load from then on.
func eventful() *world {
	w := cluster(3).on("db2", 30, func(n *model.Node) {
		if n.Sample.At.Before(noon.Add(59 * time.Second)) {
			n.Sample.Status.LocalState = model.N(int64(model.StateDonor))
		}
	}).on("db3", 60, func(n *model.Node) { n.Rates.Questions = model.R(90_000) })
	w.diagnose = func(s *model.Snapshot) {
		if s.Tick >= 30 {
			s.Events = []model.Event{{Number: 1, At: noon.Add(30 * time.Second), Text: "db2 began to donate"}}
		}
		if s.Tick >= 30 && s.Tick < 60 {
			s.Findings = []model.Finding{{Rule: "donor", About: "db2", Level: model.LevelWarning, Title: "db2 donates"}}
			s.Headline = diagnosis.Verdict(s)
		}
	}
	return w
}

func TestOneKeyTellsWhatChangedSinceTheMomentShown(t *testing.T) {
	watch(t, eventful(), console.Options{}, 120, 30, func(s *screen) {
		s.Tick(80).Press("@", "40s", "Enter", "Z").
			Has("What changed from 12:00:40 to now", "over", "▲ db2 donates", "Synced, was Donor", "queries/s on db3")
		s.Lacks("began to donate").Press("{").Has("from 12:00:30").Press("[").Has("from 12:00:29", "began to donate").Lacks("Synced, was Donor", "▲ db2 donates")
		s.Press("Tab", "{").
			Has("from 12:00:29 to 12:00:30", "▲ db2 donates", "Donor/Desynced, was Synced").Lacks("queries/s on db3")
		s.Press("Esc").Row(0).Has("12:00:40").Press("z", "Z").Row(-1).Has("Changes since", "12:00:40")
		s.Press("Enter").Has("What changed from 12:00:40 to now")
	})
}

func TestADeployIsNamedAndLeadsToItsStatement(t *testing.T) {
	watch(t, cluster(3), console.Options{}, 80, 24, func(s *screen) {
		s.Tick(60)
		for i := range uint64(40) {
			snap := s.world.Next()
			rows := &snap.Nodes[0].Sample.Processes.Rows
			for k := range uint64(5) {
				call := model.Process{ID: 9000 + 5*i + k, User: "shop", Command: "Execute", Query: "SELECT 1 FROM deployed"}
				*rows = append(slices.Clone(*rows), call)
			}
			s.feed.ch <- snap
			time.Sleep(5 * time.Millisecond)
		}
		s.Press("Z", "2h", "Enter").Row(-1).Has("12:00:01")
		s.Press("Esc", "Z", "40s", "Enter").Has("select ? from deployed")
		s.Press("Enter").Has("── Statement", "deployed").Press("Esc").Has("What changed")
	})
}

func TestHomeAndEndGoToTheEndsOfThePast(t *testing.T) {
	watch(t, cluster(3), console.Options{}, 120, 30, func(s *screen) {
		s.Tick(20).Press("@", "Home").Row(0).Has("12:00:01").Press("@", "End").Lacks("PAST").Row(0).Has("12:00:20")
	})
}

func TestTheRememberedPastIsBundledWithEachEventOnce(t *testing.T) {
	taken, events := 0, map[uint64]int{}
	opt := console.Options{Past: recordedPast(cluster(3), 1, -10*time.Second), Bundle: func(_ context.Context, past iter.Seq[*model.Snapshot]) (string, error) {
		for s := range past {
			taken++
			for _, e := range s.Events {
				events[e.Number]++
			}
		}
		return "written: /tmp/x.tar.gz", nil
	}}
	watch(t, splitBrain(), opt, 120, 30, func(s *screen) {
		s.Tick(30).Press("w").Notice().Has("/tmp/x.tar.gz")
	})
	if taken != 90 || len(events) != 31 {
		t.Errorf("%d snapshots, %d events", taken, len(events))
	}
	for number, times := range events {
		if times != 1 {
			t.Errorf("event %d comes %d times", number, times)
		}
	}
}

func TestAFailedBundleIsReported(t *testing.T) {
	opt := console.Options{Bundle: func(context.Context, iter.Seq[*model.Snapshot]) (string, error) {
		return "", errors.New("permission denied")
	}}
	watch(t, cluster(3), opt, 120, 30, func(s *screen) { s.Tick(5).Press("w").Notice().Has("permission denied") })
}
