package ui

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/rolling"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
)

type fakeRoller struct {
	fakeGuide
	open *actions.Procedure
	err  error // returned by Pause
}

func (r *fakeRoller) Unfinished() (*actions.Procedure, error) { return r.open, nil }

func (r *fakeRoller) Request(o rolling.Order) { r.record("want upgrade %t", o.Upgrade) }

func (r *fakeRoller) Pause() error {
	r.record("pause")
	if r.err == nil {
		r.set(offered("paused; no node has been stopped yet"))
	}
	return r.err
}

// writers is a cluster in which db1 takes most writes.
func writers() *world {
	return settledCluster().with(func(_ uint64, n *model.Node) {
		n.Rates.Replicated = model.R(map[string]float64{"db1": 310, "db2": 12, "db3": 4}[n.Name])
	})
}

// rollMove is a step of a rolling restart in which some nodes had their turn.
func rollMove(m steps.Move, done ...steps.Turn) *steps.Move {
	m.Situation, m.Name = "rolling-restart", "Rolling restart"
	m.Turns = slices.Concat(done, []steps.Turn{{Name: "db3", Text: "waiting"}, {Name: "db2", Text: "waiting"}, {Name: "db1", Text: "goes last: most writes"}}[len(done):])
	for i := range m.Turns {
		m.Turns[i].Address = map[string]string{"db1": "10.0.0.11:3306", "db2": "10.0.0.12:3306", "db3": "10.0.0.13:3306"}[m.Turns[i].Name]
		if m.Turns[i].Name == m.Node && m.Unattended {
			m.Turns[i].State, m.Turns[i].Text = steps.Current, "its turn"
		}
	}
	return &m
}

func planned() *steps.Move {
	return rollMove(steps.Move{
		Kind: steps.Ask, Node: "db3", Title: "Restart db3, db2 and db1, one after the other",
		Will: []string{
			"stopped and started using its service on its host",
			"if a step fails, the restart pauses until you resume it", "first: Drain db3",
		},
		Question: &steps.Question{Need: steps.NeedGo, Text: "restart all of them in this order", Answers: []string{"shop-prod"}},
	})
}

// drains is the step that drains a node.
func drains(node string, done ...steps.Turn) *steps.Move {
	return rollMove(steps.Move{Kind: steps.Act, Node: node, Title: "Drain " + node, Agreed: true, Unattended: true, Order: &steps.Order{Node: node, Action: "drain"}, Plan: &actions.Plan{
		Title: "Drain " + node, Action: "drain", Verify: "its variable is read again", Undo: "undrain it",
		Steps: []actions.Step{{Node: node, Name: node, Text: "SET GLOBAL wsrep_reject_queries = 'ALL'"}},
	}}, done...)
}

// offered is a rolling restart that was begun and is not being run from here.
func offered(why string, done ...steps.Turn) *steps.Move {
	return rollMove(steps.Move{
		Kind: steps.Ask, Node: "db2", Title: why, Means: "It was started at 2026-11-23 11:40:00, and is not being run from here.",
		Question: &steps.Question{
			Need: steps.NeedGo, Text: "continue, or abort at this point",
			Answers: []string{"shop-prod", "abort"},
		},
	}, done...)
}

func restarted() *steps.Move {
	return rollMove(steps.Move{Kind: steps.Done, Title: "all nodes have been restarted"}, byIST, steps.Turn{Name: "db2", State: steps.FinishedAtCost, Text: "done, by SST"}, steps.Turn{Name: "db1", State: steps.Finished, Text: "done, by IST"})
}

var byIST = steps.Turn{Name: "db3", State: steps.Finished, Text: "done, by IST"}

// withRolling runs a test with the rolling restart open at the given move.
func withRolling(t *testing.T, opt console.Options, m *steps.Move, width, height int, test func(*screen, *fakeRoller)) {
	t.Helper()
	r := &fakeRoller{fakeGuide: fakeGuide{move: m, then: drains("db3")}}
	opt.FakeRunner, opt.Rolling = &fakeRunner{hosts: inventory.Hosts{Transport: transport.Transport{Prefix: []string{"ssh", "{host}"}}}}, r
	watch(t, writers(), opt, width, height, func(s *screen) {
		openRolling(s.Tick(3))
		test(s, r)
	})
}

func openRolling(s *screen) *screen { return s.Press(":", "rolling restart", "Enter").Tick(3) }

func TestScreensOfARollingRestartLookAsTheyDid(t *testing.T) {
	t.Parallel()
	waits := rollMove(steps.Move{Kind: steps.Watch, Node: "db2", Unattended: true, Title: "db2 is drained; its clients have 7s left to disconnect"}, byIST)
	for name, c := range map[string]struct {
		move *steps.Move
		opt  console.Options
	}{
		"before":   {planned(), console.Options{}},
		"readonly": {planned(), console.Options{ReadOnly: true}},
		"running":  {drains("db2", byIST), console.Options{}},
		"waits":    {waits, console.Options{}},
		"offered":  {offered("Go on? Drain db2", byIST), console.Options{}},
		"failed":   {offered(`"Start the server of db2" did not succeed: its server does not run: Job for mariadb.service failed; check it, then continue`, byIST), console.Options{Production: true}},
		"finished": {restarted(), console.Options{}},
	} {
		for _, size := range actionSizes {
			t.Run(fmt.Sprintf("%s %dx%d", name, size[0], size[1]), func(t *testing.T) {
				withRolling(t, c.opt, c.move, size[0], size[1], func(s *screen, _ *fakeRoller) {
					s.Golden(fmt.Sprintf("roll-%s-%dx%d", name, size[0], size[1]), size[0] == 80)
				})
			})
		}
	}
}

func TestARollingRestartBeginsWhenTheClustersNameIsTyped(t *testing.T) {
	withRolling(t, console.Options{}, planned(), 120, 40, func(s *screen, r *fakeRoller) {
		s.Press("db3", "Enter").Has("that is not a valid answer here").Tick(3)
		r.wants(t, "want upgrade false", "answer db3")
		s.Press("shop-prod", "Enter").Tick(3).Has("A step is running", "running")
		r.wants(t, "want upgrade false", "answer db3", "answer shop-prod", "start Drain db3")
	})
}

// ends finishes the running step and sets the next.
func (r *fakeRoller) ends(s *screen, then *steps.Move) *screen {
	r.then = then
	close(r.run.news)
	return s.settle().Tick(3)
}

func TestARollingRestartRunsAllItsSteps(t *testing.T) {
	withRolling(t, console.Options{}, drains("db3"), 120, 40, func(s *screen, r *fakeRoller) {
		r.ends(s, drains("db2", byIST)).Has("Drain db2", "1 of 3 done")
		r.ends(s, restarted()).Has("all nodes have been restarted", "done, by SST", "Nothing left to do")
		r.wants(t, "want upgrade false", "start Drain db3", "ended Drain db3: done", "start Drain db2", "ended Drain db2: done")
	})
}

func TestAPauseLetsTheStepEndAndStartsNoOther(t *testing.T) {
	withRolling(t, console.Options{}, drains("db3"), 120, 40, func(s *screen, r *fakeRoller) {
		s.Press("p").Tick(1).Has("A step is running")
		r.ends(s, offered("paused; no node has been stopped yet")).Tick(5).Has("paused; no node has been stopped yet", "Type shop-prod or abort and Enter")
		r.wants(t, "want upgrade false", "start Drain db3", "pause", "ended Drain db3: done")
		r.then = drains("db3")
		s.Press("shop-prod", "Enter").Tick(3).Has("A step is running")
	})
	withRolling(t, console.Options{}, drains("db3"), 120, 40, func(s *screen, r *fakeRoller) {
		r.err = errors.New("open audit.jsonl: permission denied")
		s.Press("p").Tick(1).Has("permission denied", "A step is running")
	})
}

func TestAnOverrideIsWithinReachWhileItRunsUnattended(t *testing.T) {
	const words = "go on without lb1"
	override := &steps.Move{Kind: steps.Ask, Question: &steps.Question{Need: steps.NeedWords, Words: words, Answers: []string{words}}}
	waits := rollMove(steps.Move{Kind: steps.Watch, Node: "db2", Unattended: true, Instead: override})
	withRolling(t, console.Options{}, waits, 80, 24, func(s *screen, _ *fakeRoller) {
		openRolling(s).Press("i").Tick(3).Has("Type " + words)
	})
}

func TestARollingRestartContinuesInTheBackground(t *testing.T) {
	withRolling(t, console.Options{}, drains("db3"), 120, 40, func(s *screen, r *fakeRoller) {
		s.Press("Esc").Has("continues in the background").Press("2").Tick(1)
		s.Notice().Has("Rolling restart: 0 of 3 done; Drain db3", ":rolling restart")
		r.ends(s, drains("db2", byIST)).Notice().Has("1 of 3 done; Drain db2")
		openRolling(s).Has("A step is running", "Drain db2").Press("Esc", "2")
		// The end is announced on other panes too.
		r.ends(s, restarted()).Tick(5).Notice().Has("3 of 3 done; all nodes have been restarted")
		openRolling(s).Press("Esc", "2").Tick(1).Notice().Lacks("restarted")
	})
}

func TestAnUnfinishedRollingRestartIsOfferedAndNeverStartsByItself(t *testing.T) {
	r := &fakeRoller{fakeGuide: fakeGuide{move: offered("Go on? Drain db2")}, open: &actions.Procedure{}}
	opt := console.Options{Rolling: r, FakeRunner: &fakeRunner{hosts: inventory.Hosts{Transport: transport.Transport{Prefix: []string{"ssh", "{host}"}}}}}
	watch(t, writers(), opt, 120, 40, func(s *screen) {
		s.Tick(3).Notice().Has("a rolling restart is unfinished", ":rolling restart")
		openRolling(s).Has("not being run from here", "Type shop-prod or abort and Enter").Tick(5)
		r.wants(t, "want upgrade false")
	})
}

func TestNothingIsBegunFromAReadOnlyConsole(t *testing.T) {
	withRolling(t, console.Options{ReadOnly: true}, planned(), 120, 40, func(s *screen, r *fakeRoller) {
		s.Has("In read-only mode").Press("shop-prod").Tick(2)
		r.wants(t, "want upgrade false")
	})
}

func TestWithoutAWayToTheHostsARollingRestartSaysWhatToConfigure(t *testing.T) {
	watch(t, writers(), console.Options{FakeRunner: &fakeRunner{}, Rolling: &fakeRoller{}}, 120, 40, func(s *screen) {
		s.Tick(3).Press(":", "rolling restart", "Enter").Notice().Has("--ssh HOST")
	})
}
