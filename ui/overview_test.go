package ui

import (
	"context"
	"fmt"
	"iter"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/charmbracelet/x/ansi"

	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/metrics"
	"github.com/galeratop/galeratop/ui/console"
)

// drawnLines returns the unstyled lines of a 160x50 frame that contain text.
func (s *shell) drawnLines(text string) (out []string) {
	s.Width, s.Height = 160, 50
	for _, l := range s.lines() {
		if plain := ansi.Strip(l); strings.Contains(plain, text) {
			out = append(out, plain)
		}
	}
	return out
}

func TestAThreadThatHoldsOthersUpIsListedOnceAndOnItsOwnNode(t *testing.T) {
	w := cluster(2).with(func(_ uint64, n *model.Node) {
		n.Sample.Processes.Rows = []model.Process{{ID: 4711, User: "sleeper", Command: "Sleep", Time: time.Minute}}
	})
	w.diagnose = func(s *model.Snapshot) {
		s.Findings = []model.Finding{
			{Rule: "writes-stopped", Nodes: []string{"db2", "db1"}, Thread: 4711},
			{Rule: "idle-transaction", About: "db2", Nodes: []string{"db2"}, Thread: 4711},
		}
	}
	s := staticShell(t, w, console.Options{}, 2)
	if rows := s.drawnLines("4711"); len(rows) != 1 || !strings.Contains(rows[0], "db2") {
		t.Errorf("%q of\n%s", rows, strings.Join(s.drawnLines(""), "\n"))
	}
}

func TestBlockersAreListedAndWaitersCounted(t *testing.T) {
	watch(t, listedPileUp(), console.Options{NoColor: true}, 160, 50, func(s *screen) {
		s.Tick(2).Line("  601").Has("blocks 15 threads, idle in a transaction")
		s.Line("Running for").Has("15 blocked")
		s.Line("  602").Has("blocks 14")
		s.Lacks("  615").Press("/", "id:615", "Enter").Has("  615")
	})
	watch(t, metadataPileUp(), console.Options{NoColor: true}, 160, 50, func(s *screen) {
		s.Tick(2).Line("  602").Has("blocks 14 threads") // who blocks the ALTER is only a guess
		s.Lacks("  601", "  615")
	})
}

func TestOfManyThatWaitToBeCertifiedTheLongestIsListed(t *testing.T) {
	w := cluster(1).with(func(_ uint64, n *model.Node) {
		n.Sample.Processes.Rows = []model.Process{
			client(91, 3, "Waiting for certification", "COMMIT"), client(92, 9, "Waiting for certification", "COMMIT"), client(93, 4, "Waiting for certification", "COMMIT"),
		}
	})
	watch(t, w, console.Options{NoColor: true}, 160, 50, func(s *screen) {
		s.Tick(2).Line("Running for").Has("longer: 3", "2 more certifying")
		s.Has("   92").Lacks("   91", "   93", " x kill ")
	})
}

func TestClientsHeldByFlowControlAreCountedNotListed(t *testing.T) {
	w := cluster(2).with(func(_ uint64, n *model.Node) {
		n.Sample.Status.FCActive = model.On
		n.Sample.Processes.Rows = []model.Process{
			client(91, 3, "Waiting for certification", "COMMIT"), client(92, 3, "Waiting for certification", "COMMIT"), client(93, 3, "Sending data", "SELECT 1"),
		}
	})
	watch(t, w, console.Options{NoColor: true}, 160, 50, func(s *screen) {
		s.Tick(2).Line("Running for").Has("longer: 6", "4 held by flow control")
		s.Has("   93").Lacks("   91", "   92")
	})
}

// running returns a cluster whose nodes run the short statements that a function names for each tick.
func running(nodes int, queries func(tick uint64) []string) *world {
	return cluster(nodes).with(func(tick uint64, n *model.Node) {
		n.Sample.Processes.Rows = nil
		for i, query := range queries(tick) {
			n.Sample.Processes.Rows = append(n.Sample.Processes.Rows, client(uint64(70+i), 0, "", query))
		}
	})
}

func TestShortStatementsAreCountedInGroupsThatStayForAWhile(t *testing.T) {
	w := running(2, func(tick uint64) []string {
		if tick > 3 {
			return []string{"SELECT 1 FROM later"}
		}
		return []string{"SELECT 1 FROM early", "SELECT 2 FROM early"}
	})
	watch(t, w, console.Options{}, 160, 50, func(s *screen) {
		s.Tick(2).Line("from early").Has("    8 ", "100%", "2 nodes")
		s.Tick(10).Line("from early").Has("   12 ")
		s.Has("from later")
		s.Tick(30).Lacks("from early")
		s.Press("@", "Home").Has("from early").Lacks("from later").Press("z").Has("from later").Lacks("from early")
	})
}

func TestGroupsAreSortedByTheirCountAndSeldomMove(t *testing.T) {
	w := running(1, func(tick uint64) []string {
		return []string{"SELECT 1 FROM a", "SELECT 1 FROM b", []string{"SELECT 2 FROM a", "SELECT 2 FROM b"}[tick/4%2]}
	})
	s := staticShell(t, w, console.Options{}, 1)
	count := func(row string) int { n, _ := strconv.Atoi(strings.Fields(row)[0]); return n }
	moves, aLeads := 0, true
	for range 100 {
		s.addSnapshot(w.Next())
		rows := s.drawnLines("select ? from")
		if len(rows) != 2 || count(rows[0]) < count(rows[1]) || count(rows[1]) == 0 {
			t.Fatalf("tick %d: %q", s.Snap.Tick, rows)
		}
		if strings.Contains(rows[0], "from a") != aLeads {
			moves, aLeads = moves+1, !aLeads
		}
	}
	if moves > 10 {
		t.Errorf("the order changed %d times", moves)
	}
}

func TestNoShortStatementsAreListedWhileNoNodeAnswers(t *testing.T) {
	w := running(1, func(uint64) []string { return []string{"SELECT 1 FROM early"} })
	w.on("db1", 4, func(n *model.Node) { n.Link = model.LinkDown })
	watch(t, w, console.Options{}, 160, 50, func(s *screen) { s.Tick(2).Has("from early").Tick(3).Lacks("from early") })
}

func TestTheGraphsKeepTheirRoomInAnIncident(t *testing.T) {
	w := cluster(3).with(func(tick uint64, n *model.Node) {
		n.Rates.Paused, n.Rates.CertFailures, n.Rates.BFAborts, n.Sample.Status.RecvQueue = model.R(0), model.R(0), model.R(0), model.N(0)
		if tick >= 10 && tick%7 == 3 {
			n.Rates.Paused, n.Sample.Status.RecvQueue = model.R(0.5), model.N(50)
		}
	})
	s := staticShell(t, w, console.Options{}, 2)
	var places []int
	for range 60 {
		s.addSnapshot(w.Next())
		places = append(places, slices.IndexFunc(s.drawnLines(""), func(l string) bool { return strings.Contains(l, "Running for") }))
	}
	if places = slices.Compact(places); len(places) != 1 || places[0] < 0 {
		t.Errorf("the threads began in the lines %v", places)
	}
}

func TestTheDemoFillsTheScreenAtOnceAndStaysCalm(t *testing.T) {
	t.Parallel()
	const width, height = 160, 50
	var s *shell
	var before []string
	ticks, changed := 0, 0
	played(t, demo.Options{Scenario: "calm"}, time.Minute, func(sim *demo.Cluster, snap *model.Snapshot) {
		if s == nil {
			past := func(ctx context.Context) iter.Seq[*model.Snapshot] { return sim.Before(ctx, time.Second) }
			s = staticShell(t, nil, console.Options{PastMetrics: past}, 0)
			s.handle(s.loadRecorded())
		}
		s.addSnapshot(snap)
		if sim.Now() < 3*time.Second {
			return
		}
		now := s.drawnLines("")
		used := slices.DeleteFunc(slices.Clone(now), func(line string) bool { return strings.TrimSpace(line) == "" })
		writes := s.Plot(snap.Nodes, metrics.Replicated, 40, false)
		if len(used) < 32 || writes[0].V == 0 || s.PlotSpan() != 5*time.Minute {
			t.Fatalf("after %v, %d lines are used:\n%s", sim.Now(), len(used), strings.Join(now, "\n"))
		}
		for y := range before {
			changed += differing([]rune(before[y]), []rune(now[y]))
		}
		before = now
		ticks++
	})
	if share := float64(changed) / float64(ticks*width*height); ticks < 50 || share > 0.1 {
		t.Errorf("in %d ticks, %.0f %% of the cells change each second", ticks, share*100)
	} else {
		t.Logf("%.1f %%", share*100)
	}
}

func TestEachParallelApplierOfMySQLHasALine(t *testing.T) {
	w := cluster(1).with(func(_ uint64, n *model.Node) {
		l := model.Source{Host: "old", Receives: model.On, Applies: model.On, Retried: model.N(3)}
		for id := range int64(11) {
			l.Workers = append(l.Workers, model.Worker{ID: 11 - id, State: "Waiting for an event from Coordinator", Busy: model.R(float64(id) / 100)})
		}
		l.Workers[9] = model.Worker{ID: 2, State: "Waiting for preceding transaction to commit", Busy: model.R(0.75), Retries: 2}
		n.Sample.Slow.Replication = &model.Replication{Sources: []model.Source{l}}
	})
	watch(t, w, console.Options{}, 320, 50, func(s *screen) {
		s.Tick(1).Press("2").Has("applier 1", "10% busy", "75% busy; tried 2 times before; Waiting for preceding", "3, the busiest 2% busy", "3 transactions, after a deadlock")
	})
}

func TestParallelAppliersAreCountedByWhatTheyWaitFor(t *testing.T) {
	worker := func(state string, since time.Duration) model.Process {
		return model.Process{User: model.SystemUser, Command: "Slave_worker", State: state, Time: since}
	}
	w := cluster(1).with(func(_ uint64, n *model.Node) {
		n.Sample.Processes.Rows = []model.Process{
			worker("Waiting for work from SQL thread", time.Second), worker("Waiting for prior transaction to commit", 12*time.Second),
			worker("Waiting for work from SQL thread", 3*time.Second),
			{User: model.SystemUser, Command: "Slave_IO", State: "Waiting for master to send event"},
			{User: "app", Command: "Query", State: "Waiting for work from SQL thread"},
		}
	})
	watch(t, w, console.Options{}, 320, 50, func(s *screen) {
		s.Tick(1).Press("2").Has("2 Waiting for work from SQL thread, for 3s; 1 Waiting for prior ", " transaction to commit, for 12s")
	})
}

func TestAVerdictOfOKHasNoAgeAndNobodyIsMissedWhoWasNeverAsked(t *testing.T) {
	w := cluster(2)
	stranger := &model.Node{ID: "copy", Name: "copy", Address: "copy:3306", Link: model.LinkDown, FedBy: "db1", Failure: &model.Failure{Kind: model.FailNotAccepted, Since: noon}}
	w.diagnose = func(s *model.Snapshot) {
		s.Nodes = append(s.Nodes, stranger)
		s.Findings = []model.Finding{{Rule: "unwatched", Kind: model.KindStanding, Level: model.LevelNotice, Title: "a replica is not watched", Since: noon}}
	}
	watch(t, w, console.Options{}, 160, 40, func(s *screen) {
		s.Past(30).Tick(3).Line(" OK ").Has("Synced").Lacks("  for ")
		for _, pane := range []string{"4", "5", "6"} {
			own, _, _ := strings.Cut(strings.Join(s.Press(pane).Tick(2).Text(), "\n"), "By node")
			if strings.Contains(own, "copy") {
				t.Errorf("pane %s misses it:\n%s", pane, own)
			}
		}
	})
}

func TestALinkOfADeadReplicaIsNotShownAsItWas(t *testing.T) {
	w := cluster(3)
	w.on("db3", 0, func(n *model.Node) {
		n.Sample.Slow.Replication = &model.Replication{Sources: []model.Source{{Host: "old", Port: model.N(3306), Receives: model.On, Applies: model.On, Behind: model.N(0)}}}
	})
	w.on("db3", 5, func(n *model.Node) { n.Link = model.LinkDown })
	watch(t, w, console.Options{}, 80, 24, func(s *screen) {
		s.Tick(2).Has("old ──▶ db3  0s behind")
		s.Tick(6).Has("old ──▶ db3").Lacks("0s behind")
	})
}

// scenes are the situations that the golden screens show.
var scenes = map[string]func() *world{
	"calm": func() *world { return cluster(3) },
	"nine": func() *world {
		w := cluster(9)
		w.garbd = 1
		for _, n := range w.nodes[5:] {
			w.on(n.Name, 0, func(n *model.Node) { n.Sample.Status.Segment = model.N(1) })
		}
		return w.on("db6", 0, func(n *model.Node) {
			n.Sample.Status.LocalState, n.Sample.Status.DesyncCount = model.N(2), model.N(1)
		})
	},
	"incident": incident,
}

var sizes = [][2]int{{160, 50}, {120, 30}, {80, 24}}

func TestScreensLookAsTheyDid(t *testing.T) {
	t.Parallel()
	looks := map[string]console.Options{"colour": {}, "plain": {NoColor: true}, "ascii": {NoColor: true, ASCII: true}}
	for scene, build := range scenes {
		for look, opt := range looks {
			for _, size := range sizes {
				if look != "colour" && size[0] == 120 || look == "ascii" && size[0] != 80 {
					continue
				}
				name := fmt.Sprintf("%s-%s-%dx%d", scene, look, size[0], size[1])
				t.Run(name, func(t *testing.T) {
					watch(t, build(), withTerminal(opt), size[0], size[1], func(s *screen) {
						s.Past(27).Tick(3).Golden("overview-"+name, look == "colour").uncoloured(look != "colour")
						s.Press("2").Golden("nodes-"+name, look == "colour").uncoloured(look != "colour")
					})
				})
			}
		}
	}
}

var colours = regexp.MustCompile(`\x1b\[[0-9;:]*(3|4|9|10)[0-9][0-9;:]*m`)

// uncoloured expects no colour at all, only bold, faint and reverse.
func (s *screen) uncoloured(really bool) {
	s.t.Helper()
	if found := colours.FindString(s.styled()); really && found != "" {
		s.t.Errorf("a screen without colours has %q", found)
	}
}

// A screen that stays open must not flicker, so that real changes stand out.
func TestInACalmMinuteNineOfTenCellsOfTheOverviewStay(t *testing.T) {
	t.Parallel()
	for _, size := range [][2]int{{80, 24}, {120, 30}, {160, 50}} {
		watch(t, cluster(3), console.Options{}, size[0], size[1], func(s *screen) {
			before := s.Past(27).Tick(3).Text()
			changed, all := 0, 0
			for range 60 {
				now := s.Tick(1).Text()
				for y := range now {
					changed += differing([]rune(before[y]), []rune(now[y]))
					all += size[0]
				}
				before = now
			}
			if share := float64(changed) / float64(all); share > 0.1 {
				t.Errorf("%dx%d: %.0f %% of the cells change each second", size[0], size[1], share*100)
			} else {
				t.Logf("%dx%d: %.1f %%", size[0], size[1], share*100)
			}
		})
	}
}

// differing counts the places at which two lines differ.
func differing(a, b []rune) (n int) {
	for i := range max(len(a), len(b)) {
		if i >= len(a) || i >= len(b) || a[i] != b[i] {
			n++
		}
	}
	return n
}

func TestLagIsMeasuredWithinANodesComponent(t *testing.T) {
	w := splitBrain()
	w.on("db3", 0, func(n *model.Node) { n.Sample.Status.LastCommitted = model.N(9_000_000) })
	watch(t, w, console.Options{}, 120, 50, func(s *screen) {
		s.Past(27).Tick(3).Press("Down", "Enter").Has("0 write-sets behind its component").Lacks("k write-sets behind", "M write-sets behind")
	})
}

func TestARowSaysThatItsNodeTurnsClientsAway(t *testing.T) {
	for rule, word := range map[string]string{"rejects-queries": "rejecting", "turns-away": "refusing"} {
		w := cluster(3)
		w.diagnose = func(s *model.Snapshot) {
			s.Findings = []model.Finding{{Rule: rule, About: s.Nodes[1].ID, Nodes: []string{s.Nodes[1].ID}, Level: model.LevelWarning, Title: "db2 does"}}
		}
		for _, size := range [][2]int{{80, 24}, {160, 50}} {
			watch(t, w, console.Options{}, size[0], size[1], func(s *screen) { s.Tick(5).Has("▲ Synced, " + word) })
		}
	}
}

func TestReplicasThatWereNeverAskedTakeNoRoomFromMembers(t *testing.T) {
	shoot(t, "", "replicas", 80, 24, func(s *filmed) {
		s.shows("report-db")
		last := map[string]string{"3": "db3", "7": "on 3 nodes"}
		for key, title := range map[string]string{"3": "Receive queues", "7": "settings compared"} {
			s.Press(key)
			if _, text, _ := strings.Cut(s.shows(title, last[key]).text(), title); strings.Contains(text, "report-db") {
				t.Errorf("pane %s:\n%s", key, text)
			}
		}
	})
}

func TestAReplicaWithWritesOfItsOwnIsMarkedInItsRow(t *testing.T) {
	shoot(t, "", "errant-write", 80, 24, func(s *filmed) { s.showsWithin(time.Minute, "▲ replica, errant writes") })
}
