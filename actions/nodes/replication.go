package nodes

import (
	"fmt"
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/galera"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/phrase"
)

// Statements for all links of a server. MySQL has had the REPLICA keyword since 8.0.22; MariaDB has it for single links
// only.
var (
	startLinks = []turn{{flavours: onMariaDB, sql: "START ALL SLAVES", order: true}, {flavours: onMySQL, sql: "START REPLICA", order: true}}
	stopLinks  = []turn{{flavours: onMariaDB, sql: "STOP ALL SLAVES", order: true}, {flavours: onMySQL, sql: "STOP REPLICA", order: true}}
	onMariaDB  = []model.Flavour{model.FlavourMariaDB}
	onMySQL    = []model.Flavour{model.FlavourMySQL, model.FlavourPXC, model.FlavourPlain}
)

var readingOnly = lever{names: []string{"read_only"}}

// replicationRows are for servers that replicate from others, members of a cluster or not.
var replicationRows = []*nodeRow{
	{
		id: "start-replication", name: "Start replication", title: "Start replication on {node}",
		about: "starts both threads of every link; after an error, once its cause is removed", level: actions.LevelNode, links: true, plain: true, opposite: "stop-replication",
		turns: startLinks, checks: []Check{Answers, knowsLinks, linksStopped, notOvertaken, resendable},
		back: func(c *Case) (id, value string) {
			if ranBefore(c, func(l *model.Source) bool { return !l.Idle() }) {
				return "", ""
			}
			return "stop-replication", ""
		},
		undo: "by hand, link by link: the others were already running",
		effects: func(c *Case) []string {
			out := []string{c.node.Name + " resumes where it stopped: " + places(c)}
			for _, l := range c.node.Links() {
				if e := l.SQLError; e.Code != 0 {
					out = append(out, fmt.Sprintf("the event that stopped it is applied again. Unless its cause is removed, it stops there again: error %d, %s", e.Code, e.Text))
				}
			}
			return out
		},
		verify: "its links are watched until both threads run, or one reports an error",
		seen:   linksStart, patience: 30 * time.Second,
	},
	{
		id: "stop-replication", name: "Stop replication", title: "Stop replication on {node}",
		about: "stops both threads of every link; it can resume from there later", level: actions.LevelNode, links: true, plain: true, opposite: "start-replication",
		turns: stopLinks, checks: []Check{Answers, knowsLinks, linksRun, resendable},
		back: func(c *Case) (id, value string) {
			if ranBefore(c, func(l *model.Source) bool { return !l.Running() }) {
				return "", ""
			}
			return "start-replication", ""
		},
		undo: "by hand, link by link: the others were already stopped",
		effects: func(c *Case) []string {
			out := []string{"it falls behind from now on", "a transaction that is being applied is finished first, or rolled back and applied again later"}
			if !c.node.WithoutGalera() {
				out[0] = "the cluster gets no more writes from " + phrase.And(c.Follows(c.node))
			}
			return out
		},
		unknowns: []string{"for how long the source keeps its binary logs: once they are purged, it cannot resume"},
		verify:   "its links are watched until both threads have stopped",
		seen:     linksStop, patience: 30 * time.Second,
	},
	{
		id: "take-over-replication", name: "Take over replication", title: "Let {node} replicate in place of another member",
		about: "continues from the cluster's position, when the member that replicated from outside is gone", level: actions.LevelNode, links: true, opposite: "stop-replication",
		flavours: onMariaDB,
		turns: []turn{
			{lever: lever{names: []string{"gtid_slave_pos"}}, reckon: func(c *Case) string {
				at, _ := galera.AppliedHere(c.Snapshot, c.node, c.link())
				return at.String()
			}},
			{sql: "START ALL SLAVES", order: true},
		},
		checks: []Check{Answers, isSynced, knowsLinks, oneLink, nobodyElseReplicates, queueEmpty, placeKnown},
		effects: func(c *Case) []string {
			l := c.link()
			return []string{
				"the cluster gets the writes of " + c.SourceName(l) + " through " + c.node.Name + " from now on, from the first one that it lacks",
				"the previous member starts its own link when its server starts: set skip_slave_start in its option file before it comes back, or transactions are applied twice and it is expelled as inconsistent",
			}
		},
		unknowns: []string{"whether the source still has the binary logs from there on"},
		verify:   "its link is watched until both threads run, or one reports an error",
		seen:     linksStart, patience: 30 * time.Second, everywhere: true,
	},
	{
		id: "read-only", name: "Make read-only", title: "Make {node} read-only",
		about: "lets only replication and administrators write", level: actions.LevelNode, plain: true, outside: true, opposite: "writable",
		turns: []turn{{lever: readingOnly, to: "ON"}}, checks: []Check{Answers, settingKnown(readingOnly)},
		effects: func(c *Case) []string {
			return []string{"clients that write to " + c.node.Name + " get an error", "accounts with SUPER or READ_ONLY ADMIN can still write", "it lasts until the next restart: put read_only=ON into its option file too"}
		},
		verify: valueRead,
	},
	{
		id: "writable", name: "Make writable", title: "Let clients write to {node}",
		about: "ends read_only; for a replica that takes over", level: actions.LevelNode, plain: true, outside: true, opposite: "read-only",
		turns: []turn{{lever: readingOnly, to: "OFF"}}, checks: []Check{Answers, getsNothing, settingKnown(readingOnly)},
		effects: func(c *Case) []string {
			if len(c.node.Links()) == 0 {
				return nil
			}
			return []string{"what is written to " + c.node.Name + " from now on is missing on its source"}
		},
		verify: valueRead,
	},
}

// knowsLinks requires that the account can read the replication status and that the server supports the statements.
func knowsLinks(c *Case) actions.Check {
	const text = "its links can be read"
	r := c.node.Sample.Slow.Replication
	server := &c.node.Sample.Server
	switch {
	case r == nil:
		return actions.Unproven(text, "not read yet").RefusedAs("links-unread")
	case r.Error != "":
		return actions.Unproven(text, r.Error).RefusedAs("links-unreadable")
	case server.Flavour != model.FlavourMariaDB && server.Release < 80022:
		return actions.Judged(false, text, "releases before 8.0.22 use different statements").RefusedAs("old-release")
	}
	return actions.Judged(true, text, phrase.Count(len(r.Sources), "link")+" to "+phrase.And(c.Follows(c.node)))
}

func linksStopped(c *Case) actions.Check {
	const text = "a thread of a link is stopped"
	for _, l := range c.node.Links() {
		if l.Receives == model.Off || l.Applies == model.Off {
			return actions.Judged(true, text, linkWords(&l))
		}
	}
	return actions.Judged(false, text, "all of them run").RefusedAs("link-running")
}

// notReplicating keeps clients from writing while a source does.
func getsNothing(c *Case) actions.Check {
	const text = "no link is replicating"
	for _, l := range c.node.Links() {
		if l.Receives != model.Off && l.Applies != model.Off {
			return actions.Judged(false, text, linkWords(&l)).RefusedAs("replicating")
		}
	}
	return actions.Judged(true, text, "none runs")
}

func linksRun(c *Case) actions.Check {
	const text = "a thread of a link runs"
	for _, l := range c.node.Links() {
		if !l.Idle() {
			return actions.Judged(true, text, linkWords(&l))
		}
	}
	return actions.Judged(false, text, "none does").RefusedAs("link-stopped")
}

// successors returns the other reachable members with an active link to the same source.
func (c *Case) successors(l *model.Source) []*model.Node {
	return slices.DeleteFunc(galera.Counterparts(c.Snapshot, c.node, l), func(o *model.Node) bool { return !o.Up() || galera.LinkTo(o, l).Idle() })
}

// notTakenOver keeps a link stopped once another member has taken it over.
func notOvertaken(c *Case) actions.Check {
	const text = "no other member has continued from there"
	links := c.node.Links()
	for i := range links {
		if why := c.overtaken(&links[i]); why != "" {
			return actions.Judged(false, text, why).RefusedAs("taken-over")
		}
	}
	return actions.Judged(true, text, places(c))
}

// takenOver describes how another member has taken over a link; "" if none has.
func (c *Case) overtaken(l *model.Source) string {
	if others := c.successors(l); len(others) > 0 && !c.node.WithoutGalera() {
		return actions.Names(others) + " " + phrase.Agree(len(others), "replicates", "replicate") + " from " + c.SourceName(l) + ": transactions would be applied twice"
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
	return actions.Judged(len(c.node.Links()) == 1, "it has one link", phrase.Count(len(c.node.Links()), "link")).RefusedAs("not-one-link")
}

// nobodyElseReplicates requires every other member to confirm that it does not replicate from the source. An
// unreachable member might.
func nobodyElseReplicates(c *Case) actions.Check {
	const text = "no other member replicates from there"
	p := c.Primary()
	if p == nil {
		return actions.Judged(false, text, "it is "+Standing(c.node)).RefusedAs("not-primary")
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
		return actions.Judged(false, text, actions.Names(others)+" "+phrase.Agree(len(others), "does", "do")+": stop it there first").RefusedAs("other-replicates")
	}
	return actions.Judged(true, text, "none of "+phrase.Count(len(p.Nodes), "member")+" does")
}

// queueEmpty requires that the node has applied everything, because the position is taken from its own binary log.
func queueEmpty(c *Case) actions.Check {
	queue := c.node.Status().RecvQueue
	return actions.Judged(queue.Known && queue.V == 0, "it has applied all write-sets", queue.Word()+" wait").RefusedAs("queue-not-empty")
}

func placeKnown(c *Case) actions.Check {
	const text = "the cluster's position there is known"
	at, why := galera.AppliedHere(c.Snapshot, c.node, c.link())
	if why != "" {
		return actions.Unproven(text, why).RefusedAs("position-unknown")
	}
	return actions.Judged(true, text, at.String())
}

func linkWords(l *model.Source) string {
	word := func(f model.Flag) string {
		return map[model.Flag]string{model.On: "runs", model.Off: "is stopped", model.Unknown: "is connecting"}[f]
	}
	return "from " + l.Host + ": receiving " + word(l.Receives) + ", applying " + word(l.Applies)
}

func places(c *Case) string {
	out := make([]string, 0, len(c.node.Links()))
	links := c.node.Links()
	for i := range links {
		out = append(out, place(&links[i]))
	}
	return phrase.And(out)
}

// linkPosition describes how far a link has applied.
func place(l *model.Source) string {
	if l.GTID && l.DoneGTID != "" {
		return "GTID " + l.DoneGTID
	}
	return l.Executed.String()
}

// freshLinks returns the links once they have been read after the statement; nil until then.
func (c *Case) since() []model.Source {
	if !c.node.Up() || c.node.Sample.Slow.Replication == nil || !c.node.Sample.Slow.Replication.At.After(c.asked) {
		return nil
	}
	return c.node.Links()
}

// settleTime is how long appliers get to reach an event that stops them. Both threads report running as soon as they
// start, while a sample begun earlier still shows them stopped.
const settles = time.Second

// settledLinks returns the links once they have been read settleTime after the statement; nil until then.
func (c *Case) settled() []model.Source {
	links := c.since()
	if links == nil || c.node.Sample.Slow.Replication.At.Before(c.ended.Add(settles)) {
		return nil
	}
	return links
}

const tooEarly = "started; checking that it stays up"

func linksStart(c *Case) (actions.Stage, string) {
	links := c.settled()
	for i := range links {
		l := &links[i]
		switch e := l.Error(); {
		case l.Running():
		case e.Code != 0 && (l.Receives == model.Off || l.Applies == model.Off):
			return actions.Wrong, fmt.Sprintf("it stopped again: error %d: %s", e.Code, e.Text)
		default:
			return actions.Verifying, linkWords(l)
		}
	}
	if links == nil {
		return actions.Verifying, tooEarly
	}
	return actions.Done, "both threads run; " + places(c)
}

func linksStop(c *Case) (actions.Stage, string) {
	links := c.since()
	for i := range links {
		if l := &links[i]; !l.Idle() {
			return actions.Verifying, linkWords(l)
		}
	}
	if links == nil {
		return actions.Verifying, "its links have not been read since"
	}
	return actions.Done, "stopped at " + places(c)
}

// LinkRestartWarnings warns if starting the server would resume a link that another member has taken over.
func LinkReturns(c *Case) []string {
	links := c.node.Links()
	for i := range links {
		if others := c.successors(&links[i]); len(others) > 0 {
			return []string{"WARNING: its link to " + c.SourceName(&links[i]) + " starts with the server, and " + actions.Names(others) + " has taken over: set skip_slave_start in its option file first"}
		}
	}
	return nil
}
