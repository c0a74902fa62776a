package collector

import (
	"context"
	"maps"
	"time"

	"github.com/galeratop/galeratop/model"
)

// sstTracker estimates SST progress, which servers do not report, from the sizes of the data directories.
type sstTracker struct {
	size    func(context.Context, *model.Node, model.Flavour) (int64, error) // nil without host access
	spawn   spawner
	results chan sstResult
	current map[string]*sstState // by joiner
}

type sstState struct {
	donor    string
	busy     bool
	due      time.Time
	readings []sstReading // at most maxSSTReadings, oldest first
}

type sstReading struct {
	at           time.Time
	bytes, whole int64
}

type sstResult struct {
	joiner, donor string
	reading       sstReading // zero if a host failed
}

const (
	sstInterval    = 5 * time.Second
	sstTimeout     = 20 * time.Second
	maxSSTReadings = 12 // the rate covers the last minute
)

// update adds progress to the snapshot's SSTs and starts the measurements that are due.
func (all *sstTracker) update(s *model.Snapshot) {
	if all.size == nil {
		return
	}
	seen := map[string]bool{}
	for i := range s.Transfers {
		t := &s.Transfers[i]
		donor, joiner := s.Node(t.DonorID), s.Node(t.JoinerID)
		if t.Kind == model.IST || t.Guessed || donor == nil || joiner == nil || joiner.Up() {
			continue
		}
		seen[joiner.ID] = true
		c := all.current[joiner.ID]
		if c == nil || c.donor != donor.ID {
			c = &sstState{donor: donor.ID}
			all.current[joiner.ID] = c
		}
		if told, ok := c.progress(); ok {
			t.SetCopying(told)
		}
		if !c.busy && !s.At.Before(c.due) {
			c.busy = true
			all.spawn(func(ctx context.Context) { all.read(ctx, joiner, donor) })
		}
	}
	maps.DeleteFunc(all.current, func(id string, _ *sstState) bool { return !seen[id] })
}

func (all *sstTracker) read(ctx context.Context, joiner, donor *model.Node) {
	reading, cancel := context.WithTimeout(ctx, sstTimeout)
	defer cancel()
	r := sstResult{joiner: joiner.ID, donor: donor.ID}
	bytes, err := all.size(reading, joiner, donor.Sample.Server.Flavour)
	if err == nil {
		at := time.Now()
		if whole, err := all.size(reading, donor, donor.Sample.Server.Flavour); err == nil {
			r.reading = sstReading{at, bytes, whole}
		}
	}
	select {
	case all.results <- r:
	case <-ctx.Done():
	}
}

func (all *sstTracker) handleResult(r sstResult) {
	c := all.current[r.joiner]
	if c == nil || c.donor != r.donor {
		return
	}
	c.busy, c.due = false, time.Now().Add(sstInterval)
	if r.reading.at.IsZero() {
		return
	}
	if c.readings = append(c.readings, r.reading); len(c.readings) > maxSSTReadings {
		c.readings = c.readings[1:]
	}
}

// progress returns false unless the directory is growing: existing data that is overwritten in place shows no progress.
func (c *sstState) progress() (model.Copying, bool) {
	if len(c.readings) < 2 {
		return model.Copying{}, false
	}
	first, last := c.readings[0], c.readings[len(c.readings)-1]
	pace := float64(last.bytes-first.bytes) / last.at.Sub(first.at).Seconds()
	if pace <= 0 {
		return model.Copying{}, false
	}
	return model.Copying{Bytes: model.N(last.bytes), Whole: model.N(last.whole), Pace: model.R(pace)}, true
}
