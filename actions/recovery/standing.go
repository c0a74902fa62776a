package recovery

import (
	"context"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/nodes"
	"github.com/galeratop/galeratop/actions/steps"
)

// holdPatience is how long somebody who leaves waits for the holds that are being placed.
const holdPatience = 5 * time.Second

// Standing says which members are out of service; see steps.Leaver. It offers no undo: a recovery stops and drains only
// nodes that must not have clients, so the one way back is to go on.
func (a *Assistant) Standing(ctx context.Context) *steps.Move {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), holdPatience)
	defer cancel()
	a.awaitHolds(ctx)
	timedOut := ctx.Err() != nil
	a.mutex.Lock()
	heldHere := choicesOf(a.entries).heldAtOnce
	a.mutex.Unlock()
	m := &steps.Move{Kind: steps.Done}
	for _, n := range a.Runner.Latest().Members().Nodes {
		switch {
		case n.Defunct():
		case n.Hold != "":
			m.Left = append(m.Left, n.Name+" is held. Only recover starts it, until you remove "+n.Hold+" on its host.")
		case heldHere[n.ID] && timedOut:
			m.Left = append(m.Left, n.Name+" may not be held yet. Keep Puppet and reboots from starting it.")
		case heldHere[n.ID]:
			m.Left = append(m.Left, n.Name+" is held. Only recover starts it; check says how to lift the hold.")
		case !n.Up():
			m.Left = append(m.Left, n.Name+" is stopped, or does not answer.")
		case !n.Synced():
			m.Left = append(m.Left, n.Name+" is "+nodes.StateText(n)+".")
		case actions.RejectsQueries(n):
			m.Left = append(m.Left, n.Name+" rejects clients.")
		case a.Runner.Latest().GivenUp(n.ID):
			m.Left = append(m.Left, n.Name+" is given up, but still takes clients. What they write there will be lost.")
		}
	}
	m.Left = append(m.Left, a.StillOut()...) //nolint:contextcheck // it has its own limit, and runs after Ctrl-C
	return m
}
