package demo

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector"
	"github.com/galeratop/galeratop/model"
)

// watch starts a collector seeded with the first node.
func (s *site) watch() <-chan *model.Snapshot {
	s.t.Helper()
	c := collector.New(collector.Options{
		Seeds: s.Addresses()[:1], Interval: 100 * time.Millisecond,
		Driver: s.Driver, Resolve: NoSuchHost,
	})
	ctx, cancel := context.WithCancel(s.t.Context())
	done := make(chan struct{})
	go func() { defer close(done); c.Run(ctx) }()
	s.t.Cleanup(func() {
		cancel()
		for range c.Snapshots() { // drain
		}
		<-done
	})
	return c.Snapshots()
}

// Each exercise raises the finding that the same failure raises on a real cluster.
func TestRecoveryScenariosRaiseTheirFindings(t *testing.T) {
	for scenario, want := range map[string]string{
		"full-crash": "nobody-answers", "no-primary": "primary-unknown", "split-brain": "split-brain",
		"accidental-bootstrap": "founded-alone", "evicted": "evicted",
		"crashed-node": "silent", "needs-sst": "silent", "stuck-joiner": "silent", "stale-sst": "silent",
	} {
		t.Run(scenario, func(t *testing.T) {
			t.Parallel()
			s := newSite(t, Options{Seed: 60, Threads: 4, Scenario: scenario}).after(3 * time.Second)
			feed := s.watch()
			for snap := range feed {
				if len(snap.Nodes) == 3 && !slices.ContainsFunc(snap.Nodes, func(n *model.Node) bool { return !n.Up() }) {
					break
				}
			}
			s.after(29 * time.Second)
			for snap := range feed {
				s.after(100 * time.Millisecond)
				if slices.ContainsFunc(snap.Findings, func(f model.Finding) bool { return f.Rule == want }) {
					return
				}
			}
			t.Error("the feed has ended")
		})
	}
}
