// Package storm chooses the step against a statement that overloads the cluster, or against idle connections: a kill,
// repeated kills, a query rule, or the index.
package storm

import (
	"context"
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/alter"
	"github.com/galeratop/galeratop/actions/kill"
	"github.com/galeratop/galeratop/actions/queryrule"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/dialect"
	"github.com/galeratop/galeratop/model/indexadvice"
	"github.com/galeratop/galeratop/model/judge"
	"github.com/galeratop/galeratop/model/overload"
	"github.com/galeratop/galeratop/model/threads"
)

// Survey is a load with all that can be done about it.
type Survey struct {
	*kill.Survey
	// Proxy is nil unless the copies may come through ProxySQL.
	Proxy *queryrule.Offer
	// Cure is the advice that the statement lacks an index, or nil. CuredOn is the node that has given it.
	Cure    *indexadvice.Advice
	CuredOn *model.Node
	// IndexUnknown is true if advice was sought, and no node could give any.
	IndexUnknown bool
}

// Look reads the nodes of a hint, and the ProxySQLs in front of them.
func Look(ctx context.Context, r *actions.Runner, hint kill.Selector) *Survey {
	v := kill.Look(ctx, r, hint)
	return &Survey{Survey: v, Proxy: queryrule.Look(ctx, r, v)}
}

// SeekIndex sets Cure. An index does not end the copies that already run, so it only cures a statement that keeps
// coming. Nobody has asked for the plan, so a server that EXPLAIN can crash is left alone.
func (v *Survey) SeekIndex(ctx context.Context, s *model.Snapshot, by alter.Adviser) {
	if !v.Recurs || v.Holders || v.Example.Process == nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, kill.Patience)
	defer cancel()
	v.IndexUnknown = true
	// Without an account for EXPLAIN, only the node that runs a copy has its plan, even if that is full.
	for _, n := range slices.Compact([]*model.Node{s.Node(v.Example.Node.ID), ExplainsOn(s, v.Example.Node.ID)}) {
		if n == nil || !n.Up() || dialect.CrashesInExplain(&n.Sample.Server) {
			continue
		}
		advice, err := by.Advise(ctx, indexadvice.Question{Node: n, Process: StatementOf(&v.Example), Awaits: true})
		if err != nil || !isConclusive(advice) {
			continue
		}
		if v.IndexUnknown = false; len(advice.Cures) > 0 {
			v.Cure, v.CuredOn = advice, n
		}
		return
	}
}

func isConclusive(a *indexadvice.Advice) bool {
	isUnread := func(r indexadvice.Reason) bool { return r.Code == indexadvice.Unread }
	return len(a.Cures) > 0 || (len(a.Reasons) > 0 && !slices.ContainsFunc(a.Reasons, isUnread))
}

// ExplainsOn returns the node that has run a statement, or another if that is full, or nil.
func ExplainsOn(s *model.Snapshot, ran string) *model.Node {
	hasRoom := func(n *model.Node) bool { return n != nil && n.Up() && !judge.IsFull(n) }
	return lists.Find(append([]*model.Node{s.Node(ran)}, s.Members().Nodes...), hasRoom)
}

// StatementOf returns what is needed to explain a copy, without its thread, which will have gone on to something else.
func StatementOf(t *threads.Thread) model.Process {
	return model.Process{Query: t.Query, DB: t.DB, Examined: t.Examined}
}

// Step is one way to deal with a load.
type Step int

// The steps. Index has no plan here: it stands for the statement's own screen.
const (
	KillOnce Step = iota
	KeepKilling
	KeepKillingLong
	Throttle
	Divert
	Index
)

var labels = map[Step]string{
	KillOnce: "kill once", KeepKilling: "for 5 minutes", KeepKillingLong: "for 30 minutes", Throttle: "all but one",
	Divert: "divert",
}

// Label names the step among its choices.
func (s Step) Label() string { return labels[s] }

// IsRule reports whether the step is a query rule.
func (s Step) IsRule() bool { return s == Divert }

var orders = map[Step]kill.Order{
	KeepKilling: {Lasts: 5 * time.Minute}, KeepKillingLong: {Lasts: 30 * time.Minute},
	Throttle: {Lasts: 5 * time.Minute, Throttles: true},
}

// HasDigests reports whether a query rule is a choice.
func (v *Survey) HasDigests() bool { return v.Proxy != nil && len(v.Proxy.Digests) > 0 }

// Steps returns those to choose from. Behind ProxySQL, repeated kills are none: a killed client keeps its place in the
// pool, or has its statement sent again.
func (v *Survey) Steps() []Step {
	switch {
	case v.Idle, v.Holders:
		return []Step{KillOnce, KeepKilling, KeepKillingLong}
	case v.HasDigests():
		return []Step{Divert, KillOnce}
	case v.Proxy != nil:
		return []Step{KillOnce}
	}
	return []Step{KillOnce, KeepKilling, KeepKillingLong, Throttle}
}

// Premise is what is known of a load beyond its survey.
type Premise int

// The premises.
const (
	Overload    Premise = iota
	CameBack            // a single kill has not helped
	MustNotKill         // the verdict says so
)

// Recommended returns the step that is preset. Only the index fails no request, so it comes first where it cures.
// Where no other step is safe, Index still shows the statement's plan, and the refusal may say why.
func (v *Survey) Recommended(s *model.Snapshot, premise Premise) (Step, *actions.Refusal) {
	if v.Cure != nil {
		return Index, nil
	}
	return v.withoutCure(s, premise)
}

func (v *Survey) withoutCure(s *model.Snapshot, premise Premise) (Step, *actions.Refusal) {
	inCall := v.Call != overload.NoSign
	switch {
	case v.Idle && premise == CameBack, v.Holders && v.MayRepeat(s):
		return KeepKilling, nil
	case v.Holders, premise == Overload && !v.Recurs && !inCall && !v.HasChanges:
		return KillOnce, nil
	case v.HasDigests():
		return v.recommendedRule()
	case v.Proxy != nil && v.Proxy.Unread != nil:
		why := "the digests cannot be read in " + model.Printable(v.Proxy.Unread.Error(), 200)
		return Index, actions.NewRefusal(CodeUnread, why)
	case inCall:
		return Index, actions.NewRefusal(kill.CodeInCall, "it may run inside a stored procedure")
	case v.HasChanges:
		return Index, actions.NewRefusal(kill.CodeHasChanges, "its transactions have changed rows")
	case v.Writes: // among many, some would be just committing
		return Index, actions.NewRefusal(CodeWrites, "a killed write may be sent again, and done twice")
	case premise == MustNotKill:
		return Index, nil
	case v.Proxy != nil, !v.MayRepeat(s): // a statement gets its digest when a copy ends
		return KillOnce, nil
	}
	return KeepKilling, nil
}

// Why no kill and no rule is recommended.
const (
	CodeUnread = "digests-unread"
	CodeWrites = "recurring-write"
)

func (v *Survey) recommendedRule() (Step, *actions.Refusal) {
	if why := v.Proxy.WhyUnhelpful(); why != nil {
		return Index, why
	}
	return Divert, nil
}

// Plan returns the plan of one of Steps.
func (v *Survey) Plan(s *model.Snapshot, session actions.Session, step Step) *actions.Plan {
	if step == Divert {
		return v.Proxy.Plan(s, session)
	}
	return v.Survey.Plan(s, session, orders[step])
}

// ByHand returns the statements for a person, if a plan is refused only because we may not send them.
func ByHand(p *actions.Plan) []string {
	return append(queryrule.ByHand(p), kill.ByHand(p)...)
}

// HelpsReadOnly reports whether the step of a finding is of use to a console that may change nothing: it leads to an
// index, or its plan has the statements for ProxySQL's admin port.
func HelpsReadOnly(s *model.Snapshot, f *model.Finding) bool {
	isProxySQL := func(b model.Balancer) bool { return b.Kind == model.BalancerProxySQL }
	endsSessions := f.Action == model.CloseIdle && slices.ContainsFunc(s.Balancers, isProxySQL)
	return f.Action == model.FindIndex || f.Action == model.JustExplain || f.Action == model.RefuseStatement ||
		endsSessions
}
