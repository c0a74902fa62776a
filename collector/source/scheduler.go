package source

import (
	"context"
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
)

// Background starts a read on another goroutine. take then runs on the caller's, with the read's panic, if any.
type Background func(what string, timeout time.Duration, read func(context.Context), take func(bug error))

// Scheduler reads each source by itself, so that none waits for another. One goroutine owns it.
type Scheduler struct {
	sources    []Source
	schedules  []schedule
	background Background
	starts     []func()
	// readings are those of the last snapshot, by node. They seldom change, so snapshots share them.
	readings map[string][]model.SourceReading
	scratch  []model.SourceReading
}

// NewScheduler returns a scheduler. Gaps are reported in the order of the sources. It panics if a source that is read
// lacks its Timeout or its interval, which any test then shows.
func NewScheduler(sources []Source, background Background) *Scheduler {
	c := &Scheduler{sources: sources, background: background, readings: map[string][]model.SourceReading{}}
	for _, source := range sources {
		c.schedules = append(c.schedules, source.schedule())
	}
	return c
}

// Fill adds what has been read to a snapshot, before its diagnosis.
func (c *Scheduler) Fill(s *model.Snapshot) {
	for id := range c.readings {
		if s.Node(id) == nil {
			c.forget(id)
		}
	}
	for _, one := range c.schedules {
		one.fill(c, s)
	}
}

func (c *Scheduler) forget(node string) {
	delete(c.readings, node)
	for _, one := range c.schedules {
		one.forget(node)
	}
}

// Finish follows up on the diagnosis, and adds the state of each source to the snapshot.
func (c *Scheduler) Finish(s *model.Snapshot) {
	for _, one := range c.schedules {
		one.follow(c, s)
	}
	gaps := make([][]model.Unseen, len(c.sources))
	for _, n := range s.Nodes {
		c.scratch = c.scratch[:0]
		for i, one := range c.schedules {
			r := one.reading(n)
			if r.State == "" {
				continue
			}
			c.scratch = append(c.scratch, r)
			if _, what := c.sources[i].Describe(); r.State != model.Complete && what != "" {
				gaps[i] = withGap(gaps[i], what, r, n)
			}
		}
		if last, known := c.readings[n.ID]; !known || !slices.Equal(last, c.scratch) {
			c.readings[n.ID] = slices.Clone(c.scratch)
		}
		n.Found.Readings = c.readings[n.ID]
	}
	s.NotSeen = append(slices.Concat(gaps...), s.NotSeen...)
}

// withGap leaves out a node that does not answer: a finding says so.
func withGap(gaps []model.Unseen, what string, r model.SourceReading, n *model.Node) []model.Unseen {
	if !n.Up() {
		return gaps
	}
	for i := range gaps {
		if gaps[i].Why == r.Why {
			gaps[i].Nodes = append(gaps[i].Nodes, n.ID)
			return gaps
		}
	}
	return append(gaps, model.Unseen{
		ID: "follow-up", Source: r.Source, What: what, Why: r.Why, Needs: r.Needs(), Nodes: []string{n.ID},
	})
}

// Start starts the reads that are due. They use the snapshot, which must not change any more.
func (c *Scheduler) Start() {
	for _, start := range c.starts {
		start()
	}
	c.starts = nil
}
