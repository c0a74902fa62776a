package top

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

func at(second int) time.Time { return modeltest.HealthyStart.Add(time.Duration(second) * time.Second) }

// recorded has a statement that runs ten times a second. Its digest was last read at the second read.
func recorded(second, read int) *model.Snapshot {
	n := modeltest.Healthy(second)[0]
	n.Sample.Server.PerfSchema = model.On
	calls := int64(10 * read)
	n.Sample.Slow.Digests = &model.Digests{Reading: model.Reading{At: at(read)}, Rows: []model.Digest{{
		ID: "a", Text: "SELECT ?", Calls: calls, Total: time.Duration(calls) * 10 * time.Millisecond, Age: time.Hour,
	}}}
	return &model.Snapshot{At: at(second), Interval: time.Second, Nodes: []*model.Node{n}}
}

func TestNoCountReachesAcrossTheMomentOfAComparison(t *testing.T) {
	const turn, apart = 55, 25
	before, after := NewSnapshots(true), NewSnapshots(true)
	after.Since(at(turn))
	for second := range 105 {
		side := before
		if second >= turn {
			side = after
		}
		side.Add(recorded(second, second-second%apart))
	}
	r := after.Ranking()
	r.Compare(before.Ranking())
	if !r.From.Equal(at(turn)) || r.Statements[0].Calls.V != 10*apart || r.Statements[0].Change.Certain() {
		t.Errorf("got %+v from %v, want the calls between two readings after %v, and no change",
			r.Statements[0], r.From, at(turn))
	}
}

func TestARecordingWithOneOldReadingOfDigestsIsSampled(t *testing.T) {
	sum := NewSnapshots(true)
	for second := 60; second < 90; second++ {
		s := recorded(second, 1)
		modeltest.AddThreads(s.Nodes[0], model.Process{ID: 7, User: "shop", Command: "Query", Query: "SELECT 1 FROM t"})
		sum.Add(s)
	}
	if r := sum.Ranking(); !r.From.Equal(at(60)) || r.Distinct != 1 || r.Statements[0].sightings == 0 {
		t.Errorf("got %+v, want one sampled statement from %v on", r, at(60))
	}
}

func TestCountingGoesOnAfterTheClockWasSetBack(t *testing.T) {
	for _, by := range []time.Duration{20 * time.Second, 3 * time.Hour} {
		for _, counted := range []bool{true, false} {
			sum := NewSnapshots(true)
			for second := range 100 {
				s := recorded(second, second-second%5)
				sample := s.Nodes[0].Sample
				modeltest.AddThreads(s.Nodes[0], model.Process{ID: 7, User: "shop", Command: "Query", Query: "SELECT 1"})
				if second >= 52 {
					s.At, sample.At = s.At.Add(-by), sample.At.Add(-by)
				}
				if second >= 55 { // Until then, the reading of before the step is the newest.
					sample.Slow.Digests.At = sample.Slow.Digests.At.Add(-by)
				}
				if !counted {
					sample.Slow.Digests = nil
				}
				sum.Add(s)
			}
			// Only the one interval with the step is lost, since its length is unknown.
			got := sum.Ranking().Statements[0]
			if (counted && got.Calls.V != 900) || (!counted && got.Seconds != 98) {
				t.Errorf("set back by %v, counted %t: %+v", by, counted, got.Figures)
			}
		}
	}
}
