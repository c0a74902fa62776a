package collector

import (
	"context"
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
)

// Settling decides when a one-shot look at a cluster has seen enough: a server that
// accepts connections and says nothing is known to hang only after some seconds, and
// findings want a second look.
type Settling struct{ calm, doubts int }

// mostDoubts is how many more looks a suspicion is worth: as many as any rule wants.
const mostDoubts = 6

// SettleLimit is longer than any first attempt to connect takes.
const SettleLimit = 15 * time.Second

// Over takes the next snapshot; it reports whether the last ones were all without a
// node whose first answer is still awaited, and without members yet to be found.
func (s *Settling) Over(now *model.Snapshot) bool {
	if s.calm++; now.Looking || slices.ContainsFunc(now.Nodes, (*model.Node).Awaited) {
		s.calm = 0
	}
	if s.calm < 3 {
		return false
	}
	// What is suspected now is confirmed by the next looks, or was nothing.
	s.doubts++
	return now.Suspected < model.LevelWarning || s.doubts > mostDoubts
}

// Settle follows the cluster from a snapshot on until what is found there is confirmed; it returns the last one.
func (c *Collector) Settle(ctx context.Context, s *model.Snapshot) *model.Snapshot {
	ctx, enough := context.WithTimeout(ctx, SettleLimit)
	defer enough()
	for look := new(Settling); !look.Over(s); {
		select {
		case next := <-c.Snapshots():
			if next == nil {
				return s
			}
			s = next
		case <-ctx.Done():
			return s
		}
	}
	return s
}

// slowestRule is after how many ticks every rule has confirmed what was there from the start.
const slowestRule = 34

// Confirm is the newest snapshot once notices too are confirmed, or s if the context ends before there is a newer one.
func (c *Collector) Confirm(ctx context.Context, s *model.Snapshot) *model.Snapshot {
	for next := range c.Snapshots() {
		if ctx.Err() != nil {
			break
		}
		if s = next; s.Suspected == model.LevelOK || s.Tick >= slowestRule {
			break
		}
	}
	return s
}
