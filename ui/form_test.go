package ui

import (
	"context"
	"io"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/form"
	"github.com/galeratop/galeratop/actions/nodes"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
)

func TestRisksStayOnTheScreenWhateverElseIsShown(t *testing.T) {
	const danger = "All data of db2 is replaced."
	plan := func(*model.Snapshot) *actions.Plan {
		p := manyPlan(nil)
		p.Predictions = slices.Repeat([]actions.Prediction{{Text: "Something else happens."}}, 60)
		p.AddRisk(danger)
		return p
	}
	for _, size := range sizes {
		withPlan(t, console.Options{}, size[0], size[1], plan, func(s *screen, _ *fakeRunner) {
			for _, key := range []string{"!", "End", "Tab", "PgDn", "End"} {
				s.Press(key).Has("▲ "+danger, "Type 31 threads")
			}
		})
	}
}

func TestTheGraphsStayInViewDuringAQuestionAndItsResult(t *testing.T) {
	withPlan(t, console.Options{}, 160, 50, manyPlan, func(s *screen, r *fakeRunner) {
		s.Press("!").Has("── Confirm", "── writes/s", "── Nodes").Press("31 threads", "Enter")
		close(r.jobs[0].news)
		s.settle().Has("── Finished", "── writes/s", "── Nodes")
	})
}

var formBox = regexp.MustCompile(`(?s)╭── Confirm[^\n]*\n(.*?)│ (Run this\?|Type )`)

// maxFormLines is what a usual plan may have before its question.
const maxFormLines = 12

// formOn returns the lines before the question of a plan, or nil.
func formOn(screen string) []string {
	m := formBox.FindStringSubmatch(screen)
	if m == nil {
		return nil
	}
	return strings.Split(strings.TrimSuffix(m[1], "\n"), "\n")
}

// onSmallScreen starts the console on a scenario of the demo, with host access.
func onSmallScreen(t *testing.T, scenario string) (*labScreen, *demo.Cluster) {
	t.Helper()
	sim, err := demo.Start(context.Background(), demo.Options{Portless: true, Threads: 4, Scenario: scenario})
	actiontest.Must(t, err)
	t.Cleanup(func() { _ = sim.Close() })
	transport := transport.Transport{Prefix: []string{"ssh", "{host}"}, Through: sim.RunOnHost}
	opt := console.Options{Interval: time.Second, Cluster: "shop-prod", Output: io.Discard}
	hosts := inventory.Hosts{Transport: transport, Name: sim.HostOf}
	s := onScreen(t, 80, 24, t.TempDir()+"/audit.jsonl", sim.Addresses(), sim.Driver, hosts, opt)
	time.Sleep(40 * time.Second)
	return s, sim
}

// Nothing of such a form scrolls, so each of its risks is on the screen.
func TestTheFormOfEveryActionFitsASmallScreen(t *testing.T) {
	testkit.SkipIfShort(t)
	t.Parallel()
	stop := func(name string) demo.Action { return demo.Action{Do: demo.Stop, Node: name} }
	for name, happens := range map[string][]demo.Action{
		"calm": nil, "stopped": {stop("db2")}, "hung": {{Do: demo.Hang, Node: "db2"}},
		"all stopped": {stop("db1"), stop("db3"), stop("db2")},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s, sim := onSmallScreen(t, "calm")
				for _, a := range happens {
					actiontest.Must(t, sim.Do(a))
					time.Sleep(15 * time.Second)
				}
				tryEveryForm(s)
			})
		})
	}
}

func tryEveryForm(s *labScreen) {
	shown := 0
	for _, a := range slices.Concat(nodes.Actions(&model.Node{}), service.Actions()) {
		s.Press(":", a.ID+" db2", "Enter")
		time.Sleep(2 * time.Second)
		text := s.text()
		if lines := formOn(text); lines != nil {
			shown++
			if s.t.Log(strings.Join(lines, "\n")); len(lines) > maxFormLines || strings.Contains(text, "more lines") {
				s.t.Errorf("the form of %s does not fit:\n%s", a.ID, text)
			}
		}
		s.Press("Esc", "Esc")
		time.Sleep(time.Second)
	}
	if shown == 0 {
		s.t.Error("no action could be confirmed")
	}
}

func TestTheRisksOfEveryStepOfARecoveryFitASmallScreen(t *testing.T) {
	testkit.SkipIfShort(t)
	t.Parallel()
	for _, scenario := range []string{
		"full-crash", "full-crash-lost", "no-primary", "split-brain", "evicted", "needs-sst", "stale-sst",
	} {
		t.Run(scenario, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s, _ := onSmallScreen(t, scenario)
				words := []string{"db2 is dead", "db3 is dead", "fixed", "skip the unsaved writes of db3"}
				r := rescuer{side: "db1", copy: "yes", words: words}
				r.sees = func(text string) {
					form := strings.Join(formOn(text), "")
					showsEffect := strings.Contains(form, "│ · ") // the effects follow the risks
					if t.Log(text); strings.Contains(form, "more lines") && !showsEffect {
						t.Errorf("the risks do not fit:\n%s", text)
					}
				}
				r.recovers(s.Press("a"), 15*time.Minute) // the verdict's key leads to the recovery
			})
		})
	}
}

func TestALossIsSaidOnce(t *testing.T) {
	const ofPlan, ofProcedure = "Writes that only db2 has are lost.", "12 transactions exist only on db2."
	p := manyPlan(nil)
	p.AddLoss(ofPlan)
	for want, lost := range map[string][]string{ofPlan: nil, ofProcedure: {ofProcedure}} {
		f := form.OfStep(p, &steps.Move{Lost: lost})
		isRepeated := slices.ContainsFunc(f.Summary, func(l form.Line) bool { return l.Text == ofPlan })
		if len(f.Risks) != 1 || f.Risks[0].Text != want || isRepeated {
			t.Errorf("want only %q, got %+v and %+v", want, f.Risks, f.Summary)
		}
	}
}

func TestNodesThatAreLeftOutAreNamed(t *testing.T) {
	const reason = "max_connections is 200 already"
	nodes := []actions.Exclusion{{What: "db2", IsNode: true, Reason: reason}, {What: "db3", IsNode: true, Reason: reason}}
	if got, want := form.ByReason(nodes), []string{"db2 and db3: " + reason}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
