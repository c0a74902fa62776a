package nodes

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/traffic"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/judge/effect"
)

const shutdown = "SHUTDOWN"

// stopRows shut a server down.
var stopRows = []*nodeRow{
	{
		id: "stop", name: "Stop", title: "Stop the server of {node}",
		does:  effect.Stops,
		about: "shuts the server down, leaving the cluster cleanly", level: actions.LevelNode,
		statements: []statementSpec{{sql: shutdown, isCommand: true}},
		checks:     []Check{Answers},
		risks: func(c *Case) (out []string) {
			if lost := galera.RejoinWarning(c.Snapshot, c.node.ID); lost != "" {
				out = append(out, humanize.Sentence(lost))
			}
			out = append(out, actions.LeavingClients(c.node.Name, Connections(c.node)))
			return slices.Concat(out, traffic.StopRisks(c.Snapshot, c.node.ID), LinkEffects(c))
		},
		effects: func(c *Case) (out []string) {
			if q := c.Quorum(); q != nil && q.Vote(c.node.ID) != nil && !c.split() {
				out = append(out, actions.LeavingQuorum(q.Without(c.node.ID)))
			}
			return append(out, istWindow(c))
		},
		unknowns: []string{
			actions.ShutdownTime,
			"The process ends some time after its port closes, and only its host shows when.",
			"Something on the host may restart the server automatically.",
		},
		verify: "The status is polled until the node's port is closed and the others are Primary without it, " +
			"for up to 2 min.",
		undo:        "Start the service on the node's host.",
		checkEffect: verifyStopped, verifyTimeout: 2 * time.Minute, rereadAll: true,
	},
}

// QuorumAfterStop requires that the rest stays Primary when the node leaves, even if all unreachable members have
// crashed.
func QuorumAfterStop(c *Case) actions.Check {
	const text = "the rest stays Primary without it"
	p := c.Primary()
	if c.split() && p != nil {
		return actions.Require(true, text, "its side ("+c.JoinNames(p.Nodes)+") is given up; another one is Primary")
	}
	if p == nil {
		return actions.Require(true, text, c.node.Name+" is outside it: no vote is lost")
	}
	q := p.Quorum
	if q == nil || q.Vote(c.node.ID) == nil {
		return actions.Unproven(text, "the weights of the members are not known, or do not add up").RefusedAs("weights-unknown")
	}
	if refused := relaysNothing(c, q, text); refused != nil {
		return *refused
	}
	w := q.Vote(c.node.ID).Weight
	evidence := fmt.Sprintf("weight %d of %d remains", q.Total-w, q.Total)
	if 2*w >= q.Total && q.AfterLeave(c.node.ID, p.Silent...) {
		evidence += ", which is enough after a clean stop"
	}
	if len(q.Votes) == 1 {
		return actions.Require(false, text, c.node.Name+" is the last member: no Primary Component would be left").RefusedAs("last-member")
	}
	if len(p.Silent) > 0 {
		evidence += ", and " + c.JoinNames(p.Silent) + " " + humanize.Agree(len(p.Silent), "does", "do") + " not answer and may be lost"
	}
	evidence += linkRemark(c)
	return actions.Require(q.AfterLeave(c.node.ID, p.Silent...), text, evidence).RefusedAs("quorum-lost")
}

// relaysNothing returns a refusal if other members may hear each other only through the node, or else nil.
func relaysNothing(c *Case, q *model.Quorum, text string) *actions.Check {
	if pairs := q.RelaysFor(c.node.ID); pairs != nil {
		names := humanize.And(c.MemberNames(pairs[0][:]...))
		found := "the link between " + names + " is down: without " + c.node.Name + " they would not hear each other"
		return new(actions.Require(false, text, found).RefusedAs("relays"))
	}
	if c.LinksPending {
		return new(actions.Unproven(text, "the links between the nodes are being read").RefusedAs("links-pending"))
	}
	return nil
}

// linkRemark says how far the links between the other members are known.
func linkRemark(c *Case) string {
	unknown := func(l model.PeerLink) bool { return l.State == model.PeerUnknown && !l.Joins(c.node.ID) }
	switch {
	case c.node.Status().ClusterSize.V < 3:
		return ""
	case c.PeerLinks == nil:
		return "; the links between the nodes were not checked"
	case slices.ContainsFunc(c.PeerLinks, unknown):
		return "; not all links between the other members could be checked"
	}
	return "; the other members reach each other"
}

// OthersSynced requires that no other member is joining, donating or unreachable.
func OthersSynced(c *Case) actions.Check {
	const text = "all other members are Synced"
	p := c.Primary()
	switch {
	case c.split():
		return actions.Require(true, text, "its side is given up")
	case p == nil:
		return actions.Require(true, text, c.node.Name+" is outside the Primary Component")
	}
	if len(p.Silent) > 0 {
		return actions.Unproven(text, c.JoinNames(p.Silent)+" "+humanize.Agree(len(p.Silent), "does", "do")+" not answer").RefusedAs("member-unreachable")
	}
	var bad []string
	for _, n := range c.Others(func(n *model.Node) bool { return slices.Contains(p.Nodes, n.ID) }) {
		if manual, ok := wsrepDesync.value(n); !n.Synced() && (!ok || !equal(manual, "ON")) {
			bad = append(bad, n.Name+" is "+StateText(n))
		}
	}
	if bad != nil {
		return actions.Require(false, text, strings.Join(bad, "; ")).RefusedAs("others-not-synced")
	}
	return actions.Require(true, text, c.JoinNames(p.Nodes)+" were checked")
}

// oneSide requires one Primary Component, or that the node is known to be on the
// losing side of several.
func oneSide(c *Case) actions.Check {
	out := OnePrimary(c)
	if c.split() {
		out.Waivers = []actions.Waiver{traffic.LosingSide(c.node.Name)}
	}
	return out
}

// istWindow describes how long the node can be away and still get IST.
func istWindow(c *Case) string {
	for _, w := range galera.Windows(c.Snapshot, galera.GroupRate(c.Snapshot)) {
		if w.Node == c.node.ID {
			return "With " + c.JoinNames([]string{w.Donor}) + " as the donor, " + windowText(w) + "."
		}
	}
	return c.node.Name + " may need an SST to rejoin, since no donor for an IST was seen."
}

func windowText(w galera.Window) string {
	if w.Endless {
		return "IST works for as long as nothing is written"
	}
	return w.Describe()
}

// verifyStopped checks that the node is gone and the others are Primary without it.
func verifyStopped(c *Case) (actions.Stage, string) {
	if c.node.Up() && c.node.Sample.At.After(c.sentAt) {
		return actions.Verifying, c.node.Name + " is shutting down, and still answers."
	}
	rest := c.Others(func(n *model.Node) bool { return n.Up() && n.Status().InPrimary() && n.Sample.At.After(c.sentAt) })
	holding := slices.DeleteFunc(slices.Clone(rest), func(n *model.Node) bool { return !Lists(n, c.node) })
	switch {
	case c.node.Link != model.LinkDown:
		return actions.Verifying, c.node.Name + " no longer answers, but its port has not been seen closed yet."
	case len(rest) == 0:
		return actions.Verifying, c.node.Name + " is gone, but no other node has been seen Primary since."
	case len(holding) > 0:
		return actions.Verifying, actions.StillMember(c.node.Name, model.Names(holding))
	}
	return actions.Done, actions.LeavingResult(c.node.Name+" is stopped.", model.Names(rest))
}
