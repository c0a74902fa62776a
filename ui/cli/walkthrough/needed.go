package walkthrough

import (
	"context"

	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/internal/safe"
)

// keeper is a guide that returns a node it has taken out, without a question, when clients have no other.
type keeper interface {
	Needed() *steps.Move
	ReturnNeeded(context.Context) []string
}

// neededNow reports whether such a step is due.
func (w *Walkthrough) neededNow() bool {
	g, ok := w.Guide.(keeper)
	if !ok {
		return false
	}
	m := g.Needed()
	return m != nil && m.Kind == steps.Act
}

// untilNeeded returns a context that also ends when such a step is due: it cannot wait for the answer to a question.
func (w *Walkthrough) untilNeeded(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	if _, ok := w.Guide.(keeper); !ok {
		return ctx, cancel
	}
	safe.Go(func() {
		defer cancel()
		for {
			_, updated := w.Runner.Observed()
			select {
			case <-updated:
			case <-ctx.Done():
				return
			}
			if w.neededNow() {
				return
			}
		}
	})
	return ctx, cancel
}

// returnNeeded is the last thing that is done for someone who leaves, or is gone. It reports whether it has run a step.
func (w *Walkthrough) returnNeeded(ctx context.Context) bool {
	g, ok := w.Guide.(keeper)
	if !ok {
		return false
	}
	did := g.ReturnNeeded(ctx)
	for _, text := range did {
		w.Print(text)
	}
	return len(did) > 0
}
