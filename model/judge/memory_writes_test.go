package judge

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

// silentThirdCommits notes a second in which db1 and db2 have committed some write-sets, and have written none.
func silentThirdCommits(m *Memory, second int, members []string, committed [2]float64) bool {
	s := &model.Snapshot{At: modeltest.Noon.Add(time.Duration(second) * time.Second), Interval: time.Second}
	for i, rate := range committed {
		n := modeltest.AtPosition(modeltest.Synced(members[i], members...), "u", 1000)
		n.Sample.At, n.Rates = s.At, model.Rates{Interval: time.Second, Committed: model.R(rate)}
		s.Nodes = append(s.Nodes, n)
	}
	s.Nodes = append(s.Nodes, modeltest.Silent("db3"))
	modeltest.MarkListed(s)
	galera.Complete(s)
	m.Note(s)
	return Of(s).StillCommits("db3:3306")
}

func TestTheBacklogOfADonorIsNotTakenForTheWritesOfASilentMember(t *testing.T) {
	for committed, want := range map[[2]float64]bool{{300, 0}: false, {0, 300}: false, {300, 20}: true} {
		if got := silentThirdCommits(new(Memory), 0, []string{"db1", "db2", "db3"}, committed); got != want {
			t.Errorf("with %v commits: %t", committed, got)
		}
	}
}

func TestAMemberThatHasJustJoinedIsNotTakenToWrite(t *testing.T) {
	var m Memory
	three := []string{"db1", "db2", "db3"}
	silentThirdCommits(&m, 0, three[:2], [2]float64{})
	if silentThirdCommits(&m, 1, three, [2]float64{2, 2}) {
		t.Error("its own view counts as a write")
	}
	if !silentThirdCommits(&m, 60, three, [2]float64{20, 20}) {
		t.Error("its writes do not count a minute later")
	}
}
