package collector

import (
	"context"
	"maps"
	"time"

	"github.com/galeratop/galeratop/model"
)

// sstState estimates the progress of an SST, which servers do not report, from the sizes of the data directories.
type sstState struct {
	donor    string
	readings []sstReading // at most maxSSTReadings, oldest first
	errand
}

type sstReading struct {
	at           time.Time
	bytes, whole int64
}

const (
	sstInterval    = 5 * time.Second
	sstTimeout     = 20 * time.Second
	maxSSTReadings = 12 // the rate covers the last minute
)

// fillSSTs adds progress to the snapshot's SSTs and starts the measurements that are due.
func (a *assembler) fillSSTs(s *model.Snapshot) {
	if a.c.options.Size == nil {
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
		c := a.ssts[joiner.ID]
		if c == nil || c.donor != donor.ID {
			c = &sstState{donor: donor.ID}
			a.ssts[joiner.ID] = c
		}
		if told, ok := c.progress(); ok {
			t.SetCopying(told)
		}
		if c.isDue(s.At) {
			a.send("state transfers", &c.errand, s.At, sstTimeout, func(ctx context.Context) func() {
				reading, err := a.c.measureSST(ctx, joiner, donor)
				return func() { c.take(reading, err) }
			})
		}
	}
	maps.DeleteFunc(a.ssts, func(id string, _ *sstState) bool { return !seen[id] })
}

func (c *Collector) measureSST(ctx context.Context, joiner, donor *model.Node) (r sstReading, err error) {
	if r.bytes, err = c.options.Size(ctx, joiner, donor.Sample.Server.Flavour); err != nil {
		return r, err
	}
	r.at = time.Now()
	r.whole, err = c.options.Size(ctx, donor, donor.Sample.Server.Flavour)
	return r, err
}

func (c *sstState) take(reading sstReading, err error) {
	if c.due = time.Now().Add(sstInterval); err != nil {
		return
	}
	if c.readings = append(c.readings, reading); len(c.readings) > maxSSTReadings {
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
