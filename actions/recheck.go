package actions

import (
	"context"
	"slices"
	"time"

	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
)

// CodeRejoined refuses a command because a server has joined a Primary Component since its plan was made.
const CodeRejoined = "rejoined"

// Serves reports whether a node answers, and is in a Primary Component.
func Serves(n *model.Node) bool { return n != nil && n.Up() && n.Status().InPrimary() }

// Rejoined is the refusal with CodeRejoined.
func Rejoined(n *model.Node) *Refusal {
	return NewRefusal(CodeRejoined, n.Name+" has just joined a Primary Component, and may be serving clients")
}

// Recheck asks the servers of Plan.Outside whether they still are, since nodes regroup by themselves at any moment. It
// runs before the first step. A step that takes time calls it again before each command that can hurt.
func (r *Run) Recheck(ctx context.Context) *Refusal {
	if len(r.Plan.Outside) == 0 {
		return nil
	}
	const limit = 2 * time.Second
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	now := slices.DeleteFunc(slices.Clone(r.Runner.Latest().Nodes), func(n *model.Node) bool {
		return !slices.Contains(r.Plan.Outside, n.ID)
	})
	var all safe.Group
	for i, n := range now {
		// A server that hangs would only delay the command. The collector waits for it, and so hears of it first.
		if n.Up() || (n.Failure != nil && n.Failure.Kind == model.FailRefused) {
			all.Go(func() { now[i] = r.Probe(ctx, n) })
		}
	}
	all.Wait()
	if n := lists.Find(now, Serves); n != nil {
		return Rejoined(n)
	}
	return nil
}
