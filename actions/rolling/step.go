package rolling

import (
	"cmp"
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/alter"
	"github.com/galeratop/galeratop/actions/nodes"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/hostnotes"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

// UpgradeName is the situation of a rolling upgrade.
const UpgradeName = "rolling-upgrade"

// situations holds the situation's ID and name, by whether servers are upgraded.
var situations = map[bool][2]string{
	false: {Name, "Rolling restart"},
	true:  {UpgradeName, "Rolling upgrade"},
}

// order returns the current order, or else the requested one.
func (a *Assistant) order() Order {
	if a.proc != nil {
		if o, err := OrderOf(a.proc); err == nil {
			return *o
		}
	}
	return a.Requested
}

func (a *Assistant) withSituation(m *steps.Move) *steps.Move {
	o := a.order()
	s := situations[o.Upgrade]
	m.Situation, m.Name = s[0], s[1]
	if o.Index != nil {
		m.Situation, m.Name = alter.Procedure, alter.Title(o.Index.IndexChange)
	}
	return m
}

// toStep converts a move into the step shown to the operator.
func (a *Assistant) toStep(s *model.Snapshot, m Move) *steps.Move {
	o := a.order()
	out := &steps.Move{
		Code: m.Code, Node: o.idOf(s, m.Node), Title: m.Why, Unattended: a.leads, Turns: a.turns(s, &o, m), Recover: m.Recover,
		Left: m.standing,
	}
	if m.Code == actions.CodeManaged {
		a.guide(out, s, &o)
	}
	switch {
	case m.Code == codeNeeded:
		back := a.neededStep(s, &m)
		back.Turns, back.Left = out.Turns, out.Left
		return back
	case m.Kind == Finished:
		out.Kind, out.Unattended = steps.Done, false
		out.Aborted = m.Code == codeAborted || m.Code == codeReverted
		out.Means, out.Lost = m.result, m.unexpected
		if m.undo != nil {
			out.Instead = a.undoStep(s, m.undo)
		}
	case m.Kind == Refused:
		a.showRefusal(out, m)
	case !a.begun:
		a.askToBegin(out, s, &o, m)
	case m.Attempt != nil:
		out.Kind, out.Means = steps.Ask, "The start failed because "+m.Attempt.String()
		out.Lost = []string{"Unless something has changed, the start fails the same way, which may cost a full SST."}
		out.Will = []string{m.Attempt.Cure(), "Continue once this is fixed. " + m.Node + " is then started again."}
		out.Question = a.question("continue once it is fixed", a.confirmWord(s), Abort)
		out.Question.Attempt = m.Attempt.ID
	case !a.leads:
		began := a.proc.At.Local().Format(time.DateTime)
		out.Kind, out.Means = steps.Ask, "The procedure was started at "+began+", and is not being run from here."
		if m.Kind != Stopped {
			out.Title = "Go on? " + m.Why
		} else if a.ran {
			out.Means = ""
		}
		out.Question = a.question("continue", a.confirmWord(s), Abort)
		if o.Index != nil && m.Kind == Stopped {
			offerWaysOut(out.Question, o.Index)
		}
	case m.Kind == Act:
		out.Kind, out.Plan, out.Agreed = steps.Act, m.Plan, true
		out.Order = &steps.Order{Node: out.Node, Action: m.Plan.Action}
		if m.maySST {
			out.Code, out.Agreed, out.Unattended = codeSSTRisk, false, false
			out.Means = m.Node + " can no longer be sure of an IST, and the restart was not confirmed for an SST."
		}
	default:
		out.Kind, out.Instead = steps.Watch, a.askWaiver(m)
	}
	return out
}

func (a *Assistant) showRefusal(out *steps.Move, m Move) {
	out.Kind = steps.Refused
	switch {
	case m.Waiver != nil:
		ask := a.askWaiver(m)
		out.Lost, out.Question = ask.Lost, ask.Question
		if a.begun {
			out.Question.Words, out.Question.Answers = "", append(out.Question.Answers, Abort)
			out.Question.Text, out.Question.Does = "override the check", otherAnswers
		}
	case !a.begun:
		out.Means = cmp.Or(out.Means, "Nothing was changed.")
	default:
		out.Means = humanize.Join(out.Means, "The procedure cannot continue. After abort, what is left can be undone.")
		out.Question = a.question("abort at this point", Abort)
	}
}

func (a *Assistant) askToBegin(out *steps.Move, s *model.Snapshot, o *Order, m Move) {
	do, _ := o.verb()
	out.Kind, out.Question = steps.Ask, a.question(do+" all servers in this order", a.confirmWord(s))
	if o.Index != nil {
		a.askForIndex(out, s, o)
	} else {
		out.Title = "Restart " + humanize.And(m.Left) + ", one after the other"
		if len(m.Left) == 1 {
			out.Title, out.Question.Text = "Restart "+m.Left[0], "restart it"
		}
		describeDrain(out, s, o)
		out.Will = slices.Concat(linkEffects(s), out.Will, describeOrder(o))
		a.describeSettings(out, s, o)
		if a.Hosts.Known() && host.TakesNotes(a.Hosts.Transport) {
			out.Will = append(out.Will, "A colleague can take over, through "+hostnotes.File+" on the hosts.")
		}
	}
	if m.Kind != Act {
		out.Will = append(out.Will, humanize.Join("The first step has to wait.", m.Why))
	}
}

// askWaiver returns the question that ends a wait, or nil. It is only offered: most balancers come back by themselves.
func (a *Assistant) askWaiver(m Move) *steps.Move {
	if m.Waiver == nil {
		return nil
	}
	return a.withSituation(&steps.Move{
		Kind: steps.Ask, Code: m.Code, Title: "Override it: " + m.Waiver.Words, Means: m.Why, Lost: []string{m.Waiver.Risk},
		Question: &steps.Question{Need: steps.NeedWords, Words: m.Waiver.Words, Answers: []string{m.Waiver.Words}, Risk: m.Waiver.Risk},
	})
}

// confirmWord returns what must be typed to confirm: the cluster's name as its servers report it.
func (a *Assistant) confirmWord(s *model.Snapshot) string {
	return cmp.Or(s.Cluster, a.Session.Cluster)
}

func (a *Assistant) question(text string, answers ...string) *steps.Question {
	return &steps.Question{Need: steps.NeedGo, Text: text, Answers: answers, Does: otherAnswers}
}

// otherAnswers says what the words do that a question offers beside its own.
var otherAnswers = map[string]string{
	Abort: "stop here", wordUndo: "take the change back", wordAtOnce: "see that plan", wordNodeByNode: "see that plan",
}

// idOf returns the ID of the member that had a name when the order was given.
func (o *Order) idOf(s *model.Snapshot, name string) string {
	for _, m := range o.Nodes {
		if n := m.in(s); n != nil && m.Name == name {
			return n.ID
		}
	}
	return ""
}

// turns lists the nodes in restart order.
func (a *Assistant) turns(s *model.Snapshot, o *Order, m Move) []steps.Turn {
	out := make([]steps.Turn, len(o.Nodes))
	for i, member := range o.Nodes {
		t := steps.Turn{Name: member.Name, Address: member.Address}
		t.State, t.Text = pastTurn(s, o, &m, member)
		switch {
		case t.Text != "":
		case o.Index != nil && o.Index.AtOnce: // it has no order
			t.Text = "waiting"
		case a.begun && m.Node == member.Name:
			t.State, t.Text = steps.Current, "its turn"
		case i == len(o.Nodes)-1 && i > 0 && mostWrites(s, member):
			t.Text = "goes last: most writes"
		default:
			t.Text = "waiting"
		}
		out[i] = t
	}
	return out
}

// pastTurn has no text for a member whose turn is now, or still to come.
func pastTurn(s *model.Snapshot, o *Order, m *Move, member Member) (steps.TurnState, string) {
	done := slices.IndexFunc(m.Done, func(d Outcome) bool { return d.Node == member.Name })
	switch n := member.in(s); {
	case m.Code == codeReverted && m.Node == member.Name:
		return steps.FinishedAtCost, "back with its old file"
	case m.Code == codeReverted && done < 0:
		return steps.Pending, "not touched"
	case done < 0:
	case o.Index == nil:
		return cameBack(&m.Done[done])
	case n != nil && alter.IsAbsent(n):
		return steps.Finished, "when it rejoins"
	case m.Node != member.Name:
		return steps.Finished, "done"
	}
	return steps.Pending, ""
}

// cameBack summarises an outcome. Only IST, or having missed nothing, counts as planned.
func cameBack(o *Outcome) (steps.TurnState, string) {
	switch o.Came {
	case actions.ArrivalIST:
		return steps.Finished, "done, by IST"
	case actions.ArrivalCurrent:
		return steps.Finished, "done, nothing was missed"
	case actions.ArrivalSST:
		return steps.FinishedAtCost, "done, by SST"
	}
	return steps.FinishedAtCost, "done: " + o.Text
}

// mostWrites reports whether a node clearly sends more write-sets than any other.
func mostWrites(s *model.Snapshot, m Member) bool {
	i := slices.IndexFunc(s.Nodes, func(n *model.Node) bool { return n.Address == m.Address })
	return i >= 0 && !slices.ContainsFunc(s.Nodes, func(n *model.Node) bool {
		return n != s.Nodes[i] && magnitude(n.Rates.Replicated.V) >= magnitude(s.Nodes[i].Rates.Replicated.V)
	})
}

// describeOrder lists what happens to each node.
func describeOrder(o *Order) []string {
	does := "Each server is stopped and started through its service."
	if o.Upgrade {
		does = "Each server is stopped, upgraded with the configured command, and started."
	}
	if len(o.Nodes) == 1 {
		return []string{does}
	}
	return []string{
		does,
		"The next node follows " + humanize.Span(o.Settle) + " later, once the others are Synced and warm, " +
			"keep the quorum, and can give it an IST.",
		"If a step fails or clients stall, the restart pauses.",
	}
}

// linkEffects describes the effects on asynchronous replication. They are shown up front, because the individual steps
// are not confirmed.
func linkEffects(s *model.Snapshot) (out []string) {
	for _, n := range s.Members().Nodes {
		out = append(out, nodes.LinkEffects(nodes.CaseOf(s, n, nil))...)
	}
	return out
}
