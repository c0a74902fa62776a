package ui

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/kill"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/dialogs"
	"github.com/galeratop/galeratop/ui/panes"
)

// fakeRunner records plans and lets the test drive their progress.
type fakeRunner struct {
	mu       sync.Mutex
	plans    []*actions.Plan
	jobs     []*fakeJob
	observed int
	// finish ends every run at once, as done.
	finish bool
	// logged holds the audit log entries of watch rules; unwritable makes those writes fail.
	logged     []string
	unwritable error
	// order fakes reading the hosts; asked counts the calls.
	hosts inventory.Hosts
	order func(node string, all bool) (actions.HostOrder, error)
	asked int
}

func (r *fakeRunner) Hosts() *inventory.Hosts { return &r.hosts }

func (r *fakeRunner) Order(_ context.Context, node string, all bool) (actions.HostOrder, error) {
	r.mu.Lock()
	r.asked++
	answer := r.order
	r.mu.Unlock()
	return answer(node, all)
}

func (r *fakeRunner) Watch(*actions.Plan, *kill.Watch) console.WatchLog { return fakeWatchLog{r} }

type fakeWatchLog struct{ *fakeRunner }

func (fakeWatchLog) Name() string { return "rule1" }

func (l fakeWatchLog) Armed() error { return l.log("armed") }

func (l fakeWatchLog) Disarmed(why string, ordered int) error {
	return l.log(fmt.Sprintf("disarmed: %s, %d ordered", why, ordered))
}

func (l fakeWatchLog) log(text string) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.logged = append(l.logged, text)
	return l.unwritable
}

func (r *fakeRunner) Observe(*model.Snapshot) { r.observed++ }

func (r *fakeRunner) Start(_ context.Context, p *actions.Plan) console.Job {
	r.mu.Lock()
	defer r.mu.Unlock()
	j := &fakeJob{news: make(chan actions.Progress, 100)}
	r.plans, r.jobs = append(r.plans, p), append(r.jobs, j)
	if r.finish {
		for i := range p.Steps {
			j.news <- actions.Progress{Step: i, Stage: actions.Done, Text: "gone after 0.4 s"}
		}
		close(j.news)
	}
	return j
}

// ran returns the statements of all plans so far.
func (r *fakeRunner) ran() []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	var out []string
	for _, p := range r.plans {
		for i := range p.Steps {
			out = append(out, p.Steps[i].Name+": "+p.Steps[i].Text)
		}
	}
	return out
}

type fakeJob struct {
	news      chan actions.Progress
	cancelled bool
}

func (j *fakeJob) Progress() <-chan actions.Progress { return j.news }

func (j *fakeJob) Cancel() { j.cancelled = true }

// proposed is a pane whose key ! proposes a plan.
type proposed struct {
	*panes.Overview
	make func(*model.Snapshot) *actions.Plan
}

func (p *proposed) Keys() []console.Action {
	return append(p.Overview.Keys(), console.Do("propose", func(s *console.Console) { dialogs.Propose(s, p) }, "!"))
}

func (p *proposed) Plan(s *model.Snapshot) (*actions.Plan, []string) { return p.make(s), nil }

func (p *proposed) Run(s *console.Console, plan *actions.Plan) tea.Cmd { return dialogs.Start(s, plan) }

// withPlan runs a test on a console whose ! key proposes the plan.
func withPlan(t *testing.T, opt console.Options, width, height int, plan func(*model.Snapshot) *actions.Plan, test func(*screen, *fakeRunner)) {
	t.Helper()
	twoPanes(t)
	registry[0].make = func(e *console.Env) console.Pane { return &proposed{panes.NewOverview(e), plan} }
	r := &fakeRunner{}
	opt.FakeRunner = r
	watch(t, cluster(3), opt, width, height, func(s *screen) {
		s.Tick(2)
		test(s, r)
	})
}

// twoPanes keeps only the first two panes, so that adding a pane does not affect the test.
func twoPanes(t *testing.T) {
	old := registry
	t.Cleanup(func() { registry = old })
	registry = slices.Clone(old[:2])
}

// onePlan kills one query.
func onePlan(*model.Snapshot) *actions.Plan {
	return &actions.Plan{
		Action: "kill-query", Title: "Kill the query of thread 1000 on db1", Cluster: "shop-prod", Level: actions.LevelYes, Word: "db1",
		Checks: []actions.Check{
			{Text: "the thread still runs the chosen query", Evidence: "query 7, for 8 s", Verdict: actions.Met},
			{Text: "the account may kill threads of others", Evidence: "CONNECTION ADMIN is granted", Verdict: actions.Met},
		},
		Steps: []actions.Step{{
			Node: "db1", Name: "db1", Text: "KILL QUERY ID 7",
			About: "report: SELECT customer_id, SUM(total) FROM orders WHERE created_at > '2026-01-01' GROUP BY customer_id ORDER BY 2 DESC",
		}},
		Predictions: []actions.Prediction{
			{Text: "The client gets error 1317; its transaction stays open and keeps its 12 row locks."},
			{Text: "Nothing is rolled back."},
			{Text: "whether the application begins the same query again", Unknown: true},
		},
		Verify: "the next samples of db1 show the thread without this query",
	}
}

func manyPlan(*model.Snapshot) *actions.Plan {
	p := onePlan(nil)
	p.Title, p.Level, p.Word, p.Steps = "Kill the connections of 31 threads on db1, db2 and db3", actions.LevelNode, "31 threads", nil
	for i := range 31 {
		node := fmt.Sprintf("db%d", 1+i%3)
		p.Steps = append(p.Steps, actions.Step{
			Node: node, Name: node, Text: fmt.Sprintf("KILL CONNECTION %d", 1000+i), About: "report: SELECT SUM(total) FROM orders WHERE customer_id = 4711",
		})
	}
	for i := range 12 {
		p.Excluded = append(p.Excluded, actions.Exclusion{
			What: fmt.Sprintf("thread %d on db1 (system user)", i+1), Reason: "an applier: it works for the cluster, not for a client",
		})
	}
	return p
}

func refusedPlan(*model.Snapshot) *actions.Plan {
	p := onePlan(nil)
	p.Checks[0] = actions.Check{Text: "the thread still runs the chosen query", Evidence: "db1 does not answer: dial tcp 10.0.0.11:3306: i/o timeout", Verdict: actions.Unknown}
	p.Checks[1] = actions.Check{Text: "the account may kill threads of others", Evidence: "it may not: GRANT CONNECTION ADMIN ON *.* TO monitor@'%'", Verdict: actions.Failed}
	return p
}

func productionPlan(*model.Snapshot) *actions.Plan {
	p := manyPlan(nil)
	p.Level, p.Word = actions.LevelCluster, "shop-prod"
	return p
}

func TestDialogsLookAsTheyDid(t *testing.T) {
	for name, c := range map[string]struct {
		plan func(*model.Snapshot) *actions.Plan
		opt  console.Options
	}{
		"one":        {onePlan, console.Options{}},
		"many":       {manyPlan, console.Options{}},
		"refused":    {refusedPlan, console.Options{}},
		"production": {productionPlan, console.Options{Production: true}},
		"privacy":    {onePlan, console.Options{Privacy: true}},
		"ascii":      {refusedPlan, console.Options{ASCII: true, NoColor: true}},
	} {
		for _, size := range sizes {
			t.Run(fmt.Sprintf("%s %dx%d", name, size[0], size[1]), func(t *testing.T) {
				withPlan(t, c.opt, size[0], size[1], c.plan, func(s *screen, _ *fakeRunner) {
					s.Press("!").Golden(fmt.Sprintf("dialog-%s-%dx%d", name, size[0], size[1]), name != "ascii" && size[0] == 80)
				})
			})
		}
	}
}

func TestOnlyYRunsAPlanAndEverythingElseLeavesTheClusterAsItIs(t *testing.T) {
	for _, key := range []string{"n", "Y", "space", "x", "Esc", "q"} {
		if key == "space" {
			key = " "
		}
		withPlan(t, console.Options{}, 80, 24, onePlan, func(s *screen, r *fakeRunner) {
			s.Press("!").Has("Run this?").Press(key).Lacks("Run this?").Notice().Has("nothing was done")
			if len(r.plans) > 0 {
				t.Errorf("%q ran the plan", key)
			}
		})
	}
	withPlan(t, console.Options{}, 80, 24, onePlan, func(s *screen, r *fakeRunner) {
		s.Press("!", "Down", "PgDn", "End", "Home", "Tab", "Enter").Has("Run this?", "KILL QUERY ID 7").Press("y").
			Has("── Running  ", "KILL QUERY ID 7")
		if got := r.ran(); !slices.Equal(got, []string{"db1: KILL QUERY ID 7"}) {
			t.Errorf("ran %q", got)
		}
	})
}

func TestAWordHasToBeTypedExactly(t *testing.T) {
	withPlan(t, console.Options{}, 80, 24, manyPlan, func(s *screen, r *fakeRunner) {
		s.Press("!").Has("Type 31 threads and Enter").Press("y", "Enter").Has(`"y" is not "31 threads", so nothing was run`)
		s.Press("3", "0", " ", "threads").Lacks("is not").Has("30 threads").Press("Enter").Has(`"30 threads" is not "31 threads"`)
		s.Tick(1).Press("31 Threads", "Enter").Has(`"31 Threads" is not "31 threads"`)
		if len(r.plans) > 0 {
			t.Fatal("a wrong word ran the plan")
		}
		s.Tick(1).Press("31 threadsx", "Backspace", "Enter").Has("── Running  ")
		if len(r.ran()) != 31 {
			t.Errorf("ran %d statements", len(r.ran()))
		}
	})
	withPlan(t, console.Options{}, 80, 24, manyPlan, func(s *screen, r *fakeRunner) {
		s.Press("!", "31 threads", "Esc").Notice().Has("nothing was done")
		if len(r.plans) > 0 {
			t.Error("Esc ran the plan")
		}
	})
}

func TestARefusedPlanSaysWhyAndCannotBeRun(t *testing.T) {
	for _, key := range []string{"y", "Enter"} {
		withPlan(t, console.Options{}, 80, 24, refusedPlan, func(s *screen, r *fakeRunner) {
			s.Press("!").Has("REFUSED: db1 does not answer", "FAILED", "ADMIN ON *.* TO").Lacks("Run this?")
			s.Press(key).Notice().Has("Nothing was run. db1 does not answer")
			if len(r.plans) > 0 {
				t.Errorf("%s ran a refused plan", key)
			}
		})
	}
}

func TestLongListsAreCountedAndShownInFullOnDemand(t *testing.T) {
	withPlan(t, console.Options{}, 160, 50, manyPlan, func(s *screen, _ *fakeRunner) {
		s.Press("!").Has("31 statements", "left out 12 threads").Lacks("KILL CONNECTION 1030")
		s.Press("Tab").Has("KILL CONNECTION 1000").Press("PgDn").Has("KILL CONNECTION 1030")
		s.Press("End").Has("thread 12 on db1")
	})
}

func TestThePlanFollowsTheClusterWhileTheDialogIsOpen(t *testing.T) {
	shrinking := func(s *model.Snapshot) *actions.Plan {
		p := manyPlan(nil)
		if s.Tick > 3 {
			p = onePlan(nil)
		}
		if s.Tick > 5 {
			p.Refused = "the node left the cluster"
		}
		return p
	}
	withPlan(t, console.Options{}, 120, 40, shrinking, func(s *screen, r *fakeRunner) {
		s.Press("!", "31 th").Tick(2).Has("1 statement (31 when this opened)", "Type 31 threads and Enter")
		s.Press("y").Has("Type 31 threads").Tick(2).Has("REFUSED: the node left the cluster")
		if len(r.plans) > 0 {
			t.Error("letters that were being typed became a yes")
		}
	})
}

func TestAFrozenFrameActsOnTheNewestSnapshotAndSaysSo(t *testing.T) {
	ticks := func(s *model.Snapshot) *actions.Plan {
		p := onePlan(nil)
		p.Title = fmt.Sprintf("Kill at tick %d", s.Tick)
		return p
	}
	withPlan(t, console.Options{}, 80, 24, ticks, func(s *screen, r *fakeRunner) {
		s.Press("z").Tick(3).Press("!").Has("Kill at tick 5", "display is paused").Tick(1).Has("Kill at tick 6").Press("y")
		if len(r.plans) != 1 || r.plans[0].Title != "Kill at tick 6" {
			t.Errorf("ran %v", r.plans)
		}
	})
}

func TestNothingIsRunWithoutNewsFromTheCluster(t *testing.T) {
	withPlan(t, console.Options{}, 80, 24, onePlan, func(s *screen, r *fakeRunner) {
		s.Press("!")
		close(s.feed.ch)
		s.settle().Press("Down").Has("REFUSED: no data from the cluster").Press("y").Notice().Has("Nothing was run. No data")
		if len(r.plans) > 0 {
			t.Error("ran on what was")
		}
	})
}

func TestARunIsShownStepByStepUntilItsSummaryWasSeen(t *testing.T) {
	withPlan(t, console.Options{}, 120, 30, manyPlan, func(s *screen, r *fakeRunner) {
		s.Press("!", "31 threads", "Enter").Has("── Running  ", "31 waiting")
		news := r.jobs[0].news
		news <- actions.Progress{Step: 0, Stage: actions.Running}
		news <- actions.Progress{Step: 1, Stage: actions.Verifying, Text: "the server said OK"}
		news <- actions.Progress{Step: 2, Stage: actions.Done, Text: "gone after 0.4 s"}
		s.settle().Has("1 done, 1 verifying, 1 running, 28 waiting", "gone after 0.4 s").Golden("run-many-120x30", true)
		for i := range 31 {
			news <- actions.Progress{Step: i, Stage: actions.Done, Text: "gone"}
		}
		news <- actions.Progress{Step: 3, Stage: actions.Wrong, Text: "needs GRANT CONNECTION ADMIN ON *.*"}
		news <- actions.Progress{Step: 4, Stage: actions.NotYet, Text: "rolls back, about 20 s left"}
		news <- actions.Progress{Step: -1, Stage: actions.Wrong, Text: "29 of 31 threads are gone"}
		close(news)
		s.settle().Tick(2).Has("Finished", "1 FAILED, 1 not yet, 29 done", "needs GRANT CONNECTION ADMIN ON *.*", "29 of 31 threads are gone")
		s.Row(-1).Has("Esc back").Golden("run-over-120x30", true)
		s.Press("y").Has("Running for 1s").Notice().Lacks("finished")
		s.Press("J").Has("Finished", "29 of 31 threads are gone").Press("Esc").Has("Running for 1s")
	})
}

func TestARunGoesOnInTheBackgroundWithALineInTheFooter(t *testing.T) {
	withPlan(t, console.Options{}, 160, 24, onePlan, func(s *screen, r *fakeRunner) {
		s.Press("J").Notice().Has("nothing has been run yet")
		s.Press("!", "y", "Esc").Has("Running for 1s").
			Notice().Has("running: Kill the query of thread 1000 on db1 (1 waiting)", "J shows it")
		r.jobs[0].news <- actions.Progress{Step: 0, Stage: actions.Verifying}
		s.settle().Notice().Has("1 verifying")
		s.Press("J").Has("── Running  ").Press("Esc", "2").Notice().Has("running:")
		r.jobs[0].news <- actions.Progress{Step: 0, Stage: actions.Done, Text: "gone after 0.4 s"}
		close(r.jobs[0].news)
		s.settle().Notice().Has("finished: Kill the query of thread 1000 on db1 (1 done)", "gone after 0.4 s")
		s.Press("1").Notice().Lacks("finished")
	})
}

func TestARunCanBeCancelledOnce(t *testing.T) {
	withPlan(t, console.Options{}, 80, 24, manyPlan, func(s *screen, r *fakeRunner) {
		s.Press("!", "31 threads", "Enter", "c").Has("remaining steps are cancelled").Row(-1).Lacks("cancel")
		if !r.jobs[0].cancelled {
			t.Error("nobody told the run")
		}
		r.jobs[0].news <- actions.Progress{Step: 0, Stage: actions.Stopped, Text: "cancelled"}
		close(r.jobs[0].news)
		s.settle().Has("Finished", "1 not run")
	})
}

func TestPassedChecksAreFoldedUntilTabEvenWhileANameIsTyped(t *testing.T) {
	plan := func(*model.Snapshot) *actions.Plan {
		p := onePlan(nil)
		p.Level = actions.LevelNode
		p.AddEffect(slices.Repeat(p.Effects(), 19)...)
		p.Checks = append(p.Checks, actions.Check{Text: "db3 is stopped", Verdict: actions.Waived})
		return p
	}
	for _, size := range sizes {
		withPlan(t, console.Options{}, size[0], size[1], plan, func(s *screen, r *fakeRunner) {
			s.Press("!").Has("3 checks").Lacks("still runs", "KILL QUERY ID 7")
			s.Press("d", "Tab").Has("still runs", "KILL QUERY ID 7").Press("b", "Tab").Lacks("still runs").Press("1", "Enter")
			if len(r.plans) != 1 || len(r.plans[0].Checks) != 3 {
				t.Errorf("ran %+v", r.plans)
			}
		})
	}
}
