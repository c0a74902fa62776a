package ui

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/diagnosis"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
)

func TestPanesOfTheDiagnosisLookAsTheyDid(t *testing.T) {
	looks := map[string]console.Options{"colour": {}, "ascii": {NoColor: true, ASCII: true}}
	for look, opt := range looks {
		for _, size := range sizes {
			if look == "ascii" && size[0] != 80 {
				continue
			}
			name := fmt.Sprintf("%s-%dx%d", look, size[0], size[1])
			t.Run(name, func(t *testing.T) {
				watch(t, splitBrain(), opt, size[0], size[1], func(s *screen) {
					s.Past(27).Tick(3).Golden("overview-split-"+name, look == "colour")
					s.Press("v").Golden("explain-split-"+name, look == "colour").uncoloured(look != "colour")
					s.Press("Esc", "8").Golden("events-split-"+name, look == "colour").uncoloured(look != "colour")
				})
				watch(t, stall(), opt, size[0], size[1], func(s *screen) {
					s.Past(57).Tick(3).Press("3").Golden("flow-stall-"+name, look == "colour").uncoloured(look != "colour")
				})
				watch(t, joining(), opt, size[0], size[1], func(s *screen) {
					s.Past(27).Tick(3).Golden("overview-joining-"+name, look == "colour").uncoloured(look != "colour")
				})
				watch(t, cluster(3), opt, size[0], size[1], func(s *screen) {
					s.Past(27).Tick(3).Press("3").Golden("flow-calm-"+name, look == "colour")
				})
			})
		}
	}
}

func TestTheVerdictSaysForHowLongAndIsNotCutBeforeTheCounts(t *testing.T) {
	for _, width := range []int{80, 160} {
		watch(t, splitBrain(), console.Options{}, width, 24, func(s *screen) {
			s.Tick(17).Row(1).Lacks(" for ").Row(-1).Lacks("v why")
			s.Tick(13).Row(1).Has("✗ CRITICAL", "Split brain: db1, db2", "(+1 more)", "for 12s").Row(-1).Has("v why")
		})
	}
}

func TestTheVerdictShowsItsCauseWhateverTheServersAreCalled(t *testing.T) {
	const broken = "%s stopped replicating from %s: it already has a row with that key"
	for _, c := range []struct{ title, a, b, want string }{
		{broken, "db2", "db1", "db2 stopped replicating from db1: it already has a row wi…  for 12s"},
		{broken, "127.252.30.13:13306", "127.252.30.11:13306", "…30.13 stopped replicating from …30.11: it already has a …  for 12s"},
		{broken, "db2.shop.example.com", "db1.shop.example.com", "db2… stopped replicating from db1…: it already has a row …  for 12s"},
		{broken, "shop-prod-node-10", "shop-prod-node-1", "…node-10 stopped replicating from …node-1: it already has…  for 12s"},
		{"%s lags behind %s", "shop-prod-db2", "shop-prod-db1", "shop-prod-db2 lags behind shop-prod-db1 (+1 notice)  for 12s"},
		{"Even a clean stop of %s would stop all writes: %s holds no weight", "db1", "db2", "Even a clean stop of db1 would stop all writes: db2"},
	} {
		w := cluster(3)
		w.nodes[0].Name, w.nodes[1].Name = c.a, c.b
		w.tell = func(s *model.Snapshot) {
			s.Findings = []model.Finding{{Level: model.LevelCritical, Title: fmt.Sprintf(c.title, c.a, c.b), Since: w.at.Add(-11 * time.Second)}, {Level: model.LevelNotice}}
			s.Headline = diagnosis.Verdict(s)
		}
		watch(t, w, console.Options{}, 80, 24, func(s *screen) { s.Tick(1).Row(1).Has("✗ CRITICAL  " + c.want) })
	}
}

func TestEnterWithNothingSelectedExplainsTheVerdict(t *testing.T) {
	watch(t, splitBrain(), console.Options{}, 120, 50, func(s *screen) {
		s.Tick(10).Press("v").Row(-1).Has("no finding to explain")
		s.Tick(10).Press("Enter").Has("What it means", "Evidence", "What to do", "1. Decide which side", "1 critical, 1 warning, 1 notice")
		s.Press("Esc", "Down", "Enter").Lacks("What it means").Has("── db1")
	})
}

func TestTheExplanationGoesFromFindingToFinding(t *testing.T) {
	watch(t, splitBrain(), console.Options{}, 120, 50, func(s *screen) {
		s.Past(27).Tick(3).Press("v").Has("Two Primary Components exist at once", "since 12:00:18, for 12s")
		s.Press("Down").Has("never looks for the others", "gcomm://").Lacks("Two Primary Components exist")
		s.Press("Up", "Up").Has("Two Primary Components exist").Press("v").Lacks("Two Primary Components exist")
	})
}

func TestTheExplanationStaysWhenItsFindingIsOver(t *testing.T) {
	watch(t, splitBrain(), console.Options{}, 120, 50, func(s *screen) {
		s.Past(55).Tick(3).Press("v").Lacks("over since").Tick(7)
		s.Has("OVER", "over since 12:01:00, lasted 42s", "Two Primary Components exist")
		s.Row(1).Has("The next restart of db3")
		s.Press("Down").Has("never looks for the others").Lacks("over since", "Split brain")
		s.Press("Up", "Up").Lacks("Split brain").Press("Esc").Has("Running for 1s")
	})
}

func TestTheExplanationSaysThatSomethingWorseCameWhileItWasRead(t *testing.T) {
	w := splitBrain()
	w.tell = func(s *model.Snapshot) {
		all := splitFindings()
		if s.Findings = all; s.Tick < 18 {
			s.Findings = all[1:]
		}
	}
	watch(t, w, console.Options{}, 120, 50, func(s *screen) {
		s.Tick(10).Press("v").Has("never looks for the others").Row(-1).Lacks("worse")
		s.Tick(20).Has("never looks for the others").Row(-1).Has("v new and worse: Split brain")
		s.Press("v").Has("Two Primary Components exist at once").Row(-1).Lacks("worse")
		s.Press("v").Lacks("Two Primary Components exist")
	})
}

func TestALongExplanationScrolls(t *testing.T) {
	watch(t, splitBrain(), console.Options{}, 60, 20, func(s *screen) {
		s.Past(27).Tick(3).Press("v").Has("more lines, PgDn", "1. Decide").Lacks("at least 1,204")
		s.Press("PgDn", "PgDn", "PgDn", "PgDn").Has("at least 1,204").Lacks("more lines")
	})
}

func TestPrivacyHidesStatementsInFindingsAndEvents(t *testing.T) {
	watch(t, splitBrain(), console.Options{Privacy: true}, 160, 50, func(s *screen) {
		s.Past(27).Tick(3).Press("v", "Down", "Down").Has("db1 runs SELECT * FROM cards WHERE number = ?").Lacks("4111")
	})
}

func TestEventsFollowTheNewestUnlessOneIsSelected(t *testing.T) {
	watch(t, busyLog(100), console.Options{}, 120, 30, func(s *screen) {
		s.Tick(1).Press("8").Row(3).Has("100, newest at the bottom", "following")
		last := func() string { return s.Row(-2).text }
		if !strings.Contains(last(), "12:01:39") {
			t.Errorf("the last is %q", last())
		}
		if s.Tick(5); !strings.Contains(last(), "12:01:44") {
			t.Errorf("it did not follow: %q", last())
		}
		s.Press("Up", "Up")
		before := s.Selected()
		s.Tick(5).Row(3).Has("newer, End")
		if before == "" || s.Selected() != before {
			t.Errorf("the cursor went from %q to %q", before, s.Selected())
		}
		if s.Press("End"); s.Selected() != "" || !strings.Contains(last(), "12:01:49") {
			t.Errorf("End does not follow: %q", last())
		}
		s.Press("Home").Has("12:00:00").Press("Esc").Lacks("12:00:00")
	})
}

func TestEventsAreFilteredAndOpenTheirNode(t *testing.T) {
	watch(t, splitBrain(), console.Options{}, 120, 40, func(s *screen) {
		s.Past(27).Tick(3).Press("8", "/", "s", "p", "l", "i", "t", "Enter").Has("Split brain", "3 of 30 match").Lacks("conf_id 118")
		s.Press("Up", "Enter").Has("── db3").Press("Esc").Has("match /split/").Press("Esc", "Esc").Has("conf_id 118")
		s.Press("/", "!", "d", "b", "3", "Enter").Has("conf_id 118").Lacks("db3 sees").Press("Enter").Row(-1).Has("no row selected")
	})
}

func TestThePastOfTheClusterIsLongerThanASnapshots(t *testing.T) {
	var g console.EventLog
	all := happened(8000)
	for i := 0; i+200 <= len(all); i += 100 {
		g.Add(all[i : i+200])
	}
	s := &model.Snapshot{Events: all[7999:]}
	if got := g.Until(s); len(got) != console.EventsKept || got[len(got)-1].Number != 8000 || g.Missed != 0 || len(g.All) > console.EventsKept*2 {
		t.Errorf("%d kept, %d missed", len(got), g.Missed)
	}
	if got := g.Until(&model.Snapshot{Events: all[6999:7000]}); got[len(got)-1].Number != 7000 {
		t.Error("a frozen frame shows later events")
	}
	later := happened(9000)
	if g.Add(later[8500:]); g.Missed != 500 {
		t.Errorf("%d missed", g.Missed)
	}
	other := happened(3)
	other[2].Text = "another feed"
	if g.Add(other); len(g.All) != 3 || g.Missed != 0 {
		t.Errorf("the events of two feeds are mixed: %d", len(g.All))
	}
}

func TestFlowControlNamesTheCulprit(t *testing.T) {
	watch(t, stall(), console.Options{}, 120, 40, func(s *screen) {
		s.Past(27).Tick(3).Press("3").Has("Nobody").Lacks("◀ NOW").Line("◀ db3").Has("▂▂▂")
		s.Past(27).Tick(3).Has("◀ db2", "waiting for a lock", "thread 1301", "FLUSH TABLES WITH READ LOCK", "backup from 10.1.2.9:40112", "once the lock is released")
		s.Line("db2   ●").Has("111", "+7.2", "never").Line("db1   ●").Has("empty")
		s.Press("Down", "Down", "Enter").Has("── db2").Press("Esc").Has("Writers paused")
	})
}

func TestFlowControlExplainsANodeThatFallsBehindAlone(t *testing.T) {
	w := stall()
	tell := w.tell
	w.tell = func(s *model.Snapshot) {
		tell(s)
		for i := range s.Flow.Nodes {
			s.Flow.Nodes[i].Brake = ""
		}
		s.Flow.Paused = model.R(0)
	}
	watch(t, w, console.Options{}, 120, 30, func(s *screen) {
		s.Past(57).Tick(3).Press("3").Has("Nobody", "Who falls behind", "● db2 does not ask for a pause: 140 write-sets queued", "FLUSH TABLES")
	})
}

func TestFlowControlWorksFromRatesAlone(t *testing.T) {
	w := stall()
	w.tell = func(s *model.Snapshot) { s.Flow = nil }
	watch(t, w, console.Options{}, 100, 30, func(s *screen) {
		s.Past(57).Tick(3).Press("3").Has("◀ db2", "asks for a pause now: 140 write-sets queued", "SELECT customer_id").Row(3).Has("writers paused now")
	})
	w = cluster(3)
	w.tell = func(s *model.Snapshot) { s.Flow = nil }
	w.with(func(_ uint64, n *model.Node) {
		n.Rates.Paused = model.R(1)
		if n.Name == "db3" {
			n.Link = model.LinkStale
		}
	})
	watch(t, w, console.Options{}, 100, 30, func(s *screen) {
		s.Tick(9).Press("3").Has("no reachable node is asking for it", "db3 is a member but does not")
	})
}

func TestTheTopologyShowsSilentMembersAndTransfers(t *testing.T) {
	watch(t, joining(), console.Options{}, 160, 40, func(s *screen) {
		s.Past(27).Tick(3).Has("◆ db3 ── SST ──▶ ◔ db4  for 28s  the gap", "◆ db6 ── IST ──▶ ◔ db9  41%", "segment 1:", "✗ db8 refused for 30s")
		s.Line("db4   ").Has("Joining SST").Line("db9   ").Has("Joining IST").Line("db3   ").Has("Donor SST")
	})
	watch(t, incident(), console.Options{}, 160, 40, func(s *screen) {
		s.Past(27).Tick(3).Line("│").Has("? db4 stale 13s").Has("✗ db5 refused for 27s")
	})
}

func TestAVictimOfFlowControlIsNotShownAsItsCause(t *testing.T) {
	w := stall()
	w.tell = func(s *model.Snapshot) { s.Flow = flowFixture(s, true) }
	w.on("db2", 40, func(n *model.Node) { n.Sample.Processes.Rows[0].State = "Waiting for flow control" })
	watch(t, w, console.Options{}, 120, 40, func(s *screen) {
		s.Past(57).Tick(3).Press("3").Has("likely holder: thread 1301").Lacks("thread 1300", "SUM(total)")
	})
}

func TestTwoPrimaryComponentsLookWrong(t *testing.T) {
	s := still(t, splitBrain(), console.Options{}, 30)
	s.Width, s.Height = 120, 30
	if line := s.lines()[3]; strings.Count(line, string(s.St.Crit)+s.G.Box[0]) != 2 {
		t.Errorf("both boxes should be in the colour of danger: %q", line)
	}
}
