package recovery

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/host"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/apart"
	"github.com/galeratop/galeratop/galera"
)

// newAssistant returns an assistant for a fixture. All its host commands fail.
func seated(t *testing.T, w town, path string) *Assistant {
	t.Helper()
	audit := &actions.Audit{Path: filepath.Join(t.TempDir(), "audit.jsonl")}
	findings := w.Snapshot.Findings
	galera.Complete(w.Snapshot)
	w.Snapshot.Findings = findings
	clock := func() time.Time { return noon }
	way := host.Way{Prefix: []string{"ssh", "{host}"}, Through: func(context.Context, string, []string, io.Writer, io.Writer) (int, error) {
		return 0, errors.New("no route to host")
	}}
	hosts := actions.Hosts{Way: way}
	book := apart.New(path)
	for id, l := range w.Logs {
		book.Learn(w.Snapshot, id, l)
	}
	runner := actions.NewRunner(actions.Options{Session: w.Session, Hosts: hosts, Clock: clock, Audit: audit, Apart: book})
	runner.Observe(w.Snapshot)
	return &Assistant{Runner: runner, Hosts: &hosts, Session: w.Session, Clock: clock, readings: w.Readings, choices: w.Choices}
}

func TestWordsHaveToBeTypedExactly(t *testing.T) {
	w := fallen()
	w.unreadable(3)
	a := seated(t, w, "")
	m := a.Next()
	for _, text := range []string{"", "y", "yes", "db3", "db3 is Dead", "db2 is dead", "db3 is dead; db2 is dead"} {
		if err := a.Answer(m, text); err == nil || !strings.Contains(err.Error(), "db3 is dead") {
			t.Errorf("%q is taken: %v", text, err)
		}
	}
	if now := a.Next(); say(now) != say(m) {
		t.Errorf("a wrong answer changed the step to %s", say(now))
	}
	if err := a.Answer(m, " db3 is dead "); err != nil {
		t.Error(err)
	}
	expect(t, "declared", a.Next(), "full-crash act mark-bootstrap db2")
}

func TestASideThatWasGivenUpIsRememberedByTheNextConsole(t *testing.T) {
	path := filepath.Join(t.TempDir(), "state", "apart.json")
	a := seated(t, split(), path)
	m := a.Next()
	if err := a.Answer(m, "db4"); err == nil {
		t.Error("a side is kept that there is not")
	}
	if err := a.Answer(m, "db2"); err != nil {
		t.Fatal(err)
	}
	expect(t, "chosen", a.Next(), "split-brain act service-stop db3")

	// Later, from another console, which never saw the split: db3 looks like any node
	// that was stopped.
	w := without()
	b := seated(t, w, path)
	expect(t, "remembered", b.Next(), "apart ask copy", "its writes were given up")
	if info, err := os.Stat(path); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("%v %v", info, err)
	}

	// It is forgotten when its data is replaced, and only then.
	if err := apart.New(path).Rebuilt(w.Snapshot, "db3:3306", "", noon.Add(time.Minute)); err != nil {
		t.Fatal(err)
	}
	expect(t, "rebuilt", b.Next(), "stopped act start db3")
	expect(t, "the next console", seated(t, without(), path).Next(), "stopped act start db3")
}

func TestWhatAHostToldDuringARunNeedNotBeReadOnceMore(t *testing.T) {
	w := fallen()
	a := seated(t, w, "")
	m := a.Next()
	expect(t, "before", m, "full-crash act mark-bootstrap db2")
	for stage, next := range map[actions.Stage]string{actions.Wrong: "full-crash ask read", actions.Done: "full-crash act bootstrap db2"} {
		marked := *w.Readings["db2:3306"]
		state, grastate := *marked.State, *marked.State.Grastate.Value
		grastate.SafeToBootstrap = true
		marked.State, marked.At = &state, noon
		state.Grastate.Value = &grastate
		a.Ended(m, actions.Result{Stage: stage}, []*actions.Reading{&marked})
		expect(t, stage.String(), a.Next(), next)
	}
}

func TestAMemoryThatCannotBeReadStopsEverything(t *testing.T) {
	path := t.TempDir() // a directory cannot be read as a file
	expect(t, "unreadable", seated(t, without(), path).Next(), "memory refused: choices-unreadable", path)
}

func TestNothingIsRunWhenTheWorldHasChanged(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := fallen()
		w.safe(2)
		a := seated(t, w, "")
		m := a.Next()
		expect(t, "before", m, "full-crash act bootstrap db2")
		// Start rereads the hosts, which now fails.
		run, instead := a.Start(t.Context(), m)
		if run != nil || instead == nil {
			t.Fatalf("it was run: %v", run)
		}
		expect(t, "instead", instead, "full-crash ask words db1 is dead", "no route to host")
	})
}

func TestAStaleViewDecidesNothing(t *testing.T) {
	a := seated(t, fallen(), "")
	a.Clock = func() time.Time { return noon.Add(10 * time.Second) }
	expect(t, "stale", a.Next(), "blind refused: stale", "10s old")
}

func TestWhoWasDeclaredLostComesBackBySSTOnly(t *testing.T) {
	for _, c := range []struct {
		name   string
		world  town
		change func(t town)
		order  steps.Order
		want   []string
	}{
		{"unreadable in a full crash", fallen(), func(t town) { t.unreadable(3) }, steps.Order{Node: "db2:3306", Action: service.Bootstrap}, []string{"db3:3306"}},
		{"of another history", fallen(), func(t town) { t.Readings["db3:3306"].Recovered.UUID = foreign }, steps.Order{Node: "db2:3306", Action: service.Bootstrap}, []string{"db3:3306"}},
		{"unreadable without quorum", survivor(), func(t town) { t.unreadable(3) }, steps.Order{Node: "db1:3306", Action: opMakePrimary}, []string{"db3:3306"}},
		{"ahead of the new Primary", survivor(), func(t town) { t.crashed(3, 1003) }, steps.Order{Node: "db1:3306", Action: opMakePrimary}, []string{"db3:3306"}},
		{"known to lack nothing but writes", survivor(), func(town) {}, steps.Order{Node: "db1:3306", Action: opMakePrimary}, nil},
		{"an ordinary start gives nothing up", survivor(), func(t town) { t.unreadable(3) }, steps.Order{Node: "db1:3306", Action: service.Start}, nil},
	} {
		c.world.says("db3 is dead")
		c.change(c.world)
		galera.Complete(c.world.Snapshot)
		if got := newWorld(c.world.Evidence).givenUp(c.order); !slices.Equal(got, c.want) {
			t.Errorf("%s: %v, want %v", c.name, got, c.want)
		}
	}
}

func TestAStopThatIsConfirmedCoversNoKill(t *testing.T) {
	w := fallen()
	w.running(1)
	w.running(3)
	m := w.next()
	if m.Instead == nil || len(m.Instead.Covers) != 1 || m.Instead.Covers[0].Action != service.Stop {
		t.Errorf("%s covers %+v", say(m), m.Instead)
	}
}

func TestOneWordBringsTheOthersBackToo(t *testing.T) {
	a := seated(t, fallen(), "")
	m := a.Next()
	expect(t, "confirmed", m, "full-crash act mark-bootstrap db2", "then db1 and db3 are started, one at a time")
	a.Ended(m, actions.Result{Stage: actions.Done}, nil)

	w := without() // the group is back, and db3 is still down
	a.readings = w.Readings
	galera.Complete(w.Snapshot)
	a.Runner.Observe(w.Snapshot)
	next := a.Next()
	if expect(t, "the next one", next, "stopped act start db3"); !next.Agreed {
		t.Fatal("it asks for another word")
	}
	a.Ended(next, actions.Result{Stage: actions.Wrong}, nil)
	a.readings = w.Readings
	if again := a.Next(); again.Agreed {
		t.Errorf("what has failed is tried again by itself: %s", say(again))
	}
}

// An interrupted SST can leave data so broken that the server does not start, not even for a new SST.
func TestANodeThatDoesNotEvenStartToReceiveACopyLosesItsBrokenFiles(t *testing.T) {
	a := seated(t, given(), "")
	a.choices.Copy = map[string]bool{"db3:3306": false}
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
	a.readings = given().Readings
	expect(t, "after another step went wrong", a.Next(), "apart act force-sst db3")
	a.Ended(m, ended(actions.Done, actions.Done, actions.Wrong), nil)
	a.readings = given().Readings
	m = a.Next()
	expect(t, "after it did not start", m, "apart ask position")
	for what, c := range map[string]struct {
		told func(*actions.Reading)
		want string
	}{
		"it reads its data":       {func(r *actions.Reading) { r.Recovered = &host.Position{UUID: history, Seqno: 1100} }, "apart act force-sst db3"},
		"it cannot read its data": {func(r *actions.Reading) { r.Broken = "Aborting" }, "apart act force-sst-anew db3"},
	} {
		a.readings = given().Readings
		c.told(a.readings["db3:3306"])
		m = a.Next()
		expect(t, what, m, c.want)
	}
	a.Ended(m, actions.Result{Stage: actions.Done}, nil)
	if a.choices.Torn["db3:3306"] {
		t.Error("it counts for the next time too")
	}
}

func TestACopyThatIsRefusedIsAskedForAgain(t *testing.T) {
	a := seated(t, given(), "")
	a.choices.Copy = map[string]bool{"db3:3306": true}
	m := &steps.Move{Kind: steps.Refused, Node: "db3:3306", Order: &steps.Order{Node: "db3:3306", Action: service.ForceSSTWithCopy}}
	a.Again(m)
	if _, decided := a.choices.Copy["db3:3306"]; decided {
		t.Error("it stays refused for ever")
	}
}

func TestYesAndNoCanBeAbbreviated(t *testing.T) {
	for text, keep := range map[string]bool{"y": true, "yes": true, "n": false, "no": false} {
		a := seated(t, given(), "")
		if err := a.Answer(a.Next(), text); err != nil || a.choices.Copy["db3:3306"] != keep {
			t.Errorf("%s: %v, %v", text, a.choices.Copy, err)
		}
	}
	a := seated(t, split(), "")
	if err := a.Answer(a.Next(), "n"); err == nil {
		t.Error("n names a side")
	}
}
