package ui

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/dialogs"
)

// settledCluster is a cluster whose nodes report every setting that actions change.
func settledCluster() *world {
	return cluster(3).with(func(_ uint64, n *model.Node) {
		set(n, "wsrep_desync", "OFF")
		set(n, "wsrep_reject_queries", "NONE")
	})
}

// set sets a server variable.
func set(n *model.Node, name, value string) { n.Sample.Slow.Variables.Values[name] = value }

// desynced is a cluster whose db2 is desynced by hand from a tick on.
func desynced(from uint64) *world {
	return settledCluster().on("db2", from, func(n *model.Node) {
		set(n, "wsrep_desync", "ON")
		n.Sample.Status.LocalState, n.Sample.Status.StateComment, n.Sample.Status.DesyncCount = model.N(2), "Donor/Desynced", model.N(1)
	})
}

// quorumLost is a cluster without a Primary Component.
func quorumLost() *world {
	return settledCluster().with(func(_ uint64, n *model.Node) {
		s := &n.Sample.Status
		s.ClusterStatus, s.LocalState, s.Ready, s.StateComment = model.NonPrimary, model.N(0), model.Off, "Initialized"
		s.ConfID, s.ClusterSize, s.ClusterWeight = model.N(-1), model.N(1), model.N(0)
		s.IncomingAddrs, s.LastCommitted = n.Address, model.N(48_210_000)
	})
}

// withActions runs a test on a console with a fake runner and db2 selected.
func withActions(t *testing.T, w *world, opt console.Options, width, height int, test func(*screen, *fakeRunner)) {
	t.Helper()
	r := &fakeRunner{}
	if opt.FakeRunner == nil {
		opt.FakeRunner = r
	}
	watch(t, w, opt, width, height, func(s *screen) {
		s.Tick(2).Press("j", "j")
		test(s, r)
	})
}

var actionSizes = [][2]int{{160, 50}, {80, 24}}

func TestScreensOfActionsLookAsTheyDid(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		world func() *world
		opt   console.Options
		keys  []string
	}{
		"menu":         {settledCluster, console.Options{}, []string{"a"}},
		"menu-ascii":   {settledCluster, console.Options{ASCII: true, NoColor: true}, []string{"a", "Down"}},
		"menu-reading": {settledCluster, console.Options{ReadOnly: true}, []string{"a"}},
		"menu-down":    {settledDown, console.Options{}, []string{"a", "End", "Up", "Up"}},
		"menu-typed":   {settledCluster, console.Options{}, []string{"a", "dra"}},
		"menu-end":     {settledCluster, console.Options{Production: true}, []string{"a", "End"}},
		"pick":         {incidentWithActions, console.Options{}, []string{"Esc", "a"}},
		"ask":          {settledCluster, console.Options{}, []string{"a", "limit", "Enter", "12x", "Enter"}},
		"plan-1":       {func() *world { return desynced(0) }, console.Options{}, []string{"a", "resync", "Enter"}},
		"plan-2":       {settledCluster, console.Options{}, []string{"a", "stop", "Enter"}},
		"plan-value":   {settledCluster, console.Options{}, []string{"a", "weight", "Enter", "3", "Enter"}},
		"plan-3":       {quorumLost, console.Options{}, []string{"a", "primary", "Enter"}},
		"plan-strict":  {settledCluster, console.Options{Production: true}, []string{"a", "desync", "Enter", "db2", "Enter"}},
		"plan-waive":   {quorumLostAndOneDown, console.Options{}, []string{"a", "primary", "Enter", "db3 is ded", "Enter"}},
		"plan-waived":  {quorumLostAndOneDown, console.Options{}, []string{"a", "primary", "Enter", "db3 is dead", "Enter"}},
		"plan-refused": {settledCluster, console.Options{}, []string{"a", "primary", "Enter"}},
		"palette":      {settledCluster, console.Options{}, []string{":", "sync db"}},
	} {
		for _, size := range actionSizes {
			t.Run(fmt.Sprintf("%s %dx%d", name, size[0], size[1]), func(t *testing.T) {
				withActions(t, c.world(), c.opt, size[0], size[1], func(s *screen, _ *fakeRunner) {
					s.Press(c.keys...).Golden(fmt.Sprintf("action-%s-%dx%d", name, size[0], size[1]), size[0] == 80)
				})
			})
		}
	}
}

// settledDown is a cluster whose db2 does not answer but is still listed.
func settledDown() *world {
	return settledCluster().on("db2", 1, func(n *model.Node) {
		n.Link, n.Rates = model.LinkDown, model.Rates{}
		n.Failure = &model.Failure{Kind: model.FailTimeout, Text: "dial tcp 10.0.0.12:3306: i/o timeout", Since: noon}
	})
}

func incidentWithActions() *world {
	w := incident()
	w.tick = 25
	return w
}

func TestARunOfAnActionLooksAsItDid(t *testing.T) {
	for _, size := range actionSizes {
		withActions(t, settledCluster(), console.Options{}, size[0], size[1], func(s *screen, r *fakeRunner) {
			look := func(name string) { s.Golden(fmt.Sprintf("action-%s-%dx%d", name, size[0], size[1]), size[0] == 80) }
			s.Press("a", "desync", "Enter", "db2", "Enter")
			news := r.jobs[0].news
			news <- actions.Progress{Step: 0, Stage: actions.Verifying, Text: "wsrep_desync is ON, the state is still Synced"}
			s.settle().Has("── Running  ", "verifying")
			look("running")
			news <- actions.Progress{Step: 0, Stage: actions.Done, Text: "desynced: it no longer takes part in flow control"}
			news <- actions.Progress{Step: -1, Stage: actions.Done, Text: "desynced: it no longer takes part in flow control"}
			close(news)
			s.settle().Has("Finished").Row(-1).Has("u undo", "Esc back")
			look("done")
			s.Press("Enter").Has("Running for 1s").Tick(7) // until its settings are read again
			s.Press("a", "stop", "Enter", "db2", "Enter")
			news = r.jobs[1].news
			failed := actions.Progress{Step: 0, Stage: actions.Wrong, Text: "not run: the account may not do this: GRANT SHUTDOWN ON *.* TO the account (error 1227: Access denied)"}
			news <- failed
			failed.Step = -1
			news <- failed
			close(news)
			s.settle().Has("FAILED", "GRANT SHUTDOWN").Row(-1).Lacks("undo")
			look("failed")
		})
	}
}

func TestAnActionIsRunAfterTheNodesNameWasTyped(t *testing.T) {
	withActions(t, settledCluster(), console.Options{}, 80, 24, func(s *screen, r *fakeRunner) {
		s.Press("a").Has("Actions on db2").Press("Enter", "Tab").
			Has("Desync db2", "SET GLOBAL wsrep_desync = ON", "Type db2 and Enter")
		s.Press("db1", "Enter").Has(`"db1" is not "db2", so nothing was run`, "Type db2 and Enter").Press("y", "Enter").
			Has(`"y" is not "db2"`)
		if len(r.plans) > 0 {
			t.Fatalf("ran %v", r.ran())
		}
		s.Tick(1).Press("db2", "Enter").Has("── Running  ")
		if got := r.ran(); !slices.Equal(got, []string{"db2: SET GLOBAL wsrep_desync = ON"}) {
			t.Errorf("ran %q", got)
		}
	})
}

func TestEscGoesFromThePlanToTheMenuToThePane(t *testing.T) {
	withActions(t, settledCluster(), console.Options{}, 120, 30, func(s *screen, r *fakeRunner) {
		s.Press("a", "limit", "Enter").Has("gcs.fc_limit on db2: a whole number from 1 to 1000000, now 64").
			Press("128", "Enter", "Tab").Has("gcs.fc_limit=128", "Type db2")
		s.Press("Esc").Has("New value:").Press("Esc").Has("Actions on db2", "limit").Press("Esc").Has("Desync").Press("Esc").Has("Running for 1s")
		if len(r.plans) > 0 {
			t.Errorf("ran %v", r.ran())
		}
	})
}

func TestAValueOutOfBoundsIsRejected(t *testing.T) {
	withActions(t, settledCluster(), console.Options{}, 120, 30, func(s *screen, _ *fakeRunner) {
		s.Press("a", "limit", "Enter", "0", "Enter").Has(`"0" is not valid for gcs.fc_limit: enter a whole number from 1 to 1000000`, "New value:  0")
		s.Press("Backspace", "64", "Enter").Has("REFUSED: gcs.fc_limit on db2 is already 64")
	})
}

func TestANewSourceIsChosenFromAList(t *testing.T) {
	w := settledCluster().with(func(_ uint64, n *model.Node) {
		s := n.Sample
		s.Status, s.Server.WsrepOn, s.Server.Provider, s.Server.Peers = model.Status{}, model.Off, "none", ""
		s.Slow.Replication = &model.Replication{Logged: "0-1-7"}
		if n.Name != "db1" {
			s.Slow.Replication.Sources = []model.Source{{Host: "db1", Receives: model.On, Applies: model.On, GTID: true, DoneGTID: "0-1-7"}}
		}
		for name, value := range map[string]string{"wsrep_cluster_address": "", "server_id": n.Name[2:], "log_bin": "ON", "log_slave_updates": "ON"} {
			set(n, name, value)
		}
	})
	withActions(t, w, console.Options{}, 120, 40, func(s *screen, r *fakeRunner) {
		s.Press(":", "move-replica db3", "Enter").Has("new source of db3", "now db1").Press("db7", "Enter").Has(`"db7" is no new source: choose db2`)
		s.Press("Down").Has("New source:  db2").Press("Enter").Has("Make db3 replicate from db2", "Type db3 and Enter").Press("db3", "Enter")
		if got := r.ran(); len(got) != 2 || got[0] != "db3: STOP SLAVE" {
			t.Errorf("ran %q", got)
		}
	})
}

func TestAChangeUnderAnOpenPlanIsReportedAndBlocksIt(t *testing.T) {
	for name, c := range map[string]struct {
		change func(n *model.Node)
		said   []string
	}{
		"the node dies": {
			func(n *model.Node) { n.Link = model.LinkDown },
			[]string{"no longer true: db2 answers", "REFUSED: db2 does not answer, but may still be running. Find out"},
		},
		"it goes stale": {func(n *model.Node) { n.Age = 9 * time.Second }, []string{"REFUSED: the last sample of db2 is 9s old. Try again"}},
		"somebody else": {func(n *model.Node) { set(n, "wsrep_desync", "ON") }, []string{"REFUSED: wsrep_desync on db2 is now ON, it was OFF when this was chosen: someone else has"}},
		"it is a donor": {
			func(n *model.Node) { n.Sample.Status.LocalState = model.N(2) },
			[]string{"no longer true: db2 is a Synced member", "db2 is Primary, Donor/Desynced"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			withActions(t, settledCluster().on("db2", 5, c.change), console.Options{}, 120, 40, func(s *screen, r *fakeRunner) {
				s.Press("a", "Enter").Has("Type db2").Press("db").Tick(3).Has(c.said...).Lacks("Type db2").Press("2").
					Lacks("── Running  ")
				if len(r.plans) > 0 {
					t.Errorf("ran %v", r.ran())
				}
			})
		})
	}
}

func TestAPlanThatWasRefusedCanBeRunOnceItMay(t *testing.T) {
	w := settledCluster().with(func(tick uint64, n *model.Node) {
		if tick < 5 {
			n.Sample.Slow.Variables = nil
		}
	})
	withActions(t, w, console.Options{}, 120, 40, func(s *screen, r *fakeRunner) {
		s.Press("a", "Enter").Has("REFUSED: wsrep_desync of db2 has not been read").Tick(3)
		s.Has("now true: the current wsrep_desync is known: it is OFF", "Type db2 and Enter").Press("db2", "Enter").
			Has("── Running  ")
		if got := r.ran(); !slices.Equal(got, []string{"db2: SET GLOBAL wsrep_desync = ON"}) {
			t.Errorf("ran %q", got)
		}
	})
}

func TestSilenceUnderAnOpenPlanRefusesIt(t *testing.T) {
	withActions(t, settledCluster(), console.Options{}, 80, 24, func(s *screen, r *fakeRunner) {
		s.Press("a", "Enter", "db2")
		time.Sleep(6 * time.Second)
		s.settle().Press("Down").Has("REFUSED: no data from the cluster").
			Press("Enter").Row(-1).Has("Nothing was run. No data")
		if len(r.plans) > 0 {
			t.Errorf("ran %v", r.ran())
		}
	})
}

func TestAReadOnlyConsoleShowsTheActionsAndDoesNone(t *testing.T) {
	for name, opt := range map[string]console.Options{"read-only mode": {ReadOnly: true}, "not connected to a live cluster": {}} {
		watch(t, settledCluster(), opt, 120, 40, func(s *screen) {
			s.Tick(2).Press("j", "j", "a").Line("── Actions on db2").Has(name)
			s.Line("   Desync").Has(name).Line("   Stop").Has(name)
			s.Press("Enter").Row(-1).Has("Desync: " + name).Lacks("Confirm")
			s.Press("Esc", ":", "desync db2", "Enter").Notice().Has(name)
		})
	}
}

func TestTheMenuFollowsTheClusterAndKeepsItsCursor(t *testing.T) {
	withActions(t, desynced(5), console.Options{}, 120, 40, func(s *screen, _ *fakeRunner) {
		s.Press("a", "Down").Line("Resync").Has("wsrep_desync of db2 is OFF").Tick(3).Line("   Resync").Has("ON", "ends a manual desync")
		s.Line("   Desync").Has("✗")
		s.Press("Enter").Has("Resync db2: back into flow control", "Run this?")
	})
}

func TestTheCommandPaletteDoesAnActionOnANodeByItsName(t *testing.T) {
	withActions(t, settledCluster(), console.Options{}, 120, 30, func(s *screen, r *fakeRunner) {
		s.Press("4", ":", "desync db3").Has("desync db3: lets it fall behind").Press("Enter").Has("Desync db3", "Type db3").
			Press("db3", "Enter").Has("── Running  ")
		if got := r.ran(); !slices.Equal(got, []string{"db3: SET GLOBAL wsrep_desync = ON"}) {
			t.Errorf("ran %q", got)
		}
		s.Press("Esc").Tick(1).Press(":", "undrain db3", "Enter").Has("REFUSED: wsrep_reject_queries on db3 is already NONE")
	})
}

func TestTheActionsAreOnThePanesOfNodes(t *testing.T) {
	withActions(t, settledCluster(), console.Options{}, 120, 30, func(s *screen, _ *fakeRunner) {
		s.Press("2", "l", "a").Has("Actions on db2").Press("Esc", "3", "a").Has("Actions on db1")
		s.Press("Esc", "?", "PgDn").Line("actions on the selected node").Has(" a ")
		s.Press("Esc", "4", "a").Lacks("Actions on").Press("1", "End", "a").Has("Actions on db")
	})
}

func TestWithoutAChosenNodeTheActionsAskForOne(t *testing.T) {
	withActions(t, settledCluster(), console.Options{}, 120, 30, func(s *screen, _ *fakeRunner) {
		s.Press("Esc", "a").Has("on which node?", "Primary · 3 members").Press("Down", "Enter").Has("Actions on db2").Press("Esc").Has("on which node?")
		s.Press("3").Lacks("   db1").Press("Enter").Has("Actions on db3").Press("Esc", "Esc").Has("Running for 1s")
	})
}

func TestTheNextActionOnANodeIsNotPlannedFromItsOldSettings(t *testing.T) {
	withActions(t, desynced(5), console.Options{}, 120, 40, func(s *screen, r *fakeRunner) {
		s.Press("a", "Enter", "db2", "Enter")
		r.jobs[0].news <- actions.Progress{Step: 0, Stage: actions.Done, Text: "desynced"}
		close(r.jobs[0].news)
		s.settle().Press("Esc", ":", "drain-kill db2", "Enter").Has("REFUSED").Lacks("Type db2")
		s.Tick(7).Has("Type db2").Lacks("REFUSED", "wsrep_desync = ON")
	})
}

func TestTheUndoOfAnActionWaitsUntilItsSettingsWereReadAgain(t *testing.T) {
	withActions(t, desynced(5), console.Options{}, 120, 40, func(s *screen, r *fakeRunner) {
		s.Press("a", "Enter", "db2", "Enter")
		r.jobs[0].news <- actions.Progress{Step: 0, Stage: actions.Done, Text: "desynced"}
		close(r.jobs[0].news)
		s.settle().Press("u").Has("REFUSED: the settings of db2 have changed and are being reread").Tick(7).Has("Resync db2", "Run this?").Lacks("REFUSED")
		s.Press("y").Has("── Running  ")
		if got := r.ran(); !slices.Equal(got, []string{"db2: SET GLOBAL wsrep_desync = ON", "db2: SET GLOBAL wsrep_desync = OFF"}) {
			t.Errorf("ran %q", got)
		}
	})
}

// quorumLostAndOneDown is a cluster without a Primary Component, and without an
// answer from db3.
func quorumLostAndOneDown() *world {
	return quorumLost().on("db3", 0, func(n *model.Node) {
		n.Link, n.Rates = model.LinkDown, model.Rates{}
		n.Failure = &model.Failure{Kind: model.FailTimeout, Text: "dial tcp 10.0.0.13:3306: i/o timeout", Since: noon}
	})
}

func TestAWaivedCheckStillNeedsConfirmation(t *testing.T) {
	withActions(t, quorumLostAndOneDown(), console.Options{}, 120, 40, func(s *screen, r *fakeRunner) {
		s.Press("a", "primary", "Enter").
			Has("REFUSED: db3 does not answer", "Only you can know this.", "Type db3 is dead and Enter to declare it")
		s.Press("y", "Enter").Has(`"y" is not "db3 is dead", so nothing was declared`).Tick(1).Press("shop-prod", "Enter").
			Has("nothing was declared").Tick(1)
		if s.Press("db3 is dead", "Enter").Has("declared ", "Type shop-prod and Enter to run this").
			Lacks("REFUSED"); len(r.plans) > 0 {
			t.Fatal("a declaration ran the plan")
		}
		s.Tick(2).Has("declared ", "Type shop-prod and Enter to run this").Press("shop-prod", "Enter").Has("── Running  ")
		if got := r.ran(); !slices.Equal(got, []string{"db2: SET GLOBAL wsrep_provider_options = 'pc.bootstrap=1'"}) || !slices.Equal(r.plans[0].Declared, []string{"db3 is dead"}) {
			t.Errorf("ran %q with %q", got, r.plans[0].Declared)
		}
	})
}

func TestADeclarationThatTurnsOutWrongRefusesThePlan(t *testing.T) {
	w := quorumLost().with(func(tick uint64, n *model.Node) {
		if n.Name == "db3" && tick < 5 {
			n.Link = model.LinkDown
		}
	})
	withActions(t, w, console.Options{}, 120, 40, func(s *screen, r *fakeRunner) {
		s.Press("a", "primary", "Enter", "db3 is dead", "Enter").Has("Type shop-prod").Tick(3).
			Has("REFUSED: db3 was declared dead, but answers").Lacks("Type ")
		s.Press("Enter").Row(-1).Lacks("Running")
		if len(r.plans) > 0 {
			t.Errorf("ran %v", r.ran())
		}
	})
}

func TestAnUnsureMemberThatFallsSilentUnderAnOpenPlanMayStillBeDeclared(t *testing.T) {
	w := quorumLost().on("db3", 5, func(n *model.Node) { n.Link = model.LinkDown })
	withActions(t, w, console.Options{}, 120, 40, func(s *screen, _ *fakeRunner) {
		s.Press("a", "primary", "Enter").Has("Type shop-prod and Enter to run this").Press("shop").Tick(3).Has("REFUSED", "Type db3 is dead and Enter to declare it")
		s.Press("Enter").Has(`"shop" is not "db3 is dead"`).Tick(1).Press("db3 is dead", "Enter").Has("Type shop-prod and Enter to run this")
	})
}

// withFinding adds a finding that lasts until the given tick.
func withFinding(w *world, f model.Finding, until uint64) *world {
	f.Rule, f.Level, f.Title, f.Since = "some-rule", model.LevelWarning, "db2 is desynced by hand", noon
	f.Do = []string{"Ask whether somebody works on it."}
	w.diagnose = func(s *model.Snapshot) {
		if s.Tick < until {
			s.Findings = []model.Finding{f}
			s.Headline = model.Headline{Level: f.Level, Text: f.Title}
		}
	}
	return w
}

func TestTheExplanationOpensThePlanThatSetsItRight(t *testing.T) {
	for _, size := range actionSizes {
		w := withFinding(desynced(0), model.Finding{Action: "resync", About: "db2", Nodes: []string{"db2"}}, 99)
		withActions(t, w, console.Options{}, size[0], size[1], func(s *screen, r *fakeRunner) {
			s.Press("v").Has("a  resync db2: shows the plan and asks first").Row(-1).Has("a resync db2")
			s.Press("a").Has("Resync db2: back into flow control", "Run this?").Press("n").Has("What to do").Press("a", "y").
				Has("── Running  ")
			if got := r.ran(); !slices.Equal(got, []string{"db2: SET GLOBAL wsrep_desync = OFF"}) {
				t.Errorf("ran %q", got)
			}
		})
	}
}

func TestTheActionOfAFindingIsAboutTheFirstOfItsNodesUnlessItIsAboutOne(t *testing.T) {
	withActions(t, withFinding(settledCluster(), model.Finding{Action: "desync", Nodes: []string{"db3", "db1"}}, 99), console.Options{}, 120, 40, func(s *screen, _ *fakeRunner) {
		s.Press("v").Has("desync db3: shows").Press("a").Has("Desync db3", "Type db3 and Enter")
	})
	withActions(t, withFinding(settledCluster(), model.Finding{Action: "appliers", Nodes: []string{"db3"}}, 99), console.Options{}, 120, 40, func(s *screen, _ *fakeRunner) {
		s.Press("v", "a").Has("wsrep_slave_threads on db3: a whole number from 1 to 512, now 8", "New value:").Press("Esc").Has("What to do")
	})
}

func TestAFindingMayEndTheThreadThatItNames(t *testing.T) {
	w := withFinding(steady(), model.Finding{Action: "kill-connection", Thread: 1300, About: "db2", Nodes: []string{"db2"}}, 99)
	withActions(t, w, console.Options{}, 120, 40, func(s *screen, r *fakeRunner) {
		s.Press("v").Has("a  kill the connection of thread 1300 on db2: shows").Press("a").Has("Kill the connection of thread 1300 on db2", "Run this?").Press("y")
		if got := r.ran(); !slices.Equal(got, []string{"db2: KILL CONNECTION 1300"}) {
			t.Errorf("ran %q", got)
		}
	})
	gone := withFinding(steady(), model.Finding{Action: "kill-connection", Thread: 77777, About: "db2"}, 99)
	withActions(t, gone, console.Options{}, 120, 40, func(s *screen, r *fakeRunner) {
		s.Press("v", "a").Row(-1).Has("thread 77777 on db2 has already ended")
		if len(r.plans) > 0 {
			t.Errorf("ran %v", r.ran())
		}
	})
}

func TestAFindingOffersNothingThatThisConsoleCannotDo(t *testing.T) {
	for name, f := range map[string]model.Finding{
		"no action":      {About: "db2"},
		"unknown":        {Action: "dance", About: "db2"},
		"no such node":   {Action: "resync", About: "db9", Nodes: []string{"db9"}},
		"no node at all": {Action: "resync"},
		"no thread":      {Action: "kill-connection", About: "db2"},
	} {
		t.Run(name, func(t *testing.T) {
			withActions(t, withFinding(settledCluster(), f, 99), console.Options{}, 120, 40, func(s *screen, _ *fakeRunner) {
				s.Press("v").Has("What to do").Lacks("shows the plan").Press("a").Has("What to do").Lacks("Confirm")
			})
		})
	}
}

func TestTheActionOfAFindingIsGreyInReadOnlyModeAndGoneWhenItIsOver(t *testing.T) {
	f := model.Finding{Action: "resync", About: "db2"}
	withActions(t, withFinding(desynced(0), f, 99), console.Options{ReadOnly: true}, 120, 40, func(s *screen, r *fakeRunner) {
		s.Press("v").Has("resync db2 (read-only mode)").Press("a").Row(-1).Has("resync db2: read-only mode")
		if len(r.plans) > 0 {
			t.Errorf("ran %v", r.ran())
		}
	})
	withActions(t, withFinding(desynced(0), f, 5), console.Options{}, 120, 40, func(s *screen, _ *fakeRunner) {
		s.Press("v").Has("shows the plan").Tick(4).Has("OVER").Lacks("shows the plan").Press("a").Lacks("Confirm")
	})
}

func TestChecksArePairedWhateverTheirWording(t *testing.T) {
	var before, now actions.Plan
	before.Add(actions.Require(true, "db2 answers", ""))
	before.Add(actions.Require(true, "2 nodes remain", ""))
	now.Add(actions.Check{ID: actions.CheckID{Name: "optional"}, Verdict: actions.Failed})
	now.Add(actions.Require(true, "db2 answers", ""))
	now.Add(actions.Require(false, "1 node remains", ""))
	got := dialogs.ChangedChecks(before.Checks, now.Checks)
	if len(got) != 1 || got[0] != "no longer true: 1 node remains" {
		t.Error(got)
	}
}
