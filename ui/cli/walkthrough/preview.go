package walkthrough

import (
	"context"
	"slices"

	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/collector"
)

// maxHostReads bounds how often hosts are read before a step is shown.
const maxHostReads = 5

// Preview returns the next step without running it. It may read hosts, but changes nothing.
func (w *Walkthrough) Preview(ctx context.Context) *steps.Move {
	m := w.settled(ctx)
	for range maxHostReads {
		if m.Kind != steps.Ask || m.Question.Need != steps.NeedRead {
			break
		}
		w.Guide.Read(ctx, m.Question, w.printNodeLine)
		m = w.settled(ctx)
	}
	return w.masked(m)
}

// stillLooking are the codes of steps that say only that galeratop has not yet seen enough.
var stillLooking = []string{"connecting", "discovering", "reading-logs", "comparing-rows"}

// settled returns the next step that is none of those, if one comes soon.
func (w *Walkthrough) settled(ctx context.Context) *steps.Move {
	waiting, enough := context.WithTimeout(ctx, collector.SettleLimit)
	defer enough()
	next := func() *steps.Move {
		w.Guide.Refresh(ctx)
		return w.Guide.Next()
	}
	m := next()
	for m.Kind == steps.Watch && slices.Contains(stillLooking, m.Code) && w.awaitSnapshot(waiting) == nil {
		m = next()
	}
	return m
}

// AwaitOrder returns the next step once the restart order is known. The order depends on write rates, which take two
// samples.
func (w *Walkthrough) AwaitOrder(ctx context.Context) (*steps.Move, error) {
	waiting, enough := context.WithTimeout(ctx, collector.SettleLimit)
	defer enough()
	for {
		w.Guide.Refresh(ctx) // a slow host must not pass for one that cannot be read
		m := w.Guide.Next()
		if m.Turns != nil || m.Kind != steps.Watch {
			return m, nil
		}
		if err := w.awaitSnapshot(waiting); err != nil {
			return m, ctx.Err()
		}
	}
}
