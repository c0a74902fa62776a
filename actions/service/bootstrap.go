package service

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/nodes"
	"github.com/galeratop/galeratop/collector/host/operations"
	"github.com/galeratop/galeratop/internal/hostport"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge/effect"
)

var bootstrapTask = task{
	lines: func(c *hostCase) ([]string, error) { return c.startCommands(operations.Bootstrap) },
	run:   lifting(operations.Bootstrap), verify: bootstrapped, timeout: bootstrapTimeout, cancellable: true, starts: true,
	checks: []hostCheck{serverStopped, noTransferRuns, mayLift},
}

var bootstrapRows = []*hostRow{
	{
		id: Bootstrap, name: "Bootstrap", title: "Bootstrap the cluster from {node}",
		about: "starts the server as the first of a new Primary Component, keeping its history", level: actions.LevelCluster, allHosts: true,
		does: effect.MakesPrimary, checks: bootstrapTask.checks, tasks: []task{bootstrapTask},
		describe: describeBootstrap, verify: bootstrapVerify, undo: undoStart,
	},
	{
		id: MarkAndBootstrap, name: "Mark safe, and bootstrap", title: "Mark {node} safe to bootstrap, and bootstrap the cluster from it",
		about: "for the most advanced node if grastate.dat does not mark it safe, as after a crash", level: actions.LevelCluster, allHosts: true,
		does: effect.MakesPrimary, prepares: []change{marked}, checks: stoppedChecks,
		lastChecks: []hostCheck{notMarkedYet, mayLift},
		tasks:      []task{markFirstTask, bootstrapTask},
		describe:   describeBootstrap,
		verify:     "grastate.dat is read again. " + bootstrapVerify, undo: undoStart,
	},
	anewRow,
}

const bootstrapVerify = "The status is polled until the node is Primary and Synced, with its old history and position."

func describeBootstrap(c *hostCase, p *actions.Plan) {
	at := "an unknown position"
	if own := c.ownPosition(); own.Exact() {
		at = fmt.Sprintf("seqno %d", own.Seqno)
	}
	if c.startsHistory() {
		p.AddEffect(c.node.Name+" becomes Primary alone with its data of "+at+", and takes writes.",
			"A new history begins at seqno 0, so other nodes can join only by SST.")
	} else {
		p.AddEffect(c.node.Name+" becomes Primary alone at "+at+", and takes writes.",
			"The other nodes join when they are started, one by one.")
	}
	dead := c.dead()
	if len(dead) > 0 {
		p.AddLoss("Writes that only " + humanize.Or(model.Names(dead)) + " has are lost.")
	}
	for _, n := range dead {
		p.AddRisk(c.afterReturn(n.Name))
	}
}

const bootstrapTimeout = 5 * time.Minute

// dead returns the other nodes that the user declared dead.
func (c *hostCase) dead() []*model.Node {
	return c.Others(func(n *model.Node) bool { return slices.Contains(c.declared, nodes.DeadWords(c.DeadName(n))) })
}

// living returns the other nodes not declared dead.
func (c *hostCase) living() []*model.Node {
	gone := c.dead()
	return c.Others(func(n *model.Node) bool { return !slices.Contains(gone, n) })
}

// compared returns the other nodes whose positions count.
func (c *hostCase) compared() []*model.Node {
	left := slices.Concat(c.subject.order.Ignored, c.subject.order.Losers)
	return slices.DeleteFunc(c.living(), func(n *model.Node) bool { return slices.Contains(left, n.ID) })
}

// allStopped requires proof for every known node that its server is stopped.
func allStopped(c *hostCase) actions.Check {
	const text = "the servers of all other nodes are proven stopped"
	out := actions.Require(true, text, actions.Names(c.living())+": no process is using their data")
	var open []string
	for _, n := range c.Others(func(*model.Node) bool { return true }) {
		why, seen := c.stillRuns(n)
		switch {
		case why == "":
		case seen:
			return actions.Require(false, text, why).RefusedAs("member-running")
		default:
			open = append(open, why)
			out.Waivers = append(out.Waivers, nodes.DeadWaiver(c.DeadName(n), c.DeadRisk(n)))
		}
	}
	if open != nil {
		out.Verdict, out.Evidence = actions.Unknown, strings.Join(open, "; ")+"; unreachable does not mean down"
		out.Code = "member-unreachable"
	} else if len(c.living()) == 0 {
		out.Evidence = "there is no other node that was not declared dead"
	}
	return out
}

// stillRuns returns why a node's server may be running, or "" if it is proven stopped. seen means it definitely is.
func (c *hostCase) stillRuns(n *model.Node) (why string, seen bool) {
	r := c.subject.Reading(n.ID)
	switch {
	case n.Up():
		return n.Name + " answers, it is " + nodes.StateText(n), true
	case r == nil || r.State == nil:
		return "the host of " + n.Name + " was not read", false
	case r.Err != nil:
		return n.Name + ": " + r.Err.Error(), false
	case !r.State.Server.Known():
		return n.Name + ": " + r.State.Server.Unknown, false
	case r.State.Server.Value.Running:
		return "the server of " + n.Name + " is running, as process " + r.State.Server.Value.PID, true
	}
	return "", false
}

// noArbitrator requires that no garbd of this cluster runs on the hosts: one that was
// left alone stays Primary.
func noArbitrator(c *hostCase) actions.Check {
	const text = "no arbitrator of the cluster is running on its hosts"
	group := c.clusterName()
	for _, n := range append(c.living(), c.node) {
		r := c.subject.Reading(n.ID)
		if r == nil || r.State == nil {
			continue // reported by allStopped
		}
		if unread := r.Err != nil || !r.State.Server.Known(); unread {
			continue // likewise; a refusal here would keep it from being declared dead
		}
		garbds := &r.State.Arbitrators
		if !garbds.Known() {
			return actions.Unproven(text, n.Name+": "+garbds.Unknown).RefusedAs("arbitrator-unknown")
		}
		for _, a := range garbds.Value {
			if a.Group == group || a.Group == "" || group == "" {
				return actions.Require(false, text, "garbd is running on the host of "+n.Name+" as process "+a.PID+" and may be Primary alone: stop it").RefusedAs("arbitrator-running")
			}
		}
	}
	return actions.Require(true, text, "no garbd in the process tables of the hosts that were read")
}

// clusterName returns wsrep_cluster_name, or "" if unknown.
func (c *hostCase) clusterName() string {
	for _, n := range append([]*model.Node{c.node}, c.living()...) {
		if r := c.subject.Reading(n.ID); r != nil && r.State != nil {
			if name := r.State.Options.Value.Values["wsrep_cluster_name"]; name != "" {
				return name
			}
		}
		if n.Sample != nil && n.Sample.Server.ClusterName != "" {
			return n.Sample.Server.ClusterName
		}
	}
	return ""
}

// everybodyStopped is the waiver phrase for members unknown to this console.
const everybodyStopped = "all members are stopped"

// allMembersKnown requires that saved views, option files and member tables name no unknown member.
func allMembersKnown(c *hostCase) actions.Check {
	const text = "every member of the last Primary Component is known here"
	missing := func(evidence string) actions.Check {
		out := actions.Unproven(text, evidence+": another member or an arbitrator may still be Primary").RefusedAs("member-unknown")
		out.Waivers = []actions.Waiver{{Risk: effect.SplitBrain, Words: everybodyStopped}}
		return out
	}
	for _, n := range c.Nodes {
		r := c.subject.Reading(n.ID)
		if r == nil || r.State == nil {
			continue
		}
		if v := r.State.Gvwstate.Value; v != nil && len(v.Members) > len(c.Nodes) {
			return missing(fmt.Sprintf("gvwstate.dat of %s lists %d members, but only %s here", n.Name, len(v.Members), humanize.Number(len(c.Nodes), "node is", "nodes are")))
		}
		listed := hostport.ParseGroup(r.State.Options.Value.Values["wsrep_cluster_address"]).Entries
		all := slices.DeleteFunc(listed, func(entry string) bool {
			return entry == "" || slices.Contains(c.RetiredHosts, hostport.Host(entry))
		})
		if list := strings.Join(all, ","); len(all) > len(c.Nodes) {
			return missing(fmt.Sprintf("wsrep_cluster_address in the option files of %s names %s, but only %s here: %s", n.Name,
				humanize.Number(len(all), "address", "addresses"), humanize.Number(len(c.Nodes), "node is", "nodes are"), model.Printable(list, 200)))
		}
		if n.Sample == nil || n.Sample.Slow.Members == nil {
			continue
		}
		table := n.Sample.Slow.Members.Rows
		for _, m := range table {
			if !slices.ContainsFunc(c.Nodes, func(n *model.Node) bool { return n.IsRow(m, table) }) {
				who := strings.TrimSuffix(cmp.Or(m.Name, "a member without a name")+" at "+m.Address, " at ")
				return missing(who + " was a member according to " + n.Name + " and is not on the screen")
			}
		}
	}
	return actions.Require(true, text, "by gvwstate.dat, option files and tables of members, as far as they were read")
}

// dataComplete requires that the node's data is not from an unfinished SST.
func dataComplete(c *hostCase) actions.Check {
	found := noLeftovers(c)
	found.Text = "its data is complete"
	return found
}

// positionsShared requires that all positions are known and of one history.
func positionsShared(c *hostCase) actions.Check {
	const text = "all positions are known and belong to one history"
	at := c.ownPosition()
	if alone := len(c.compared()) == 0 && len(c.subject.order.Losers) > 0; alone && c.reading().Recovered != nil {
		return actions.Require(true, text, "does not matter: all other data is given up")
	}
	if !at.Exact() {
		return actions.Unproven(text, "the position of "+c.node.Name+" is "+at.String()+": recover it first").RefusedAs("position-unknown")
	}
	var words []string
	for _, n := range c.compared() {
		r := c.subject.Reading(n.ID)
		if r == nil || r.State == nil || r.Err != nil {
			continue // reported by allStopped
		}
		p := r.Position()
		blank := r.State.Grastate.Known() && r.State.Grastate.Value == nil || r.Recovered != nil && p.Blank()
		switch {
		case blank:
			words = append(words, n.Name+" has none")
		case !p.Exact():
			return actions.Unproven(text, "the position of "+n.Name+" is "+p.String()+": recover it first").RefusedAs("position-unknown")
		case p.UUID != at.UUID:
			return actions.Require(false, text,
				fmt.Sprintf("%s is at %s, %s at %s: the histories differ; a manual choice is needed", c.node.Name, at, n.Name,
					p)).RefusedAs("other-history")
		default:
			words = append(words, fmt.Sprintf("%s is at %d", n.Name, p.Seqno))
		}
	}
	return actions.Require(true, text, strings.Join(append([]string{fmt.Sprintf("%s is at %d", c.node.Name, at.Seqno)}, words...), ", "))
}

// isMostAdvanced requires the highest seqno. On a tie, a node that is safe to bootstrap wins.
func isMostAdvanced(c *hostCase) actions.Check {
	text := "no node is more advanced than " + c.node.Name
	at := c.ownPosition()
	for _, n := range c.compared() {
		r := c.subject.Reading(n.ID)
		if r == nil || r.State == nil {
			continue
		}
		p := r.Position()
		switch safe := r.SafeToBootstrap(); {
		case p.Seqno > at.Seqno:
			return actions.Require(false, text, fmt.Sprintf("%s is at seqno %d, %s at %d: start with %s instead", c.node.Name, at.Seqno, n.Name, p.Seqno, n.Name)).RefusedAs("behind")
		case p.Seqno == at.Seqno && safe && p.Exact() && !c.safe():
			return actions.Require(false, text, fmt.Sprintf("%s is at the same position and already safe to bootstrap: start with %s instead", n.Name, n.Name)).RefusedAs("other-is-safe")
		}
	}
	return actions.Require(true, text, fmt.Sprintf("it is at seqno %d", at.Seqno))
}

func (c *hostCase) safe() bool { return c.reading().SafeToBootstrap() }

// bootstrapped verifies that the node is Primary with its previous history.
func bootstrapped(c *hostCase) (actions.Stage, string) {
	was, now := c.subject.initial.Position(), c.node.Status()
	if !c.node.Up() || !c.node.Sample.At.After(c.startedAt) || !now.InPrimary() {
		return joined(c)
	}
	name := c.node.Name
	unsynced := name + " is Primary, and its state is " + now.State().String() + "."
	switch {
	case now.ClusterStateUUID == was.UUID && c.subject.row.id == bootstrapAnew:
		return actions.Wrong, name + " is Primary, but has kept its history. Keep the nodes that were declared lost " +
			"from starting."
	case now.ClusterStateUUID != was.UUID && c.startsHistory():
		if !c.node.Synced() {
			return actions.Verifying, unsynced
		}
		return actions.Done, name + " is Primary and Synced with a new history, so all other nodes get an SST."
	case now.ClusterStateUUID != was.UUID:
		const text = "%s started a new history, %s instead of %s. Stop it, or the other nodes need an SST."
		return actions.Wrong, fmt.Sprintf(text, name, now.ClusterStateUUID, was.UUID)
	case now.LastCommitted.Known && now.LastCommitted.V < was.Seqno:
		const text = "%s is Primary at seqno %d, behind the %d that was read from its disk. Stop it."
		return actions.Wrong, fmt.Sprintf(text, name, now.LastCommitted.V, was.Seqno)
	case !c.node.Synced():
		return actions.Verifying, unsynced
	}
	const text = "%s is Primary and Synced at seqno %d, with its history."
	return actions.Done, fmt.Sprintf(text, name, now.LastCommitted.Or(was.Seqno))
}
