package service

import (
	"fmt"
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/nodes"
	"github.com/galeratop/galeratop/actions/traffic"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/progress"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/judge"
)

// onLosingSide reports whether the node's side of a split brain was given up, so that it is meant to leave. Once it has
// merged with the surviving side, its vote counts like any other.
func (c *hostCase) onLosingSide() bool {
	all := c.Primaries()
	merged := len(all) == 1 && slices.Contains(all[0].Nodes, c.node.ID) && slices.ContainsFunc(all[0].Nodes, func(id string) bool { return !c.lost(id) })
	return c.lost(c.node.ID) && !merged
}

// lost reports whether a node's writes are given up, by this order or before.
func (c *hostCase) lost(id string) bool {
	return slices.Contains(c.subject.order.Losers, id) || c.GivenUp(id)
}

// ifInPrimary applies a check only if the node is in a Primary Component that must survive.
func ifInPrimary(f nodes.Check) hostCheck {
	return func(c *hostCase) actions.Check {
		found := f(c.Case)
		switch {
		case c.onLosingSide():
			return actions.Require(true, found.Text, "does not matter: its side is given up")
		case c.Primary() == nil:
			return actions.Require(true, found.Text, "does not matter: "+c.node.Name+" is outside the Primary Component")
		case c.AwaitsDonor(c.node.ID):
			return actions.Require(true, found.Text, "does not matter: "+c.node.Name+" only waits for a donor")
		case c.lastMustRestart():
			return actions.Require(true, found.Text, "does not matter: "+c.node.Name+" is the last member")
		}
		return found
	}
}

// quorumKept requires that the rest stays Primary. A responsive server leaves gracefully; any other counts as a crash.
func quorumKept(c *hostCase) actions.Check {
	const text = "the rest stays Primary without it"
	if c.onLosingSide() {
		return actions.Require(true, text, "does not matter: its side is given up")
	}
	if c.lastMustRestart() {
		why := "cannot be a donor until it is restarted"
		if c.node.Status().NoHistory() {
			why = "its cluster has no history: it gets one when it is bootstrapped"
		}
		out := actions.Unproven(text, c.node.Name+" is the last member, and "+why).RefusedAs("last-must-restart")
		out.Waivers = []actions.Waiver{{
			Risk: "No node is Primary until the cluster is bootstrapped from " + c.node.Name + " again, " +
				"which comes next.",
			Words: "stop the last member",
		}}
		return out
	}
	if c.Primary() != nil {
		return nodes.QuorumAfterStop(c.Case)
	}
	for _, p := range c.Primaries() {
		if !slices.Contains(p.Silent, c.node.ID) {
			continue
		}
		if p.Quorum == nil {
			return actions.Unproven(text, "the weights of the members are not known, or do not add up").RefusedAs("weights-unknown")
		}
		gone := slices.DeleteFunc(slices.Clone(p.Silent), func(id string) bool { return id != c.node.ID && c.votes(p, id) })
		rest := p.Quorum.Without(gone...).Total
		found := fmt.Sprintf("%s is silent but still a member; the other nodes have %d of %d votes", c.node.Name, rest, p.Quorum.Total)
		out := actions.Require(p.Quorum.AfterCrash(gone...), text, found).RefusedAs("quorum-lost")
		words := "stop without quorum"
		if len(p.Nodes) == 1 && c.Node(p.Nodes[0]).Status().State() == model.StateDonor {
			words = "stop the joiner"
		}
		out.Waivers = []actions.Waiver{{
			Risk: "If the rest loses quorum, the cluster takes no writes until a node is made Primary again, " +
				"which comes next.",
			Words: words,
		}}
		return out
	}
	return actions.Require(true, text, c.node.Name+" is outside it: no vote is lost")
}

// maxEvictionTime is longer than any group takes to evict a silent member.
const maxEvictionTime = time.Minute

// votes reports whether a member that does not answer SQL still votes, as a server hung in shutdown does: otherwise the
// group would have evicted it by now. Only a member with an empty queue is sure to have seen the latest view.
func (c *hostCase) votes(p *model.Component, id string) bool {
	return c.silence(c.Node(id)) >= maxEvictionTime && slices.ContainsFunc(p.Nodes, func(member string) bool {
		queue := c.Node(member).Status().RecvQueue
		return queue.Known && queue.V == 0
	})
}

const processUnseen = "It is not known yet whether the process is gone."

// hasStopped verifies that the process is gone and the rest is still Primary.
func hasStopped(c *hostCase) (actions.Stage, string) {
	r := c.reading()
	server := &r.State.Server
	switch {
	case !r.At.After(c.startedAt) || !server.Known():
		return actions.Verifying, processUnseen
	case server.Value.Running:
		if why := c.failed(); why != "" {
			return actions.Wrong, humanize.Join("The server is still running, as process "+server.Value.PID+".", why)
		}
		return actions.Verifying, c.node.Name + " is still shutting down."
	}
	// The sample of such a node is of an earlier run.
	neverJoined := c.subject.initial.State.Server.Value.Starting && c.before != nil && !judge.IsMember(c.before)
	if c.onLosingSide() || c.before == nil || !c.before.Status().InPrimary() || neverJoined {
		return actions.Done, c.stopText()
	}
	if size := c.before.Status().ClusterSize; size.Known && size.V == 1 {
		return actions.Done, c.stopText() + " It was the last member."
	}
	return c.restGoesOn()
}

// restGoesOn verifies that the other members are Primary without the stopped node.
func (c *hostCase) restGoesOn() (actions.Stage, string) {
	rest := c.Others(func(n *model.Node) bool { return n.Up() && n.Status().InPrimary() && n.Sample.At.After(c.startedAt) })
	holding := slices.DeleteFunc(slices.Clone(rest), func(n *model.Node) bool { return !nodes.Lists(n, c.node) })
	if len(holding) < len(rest) { // a member that is behind has the new view still in its queue
		rest = slices.DeleteFunc(rest, func(n *model.Node) bool { return slices.Contains(holding, n) && n.Status().RecvQueue.Or(0) > 0 })
		holding = slices.DeleteFunc(holding, func(n *model.Node) bool { return !slices.Contains(rest, n) })
	}
	switch {
	case len(rest) == 0:
		return actions.Verifying, "The process of " + c.node.Name + " is gone, but no other node has been seen " +
			"Primary since."
	case len(holding) > 0:
		return actions.Verifying, actions.StillMember(c.node.Name, model.Names(holding))
	}
	return actions.Done, actions.LeavingResult(c.stopText(), model.Names(rest))
}

func (c *hostCase) stopText() string {
	if at := c.reading().Position(); at.Exact() {
		return fmt.Sprintf("%s is stopped at seqno %d.", c.node.Name, at.Seqno)
	}
	return c.node.Name + " is stopped."
}

// rejoined verifies that the server runs as a new process and is Synced.
func rejoined(c *hostCase) (actions.Stage, string) {
	was, now := c.subject.initial.State.Server.Value.PID, &c.reading().State.Server
	same := now.Value.SameRun(&c.subject.initial.State.Server.Value)
	if c.reading().At.After(c.startedAt) && now.Known() && now.Value.Running && same {
		if why := c.failed(); why != "" {
			return actions.Wrong, humanize.Join("The server was not restarted, and is still process "+was+".", why)
		}
		return actions.Verifying, "The server is still process " + was + "."
	}
	if c.node.Up() && c.before != nil && c.node.Status().GcommUUID == c.before.Status().GcommUUID {
		return actions.Verifying, c.node.Name + " has not been seen in the cluster under a new ID yet."
	}
	return joined(c)
}

// notDonating requires that the node serves no joiner. It also checks the host, because a server stays Donor if the
// transfer died while it was partitioned.
func notDonating(c *hostCase) actions.Check {
	if c.stuckDonor() {
		return actions.Require(true, c.node.Name+" is not serving a joiner", "it reports itself as donor, but no node is joining, and no state transfer script is running on its host")
	}
	return ifInPrimary(nodes.NotDonor)(c)
}

// stuckDonor reports whether the node is a Donor with no transfer running.
func (c *hostCase) stuckDonor() bool {
	server := &c.state().Server
	return server.Known() && len(server.Value.Scripts) == 0 &&
		slices.ContainsFunc(c.Findings, func(f model.Finding) bool { return f.Rule == "donor-stuck" && f.About == c.node.ID })
}

// lastMustRestart reports whether the node is the last member and needs a restart: either it is a stuck donor, so no
// node can join, or its group has no history.
func (c *hostCase) lastMustRestart() bool {
	p := c.Primary()
	return p != nil && len(p.Nodes) == 1 && len(p.Silent) == 0 && p.Arbitrators == 0 && (c.node.Status().NoHistory() || c.stuckDonor())
}

// shortestStop is the minimum downtime assumed for a restart.
const shortestStop = time.Minute

// comesBackByIST requires that a short stop does not cost an SST.
func comesBackByIST(c *hostCase) actions.Check {
	const text = "it rejoins by IST after a short stop"
	if c.Primary() == nil {
		return actions.Require(true, text, "does not matter: it is outside the Primary Component")
	}
	f := c.forecast()
	words := f.Describe(c.Snapshot)
	short := f.Rate.Known && !f.Endless && f.Span < shortestStop
	if f.Kind == galera.ProspectIST && short && f.Full {
		words += ". A stop may take longer than that, so wait for a quieter time, or give it a bigger gcache first"
	}
	return actions.Require(f.Kind == galera.ProspectIST && (!short || !f.Full), text, words).RefusedAs("sst-risk")
}

func describeLeave(c *hostCase, p *actions.Plan) {
	describeEvidence(c, p)
	if !c.node.Up() {
		p.AddRisk(c.node.Name + " does not answer. Any open transactions on it are rolled back.")
		return
	}
	if lost := galera.RejoinWarning(c.Snapshot, c.node.ID); lost != "" {
		p.AddRisk(humanize.Sentence(lost))
	}
	p.AddRisk(actions.LeavingClients(c.node.Name, nodes.Connections(c.node)))
	p.AddRisk(slices.Concat(traffic.StopRisks(c.Snapshot, c.node.ID), nodes.LinkEffects(c.Case))...)
	if dirty := progress.Dirty(c.node); dirty > 0 {
		p.AddEffect("Before it exits, the server writes about " + humanize.Bytes(dirty) + " of dirty pages.")
	}
	if q := c.Quorum(); q != nil && q.Vote(c.node.ID) != nil && !c.onLosingSide() {
		p.AddEffect(actions.LeavingQuorum(q.Without(c.node.ID)), c.joinText(c.forecast(), "rejoins"))
	}
}
