package nodes

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/history"
	"github.com/galeratop/galeratop/model/judge"
	"github.com/galeratop/galeratop/model/judge/effect"
)

// primaryRows make a Primary Component.
var primaryRows = []*nodeRow{{
	id: "make-primary", name: "Make Primary", title: "Make the component of {node} the Primary one",
	does:  effect.MakesPrimary,
	about: "restores quorum by hand (pc.bootstrap), on one node of a cluster without a Primary Component", level: actions.LevelCluster,
	statements:   []statementSpec{{setting: pcBootstrap, to: "1", isCommand: true}},
	checks:       []Check{Answers, isCutOff, Stable},
	unknownRisks: []string{effect.SplitBrain},
	risks: func(c *Case) (out []string) {
		for _, n := range c.maybeRunning() {
			out = append(out, effect.ReturnWarning(n.Name))
		}
		return out
	},
	effects: func(c *Case) []string {
		out := []string{
			"The component of " + c.company() + " becomes Primary and takes writes again.",
			"Nodes that can reach it later join it, by IST if they are behind.",
		}
		var silent int64
		for _, n := range c.maybeRunning() {
			silent += judge.Weight(n)
		}
		if silent > judge.Weight(c.node) {
			out = append(out, "If galeratop serve runs on its host, it may admit no clients until root creates "+
				judge.DisableFile+".NAME there for each lost node.")
		}
		return out
	},
	verify: "The status is polled until the node is Primary and Synced, for up to 30 s.",
	checkEffect: func(c *Case) (actions.Stage, string) {
		if !c.node.Up() || !c.node.Sample.At.After(c.sentAt) {
			return actions.Verifying, c.node.Name + " has not answered since the command."
		}
		if !c.node.Status().InPrimary() {
			return actions.Verifying, "The server said OK, but wsrep_cluster_status is still " +
				c.node.Status().ClusterStatus + "."
		}
		if !c.node.Synced() {
			return actions.Verifying, c.node.Name + " is Primary, and its state is " +
				c.node.Status().State().String() + "."
		}
		members := humanize.Count(int(c.node.Status().ClusterSize.Or(1)), "member")
		return actions.Done, c.node.Name + " is Primary and Synced, in a cluster of " + members + "."
	},
	verifyTimeout: 30 * time.Second, statementTimeout: 15 * time.Second, rereadAll: true, rereadMembers: true,
}}

// component returns the node's component, Primary or not.
func (c *Case) component() *model.Component { return c.ComponentOf(c.node.ID) }

// company says who is in the node's component, and how many of its members cannot be named.
func (c *Case) company() string {
	home := c.component()
	if home == nil || (len(home.Nodes) == 1 && home.Size.V <= 1) {
		return c.node.Name + " alone"
	}
	names := c.MemberNames(slices.Concat(home.Nodes, home.Silent)...)
	if more := int(home.Size.V) - len(names); more > 0 {
		names = append(names, humanize.Count(more, "more member"))
	}
	if home.MayInclude != nil {
		return humanize.And(names) + ", perhaps " + humanize.Or(c.MemberNames(home.MayInclude...))
	}
	return humanize.And(names)
}

// isCutOff requires a connected, non-Primary node. On a Primary node pc.bootstrap returns OK and does nothing.
func isCutOff(c *Case) actions.Check {
	s, text := c.node.Status(), c.node.Name+" is connected and non-Primary"
	switch {
	case s.InPrimary():
		return actions.Require(false, text, c.node.Name+" is Primary already").RefusedAs("already-primary")
	case s.Connected != model.On || !strings.EqualFold(s.ClusterStatus, model.NonPrimary):
		return actions.Require(false, text,
			c.state()+", and not connected to a cluster. Start it or reconnect it instead").RefusedAs("disconnected")
	case s.ConfID.Known && !s.ConfID.Undefined() && s.State() == model.StateJoining:
		return actions.Require(false, text, c.node.Name+" is joining a Primary Component").RefusedAs("joining")
	}
	return actions.Require(true, text, "it is "+StateText(c.node))
}

// NoPrimary requires that no other node is Primary or joining a Primary Component.
func NoPrimary(c *Case) actions.Check {
	const text = "no Primary Component exists"
	found := c.Others(func(n *model.Node) bool { return n.Status().InPrimary() && n.Up() })
	if len(found) > 0 {
		return actions.Require(false, text, actions.Names(found)+" "+humanize.Agree(len(found), "is", "are")+" Primary: a second one would be a split brain").RefusedAs("primary-exists")
	}
	joining := c.Others(func(n *model.Node) bool {
		s := n.Status()
		return n.Up() && s.ConfID.Known && !s.ConfID.Undefined() && s.State() == model.StateJoining
	})
	if len(joining) > 0 {
		why := actions.Names(joining) + " " + humanize.Agree(len(joining), "is", "are") +
			" joining an unseen Primary Component"
		return actions.Require(false, text, why).RefusedAs("primary-hidden")
	}
	if !c.node.Up() && len(c.Others((*model.Node).Up)) == 0 {
		return actions.Require(true, text, "no node answers; the next checks show whether one is Primary but unreachable")
	}
	return actions.Require(true, text, "every node that answers is non-Primary")
}

// sharedHistory requires one history on all nodes.
func sharedHistory(c *Case) actions.Check {
	const text = "all nodes share one history"
	mine := c.node.Status().ClusterStateUUID
	if !history.IsSet(mine) {
		return actions.Unproven(text, c.node.Name+" has no history (its state UUID is "+mine+")").RefusedAs("no-history")
	}
	// A node that was given up rejoins by SST, whatever its history.
	other := c.Others(func(n *model.Node) bool {
		return n.Up() && !c.GivenUp(n.ID) && splitbrain.PositionOf(n).UUID != mine
	})
	if len(other) > 0 {
		found := fmt.Sprintf("%s has the history %s, %s has %s", c.node.Name, mine, other[0].Name,
			splitbrain.PositionOf(other[0]).UUID)
		return actions.Require(false, text, found).RefusedAs("other-history")
	}
	return actions.Require(true, text, mine)
}

// appliedAll requires empty receive queues: until then a node's seqno is not its final position.
func appliedAll(c *Case) actions.Check {
	const text = "no write-sets are queued, so seqnos can be compared"
	for _, n := range c.Nodes {
		queue := n.Status().RecvQueue
		switch {
		case !n.Up():
		case !queue.Known:
			return actions.Unproven(text, n.Name+" does not report its queue").RefusedAs("queue-unknown")
		case queue.V > 0:
			found := fmt.Sprintf("%s still applies %d write-sets. Wait for it", n.Name, queue.V)
			return actions.Require(false, text, found).RefusedAs("queue-not-empty")
		}
	}
	return actions.Require(true, text, "all queues are empty")
}

// mostAdvanced requires that no reachable node has a higher seqno.
func mostAdvanced(c *Case) actions.Check {
	text := "no node is more advanced than " + c.node.Name
	mine := c.node.Status().LastCommitted
	if !mine.Known || mine.V < 0 {
		return actions.Unproven(text, "the seqno of "+c.node.Name+" is not known").RefusedAs("seqno-unknown")
	}
	var best *model.Node
	ruling := judge.Of(c.Snapshot)
	// The seqno of another side counts other writes.
	for _, n := range c.Others(func(n *model.Node) bool { return n.Up() && !ruling.HasDiverged(n.ID) }) {
		theirs := n.Status().LastCommitted
		if !theirs.Known {
			return actions.Unproven(text, "wsrep_last_committed of "+n.Name+" is not known").RefusedAs("seqno-unknown")
		}
		if theirs.V > mine.V && (best == nil || theirs.V > best.Status().LastCommitted.V) {
			best = n
		}
	}
	if best != nil {
		return actions.Require(false, text, fmt.Sprintf("%s is at seqno %d, %s at %d: make %s Primary instead",
			c.node.Name, mine.V, best.Name, best.Status().LastCommitted.V, best.Name)).RefusedAs("behind")
	}
	return actions.Require(true, text, fmt.Sprintf("it is at seqno %d", mine.V))
}
