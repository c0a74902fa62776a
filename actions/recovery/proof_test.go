package recovery

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
)

func TestEveryAnswerKeepsTheNodeThatItNames(t *testing.T) {
	w := allCrashed()
	w.read(1, 1500)
	w.read(2, 1000)
	sides := []model.PartedSide{{Nodes: []string{"db1:3306", "db2:3306"}}, {Nodes: []string{"db3:3306"}}}
	w.Snapshot.Partings = []model.Parting{{Since: noon.Add(-time.Hour), Known: model.PartingLogged, Sides: sides}}
	w.Choices.Losers = []string{"db1:3306"}
	answers := w.next().Question.Answers
	if len(answers) != 2 {
		t.Error(answers)
	}
	for _, name := range answers {
		if keep, _ := newWorld(w.Evidence).resolveChoice(name); keep != name+":3306" {
			t.Errorf("%s keeps %s", name, keep)
		}
	}
}

func TestABrokenTransferIsExcusedOnlyIfAPodWasStopped(t *testing.T) {
	for age, fails := range map[time.Duration]bool{time.Hour: true, time.Second: false} {
		f := managedFixture(model.ManagerMariaDBOperator)
		f.gone(3)
		f.unreadable(3)
		f.node(1).Pod, f.node(2).Pod = &model.Pod{Started: noon.Add(-age)}, &model.Pod{Started: noon.Add(-time.Hour)}
		n := f.node(3)
		n.Pod, n.Manager.Activity = &model.Pod{Waiting: "CrashLoopBackOff"}, model.ManagerRecovering
		f.Snapshot.Outages = []model.Outage{
			{Node: n.ID, State: model.OutageFailed, Cause: model.CauseSSTBroke, At: noon.Add(-time.Minute)},
		}
		f.addFinding("silent", n.ID)
		if m := f.next(); (m.Code == "pod-fails") != fails {
			t.Errorf("%v: %s", age, m.Code)
		}
	}
}
