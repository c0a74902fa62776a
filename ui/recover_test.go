package ui

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/recovery"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/procedures"
)

// fakeGuide returns the test's moves and records calls.
type fakeGuide struct {
	mu     sync.Mutex
	move   *steps.Move
	then   *steps.Move   // follows from a reading, an answer, or a run
	prints []string      // what a reading prints
	slow   time.Duration // duration of Read and Start
	calls  []string
	run    *fakeGuided
}

func (g *fakeGuide) record(format string, a ...any) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.calls = append(g.calls, fmt.Sprintf(format, a...))
}

func (g *fakeGuide) set(m *steps.Move) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.move = m
}

func (g *fakeGuide) Next() *steps.Move {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.move
}

func (*fakeGuide) Refresh(context.Context) {}

func (g *fakeGuide) Read(_ context.Context, q *steps.Question, line func(node string, p actions.Progress)) {
	g.record("read %s %v", q.Need, q.Nodes)
	for _, text := range g.prints {
		line("db1", actions.Progress{Text: text})
	}
	time.Sleep(g.slow)
	g.set(g.then)
}

func (g *fakeGuide) Answer(m *steps.Move, text string) error {
	g.record("answer %s", text)
	if text != m.Question.Words && !slices.Contains(m.Question.Answers, text) {
		return errors.New("that is not a valid answer here")
	}
	g.set(g.then)
	return nil
}

func (g *fakeGuide) Invalidate(*steps.Move) { g.record("again") }

func (g *fakeGuide) Start(ctx context.Context, m *steps.Move) (steps.Run, *steps.Move) {
	time.Sleep(g.slow)
	g.mu.Lock()
	defer g.mu.Unlock()
	if procedures.StepID(g.move) != procedures.StepID(m) || ctx.Err() != nil {
		return nil, g.move
	}
	g.calls = append(g.calls, "start "+m.Title)
	g.run = &fakeGuided{fakeJob{news: make(chan actions.Progress, 100)}}
	return g.run, nil
}

func (g *fakeGuide) Ended(m *steps.Move, r actions.Result, _ []*inventory.Reading) {
	g.record("ended %s: %s", m.Title, r.Stage)
	g.set(g.then)
}

func (g *fakeGuide) log() []string {
	g.mu.Lock()
	defer g.mu.Unlock()
	return slices.Clone(g.calls)
}

type fakeGuided struct{ fakeJob }

func (*fakeGuided) Result() actions.Result { return actions.Result{Stage: actions.Done} }

func (*fakeGuided) Readings() []*inventory.Reading { return nil }

// crashed returns the evidence for three crashed nodes.
func crashed() []model.Evidence {
	var out []model.Evidence
	for i, seqno := range []int{48210, 48377, 48302} {
		name := fmt.Sprintf("db%d", i+1)
		out = append(out, model.Evidence{Node: name, Variable: "host", Value: fmt.Sprintf("the server is stopped, position 4a9c1f6e-0000-11f0-9b1e-8e0d5e3c1a77:%d", seqno)},
			model.Evidence{Node: name, Variable: "grastate.dat", Value: "4a9c1f6e-0000-11f0-9b1e-8e0d5e3c1a77:-1, safe_to_bootstrap 0"})
	}
	return out
}

const crashMeans = "No node is in a group. The one that has every committed write must be started first, so all of them have to be looked at: " +
	"unreachable means unknown, never dead."

func readMove() *steps.Move {
	var found []model.Evidence
	for i := range 3 {
		found = append(found, model.Evidence{Node: fmt.Sprintf("db%d", i+1), Variable: "connection", Value: fmt.Sprintf("10.0.0.%d:3306: connection refused", i+11)})
	}
	return &steps.Move{
		Situation: "full-crash", Kind: steps.Ask, Title: "Read the hosts of db1, db2 and db3", Found: found, Means: crashMeans,
		Will:     []string{"nothing is changed there: what the servers left on their disks, their processes and their option files are looked at"},
		Question: &steps.Question{Need: steps.NeedRead, Nodes: []string{"db1", "db2", "db3"}, Text: "read the hosts of db1, db2 and db3"},
	}
}

func positionMove() *steps.Move {
	m := readMove()
	m.Title, m.Found, m.Means = "Recover the positions of db1, db2 and db3", crashed(), "A server that crashed leaves no position in grastate.dat. InnoDB knows it."
	m.Question = &steps.Question{Need: steps.NeedPosition, Nodes: []string{"db1", "db2", "db3"}, Answers: []string{"y"}, Text: "recover the positions of db1, db2 and db3"}
	return m
}

func wordsMove() *steps.Move {
	risk := "if it is not, there will be two clusters, or writes that only db3 has are lost; they are lost for this cluster in any case"
	return &steps.Move{
		Situation: "full-crash", Kind: steps.Ask, Node: "db3", Title: "Is db3 lost for good?",
		Found: append(crashed()[:4], model.Evidence{Node: "db3", Variable: "host", Value: "cannot be read: ssh: connect to host db3 port 22: No route to host"}),
		Means: "Whether the server of db3 runs cannot be found out: no route to host. " + crashMeans,
		Will: []string{
			"make its host readable, or start it, and it is found out here; nothing need be typed then",
			"or, if you know that its server is stopped and stays so, say it by typing: db3 is dead",
		},
		Lost:     []string{risk},
		Question: &steps.Question{Need: steps.NeedWords, Nodes: []string{"db3"}, Words: "db3 is dead", Risk: risk, Text: "declare db3 lost"},
	}
}

func sideMove() *steps.Move {
	const history = "4a9c1f6e-0000-11f0-9b1e-8e0d5e3c1a77"
	return &steps.Move{
		Situation: "split-brain", Kind: steps.Ask, Title: "Which side do you keep?",
		Found: []model.Evidence{
			{Node: "db1", Variable: "says", Value: "Primary, Synced, seqno 48210"},
			{Node: "db2", Variable: "says", Value: "Primary, Synced, seqno 48210"},
			{Node: "db3", Variable: "says", Value: "Primary, Synced, seqno 48199"},
		},
		Sides: []steps.Side{
			{
				Nodes: []string{"db1", "db2"}, Names: "db1 and db2", Preferred: model.KeptByMajority, History: history,
				Seqno: model.N(48210), Writes: model.R(41.5), Clients: model.N(64),
				OwnWrites: "the write-sets 48102 to 48210, 109 transactions and schema changes, " +
					"since 2026-11-23 11:58:07",
			},
			{Nodes: []string{"db3"}, Names: "db3", History: history, Seqno: model.N(48199), Clients: model.N(31), OwnWrites: "the write-sets 48102 to 48199, 98 transactions and schema changes, since 2026-11-23 11:58:07"},
		},
		Means: "Every side takes writes that the others never see. Galera does not merge them again, not even when the network is whole. " +
			"The sides share a history, so a node of the wrong side that merely restarts may get IST and report " +
			"Synced with rows that differ: it has to rejoin by SST.",
		Will: []string{"stop the applications' writes to the side that you do not keep, now, at the load balancer"},
		Lost: []string{"for this cluster, everything that was written to the other side since they parted"},
		Question: &steps.Question{
			Need: steps.NeedSide, Text: "type the name of a node of the side to keep", Nodes: []string{"db1", "db2", "db3"}, Answers: []string{"db1", "db2", "db3"},
		},
	}
}

func actMove() *steps.Move {
	return &steps.Move{
		Situation: "full-crash", Kind: steps.Act, Node: "db2", Title: "Bootstrap the cluster from db2", Found: crashed(),
		Means: "db2 is the most advanced: it has every write that any of the others has.",
		Will:  []string{"its service is started as the first node of the cluster", "the others are started one by one after that"},
		Lost:  []string{"nothing that any of the nodes that were read has committed"}, Order: &steps.Order{Node: "db2", Action: service.Bootstrap},
		Then: []string{"Bring db1 back", "Bring db3 back"},
		Plan: &actions.Plan{
			Action: service.Bootstrap, Title: "Bootstrap the cluster from db2", Cluster: "shop-prod", Level: actions.LevelCluster, Word: "shop-prod",
			Checks: []actions.Check{
				{Text: "no Primary Component exists anywhere", Evidence: "db1, db2 and db3 are stopped", Verdict: actions.Met},
				{Text: "db2 is the most advanced", Evidence: "48377; db3 48302, db1 48210", Verdict: actions.Met},
			},
			Steps:       []actions.Step{{Node: "db2", Name: "db2", Text: "galera_new_cluster", About: "starts the service as the first node"}},
			Predictions: []actions.Prediction{{Text: "db2 is Primary alone and takes clients"}},
			Verify:      "samples show db2 Primary and Synced", Undo: "stop it",
		},
	}
}

func watchMove() *steps.Move {
	m := &steps.Move{
		Situation: "joining", Kind: steps.Watch, Node: "db1", Title: "Waiting for db1, which receives its data from db2 by SST, 41 % done, for 3 min",
		Found: sideMove().Found, Means: "One node rejoins at a time: " +
			"a second joiner would take a second donor out of service. An SST of much data takes hours.",
	}
	m.Instead = actMove()
	m.Instead.Situation, m.Instead.Title, m.Instead.Lost = "joining", "Stop the server of db1", nil
	m.Instead.Order, m.Instead.Node = &steps.Order{Node: "db1", Action: service.Stop}, "db1"
	return m
}

func doneMove() *steps.Move {
	return &steps.Move{
		Situation: "well", Kind: steps.Done,
		Title: "The cluster is complete. db1, db2 and db3 are Synced in one Primary Component", Found: sideMove().Found,
	}
}

func refusedMove() *steps.Move {
	return &steps.Move{
		Situation: "full-crash", Kind: steps.Refused, Title: "The histories differ: db3 is of another cluster", Found: crashed(),
		Means: "Nodes of different histories are never joined: one of them was founded anew, and which one has the data is for a person to find out.",
		Will:  []string{"compare the data of db3 with that of the others; keep a copy"},
	}
}

func handMove() *steps.Move {
	m := &steps.Move{
		Situation: "full-crash", Kind: steps.Watch, Title: "Bring the cluster back by hand: no command reaches the hosts", Found: readMove().Found, Means: crashMeans,
		Will: []string{"this is watched for, and the next step follows when it is seen; with host_command for the cluster in config.toml it is done from here"},
		Lost: []string{"every write beyond the seqno of the node that you bootstrap: look at all nodes before"},
	}
	for i := range 3 {
		m.ByHand = append(m.ByHand, steps.ManualCommand{Node: fmt.Sprintf("db%d", i+1), Line: "cat /var/lib/mysql/grastate.dat", Why: "note uuid, seqno and safe_to_bootstrap"})
	}
	m.ByHand = append(m.ByHand, steps.ManualCommand{Node: "the node with the highest seqno", Line: "galera_new_cluster", Why: "on this node only, and only once"})
	return m
}

// withRecovery runs a test with the recovery open at the given move.
func withRecovery(t *testing.T, m *steps.Move, opt console.Options, width, height int, test func(*screen, *fakeGuide)) {
	t.Helper()
	twoPanes(t)
	for _, s := range recovery.Situations {
		if m.Situation == s.ID {
			m.Name = s.Name
			if m.Instead != nil {
				m.Instead.Name = s.Name
			}
		}
	}
	g := &fakeGuide{move: m, then: doneMove()}
	opt.Recovery, opt.FakeRunner = g, &fakeRunner{}
	watch(t, cluster(3), opt, width, height, func(s *screen) {
		s.Tick(2).Press("R")
		test(s, g)
	})
}

func TestStepsOfARecoveryLookAsTheyDid(t *testing.T) {
	for name, c := range map[string]struct {
		move *steps.Move
		opt  console.Options
		keys []string
	}{
		"read":       {readMove(), console.Options{}, nil},
		"position":   {positionMove(), console.Options{}, nil},
		"words":      {wordsMove(), console.Options{}, []string{"db3 is alive", "Enter", "db3 is"}},
		"side":       {sideMove(), console.Options{}, []string{"db1"}},
		"act":        {actMove(), console.Options{Production: true}, nil},
		"plan":       {actMove(), console.Options{}, []string{"Enter", "shop"}},
		"watch":      {watchMove(), console.Options{}, nil},
		"instead":    {watchMove(), console.Options{}, []string{"i"}},
		"done":       {doneMove(), console.Options{}, nil},
		"refused":    {refusedMove(), console.Options{}, nil},
		"hand":       {handMove(), console.Options{}, []string{"Tab", "Tab", "Tab"}},
		"read-only":  {wordsMove(), console.Options{ReadOnly: true}, nil},
		"side-ascii": {sideMove(), console.Options{ASCII: true, NoColor: true}, nil},
	} {
		for _, size := range [][2]int{{160, 50}, {80, 24}} {
			t.Run(fmt.Sprintf("%s %dx%d", name, size[0], size[1]), func(t *testing.T) {
				withRecovery(t, c.move, c.opt, size[0], size[1], func(s *screen, _ *fakeGuide) {
					s.Press(c.keys...).Golden(fmt.Sprintf("recover-%s-%dx%d", name, size[0], size[1]), size[0] == 80 && !c.opt.ASCII)
				})
			})
		}
	}
}

func TestWhatAnAnswerDoesBesidesIsInSightOnTheSmallestScreen(t *testing.T) {
	side, act := sideMove(), actMove()
	side.Question.Risk, act.AlsoHolds = "Outage.", "Others are held."
	for text, m := range map[string]*steps.Move{side.Question.Risk: side, act.AlsoHolds: act} {
		withRecovery(t, m, console.Options{}, 80, 24, func(s *screen, _ *fakeGuide) { s.Has(text) })
	}
}

func TestAStepThatRunsLooksAsItDid(t *testing.T) {
	for _, size := range [][2]int{{160, 50}, {80, 24}} {
		withRecovery(t, actMove(), console.Options{}, size[0], size[1], func(s *screen, g *fakeGuide) {
			s.Press("Enter", "shop-prod", "Enter")
			for _, text := range []string{"galera_new_cluster", "the service is starting", "InnoDB: starting crash recovery", "db2 answers: Primary, Joined"} {
				g.run.news <- actions.Progress{Step: 0, Stage: actions.Running, Text: text}
				s.settle()
			}
			s.Golden(fmt.Sprintf("recover-running-%dx%d", size[0], size[1]), size[0] == 80)
		})
	}
}

func TestThePromptIsAlwaysInSight(t *testing.T) {
	for name, c := range map[string]struct {
		move *steps.Move
		says string
	}{
		"read": {readMove(), "Enter: read now"}, "position": {positionMove(), "y runs it"}, "words": {wordsMove(), "Type db3 is dead and Enter:"},
		"side": {sideMove(), "Type the name of a node of the side to keep"}, "act": {actMove(), "── Confirm"},
		"watch": {watchMove(), "has waited for "},
		"done":  {doneMove(), "Nothing left to do"}, "refused": {refusedMove(), "Enter looks again"},
		"hand": {handMove(), "y copies the command for db1"},
	} {
		for _, size := range [][2]int{{160, 50}, {120, 30}, {80, 24}, {60, 16}} {
			t.Run(fmt.Sprintf("%s %dx%d", name, size[0], size[1]), func(t *testing.T) {
				withRecovery(t, c.move, console.Options{}, size[0], size[1], func(s *screen, _ *fakeGuide) {
					s.Has(c.says).Press("PgDn").Has(c.says).Press("End").Has(c.says).Press("Home").Has(c.says, "── Recovery")
				})
			})
		}
	}
}

func (g *fakeGuide) wants(t *testing.T, want ...string) {
	t.Helper()
	if got := g.log(); !slices.Equal(got, want) {
		t.Errorf("the guide was told %q, not %q", got, want)
	}
}

func TestHostsAreReadByEnterAndPositionsRecoveredByYOnly(t *testing.T) {
	withRecovery(t, readMove(), console.Options{}, 80, 24, func(s *screen, g *fakeGuide) {
		g.then, g.slow = positionMove(), 3*time.Second
		s.Press("y", "i", "x")
		g.wants(t)
		s.Press("Enter").Has("reading hosts, for").Press("Enter", "y")
		g.wants(t, "read read [db1 db2 db3]")
		s.Tick(3).Has("Recover the positions of db1, db2 and db3", "y runs it").Press("Enter", "Y", "x")
		g.wants(t, "read read [db1 db2 db3]")
		g.then, g.prints = actMove(), []string{"InnoDB: log sequence number 51966", "WSREP: Recovered position: 4a9c:48210"}
		s.Press("y").Has("recovering positions, for", "── Output", "db1: WSREP: Recovered position: 4a9c:48210")
		s.Tick(4).Has("Bootstrap the cluster from db2")
		g.wants(t, "read read [db1 db2 db3]", "read position [db1 db2 db3]")
	})
}

func TestStepsAreCountedAndTheQuestionStandsBetweenThem(t *testing.T) {
	for _, size := range sizes {
		withRecovery(t, readMove(), console.Options{}, size[0], size[1], func(s *screen, g *fakeGuide) {
			g.then = positionMove()
			s.Lacks("tep 1").Press("Enter")
			g.then = actMove()
			s.Press("y").Has("Confirm  step 1 ").Golden(fmt.Sprintf("recover-steps-%dx%d", size[0], size[1]), false)
			s.Press("shop-prod", "Enter").Has("── Running  ", "step 1, ")
		})
	}
}

func TestAPlanThatTheScreenCannotShowIsNotRun(t *testing.T) {
	m := actMove()
	m.Title = strings.Repeat("Bootstrap the cluster from db2 ", 5)
	withRecovery(t, m, console.Options{}, 40, 10, func(s *screen, g *fakeGuide) {
		s.Has("REFUSED").Press("shop-prod")
		g.wants(t)
	})
}

func TestPositionsInProductionAreRecoveredByTheClustersNameOnly(t *testing.T) {
	m := positionMove()
	m.Question.Answers = []string{"shop-prod"}
	withRecovery(t, m, console.Options{Production: true}, 80, 24, func(s *screen, g *fakeGuide) {
		s.Has("Type shop-prod and Enter to run this:").Press("y", "Enter").Has(`"y" is not "shop-prod", so nothing was run`)
		s.Press("Enter").Press("shop", "Enter").Has(`"shop" is not "shop-prod"`)
		g.wants(t, "again")
		s.Press("shop-prod", "Enter").Has("Done: The cluster is complete")
		g.wants(t, "again", "read position [db1 db2 db3]")
	})
}

func TestAnswersAreTypedAndWrongOnesAskedForAgain(t *testing.T) {
	withRecovery(t, wordsMove(), console.Options{}, 80, 24, func(s *screen, g *fakeGuide) {
		g.then = actMove()
		s.Press("db3 is Dead", "Enter").Has("that is not a valid answer here", "Type db3 is dead").Lacks("db3 is Dead")
		s.Press("db3 is dead").Tick(2).Has("Enter:  db3 is dead").Press("Enter").Has("Bootstrap the cluster from db2")
		g.wants(t, "answer db3 is Dead", "answer db3 is dead")
	})
	withRecovery(t, sideMove(), console.Options{}, 80, 24, func(s *screen, g *fakeGuide) {
		s.Press("db9", "Enter").Has("that is not a valid").Press("db1", "Enter").Has("Done: The cluster is complete")
		g.wants(t, "answer db9", "answer db1")
	})
	withRecovery(t, sideMove(), console.Options{}, 80, 24, func(s *screen, g *fakeGuide) {
		s.Press("Enter").Has("Which side do you keep?")
		g.wants(t, "again")
	})
}

func TestAStepIsConfirmedByItsWordRunAndFollowedByTheNext(t *testing.T) {
	withRecovery(t, actMove(), console.Options{}, 80, 24, func(s *screen, g *fakeGuide) {
		s.Has("nothing that any", "Type shop-prod and Enter").Press("y", "Enter").Has(`"y" is not "shop-prod"`)
		s.Press("Esc").Lacks("── Confirm").Press("R", "db2", "Enter").Has(`"db2" is not`)
		g.wants(t)
		s.Tick(1).Press("shop-prod", "Enter").Has("── Running  ", "galera_new_cluster")
		g.wants(t, "start Bootstrap the cluster from db2")
		s.Press("Esc").Has("A step is running. Enter shows it").Tick(2).Has("A step is running").Press("Enter").
			Has("── Running  ")
		g.run.news <- actions.Progress{Step: 0, Stage: actions.Done, Text: "Primary and Synced"}
		close(g.run.news)
		s.settle().Has("is being checked", "1  Bootstrap the cluster from db2", "Primary and Synced")
		s.Tick(1).Has("Done: The cluster is complete", "1  Bootstrap")
		g.wants(t, "start Bootstrap the cluster from db2", "ended Bootstrap the cluster from db2: done")
	})
}

func TestAStepThatWasConfirmedWithAnEarlierOneBeginsByItself(t *testing.T) {
	agreed := actMove()
	agreed.Agreed = true
	withRecovery(t, agreed, console.Options{}, 80, 24, func(s *screen, g *fakeGuide) {
		s.Has("Bootstrap the cluster from db2", "It starts in a moment", "Esc do not start it")
		s.Tick(3).Has("── Running  ", "galera_new_cluster")
		g.wants(t, "start Bootstrap the cluster from db2")
	})
	withRecovery(t, agreed, console.Options{}, 80, 24, func(s *screen, g *fakeGuide) {
		s.Press("Esc").Has("── Confirm").Tick(5).Has("── Confirm")
		g.wants(t)
		s.Press("Enter", "shop-prod", "Enter").Has("── Running  ")
		g.wants(t, "start Bootstrap the cluster from db2")
	})
}

func TestNothingFollowsByItselfAfterEscInAStep(t *testing.T) {
	agreed := actMove()
	agreed.Agreed = true
	withRecovery(t, actMove(), console.Options{}, 80, 24, func(s *screen, g *fakeGuide) {
		g.then = agreed
		s.Press("Enter", "shop-prod", "Enter").Has("── Running  ").Press("Esc").Has("A step is running")
		close(g.run.news)
		s.settle().Tick(5).Has("── Confirm")
		g.wants(t, "start Bootstrap the cluster from db2", "ended Bootstrap the cluster from db2: done")
	})
}

func TestAConfirmedStepDoesNotWaitBecauseItHasReplacedAQuestion(t *testing.T) {
	agreed := actMove()
	agreed.Agreed = true
	withRecovery(t, positionMove(), console.Options{}, 80, 24, func(s *screen, g *fakeGuide) {
		g.set(agreed)
		s.Tick(4)
		g.wants(t, "start Bootstrap the cluster from db2")
	})
}

func TestAChangedWorldChangesTheStepUnderAnOpenPlanAndRunsNothing(t *testing.T) {
	withRecovery(t, actMove(), console.Options{}, 80, 24, func(s *screen, g *fakeGuide) {
		s.Press("Enter", "shop-pro")
		g.set(positionMove())
		s.Tick(1).Lacks("Type shop-prod").
			Has("The next step has changed. It was: Bootstrap the cluster from db2", "Enter continues with this step")
		s.Press("d", "y", "y").Has("Enter continues with this step").Press("Enter").Has("y runs it").
			Lacks("The next step has changed")
		g.wants(t)
	})
	// The same key copies a command here, and runs servers there.
	withRecovery(t, handMove(), console.Options{}, 80, 24, func(s *screen, g *fakeGuide) {
		s.Press("y")
		g.set(positionMove())
		s.Tick(1).Press("y", "y").Has("The next step has changed", "Enter continues with this step")
		g.wants(t)
	})
	// The step changes between confirmation and start.
	withRecovery(t, actMove(), console.Options{}, 80, 24, func(s *screen, g *fakeGuide) {
		s.Press("Enter", "shop-prod")
		g.set(wordsMove())
		s.Press("Enter").Has("The next step has changed", "(nothing", "Enter continues with this step").Press("Enter").
			Has("Type db3 is dead")
		g.wants(t)
	})
}

func TestWhatIsTypedForOneQuestionIsNoAnswerToTheNext(t *testing.T) {
	withRecovery(t, wordsMove(), console.Options{}, 80, 24, func(s *screen, g *fakeGuide) {
		s.Press("db3 is de")
		g.set(sideMove())
		s.Tick(1).Has("The next step has changed. It was: Is db3 lost for good?")
		s.Press("a", "d", "Enter").Has("the side to keep (db1, db2").Lacks("db3 is de").Press("Enter")
		g.wants(t, "again")
	})
}

func TestHostsAreReadAgainBehindAnOpenPlanWhenTheirReadingsAreTooOld(t *testing.T) {
	withRecovery(t, readMove(), console.Options{}, 80, 24, func(s *screen, g *fakeGuide) {
		g.then = actMove()
		s.Press("Enter").Has("── Confirm").Press("Enter", "shop-")
		g.set(readMove())
		s.Tick(2).Has("Type shop-prod and Enter to run this:  shop-").Press("prod", "Enter").Has("── Running  ")
		g.wants(t, "read read [db1 db2 db3]", "read read [db1 db2 db3]", "start Bootstrap the cluster from db2")
	})
}

func TestARecoveryIsLeftWithoutHarmAndTakenUpWhereItIs(t *testing.T) {
	withRecovery(t, wordsMove(), console.Options{}, 80, 24, func(s *screen, g *fakeGuide) {
		s.Press("db3 is d", "Esc").Notice().Has("leaving changed nothing; R returns to the recovery")
		s.Tick(1).Press("R").Has("Type db3 is dead").Lacks("Enter:  db3").Press("Esc")
		g.set(actMove())
		s.Tick(1).Press("R").Has("Bootstrap the cluster from db2").Lacks("The next step has changed")
		g.wants(t)
	})
	// Work in progress continues.
	withRecovery(t, readMove(), console.Options{}, 80, 24, func(s *screen, g *fakeGuide) {
		g.slow, g.then = 5*time.Second, actMove()
		s.Press("Enter", "Esc").Notice().Has("reading hosts continues; R returns to the recovery")
		s.Press("R").Has("reading hosts, for").Tick(6).Has("Bootstrap the cluster")
	})
	withRecovery(t, actMove(), console.Options{}, 80, 24, func(s *screen, g *fakeGuide) {
		s.Press("Enter", "shop-prod", "Enter", "Esc", "Esc").Notice().Has("the running step continues")
		s.Press("1").Notice().Has("running: Bootstrap the cluster from db2", "J shows it")
		close(g.run.news)
		s.settle().Press("R").Tick(1).Has("Done: The cluster is complete")
		g.wants(t, "start Bootstrap the cluster from db2", "ended Bootstrap the cluster from db2: done")
	})
}

func TestAConfirmedStepCanBeCancelledWhileItIsChecked(t *testing.T) {
	withRecovery(t, actMove(), console.Options{}, 80, 24, func(s *screen, g *fakeGuide) {
		g.slow = 5 * time.Second
		s.Press("Enter", "shop-prod", "Enter").Has("c cancel").Press("c").Tick(6).Lacks("c cancel")
		g.wants(t)
	})
}

func TestWaitingIsFollowedAndItsAlternativeOffered(t *testing.T) {
	withRecovery(t, watchMove(), console.Options{}, 80, 24, func(s *screen, g *fakeGuide) {
		next := watchMove()
		next.Title = "Waiting for db1, which receives its data from db2 by SST, 97 % done, for 9 min"
		g.set(next)
		s.Tick(1).Has("97 % done", "has waited for ")
		s.Press("i").Has("Stop the server of db1", "── Confirm").Tick(1).Has("Stop the server of db1")
		s.Press("Esc").Has("has waited for ").Press("i", "Enter").Has("Type shop-prod")
		g.set(doneMove())
		s.Tick(1).Has("Done: The cluster is complete").Lacks("The next step has changed")
		g.wants(t)
	})
}

func TestCommandsForAPersonAreCopied(t *testing.T) {
	withRecovery(t, handMove(), withTerminal(console.Options{}), 80, 24, func(s *screen, _ *fakeGuide) {
		before := s.out.count()
		s.Press("y").Row(-1).Has("copy the command for db1")
		if got := copiedText(t, s.out.bytes[before:]); got != "cat /var/lib/mysql/grastate.dat" {
			t.Errorf("copied %q", got)
		}
		before = s.out.count()
		s.Press("Shift-Tab").Has("▶ on the node with the highest seqno", "galera_new_cluster").Press("y")
		if got := copiedText(t, s.out.bytes[before:]); got != "galera_new_cluster" {
			t.Errorf("copied %q", got)
		}
	})
}

func TestAReadOnlyConsoleShowsTheStepAndDecidesNothing(t *testing.T) {
	for _, m := range []*steps.Move{wordsMove(), sideMove(), positionMove()} {
		withRecovery(t, m, console.Options{ReadOnly: true}, 80, 24, func(s *screen, g *fakeGuide) {
			s.Has("In read-only mode", m.Title).Press("y", "db1", "db3 is dead")
			g.wants(t)
		})
	}
	withRecovery(t, readMove(), console.Options{ReadOnly: true}, 80, 24, func(s *screen, g *fakeGuide) {
		s.Press("Enter")
		g.wants(t, "read read [db1 db2 db3]")
	})
}

func TestWithoutAClusterToChangeThereIsNoRecovery(t *testing.T) {
	watch(t, cluster(3), console.Options{}, 160, 50, func(s *screen) {
		s.Tick(2).Press("R").Notice().Has("R: not connected to a live cluster")
		s.Press("?").helpSays("split brain (not connected to a live cluster)")
	})
}

func TestFindingsThatTheRecoveryLeadsOutOfNameItsKey(t *testing.T) {
	twoPanes(t)
	w := cluster(3)
	opt := console.Options{Recovery: &fakeGuide{move: doneMove()}, FakeRunner: &fakeRunner{}}
	watch(t, w, opt, 80, 24, func(s *screen) {
		s.Tick(2).Row(-1).Lacks("recovery")
		w.diagnose = func(s *model.Snapshot) {
			s.Findings = []model.Finding{{Rule: "no-primary", Recover: true, Level: model.LevelCritical, Title: "No Primary Component", Why: "Nobody takes writes.", Do: []string{"look at all nodes"}}}
		}
		s.Tick(1).Row(-1).Has("R recovery").Press("v").Has("R  recovery: guided").Press("R").Has("── Recovery")
	})
}

func TestASilentFeedIsAskedAboutOnce(t *testing.T) {
	withRecovery(t, actMove(), console.Options{}, 80, 24, func(s *screen, g *fakeGuide) {
		g.set(&steps.Move{Situation: "blind", Kind: steps.Refused, Title: "What is known is too old", Means: "the view of the cluster is 10 s old"})
		time.Sleep(10 * time.Second)
		s.settle().Has("The next step has changed", "Refused: What is known is too old")
	})
}
