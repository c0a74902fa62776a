package steps

import (
	"context"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/inventory"
)

// Guide computes the next step of a procedure from the cluster's current state, so the user may quit at any time
// and resume elsewhere:
//
//	g.Refresh(ctx)
//	m := g.Next()
//	switch m.Kind {
//	case steps.Ask:     // Question: NeedRead and NeedPosition are for g.Read, the others for g.Answer
//	case steps.Act:     // show Plan, have its word typed unless it is Agreed, then g.Start and g.Ended
//	case steps.Watch:   // wait for the next snapshot; Instead is offered when that takes too long
//	case steps.Done, steps.Refused:
//	}
//
// Only Invalidate is fast; the other methods read hosts or files.
type Guide interface {
	Next() *Move
	// Refresh rereads hosts before their readings go stale.
	Refresh(context.Context)
	// Read inspects hosts or recovers positions. line receives server output and may be called concurrently.
	Read(ctx context.Context, q *Question, line func(node string, p actions.Progress))
	// Answer takes the user's answer to the move's question. The error explains what is expected.
	Answer(m *Move, text string) error
	// Invalidate marks the data a move depends on as stale.
	Invalidate(*Move)
	// Start runs a confirmed move's plan. If the next move has changed, it runs nothing and returns the new one.
	Start(context.Context, *Move) (Run, *Move)
	Ended(*Move, actions.Result, []*inventory.Reading)
}

// Pauser is a guide whose moves can be Unattended.
type Pauser interface {
	// Pause lets the current step finish and starts no other.
	Pause() error
}

// Drainer is a guide that takes nodes out at load balancers.
type Drainer interface {
	// StillOut has a sentence for each node that it has not returned.
	StillOut() []string
}

// Leaver is a guide that may leave work half done.
type Leaver interface {
	// Standing is Next for someone who leaves. Its move has Left, and is the next step that undoes some of that: Act,
	// Watch while that must wait, or Done if there is none. Once the context has ended, it reads no hosts.
	Standing(context.Context) *Move
}

// Run is a step in progress. *actions.Run implements it.
type Run interface {
	Progress() <-chan actions.Progress // closed at its end
	Cancel()
	Result() actions.Result // waits for the end
	Readings() []*inventory.Reading
}
