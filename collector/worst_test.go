package collector

import (
	"testing"

	"github.com/galeratop/galeratop/model"
)

func TestAVerdictHasTheWorstThatWasSeenAndEndsOnceItNamesTheThread(t *testing.T) {
	stall := func(thread uint64) *model.Snapshot {
		return &model.Snapshot{
			Pending: true, Suspected: model.LevelNotice, Headline: model.Headline{Level: model.LevelCritical},
			Findings: []model.Finding{{Rule: "no-writes", Level: model.LevelCritical, Kind: model.KindFault, Thread: thread}},
		}
	}
	for thread, unread := range map[uint64]int{0: 0, 7: 2} {
		c := &Collector{out: make(chan *model.Snapshot, 4)}
		for _, s := range []*model.Snapshot{stall(thread), stall(thread), stall(thread), {}} {
			c.out <- s
		}
		if got := c.Worst(t.Context(), stall(thread)); got.Headline.Level != model.LevelCritical || len(c.out) != unread {
			t.Errorf("thread %d: %+v, with %d snapshots unread", thread, got.Headline, len(c.out))
		}
	}
}
