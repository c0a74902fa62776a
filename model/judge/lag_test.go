package judge

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

// pair notes a snapshot of two members at their seqnos, and returns the second.
func pair(m *Memory, second int, head, own int64, pace float64) *model.Node {
	s := &model.Snapshot{At: modeltest.Noon.Add(time.Duration(second) * time.Second), Interval: time.Second}
	for name, seqno := range map[string]int64{"db1": head, "db2": own} {
		n := modeltest.AtPosition(modeltest.Synced(name, "db1", "db2"), "u", seqno)
		n.Sample.At, n.Rates = s.At, model.Rates{Interval: time.Second, Committed: model.R(pace)}
		n.Sample.Status.RecvQueue = model.N(0)
		s.Nodes = append(s.Nodes, n)
	}
	galera.Complete(s)
	m.Note(s)
	return s.Node("db2:3306")
}

func TestWhoArrivesLateMeasuresTheSameLag(t *testing.T) {
	const pace, start = 100, 10_000
	for seconds, want := range map[int64]Lag{2: CaughtUp, 8: Lagging, 15: FarBehind, 300: FarBehind} {
		var watching Memory
		var warm, cold *model.Node
		for second := range 400 {
			head := start + int64(second)*pace
			own := max(start, head-seconds*pace)
			warm, cold = pair(&watching, second, head, own, pace), pair(new(Memory), second, head, own, pace)
		}
		if LagOf(warm) != want || LagOf(cold) != want || (warm.Behind-cold.Behind).Abs() > time.Second {
			t.Errorf("%d s behind: %v when watched, %v when not", seconds, warm.Behind, cold.Behind)
		}
	}
}

func TestABurstAfterAQuietHourIsNoLagUntilItHasWaited(t *testing.T) {
	var m Memory
	pair(&m, 0, 100, 100, 0)
	pair(&m, 3600, 100, 100, 0)
	if n := pair(&m, 3601, 5100, 110, 5000); n.Behind > time.Second {
		t.Errorf("at once it is %v behind", n.Behind)
	}
	if n := pair(&m, 3613, 5100, 120, 0); LagOf(n) != FarBehind {
		t.Errorf("later it is %v behind", n.Behind)
	}
	if n := pair(&m, 3614, 5100, 5100, 0); LagOf(n) != CaughtUp {
		t.Errorf("in the end it is %v behind", n.Behind)
	}
}

func TestOnlyOffTakesWrites(t *testing.T) {
	for value, want := range map[string]model.Flag{
		"OFF": model.Off, "0": model.Off, "ON": model.On, "NO_LOCK": model.On, "NO_LOCK_NO_ADMIN": model.On, "": model.Unknown,
	} {
		n := modeltest.Healthy(0)[0]
		modeltest.Set(n, "read_only", value)
		if got := ReadOnly(n); got != want {
			t.Errorf("read_only=%s: %v", value, got)
		}
	}
}
