package gather

import (
	"context"
	"slices"
	"testing"

	"github.com/galeratop/galeratop/collector/report"
	"github.com/galeratop/galeratop/model"
)

// fakeSampler has one more snapshot, and then settles.
type fakeSampler struct{ second, settled *model.Snapshot }

func (f fakeSampler) Snapshots() <-chan *model.Snapshot {
	one := make(chan *model.Snapshot, 1)
	one <- f.second
	return one
}

func (f fakeSampler) Settle(context.Context, *model.Snapshot) *model.Snapshot { return f.settled }

func calmSnapshot(tick uint64, ids ...string) *model.Snapshot {
	s := &model.Snapshot{Tick: tick, MembersFound: true}
	for _, id := range ids {
		n := &model.Node{ID: id, Link: model.LinkUp, Sample: &model.Sample{}, Rates: model.Rates{Questions: model.R(1)}}
		s.Nodes = append(s.Nodes, n)
	}
	return s
}

func TestASurveyOverlapsTheSamplingOnlyWhereThatFalsifiesNothing(t *testing.T) {
	suspicious := calmSnapshot(2, "a")
	suspicious.Suspected = model.LevelWarning
	for name, c := range map[string]struct {
		sampler    fakeSampler
		mayOverlap bool
		want       []uint64 // the ticks at which a survey begins
	}{
		"calm":                    {fakeSampler{calmSnapshot(2, "a"), calmSnapshot(5, "a")}, true, []uint64{2}},
		"hosts are sampled":       {fakeSampler{calmSnapshot(2, "a"), calmSnapshot(5, "a")}, false, []uint64{5}},
		"a fault is suspected":    {fakeSampler{suspicious, calmSnapshot(5, "a")}, true, []uint64{5}},
		"a replica is found late": {fakeSampler{calmSnapshot(2, "a"), calmSnapshot(5, "a", "b")}, true, []uint64{2, 5}},
	} {
		var began []uint64
		sampling := Sample(t.Context(), c.sampler, calmSnapshot(1, "a"), c.mayOverlap)
		found, err := sampling.Read(t.Context(), func(_ context.Context, s *model.Snapshot) (*report.Checked, error) {
			began = append(began, s.Tick)
			return &report.Checked{Schemas: len(began)}, nil
		})
		if err != nil || !slices.Equal(began, c.want) || found.Schemas != len(c.want) {
			t.Errorf("%s: surveys began at %v, want %v; got the result of no. %d, and %v", name, began, c.want,
				found.Schemas, err)
		}
		if sampling.Snapshot != c.sampler.settled {
			t.Errorf("%s: got the snapshot of tick %d, want the settled one", name, sampling.Snapshot.Tick)
		}
	}
}
