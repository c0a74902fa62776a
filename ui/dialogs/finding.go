package dialogs

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"github.com/galeratop/galeratop/actions/accountlimit"
	"github.com/galeratop/galeratop/actions/kill"
	"github.com/galeratop/galeratop/actions/nodes"
	"github.com/galeratop/galeratop/actions/queryrule"
	"github.com/galeratop/galeratop/actions/storm"
	"github.com/galeratop/galeratop/actions/variables"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/dialect"
	"github.com/galeratop/galeratop/model/threads"
	"github.com/galeratop/galeratop/ui/console"
)

// killActions lists the remedies that kill a thread, by action ID.
var killActions = map[string]struct {
	kind kill.Kind
	name string
}{
	"kill-query":      {kill.Query, "kill the query of"},
	"kill-connection": {kill.Connection, "kill the connection of"},
}

// overloadActions names the remedies that are no actions of package nodes. Most aim at a statement or an account.
var overloadActions = map[string]string{
	model.StopStatement: "find its index, or kill it", model.CloseIdle: "close the idle connections",
	model.FindIndex: "find its index", model.JustExplain: "find its index", model.LiftLimit: "lift the limit",
	model.RefuseStatement: "find its index, or divert it in ProxySQL", model.RemoveQueryRule: "remove the rule",
	model.RaiseConnections: "raise max_connections", model.WriteOptionFile: "move its values",
	model.Retire: "finish retiring it",
}

// RemedyNode returns the node that a finding's action targets, or nil if the action or the node is unknown.
func RemedyNode(s *console.Console, f *model.Finding) *model.Node {
	_, kills := killActions[f.Action]
	if nodes.NameOf(f.Action)+overloadActions[f.Action] == "" && (!kills || f.Thread == 0) {
		return nil
	}
	if n := s.Present().Node(f.About); n != nil {
		return n
	}
	if len(f.Nodes) == 0 {
		return nil
	}
	return s.Present().Node(f.Nodes[0])
}

// RemedyName describes a finding's action, such as "resync db2". It returns "" if there is none.
func RemedyName(s *console.Console, f *model.Finding) string {
	n := RemedyNode(s, f)
	if n == nil {
		return ""
	}
	switch kill, kills := killActions[f.Action]; {
	case kills && len(f.Blame.Threads) > 1:
		return "end the backup on " + n.Name
	case f.Action == model.ListLocks:
		return "have " + n.Name + " list its locks"
	case kills && f.Rivals != nil:
		return fmt.Sprintf("as a guess, %s thread %d on %s", kill.name, f.Thread, n.Name)
	case kills:
		return fmt.Sprintf("%s thread %d on %s", kill.name, f.Thread, n.Name)
	}
	if f.Blame.Holders {
		return "end each run of the job"
	}
	return cmp.Or(overloadActions[f.Action], f.Action+" "+n.Name)
}

// Remedy asks whether to run the action of a finding.
func Remedy(s *console.Console, f *model.Finding) {
	n := RemedyNode(s, f)
	why := s.WhyReadOnly()
	kill, kills := killActions[f.Action]
	switch {
	case n == nil:
		s.Notify("galeratop has no action for this")
	case why != "" && !storm.HelpsReadOnly(s.Present(), f):
		s.Notify(RemedyName(s, f) + ": " + why)
	case f.Action == dialect.TraceAction && len(sweeps(s)) > 0: // the statements that fail are those that we kill
		s.Mode = &RunMode{Run: sweeps(s)[0], Under: s.Mode}
	case kills:
		killThreads(s, n, append([]uint64{f.Thread}, f.Blame.Threads...), kill.kind)
	case f.Action == model.RemoveQueryRule:
		removeQueryRule(s, f.Blame.QueryRule)
	case f.Action == model.LiftLimit:
		liftLimit(s, n, f.Blame.User)
	case f.Action == model.RaiseConnections:
		raiseConnections(s, n, f.Blame.MaxConnections)
	case f.Action == model.WriteOptionFile:
		ProposeSetting(s, variables.Order{Node: n.ID, Move: true})
	case overloadActions[f.Action] != "" && f.Action != model.Retire:
		relieve(s, f)
	default:
		startActionByID(s, n.ID, f.Action)
	}
}

// relieve proposes the kills of a finding, or leads to the statement's index if they run already or would do harm.
func relieve(s *console.Console, f *model.Finding) {
	hint := kill.Selector{
		Form: f.Blame.Form, Table: f.Blame.Table, User: f.Blame.User, Host: f.Blame.Host,
		Idle: f.Action == model.CloseIdle, Nodes: f.Nodes, Together: !f.Blame.Holders,
		Holders: f.Blame.Holders, IdleFor: f.Blame.IdleFor, IdleForAll: f.Blame.IdleForAll,
	}
	for _, r := range sweeps(s) {
		status, _ := kill.StatusOf(r.Plan)
		if status.Includes(&hint) {
			leadToIndex(s, r)
			return
		}
	}
	p := &sweepProposal{looker: looker{hint: hint}, cures: true}
	switch f.Action {
	case model.JustExplain:
		p.step, p.cures = storm.Index, false
	case model.FindIndex:
		p.premise = storm.MustNotKill
	}
	proposeSweep(s, p)
}

// leadToIndex shows the plan of a run's statement, above the figures of that run.
func leadToIndex(s *console.Console, r *console.Running) {
	s.Mode = &RunMode{Run: r, Under: s.Mode}
	if status, _ := kill.StatusOf(r.Plan); status.Example.Process != nil {
		Propose(s, &sweepProposal{survey: &storm.Survey{Survey: status.Survey}, step: storm.Index})
	}
}

// removeQueryRule proposes that for the rule of another console. Our own leads to its index, and Ctrl-E removes it.
func removeQueryRule(s *console.Console, rule model.QueryRule) {
	for _, r := range sweeps(s) {
		if status, is := queryrule.StatusOf(r.Plan); is && status.Rule.Same(rule) {
			leadToIndex(s, r)
			return
		}
	}
	Propose(s, &ChangeProposal{Session: s.Session(), First: queryrule.PlanRemoval(s.Present(), s.Session(), rule)})
}

// killThreads proposes to kill those of some threads that still exist.
func killThreads(s *console.Console, n *model.Node, ids []uint64, kind kill.Kind) {
	chosen := slices.DeleteFunc(threads.Threads(s.Snap), func(t threads.Thread) bool {
		return t.Node.ID != n.ID || !slices.Contains(ids, t.ID)
	})
	if len(chosen) == 0 {
		s.Notify(fmt.Sprintf("thread %d on %s has already ended", ids[0], n.Name))
		return
	}
	Kill(s, chosen, kind)
}

func raiseConnections(s *console.Console, n *model.Node, limit int64) {
	order := variables.Order{Name: "max_connections", Value: strconv.FormatInt(limit, 10), Node: n.ID}
	c := &ChangeProposal{Node: n.ID, Session: s.Session(), ExtraDemand: PlanDemand | model.SubjectSettings}
	c.First = variables.Plan(s.Present(), c.Session, order)
	Propose(s, c)
}

func liftLimit(s *console.Console, n *model.Node, user string) {
	limits := slices.DeleteFunc(slices.Clone(n.Found.Limited), func(l model.AccountLimit) bool { return l.User != user })
	if len(limits) == 0 {
		s.Notify("the limit has been lifted already")
		return
	}
	plan := accountlimit.PlanLift(s.Present(), s.Session(), n.ID, limits)
	Propose(s, &ChangeProposal{Node: n.ID, Session: s.Session(), First: plan})
}
