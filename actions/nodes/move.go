package nodes

import (
	"fmt"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/dialect"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/gtid"
	"github.com/galeratop/galeratop/model/judge/effect"
)

// moveRows point a replica at another source. When only host and port change, MariaDB and MySQL keep the link's
// account, TLS, filters and delay, and discard what was received but not applied.
var moveRows = []*nodeRow{
	{
		id: "move-replica", name: "Change source", title: "Make {node} replicate from {value}",
		does:  effect.ChoosesSource.And(effect.Opens),
		about: "switches to another source by GTID, when the current one is lost or has to be stopped", level: actions.LevelNode, needsLinks: true, allowsPlain: true,
		ask: &question{choices: movesOf, about: "new source", current: func(c *Case) string { return humanize.And(c.SourceNames(c.node)) }},
		statements: []statementSpec{
			{isCommand: true, script: stopLink, checkEffect: caughtUp},
			{isCommand: true, script: changeSource},
		},
		checks: []Check{
			Answers, knowsLinks, notTakenOver, someSource, sameLink,
			sourceCheck("the new source answers", func(_ *Case, _ *model.Source, to *model.Node, text string) actions.Check {
				return actions.Require(true, text, to.Name+" does")
			}),
			sourceCheck("the replica can use the address of the new source too", sourceReachable),
			sourceCheck("the new source does not replicate from it", noRing),
			sourceCheck("no other server there has its server_id", ownServerID),
			sourceCheck("the new source logs everything it receives", logsForReplicas),
			sourceCheck("the new source has everything the replica has received", hasAll),
			sourceCheck("the new source still has the binary logs from there on", logsGoBack),
		},
		risks: moveRisks,
		effects: func(c *Case) []string {
			l, to := c.move()
			if to == nil {
				return nil
			}
			out := []string{
				c.node.Name + " resumes from its position, and gets the writes of " + to.Name + ".",
				"The account, TLS, filters and delay of the link stay as they are.",
			}
			if len(to.Links()) > 0 {
				out = append(out, to.Name+" itself replicates from "+humanize.And(c.SourceNames(to))+".")
			}
			if e := l.SQLError; e.Code != 0 {
				out = append(out, stopsAgain(e))
			}
			return out
		},
		unknownRisks: []string{"Replication stops if the new source cannot be reached from the replica, " +
			"or refuses its account."},
		verify:      "The link is watched until both threads run with the new source, or one reports an error.",
		undo:        "Switch back to the old source in the same way.",
		checkEffect: verifyMoved, verifyTimeout: 30 * time.Second, rereadAll: true, rereadLogs: true,
		undoWith: func(c *Case) (id, value string) {
			l, _ := c.move()
			was := linkOf(c.before, l.Connection)
			if was == nil || was.Address() == l.Address() {
				return "start-replication", ""
			}
			if old := c.SourceOf(was); old != nil {
				return "move-replica", moveTo(c.node, l, old)
			}
			return "", ""
		},
	},
}

func moveRisks(c *Case) (out []string) {
	l, to := c.move()
	if to == nil {
		return nil
	}
	if slices.ContainsFunc(to.Links(), func(l model.Source) bool { return !l.Running() }) {
		out = append(out, "A link of "+to.Name+" is down, so "+c.node.Name+" receives only what clients write to "+
			to.Name+".")
	}
	if others := galera.Counterparts(c.Snapshot, c.node, l); len(others) > 0 && !c.node.WithoutGalera() {
		out = append(out, "The standby links on "+actions.Names(others)+" still point at "+c.SourceName(l)+". "+
			"Change them too, or they cannot take over.")
	}
	return out
}

// moveTo returns the label of a move: the new source, and the link if there are several.
func moveTo(n *model.Node, l *model.Source, to *model.Node) string { return linkName(n, l, to.Name) }

// linkName appends the connection name to source if the node has several links.
func linkName(n *model.Node, l *model.Source, source string) string {
	if len(n.Links()) < 2 {
		return source
	}
	if l.Connection == "" {
		return source + " (unnamed connection)"
	}
	return source + " (connection " + l.Connection + ")"
}

// movesOf returns the labels of all moves to a server other than the link's current source.
func movesOf(c *Case) []string {
	var out []string
	c.eachMove(func(l *model.Source, to *model.Node) {
		if c.SourceOf(l) != to {
			out = append(out, moveTo(c.node, l, to))
		}
	})
	return out
}

func (c *Case) eachMove(do func(*model.Source, *model.Node)) {
	links := c.node.Links()
	for i := range links {
		for _, to := range c.Others(func(*model.Node) bool { return true }) {
			do(&links[i], to)
		}
	}
}

// move returns the selected link and its new source; to is nil until one is selected.
func (c *Case) move() (l *model.Source, to *model.Node) {
	l = c.link()
	c.eachMove(func(link *model.Source, o *model.Node) {
		if to == nil && moveTo(c.node, link, o) == c.value {
			l, to = link, o
		}
	})
	return l, to
}

// linkOf returns a node's link by connection name, or nil.
func linkOf(n *model.Node, connection string) *model.Source {
	if n == nil {
		return nil
	}
	links := n.Links()
	if i := slices.IndexFunc(links, func(l model.Source) bool { return l.Connection == connection }); i >= 0 {
		return &links[i]
	}
	return nil
}

// linkStatement returns a statement for one link: START SLAVE 'name', or START REPLICA FOR CHANNEL 'name'. A name that
// cannot be quoted refuses the plan, whichever action asks.
func (c *Case) linkStatement(l *model.Source, verb, rest string) string {
	if !quote.IsPlain(l.Connection) {
		c.unquotable = actions.NewRefusal("link-name", "the link's name has a backslash or a control character: do it by hand")
	}
	return dialect.Of(&c.node.Sample.Server).Link(verb, l.Connection, rest)
}

func stopLink(c *Case) []string {
	l, _ := c.move()
	return []string{c.linkStatement(l, "STOP", "")}
}

func changeSource(c *Case) []string {
	l, to := c.move()
	if to == nil {
		return nil
	}
	host, port, _ := net.SplitHostPort(to.Address)
	change := "CHANGE REPLICATION SOURCE TO SOURCE_HOST = " + quote.Plain(host) + ", SOURCE_PORT = " + port +
		" FOR CHANNEL " + quote.Plain(l.Connection)
	if mySQLBefore(c.node, saysSource) {
		change = "CHANGE MASTER TO MASTER_HOST = " + quote.Plain(host) + ", MASTER_PORT = " + port +
			" FOR CHANNEL " + quote.Plain(l.Connection)
	}
	if c.node.Sample.Server.Flavour == model.FlavourMariaDB {
		change = "CHANGE MASTER TO"
		if l.Connection != "" {
			change = "CHANGE MASTER " + quote.Plain(l.Connection) + " TO"
		}
		change += " MASTER_HOST = " + quote.Plain(host) + ", MASTER_PORT = " + port
	}
	return []string{change, c.linkStatement(l, "START", "")}
}

// sourceCheck wraps a precondition on the new source. It is met until a source is selected.
func sourceCheck(text string, check func(*Case, *model.Source, *model.Node, string) actions.Check) Check {
	return func(c *Case) actions.Check {
		l, to := c.move()
		switch {
		case to == nil:
			return actions.Require(true, text, "no new source was chosen yet")
		case to.Failure != nil && to.Failure.Kind == model.FailNotAccepted:
			return actions.Unproven(text, to.Name+" was never connected to: accept it first").RefusedAs("source-unaccepted")
		case !to.Up() || to.Age > actions.MaxAge(c.Snapshot):
			return actions.Unproven(text, to.Name+" does not answer").RefusedAs("source-unreachable")
		}
		return check(c, l, to, text)
	}
}

func someSource(c *Case) actions.Check {
	const text = "there is another server to replicate from"
	if c.value == "" {
		up := slices.DeleteFunc(slices.Clone(c.Nodes), func(o *model.Node) bool { return o == c.node || !o.Up() })
		if len(up) == 0 {
			return actions.Require(false, text, "no other server answers").RefusedAs("no-other-server")
		}
		return actions.Require(true, text, actions.Names(up)+" "+humanize.Agree(len(up), "answers", "answer"))
	}
	l, to := c.move()
	if to == nil {
		return actions.Require(false, text, c.value+" is not known here").RefusedAs("source-unknown")
	}
	return actions.Require(c.SourceOf(l) != to, text, c.node.Name+" replicates from "+c.SourceName(l)+" now").RefusedAs("same-source")
}

// sameLink requires that the link's source has not changed since the plan was made.
func sameLink(c *Case) actions.Check {
	const text = "its link is unchanged since planning"
	l, _ := c.move()
	was := linkOf(c.before, l.Connection)
	return actions.Require(was == nil || was.Address() == l.Address(), text, "the link now uses "+c.SourceName(l)).RefusedAs("link-changed")
}

// sourceReachable requires an address that means the same server to the replica. The address of a local tunnel would
// send the replication credentials elsewhere.
func sourceReachable(c *Case, _ *model.Source, to *model.Node, text string) actions.Check {
	host, port, err := net.SplitHostPort(to.Address)
	if err != nil || strings.ContainsAny(host, `/'`) || !quote.IsPlain(host) {
		return actions.Require(false, text, to.Address+" is valid on this host only").RefusedAs("local-address")
	}
	if ip := net.ParseIP(host); strings.EqualFold(host, "localhost") || ip != nil && ip.IsLoopback() {
		here, there := &c.node.Sample.Server, &to.Sample.Server
		if here.Hostname == "" || here.Hostname != there.Hostname || port != there.Port.Text() {
			return actions.Require(false, text, to.Address+" is a tunnel, or valid on its own host only: give galeratop the address that servers use").RefusedAs("tunnel")
		}
	}
	if to.Elsewhere > 0 {
		return actions.Require(false, text, "several servers answer at "+to.Address).RefusedAs("load-balancer")
	}
	return actions.Require(true, text, to.Address)
}

func ownServerID(c *Case, _ *model.Source, to *model.Node, text string) actions.Check {
	id, known := c.node.Running("server_id")
	if _, there := to.Running("server_id"); !known || !there {
		return actions.Unproven(text, "the settings have not been read yet").RefusedAs("settings-unread")
	}
	for _, o := range append(c.Replicas(to), to) {
		if o != c.node && o.Setting("server_id") == id {
			return actions.Require(false, text, o.Name+" has the server_id "+id+" too").RefusedAs("same-server-id")
		}
	}
	return actions.Require(true, text, "it is "+id)
}

func noRing(c *Case, _ *model.Source, to *model.Node, text string) actions.Check {
	above := galera.Upstream(c.Snapshot, to)
	if slices.Contains(above, c.node) {
		return actions.Require(false, text, to.Name+" gets its writes from "+c.node.Name).RefusedAs("ring")
	}
	if p := c.Primary(); p != nil { // what one member receives reaches all of them
		i := slices.IndexFunc(above, func(o *model.Node) bool { return slices.Contains(p.Nodes, o.ID) })
		switch {
		case i == 0:
			return actions.Require(false, text, to.Name+" is a member of the same cluster").RefusedAs("same-cluster")
		case i > 0:
			return actions.Require(false, text, to.Name+" gets its writes from "+above[i].Name+", a member of the same cluster").RefusedAs("cluster-ring")
		}
	}
	return actions.Require(true, text, "it does not")
}

var (
	logBin     = setting{names: []string{"log_bin"}}
	logUpdates = setting{names: []string{"log_replica_updates", "log_slave_updates"}}
)

func logsForReplicas(_ *Case, _ *model.Source, to *model.Node, text string) actions.Check {
	for _, l := range []setting{logBin, logUpdates} {
		value, ok := l.value(to)
		if !ok {
			return actions.Unproven(text, l.name(to)+" has not been read yet").RefusedAs("settings-unread")
		}
		if model.ParseFlag(value) != model.On {
			return actions.Require(false, text, l.name(to)+" is "+value+" on "+to.Name).RefusedAs("no-binlog")
		}
	}
	return actions.Require(true, text, "log_bin and "+logUpdates.name(to)+" are ON")
}

// hasAll requires that the new source has every transaction that the replica has. Samples of live servers always differ
// a little; the missing transactions are then in flight, and are waited for once the link is stopped.
func hasAll(c *Case, l *model.Source, to *model.Node, text string) actions.Check {
	at := galera.CompareSource(c.Snapshot, c.node, l, to)
	switch {
	case at.Why != "":
		return actions.Require(false, text, at.Why).RefusedAs("gtid-unusable")
	case at.Lacks == "":
		return actions.Require(true, text, linkPosition(l))
	case at.Own:
		return actions.Require(false, text, to.Name+" lacks "+at.Lacks+", part of it written on "+c.node.Name+" itself").RefusedAs("errant-writes")
	case c.sameUpstream(l, to) && (!c.final || !l.Idle()):
		return actions.Require(true, text, "all but the newest, which is in flight and awaited")
	}
	links := to.Links()
	for i := range links {
		if o := &links[i]; gtid.Covers(o.GotGTID, at.Lacks) {
			if o.Applies == model.On {
				return actions.Unproven(text, to.Name+" has received "+at.Lacks+" and is still applying it").RefusedAs("source-applying")
			}
			return actions.Require(false, text, to.Name+" has received "+at.Lacks+" but not applied it: its applier is stopped").RefusedAs("source-stopped")
		}
	}
	return actions.Require(false, text, to.Name+" lacks "+at.Lacks).RefusedAs("source-behind")
}

// sameUpstream reports whether the old and the new source are both healthy and receive the same writes.
func (c *Case) sameUpstream(l *model.Source, to *model.Node) bool {
	old := c.SourceOf(l)
	if old == nil || !old.Up() {
		return false
	}
	above := galera.Upstream(c.Snapshot, old)
	if slices.Contains(above, to) || old.InGroup() && to.InGroup() {
		return true
	}
	return !slices.ContainsFunc(to.Links(), func(l model.Source) bool { return !l.Running() }) &&
		slices.ContainsFunc(galera.Upstream(c.Snapshot, to), func(n *model.Node) bool { return slices.Contains(above, n) })
}

// logsGoBack requires that the new source still has the binary logs from the replica's position on. Unless
// gtid_strict_mode is on, MariaDB silently skips a gap.
func logsGoBack(c *Case, l *model.Source, to *model.Node, text string) actions.Check {
	switch {
	case c.node.Sample.Server.Flavour != model.FlavourMariaDB:
		lost, known := galera.Purged(c.node, to)
		if !known {
			return actions.Unproven(text, "gtid_purged cannot be compared").RefusedAs("purged-unknown")
		}
		if lost != "" {
			return actions.Require(false, text, "the new source has purged "+lost).RefusedAs("logs-purged")
		}
		return actions.Require(true, text, "nothing that it needs is purged")
	case !c.final:
		return actions.Require(true, text, "read just before")
	case c.log == nil:
		return actions.Unproven(text, to.Name+" does not answer").RefusedAs("source-unreachable")
	case c.log.err != "":
		return actions.Unproven(text, "the binary logs cannot be read: "+c.log.err).RefusedAs("logs-unreadable")
	}
	if missed := logGap(c.log, gtid.Parse(l.DoneGTID), gtid.Parse(to.Sample.Slow.Replication.Position)); missed != "" {
		return actions.Require(false, text, missed).RefusedAs("log-gap")
	}
	return actions.Require(true, text, linkPosition(l))
}

// logGap describes the gap between a replica's position and the start of a log; "" if there is none.
func logGap(log *logStart, done, now gtid.Position) string {
	for _, id := range log.After {
		if at, known := done.In(id.Domain); !known || at.Number < id.Number {
			return "they begin after " + id.String()
		}
	}
	for _, id := range now {
		at, _ := done.In(id.Domain)
		if _, earlier := log.After.In(id.Domain); earlier || at.Number >= id.Number {
			continue
		}
		switch first, known := log.First.In(id.Domain); {
		case !known && at.Number > 0:
			return fmt.Sprintf("it is unknown where those of GTID domain %d begin", id.Domain)
		case known && first.Number > at.Number+1:
			return "they begin with " + first.String()
		}
	}
	return ""
}

// caughtUp verifies that the link is stopped and the new source has everything it received.
func caughtUp(c *Case) (actions.Stage, string) {
	l, to := c.move()
	switch {
	case to == nil || !to.Up() || !c.node.Up():
		return actions.Verifying, "A server does not answer, and replication is stopped."
	case !l.Idle():
		return actions.Verifying, linkSentence(l)
	}
	if at := galera.CompareSource(c.Snapshot, c.node, l, to); at.Lacks != "" {
		return actions.Verifying, "Replication is stopped, and " + to.Name + " still lacks " + at.Lacks + ". " +
			"An undo starts replication again."
	}
	return actions.Done, "Replication is stopped at " + linkPosition(l) + "."
}

func verifyMoved(c *Case) (actions.Stage, string) {
	if c.settledLinks() == nil {
		return actions.Verifying, tooEarly
	}
	l, to := c.move()
	e := l.Error()
	switch {
	case to == nil || c.SourceOf(l) != to:
		return actions.Verifying, c.node.Name + " still uses " + c.SourceName(l) + "."
	case l.Running():
		return actions.Done, c.node.Name + " replicates from " + to.Name + ", and is at " + linkPosition(l) + "."
	case e.Code != 0:
		return actions.Wrong, withError("Replication from "+to.Name+" does not work", e)
	}
	return actions.Verifying, linkSentence(l)
}
