package console

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/metrics"
	"github.com/galeratop/galeratop/model"
)

func TestAPastBeforeTheGraphsHasNoBars(t *testing.T) {
	s := &model.Snapshot{Nodes: []*model.Node{{ID: "db1", Link: model.LinkUp, Sample: &model.Sample{}, Rates: model.Rates{Questions: model.R(5)}}}}
	e := &Env{Snap: s, Memory: Memory{Hist: metrics.NewHistory(4)}}
	for range 20 {
		e.Hist.Add(s)
	}
	for behind, want := range map[int]bool{0: true, 3: true, 4: false, 15: false} {
		e.Behind = behind
		if bars := e.Bars(s.Nodes, metrics.Questions, 3, 1, false); len(bars) != 3 || bars[2].Known != want {
			t.Errorf("%d ticks ago: %v", behind, bars)
		}
	}
}

func TestTheGraphsOfAYoungConsoleShowWhatThereIsLarger(t *testing.T) {
	s := &model.Snapshot{Interval: time.Second, Nodes: []*model.Node{{ID: "db1", Link: model.LinkUp, Sample: &model.Sample{}}}}
	e := &Env{Snap: s, Memory: Memory{Hist: metrics.NewHistory(1000)}}
	for _, at := range [][2]int{{10, 2}, {100, 4}, {400, 8}} {
		for e.HistoryLen() < at[0] {
			e.Hist.Add(s)
		}
		if ticks := e.TicksPerColumn(40); ticks != at[1] {
			t.Errorf("after %d ticks a column stands for %d", at[0], ticks)
		}
	}
}
