package nodes

import (
	"fmt"
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/judge/effect"
)

// Statements for all links of a server. MySQL has had the REPLICA keyword since 8.0.22; MariaDB has it for single links
// only.
var (
	startLinks = []statementSpec{{flavours: onMariaDB, sql: "START ALL SLAVES", isCommand: true}, {flavours: onMySQL, sql: "START REPLICA", isCommand: true}}
	stopLinks  = []statementSpec{{flavours: onMariaDB, sql: "STOP ALL SLAVES", isCommand: true}, {flavours: onMySQL, sql: "STOP REPLICA", isCommand: true}}
	onMariaDB  = []model.Flavour{model.FlavourMariaDB}
	onMySQL    = []model.Flavour{model.FlavourMySQL, model.FlavourPXC, model.FlavourPlain}
)

var readOnly = setting{names: []string{"read_only"}}

// replicationRows are for servers that replicate from others, members of a cluster or not.
var replicationRows = []*nodeRow{
	{
		id: "start-replication", name: "Start replication", title: "Start replication on {node}",
		does:  effect.Opens,
		about: "starts both threads of every link; after an error, once its cause is removed", level: actions.LevelNode, needsLinks: true, allowsPlain: true, opposite: "stop-replication",
		statements: startLinks, checks: []Check{Answers, knowsLinks, linksStopped, notTakenOver, resendable},
		undoWith: func(c *Case) (id, value string) {
			if anyLinkWas(c, func(l *model.Source) bool { return !l.Idle() }) {
				return "", ""
			}
			return "stop-replication", ""
		},
		undo: "Stop the links by hand, since some of them were already running.",
		effects: func(c *Case) []string {
			out := []string{c.node.Name + " resumes where it stopped, at " + linkPositions(c) + "."}
			for _, l := range c.node.Links() {
				if e := l.SQLError; e.Code != 0 {
					out = append(out, stopsAgain(e))
				}
			}
			return out
		},
		verify:      "The links are watched until both threads run, or one reports an error.",
		checkEffect: verifyLinksStarted, verifyTimeout: 30 * time.Second,
	},
	{
		id: "stop-replication", name: "Stop replication", title: "Stop replication on {node}",
		does:  effect.Adjusts,
		about: "stops both threads of every link; it can resume from there later", level: actions.LevelNode, needsLinks: true, allowsPlain: true, opposite: "start-replication",
		statements: stopLinks, checks: []Check{Answers, knowsLinks, linksRun, resendable},
		undoWith: func(c *Case) (id, value string) {
			if anyLinkWas(c, func(l *model.Source) bool { return !l.Running() }) {
				return "", ""
			}
			return "start-replication", ""
		},
		undo:  "Start the links by hand, since some of them were already stopped.",
		risks: func(c *Case) []string { return []string{c.noMoreWrites(humanize.And(c.SourceNames(c.node)), "")} },
		effects: func(*Case) []string {
			return []string{"A transaction that is being applied is finished, or applied again later."}
		},
		unknownRisks: []string{"Replication cannot resume once the source has purged its binary logs."},
		verify:       "The links are watched until both threads have stopped.",
		checkEffect:  verifyLinksStopped, verifyTimeout: 30 * time.Second,
	},
	{
		id: "take-over-replication", name: "Take over replication", title: "Let {node} replicate in place of another member",
		does:  effect.Opens,
		about: "continues from the cluster's position, when the member that replicated from outside is gone", level: actions.LevelNode, needsLinks: true, opposite: "stop-replication",
		flavours: onMariaDB,
		statements: []statementSpec{
			{setting: setting{names: []string{"gtid_slave_pos"}}, compute: func(c *Case) string {
				at, _ := galera.TakeoverPosition(c.Snapshot, c.node, c.link())
				return at.String()
			}},
			{sql: "START ALL SLAVES", isCommand: true},
		},
		checks: []Check{Answers, isSynced, knowsLinks, oneLink, nobodyElseReplicates, queueEmpty, positionKnown},
		effects: func(c *Case) []string {
			return []string{"The cluster gets the writes of " + c.SourceName(c.link()) + " through " + c.node.Name +
				", from the first one that it lacks."}
		},
		risks: func(*Case) []string {
			return []string{"Set skip_slave_start in the option file of the previous member before it comes back. " +
				"Otherwise it applies transactions twice, and is expelled as inconsistent."}
		},
		unknowns:    []string{"It is unknown whether the source still has the binary logs from that position on."},
		verify:      "The link is watched until both threads run, or one reports an error.",
		checkEffect: verifyLinksStarted, verifyTimeout: 30 * time.Second, rereadAll: true,
	},
	{
		id: "read-only", name: "Make read-only", title: "Make {node} read-only",
		does:  effect.Adjusts, // it is only for servers outside a cluster
		about: "lets only replication and administrators write", level: actions.LevelNode, allowsPlain: true, onlyPlain: true, opposite: "writable",
		statements: []statementSpec{{setting: readOnly, to: "ON"}}, checks: []Check{Answers, settingKnown(readOnly)},
		risks: func(c *Case) []string { return []string{"Clients that write to " + c.node.Name + " get an error."} },
		effects: func(*Case) []string {
			return []string{
				"Accounts with SUPER or READ_ONLY ADMIN can still write.",
				"This lasts until a restart, so put read_only=ON into the option file too.",
			}
		},
		verify: verifyByValue,
	},
	{
		id: "writable", name: "Make writable", title: "Let clients write to {node}",
		does:  effect.Opens,
		about: "ends read_only; for a replica that takes over", level: actions.LevelNode, allowsPlain: true, onlyPlain: true, opposite: "read-only",
		statements: []statementSpec{{setting: readOnly, to: "OFF"}}, checks: []Check{Answers, notReplicating, settingKnown(readOnly)},
		effects: func(c *Case) []string { return []string{"Clients can write to " + c.node.Name + "."} },
		risks: func(c *Case) []string {
			if len(c.node.Links()) == 0 {
				return nil
			}
			return []string{"What is written to " + c.node.Name + " from now on is missing on its source."}
		},
		verify: verifyByValue,
	},
}

// noMoreWrites is the risk of a link that stops. rest ends the sentence.
func (c *Case) noMoreWrites(source, rest string) string {
	who := "The cluster"
	if c.node.WithoutGalera() {
		who = c.node.Name
	}
	return who + " gets no more writes from " + source + rest + "."
}

// knowsLinks requires that the account can read the replication status and that the server supports the statements.
func knowsLinks(c *Case) actions.Check {
	const text = "its links can be read"
	r := c.node.Sample.Slow.Replication
	server := &c.node.Sample.Server
	switch {
	case r == nil:
		return actions.Unproven(text, "the state of replication has not been read yet").RefusedAs("links-unread")
	case r.Error != "":
		return actions.Unproven(text, r.Error).RefusedAs("links-unreadable")
	case server.Flavour != model.FlavourMariaDB && server.Release < 80022:
		return actions.Require(false, text, "releases before 8.0.22 use different statements").RefusedAs("old-release")
	}
	return actions.Require(true, text, humanize.Count(len(r.Sources), "link")+" to "+humanize.And(c.SourceNames(c.node)))
}

func linksStopped(c *Case) actions.Check {
	const text = "a thread of a link is stopped"
	for _, l := range c.node.Links() {
		if l.Receives == model.Off || l.Applies == model.Off {
			return actions.Require(true, text, linkState(&l))
		}
	}
	return actions.Require(false, text, "replication runs already").RefusedAs("link-running")
}

// notReplicating keeps clients from writing while a source does.
func notReplicating(c *Case) actions.Check {
	const text = "no link is replicating"
	for _, l := range c.node.Links() {
		if l.Receives != model.Off && l.Applies != model.Off {
			return actions.Require(false, text, linkState(&l)).RefusedAs("replicating")
		}
	}
	return actions.Require(true, text, "none runs")
}

func linksRun(c *Case) actions.Check {
	const text = "a thread of a link runs"
	for _, l := range c.node.Links() {
		if !l.Idle() {
			return actions.Require(true, text, linkState(&l))
		}
	}
	return actions.Require(false, text, "replication is stopped already").RefusedAs("link-stopped")
}

// successors returns the other reachable members with an active link to the same source.
func (c *Case) successors(l *model.Source) []*model.Node {
	return slices.DeleteFunc(galera.Counterparts(c.Snapshot, c.node, l), func(o *model.Node) bool { return !o.Up() || galera.LinkTo(o, l).Idle() })
}

// notTakenOver keeps a link stopped once another member has taken it over.
func notTakenOver(c *Case) actions.Check {
	const text = "no other member has continued from there"
	links := c.node.Links()
	for i := range links {
		if why := c.takenOver(&links[i]); why != "" {
			return actions.Require(false, text, why).RefusedAs("taken-over")
		}
	}
	return actions.Require(true, text, linkPositions(c))
}

// takenOver describes how another member has taken over a link; "" if none has.
func (c *Case) takenOver(l *model.Source) string {
	if others := c.successors(l); len(others) > 0 && !c.node.WithoutGalera() {
		return actions.Names(others) + " " + humanize.Agree(len(others), "replicates", "replicate") + " from " + c.SourceName(l) + ": transactions would be applied twice"
	}
	if galera.Overtaken(c.Snapshot, c.node, l) {
		return "the cluster has applied " + c.node.Sample.Slow.Replication.Position + ", this link is at " + l.DoneGTID + ": let it take over instead"
	}
	return ""
}

// link returns the node's first link, or an empty one.
func (c *Case) link() *model.Source {
	if links := c.node.Links(); len(links) > 0 {
		return &links[0]
	}
	return &model.Source{}
}

func oneLink(c *Case) actions.Check {
	return actions.Require(len(c.node.Links()) == 1, "it has one link", c.node.Name+" has "+humanize.Count(len(c.node.Links()), "link")).
		RefusedAs("not-one-link")
}

// nobodyElseReplicates requires every other member to confirm that it does not replicate from the source. An
// unreachable member might.
func nobodyElseReplicates(c *Case) actions.Check {
	const text = "no other member replicates from there"
	p := c.Primary()
	if p == nil {
		return actions.Require(false, text, c.state()).RefusedAs("not-primary")
	}
	if seen := len(p.Nodes) + p.Arbitrators; p.Size.Or(0) > int64(seen) {
		return actions.Unproven(text, fmt.Sprintf("%d of %d members answer here; another one might", seen, p.Size.V)).RefusedAs("member-unreachable")
	}
	for _, o := range c.Others(func(o *model.Node) bool { return slices.Contains(p.Nodes, o.ID) }) {
		if r := o.Sample.Slow.Replication; r == nil || r.Error != "" {
			return actions.Unproven(text, "the links of "+o.Name+" cannot be read").RefusedAs("links-unreadable")
		}
	}
	if others := c.successors(c.link()); len(others) > 0 {
		return actions.Require(false, text, "replication runs on "+actions.Names(others)+". Stop it there first").RefusedAs("other-replicates")
	}
	return actions.Require(true, text, "none of "+humanize.Count(len(p.Nodes), "member")+" does")
}

// queueEmpty requires that the node has applied everything, because the position is taken from its own binary log.
func queueEmpty(c *Case) actions.Check {
	queue := c.node.Status().RecvQueue
	return actions.Require(queue.Known && queue.V == 0, "it has applied all write-sets", queue.Text()+" write-sets wait").
		RefusedAs("queue-not-empty")
}

func positionKnown(c *Case) actions.Check {
	const text = "the cluster's position there is known"
	at, why := galera.TakeoverPosition(c.Snapshot, c.node, c.link())
	if why != "" {
		return actions.Unproven(text, why).RefusedAs("position-unknown")
	}
	return actions.Require(true, text, at.String())
}

var threadStates = map[model.Flag]string{model.On: "runs", model.Off: "is stopped", model.Unknown: "is connecting"}

func linkState(l *model.Source) string {
	return "from " + l.Host + ": receiving " + threadStates[l.Receives] + ", applying " + threadStates[l.Applies]
}

// linkSentence is linkState for a result.
func linkSentence(l *model.Source) string {
	return "The thread that receives from " + l.Host + " " + threadStates[l.Receives] + ", " +
		"and the one that applies " + threadStates[l.Applies] + "."
}

// withError ends a clause with the error of a link.
func withError(clause string, e model.ReplicationError) string {
	return fmt.Sprintf("%s (error %d: %s).", clause, e.Code, e.Text)
}

func linkPositions(c *Case) string {
	out := make([]string, 0, len(c.node.Links()))
	links := c.node.Links()
	for i := range links {
		out = append(out, linkPosition(&links[i]))
	}
	return humanize.And(out)
}

// linkPosition describes how far a link has applied.
func linkPosition(l *model.Source) string {
	if l.GTID && l.DoneGTID != "" {
		return "GTID " + l.DoneGTID
	}
	return l.Executed.String()
}

// freshLinks returns the links once they have been read after the statement; nil until then.
func (c *Case) freshLinks() []model.Source {
	if !c.node.Up() || c.node.Sample.Slow.Replication == nil || !c.node.Sample.Slow.Replication.At.After(c.sentAt) {
		return nil
	}
	return c.node.Links()
}

// settleTime is how long appliers get to reach an event that stops them. Both threads report running as soon as they
// start, while a sample begun earlier still shows them stopped.
const settleTime = time.Second

// settledLinks returns the links once they have been read settleTime after the statement; nil until then.
func (c *Case) settledLinks() []model.Source {
	links := c.freshLinks()
	if links == nil || c.node.Sample.Slow.Replication.At.Before(c.answeredAt.Add(settleTime)) {
		return nil
	}
	return links
}

const (
	tooEarly    = "Replication has started, and is watched to see that it stays up."
	linksUnread = "The links have not been read again yet."
)

func verifyLinksStarted(c *Case) (actions.Stage, string) {
	links := c.settledLinks()
	for i := range links {
		l := &links[i]
		switch e := l.Error(); {
		case l.Running():
		case e.Code != 0 && (l.Receives == model.Off || l.Applies == model.Off):
			return actions.Wrong, withError("Replication stopped again", e)
		default:
			return actions.Verifying, linkSentence(l)
		}
	}
	if links == nil {
		return actions.Verifying, tooEarly
	}
	return actions.Done, "Both threads run, and " + c.node.Name + " is at " + linkPositions(c) + "."
}

func verifyLinksStopped(c *Case) (actions.Stage, string) {
	links := c.freshLinks()
	for i := range links {
		if l := &links[i]; !l.Idle() {
			return actions.Verifying, linkSentence(l)
		}
	}
	if links == nil {
		return actions.Verifying, linksUnread
	}
	return actions.Done, "Replication is stopped at " + linkPositions(c) + "."
}

// LinkRestartWarnings warns if starting the server would resume a link that another member has taken over.
func LinkRestartWarnings(c *Case) []string {
	links := c.node.Links()
	for i := range links {
		if others := c.successors(&links[i]); len(others) > 0 {
			return []string{"The link to " + c.SourceName(&links[i]) + " starts with the server, although " +
				actions.Names(others) + " has taken over. Set skip_slave_start in the option file of " +
				c.node.Name + " first."}
		}
	}
	return nil
}
