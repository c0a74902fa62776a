package console

import (
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/metrics"
	"github.com/galeratop/galeratop/model/topsql"
)

// Memory is everything that the panes accumulate from successive snapshots, live or replayed.
type Memory struct {
	Hist *metrics.History // metrics by tick
	Day  *metrics.Day     // metrics by minute
	Log  *EventLog
	Top  *topsql.Top // statement costs
}

// NewMemory returns an empty Memory whose Hist keeps depth ticks; replay is true if the snapshots come from a recording.
func NewMemory(depth int, replay bool) Memory {
	m := Memory{Hist: metrics.NewHistory(depth), Day: metrics.NewDay(), Log: &EventLog{}, Top: topsql.New()}
	m.Top.Past = replay
	return m
}

// Remember adds the next snapshot.
func (m *Memory) Remember(snap *model.Snapshot) {
	m.Hist.Add(snap)
	m.Day.Add(snap)
	m.Log.Add(snap.Events)
	m.Top.Add(snap)
}
