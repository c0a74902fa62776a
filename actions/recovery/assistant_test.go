package recovery

import (
	"context"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/history"
)

// newAssistant returns an assistant for a fixture. All its host commands fail.
func newAssistant(t *testing.T, w fixture, path string) *Assistant {
	t.Helper()
	audit := &actions.Audit{Path: filepath.Join(t.TempDir(), "audit.jsonl")}
	findings := w.Snapshot.Findings
	galera.Complete(w.Snapshot)
	w.Snapshot.Findings = findings
	clock := func() time.Time { return noon }
	way := transport.Transport{Prefix: []string{"ssh", "{host}"}, Through: noRoute}
	hosts := inventory.Hosts{Transport: way}
	book := splitbrain.New(path)
	for id, l := range w.Logs {
		book.AddLog(w.Snapshot, id, l)
	}
	runner := actions.NewRunner(actions.Options{Session: w.Session, Hosts: hosts, Clock: clock, Audit: audit, Apart: book})
	runner.Observe(w.Snapshot)
	a := &Assistant{Runner: runner, Hosts: &hosts, Session: w.Session, Clock: clock, readings: w.Readings}
	for words, d := range w.Choices.Words {
		a.entries = append(a.entries, entry{d.At, declared{words: words, dead: d.Dead}})
	}
	return a
}

func TestWordsHaveToBeTypedExactly(t *testing.T) {
	w := allCrashed()
	w.unreadable(3)
	a := newAssistant(t, w, "")
	m := a.Next()
	for _, text := range []string{"", "y", "yes", "db3", "db3 is Dead", "db2 is dead", "db3 is dead; db2 is dead"} {
		if err := a.Answer(m, text); err == nil || !strings.Contains(err.Error(), "db3 is dead") {
			t.Errorf("%q is taken: %v", text, err)
		}
	}
	if now := a.Next(); signature(now) != signature(m) {
		t.Errorf("a wrong answer changed the step to %s", signature(now))
	}
	if err := a.Answer(m, " db3 is dead "); err != nil {
		t.Error(err)
	}
	expect(t, "declared", a.Next(), "full-crash act bootstrap-anew db2")
}

func TestASideThatWasGivenUpIsRememberedByTheNextConsole(t *testing.T) {
	path := filepath.Join(t.TempDir(), "state", "apart.json")
	a := newAssistant(t, split(), path)
	m := a.Next()
	if err := a.Answer(m, "db4"); err == nil {
		t.Error("a side is kept that there is not")
	}
	if err := a.Answer(m, "db2"); err != nil {
		t.Fatal(err)
	}
	expect(t, "chosen", a.Next(), "split-brain act drain-kill db3")

	// Later, from another console, which never saw the split: db3 looks like any node
	// that was stopped.
	w := oneStopped()
	b := newAssistant(t, w, path)
	expect(t, "remembered", b.Next(), "apart act force-sst-copy db3", "its writes were given up")
	if info, err := os.Stat(path); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("%v %v", info, err)
	}

	// It is forgotten when its data is replaced, and only then.
	if err := splitbrain.New(path).MarkRebuilt(w.Snapshot, "db3:3306", "", noon.Add(time.Minute)); err != nil {
		t.Fatal(err)
	}
	expect(t, "rebuilt", b.Next(), "stopped act start db3")
	expect(t, "the next console", newAssistant(t, oneStopped(), path).Next(), "stopped act start db3")
}

func TestANameKeepsItsSideAfterAnAccidentalBootstrap(t *testing.T) {
	for _, c := range []struct{ answers, losers []string }{
		{[]string{"db1"}, []string{"db3:3306"}},
		{[]string{"db3"}, nil},
		{[]string{"db3", "db2"}, []string{"db3:3306"}},
		{[]string{keepOnly + "db3"}, []string{"db1:3306", "db2:3306"}},
	} {
		a := newAssistant(t, strayBootstrap(), "")
		for _, answer := range c.answers {
			m := a.Next()
			if !asksForSide(m) || m.Sides[0].Preferred == "" || m.Sides[1].Preferred != "" {
				t.Fatalf("%q: want a preferred side, got %s, %+v", c.answers, signature(m), m.Sides)
			}
			if err := a.Answer(m, answer); (err != nil) != (answer == "db3") {
				t.Fatalf("%q: %v", answer, err)
			}
		}
		if got := a.Runner.Latest().GivenUpIDs(); !slices.Equal(got, c.losers) {
			t.Errorf("%q gives up %q, want %q", c.answers, got, c.losers)
		}
		if m := a.Next(); c.losers != nil && !m.Agreed {
			t.Errorf("%q: want no further answer before the stop, got %s", c.answers, signature(m))
		} else if c.losers != nil && m.Plan.Word != m.Plan.Cluster && m.Plan.Level >= actions.LevelNode {
			t.Errorf("%q: a node is given up by typing %q", c.answers, m.Plan.Word)
		}
	}
}

func TestAStepThatIsProposedAgainSaysWhy(t *testing.T) {
	const reason = "The reason of the run"
	for _, result := range []actions.Result{
		{Stage: actions.Wrong, Text: reason},
		{Stage: actions.Wrong, Text: "1 failed", Steps: []actions.Progress{
			{Stage: actions.Done, Text: "done"}, {Stage: actions.Wrong, Text: strings.Repeat("/a/path ", 99) + reason},
		}},
		{Stage: actions.NotYet, Text: reason},
		{Stage: actions.Stopped, Text: reason},
		{Stage: actions.Stopped, Code: actions.CodeStale, Text: reason},
		{Stage: actions.Done, Text: reason},
	} {
		a := newAssistant(t, allCrashed(), "")
		m := a.Next()
		a.Ended(m, result, nil)
		a.readings = allCrashed().Readings
		again, want := a.Next(), result.Stage != actions.Done
		if again.ID() != m.ID() || strings.Contains(again.Failed, reason) != want || len(again.Failed) > 320 {
			t.Errorf("after %+v: %s has the reason %q, want one: %v", result, signature(again), again.Failed, want)
		}
	}
}

func TestHostReadingsOfARunAreReused(t *testing.T) {
	w := allCrashed()
	a := newAssistant(t, w, "")
	m := a.Next()
	expect(t, "before", m, "full-crash act mark-bootstrap db2")
	for stage, next := range map[actions.Stage]string{actions.Wrong: "full-crash ask read", actions.Done: "full-crash act bootstrap db2"} {
		marked := *w.Readings["db2:3306"]
		state, grastate := *marked.State, *marked.State.Grastate.Value
		grastate.SafeToBootstrap = true
		marked.State, marked.At = &state, noon
		state.Grastate.Value = &grastate
		a.Ended(m, actions.Result{Stage: stage}, []*inventory.Reading{&marked})
		expect(t, stage.String(), a.Next(), next)
	}
}

func TestAMemoryThatCannotBeReadStopsEverything(t *testing.T) {
	path := filepath.Join(t.TempDir(), "apart.json")
	if err := os.WriteFile(path, []byte(`{"version": 2}`), 0o600); err != nil { // a newer release's is not set aside
		t.Fatal(err)
	}
	expect(t, "unreadable", newAssistant(t, oneStopped(), path).Next(), "memory refused: choices-unreadable", path)
}

func TestNothingIsRunWhenTheWorldHasChanged(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := allCrashed()
		w.safe(2)
		a := newAssistant(t, w, "")
		m := a.Next()
		expect(t, "before", m, "full-crash act bootstrap db2")
		readings := maps.Clone(w.Readings)
		// Start rereads the hosts, which now fails.
		run, instead := a.Start(t.Context(), m)
		if run != nil || instead == nil {
			t.Fatalf("it was run: %v", run)
		}
		expect(t, "instead", instead, "full-crash ask words db1 is dead", "no route to host")
		a.readings = readings
		if again := a.Next(); again.ID() != m.ID() || !strings.Contains(again.Failed, instead.Title) {
			t.Errorf("want the same step with what had replaced it, got %s: %q", signature(again), again.Failed)
		}
	})
}

func TestAStaleViewDecidesNothing(t *testing.T) {
	a := newAssistant(t, allCrashed(), "")
	a.Clock = func() time.Time { return noon.Add(10 * time.Second) }
	expect(t, "stale", a.Next(), "blind refused: stale", "10s old")
}

func TestANodeDeclaredLostComesBackBySSTOnly(t *testing.T) {
	for _, c := range []struct {
		name   string
		world  fixture
		change func(t fixture)
		order  steps.Order
		want   []string
	}{
		{"unreadable in a full crash", allCrashed(), func(t fixture) { t.unreadable(3) }, steps.Order{Node: "db2:3306", Action: service.Bootstrap}, []string{"db3:3306"}},
		{"of another history", allCrashed(), func(t fixture) { t.Readings["db3:3306"].Recovered.UUID = foreign }, steps.Order{Node: "db2:3306", Action: service.Bootstrap}, []string{"db3:3306"}},
		{"unreadable without quorum", survivor(), func(t fixture) { t.unreadable(3) }, steps.Order{Node: "db1:3306", Action: opMakePrimary}, []string{"db3:3306"}},
		{"ahead of the new Primary", survivor(), func(t fixture) { t.crashed(3, 1003) }, steps.Order{Node: "db1:3306", Action: opMakePrimary}, []string{"db3:3306"}},
		{"known to lack nothing but writes", survivor(), func(fixture) {}, steps.Order{Node: "db1:3306", Action: opMakePrimary}, nil},
		{"an ordinary start gives nothing up", survivor(), func(t fixture) { t.unreadable(3) }, steps.Order{Node: "db1:3306", Action: service.Start}, nil},
	} {
		c.world.declare("db3 is dead")
		c.change(c.world)
		galera.Complete(c.world.Snapshot)
		if got := newWorld(c.world.Evidence).givenUpBy(c.order); !slices.Equal(got, c.want) {
			t.Errorf("%s: %v, want %v", c.name, got, c.want)
		}
	}
}

func TestAStopThatIsConfirmedCoversNoKill(t *testing.T) {
	w := allCrashed()
	w.running(1)
	w.running(3)
	m := w.next()
	if m.Instead == nil || len(m.Instead.Covers) != 1 || m.Instead.Covers[0].Action != service.Stop {
		t.Errorf("%s covers %+v", signature(m), m.Instead)
	}
}

func TestConfirmingABootstrapCoversTheOtherStarts(t *testing.T) {
	a := newAssistant(t, allCrashed(), "")
	m := a.Next()
	expect(t, "confirmed", m, "full-crash act mark-bootstrap db2", "db1 and db3 are then started, one node at a time")
	a.Ended(m, actions.Result{Stage: actions.Done}, nil)

	w := oneStopped() // the group is back, and db3 is still down
	a.readings = w.Readings
	galera.Complete(w.Snapshot)
	a.Runner.Observe(w.Snapshot)
	next := a.Next()
	if expect(t, "the next one", next, "stopped act start db3"); !next.Agreed {
		t.Fatal("it asks for another word")
	}
	a.Ended(next, actions.Result{Stage: actions.Wrong}, nil)
	a.readings = w.Readings
	if again := a.Next(); again.Agreed && again.Kind == steps.Act {
		t.Errorf("what has failed is tried again by itself: %s", signature(again))
	}
}

// An interrupted SST can leave data so broken that the server does not start, not even for a new SST.
func TestANodeThatDoesNotEvenStartToReceiveACopyLosesItsBrokenFiles(t *testing.T) {
	a := newAssistant(t, loserStopped(), "")
	a.remember(declared{words: "discard the data of db3"})
	m := a.Next()
	expect(t, "first", m, "apart act force-sst db3")
	ended := func(stages ...actions.Stage) actions.Result {
		r := actions.Result{Stage: actions.Wrong}
		for i, s := range stages {
			r.Steps = append(r.Steps, actions.Progress{Step: i, Stage: s})
		}
		return r
	}
	// The requested copy failed, so nothing may be removed.
	a.Ended(m, ended(actions.Wrong, actions.Stopped, actions.Stopped), nil)
	a.readings = loserStopped().Readings
	expect(t, "after another step went wrong", a.Next(), "apart act force-sst db3")
	a.Ended(m, ended(actions.Done, actions.Done, actions.Wrong), nil)
	a.readings = loserStopped().Readings
	m = a.Next()
	expect(t, "after it did not start", m, "apart ask position")
	for what, c := range map[string]struct {
		told func(*inventory.Reading)
		want string
	}{
		"it reads its data": {func(r *inventory.Reading) {
			r.Recovered = &history.Position{UUID: stateID, Seqno: 1100}
		}, "apart act force-sst db3"},
		"it cannot read its data": {func(r *inventory.Reading) { r.Broken = "Aborting" }, "apart act force-sst-anew db3"},
	} {
		a.readings = loserStopped().Readings
		c.told(a.readings["db3:3306"])
		m = a.Next()
		expect(t, what, m, c.want)
	}
	a.Ended(m, actions.Result{Stage: actions.Done}, nil)
	if choicesOf(a.entries).StartFailed["db3:3306"] {
		t.Error("it counts for the next time too")
	}
}

func TestOnlyADeclaredDeathOutlastsABootstrap(t *testing.T) {
	w := allCrashed()
	w.unreadable(3)
	w.declare(soleOperatorWords)
	a := newAssistant(t, w, "")
	asked := a.Next()
	if err := a.Answer(asked, asked.Question.Words); err != nil {
		t.Fatal(err)
	}
	a.Ended(a.Next(), actions.Result{Stage: actions.Done}, nil)
	if _, kept := choicesOf(a.entries).Words[asked.Question.Words]; !kept || len(choicesOf(a.entries).Words) != 1 {
		t.Errorf("declarations after the bootstrap: %v", choicesOf(a.entries).Words)
	}
}

func noRoute(_ context.Context, _ string, _ []string, _, stderr io.Writer) (int, error) {
	_, err := io.WriteString(stderr, "ssh: no route to host")
	return 255, err
}
