package ui

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis"
	"github.com/galeratop/galeratop/ui/console"
)

func TestPanesOfTheDiagnosisLookAsTheyDid(t *testing.T) {
	t.Parallel()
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

func TestEnterWithNothingSelectedExplainsTheVerdict(t *testing.T) {
	watch(t, splitBrain(), console.Options{}, 120, 50, func(s *screen) {
		s.Tick(10).Press("v").Notice().Has("no finding to explain")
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
	w.diagnose = func(s *model.Snapshot) {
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

func TestFlowControlNamesTheCulprit(t *testing.T) {
	watch(t, stall(), console.Options{}, 120, 40, func(s *screen) {
		s.Past(27).Tick(3).Press("3").Has("Nobody").Lacks("◀ NOW").Line("◀ db3").Has("▂▂▂")
		s.Past(27).Tick(3).Has("◀ db2", "waiting for a lock", "thread 1301", "FLUSH TABLES WITH READ LOCK", "backup from 10.1.2.9:40112", "once the lock is released")
		s.Line("db2   ●").Has("111", "+7.2", "never").Line("db1   ●").Has("empty")
		s.Press("Home", "Down", "Enter").Has("── db2").Press("Esc").Has("Writers paused")
	})
}

func TestFlowControlExplainsANodeThatFallsBehindAlone(t *testing.T) {
	w := stall()
	tell := w.diagnose
	w.diagnose = func(s *model.Snapshot) {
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
	w.diagnose = func(s *model.Snapshot) { s.Flow = nil }
	watch(t, w, console.Options{}, 100, 30, func(s *screen) {
		s.Past(57).Tick(3).Press("3").Has("◀ db2", "asks for a pause now: 140 write-sets queued", "SELECT customer_id").Row(3).Has("writers paused now")
	})
	w = cluster(3)
	w.diagnose = func(s *model.Snapshot) { s.Flow = nil }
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
		s.Past(27).Tick(3).Has("◆ db3 ── SST ──▶ ◔ db4  for 28s  the gap", "◆ db6 ── IST ──▶ ◔ db9  41%", "segment 1")
		s.Line("db8   ").Has("down", "for 30s")
		s.Line("db4   ").Has("Joining SST").Line("db9   ").Has("Joining IST").Line("db3   ◆").Has("Donor SST")
	})
	watch(t, incident(), console.Options{}, 160, 40, func(s *screen) {
		s.Past(27).Tick(3).Line("│").Has("? db4 stale 13s").Has("✗ db5 down for 27s")
	})
}

func TestAVictimOfFlowControlIsNotShownAsItsCause(t *testing.T) {
	w := stall()
	w.diagnose = func(s *model.Snapshot) { s.Flow = flowFixture(s, true) }
	w.on("db2", 40, func(n *model.Node) { n.Sample.Processes.Rows[0].State = "Waiting for flow control" })
	watch(t, w, console.Options{}, 120, 40, func(s *screen) {
		s.Past(57).Tick(3).Press("3").Has("holds the lock: thread 1301").Lacks("thread 1300", "SUM(total)")
	})
}

func TestTwoPrimaryComponentsLookWrong(t *testing.T) {
	s := staticShell(t, splitBrain(), console.Options{}, 30)
	s.Width, s.Height = 120, 30
	colour := strings.TrimPrefix(string(s.St.Crit), "\x1b[1;") // borders are not bold
	if line := s.lines()[3]; strings.Count(line, colour+s.G.Box[0]) != 2 {
		t.Errorf("both boxes should be in the colour of danger: %q", line)
	}
}

// The sample findings, one per rule, are written by the tests of the rules.
func TestEveryFindingIsExplainedOnOneScreen(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile(filepath.Join("..", "testdata", "findings.json"))
	if err != nil {
		t.Fatal(err)
	}
	var all []model.Finding
	if err := json.Unmarshal(text, &all); err != nil {
		t.Fatal(err)
	}
	if want := len(diagnosis.Rules()); len(all) != want {
		t.Fatalf("%d findings for %d rules", len(all), want)
	}
	for _, f := range all {
		t.Run(f.Rule, func(t *testing.T) {
			f.Since = noon.Add(3 * time.Second)
			w := cluster(3).skip(9)
			w.diagnose = func(s *model.Snapshot) {
				s.Findings = []model.Finding{f}
				s.Headline = model.Headline{Level: f.Level, Text: f.Title}
			}
			watch(t, w, console.Options{NoColor: true}, 80, 24, func(s *screen) {
				s.Tick(1).Press("v").Golden("finding-"+f.Rule, false)
			})
		})
	}
}

func TestACopiedFindingSaysWhenItWasOver(t *testing.T) {
	s := &shell{}
	s.Snap = &model.Snapshot{Cluster: "shop", At: noon.Add(time.Minute)}
	f := &model.Finding{Level: model.LevelCritical, Title: "Split brain", Since: noon}
	for over, want := range map[time.Time]string{{}: ", seen at 2026-03-01 12:01:00 ", noon.Add(time.Second): ", over since 2026-03-01 12:00:01 "} {
		if got := s.ticket(f, over, false); !strings.Contains(got, want) {
			t.Errorf("%q lacks %q", got, want)
		}
	}
}

func TestHealthShowsFindingsWithTheirSQL(t *testing.T) {
	schemas := &console.HealthCheck{Key: "E", Word: "schemas", Desc: "check schemas", Run: func(
		context.Context, *model.Snapshot, func(string),
	) (*console.Health, error) {
		return &console.Health{Summary: "12 tables", Findings: []model.Finding{{
			Rule: "no-primary-key", About: "shop.log", Level: model.LevelWarning, Title: "shop.log has no primary key", SQL: "ALTER TABLE `shop`.`log` ADD PRIMARY KEY (`id`);",
		}}}, nil
	}}
	watch(t, cluster(3), console.Options{Health: []*console.HealthCheck{schemas}}, 120, 30, func(s *screen) {
		s.Tick(1).Press("9").Has("not checked yet").Lacks("ALTER TABLE")
		s.Press("E", "n").Has("not checked yet")
		s.Press("E", "y").Has("12 tables", "shop.log has no primary key", "ALTER TABLE `shop`.`log` ADD PRIMARY KEY (`id`);")
		s.Press("y").Notice().Has("copy the statement")
	})
	watch(t, cluster(3), console.Options{}, 120, 30, func(s *screen) {
		s.Tick(1).Press("9").Has("── Health").Lacks("not checked yet")
	})
}

func TestHealthHidesRowsAndAccountsWithPrivacy(t *testing.T) {
	found := &console.Health{Summary: "done", Values: true, Findings: []model.Finding{
		{Rule: "rows-differ", About: "shop.customers", Level: model.LevelCritical, Title: "1 row of shop.customers differs", Evidence: []model.Evidence{
			{Variable: "row", Value: "id=5: email is ada@example.com on db1, bob@example.com on db2"},
		}},
		{Rule: "no-password", About: "deploy@%", Level: model.LevelWarning, Title: "deploy@% needs no password"},
	}}
	rows := &console.HealthCheck{Key: "d", Word: "rows", Run: func(context.Context, *model.Snapshot, func(string)) (*console.Health, error) { return found, nil }}
	watch(t, cluster(3), console.Options{Health: []*console.HealthCheck{rows}}, 120, 30, func(s *screen) {
		s.Tick(1).Press("9", "d", "y").Has("ada@example.com", "deploy@%")
		s.Press("P").Has("1 row of shop.customers differs", "needs no password").Lacks("ada@").Lacks("deploy")
		s.Press("Down").Has("Selected").Lacks("deploy")
	})
}

func TestAFindingThatIsCutSaysSo(t *testing.T) {
	long := cluster(3)
	long.diagnose = func(s *model.Snapshot) {
		s.Findings = []model.Finding{{Rule: "x", Title: "Trouble", Why: strings.Repeat("It is long. ", 100), Do: []string{"Do not restart it."}}}
	}
	watch(t, long, console.Options{}, 80, 24, func(s *screen) {
		s.Tick(1).Press("9").Has("more lines need a larger screen")
	})
}

func TestSeveralSilentMembersAreNamedInThePlural(t *testing.T) {
	w := cluster(3)
	w.diagnose = func(s *model.Snapshot) { s.Flow = nil }
	w.with(func(_ uint64, n *model.Node) {
		n.Rates.Paused = model.R(1)
		if n.Name != "db1" {
			n.Link = model.LinkStale
		}
	})
	watch(t, w, console.Options{}, 160, 30, func(s *screen) {
		s.Tick(2).Press("3").Has("db2 and db3 are members")
	})
}

func TestTheExplanationFollowsItsIncident(t *testing.T) {
	fault := func(rule string) []model.Finding {
		return []model.Finding{{Rule: rule, Level: model.LevelCritical, Kind: model.KindFault, Title: rule, Why: "why " + rule, Since: noon}}
	}
	w := cluster(3)
	w.diagnose = func(s *model.Snapshot) {
		switch {
		case s.Tick < 10:
			s.Findings = fault("symptom")
		case s.Tick < 20:
			s.Findings = fault("cause")
		case s.Tick < 26: // the next finding is not confirmed yet
			s.Suspected = model.LevelCritical
		case s.Tick < 36:
			s.Findings = fault("sequel")
		case s.Tick > 70:
			s.Findings = fault("unrelated")
		}
	}
	watch(t, w, console.Options{}, 80, 24, func(s *screen) {
		s.Tick(3).Press("v").Has("why symptom")
		s.Tick(10).Has("why cause").Lacks("OVER", "why symptom")
		s.Tick(9).Has("why cause", "UNCERTAIN").Lacks("OVER")
		s.Tick(8).Has("why sequel").Lacks("OVER", "UNCERTAIN")
		s.Tick(10).Has("why sequel", "OVER")
		s.Tick(40).Has("why sequel", "OVER")
	})
}
