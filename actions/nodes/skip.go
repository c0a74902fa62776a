package nodes

import (
	"fmt"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/replication"
	"github.com/galeratop/galeratop/model/gtid"
	"github.com/galeratop/galeratop/model/judge/effect"
	"github.com/galeratop/galeratop/model/mark"
	"github.com/galeratop/galeratop/model/sqltext"
)

// skipRows skip a transaction that cannot be applied.
var skipRows = []*nodeRow{{
	id: "skip-transaction", name: "Skip one transaction", title: "Skip the transaction that {node} stopped at, and never apply it",
	does:  effect.Opens,
	about: "a last resort when an event cannot be applied: its data then differs from the source's", level: actions.LevelNode, needsLinks: true, allowsPlain: true,
	statements: []statementSpec{{isCommand: true, script: skipStatements}},
	checks:     []Check{Answers, knowsLinks, stoppedByEvent, sameEvent, skipIsExact, notPromoted},
	risks: func(c *Case) []string {
		l := c.failedLink()
		if l.SQLError.Code == 0 {
			return nil
		}
		who := "The whole cluster"
		if c.node.WithoutGalera() {
			who = c.node.Name
		}
		return []string{
			"All changes of " + eventOf(l) + " are skipped for good.",
			who + " then differs from " + c.SourceName(l) + ". Later changes of these rows can stop replication, " +
				"or go wrong unnoticed.",
		}
	},
	effects: func(c *Case) []string {
		l := c.failedLink()
		if l.SQLError.Code == 0 {
			return nil
		}
		out := []string{withError("Replication has stopped", marked(l.SQLError))}
		for _, does := range l.Failed { // Plans are logged, so the literals are masked.
			out = append(out, "The transaction includes "+mark.Statement(sqltext.MaskLiterals(does))+".")
		}
		return out
	},
	unknowns:    []string{"More rows may differ already, since the cause of this error may have changed others."},
	verify:      "The link is watched until it applies again, or stops at another error.",
	undo:        "This cannot be undone. Copy the rows from the source.",
	checkEffect: verifySkipped, verifyTimeout: 30 * time.Second,
}}

// failedLink returns the first link whose applier stopped with an error, or an empty one.
func (c *Case) failedLink() *model.Source {
	links := c.node.Links()
	for i := range links {
		if links[i].SQLError.Code != 0 && links[i].Applies == model.Off {
			return &links[i]
		}
	}
	return &model.Source{}
}

// eventOf names the transaction that a link stopped at.
func eventOf(l *model.Source) string {
	switch {
	case gtid.Single(l.FailedGTID) != "":
		return "transaction " + l.FailedGTID
	case l.GTID:
		return "the transaction at " + l.Executed.String() + ", the next one after GTID " + l.DoneGTID
	}
	return "the transaction at " + l.Executed.String()
}

// skipStatements returns a single compound statement on MariaDB: a skip counter that is set but not used at once would
// hit whatever comes next.
func skipStatements(c *Case) []string {
	l := c.failedLink()
	start := c.linkStatement(l, "START", "")
	if c.node.Sample.Server.Flavour == model.FlavourMariaDB {
		choose := "SET default_master_connection = " + quote.Literal(l.Connection)
		return []string{"BEGIN NOT ATOMIC " + choose + "; SET GLOBAL sql_slave_skip_counter = 1; " + start + "; END"}
	}
	if id := gtid.Single(l.FailedGTID); id != "" {
		return []string{"SET gtid_next = " + quote.Literal(id), "BEGIN", "COMMIT", "SET gtid_next = 'AUTOMATIC'", start}
	}
	if mySQLBefore(c.node, saysCounter) {
		return []string{"SET GLOBAL sql_slave_skip_counter = 1", start}
	}
	return []string{"SET GLOBAL sql_replica_skip_counter = 1", start}
}

// stoppedByEvent requires a data error. Other errors go away with their cause, and the transaction then applies.
func stoppedByEvent(c *Case) actions.Check {
	const text = "an event that cannot be applied has stopped it"
	l := c.failedLink()
	switch {
	case l.SQLError.Code == 0:
		return actions.Require(false, text, "no applier is stopped by an error").RefusedAs("no-error")
	case !replication.IsDataError(l.SQLError):
		return actions.Require(false, text, fmt.Sprintf("error %d is not about the data: remove its cause, then start replication", l.SQLError.Code)).RefusedAs("not-data-error")
	}
	return actions.Require(true, text, fmt.Sprintf("error %d at %s", l.SQLError.Code, eventOf(l)))
}

// sameEvent ensures that only the transaction that was shown is skipped.
func sameEvent(c *Case) actions.Check {
	const text = "it is still stopped at the event that was shown"
	l := c.failedLink()
	return actions.Require(c.before == nil || atSameEvent(l, linkOf(c.before, l.Connection)), text, fmt.Sprintf("error %d at %s", l.SQLError.Code, l.Executed)).RefusedAs("event-changed")
}

func atSameEvent(l, was *model.Source) bool {
	if was == nil || l.Address() != was.Address() || l.FailedGTID != was.FailedGTID {
		return false
	}
	// MySQL's error text names the worker, which differs from one attempt to the next.
	return gtid.Single(l.FailedGTID) != "" || l.SQLError == was.SQLError && l.Executed == was.Executed
}

// skipIsExact requires that the server can skip exactly this transaction. With several GTID domains, MariaDB's parallel
// appliers leave the next transaction undefined. The skip counter is rejected while they are on; right after they are
// switched off it hits a transaction that was already applied, and the position moves back (seen on 10.11).
func skipIsExact(c *Case) actions.Check {
	const text = "the server can skip this transaction and no other"
	l := c.failedLink()
	if c.node.Sample.Server.Flavour == model.FlavourMariaDB {
		threads, known := c.node.Running("slave_parallel_threads")
		domains := len(gtid.Parse(l.DoneGTID))
		switch {
		case !l.GTID || domains < 2:
		case !known:
			return actions.Unproven(text, "slave_parallel_threads has not been read yet").RefusedAs("settings-unread")
		case threads != "0" || l.RelayPos.V <= logHeader:
			return actions.Require(false, text, fmt.Sprintf("with parallel appliers and %s it cannot tell the next one: "+
				"STOP ALL SLAVES, SET GLOBAL slave_parallel_threads = 0, START ALL SLAVES, and skip where it stops again", humanize.Count(domains, "GTID domain"))).RefusedAs("parallel-domains")
		}
		return actions.Require(true, text, "it is the next one to be applied")
	}
	mode, known := c.node.Running("gtid_mode")
	switch {
	case !known:
		return actions.Unproven(text, "gtid_mode has not been read yet").RefusedAs("settings-unread")
	case !c.node.WithoutGalera():
		return actions.Require(false, text, "with Galera for MySQL, only this member would consider it applied").RefusedAs("mysql-galera")
	case gtid.Single(l.FailedGTID) != "":
	case !equal(mode, "OFF"):
		return actions.Unproven(text, "its GTID is not reported").RefusedAs("gtid-unknown")
	case !commitsInOrder(c.node):
		return actions.Require(false, text, "parallel appliers may have left others out: set replica_preserve_commit_order=ON").RefusedAs("commit-order")
	}
	return actions.Require(true, text, "it is known by its GTID, or the next one")
}

// logHeader is the offset of the first event of a binary log, which is not a transaction.
const logHeader = 4

// commitsInOrder reports whether a MySQL replica commits in the order of its source. Releases before 8.0.26 name these
// variables differently.
func commitsInOrder(n *model.Node) bool {
	order, _ := n.Running("replica_preserve_commit_order")
	workers, _ := n.Running("replica_parallel_workers")
	return model.ParseFlag(order) == model.On || workers == "0" || workers == "1"
}

func verifySkipped(c *Case) (actions.Stage, string) {
	if c.settledLinks() == nil {
		return actions.Verifying, tooEarly
	}
	was := (&Case{node: c.before}).failedLink()
	l := linkOf(c.node, was.Connection)
	switch {
	case l == nil:
		return actions.Verifying, "The link of " + c.node.Name + " is gone."
	case l.Running():
		return actions.Done, "The transaction is skipped. Both threads run, and " + c.node.Name + " is at " +
			linkPosition(l) + "."
	case l.SQLError.Code != 0 && atSameEvent(l, was):
		return actions.Wrong, "Replication still stops at the same event."
	case l.SQLError.Code != 0:
		return actions.Wrong, withError("The transaction is skipped, but another event has stopped replication",
			l.SQLError)
	case l.Applies == model.On && l.IOError.Code != 0:
		return actions.Done, withError("The transaction is skipped, but "+c.node.Name+" receives nothing", l.IOError)
	}
	return actions.Verifying, linkSentence(l)
}
