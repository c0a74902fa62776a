package collector

import (
	"context"
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
)

// Settling decides when a one-shot command has seen enough snapshots: detecting a hung server takes some seconds, and
// findings need confirmation.
type Settling struct{ complete int }

// maxSettling bounds the snapshots that a caller without a clock waits for a suspicion that is never decided.
const maxSettling = 30

// SettleLimit bounds Settle. It exceeds the timeout of a first connection attempt.
const SettleLimit = 15 * time.Second

// Done takes the next snapshot and reports whether to stop: three in a row had no first answer or discovery pending,
// and no suspicion is.
func (s *Settling) Done(now *model.Snapshot) bool {
	if s.complete++; now.Looking || slices.ContainsFunc(now.Nodes, (*model.Node).Connecting) {
		s.complete = 0
	}
	if s.complete < 3 {
		return false
	}
	// The next snapshots confirm or clear what is suspected now.
	return !now.Pending || s.complete >= maxSettling
}

// Settle reads snapshots, starting with s, until their findings are confirmed, and returns the last one.
func (c *Collector) Settle(ctx context.Context, s *model.Snapshot) *model.Snapshot {
	ctx, enough := context.WithTimeout(ctx, SettleLimit)
	defer enough()
	for look := new(Settling); !look.Done(s); {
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

// slowestRule is the number of ticks that the slowest rule needs to confirm a finding.
const slowestRule = 34

// Confirm waits until notices are confirmed too and returns the newest snapshot, or s if the context ends before there
// is a newer one.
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
