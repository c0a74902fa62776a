package recovery

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/playbook"
)

func TestAPodThatRunsNoServerIsNeverAskedToBeDeclaredLost(t *testing.T) {
	held := model.Pod{Gone: true, Refused: "pvc storage-db3 is being deleted", Holders: "nightly-1"}
	for name, c := range map[string]struct {
		pod    model.Pod
		outage model.Outage
		want   string
		tasks  []asked
	}{
		"deleted": {model.Pod{Gone: true}, model.Outage{State: model.OutageEnded, Cause: model.CausePodDeleted}, "pod-down watch", nil},
		"its claim is held": {
			held, model.Outage{State: model.OutageEnded, Cause: model.CausePodRefused}, "pod-down refused", []asked{task(playbook.Start, 3)},
		},
		"its disk is full": {
			model.Pod{Waiting: "CrashLoopBackOff"}, model.Outage{State: model.OutageFailed, Cause: model.CauseSpace}, "pod-down refused", nil,
		},
		"it is still told to bootstrap": {
			model.Pod{Waiting: "CrashLoopBackOff"},
			model.Outage{State: model.OutageFailed, Cause: model.CauseNotLast},
			"pod-down refused",
			[]asked{task(playbook.Rejoin, 3)},
		},
		"its data is damaged": {
			model.Pod{Waiting: "CrashLoopBackOff"}, model.Outage{State: model.OutageFailed, Cause: model.CauseCorrupt}, "pod-down refused", nil,
		},
		"no image": {
			model.Pod{Waiting: "ImagePullBackOff"},
			model.Outage{State: model.OutageEnded, Cause: model.CausePodWaits, Line: "ImagePullBackOff"},
			"pod-down refused", nil,
		},
		"its next SST is killed too": {
			model.Pod{Started: noon}, model.Outage{State: model.OutageRetrying, Cause: model.CauseProbeSST}, "cannot-join refused", nil,
		},
	} {
		t.Run(name, func(t *testing.T) {
			f := managedFixture(model.ManagerMariaDBOperator)
			f.gone(3)
			if c.pod.Started.IsZero() { // the host of a joiner is not read
				f.unreadable(3)
			}
			c.outage.Node, f.node(3).Pod = f.node(3).ID, &c.pod
			f.Snapshot.Outages = []model.Outage{c.outage}
			f.addFinding("silent", f.node(3).ID)
			m := f.tells(t, c.want, c.tasks...)
			deletes := func(c steps.ManualCommand) bool { return c.Line == playbook.Line(playbook.Restart, f.node(3)) }
			if slices.ContainsFunc(m.ByHand, deletes) != (name == "no image") {
				t.Errorf("only a new pod gets a corrected spec: %s", moveText(m))
			}
			rebuild := playbook.Commands(playbook.Rebuild, f.node(3))
			offered := slices.ContainsFunc(m.ByHand, func(c steps.ManualCommand) bool { return c.Line == rebuild[len(rebuild)-1].Line })
			if damaged := c.outage.Cause == model.CauseCorrupt; offered != damaged || (offered && m.Lost == nil) {
				t.Errorf("its data is damaged: %t; %s", damaged, moveText(m))
			}
		})
	}
}

func TestAStartThatARecoveryMayHaveCutShortIsNoFault(t *testing.T) {
	for _, cause := range []string{model.CauseExited, model.CauseDonorLeft, model.CauseSSTBroke} {
		f := managedFixture(model.ManagerMariaDBOperator)
		f.gone(3)
		f.unreadable(3)
		f.node(3).Pod = &model.Pod{Waiting: "CrashLoopBackOff"}
		f.Snapshot.Outages = []model.Outage{{Node: f.node(3).ID, State: model.OutageFailed, Cause: cause}}
		f.Snapshot.Outages[0].At, f.node(1).Pod = noon.Add(-time.Minute), &model.Pod{Started: noon}
		f.addFinding("silent", f.node(3).ID)
		f.tells(t, "pod-down refused")
		f.node(3).Manager.Activity = model.ManagerRecovering
		f.tells(t, "pod-down watch")
	}
}

func TestWhatTheOperatorDoesDecidesWhetherToWait(t *testing.T) {
	for activity, tasks := range map[model.ManagerActivity][]asked{
		model.ManagerWaiting: nil, model.ManagerRecovering: nil,
		model.ManagerSuspended: {task(playbook.Resume, 1)}, model.ManagerStopped: {task(playbook.Resume, 1)},
	} {
		f := crashedUnder(model.ManagerMariaDBOperator, 10, -1, -1)
		for _, n := range f.Snapshot.Nodes {
			n.Manager.Activity, n.Manager.Doing, n.Manager.Suspended = activity, string(activity), activity == model.ManagerSuspended
		}
		m := f.tells(t, "election refused: election-undecided", tasks...)
		if m.Name != string(activity) || m.Question != nil || len(m.ByHand) != len(tasks)+1 { // and the one that looks
			t.Errorf("%s: %s", activity, moveText(m))
		}
	}
}

func TestPodsWithoutAHistoryAreBootstrappedByTheOperatorFromTheOneThatIsKept(t *testing.T) {
	regrouped := func() fixture {
		f := managedFixture(model.ManagerMariaDBOperator)
		for i := 1; i <= 3; i++ {
			f.status(i, "wsrep_cluster_state_uuid", "00000000-0000-0000-0000-000000000000")
		}
		return f
	}
	f := regrouped()
	f.tells(t, "nameless ask")
	f.Choices.Losers = []string{f.node(1).ID, f.node(3).ID}
	f.tells(t, "nameless refused", task(playbook.Force, 2), task(playbook.RestartAll, 1, 3), task(playbook.Restart, 2))

	// Two regroup while the operator is about to bootstrap the third.
	f = regrouped()
	f.gone(3)
	f.unreadable(3)
	f.node(3).Manager.Record = &model.ManagerRecord{Chosen: true}
	f.node(3).Manager.Recovering = true
	if m := f.tells(t, "nameless ask"); len(m.Question.Answers) != 3 {
		t.Error(moveText(m))
	}
	f.Choices.Losers = []string{f.node(1).ID, f.node(2).ID}
	f.tells(t, "nameless refused",
		task(playbook.Suspend, 3), task(playbook.Force, 3), task(playbook.RestartAll, 1, 2), task(playbook.Resume, 3))
}

func TestTheLastStepUndoesAForcedBootstrap(t *testing.T) {
	f := managedFixture(model.ManagerMariaDBOperator)
	f.node(2).Pod = &model.Pod{ForcedBootstrap: "forceClusterBootstrapInPod"}
	f.tells(t, "well done", task(playbook.Unforce, 2))
}

func TestAPodThatTheOperatorWouldWaitForInVainIsMendedFirst(t *testing.T) {
	f := crashedUnder(model.ManagerMariaDBOperator, 10, -1, -1)
	for _, n := range f.Snapshot.Nodes {
		n.Manager.Activity = model.ManagerRecovering
	}
	f.node(3).Pod = &model.Pod{Gone: true, Refused: "pvc storage-db3 is being deleted", Holders: "nightly-1"}
	f.Snapshot.Outages = []model.Outage{{Node: f.node(3).ID, State: model.OutageEnded, Cause: model.CausePodRefused}}
	m := f.tells(t, "election refused: pod-fails", task(playbook.Start, 3))
	if !strings.Contains(strings.Join(m.Will, " "), f.node(3).Pod.Holders) {
		t.Errorf("the cure does not name the pod that holds the claim: %s", moveText(m))
	}
}

func TestTheOperatorIsHurriedWhenItsBootstrapIsSpent(t *testing.T) {
	f := crashedUnder(model.ManagerMariaDBOperator, -1, -1, -1)
	for _, n := range f.Snapshot.Nodes {
		n.Manager.Activity, n.Manager.Recovering = model.ManagerRecovering, true
	}
	f.Snapshot.Outages = []model.Outage{{Node: f.node(2).ID, State: model.OutageFailed, Cause: model.CauseNotLast}}
	f.tells(t, "election refused: bootstrap-spent", task(playbook.Retry, 2))
}
