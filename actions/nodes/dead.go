package nodes

import (
	"fmt"
	"slices"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
	"github.com/galeratop/galeratop/model/judge/effect"
)

// Unreachable members. From here a dead member looks the same as one that is Primary behind a network partition, so the
// operator has to declare it dead.

// DeadWords returns what must be typed to declare a member dead.
func DeadWords(name string) string { return name + " is dead" }

// DeadWaiver returns the waiver that declares a member dead.
func DeadWaiver(name, risk string) actions.Waiver {
	return actions.Waiver{Risk: risk, Words: DeadWords(name), Dead: true}
}

// secondPrimaryRisk describes the risk of declaring a member dead.
func secondPrimaryRisk(name string) string {
	return name + " may be Primary somewhere. This then causes a split brain, and the writes of one side are lost."
}

// DeadName returns the name under which a node is declared dead. It includes the address if the name is ambiguous.
func (c *Case) DeadName(n *model.Node) string {
	if slices.ContainsFunc(c.Nodes, func(m *model.Node) bool { return m != n && m.Name == n.Name }) {
		return n.Name + " at " + n.Address
	}
	return n.Name
}

// silent reports whether a node is unreachable or its sample is stale.
func (c *Case) silent(n *model.Node) bool { return !n.Up() || n.Age > actions.MaxAge(c.Snapshot) }

// DeadStaySilent requires that no node declared dead answers.
func DeadStaySilent(c *Case) actions.Check {
	const text = "no node declared dead answers"
	for _, n := range c.Others((*model.Node).Up) {
		if slices.Contains(c.declared, DeadWords(c.DeadName(n))) {
			return actions.Require(false, text, n.Name+" was declared dead, but answers as "+StateText(n)).RefusedAs("dead-answers")
		}
	}
	if len(c.declared) == 0 {
		return actions.Require(true, text, "no node was declared dead")
	}
	return actions.Require(true, text, "declared: "+humanize.And(c.declared))
}

// allAnswer requires that every known member is accounted for: unreachable is not dead.
func allAnswer(c *Case) actions.Check {
	const text = "every known member answers or is proven stopped"
	silent := c.maybeRunning()
	if here := c.Others(c.waitsHere); len(silent) == 0 && len(here) > 0 {
		return actions.Require(true, text, "the error log shows "+actions.Names(here)+" waiting in this component")
	}
	if stopped := c.Others(c.silent); len(silent) == 0 && len(stopped) > 0 {
		return actions.Require(true, text, "no process is using the data of "+actions.Names(stopped))
	}
	if len(silent) == 0 {
		return actions.Require(true, text, fmt.Sprintf("all %d answer", len(c.Nodes)))
	}
	for _, n := range silent {
		if r := c.hostReading(n); r != nil {
			return actions.Require(false, text, "the server of "+n.Name+" is running, as process "+r.State.Server.Value.PID+", and may be Primary").RefusedAs("member-running")
		}
	}
	found := actions.Names(silent) + " " + humanize.Agree(len(silent), "does", "do") + " not answer, and may still be Primary"
	if !slices.ContainsFunc(silent, func(n *model.Node) bool { return !judge.Stopped(c.Snapshot, n) }) {
		found = actions.Names(silent) + " had no server a moment ago, but this step cannot make sure of that; " +
			"galeratop recover can"
	}
	out := actions.Unproven(text, found).RefusedAs("member-unreachable")
	for _, n := range silent {
		out.Waivers = append(out.Waivers, DeadWaiver(c.DeadName(n), c.DeadRisk(n)))
	}
	return out
}

// DeadRisk describes the risk of wrongly declaring a node dead, with its last known state.
func (c *Case) DeadRisk(n *model.Node) string {
	name := c.DeadName(n)
	text := secondPrimaryRisk(name)
	mine, theirs := c.node.Status().LastCommitted, n.Status().LastCommitted
	if mine.Known && theirs.Known && theirs.V > mine.V {
		text += fmt.Sprintf(" Writes that only %s has are lost, and it was last seen ahead, "+
			"at seqno %d against %d.", name, theirs.V, mine.V)
	}
	if f := n.Failure; f != nil {
		text += fmt.Sprintf(" %s has not answered for %s (%s).", name, humanize.Span(max(c.At.Sub(f.Since), 0)), f.Kind)
	}
	return text
}

// allKnown requires that every member of the last Primary Component is monitored, arbitrators included: any other may
// still be Primary. Servers keep that membership in a table.
func allKnown(c *Case) actions.Check {
	const text = "every member of the last Primary Component is known here"
	if c.Looking {
		return actions.Unproven(text, "members named by the servers are still being looked up").RefusedAs("discovering")
	}
	lost := c.unmonitored()
	table := c.memberTable()
	if table != nil && table.err != "" {
		out := actions.Unproven(text, "mysql.wsrep_cluster_members cannot be read: "+table.err).RefusedAs("members-unreadable")
		out.Waivers = []actions.Waiver{{
			Risk: effect.SplitBrain, Words: "all members are on the screen",
		}}
		if len(lost) > 0 {
			out.Evidence += ". The screen lacks " + humanize.And(lost)
		}
		return withLost(out, lost)
	}
	evidence, arbitrators := "this server keeps no table of members; every listed address is monitored", 0
	if table != nil {
		evidence = fmt.Sprintf("%d members are listed, all are seen here", len(table.rows))
		for _, m := range table.rows {
			switch {
			case m.Address == "":
				arbitrators++
			case slices.Contains(lost, m.Address):
			case !slices.ContainsFunc(c.Nodes, func(n *model.Node) bool { return n.IsRow(m, table.rows) }):
				lost = append(lost, m.Name+" at "+m.Address)
			}
		}
	}
	switch arbitrators -= c.arbitratorsHere(); {
	case arbitrators == 1:
		lost = append(lost, "the arbitrator")
	case arbitrators > 1:
		lost = append(lost, fmt.Sprintf("each of the %d arbitrators", arbitrators))
	}
	if len(lost) == 0 {
		return actions.Require(true, text, evidence)
	}
	return withLost(actions.Unproven(text, humanize.And(lost)+" cannot be reached, and may still be Primary").RefusedAs("member-unknown"), lost)
}

// arbitratorsHere counts the arbitrators in the node's own component, which therefore cannot be Primary elsewhere.
func (c *Case) arbitratorsHere() int {
	home := c.component()
	if home == nil {
		return 0
	}
	// A server that has not joined yet announces no address either.
	unnamed := c.Others(func(n *model.Node) bool { return c.waitsHere(n) && !slices.Contains(home.Silent, n.ID) })
	return max(int(home.Size.Or(0))-len(home.Members)-len(unnamed), 0)
}

// withLost adds a waiver for each unmonitored member.
func withLost(out actions.Check, lost []string) actions.Check {
	for _, name := range lost {
		out.Waivers = append(out.Waivers, DeadWaiver(name, secondPrimaryRisk(name)))
	}
	return out
}

// memberTable returns the last membership, freshly read or from the snapshot; nil if the server has no such table.
func (c *Case) memberTable() *lastMembers {
	if c.final || !db.HasMemberTable(&c.node.Sample.Server) {
		return c.members
	}
	switch m := c.node.Sample.Slow.Members; {
	case m == nil:
		return &lastMembers{err: "it has not been read yet"}
	case m.Error != "":
		return &lastMembers{err: m.Error}
	default:
		return &lastMembers{rows: m.Rows}
	}
}

// unmonitored returns the member addresses that belong to no known node.
func (c *Case) unmonitored() []string {
	var out []string
	for i := range c.Components {
		for _, m := range c.Components[i].Members {
			if !slices.ContainsFunc(c.Nodes, func(n *model.Node) bool { return n.HasAddress(m) }) && !slices.Contains(out, m) {
				out = append(out, m)
			}
		}
	}
	return out
}
