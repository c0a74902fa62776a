package source

import (
	"context"
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
)

// sstState estimates the progress of an SST, which servers do not report, from the sizes of the data directories.
type sstState struct {
	readings []sstReading // at most maxSSTReadings, oldest first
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

// Transfers measures the SST that a node receives. size returns that of a data directory.
func Transfers(size func(context.Context, *model.Node, model.Flavour) (int64, error)) Source {
	return &Of[sstState]{
		ID: "transfers", Every: sstInterval, Timeout: sstTimeout,
		Symptom: func(j Job) bool { return sstInto(j) != nil && !isCounted(j.Node.Found.Work) },
		Key: func(j Job) string {
			if t := sstInto(j); t != nil {
				return t.DonorID
			}
			return ""
		},
		Read: func(ctx context.Context, j Job, c *sstState) error {
			donor := j.Snapshot.Node(sstInto(j).DonorID)
			bytes, err := size(ctx, j.Node, donor.Sample.Server.Flavour)
			if err != nil {
				return err
			}
			at := time.Now()
			whole, err := size(ctx, donor, donor.Sample.Server.Flavour)
			if err != nil {
				return err
			}
			kept := c.readings[max(len(c.readings)+1-maxSSTReadings, 0):]
			c.readings = append(slices.Clip(kept), sstReading{at, bytes, whole})
			return nil
		},
		Put: func(j Job, c sstState) {
			t, work := sstInto(j), j.Node.Found.Work
			told, grows := c.progress()
			switch {
			case t != nil && isCounted(work):
				t.SetCopying(model.Copying{Bytes: model.N(work.Done), Whole: model.N(work.Total), Pace: model.R(work.Rate)})
			case grows:
				t.SetCopying(told)
				j.Node.Found.Work = &model.NodeWork{
					Phase: model.Receiving, Done: told.Bytes.V, Total: told.Whole.V, Rate: told.Pace.V,
					LocksDonor: work != nil && work.LocksDonor, BySize: true,
				}
			}
		},
	}
}

// isCounted reports whether the programs that receive an SST tell its progress. Sizes miss overwritten files.
func isCounted(w *model.NodeWork) bool { return w.In(model.Receiving) && !w.Unread && !w.BySize }

// sstInto returns the SST that the job's node receives from a known donor, or nil.
func sstInto(j Job) *model.Transfer {
	for i := range j.Transfers {
		t := &j.Transfers[i]
		receives := t.JoinerID == j.Node.ID && !j.Node.Up()
		known := !t.Guessed && j.Snapshot.Node(t.DonorID) != nil
		if receives && known && t.Kind != model.IST {
			return t
		}
	}
	return nil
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
