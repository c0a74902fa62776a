package nodes

import (
	"cmp"
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge/effect"
	"github.com/galeratop/galeratop/model/mark"
)

// threadRows start and stop one link of several, or one thread of a link.
var threadRows = []*nodeRow{
	{
		id: "start-link", name: "Start one link or thread", title: "Start {value} on {node}",
		does:  effect.Opens,
		about: "starts only receiving or only applying, or one of several links", level: actions.LevelNode, needsLinks: true, allowsPlain: true, opposite: "stop-link",
		ask:        &question{choices: partsThat(isStopped), about: "link or thread", current: linksNow},
		statements: []statementSpec{{isCommand: true, script: func(c *Case) []string { return c.partStatement("START") }}},
		checks: []Check{
			Answers, knowsLinks,
			partCheck("link-changed", "its link is unchanged since planning", samePart),
			partCheck("link-running", "it is stopped", func(_ *Case, p *part) (bool, string) { return isStopped(p), linkState(p.link) }),
			partCheck("taken-over", "no other member has continued from there", func(c *Case, p *part) (bool, string) {
				why := c.takenOver(p.link)
				return why == "" || !p.applies(), cmp.Or(why, linkPosition(p.link))
			}),
			// MariaDB discards the relay logs even if only the applier is started (seen on 10.11).
			partCheck("relay-log-loss", "what it has received but not applied can be sent again", func(c *Case, p *part) (bool, string) {
				why := c.relayLogLoss(p.link)
				return why == "" || !p.link.Idle(), cmp.Or(why, "nothing is waiting, or the source answers")
			}),
		},
		effects: func(c *Case) []string {
			p := c.selectedPart()
			switch {
			case p == nil:
				return nil
			case !p.applies() && p.link.Applies != model.On:
				return []string{c.node.Name + " receives but applies nothing, so its relay logs grow until applying " +
					"is started too."}
			case !p.applies():
				return []string{c.node.Name + " receives again, from " + p.link.Received.String() + "."}
			}
			out := []string{c.node.Name + " applies again, from " + linkPosition(p.link) + "."}
			if !p.receives() && p.link.Receives == model.Off {
				out = append(out, "Nothing new arrives until receiving is started too.")
			}
			if e := p.link.SQLError; e.Code != 0 {
				out = append(out, stopsAgain(e))
			}
			return out
		},
		verify:      "The link is watched until the chosen threads run, or report an error.",
		checkEffect: verifyPartStarted, verifyTimeout: 30 * time.Second,
		undoWith: func(c *Case) (id, value string) { return "stop-link", c.changedPart(isStopped) },
	},
	{
		id: "stop-link", name: "Stop one link or thread", title: "Stop {value} on {node}",
		does:  effect.Adjusts,
		about: "stops only receiving or only applying, or one of several links", level: actions.LevelNode, needsLinks: true, allowsPlain: true, opposite: "start-link",
		ask:        &question{choices: partsThat(isRunning), about: "link or thread", current: linksNow},
		statements: []statementSpec{{isCommand: true, script: func(c *Case) []string { return c.partStatement("STOP") }}},
		checks: []Check{
			Answers, knowsLinks,
			partCheck("link-changed", "its link is unchanged since planning", samePart),
			partCheck("link-stopped", "it runs", func(_ *Case, p *part) (bool, string) { return isRunning(p), linkState(p.link) }),
			partCheck("relay-log-loss", "what it has received but not applied can be sent again", func(c *Case, p *part) (bool, string) {
				why := c.relayLogLoss(p.link)
				return why == "" || !p.isLast(), cmp.Or(why, "nothing is waiting, or the source answers")
			}),
		},
		risks: func(c *Case) []string {
			p := c.selectedPart()
			if p == nil {
				return nil
			}
			out := []string{c.noMoreWrites(c.SourceName(p.link), "")}
			if !p.receives() {
				out = append(out, c.node.Name+" keeps receiving, so relay logs grow on its disk.")
			}
			return out
		},
		effects: func(c *Case) []string {
			if p := c.selectedPart(); p != nil && !p.applies() {
				return []string{"What " + c.node.Name + " has received is still applied."}
			}
			return nil
		},
		verify:      "The link is watched until the chosen threads have stopped.",
		checkEffect: verifyPartStopped, verifyTimeout: 30 * time.Second,
		undoWith: func(c *Case) (id, value string) { return "start-link", c.changedPart(isRunning) },
	},
}

// part is a link of a node, or one of its two threads.
type part struct {
	link   *model.Source
	thread string // IO_THREAD or SQL_THREAD; "" for both
	name   string
}

func (p *part) receives() bool { return p.thread != "SQL_THREAD" }
func (p *part) applies() bool  { return p.thread != "IO_THREAD" }

func isStopped(p *part) bool {
	return p.receives() && p.link.Receives == model.Off || p.applies() && p.link.Applies == model.Off
}

func isRunning(p *part) bool {
	return p.receives() && p.link.Receives != model.Off || p.applies() && p.link.Applies != model.Off
}

// isLast reports whether both threads are stopped once this one is.
func (p *part) isLast() bool {
	return (p.receives() || p.link.Receives == model.Off) && (p.applies() || p.link.Applies == model.Off)
}

// parts returns everything that can be started or stopped separately. A whole link counts only if there are several;
// otherwise start-replication and stop-replication cover it.
func (c *Case) parts() []part {
	links := c.node.Links()
	out := make([]part, 0, 3*len(links))
	for i := range links {
		from := "from " + linkName(c.node, &links[i], c.SourceName(&links[i]))
		if len(links) > 1 {
			out = append(out, part{&links[i], "", "replication " + from})
		}
		out = append(out, part{&links[i], "IO_THREAD", "receiving " + from}, part{&links[i], "SQL_THREAD", "applying " + from})
	}
	return out
}

// selectedPart returns nil if nothing is selected yet or the part is gone.
func (c *Case) selectedPart() *part {
	all := c.parts()
	if i := slices.IndexFunc(all, func(p part) bool { return p.name == c.value }); i >= 0 {
		return &all[i]
	}
	return nil
}

func partsThat(qualify func(*part) bool) func(*Case) []string {
	return func(c *Case) []string {
		var out []string
		for _, p := range c.parts() {
			if qualify(&p) {
				out = append(out, p.name)
			}
		}
		return out
	}
}

// changedPart returns the name of the part that the action actually changes. An undo must leave alone a thread that was
// already running, or already stopped.
func (c *Case) changedPart(was func(*part) bool) string {
	p := c.selectedPart()
	if p == nil || c.before == nil {
		return ""
	}
	old := linkOf(c.before, p.link.Connection)
	if old == nil {
		return ""
	}
	changed := ""
	for _, one := range c.parts() {
		if one.link.Connection != p.link.Connection || one.thread == "" || p.thread != "" && one.thread != p.thread || !was(&part{link: old, thread: one.thread}) {
			continue
		}
		if changed != "" {
			return p.name // both
		}
		changed = one.name
	}
	return changed
}

func linksNow(c *Case) string {
	links := c.node.Links()
	out := make([]string, len(links))
	for i := range links {
		out[i] = linkState(&links[i])
	}
	return humanize.And(out)
}

// partStatement returns START SLAVE 'name' IO_THREAD, or START REPLICA IO_THREAD FOR CHANNEL 'name'.
func (c *Case) partStatement(verb string) []string {
	p := c.selectedPart()
	if p == nil {
		return nil
	}
	return []string{c.linkStatement(p.link, verb, p.thread)}
}

// partCheck wraps a precondition on the selected part. It is met until one is selected.
func partCheck(code, text string, met func(*Case, *part) (bool, string)) Check {
	return func(c *Case) actions.Check {
		p := c.selectedPart()
		switch {
		case c.value == "":
			return actions.Require(true, text, "nothing was chosen yet")
		case p == nil:
			return actions.Require(false, text, "there is no "+c.value).RefusedAs("part-gone")
		}
		ok, found := met(c, p)
		return actions.Require(ok, text, found).RefusedAs(code)
	}
}

func samePart(c *Case, p *part) (ok bool, found string) {
	was := linkOf(c.before, p.link.Connection)
	return was == nil || was.Address() == p.link.Address(), "it uses " + c.SourceName(p.link)
}

func verifyPartStarted(c *Case) (actions.Stage, string) {
	p := c.selectedPart()
	if c.settledLinks() == nil || p == nil {
		return actions.Verifying, tooEarly
	}
	l := p.link
	switch {
	case (!p.receives() || l.Receives == model.On) && (!p.applies() || l.Applies == model.On):
		return actions.Done, linkSentence(l) + " The link is at " + linkPosition(l) + "."
	case p.applies() && l.Applies == model.Off && l.SQLError.Code != 0:
		return actions.Wrong, withError("Replication stopped again", l.SQLError)
	case p.receives() && l.Receives != model.On && l.IOError.Code != 0:
		return actions.Wrong, withError(c.node.Name+" cannot receive", l.IOError)
	}
	return actions.Verifying, linkSentence(l)
}

func verifyPartStopped(c *Case) (actions.Stage, string) {
	p := c.selectedPart()
	if c.freshLinks() == nil || p == nil {
		return actions.Verifying, linksUnread
	}
	if isRunning(p) {
		return actions.Verifying, linkSentence(p.link)
	}
	return actions.Done, linkSentence(p.link) + " The link is at " + linkPosition(p.link) + "."
}

func stopsAgain(e model.ReplicationError) string {
	return withError("Unless its cause is removed, the same event stops replication again", marked(e))
}

// marked returns an error whose text privacy mode can hide.
func marked(e model.ReplicationError) model.ReplicationError {
	e.Text = mark.Message(e.Text)
	return e
}
