package nodes

import (
	"context"
	"slices"
	"strconv"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/traffic"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
	"github.com/galeratop/galeratop/model/judge/effect"
	"github.com/galeratop/galeratop/model/threads"
)

// drainRows send clients away from a node and let them back. Their statements follow the steps at the balancers, or precede
// them for an undrain.
var drainRows = []*nodeRow{
	{
		id: traffic.Drain, name: "Drain", title: "Drain {node}: send its clients elsewhere",
		does:  effect.TakesOut,
		about: "moves its clients to other nodes at the load balancers; the node stays a member", level: actions.LevelNode,
		opposite: traffic.Undrain,
		statements: []statementSpec{
			{setting: rejectQueries, to: "ALL", when: (*Case).rejectsOnly},
			{setting: rejectQueries, to: "ALL_KILL", when: (*Case).endsLostWrites},
			{setting: pxcMaintMode, to: "MAINTENANCE", when: (*Case).signalsMaintenance, isSignal: true},
			{setting: wsrepDesync, to: "ON", when: (*Case).signalsDesync, isSignal: true},
		},
		atBalancers: describeDrain, verify: verifyByValue, checkEffect: verifyDrained, rereadAll: true,
	},
	{
		id: traffic.DrainKill, name: "Drain and disconnect", title: "Drain {node} and disconnect its clients",
		does:  effect.TakesOut,
		about: "also closes their connections, and refuses new ones", level: actions.LevelNode, opposite: traffic.Undrain,
		statements: []statementSpec{
			{setting: rejectQueries, to: "ALL_KILL", when: (*Case).rejectsAtOnce},
			{setting: pxcMaintMode, to: "MAINTENANCE", when: (*Case).signalsMaintenance, isSignal: true},
			{setting: wsrepDesync, to: "ON", when: (*Case).signalsDesync, isSignal: true},
			{setting: rejectQueries, to: "ALL_KILL", when: (*Case).rejectsLast, needsNoSender: true},
		},
		atBalancers: describeDrain, verify: verifyByValue, checkEffect: verifyNoticed, rereadAll: true, verifyTimeout: 3 * traffic.DefaultWait,
	},
	{
		id: traffic.Undrain, name: "Undrain", title: "Undrain {node}: let clients back",
		does:  effect.Opens,
		about: "ends a drain: the node takes clients again", level: actions.LevelYes, opposite: traffic.Drain,
		statements: []statementSpec{
			{setting: rejectQueries, to: "NONE", when: resets(rejectQueries)},
			{flavours: []model.Flavour{model.FlavourPXC}, setting: pxcMaintMode, to: "DISABLED", when: resets(pxcMaintMode)},
			{setting: wsrepDesync, to: "OFF", when: resets(wsrepDesync)}, // last: health checks pass it from then on
		},
		checks:      []Check{Answers, settingKnown(rejectQueries), isPrimary},
		atBalancers: describeUndrain, verify: verifyByValue, checkEffect: verifyUndrained, verifyTimeout: 30 * time.Second,
	},
}

func (c *Case) answers() bool { return Answers(c).Verdict == actions.Met }

func (c *Case) isPXC() bool {
	return c.node.Sample != nil && c.node.Sample.Server.Flavour == model.FlavourPXC
}

// rejectsAtOnce reports whether errors are better for the node's clients than staying: their writes would be lost, or hang.
// An account that may not set that can still take it out at the balancers, which must not be held up.
func (c *Case) rejectsAtOnce() bool {
	if !c.drain.urgent || !c.answers() {
		return false
	}
	return !c.shift.Complete() || !actions.LacksPrivilege(c.node, "SET GLOBAL wsrep_reject_queries = ALL")
}

// endsLostWrites reports whether even a plain drain disconnects, because an open transaction can commit in spite of ALL
// and would then be lost with its side.
func (c *Case) endsLostWrites() bool {
	return c.rejectsAtOnce() && (c.drain.order.GivenUp || c.split())
}

func (c *Case) rejectsOnly() bool { return c.rejectsAtOnce() && !c.endsLostWrites() }

func (c *Case) rejectsLast() bool { return !c.drain.urgent && c.answers() }

// signals reports whether the server has to tell balancers that cannot be told from here.
func (c *Case) signals() bool { return c.answers() && !c.shift.Complete() }

func (c *Case) signalsMaintenance() bool { return c.signals() && c.isPXC() }

// signalsDesync chooses the one state that health checks notice on a server without pxc_maint_mode. It needs the group, and
// would hang on a node that is stuck.
func (c *Case) signalsDesync() bool {
	stuck := c.drain.urgent && !c.drain.order.GivenUp && !c.split()
	return c.signals() && !c.isPXC() && c.node.Status().InPrimary() && !stuck
}

func resets(l setting) func(*Case) bool {
	return func(c *Case) bool {
		_, known := l.value(c.node)
		return known && (!c.drain.order.Limited || slices.Contains(c.drain.resets, l.names[0]))
	}
}

// sets reports whether the action changes a setting in this case, unless it has that value already.
func (c *rowCase) sets(l setting) bool {
	return slices.ContainsFunc(c.row.statements, func(t statementSpec) bool {
		return slices.Equal(t.setting.names, l.names) && t.applies(c.Case)
	})
}

// drainLeavesAMember concerns the clients that no balancer moves. The pools of the balancers are checked with the shift.
func drainLeavesAMember(c *Case) actions.Check {
	found := anotherMemberServes(c)
	switch {
	case c.drain.order.GivenUp:
		return actions.Require(true, found.Text, "does not matter: its side is given up")
	case c.shift.Complete() || !c.answers():
		return actions.Require(true, found.Text, "each load balancer is checked for that")
	}
	return found
}

// describeDrain adds the preconditions and effects, which depend on what the balancers can do.
func describeDrain(c *rowCase, p *actions.Plan) {
	rejects, maintenance, desync := c.sets(rejectQueries), c.sets(pxcMaintMode), c.sets(wsrepDesync)
	if rejects || maintenance || desync || !c.shift.Reaches() {
		if p.Add(Answers(c.Case)); !c.answers() {
			return
		}
		p.Add(settingKnown(rejectQueries)(c.Case))
	}
	if c.split() {
		p.AddRisk("In this split brain, clients that move to another side miss what they have written on " +
			c.node.Name + ".")
	}
	if rejects {
		p.AddRisk(c.rejectRisks(maintenance || desync)...)
	}
	c.describeShift(p)
	if !rejects && !c.shift.Complete() {
		p.AddRisk("A balancer that checks only the port or the login keeps sending clients, and " + c.node.Name +
			" serves them.")
	}
	switch {
	case maintenance:
		p.AddEffect("ProxySQL, and clustercheck since 2022, send " + c.node.Name + " no new clients.")
	case desync:
		p.AddRisk(c.node.Name + " may fall behind, and a balancer may close its connections.")
		p.AddEffect(c.node.Name + " becomes Donor/Desynced, so clustercheck, ProxySQL and MaxScale " +
			"take it out, unless they allow donors.")
	}
	p.AddEffect(c.node.Name + " stays a member, keeps its vote and keeps applying writes.")
	if !c.shift.Complete() {
		p.AddUnknown("It is unknown how soon a load balancer that galeratop cannot change " +
			"notices, and where it sends the clients.")
	}
}

func (c *rowCase) rejectRisks(signalled bool) []string {
	if c.row.id == traffic.Drain && c.rejectsOnly() {
		return []string{
			"The clients of " + c.node.Name + " (" + Connections(c.node) + ") get error 1047 for every statement " +
				"that touches data.",
			"Open transactions (" + openTransactions(c.node) + " now) hold their locks until their connections end. " +
				"Their COMMIT is refused, but they can still commit under wsrep_dirty_reads or by SET autocommit = 1.",
		}
	}
	later := "Clients that still reach " + c.node.Name + " get error 1047."
	if signalled && !c.drain.urgent {
		later += " Health checks get " + humanize.Span(traffic.DefaultWait) + " to notice before that."
	}
	return []string{actions.LeavingClients(c.node.Name, Connections(c.node)), later}
}

// keepLastNode takes a signal back if no other node is left. Of two people who drain in the same instant, at least one sees
// the other's change afterwards.
func keepLastNode(ctx context.Context, r *actions.Run, l *actions.Link, t *nodeTarget, sent actions.Outcome) actions.Outcome {
	c, err := rereadCase(ctx, r, r.Plan.Subject.(*nodeSubject))
	if err != nil || l.Session == nil {
		return sent // the verification says so
	}
	rest := anotherMemberServes(c.Case)
	if rest.Verdict == actions.Met || (c.split() && slices.Contains(r.Plan.Declared, traffic.LosingSide(c.node.Name).Words)) {
		return sent
	}
	back := l.Apply(ctx, actions.ApplyTimeout, t.spec.setting.set(c.node, t.was))
	text := humanize.Join("Meanwhile "+rest.Evidence+", so the drain is taken back.", back.Text)
	return actions.Outcome{Stage: actions.Wrong, Code: rest.Code, Text: text, Ran: append(sent.Ran, back.Ran...)}
}

func describeUndrain(c *rowCase, p *actions.Plan) {
	if !c.answers() {
		return
	}
	if !c.drain.first.Begun() { // stopping half way would leave the balancers at odds
		p.Add(fitToServe(c))
	}
	p.AddEffect(c.node.Name + " accepts clients again.")
	if c.split() {
		p.AddRisk("In this split brain, what clients write on " + c.node.Name + " is lost unless its side is kept.")
	}
	c.describeShift(p)
	if !c.shift.Complete() {
		p.AddUnknownRisk("A balancer that fails back to " + c.node.Name + " may leave clients on its backup, " +
			"which makes two writers.")
	}
}

// fitToServe requires that clients find a node open and up to date once the action's own statements have run.
func fitToServe(c *rowCase) actions.Check {
	text, status := c.node.Name+" is Synced and has caught up", c.node.Status()
	for _, l := range []setting{rejectQueries, pxcMaintMode} {
		if value, ok := l.value(c.node); ok && !equal(value, l.undrained()) && !c.sets(l) {
			return actions.Require(false, text, "something else has set its "+l.name(c.node)+" to "+value).RefusedAs("closed")
		}
	}
	evidence := c.state() + ", with " + status.RecvQueue.Text() + " write-sets to apply"
	harm := "Clients read old data or wait, and a long queue blocks all writers once the node is back in flow control."
	code, why := "not-synced", judge.Reopened(c.Snapshot, c.node.ID)
	switch {
	case why == judge.Diverged, why.WrongSide():
		text, evidence, code = c.node.Name+" has the data that is kept", c.node.Name+": "+why.String(), "diverged"
		harm = "Clients of " + c.node.Name + " miss rows of the side that is kept, and their writes may be lost."
	case why == judge.Stale:
		code = traffic.CodeLagging
	case why != judge.Synced && (why != judge.AllowedDonor || !c.sets(wsrepDesync)):
	case c.refusesItsWriters():
		text, evidence, code = c.node.Name+" takes the writes that it would get", c.node.Name+" is read-only", "node-read-only"
		harm = "The writes that a balancer sends to " + c.node.Name + " fail with error 1290."
	default:
		return actions.Require(true, text, evidence)
	}
	out := actions.Require(false, text, evidence).RefusedAs(code)
	if !c.drain.order.Limited {
		out.Waivers = []actions.Waiver{{Risk: harm, Words: asItIs(c.node), Deliberate: true}}
	}
	return out
}

// refusesItsWriters reports whether an undrain would move writers from a node that takes writes to one that does not. A
// procedure only restores what was.
func (c *rowCase) refusesItsWriters() bool {
	ruling := judge.Of(c.Snapshot)
	writable := c.Others(func(n *model.Node) bool { return ruling.Reason(n.ID, model.PoolWrites) == judge.Synced })
	return !c.drain.order.Limited && judge.ReadOnly(c.node) == model.On && len(writable) > 0 && c.shift.SendsWrites()
}

func asItIs(n *model.Node) string { return "return " + n.Name + " as it is" }

// Connections describes how many connections a node has open, besides those of this process.
func Connections(n *model.Node) string {
	if !n.Status().ThreadsConnected.Known {
		return "an unknown number"
	}
	clients, monitors := threads.Connections(n.Sample)
	return humanize.Count(int(clients.V+monitors), "connection")
}

func openTransactions(n *model.Node) string {
	t := n.Sample.Slow.Transactions
	if t == nil || t.Error != "" {
		return "an unknown number"
	}
	if !t.Complete() {
		return "at least " + strconv.Itoa(len(t.Rows)+t.Left)
	}
	return strconv.Itoa(len(t.Rows))
}

func verifyDrained(c *Case) (actions.Stage, string) {
	open := " It still has " + Connections(c.node) + ", besides galeratop's own."
	if !c.node.Status().ThreadsConnected.Known {
		open = ""
	}
	switch {
	case actions.RejectsQueries(c.node) && c.awaitsReconnect():
		return actions.Verifying, c.node.Name + " has not answered again yet."
	case actions.RejectsQueries(c.node):
		return actions.Done, c.node.Name + " rejects clients." + open
	case !c.isPXC() && c.node.Status().State() == model.StateSynced:
		return actions.Verifying, "wsrep_desync is ON, but the state is still Synced."
	}
	return actions.Done, "Health checks can see that " + c.node.Name + " wants no clients." + open
}

// awaitsReconnect reports whether the collector has yet to get over ALL_KILL, which ends its sessions too. Until then,
// the next step would take the node for dead.
func (c *Case) awaitsReconnect() bool {
	const longest = 3 * time.Second
	isBack := c.sentTo.Up() && c.sentTo.Sample.At.After(c.answeredAt)
	return judge.Disconnects(c.node) && !isBack && c.At.Sub(c.answeredAt) < longest
}

// verifyNoticed gives health checks their time before the server closes.
func verifyNoticed(c *Case) (actions.Stage, string) {
	if !actions.RejectsQueries(c.node) && c.At.Sub(c.sentAt) < traffic.DefaultWait {
		return actions.Verifying, "Health checks get " + humanize.Span(traffic.DefaultWait) + " to notice."
	}
	return verifyDrained(c)
}

func verifyUndrained(c *Case) (actions.Stage, string) {
	s := c.node.Status()
	// A state transfer or a backup may keep it desynced for hours.
	if isDesynced(c).Verdict != actions.Met && s.State() != model.StateSynced && s.DesyncCount.Or(0) == 0 {
		return actions.Verifying, catchingUp(c.node)
	}
	return actions.Done, c.node.Name + " takes clients again."
}
