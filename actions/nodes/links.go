package nodes

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/replication"
	"github.com/galeratop/galeratop/model/gtid"
	"github.com/galeratop/galeratop/model/judge/effect"
)

// endRows remove a server's replication links for good, after a failover or a migration.
var endRows = []*nodeRow{{
	id: "end-replication", name: "End replication", title: "End replication on {node} for good",
	does:  effect.Adjusts,
	about: "forgets its source: for a replica that has taken over", level: actions.LevelNode, needsLinks: true, allowsPlain: true,
	statements: []statementSpec{{isCommand: true, script: forgetLinks}},
	checks:     []Check{Answers, knowsLinks, hasSource, allApplied},
	risks: func(c *Case) []string {
		return []string{c.noMoreWrites(humanize.And(c.SourceNames(c.node)), ", not even after a restart")}
	},
	effects: func(c *Case) []string {
		return []string{"The source, the account and the position (" + linkPositions(c) + ") are forgotten."}
	},
	unknowns: []string{"It is unknown whether the source still takes writes."},
	verify:   "The links are checked until none is left.",
	undo:     "This cannot be undone. Set the link up again by hand.",
	checkEffect: func(c *Case) (actions.Stage, string) {
		switch r := c.node.Sample.Slow.Replication; {
		case !c.node.Up() || r == nil || r.Error != "" || !r.At.After(c.sentAt):
			return actions.Verifying, linksUnread
		case len(r.Sources) > 0:
			return actions.Verifying, c.node.Name + " still has a link."
		}
		return actions.Done, c.node.Name + " has no source."
	},
	verifyTimeout: 30 * time.Second,
}}

func forgetLinks(c *Case) []string {
	links := c.node.Links()
	out := make([]string, 0, 2*len(links))
	for i := range links {
		out = append(out, c.linkStatement(&links[i], "STOP", ""), c.linkStatement(&links[i], "RESET", "ALL"))
	}
	return out
}

func hasSource(c *Case) actions.Check {
	found := c.node.Name + " replicates from " + cmp.Or(humanize.And(c.SourceNames(c.node)), "no other server")
	return actions.Require(len(c.node.Links()) > 0, "it replicates from another server", found).RefusedAs("no-links")
}

// unapplied describes what a link has received but not applied; "" if nothing.
func unapplied(l *model.Source) string {
	got, _ := gtid.ParseSet(l.GotGTID)
	done, _ := gtid.ParseSet(l.DoneGTID)
	n, _ := gtid.Count(l.DoneGTID, l.GotGTID)
	switch {
	case !l.GTID && l.Executed.Before(l.Received):
		return "transactions up to " + l.Received.String()
	case l.GTID && n > 0:
		return humanize.Count(int(n), "transaction")
	case l.GTID && len(got.Without(done)) > 0:
		return "transactions " + gtid.Short(got.Without(done).String())
	}
	return ""
}

func allApplied(c *Case) actions.Check {
	const text = "it has applied everything it received"
	links := c.node.Links()
	for i := range links {
		if rest := unapplied(&links[i]); rest != "" {
			return actions.Require(false, text, "not applied yet: "+rest+" from "+c.SourceName(&links[i])).RefusedAs("unapplied")
		}
	}
	return actions.Require(true, text, linkPositions(c))
}

// resendable requires that nothing is lost with the relay logs. A GTID replica discards them when it starts after both
// threads were stopped, and fetches the events again.
func resendable(c *Case) actions.Check {
	const text = "what it has received but not applied can be sent again"
	links := c.node.Links()
	for i := range links {
		if why := c.relayLogLoss(&links[i]); why != "" {
			return actions.Require(false, text, why).RefusedAs("relay-log-loss")
		}
	}
	return actions.Require(true, text, "nothing is waiting, or the source answers")
}

// relayLogLoss describes what a link would lose with its relay logs; "" if nothing.
func (c *Case) relayLogLoss(l *model.Source) string {
	rest, from := unapplied(l), c.SourceOf(l)
	if rest == "" || !l.GTID || c.node.Sample.Server.Flavour != model.FlavourMariaDB {
		return ""
	}
	if dead := from != nil && !from.Up(); !dead && (l.Receives == model.On || l.Idle()) {
		return ""
	}
	why := rest + " would be lost: " + c.SourceName(l) + " does not answer, and the relay logs are discarded"
	if !l.Idle() {
		why += ". Let " + c.node.Name + " apply them first"
	}
	return why
}

// notPromoted keeps a promoted replica from following its old source again.
func notPromoted(c *Case) actions.Check {
	const text = "it has not taken over from its source"
	if l := c.failedLink(); replication.TookOver(c.Snapshot, c.node, l) {
		return actions.Require(false, text, fmt.Sprintf("others replicate from it, and it has writes that %s lacks: end its replication instead", c.SourceName(l))).RefusedAs("promoted")
	}
	return actions.Require(true, text, "no other server depends on its own writes")
}

// anyLinkWas reports whether any link satisfied was before the action. Starting or stopping all links would then do
// more than undo it.
func anyLinkWas(c *Case, was func(*model.Source) bool) bool {
	return c.before != nil && slices.ContainsFunc(c.before.Links(), func(l model.Source) bool { return was(&l) })
}
