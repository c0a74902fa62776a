package nodes

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
	"github.com/galeratop/galeratop/model/judge/effect"
)

var evsEvict = setting{option: "evs.evict"}

// memberUUID is a placeholder for the node's wsrep_gcomm_uuid.
const memberUUID = "{gcomm uuid}"

// evictRows evict a member and clear the eviction list.
var evictRows = []*nodeRow{
	{
		id: model.Evict, name: "Evict", title: "Evict {node} from the cluster",
		does:  effect.Expels,
		about: "removes a hung or flapping node until it is restarted", level: actions.LevelNode,
		statements: []statementSpec{{setting: evsEvict, to: memberUUID, isCommand: true, runOn: unaware}},
		checks:     []Check{untilSent(silentOrDelayed), untilSent(isListed), untilSent(uuidKnown), healthyAgent},
		risks: func(c *Case) []string {
			return []string{
				"Any clients that " + c.node.Name + " still serves get error 1047 when they touch data.",
				"Once " + c.node.Name + " is back, use \"Forget evictions\". Until then, each restart of a node can " +
					"stall all writes.",
			}
		},
		effects: func(c *Case) []string {
			return []string{
				"The cluster continues without " + c.node.Name + ", and does not let its server back in until it is " +
					"restarted. After a long absence, that needs an SST.",
			}
		},
		unknowns: []string{"It is unknown why the node is silent. An eviction ends the waiting, " +
			"but does not fix the cause."},
		verify: "The status is polled until no member lists the node, for up to 30 s.",
		undo: "Restart the server, which gives it a new ID. After a crash it keeps the old ID, " +
			"and needs \"Forget evictions\".",
		checkEffect: func(c *Case) (actions.Stage, string) {
			left := c.Others(func(n *model.Node) bool { return n.Up() && n.Status().InPrimary() && Lists(n, c.node) })
			if len(left) > 0 {
				return actions.Verifying, actions.StillMember(c.node.Name, model.Names(left))
			}
			return actions.Done, "No member lists " + c.node.Name + " any more."
		},
		verifyTimeout: 30 * time.Second, rereadAll: true,
	},
	{
		id: model.Unevict, name: "Forget evictions", title: "Have {node} and the other members forget all evictions",
		does:  effect.Adjusts,
		about: "lets evicted servers back in under their old IDs", level: actions.LevelNode,
		statements: []statementSpec{{setting: evsEvict, isCommand: true, runOn: mayListEvictions}},
		checks:     []Check{untilSent(hasEvictions)},
		effects: func(c *Case) []string {
			return []string{
				"The cluster lets " + humanize.And(evicted(c)) + " back in.",
				"The command goes to every member that answers.",
			}
		},
		unknownRisks: []string{"If the reason for an eviction remains, that node can stall writes again."},
		verify:       "The status is polled until wsrep_evs_evict_list is empty on every node, for up to 30 s.",
		undo:         "The action \"Evict\" undoes this.",
		checkEffect: func(c *Case) (actions.Stage, string) {
			switch {
			case !c.sentTo.Up() || !c.sentTo.Sample.At.After(c.sentAt):
				return actions.Verifying, c.sentTo.Name + " has not answered since the command."
			case c.sentTo.Status().EVSEvictList != "":
				return actions.Verifying, c.sentTo.Name + " still lists " + c.sentTo.Status().EVSEvictList + "."
			}
			return actions.Done, c.sentTo.Name + " has forgotten all evictions."
		},
		verifyTimeout: 30 * time.Second,
	},
}

// quorumWithout requires that the rest stays Primary after the eviction, which counts like a crash.
func quorumWithout(c *Case) actions.Check {
	const text = "the rest stays Primary without it"
	all := c.Primaries()
	if len(all) == 0 {
		return actions.Require(false, text, "no node that answers is Primary").RefusedAs("no-primary")
	}
	p := all[0]
	if p.Quorum == nil {
		return actions.Unproven(text, "the weights of the members are not known, or do not add up").RefusedAs("weights-unknown")
	}
	gone := append([]string{c.node.ID}, p.Silent...)
	rest := p.Quorum.Without(gone...).Total
	found := fmt.Sprintf("the other nodes have %d of %d votes", rest, p.Quorum.Total)
	return actions.Require(p.Quorum.AfterCrash(gone...), text, found).RefusedAs("quorum-lost")
}

// silentOrDelayed keeps a healthy node from being evicted.
func silentOrDelayed(c *Case) actions.Check {
	text := c.node.Name + " does not answer, or is delayed in the cluster"
	if !c.node.Up() {
		return actions.Require(true, text, "it does not answer")
	}
	if keepsStalling(c) {
		return actions.Require(true, text, "it keeps stalling the others")
	}
	id := c.node.Status().GcommUUID
	saying := c.Others(func(n *model.Node) bool {
		return n.Up() && id != "" && strings.Contains(strings.ToLower(n.Status().EVSDelayed), strings.ToLower(id))
	})
	if len(saying) > 0 {
		return actions.Require(true, text, actions.Names(saying)+" "+humanize.Agree(len(saying), "names", "name")+" it in wsrep_evs_delayed")
	}
	return actions.Require(false, text, c.node.Name+" answers in time. To take it out, stop it").RefusedAs("healthy")
}

// keepsStalling reports whether the diagnosis advises the eviction. One snapshot of such a member proves nothing.
func keepsStalling(c *Case) bool {
	advises := func(f model.Finding) bool { return f.Action == model.Evict && f.Nodes[0] == c.node.ID }
	return slices.ContainsFunc(c.Findings, advises)
}

func isListed(c *Case) actions.Check {
	text := c.node.Name + " is still listed as a member"
	if keepsStalling(c) {
		return actions.Require(true, text, "it keeps coming back")
	}
	holding := c.Others(func(n *model.Node) bool { return n.Up() && n.Status().InPrimary() && Lists(n, c.node) })
	if len(holding) == 0 {
		return actions.Require(false, text, c.node.Name+" is already out of the cluster").RefusedAs("not-listed")
	}
	return actions.Require(true, text, actions.Names(holding)+" "+humanize.Agree(len(holding), "lists", "list")+" it")
}

func uuidKnown(c *Case) actions.Check {
	const text = "its group ID is known"
	id := c.node.Status().GcommUUID
	if id == "" || strings.Trim(id, "0123456789abcdefABCDEF-") != "" {
		return actions.Unproven(text, "the wsrep_gcomm_uuid of "+c.node.Name+" was never seen here").RefusedAs("uuid-unknown")
	}
	return actions.Require(true, text, id)
}

// untilSent makes a check hold after the first statement, which itself changes what was checked.
func untilSent(check Check) Check {
	return func(c *Case) actions.Check {
		if found := check(c); c.sentAt.IsZero() || found.Verdict == actions.Met {
			return found
		}
		return actions.Require(true, "the other members are told too", "the eviction has begun")
	}
}

// unaware returns the members that have not evicted the node. An eviction only spreads with a change of the membership.
// So if the node has just dropped out, it comes back through a member that was not told, and stalls all writes again.
func unaware(c *Case) []*model.Node {
	return c.Others(func(n *model.Node) bool {
		evicted := strings.Split(n.Status().EVSEvictList, ",")
		return n.InGroup() && n.Status().InPrimary() && !slices.Contains(evicted, c.node.Status().GcommUUID)
	})
}

func healthyAgent(c *Case) actions.Check {
	const text = "a Synced node can evict it"
	all := judge.Of(c.Snapshot).Donors(c.node.ID)
	if len(all) == 0 {
		return actions.Require(false, text, "no other node is Synced").RefusedAs("last-synced")
	}
	return actions.Require(true, text, all[0].Name)
}

// evictors returns the nodes with a non-empty eviction list, which must be cleared on each (seen on Galera 26.4).
func evictors(c *Case) []*model.Node {
	return model.NodesWhere(c.Nodes, func(n *model.Node) bool { return n.Up() && n.Status().EVSEvictList != "" })
}

// mayListEvictions includes the members whose last sample may be older than the eviction.
func mayListEvictions(c *Case) []*model.Node {
	return model.NodesWhere(c.Nodes, func(n *model.Node) bool {
		hasList, isMember := n.Status().EVSEvictList != "", n.Status().InPrimary() && judge.IsMember(n)
		return n.Up() && (hasList || isMember)
	})
}

// evicted returns the evicted UUIDs, with node names where known.
func evicted(c *Case) []string {
	var out []string
	for _, n := range evictors(c) {
		for id := range strings.SplitSeq(n.Status().EVSEvictList, ",") {
			for _, m := range c.Nodes {
				if m.Status().GcommUUID == id {
					id = m.Name + " (" + id + ")"
				}
			}
			out = lists.AppendNew(out, id)
		}
	}
	return out
}

func hasEvictions(c *Case) actions.Check {
	const text = "there is an eviction to forget"
	all := evicted(c)
	if len(all) == 0 {
		return actions.Require(false, text, "no node that answers has an eviction in wsrep_evs_evict_list").RefusedAs("no-evictions")
	}
	return actions.Require(true, text, humanize.And(all))
}

// Lists reports whether other is a member of n's view.
func Lists(n, other *model.Node) bool {
	members, _ := n.Status().Members()
	return slices.ContainsFunc(members, other.HasAddress)
}
