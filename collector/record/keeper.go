package record

import (
	"context"
	"fmt"
	"time"

	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/longterm"
)

// Keeper keeps the summary of a recording while that is written. A failure costs minutes of the summary, and never
// stops the recording.
type Keeper struct {
	*longterm.Summarizer
	minutes chan *longterm.Interval
	done    chan struct{}
}

// Keep first takes in what the recording has and its summary lacks, which may take minutes. New minutes wait meanwhile,
// so that the next start goes on where this one was cancelled. warn gets the first of the failures that follow each
// other.
func Keep(ctx context.Context, recording string, private bool, warn func(error)) (*Keeper, error) {
	w, err := AppendSummary(recording)
	if err != nil {
		return nil, err
	}
	const waiting = 240
	k := &Keeper{longterm.NewSummarizer(private), make(chan *longterm.Interval, waiting), make(chan struct{})}
	failing := false
	write := func(minute *longterm.Interval) { //nolint:contextcheck // the last minute is written after Ctrl-C
		err := w.Add(minute)
		if err != nil && !failing {
			warn(fmt.Errorf("the summary has a gap: %w", err))
		}
		failing = err != nil
	}
	earlier, _ := Open(recording) // A new recording is empty.
	safe.Go(func() {
		defer close(k.done)
		if earlier != nil && !takeIn(ctx, earlier, w, private, write) {
			return
		}
		for minute := range k.minutes {
			write(minute)
		}
	})
	return k, nil
}

// takeIn reports whether it came to the end.
func takeIn(ctx context.Context, r *Reader, w *SummaryWriter, private bool, write func(*longterm.Interval)) bool {
	defer r.Close()
	w.Lazy = true
	defer func() { w.Lazy = false }()
	_ = r.summarize(ctx, w.End().Add(time.Nanosecond), time.Time{}, private, write) // What is damaged stays a gap.
	cancelledEarly := ctx.Err() != nil && w.End().Before(r.End())
	return !cancelledEarly
}

// Add counts a snapshot.
func (k *Keeper) Add(s *model.Snapshot) { k.pass(k.Summarizer.Add(s)) }

func (k *Keeper) pass(minute *longterm.Interval) {
	if minute == nil {
		return
	}
	select {
	case k.minutes <- minute:
	default: // The disk has hung for hours.
	}
}

// Close writes the last minute, and waits for the rest.
func (k *Keeper) Close() {
	k.pass(k.Finish())
	close(k.minutes)
	<-k.done
}
