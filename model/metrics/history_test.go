package metrics_test

import (
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/metrics"
)

func TestAppendContinuesAHistory(t *testing.T) {
	whole, older, newer := metrics.NewHistory(8), metrics.NewHistory(8), metrics.NewHistory(8)
	for second := range 12 {
		s := &model.Snapshot{Nodes: modeltest.Healthy(second)}
		for _, n := range s.Nodes {
			n.Rates.Questions = model.R(float64(second))
		}
		whole.Add(s)
		if second < 7 {
			older.Add(s)
		} else {
			newer.Add(s)
		}
	}
	older.Append(newer)
	node := modeltest.Healthy(0)[1].ID
	got, want := older.Last(node, metrics.Questions, make([]model.Real, 8)), whole.Last(node, metrics.Questions, make([]model.Real, 8))
	if older.Ticks() != 12 || len(got) != 8 || want[0] != model.R(4) {
		t.Fatalf("%d ticks, %v, %v", older.Ticks(), got, want)
	}
	for i := range want {
		if got[i] != want[i] {
			t.Errorf("point %d is %v and not %v", i, got[i], want[i])
		}
	}
}
