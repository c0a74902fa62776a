package console

import (
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/metrics"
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

// rising returns a console whose only node answers one more query a second with every tick that add adds.
func rising() (e *Env, add func(step time.Duration)) {
	n := &model.Node{ID: "db1", Link: model.LinkUp, Sample: &model.Sample{}}
	s := &model.Snapshot{At: time.Unix(1e9, 0), Nodes: []*model.Node{n}}
	e = &Env{Snap: s, Memory: Memory{Hist: metrics.NewHistory(600), Day: metrics.NewDay()}}
	return e, func(step time.Duration) {
		s.At, s.Interval, n.Rates.Questions = s.At.Add(step), step, model.R(n.Rates.Questions.V+1)
		e.Hist.Add(s)
		e.Day.Add(s)
	}
}

func TestAGraphIsNeverMostlyBlankAndItsSpanIsTrue(t *testing.T) {
	e, add := rising()
	add(time.Second)
	for tick := 2; tick < 700; tick++ {
		add(time.Second)
		span := int(e.PlotSpan() / time.Second)
		for _, columns := range []int{12, 20, 37, 150, 400} {
			points := e.Plot(e.Snap.Nodes, metrics.Questions, columns, true)
			blank := slices.IndexFunc(points, func(v model.Real) bool { return v.Known })
			if len(points) != columns || blank > columns/2 || slices.Contains(points[blank:], model.Real{}) {
				t.Fatalf("tick %d, %d columns: %v", tick, columns, points)
			}
			oldest, slack := max(1, tick-span+1), 2*span/columns+1
			if got := int(points[blank].V); got < oldest || got > oldest+slack || int(points[columns-1].V) != tick {
				t.Fatalf("tick %d, %d columns over %d s: %v", tick, columns, span, points)
			}
		}
	}
}

func TestAYoungGraphScrollsOnlyEveryFewTicks(t *testing.T) {
	e, add := rising()
	var before []model.Real
	scrolls := 0
	for tick := 1; tick <= 60; tick++ {
		add(time.Second)
		points := e.Plot(e.Snap.Nodes, metrics.Questions, 48, true)
		if tick > 10 && !slices.Equal(points[:32], before[:32]) {
			scrolls++
		}
		before = points
	}
	if scrolls != 10 {
		t.Errorf("it scrolled %d times in 50 ticks", scrolls)
	}
}

func TestTheSpanOfAGraphStaysTrueWhenTheIntervalChanges(t *testing.T) {
	e, add := rising()
	for range 270 {
		add(time.Second)
	}
	for range 30 {
		add(5 * time.Second)
	}
	if got := e.PlotSpan(); (got - 7*time.Minute).Abs() > 5*time.Second {
		t.Errorf("the span is %s", got)
	}
}

func TestAnHourFillsAWideGraph(t *testing.T) {
	e, add := rising()
	for range 61 {
		add(time.Minute)
	}
	e.Span = time.Hour
	if points := e.Plot(e.Snap.Nodes, metrics.Questions, 150, false); points[0].V != 2 || points[149].V != 61 {
		t.Errorf("%v", points)
	}
}
