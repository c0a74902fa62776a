package actions

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
)

// snapshotAt returns a snapshot taken some time after noon.
func snapshotAt(after time.Duration) *model.Snapshot {
	return &model.Snapshot{Tick: 1 + uint64(after/time.Second), At: noon.Add(after), Interval: time.Second, Cluster: "shop"}
}

// fakeAction is an action controlled by the test.
type fakeAction struct {
	t       *testing.T
	runner  *Runner
	now     time.Time
	action  *Action
	refused string // applies from the next replan
	done    []int
	at      func(step int) // called while a step is run
	ends    Stage          // the outcome of every step
}

func newFakeAction(t *testing.T, independent bool) *fakeAction {
	r := &fakeAction{t: t, now: noon, ends: Done, at: func(int) {}}
	r.action = &Action{
		ID: "rehearsal", Independent: independent,
		Replan: func(s *model.Snapshot, session Session, p *Plan, from int) *Plan {
			return &Plan{Action: p.Action, Steps: p.Steps[from:], Refused: r.refused, refusedCode: CodeNodeGone, Session: session, Tick: s.Tick}
		},
		Execute: func(_ context.Context, _ *Run, step int) Outcome {
			r.done = append(r.done, step)
			r.at(step)
			return Outcome{Stage: r.ends, Text: fmt.Sprint("step ", step)}
		},
		Verify: func(_ context.Context, run *Run, steps []int) {
			for _, s := range steps {
				run.Settle(s, Done, "seen")
			}
		},
	}
	actionTable = append(actionTable, r.action)
	t.Cleanup(func() { actionTable = actionTable[:len(actionTable)-1] })
	r.runner = NewRunner(Options{Audit: auditIn(t), Clock: func() time.Time { return r.now }})
	r.runner.Observe(snapshotAt(0))
	return r
}

func (r *fakeAction) plan() *Plan {
	p := &Plan{Action: "rehearsal", Cluster: "shop"}
	for i := range 3 {
		p.Steps = append(p.Steps, Step{Node: "db1", Name: "db1", Text: fmt.Sprint("statement ", i), Target: i})
	}
	return p
}

func (r *fakeAction) result(p *Plan) Result { return r.runner.Start(context.Background(), p).Result() }

func TestARunIsRefusedOrStopsWithTheReason(t *testing.T) {
	for name, c := range map[string]struct {
		change func(r *fakeAction, p *Plan)
		done   int // steps
		code   string
		fact   string // in the text
	}{
		"nothing changes":   {func(*fakeAction, *Plan) {}, 3, "", "3 steps"},
		"read-only":         {func(r *fakeAction, _ *Plan) { r.runner.Options.Session.ReadOnly = true }, 0, CodeReadOnly, ""},
		"an unknown action": {func(_ *fakeAction, p *Plan) { p.Action = "dance" }, 0, CodeUnknownAction, "dance"},
		"a refused plan":    {func(_ *fakeAction, p *Plan) { p.Reject(NewRefusal("later", "not today")) }, 0, "later", "not today"},
		"a check that failed": {func(_ *fakeAction, p *Plan) {
			p.Checks = []Check{{Text: "a Primary exists", Evidence: "none answers", Code: "none"}}
		}, 0, "none", "none answers"},
		"nothing to do":        {func(_ *fakeAction, p *Plan) { p.Steps = nil }, 0, CodeNothingToDo, ""},
		"a stale snapshot":     {func(r *fakeAction, _ *Plan) { r.now = noon.Add(3100 * time.Millisecond) }, 0, CodeStale, "3.1s"},
		"no snapshot":          {func(r *fakeAction, _ *Plan) { r.runner.latest = nil }, 0, CodeStale, ""},
		"it would be refused":  {func(r *fakeAction, _ *Plan) { r.refused = "the node left" }, 0, CodeNodeGone, "the node left"},
		"a step that fails":    {func(r *fakeAction, _ *Plan) { r.ends = Wrong }, 1, "step-failed", "step 0"},
		"a step to be watched": {func(r *fakeAction, _ *Plan) { r.ends = Verifying }, 3, "", "3 steps"},
		"the world changes after the first step": {func(r *fakeAction, _ *Plan) {
			r.at = func(int) {
				r.refused = "the node left"
				r.runner.Observe(snapshotAt(time.Second))
			}
		}, 1, CodeNodeGone, "the node left"},
		"the snapshots stop coming": {func(r *fakeAction, _ *Plan) {
			r.at = func(int) { r.now = noon.Add(4 * time.Second) }
		}, 1, CodeStale, "4s"},
	} {
		t.Run(name, func(t *testing.T) {
			r := newFakeAction(t, false)
			p := r.plan()
			c.change(r, p)
			got := r.result(p)
			tells := strings.Contains(strings.ToLower(got.Text), strings.ToLower(c.fact))
			if len(r.done) != c.done || got.Code != c.code || !tells || (got.Stage == Done) != (c.done == 3) {
				t.Errorf("%d steps run, %+v", len(r.done), got)
			}
		})
	}
}

func TestARunIsCancelledBetweenSteps(t *testing.T) {
	r := newFakeAction(t, true)
	var run *Run
	started := make(chan struct{})
	r.at = func(int) {
		<-started
		run.Cancel()
		run.Cancel()
	}
	run = r.runner.Start(context.Background(), r.plan())
	close(started)
	got := run.Result()
	if got.Stage != Stopped || got.Code != "cancelled" || got.Steps[2].Stage != Stopped || len(r.done) != 1 {
		t.Errorf("%+v", got)
	}
}

func TestUnreadProgressDoesNotBlockARun(t *testing.T) {
	r := newFakeAction(t, true)
	ctx, cancel := context.WithCancel(context.Background())
	run := r.runner.Start(ctx, r.plan())
	if got := run.Result(); got.Stage != Done {
		t.Errorf("%+v", got)
	}
	cancel()
}

func TestProgressEndsWithTheResult(t *testing.T) {
	r := newFakeAction(t, true)
	run := r.runner.Start(context.Background(), r.plan())
	last := make(map[int]Progress)
	for news := range run.Progress() {
		last[news.Step] = news
	}
	result := run.Result()
	if last[-1].Text != result.Text || last[-1].Stage != Done || last[2].Stage != Done || len(last) != 4 {
		t.Errorf("%+v, %+v", last, result)
	}
}

func TestObserveKeepsTheNewestAndWakesWaiters(t *testing.T) {
	r := NewRunner(Options{})
	_, news := r.Observed()
	r.Observe(nil)
	r.Observe(snapshotAt(0))
	r.Observe(snapshotAt(time.Second))
	<-news
	if got := r.Latest(); got.Tick != 2 {
		t.Errorf("tick %d", got.Tick)
	}
}

func TestTheResultReportsThatTheEndCouldNotBeLogged(t *testing.T) {
	r := newFakeAction(t, true)
	r.ends = Verifying
	r.action.Verify = func(context.Context, *Run, []int) { r.runner.Options.Audit.ReadOnly = true }
	if got := r.result(r.plan()); !strings.Contains(got.Text, ReadOnly) {
		t.Errorf("the log's error is missing: %+v", got)
	}
}
