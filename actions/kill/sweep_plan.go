package kill

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/mark"
	"github.com/galeratop/galeratop/model/overload"
)

// codeOrderedKills refuses repeated kills on a release that replicates each.
const codeOrderedKills = "kill-in-total-order"

// CodeInCall refuses any kill inside a CALL that a person has not chosen for that thread.
const CodeInCall = "inside-procedure"

// CodeHasChanges refuses to kill all copies of a statement whose transactions have changed rows.
const CodeHasChanges = "has-changed-rows"

func init() {
	actions.Register(
		&actions.Action{
			ID: model.StopStatement, Independent: true, Concurrent: true, Replan: Unchanged,
			Execute: executeKills,
		},
		&actions.Action{ID: model.CloseIdle, Independent: true, Concurrent: true, Replan: Unchanged, Execute: executeKills},
	)
}

// Unchanged replans a Job. No snapshot changes a selector: it is resolved on the servers.
func Unchanged(_ *model.Snapshot, _ actions.Session, p *actions.Plan, _ int) *actions.Plan {
	return new(*p)
}

// Plan returns the plan to kill what the selector covers.
func (v *Survey) Plan(s *model.Snapshot, session actions.Session, order Order) *actions.Plan {
	p, kills := v.NewPlan(s, session), v.kills(order)
	p.Action, p.Subject, p.Title = model.StopStatement, kills, v.title()+" on "+v.NodeNames(s)
	p.AddRisk(Dangers(v.NodesIn(s), overload.NoSign, false)...)
	if v.Idle {
		p.Action = model.CloseIdle
		p.Steps = []actions.Step{v.Step(s, v.idleStep())}
		v.addIdleEffects(p)
		v.addSlotEffects(s, p)
	} else {
		p.Steps = []actions.Step{v.Step(s, "KILL for each copy of statement "+v.Digest())}
		v.addKillEffects(s, p)
	}
	v.addOrder(s, p, kills)
	if v.Origin.Session == 0 {
		v.CheckKills(s, p)
	}
	if len(v.Nodes) == 0 {
		p.Title, p.Steps = "Kill this statement", nil
	}
	p.Split(&p.Refused)
	return p
}

func (v *Survey) title() string {
	switch {
	case v.Filter != nil:
		return "Kill the statements that match this filter"
	case v.Idle && v.Host != "" && !v.Broad:
		return "Close the idle connections of " + mark.User(v.User) + " from " + mark.Host(v.Host)
	case v.Idle:
		return "Close the idle connections of " + mark.User(v.User)
	case v.Holders:
		return "Fail each run of this job of " + mark.User(v.User)
	case v.Table != "":
		return "Kill the slow SELECTs of " + mark.User(v.User) + " from " + mark.Label(v.Table)
	}
	return "Kill this statement of " + mark.User(v.User)
}

// MayBroaden reports whether Selector.Broad makes a difference.
func (v *Survey) MayBroaden() bool { return v.Idle || (v.sparesEither() && !v.Holders) }

func (v *Survey) sparesEither() bool { return v.MostAutocommit || v.mostInTransactions }

// MayRepeat reports whether the nodes can take a stream of kills.
func (v *Survey) MayRepeat(s *model.Snapshot) bool {
	return !slices.ContainsFunc(v.NodesIn(s), (*model.Node).OrdersKills)
}

func (v *Survey) addOrder(s *model.Snapshot, p *actions.Plan, order *Kills) {
	if order.throttles {
		p.AddEffect("The oldest copy on each node runs on, so some clients are served.")
	}
	switch {
	case v.Idle && v.victims == 0 && v.spared[inUse] == 0 && v.spared[mayHold] > 0:
		const text = "the idle connections may have changes or a lock. Kill them in the Queries pane, " +
			"which shows what that rolls back"
		p.Reject(actions.NewRefusal(actions.CodeNothingToDo, text))
	case v.Call != overload.NoSign && v.victims == 0:
		const text = "it may run inside a stored procedure (%s), which a kill would end halfway. Find its index"
		p.Reject(actions.NewRefusal(CodeInCall, fmt.Sprintf(text, v.Call)))
	case v.HasChanges && v.victims == 0 && !v.Holders:
		const text = "its transactions have changed rows, and a kill of all copies could leave half of each " +
			"committed. Find its index, or select threads in Queries"
		p.Reject(actions.NewRefusal(CodeHasChanges, text))
	case order.Lasts > 0 && !v.MayRepeat(s):
		p.Reject(actions.NewRefusal(codeOrderedKills, inOrder+". Kill once, and fix the statement or the application"))
	case order.Lasts > 0:
		p.AddEffect(order.Duration())
	case v.victims == 0 && !v.Idle:
		p.Reject(actions.NewRefusal(actions.CodeNothingToDo, v.whyNoVictim()))
	}
}

const inOrder = "this release of MariaDB runs each KILL in total order (MDEV-29293), which pauses all commits"

// Dangers returns the worst risks of any plan that kills on some nodes. call is the sign that a victim shows, if any.
func Dangers(nodes []*model.Node, call overload.Sign, closes bool) (lines []string) {
	const (
		halves = "The statement may run inside a stored procedure (%s). The CALL then ends halfway, and its " +
			"client can commit that half."
		repeats = "The statement may run inside a stored procedure (%s). A proxy or the application can send " +
			"the CALL again, and repeat what it has committed."
	)
	switch {
	case call != overload.NoSign && closes:
		lines = append(lines, fmt.Sprintf(repeats, call))
	case call != overload.NoSign:
		lines = append(lines, fmt.Sprintf(halves, call))
	}
	if slices.ContainsFunc(nodes, (*model.Node).OrdersKills) {
		lines = append(lines, humanize.Join(inOrder, "Behind a blocked applier, the KILL may end nothing."))
	}
	return lines
}

func (v *Survey) addIdleEffects(p *actions.Plan) {
	const text = "Those idle for %s are closed, now %d of the account's %d. " +
		"A client that uses one again gets an error."
	p.AddRisk(fmt.Sprintf(text, humanize.Span(v.leastIdle()), v.victims, v.Connections))
	p.AddUnknownRisk(IdleUnknown)
	parts, spared := v.sparedParts()
	if rest := v.Connections - v.victims - spared; rest > 0 {
		parts, spared = append(parts, humanize.Number(rest, "is", "are")+" busy or from another host"), spared+rest
	}
	addSpared(p, parts, humanize.Number(spared, "connection stays", "connections stay")+" open")
	if v.Origin.Session != 0 {
		p.AddEffect("The admin port of " + v.Origin.Balancer + " closes them, which frees its pool.")
	}
	if !v.Broad {
		p.AddEffect("The key + also closes the idle connections from other hosts.")
	}
	if v.originsErr != nil {
		why := mark.Message(model.Printable(v.originsErr.Error(), 200))
		p.AddUnknown("It is not known which hosts are behind a balancer (" + why + ").")
	}
}

// sparedParts counts the threads that are left alone, for each reason and in all.
func (v *Survey) sparedParts() (parts []string, total int) {
	for why, count := range v.spared {
		runsStatement := reason(why) == tooLong || reason(why) == otherAccount
		if count > 0 && (!v.Idle || !runsStatement) {
			parts, total = append(parts, humanize.Number(count, "is", "are")+" "+reasonTexts[why]), total+count
		}
	}
	return parts, total
}

func addSpared(p *actions.Plan, parts []string, lead string) {
	if len(parts) > 0 {
		p.AddEffect(lead + ": " + humanize.And(parts) + ".")
	}
}

// IdleUnknown is what cannot be known when an idle connection is closed.
const IdleUnknown = "An idle connection may have an unseen temporary table, GET_LOCK, LOCK TABLES or BEGIN, " +
	"or be used again just before its KILL."

// NoQueryIDs is what cannot be known of a KILL QUERY on a node that LacksQueryIDs.
const NoQueryIDs = "This server has no query IDs. If the statement ends in the millisecond between the last check " +
	"and its KILL, the session's next statement is killed instead."

// LacksQueryIDs reports whether a KILL QUERY on a node can name only the thread.
func LacksQueryIDs(n *model.Node) bool { return n.Sample.Server.Flavour != model.FlavourMariaDB }

func (v *Survey) whyNoVictim() string {
	for why, count := range v.spared[:otherAccount] {
		if count > 0 {
			return humanize.Count(count, "thread") + " cannot be killed, since " +
				humanize.Agree(count, "it is ", "they are ") + reasonTexts[why]
		}
	}
	return "no thread runs it now"
}

func (v *Survey) addKillEffects(s *model.Snapshot, p *actions.Plan) {
	if v.Holders {
		v.addHolderEffects(p)
		return
	}
	whose := "The requests that send it fail"
	if v.Filter == nil {
		whose = "The requests of " + mark.User(v.User) + " that send it fail"
	}
	killed := humanize.Number(v.victims, "copy is", "copies are") + " killed on " + actions.Names(v.Busy(s))
	p.AddRisk(whose + " with error 1317. " + killed + ".")
	if v.sparesTransactions() {
		p.AddEffect("A copy in a transaction that has only read may be other work, so only + kills it.")
	}
	p.AddEffect(SparesChanges)
	parts, spared := v.sparedParts()
	addSpared(p, parts, humanize.Number(spared, "more copy is", "more copies are")+" left alone")
	if slices.ContainsFunc(v.NodesIn(s), LacksQueryIDs) {
		p.AddUnknown(NoQueryIDs)
	}
}

// NewPlan begins the plan of a Job.
func (v *Survey) NewPlan(s *model.Snapshot, session actions.Session) *actions.Plan {
	p := BlankPlan(s, session, cmp.Or(v.Nodes...))
	p.Verify = "The service that the clients get is measured before and after."
	if nodes := v.NodesIn(s); p.Level == actions.LevelNode && len(nodes) == 1 {
		p.Word = actions.ConfirmName(s, nodes[0])
	}
	if err := errors.Join(v.unread...); err != nil {
		text := "the threads could not be read on " + mark.Message(model.Printable(err.Error(), 300))
		p.AddUnknown(humanize.Sentence(text))
		if len(v.Nodes) == 0 {
			p.Reject(actions.NewRefusal(actions.CodeUnreachable, text))
		}
	}
	if len(v.Nodes) == 0 {
		p.Reject(actions.NewRefusal(actions.CodeNothingToDo, v.whyNoVictim()))
	}
	return p
}

// BlankPlan begins a plan that is confirmed by the name of the cluster, or of a node without one.
func BlankPlan(s *model.Snapshot, session actions.Session, node string) *actions.Plan {
	name := cmp.Or(session.Cluster, s.Cluster)
	p := &actions.Plan{Cluster: name, Word: name, Level: session.Raise(actions.LevelNode), Tick: s.Tick, Session: session}
	if n := s.Node(node); name == "" && n != nil { // a server without Galera has no cluster name
		p.Word = actions.ConfirmName(s, n)
	}
	if session.ReadOnly {
		p.Reject(actions.NewRefusal(actions.CodeReadOnly, actions.ReadOnly))
	}
	return p
}

// Step is one for all nodes, since they are swept at the same time.
func (v *Survey) Step(s *model.Snapshot, text string) actions.Step {
	return actions.Step{Node: cmp.Or(v.Nodes...), Name: v.NodeNames(s), Text: text}
}

// CheckKills adds what the account needs for the threads of another one.
func (v *Survey) CheckKills(s *model.Snapshot, p *actions.Plan, more ...actions.Step) {
	for _, n := range v.Busy(s) {
		if v.foreign || (v.Filter == nil && n.Sample.Server.User != v.User) {
			more = append(more, actions.Step{Node: n.ID, Text: "KILL QUERY"})
		}
	}
	p.CheckPrivileges(s, more)
}

// NodeNames names the nodes of NodesIn.
func (s *Selector) NodeNames(in *model.Snapshot) string {
	nodes := s.NodesIn(in)
	if len(nodes) > 1 && slices.Equal(nodes, in.Members().Nodes) {
		return "all nodes"
	}
	return actions.Names(nodes)
}
