package walkthrough

import (
	"context"
	"slices"

	"github.com/galeratop/galeratop/actions/steps"
)

// done ends a procedure that has no next step. It has succeeded unless it was aborted, or has left a node out.
func (w *Walkthrough) done(m *steps.Move) error {
	if m.Aborted {
		return ErrAborted
	}
	if g, ok := w.Guide.(steps.Drainer); ok && len(g.StillOut()) > 0 {
		return ErrLeft
	}
	return nil
}

// leave ends a procedure that is not complete: it offers to undo what stands, and says what is left in the end.
func (w *Walkthrough) leave(ctx context.Context) {
	g, ok := w.Guide.(steps.Leaver)
	if !ok {
		return
	}
	if w.neededNow() { // not as a step below: the signal that has brought us here may yet end ctx
		w.returnNeeded(ctx)
	}
	m := g.Standing(ctx)
	offered := m.Kind != steps.Done && ctx.Err() == nil
	if offered {
		w.printLeft(m.Left)
		w.Print("This can be undone now. q or Ctrl-C leaves it as it is.")
	}
	for err := ctx.Err(); err == nil && m.Kind != steps.Done; m = g.Standing(ctx) {
		w.showFolded(m)
		err = w.follow(ctx, m)
	}
	if w.returnNeeded(ctx) {
		m = g.Standing(ctx)
	}
	w.printLeft(m.Left)
	if m.Kind != steps.Done {
		w.Print("To undo it later, press a on the node in the console: Start if it is stopped, then Undrain.")
	} else if offered && len(m.Left) == 0 {
		w.Print("Undone: nothing is left out of service.")
	}
}

func (w *Walkthrough) printLeft(left []string) {
	var p page
	for _, text := range left {
		p.part("LEFT", text)
	}
	if len(left) > 0 {
		w.Print("\n" + p.text.String())
	}
}

// declines reports whether an answer is a no that the question does not ask for.
func declines(text string, answers ...string) bool {
	return (text == "n" || text == "no") && !slices.Contains(answers, text) && !slices.Contains(answers, "no")
}
