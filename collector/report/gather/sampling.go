package gather

import (
	"context"
	"slices"

	"github.com/galeratop/galeratop/collector/report"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
)

// Sampler is the collector that runs beside a survey.
type Sampler interface {
	Snapshots() <-chan *model.Snapshot
	Settle(context.Context, *model.Snapshot) *model.Snapshot
}

// Sampling is the seconds in which a collector confirms its findings. A survey of a calm cluster need not wait for it.
type Sampling struct {
	// Snapshot is the one with which a survey may begin, and after Read the settled one.
	Snapshot *model.Snapshot
	sampler  Sampler
	settled  bool
}

// Sample returns when a survey may begin. Without mayOverlap, that is once the findings have settled: pass false if the
// hosts are sampled, since their CPU and disks would show the survey.
func Sample(ctx context.Context, sampler Sampler, s *model.Snapshot, mayOverlap bool) *Sampling {
	if mayOverlap {
		s = withRates(ctx, sampler, s)
	}
	if mayOverlap && isCalm(s) {
		return &Sampling{Snapshot: s, sampler: sampler}
	}
	return &Sampling{Snapshot: sampler.Settle(ctx, s), settled: true}
}

// withRates waits for the second snapshot, which tells the least busy node.
func withRates(ctx context.Context, sampler Sampler, s *model.Snapshot) *model.Snapshot {
	for s.Tick < 2 {
		select {
		case next := <-sampler.Snapshots():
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

// isCalm is false if anything is in doubt: the statements of a survey would pass for clients that are being served.
func isCalm(s *model.Snapshot) bool {
	if max(s.Headline.Level, s.Suspected) >= model.LevelWarning || !s.MembersFound {
		return false
	}
	return !slices.ContainsFunc(s.Nodes, func(n *model.Node) bool { return !n.Up() || !n.Rates.Questions.Known })
}

// Read calls survey while the sampling ends. It calls it anew if the servers turn out to be others: an index must not
// pass for unused because the replica that reads it was found late.
func (p *Sampling) Read(
	ctx context.Context, survey func(context.Context, *model.Snapshot) (*report.Checked, error),
) (found *report.Checked, err error) {
	if p.settled {
		return survey(ctx, p.Snapshot)
	}
	early, cancel := context.WithCancel(ctx)
	defer cancel()
	first := p.Snapshot
	var reading safe.Group
	reading.Go(func() { found, err = survey(early, first) })
	p.Snapshot, p.settled = p.sampler.Settle(ctx, first), true
	stands := ctx.Err() != nil || slices.EqualFunc(first.Nodes, p.Snapshot.Nodes, sameServer)
	if !stands {
		cancel()
	}
	reading.Wait()
	if stands {
		return found, err
	}
	return survey(ctx, p.Snapshot)
}

// sameServer compares what a survey takes from a node.
func sameServer(a, b *model.Node) bool {
	if a.ID != b.ID || a.Up() != b.Up() || a.Synced() != b.Synced() {
		return false
	}
	if a.Manager == nil || b.Manager == nil {
		return a.Manager == b.Manager
	}
	return a.Manager.Kind == b.Manager.Kind
}
