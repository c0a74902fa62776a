package splitbrain

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/history"
)

func eventsOf(t *testing.T, incident string) (logs [3][]errorlog.Event) {
	t.Helper()
	for i := range logs {
		text, err := os.ReadFile(filepath.Join("testdata", incident, fmt.Sprintf("node%d.log", i+1)))
		if err != nil {
			t.Fatal(err)
		}
		logs[i] = errorlog.Parse(string(text), time.UTC)
	}
	return logs
}

// historyAt has each node at the position that its whole log shows, as a sample would.
func historyAt(logs, whole [3][]errorlog.Event) *history.History {
	var all []history.Log
	for i := range logs {
		trace, _ := errorlog.Follow(logs[i])
		trace.SetPosition(LogOf(whole[i]).Position())
		all = append(all, history.Log{Trace: &trace, Label: fmt.Sprint("node", i+1)})
	}
	return history.Of(all...)
}

// withHoles returns a log without each run of one to five views: once only those, and once with all lines between.
func withHoles(log []errorlog.Event) map[string][]errorlog.Event {
	isView := func(e errorlog.Event) bool { return e.Kind == errorlog.Viewed }
	var views []int
	for i := range log {
		if isView(log[i]) {
			views = append(views, i)
		}
	}
	out := map[string][]errorlog.Event{}
	for i, from := range views {
		for _, last := range views[i:min(i+5, len(views))] {
			others := slices.DeleteFunc(slices.Clone(log[from:last+1]), isView)
			out[fmt.Sprint("views ", from, " to ", last)] = slices.Concat(log[:from], others, log[last+1:])
			out[fmt.Sprint("events ", from, " to ", last)] = slices.Concat(log[:from], log[last+1:])
		}
	}
	return out
}

func TestAHoleMakesNoForkAndHidesNone(t *testing.T) {
	folders, _ := filepath.Glob("testdata/*")
	holes := 0
	for _, folder := range folders {
		whole := eventsOf(t, filepath.Base(folder))
		truth := historyAt(whole, whole)
		for i := range whole {
			for name, log := range withHoles(whole[i]) {
				logs := whole
				logs[i] = log
				holes++
				for _, wrong := range contradictions(historyAt(logs, whole), truth) {
					t.Errorf("%s, node%d without %s: %s", folder, i+1, name, wrong)
				}
			}
		}
	}
	if holes < 1000 {
		t.Errorf("only %d holes were tried", holes)
	}
}

func contradictions(got, truth *history.History) (wrong []string) {
	for i, a := range got.Nodes {
		for j, b := range got.Nodes {
			fork, seqno := truth.Nodes[i].Fork(truth.Nodes[j]), min(a.Position().Seqno, b.Position().Seqno)
			switch proof := a.Shares(b, seqno); {
			case fork == nil && (a.Fork(b) != nil || proof == history.Parted):
				wrong = append(wrong, a.Label+" parts from "+b.Label)
			case fork != nil && fork.Seqno <= seqno && proof == history.Shared:
				wrong = append(wrong, a.Label+" has the data of "+b.Label)
			}
		}
	}
	forks, _ := got.Forks()
	if known, _ := truth.Forks(); len(known) == 0 && len(forks) > 0 {
		wrong = append(wrong, "there once was a fork")
	}
	return wrong
}

func TestAHoleIsFilledFromAnotherLog(t *testing.T) {
	all, rest := view(3, true, 0, "1", "2", "3"), view(9, true, 1, "1", "2")
	again := view(20, true, 0, "1", "2", "3")
	holed := ParseLog(all+again, time.UTC)
	other := ParseLog(view(3, true, 1, "1", "2", "3")+rest+view(20, true, 1, "1", "2", "3"), time.UTC)
	if proof := holed.Shares(other, 20); proof != history.Shared {
		t.Errorf("a member of each view: %v", proof)
	}
	away := ParseLog(view(3, true, 2, "1", "2", "3")+view(20, true, 2, "1", "2", "3"), time.UTC)
	if proof, fork := away.Shares(other, 20), Compare(away, other); proof != history.Unproven || fork != nil {
		t.Errorf("away in the hole: %v, %+v", proof, fork)
	}
}

func TestAThirdLogTakesBackWhatTwoHaveShown(t *testing.T) {
	s := &model.Snapshot{At: time.Now()}
	for _, name := range []string{"db1", "db2", "db3"} {
		s.Nodes = append(s.Nodes, modeltest.Silent(name))
	}
	// The log of db1 lacks all that happened between two lines. That of db3 begins after it.
	logs := []string{
		view(3, true, 0, "1", "2") + view(30, false, -1),
		view(15, true, 0, "3") + view(25, false, -1),
		view(3, true, 1, "1", "2") + view(9, true, 1, "1", "2", "3") + view(14, true, 0, "2", "3"),
	}
	b := New("")
	for i, id := range []int{0, 2, 1} {
		b.AddLog(s, s.Nodes[id].ID, ParseLog(logs[i], time.UTC))
		if b.Fill(s); (len(s.Partings) > 0) != (i == 1) {
			t.Errorf("after %d logs: %+v", i+1, s.Partings)
		}
	}
}
