package recovery

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/operations"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/playbook"
)

var recoverers = []model.ManagerKind{
	model.ManagerPacemaker, model.ManagerMariaDBOperator, model.ManagerPerconaOperator, model.ManagerBitnami,
}

func managedFixture(kind model.ManagerKind) fixture {
	f := newFixture(3)
	for _, n := range f.Snapshot.Nodes {
		n.Manager = &model.Manager{Kind: kind, Resource: "galera", Member: n.Name, Primitive: "galera", Namespace: "shop"}
	}
	return f
}

// crashedUnder returns a full crash in which the manager has noted these seqnos; -1 is none.
func crashedUnder(kind model.ManagerKind, seqnos ...int64) fixture {
	f := managedFixture(kind)
	f.goneAll()
	for i, seqno := range seqnos {
		f.read(i+1, -1)
		if seqno >= 0 {
			f.node(i + 1).Manager.Record = &model.ManagerRecord{Seqno: model.N(seqno)}
		}
	}
	return f
}

func (t fixture) suspend() {
	for _, n := range t.Snapshot.Nodes {
		n.Manager.Suspended = true
	}
}

// asked is a task for the manager of some nodes.
type asked struct {
	task  playbook.Task
	nodes []int
}

func task(task playbook.Task, nodes ...int) asked { return asked{task, nodes} }

// tells checks a move's signature, and that its commands, without the optional ones, are exactly those of the tasks.
func (t fixture) tells(test *testing.T, begins string, tasks ...asked) *steps.Move {
	test.Helper()
	m := t.next()
	expect(test, test.Name(), m, begins)
	var got, want []string
	for _, c := range m.ByHand {
		if !c.Optional {
			got = append(got, c.Line)
		}
	}
	for _, a := range tasks {
		var nodes []*model.Node
		for _, i := range a.nodes {
			nodes = append(nodes, t.node(i))
		}
		for _, c := range playbook.Commands(a.task, nodes...) {
			want = append(want, strings.Replace(c.Line, playbook.DataDir, "/var/lib/mysql", 1))
		}
	}
	if !slices.Equal(got, want) {
		test.Errorf("%s\nwant the commands\n%s", moveText(m), strings.Join(want, "\n"))
	}
	return m
}

func TestAnElectionThatTakesTheMostAdvancedNodeIsLeftAlone(t *testing.T) {
	for _, kind := range recoverers[:3] {
		f := crashedUnder(kind, 10, 12, 11)
		f.tells(t, "election refused: election-right (db2)")
		f.suspend()
		if kind != model.ManagerPacemaker {
			f.tells(t, "election refused: election-right (db2)", task(playbook.Resume, 1))
		}
	}
}

func TestSuspendedPacemakerStillDoesTheBootstrap(t *testing.T) {
	f := crashedUnder(model.ManagerPacemaker, 10, 12, -1)
	f.suspend()
	f.tells(t, "full-crash ask position")
	f.crashed(3, 11)
	f.tells(t, "full-crash refused: election-held-up (db2)", task(playbook.Force, 2), task(playbook.Resume, 1))

	f.Hosts.Custom = map[operations.Operation][]string{operations.Bootstrap: {"start-first"}}
	for _, r := range f.Readings {
		r.Service = &operations.Service{Custom: f.Hosts.Custom}
	}
	f.crashed(1, 10).Service, f.crashed(2, 12).Service = f.Readings["db3:3306"].Service, f.Readings["db3:3306"].Service
	f.tells(t, "full-crash act mark-bootstrap db2")
}

func TestAnElectionThatWaitsForANodeThatIsBehindIsForced(t *testing.T) {
	f := crashedUnder(model.ManagerPacemaker, 10, 12, -1)
	f.read(3, 5)
	f.tells(t, "election refused: election-held-up (db2)", task(playbook.Force, 2))

	f = crashedUnder(model.ManagerPerconaOperator, 10, 12, -1)
	f.read(3, 5)
	f.tells(t, "election refused: election-held-up (db2)", task(playbook.Suspend, 1), task(playbook.Force, 2), task(playbook.Resume, 1))

	f = crashedUnder(model.ManagerBitnami, -1, -1, -1)
	for i, seqno := range []int64{10, 12, 5} {
		f.read(i+1, seqno)
	}
	f.tells(t, "election refused: election-held-up (db2)", task(playbook.Force, 2), task(playbook.Unforce, 2))
}

func TestNoOtherNodeIsForcedWhileTheRightOneHasNotReported(t *testing.T) {
	f := crashedUnder(model.ManagerPacemaker, 10, 12, -1)
	f.read(3, 20)
	f.node(3).Manager = &model.Manager{Kind: model.ManagerPacemaker}
	f.tells(t, "election refused: election-held-up (db3)", task(playbook.Start, 3))
}

func TestNothingIsForcedWhileAPositionIsUnknown(t *testing.T) {
	for _, kind := range recoverers {
		f := crashedUnder(kind, 10, 12, -1)
		m := f.tells(t, "election refused words db3 is dead: election-undecided", task(playbook.Start, 3))
		force := playbook.Commands(playbook.Force, f.node(2))[0].Line
		if strings.Contains(moveText(m), force) {
			t.Errorf("%s: offers a bootstrap:\n%s", kind, moveText(m))
		}
		f.declare("db3 is dead")
		if m = f.next(); !strings.Contains(moveText(m), force) || !slices.Equal(m.GivesUp, []string{"db3:3306"}) {
			t.Errorf("%s: after db3 was declared lost:\n%s", kind, moveText(m))
		}
	}
}

func TestANodeThatIsMarkedSafeButBehindIsTheWrongOne(t *testing.T) {
	f := crashedUnder(model.ManagerPacemaker, 10, 12, 11)
	f.node(1).Manager.Record.Safe = true
	f.tells(t, "election refused: election-wrong (db2)", task(playbook.Hold, 1), task(playbook.Force, 2))

	f = crashedUnder(model.ManagerPacemaker, -1, 12, 11)
	f.read(1, 10).State.Grastate.Value.SafeToBootstrap = true // which it has not reported yet
	f.tells(t, "election refused: election-wrong (db2)", task(playbook.Hold, 1), task(playbook.Force, 2))

	f = crashedUnder(model.ManagerMariaDBOperator, 10, 12, 11)
	f.node(1).Manager.Record.Chosen = true
	f.tells(t, "election refused: election-wrong (db2)",
		task(playbook.Suspend, 1), task(playbook.Force, 2), task(playbook.Resume, 1), task(playbook.Unforce, 2))
}

func TestMariaDBOperatorTakesAPodThatIsMarkedSafeAtAnySeqno(t *testing.T) {
	f := crashedUnder(model.ManagerMariaDBOperator, -1, 12, 11)
	f.crashed(1, 10).State.Grastate.Value.SafeToBootstrap = true
	expect(t, "safe at seqno -1", f.next(), "election refused: election-wrong (db2)")
}

func TestARecoveryThatHasBegunIsStoppedWithTheOperatorItself(t *testing.T) {
	f := crashedUnder(model.ManagerMariaDBOperator, 10, 12, 11)
	f.node(1).Manager.Record.Chosen = true
	for _, n := range f.Snapshot.Nodes {
		n.Manager.Recovering = true
	}
	said := moveText(f.next())
	stop, force, start := strings.Index(said, "--replicas=0"), strings.Index(said, "forceCluster"), strings.Index(said, "--replicas=1")
	if stop < 0 || force < stop || start < force {
		t.Error(said)
	}
}

func TestAPausedClusterIsNotRecovered(t *testing.T) {
	f := crashedUnder(model.ManagerPerconaOperator, 10, 12, 11)
	f.node(1).Manager.Paused = true
	f.tells(t, "election refused: election-paused")
}

func TestPerconasOperatorIsStoppedFromTakingTheHighestSeqnoOfAnotherHistory(t *testing.T) {
	f := crashedUnder(model.ManagerPerconaOperator, 10, 12, 900)
	for i, uuid := range []string{stateID, stateID, foreign} {
		f.unreadable(i + 1)
		f.node(i + 1).Manager.Record.History = uuid
	}
	m := f.tells(t, "election ask side: several-histories", task(playbook.Suspend, 1))
	if len(m.Sides) != 2 || m.Sides[0].Seqno.V != 12 || m.Sides[1].History != foreign {
		t.Errorf("%+v", m.Sides)
	}
	f.Choices.Keep, f.Choices.Losers = newWorld(f.Evidence).resolveChoice("db1")
	f.tells(t, "election refused: election-wrong (db2)", task(playbook.Suspend, 1), task(playbook.Force, 2), task(playbook.Resume, 1))
}

func TestLostQuorumIsLeftToTheManagerUntilItIsSuspended(t *testing.T) {
	for _, kind := range recoverers {
		f := managedFixture(kind)
		f.alone(1, 2, 3)
		f.status(3, "wsrep_last_committed", "1001")
		f.tells(t, "election refused: election-right (db3)")
		f.suspend()
		f.tells(t, "no-primary act make-primary db3")
	}
}

func TestSingleNodesComeBackThroughTheirManager(t *testing.T) {
	for _, kind := range recoverers {
		f := managedFixture(kind)
		f.view(1, 2)
		f.gone(3)
		for _, seqno := range []int64{-1, 990} {
			f.read(3, seqno)
			f.tells(t, "stopped refused: managed (db3)", task(playbook.Start, 3))
		}
		f.Choices.Losers = []string{"db3:3306"}
		f.read(1, -1)
		f.tells(t, "apart refused: managed (db3)", task(playbook.Rebuild, 3))

		f.Hosts, f.Readings, f.Choices = &inventory.Hosts{}, nil, Choices{}
		f.tells(t, "silent refused: managed (db3)", task(playbook.Start, 3))
	}
}

func TestTheLosersOfASplitBrainAreStoppedTogetherByTheirManager(t *testing.T) {
	for kind, want := range map[model.ManagerKind]playbook.Task{
		model.ManagerPacemaker: playbook.Hold, model.ManagerPerconaOperator: playbook.Rebuild,
	} {
		f := managedFixture(kind)
		f.view(1)
		f.view(2, 3)
		f.addFinding("split-brain", "")
		f.tells(t, "split-brain ask side")
		f.Choices.Keep, f.Choices.Losers = "db1:3306", []string{"db2:3306", "db3:3306"}
		f.running(2)
		f.tells(t, "split-brain refused: managed (db2)", task(want, 2, 3))
	}
}

func TestAWholeClusterRemindsOfASuspendedManager(t *testing.T) {
	f := managedFixture(model.ManagerPacemaker)
	f.tells(t, "well done")
	f.suspend()
	f.tells(t, "well done", task(playbook.Resume, 1))
}

func TestAWaitingPodOfPerconasOperatorTellsItsPosition(t *testing.T) {
	waits := func(seqno int) string {
		return fmt.Sprintf("####FULL_PXC_CLUSTER_CRASH:db-pxc-0.db-pxc####\nmore\n####LAST_LINE:db-pxc-0.db-pxc:%d:####\n", seqno)
	}
	recovered := "2026-11-23T09:00:00.1Z 0 [Note] [MY-000000] [WSREP] Recovered position: " + stateID + ":17\n"
	for output, want := range map[string]*model.ManagerRecord{
		recovered + waits(17): {History: stateID, Seqno: model.N(17)},
		"Assigning " + foreign + ":3 to wsrep_start_position\n" + waits(3): {History: foreign, Seqno: model.N(3)},
		recovered + waits(1):  {Seqno: model.N(1)},
		recovered + waits(-1): {Seqno: model.N(-1)},
		recovered + waits(17) + strings.Repeat("it has gone on\n", waitingLines): nil,
		"": nil,
	} {
		if got := waitingRecord(output); (got == nil) != (want == nil) || got != nil && *got != *want {
			t.Errorf("%q: %+v, want %+v", output, got, want)
		}
	}
}

func TestTheOutputOfPodsIsReadWithTheirHosts(t *testing.T) {
	f := crashedUnder(model.ManagerPerconaOperator, -1, -1, -1)
	f.Hosts.Manager = func(_ context.Context, n *model.Node) *model.Manager { return n.Manager }
	f.Hosts.Transport = transport.Transport{
		Prefix: []string{"kubectl", "exec", "{host}", "-c", "pxc", "--"},
		Through: func(_ context.Context, _ string, argv []string, stdout, _ io.Writer) (int, error) {
			pod := slices.IndexFunc(argv, func(word string) bool { return strings.HasPrefix(word, "db") })
			if !slices.Contains(argv, "logs") || pod < 0 {
				return 1, nil
			}
			_, err := fmt.Fprintf(stdout, "Recovered position: %s:%[2]s\n####LAST_LINE:pod:%[2]s:####\n", stateID, argv[pod][2:])
			return 0, err
		},
	}
	a := &Assistant{Hosts: f.Hosts, Clock: func() time.Time { return noon }}
	a.readHosts(t.Context(), f.Snapshot.Nodes)
	f.Readings = a.readings
	f.tells(t, "election refused: election-right (db3)")
}

func TestAPositionInTheOutputCountsOnlyIfTheServerHasNotBeenInAGroupSince(t *testing.T) {
	loaded := "2026-11-23  9:00:00 0 [Note] WSREP: Recovered position: " + stateID + ":17\n"
	ready := "2026-11-23  9:00:05 0 [Note] mariadbd: ready for connections.\n"
	for output, want := range map[string]int64{loaded: 17, ready + loaded: 17, loaded + ready: -1} {
		r := &inventory.Reading{Manager: &model.Manager{Kind: model.ManagerBitnami}, State: &host.State{}}
		noteOutput(r, &host.History{Text: output, Zone: noon.Location()})
		if got := r.Position().Seqno; got != want {
			t.Errorf("%q: seqno %d, want %d", output, got, want)
		}
	}
}
