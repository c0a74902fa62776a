package collector

import (
	"context"
	"slices"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis"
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
	// The next snapshots confirm or clear what is suspected now.
	return s.foundAll(now) && (!now.Pending || answered(now) || s.complete >= maxSettling)
}

// answered reports whether the verdict names the thread at fault, and nothing as bad is suspected.
func answered(s *model.Snapshot) bool {
	lead := diagnosis.LeadOf(s.Findings).Finding
	if lead == nil || lead.Thread == 0 || lead.Rivals != nil {
		return false
	}
	return lead.Level >= model.LevelWarning && s.Suspected < lead.Level
}

func (s *Settling) foundAll(now *model.Snapshot) bool {
	if s.complete++; now.Looking || slices.ContainsFunc(now.Nodes, (*model.Node).Connecting) {
		s.complete = 0
	}
	return s.complete >= 3
}

// Settle reads snapshots, starting with s, until their findings are confirmed, and returns the last one.
func (c *Collector) Settle(ctx context.Context, s *model.Snapshot) *model.Snapshot {
	return c.readUntil(ctx, s, new(Settling).Done)
}

// Worst is Settle for a verdict. If a fault ends meanwhile, it returns the last snapshot that had it.
func (c *Collector) Worst(ctx context.Context, s *model.Snapshot) *model.Snapshot {
	var look Settling
	var worst *model.Snapshot
	last := c.readUntil(ctx, s, func(now *model.Snapshot) bool {
		done := look.Done(now)
		if look.complete > 0 && faultLevel(now) >= max(faultLevel(worst), model.LevelWarning) {
			worst = now
		}
		return done
	})
	if faultLevel(worst) <= last.Headline.Level {
		return last
	}
	over := *worst
	over.Headline.Text += "; that had passed " + humanize.Span(max(last.At.Sub(worst.At), time.Second)) + " later"
	return &over
}

// faultLevel returns the level of the leading finding, if that is a fault. s may be nil.
func faultLevel(s *model.Snapshot) model.Level {
	if s == nil {
		return model.LevelOK
	}
	if lead := diagnosis.LeadOf(s.Findings).Finding; lead != nil && lead.Kind == model.KindFault {
		return min(lead.Level, s.Headline.Level)
	}
	return model.LevelOK
}

// Discover is Settle for a caller that needs all servers, but no verdict.
func (c *Collector) Discover(ctx context.Context, s *model.Snapshot) *model.Snapshot {
	look := new(Settling)
	return c.readUntil(ctx, s, func(now *model.Snapshot) bool {
		return look.foundAll(now) && !slices.ContainsFunc(now.Nodes, now.RolePending)
	})
}

func (c *Collector) readUntil(ctx context.Context, s *model.Snapshot, done func(*model.Snapshot) bool) *model.Snapshot {
	ctx, enough := context.WithTimeout(ctx, SettleLimit)
	defer enough()
	for !done(s) {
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
