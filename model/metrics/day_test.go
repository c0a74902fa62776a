package metrics

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
)

func TestADayMergesLiveAndImportedMinutes(t *testing.T) {
	noon := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	live, older := NewDay(), NewDay()
	for second := range 180 {
		n := &model.Node{ID: "db1", Link: model.LinkUp, Sample: &model.Sample{}}
		n.Rates.Questions = model.R(float64(second))
		live.Add(&model.Snapshot{At: noon.Add(time.Duration(second) * time.Second), Nodes: []*model.Node{n}})
	}
	for minute := range 600 {
		older.Fill("db1", Questions, noon.Add(time.Duration(2-minute)*time.Minute), Minute{Mean: 1000})
	}
	live.Merge(older)
	got := live.Columns("db1", Questions, noon.Add(179*time.Second), 1, make([]model.Real, 5))
	for i, want := range []float64{1000, 1000, 29.5, 89.5, 149.5} {
		if v := got[i]; !v.Known || v.V < want-0.01 || v.V > want+0.01 {
			t.Errorf("minute %d: %v instead of %v", i, v, want)
		}
	}
	if hours := live.Columns("db1", Questions, noon.Add(-time.Minute), 60, make([]model.Real, 12)); hours[0].Known || hours[11].V != 1000 {
		t.Errorf("hours: %v", hours)
	}
	if live.Columns("db2", Questions, noon, 1, make([]model.Real, 3))[2].Known {
		t.Error("a node that nobody knows has values")
	}
	live.Add(&model.Snapshot{At: noon.Add(DaySpan + 2*time.Hour)})
	if len(live.hours) > 1 {
		t.Errorf("%d hours are kept", len(live.hours))
	}
}
