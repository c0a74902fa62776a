package nodes

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
)

// Members that a host reading proves stopped. They cannot be Primary and need not be declared dead, but may have writes
// that no other node has.

// hostReading returns a recent reading of an unreachable node's host, or nil.
func (c *Case) hostReading(n *model.Node) *inventory.Reading {
	for _, r := range c.readings {
		if r.Node == n.ID && c.silent(n) && !n.Since.After(r.At) && c.At.Sub(r.At) <= actions.MaxReadingAge && r.Err == nil && r.State.Server.Known() {
			return r
		}
	}
	return nil
}

// stoppedReading returns the reading that proves an unreachable node stopped, or nil.
func (c *Case) stoppedReading(n *model.Node) *inventory.Reading {
	if r := c.hostReading(n); r != nil && !r.State.Server.Value.Running {
		return r
	}
	return nil
}

// waitsHere reports whether an unreachable node only waits in the component that is to become Primary.
func (c *Case) waitsHere(n *model.Node) bool {
	r := c.hostReading(n)
	if r == nil || !host.WaitsToFollow(r.State, c.node) {
		return false
	}
	return !c.GivenUp(n.ID) && !judge.Of(c.Snapshot).HasDiverged(n.ID)
}

// maybeRunning returns the unreachable nodes that may be Primary: they are not proven to be stopped, or to wait here.
func (c *Case) maybeRunning() []*model.Node {
	return c.Others(func(n *model.Node) bool { return c.silent(n) && c.stoppedReading(n) == nil && !c.waitsHere(n) })
}

// stoppedAreBehind requires that no stopped member has writes that the node lacks.
func stoppedAreBehind(c *Case) actions.Check {
	text := "no stopped member has writes that " + c.node.Name + " lacks"
	stopped := c.Others(func(n *model.Node) bool { return c.stoppedReading(n) != nil })
	words := make([]string, 0, len(stopped))
	var open []actions.Waiver
	for _, n := range stopped {
		at, lost := c.stoppedPosition(n)
		words = append(words, n.Name+" "+at)
		if lost != "" {
			open = append(open, DeadWaiver(c.DeadName(n), lost))
		}
	}
	if len(open) > 0 {
		out := actions.Unproven(text, strings.Join(words, "; ")).RefusedAs("stopped-has-writes")
		out.Waivers = open
		return out
	}
	return actions.Require(true, text, cmp.Or(strings.Join(words, "; "), "none is proven stopped"))
}

// stoppedPosition describes a stopped node's position and what would be lost without it; lost is "" if nothing.
func (c *Case) stoppedPosition(n *model.Node) (at, lost string) {
	r, mine := c.stoppedReading(n), c.node.Status()
	p, g := r.Position(), &r.State.Grastate
	switch {
	case c.GivenUp(n.ID):
		return "was given up", ""
	case r.IncompleteSST():
		return "has incomplete data: a state transfer into it never finished", ""
	case g.Known() && g.Value == nil, r.Recovered != nil && p.Blank():
		return "has no history", ""
	case !p.Exact():
		return "is at an unknown position: recover it first", "An unknown number of writes that only " + n.Name +
			" has are lost."
	case p.UUID != mine.ClusterStateUUID:
		return "has another history, " + p.UUID, "Everything that only " + n.Name + " has is lost."
	case p.Seqno > mine.LastCommitted.Or(-1):
		const text = "The write-sets %d to %d, which only %s has, are lost."
		lost = fmt.Sprintf(text, mine.LastCommitted.Or(-1)+1, p.Seqno, n.Name)
		return fmt.Sprintf("is at seqno %d, ahead", p.Seqno), lost
	}
	return fmt.Sprintf("is at seqno %d", p.Seqno), ""
}

// rereadHosts refreshes the host readings of unreachable nodes.
func rereadHosts(
	ctx context.Context, r *actions.Run, nodes []*model.Node, told []*inventory.Reading,
) []*inventory.Reading {
	before := map[string]*inventory.Reading{}
	for _, reading := range told {
		before[reading.Node] = reading
	}
	silent := slices.DeleteFunc(slices.Clone(nodes), func(n *model.Node) bool { return n.Up() || before[n.ID] == nil })
	ctx, cancel := context.WithTimeout(ctx, actions.InspectTimeout)
	defer cancel()
	out := r.Runner.Options.Hosts.InspectAll(ctx, silent, r.Runner.Options.Clock)
	for i, reading := range out {
		out[i] = reading.CarryOver(before[reading.Node])
	}
	return out
}
