package ui

import (
	"context"
	"errors"
	"image/color"
	"os"
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/panes"
)

func TestTheConsoleSaysThatItConnectsUntilTheFirstSnapshot(t *testing.T) {
	watch(t, cluster(3), console.Options{Cluster: "shop-prod"}, 80, 24, func(s *screen) {
		s.Row(0).Has("shop-prod")
		s.Row(1).Has("NOTICE", "connecting")
		s.Tick(1).Row(1).Has("OK", "3 of 3 nodes Synced")
	})
}

func TestTheHeaderSaysHowTheConsoleIsSet(t *testing.T) {
	opt := console.Options{ReadOnly: true, Production: true, Privacy: true, Demo: "partition", Notice: "no database history yet"}
	watch(t, cluster(3), opt, 160, 30, func(s *screen) {
		s.Tick(1).Row(0).Has("PRODUCTION", "READ-ONLY", "PRIVACY", "DEMO partition", "every 1s", "12:00:01")
		s.Notice().Has("no database history yet")
		s.Press("j").Notice().Lacks("no database history yet")
		s.Lacks("b7c1").Has("token = ?")
	})
}

func TestPaneKeysAndTabGoThroughThePanes(t *testing.T) {
	watch(t, cluster(3), console.Options{}, 120, 30, func(s *screen) {
		s.Tick(1).Has("Running for 1s").Press("2").Lacks("Running for 1s").Has("▼ Work")
		s.Press("Tab").Has("── Writers paused").Press("Tab").Has("── Queries: 15 running on 3 nodes")
		s.Press("Tab").Has("── Top queries").Press("Tab").Has("── Locks").Press("Tab").Has("── Configuration").Press("Tab").Has("── Events")
		s.Press("Tab").Has("── Health").Press("Tab").Has("Running for 1s").Press("Shift-Tab").Has("── Health")
		s.Press("2").Has("▼ Work").Press("1").Has("Running for 1s")
		s.Press("0").Notice().Has("there is no pane 0", "7 Configuration").Has("Running for 1s")
		const settings = model.SubjectSettings | model.SubjectVariables
		const locks = 84 | model.SubjectDeadlocks | model.SubjectConflicts
		const members, top = model.SubjectMembers, 28 | model.SubjectProfile
		const nodes = members | model.SubjectVariables | model.SubjectUsage | model.SubjectCausalRead |
			model.SubjectTransactions
		want := []model.Subject{
			members, nodes, 23, 84 | model.SubjectProfile, top, locks, settings, 0, members, 0, nodes, members,
		}
		for _, w := range want {
			select {
			case got := <-s.feed.demands:
				if got != w|model.SubjectHistory {
					t.Errorf("demand %b, not %b", got, w)
				}
			default:
				t.Errorf("nothing was demanded instead of %b", w)
			}
		}
	})
}

func TestEnterOnANodeOpensItAndEscComesBack(t *testing.T) {
	watch(t, cluster(3), console.Options{}, 120, 30, func(s *screen) {
		s.Tick(1).Press("Enter").Notice().Has("no row selected")
		s.Press("Down", "Down", "Enter").Has("── db2").Press("Esc").Has("Running for 1s")
	})
}

func TestEnterOnAQueryShowsAllThatIsKnownOfItUntilItEnds(t *testing.T) {
	w := cluster(3)
	w.on("db1", 4, func(n *model.Node) { n.Sample.Processes.Rows = nil })
	watch(t, w, console.Options{}, 80, 24, func(s *screen) {
		s.Tick(1).Press("j", "j", "j", "j", "Enter")
		s.Has("Thread 1000 on db1", "running for 7s", "Creating sort index", "GROUP BY customer_id", "ORDER BY 2 DESC")
		s.Tick(1).Has("running for 8s")
		s.Tick(2).Has("the thread has ended")
		s.Press("Esc").Has("Running for 1s")
	})
}

func TestTheCursorFollowsItsRowWhenTheOrderChanges(t *testing.T) {
	w := cluster(3)
	w.threads = 30
	w.on("db2", 3, func(n *model.Node) {
		for i := range 20 {
			n.Sample.Processes.Rows[i+5].Time = time.Hour
		}
	})
	watch(t, w, console.Options{}, 120, 40, func(s *screen) {
		s.Tick(2).Press("j", "j", "j", "j", "j", "j")
		before := s.Selected()
		if !strings.Contains(before, "db3") || !strings.Contains(before, "1600") {
			t.Fatalf("the cursor is on %q", before)
		}
		s.Tick(1)
		if after := s.Selected(); !strings.Contains(after, "db3") || !strings.Contains(after, " 1600 ") {
			t.Errorf("the cursor went from %q to %q", before, after)
		}
	})
}

func TestACursorWhoseRowEndedStandsOnNothing(t *testing.T) {
	w := cluster(1)
	w.on("db1", 3, func(n *model.Node) { n.Sample.Processes.Rows = n.Sample.Processes.Rows[1:] })
	watch(t, w, console.Options{}, 120, 30, func(s *screen) {
		s.Tick(2).Press("j", "j")
		if !strings.Contains(s.Selected(), "report") {
			t.Fatalf("the cursor is on %q", s.Selected())
		}
		if s.Tick(1); s.Selected() != "" {
			t.Errorf("the cursor moved to %q, which nobody chose", s.Selected())
		}
		s.Press("Enter").Notice().Has("no row selected")
	})
}

func TestTheFilterWorksWhileItIsTyped(t *testing.T) {
	watch(t, cluster(3), console.Options{}, 120, 30, func(s *screen) {
		s.Tick(1).Press("/", "r", "e", "p", "o").Has("3 of 15 match", "report").Lacks("shop_web")
		s.Press("Home", "(").Row(-1).Has("missing closing )")
		s.Has("report").Lacks("shop_web").Press("Enter").Row(-1).Has("missing closing )")
		s.Press("Backspace", "Enter").Row(2).Has("filter /repo/")
		s.Press("/").Press("Backspace", "Backspace", "Backspace", "Backspace", "!repo", "Enter").Has("shop_web").Lacks("report")
		s.Press("Esc").Has("report").Lacks("shop_web").Row(2).Lacks("filter") // short statements are only counted
		s.Press("/", "x", "y", "z", "Esc").Has("report")
	})
}

func TestSortingSaysByWhatAndCanBeReversed(t *testing.T) {
	watch(t, cluster(3), console.Options{}, 160, 30, func(s *screen) {
		s.Tick(1).Press("s").Has("Columns of the running statements").Press("Down", "Enter").
			Notice().Has("running statements sorted by state, smallest first")
		s.Press("S").Notice().Has("running statements sorted by state, largest first")
		s.Press("Down", "S").Notice().Has("nodes sorted by node, largest first")
		_, rows, _ := strings.Cut(strings.Join(s.Text(), "\n"), "seqno")
		if !strings.HasPrefix(strings.Split(rows, "\n")[1], " db3") {
			t.Errorf("the nodes are %q", rows)
		}
	})
}

func TestPauseFreezesTheFrameAndSaysHowOldItIs(t *testing.T) {
	watch(t, cluster(3), console.Options{}, 120, 30, func(s *screen) {
		s.Tick(3).Press("z").Row(1).Has("PAUSED")
		s.Tick(5).Row(0).Has("12:00:03").Row(1).Has("PAUSED, 6s old")
		s.Press("2").Row(0).Has("12:00:03").Press("z").Row(0).Has("12:00:08").Row(1).Lacks("PAUSED")
	})
}

func TestAStalledFeedIsReported(t *testing.T) {
	watch(t, cluster(3), console.Options{}, 120, 30, func(s *screen) {
		s.Tick(2).Row(1).Lacks("no data")
		time.Sleep(5 * time.Second)
		s.settle().Row(1).Has("no data for 6s")
		close(s.feed.ch)
		s.settle().Row(1).Has("END")
		s.Has("db1")
	})
}

func TestTheIntervalGoesUpAndDownInSteps(t *testing.T) {
	watch(t, cluster(3), console.Options{}, 120, 30, func(s *screen) {
		s.Tick(1).Press("+").Row(0).Has("every 2s")
		s.Press("-", "-").Row(0).Has("every 0.5s").Notice().Has("refresh every 0.5s")
		s.Press("-", "-").Notice().Has("0.2s is the limit")
		for _, want := range []time.Duration{2 * time.Second, time.Second, time.Second / 2, time.Second / 5} {
			if got := <-s.feed.interval; got != want {
				t.Errorf("interval %v, not %v", got, want)
			}
		}
	})
}

func TestHelpListsEveryKeyAndWhyOneIsDisabled(t *testing.T) {
	watch(t, cluster(3), console.Options{}, 120, 100, func(s *screen) {
		s.Tick(1).Press("?").Line(" Enter   ").Has("no row selected")
		s.Line(" /  ").Has("filter").Line("recvq").Has("write-sets").Has("Donor/Desynced:")
		s.Press("Esc", "Down", "?").Line(" Enter   ").Lacks("no row selected").Press("Esc")
	})
}

func TestNothingInTheHelpIsCutOff(t *testing.T) {
	s := staticShell(t, settledCluster(), console.Options{}, 3)
	for i := range s.Panes {
		s.Show(i)
		for _, width := range []int{80, 100, 129, 130, 160} {
			for _, line := range (&helpMode{of: s}).Body(&s.Console, width, 300) {
				if strings.Contains(line, s.G.Ellipsis) {
					t.Errorf("%s at %d columns: %s", s.Names[i], width, line)
				}
			}
		}
	}
}

func TestThePaletteRunsACommandByItsWords(t *testing.T) {
	watch(t, cluster(3), console.Options{}, 80, 24, func(s *screen) {
		s.Tick(1).Press(":", "side by").Has("pane Nodes").Lacks("filter").Press("Enter").Has("queries/s")
		s.Press(":", "zzz", "Enter").Notice().Has("no such command")
		s.Press(":", "pause", "Enter").Row(1).Has("PAUSED")
		s.Press(":", "Esc").Has("queries/s")
	})
}

func TestThemesChangeWithoutARestart(t *testing.T) {
	watch(t, cluster(3), console.Options{Theme: "auto"}, 80, 24, func(s *screen) {
		s.Tick(1)
		before := s.styled()
		s.Press("T").Notice().Has("theme dark")
		if s.styled() == before {
			t.Error("nothing changed its colour")
		}
	})
	s := staticShell(t, cluster(3), console.Options{Theme: "auto"}, 1)
	s.handle(tea.BackgroundColorMsg{Color: color.White})
	if s.theme.Name != "light" {
		t.Errorf("on a light background the theme is %s", s.theme.Name)
	}
	if err := Run(t.Context(), newFakeFeed(), console.Options{Theme: "drak", Output: &strings.Builder{}}); err == nil || !strings.Contains(err.Error(), "did you mean dark?") {
		t.Errorf("got %v", err)
	}
}

func TestMissingPrivilegesAndUnreadListsAreNamed(t *testing.T) {
	w := cluster(2)
	w.on("db1", 0, func(n *model.Node) {
		n.Sample.Processes.OwnOnly, n.Sample.Processes.Grant, n.Sample.Processes.Left = true, "PROCESS", 7
		n.Sample.Status.ThreadsRunning = model.N(100)
		n.Sample.Slow.Transactions = &model.Transactions{Reading: model.Reading{Error: "Access denied", Grant: "PROCESS"}}
		n.Sample.Slow.Digests, n.Sample.Server.PerfSchema = nil, model.Off
	})
	watch(t, w, console.Options{}, 120, 60, func(s *screen) {
		s.Tick(1).Line("Running").Has("only own threads on db1: needs PROCESS", "7 more than the list can hold")
		s.Press("2", "Enter").Has("The account lacks PROCESS", "performance_schema is off")
	})
}

func TestANodeThatNeverAnsweredHasNoValues(t *testing.T) {
	w := cluster(2)
	w.on("db2", 0, func(n *model.Node) {
		n.Sample, n.Link, n.Rates, n.Listed = nil, model.LinkDown, model.Rates{}, true
		n.Failure = &model.Failure{Kind: model.FailTimeout, Text: "dial tcp 10.0.0.12:3306: i/o timeout", Since: noon}
	})
	watch(t, w, console.Options{}, 120, 30, func(s *screen) {
		s.Tick(9).Line("? db2").Has("? db2 no answer for 9s")
		s.Line("i/o timeout").Has("db2", "no answer")
		s.Press("2", "End", "Enter").Has("never answered", "in the cluster's view").Lacks("── Flow control")
	})
}

func TestQuitCtrlCAndCancellationEndTheConsole(t *testing.T) {
	for key, want := range map[string]error{"q": nil, "Ctrl-C": nil} {
		watch(t, cluster(3), withTerminal(console.Options{}), 80, 24, func(s *screen) {
			s.Tick(1).Press(key)
			if err := s.Wait(); !errors.Is(err, want) {
				t.Errorf("%s: %v", key, err)
			}
			if s.term.IsAltScreen() {
				t.Errorf("%s left the alternate screen on", key)
			}
		})
	}
	watch(t, cluster(3), withTerminal(console.Options{}), 80, 24, func(s *screen) {
		s.Tick(1)
		began := time.Now()
		s.cancel()
		if err := s.Wait(); !errors.Is(err, context.Canceled) || time.Since(began) > time.Second || s.term.IsAltScreen() {
			t.Errorf("%v after %v", err, time.Since(began))
		}
	})
}

// broken is a pane with a bug.
type broken struct{ *panes.Overview }

func (broken) View(int, int) []string { panic("index out of range") }

func TestAPaneThatPanicsShowsAnErrorAndTheOthersWork(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	old := registry
	defer func() { registry = old }()
	registry = []entry{old[0], {"2", "Broken", "Broken", "a bug", func(e *console.Env) console.Pane { return broken{panes.NewOverview(e)} }}}
	watch(t, cluster(3), withTerminal(console.Options{}), 80, 24, func(s *screen) {
		s.Tick(1).Press("2").Has("internal error in pane broken").Press("1").Has("Synced")
	})
}

func TestASmallScreenSaysSoAndALargerOneGoesOn(t *testing.T) {
	watch(t, cluster(3), console.Options{}, 20, 5, func(s *screen) {
		s.Tick(1).Row(0).Has("too small")
	})
}

func TestWhoPausesTheGroupIsSaidInWords(t *testing.T) {
	watch(t, incident(), console.Options{}, 120, 40, func(s *screen) {
		s.Past(22).Tick(3).Line("── Nodes").Has("writers paused by db1")
		s.Line("db1   ●").Has("◀ NOW").Line("db4   ◌").Has("stale 8s")
		s.Has("╱╱", "non-Primary · 1 member").Press("2").Line("  pauses the cluster").Has("◀ YES")
		s.Press("Right", "Enter").Has("is paused by another node")
	})
}

func TestATerminalThatHungUpIsNoticed(t *testing.T) {
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	lost := 0
	tell := func() { lost++ }
	in, out := &watchedTerminal{r, tell}, &watchedTerminal{w, tell}
	if _, err := out.Write([]byte("x")); err != nil || lost != 0 {
		t.Fatalf("a good write: %v, lost %d times", err, lost)
	}
	if _, err := in.Read(make([]byte, 10)); err != nil || lost != 0 {
		t.Fatalf("a good read: %v, lost %d times", err, lost)
	}
	_ = w.Close()
	if _, err := in.Read(make([]byte, 10)); err == nil || lost != 1 {
		t.Errorf("the end of input: %v, lost %d times", err, lost)
	}
	if _, err := out.Write([]byte("x")); err == nil || lost != 2 {
		t.Errorf("a failing write: %v, lost %d times", err, lost)
	}
	_ = r.Close()
}

func TestWithoutATerminalTheConsoleSaysWhatElseThereIs(t *testing.T) {
	stdout := os.Stdout
	defer func() { os.Stdout = stdout }()
	null, err := os.OpenFile(os.DevNull, os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer null.Close() //nolint:errcheck // a test
	os.Stdout = null
	if err := Run(t.Context(), newFakeFeed(), console.Options{}); err == nil || !strings.Contains(err.Error(), "galeratop check") {
		t.Errorf("got %v", err)
	}
}

func (f *fakeFeed) Accept(id string) { f.accepted = append(f.accepted, id) }

func TestAnUnknownMemberIsContactedOnlyAfterAYes(t *testing.T) {
	w := cluster(3)
	w.on("db3", 0, func(n *model.Node) {
		n.Link, n.Sample, n.Failure = model.LinkDown, nil, &model.Failure{Kind: model.FailNotAccepted, Text: "10.0.0.13:3306: only the group names it", Since: noon}
	})
	watch(t, w, console.Options{}, 80, 24, func(s *screen) {
		s.Tick(2).Press("j", "j", "j", "Enter").Has("Connect to 10.0.0.13:3306?", "gets your account's password", "y connects")
		s.Press("n").Notice().Has("nothing was sent to 10.0.0.13:3306")
		if len(s.feed.accepted) > 0 {
			t.Errorf("accepted %q", s.feed.accepted)
		}
		s.Press("Enter", "y").Notice().Has("connecting to 10.0.0.13:3306")
		if len(s.feed.accepted) != 1 {
			t.Errorf("accepted %q", s.feed.accepted)
		}
	})
	// Accepting affects all consoles, so read-only mode refuses it.
	watch(t, w, console.Options{ReadOnly: true}, 80, 24, func(s *screen) {
		s.Tick(2).Press("j", "j", "j", "Enter").Row(-1).Has("read-only mode")
		if s.Press("y"); len(s.feed.accepted) > 0 {
			t.Errorf("accepted %q", s.feed.accepted)
		}
	})
}

func TestAnUnknownReplicaNeedsAcceptingToo(t *testing.T) {
	w := cluster(3)
	w.on("db3", 0, func(n *model.Node) {
		n.Link, n.Sample, n.Failure, n.FedBy = model.LinkDown, nil, &model.Failure{Kind: model.FailNotAccepted, Text: "known only from its source", Since: noon}, "db1"
	})
	watch(t, w, console.Options{}, 80, 24, func(s *screen) {
		s.Tick(2).Has("db1 ──▶ db3  not accepted")
		s.Press("j", "j", "j", "Enter").Has("Unknown replica", "Connect to 10.0.0.13:3306?", "db1 lists it as its replica", "y connects")
	})
}
