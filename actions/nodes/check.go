package nodes

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/traffic"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
)

// Check is one precondition of an action on a node.
type Check func(*Case) actions.Check

// Answers requires a reachable node with a fresh sample. It comes before all other preconditions.
func Answers(c *Case) actions.Check {
	text := c.node.Name + " answers"
	switch {
	case !c.node.Up():
		return actions.Unproven(text, c.node.Name+" does not answer, but may still be running").RefusedAs(actions.CodeUnreachable)
	case c.node.Age > actions.MaxAge(c.Snapshot):
		return actions.Unproven(text, "the last sample of "+c.node.Name+" is "+humanize.Span(c.node.Age)+" old").RefusedAs(actions.CodeStale)
	}
	return actions.Require(true, text, fmt.Sprintf("sampled %s before this view", c.node.Age.Round(10*time.Millisecond)))
}

func isSynced(c *Case) actions.Check {
	return actions.Require(c.node.Synced(), c.node.Name+" is a Synced member of the Primary Component", c.state()).RefusedAs("not-synced")
}

func isPrimary(c *Case) actions.Check {
	return actions.Require(c.node.Status().InPrimary(), c.node.Name+" is in the Primary Component", c.state()).RefusedAs("not-primary")
}

func (c *Case) state() string { return c.node.Name + " is " + StateText(c.node) }

// StateText describes a node's cluster status and local state: "Primary, Synced".
func StateText(n *model.Node) string {
	s := n.Status()
	status := cmp.Or(s.ClusterStatus, "not in the cluster")
	if !s.LocalState.Known {
		return status
	}
	return status + ", " + s.State().String()
}

// Others returns the other nodes that satisfy ok.
func (c *Case) Others(ok func(*model.Node) bool) []*model.Node {
	return model.NodesWhere(c.Nodes, func(n *model.Node) bool { return n.ID != c.node.ID && !n.Defunct() && ok(n) })
}

// Primary returns the node's Primary Component, or nil.
func (c *Case) Primary() *model.Component {
	for i := range c.Components {
		if p := &c.Components[i]; p.Primary && slices.Contains(p.Nodes, c.node.ID) {
			return p
		}
	}
	return nil
}

// Primaries returns all Primary Components.
func (c *Case) Primaries() []*model.Component { return c.Snapshot.Primaries() }

// OnePrimary requires exactly one Primary Component.
func OnePrimary(c *Case) actions.Check {
	const text = "there is one Primary Component"
	all := c.Primaries()
	if len(all) == 1 {
		return actions.Require(true, text, c.JoinNames(all[0].Nodes)+" "+humanize.Agree(len(all[0].Nodes), "answers", "answer")+" from it")
	}
	if len(all) == 0 {
		return actions.Require(false, text, "no node that answers is in a Primary Component").RefusedAs("no-primary")
	}
	sides := make([]string, len(all))
	for i, p := range all {
		sides[i] = c.JoinNames(p.Nodes)
	}
	return actions.Require(false, text, "SPLIT BRAIN: there are several Primary Components, one with "+strings.Join(sides, "; one with ")+
		"; the losing side must rejoin by SST, never by IST").RefusedAs("split-brain")
}

// JoinNames lists the names of the nodes with these IDs.
func (c *Case) JoinNames(ids []string) string { return humanize.And(c.NamesOf(ids)) }

// Stable requires that no membership change is in progress.
func Stable(c *Case) actions.Check {
	state := c.node.Status().EVSState
	const text = "the membership is stable"
	if state == "" {
		return actions.Require(true, text, "the server does not report wsrep_evs_state")
	}
	return actions.Require(strings.EqualFold(state, "OPERATIONAL"), text, "wsrep_evs_state of "+c.node.Name+" is "+state).RefusedAs("unstable")
}

// NotDonor requires that the node is not serving a state transfer or a backup.
func NotDonor(c *Case) actions.Check {
	text := c.node.Name + " is not serving a joiner"
	for i := range c.Transfers {
		if t := &c.Transfers[i]; t.DonorID == c.node.ID {
			return actions.Require(false, text, c.node.Name+" is the donor of "+cmp.Or(t.Joiner, UnknownNode)+": the transfer would fail").
				RefusedAs("donor")
		}
	}
	if value, ok := c.node.Running("wsrep_desync"); c.node.Status().State() == model.StateDonor && (!ok || equal(value, "OFF")) {
		return actions.Require(false, text, "a state transfer or a backup is running: "+c.state()+", not by hand").RefusedAs("donor")
	}
	if c.node.Status().DesyncCount.V > 1 {
		return actions.Require(false, text, "a state transfer or a backup is running: "+c.node.Name+" is desynced twice").RefusedAs("donor")
	}
	return actions.Require(true, text, "it is "+StateText(c.node))
}

// UnknownNode stands in for the name of a node that is not monitored.
const UnknownNode = "a node not visible here"

// AnotherServes requires that the clients have another node once this one is gone: readers and writers, and those of each
// pool of the balancers.
func AnotherServes(c *Case) actions.Check {
	if c.shift != nil {
		return drainLeavesAMember(c)
	}
	member := anotherMemberServes(c)
	for _, pools := range traffic.PoolsKeepANode(c.Snapshot, c.node.ID) {
		if member.Verdict == actions.Met && pools.Verdict != actions.Met {
			pools.Text = member.Text
			return pools
		}
	}
	return member
}

func anotherMemberServes(c *Case) actions.Check {
	const text = "another node can take the clients"
	next := judge.Of(c.Snapshot).Without(c.node.ID)
	if len(next.To) == 0 {
		evidence := strings.TrimSuffix(c.node.Name+" is the last node known to take "+string(next.Role)+"; not "+next.Why(), "; not ")
		return traffic.LastNode(text, evidence, c.node.Name, next).RefusedAs("last-serving")
	}
	theyAre := actions.Names(next.To) + " " + humanize.Agree(len(next.To), "is", "are")
	return actions.Require(true, text, theyAre+" Synced and open to "+string(next.Role))
}

// split reports whether there are several Primary Components.
func (c *Case) split() bool { return len(c.Primaries()) > 1 }
