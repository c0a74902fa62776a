package ui

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/collector"
	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/agree"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis"
	"github.com/galeratop/galeratop/ui/console"
)

// played calls see with each snapshot of a simulation, on the simulator's clock.
func played(t *testing.T, options demo.Options, length time.Duration, see func(*demo.Cluster, *model.Snapshot)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), length)
		defer cancel()
		options.Portless = true
		sim, err := demo.Start(ctx, options)
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = sim.Close() }()
		feed := collector.New(collector.Options{
			Seeds: sim.Addresses()[:1], Driver: sim.Driver, Resolve: demo.NoSuchHost, Balancers: sim.Balancers(),
		})
		go feed.Run(ctx)
		for snap := range feed.Snapshots() {
			if err := agree.Verdict(snap); err != nil {
				t.Errorf("%s at %v: %v", options.Scenario, sim.Now(), err)
			}
			if ctx.Err() == nil {
				see(sim, snap)
			}
		}
	})
}

// A critical node need not make a critical cluster, but any trouble that is marked makes at least a warning.
func TestTheVerdictIsNeverMilderThanTheNodesBelowIt(t *testing.T) {
	testkit.SkipIfShort(t)
	t.Parallel()
	marked := 0
	for i, scenario := range testkit.ShortSample(demo.Scenarios()) {
		length := 20 * time.Second
		for _, step := range scenario.Steps {
			length = max(length, step.At+20*time.Second)
		}
		s := staticShell(t, nil, console.Options{}, 0)
		options := demo.Options{Scenario: scenario.Name, Seed: uint64(i), Threads: 4}
		played(t, options, length, func(sim *demo.Cluster, snap *model.Snapshot) {
			s.Snap = snap
			checkHeadline(t, s)
			checkStandings(t, &s.Env)
			trouble := markedTrouble(&s.Env)
			marked += len(trouble)
			if len(trouble) > 0 && snap.Headline.Level < model.LevelWarning {
				t.Errorf("%s at %v: %v above %q: %s", scenario.Name, sim.Now(), snap.Headline.Level, trouble, snap.Headline.Text)
			}
		})
	}
	if marked < testkit.ShortCount(1000) {
		t.Errorf("only %d marks of trouble", marked)
	}
}

// markedTrouble lists what the Overview shows as a warning or worse.
func markedTrouble(e *console.Env) (trouble []string) {
	for _, n := range e.Snap.Nodes {
		if c := e.Condition(n); c.Level >= model.LevelWarning {
			trouble = append(trouble, n.Name+" "+c.Word)
		}
	}
	for _, c := range e.Snap.Components {
		joins := func(id string) bool { return e.Snap.Node(id).Status().State() == model.StateJoining }
		if !c.Primary && !slices.ContainsFunc(c.Nodes, joins) {
			trouble = append(trouble, "a non-Primary component")
		}
	}
	return trouble
}

func TestAStateTransferIsNoWarningFromItsStartToTheSyncedJoiner(t *testing.T) {
	t.Parallel()
	began, ticks := false, 0
	played(t, demo.Options{Scenario: "sst", Threads: 4}, time.Minute, func(sim *demo.Cluster, snap *model.Snapshot) {
		began = began || slices.ContainsFunc(snap.Findings, func(f model.Finding) bool { return f.Rule == "transfer" })
		if !began {
			return
		}
		ticks++
		if snap.Headline.Level >= model.LevelWarning {
			t.Errorf("at %v: %v: %s", sim.Now(), snap.Headline.Level, snap.Headline.Text)
		}
	})
	if ticks < 30 {
		t.Errorf("only %d snapshots since the transfer began", ticks)
	}
}

func TestTheHeaderNamesTheStateThatRaisedTheVerdict(t *testing.T) {
	w := cluster(3).on("db3", 0, func(n *model.Node) { n.Link = model.LinkDown })
	notice := model.Finding{Rule: "delayed", Kind: model.KindExposed, Level: model.LevelNotice, Title: "late", Nodes: []string{"db2"}}
	w.diagnose = func(s *model.Snapshot) {
		s.Findings = []model.Finding{notice}
		s.Headline = diagnosis.Verdict(s)
	}
	s := staticShell(t, w, console.Options{}, 2)
	if len(s.drawnLines("no answer from db3; 2 of 3 nodes Synced, Primary; late")) != 1 || s.Snap.Headline.Level != model.LevelWarning {
		t.Errorf("%+v is shown as %q", s.Snap.Headline, s.drawnLines("")[1])
	}
	for node, want := range map[string]model.Level{"db2": model.LevelWarning, "db3": model.LevelNotice} {
		snap := *s.Snap
		snap.Findings = []model.Finding{{Rule: "silent", Level: model.LevelWarning, About: node, Nodes: []string{node}}}
		acks := []diagnosis.Ack{diagnosis.NewAck(&snap, &snap.Findings[0], snap.At)}
		if got := diagnosis.Acknowledged(&snap, acks).Headline; got.Level != want {
			t.Errorf("with the finding about %s acknowledged: %+v", node, got)
		}
	}
}
