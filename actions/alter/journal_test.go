package alter

import (
	"encoding/json"
	"errors"
	"os"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
)

// journalOf has one rolling change, of which another machine has run one step until noon.
func journalOf(t *testing.T, state string, stage actions.Stage) *actions.History {
	t.Helper()
	details, err := json.Marshal(map[string]Order{"index": {IndexChange: byA}})
	actiontest.Must(t, err)
	return &actions.History{
		Procedures: []actions.Procedure{{ID: "p", Kind: Procedure, State: state, Details: details, At: noon.Add(-time.Hour)}},
		Runs: []actions.PastRun{{
			Part: "p", Action: Index, Host: "elsewhere", PID: os.Getpid(), Began: noon, Last: noon, Ended: true, Stage: stage.String(),
		}},
	}
}

func TestAChangeIsUnfinishedWhileNodesMayDiffer(t *testing.T) {
	for _, c := range []struct {
		state      string
		stage      actions.Stage
		unfinished bool
	}{
		{"begun", actions.Stopped, true},
		{"paused", actions.Done, true},
		{"done", actions.Done, false},
		{"aborted", actions.Done, true},
		{"aborted", actions.NotYet, true},
		{"aborted", actions.Stopped, false},
		{"aborted", actions.Wrong, false},
	} {
		h := journalOf(t, c.state, c.stage)
		_, o := Unfinished(h)
		if (o != nil) != c.unfinished || (Standing(h, noon) != nil) != c.unfinished || (o != nil && o.SQL() != byA.SQL()) {
			t.Errorf("%s after %s: %+v", c.state, c.stage, o)
		}
	}
}

func TestAChangeIsLeftToItsConsoleOnlyWhileThatWorks(t *testing.T) {
	machine, err := os.Hostname()
	actiontest.Must(t, err)
	for name, c := range map[string]struct {
		change func(*actions.History)
		busy   bool
	}{
		"it works":          {func(*actions.History) {}, true},
		"it has paused":     {func(h *actions.History) { h.Procedures[0].State = "paused" }, false},
		"it has gone quiet": {func(h *actions.History) { h.Runs[0].Last = noon.Add(-idleFor) }, false},
		"it was taken over": {func(h *actions.History) { h.Procedures[0].At = noon.Add(time.Second) }, false},
		"it is this one":    {func(h *actions.History) { h.Runs[0].Host = machine }, false},
	} {
		h := journalOf(t, "begun", actions.Done)
		c.change(h)
		if err := RunElsewhere(h, noon); errors.Is(err, ErrRunElsewhere) != c.busy {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestAnInterruptedUndoGoesOnInsteadOfTurningBack(t *testing.T) {
	add := &Order{IndexChange: byA}
	undo := add.Undo()
	if !undo.Drop || !undo.SameIndex(add) || !undo.Undo().Drop {
		t.Errorf("%+v, then %+v", undo, undo.Undo())
	}
}

func TestTheJournalSaysWhoseDesyncStands(t *testing.T) {
	for release, stepOf := range map[string]func(value string) actions.PastStep{
		"this": func(value string) actions.PastStep {
			return actions.PastStep{Sets: actions.Assignment{Name: "wsrep_desync", Value: value}}
		},
		"older": func(value string) actions.PastStep {
			return actions.PastStep{Text: "SET GLOBAL wsrep_desync = " + value}
		},
	} {
		set := func(node, value, stage string) actions.PastRun {
			step := stepOf(value)
			step.Node, step.Stage = node, stage
			return actions.PastRun{User: "ann", Ended: true, Steps: []actions.PastStep{step}}
		}
		other := set("db2", "OFF", "done")
		other.Steps[0].Sets.Name = "read_only"
		got := Desyncs(&actions.History{Runs: []actions.PastRun{
			set("db1", "ON", "done"), set("db2", "ON", "done"), set("db3", "ON", "failed"),
			set("db1", "OFF", "done"), set("db2", "OFF", "failed"), other,
		}})
		if len(got) != 1 || got[0].Node != "db2" || got[0].User != "ann" {
			t.Errorf("%s release: %+v", release, got)
		}
	}
}
