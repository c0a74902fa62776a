package rolling

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/alter"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/traffic"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

// obstacle is a precondition that keeps some nodes from being restarted.
type obstacle struct {
	actions.Check
	nodes []string // names
}

// The codes of the preconditions that do not depend on the state of the cluster, and of those that pass by themselves.
var (
	lastingCodes = []string{"no-command", actions.CodeNoPrivilege, traffic.CodeUnusable, alter.CodeDiffers, alter.CodeUnsafe, alter.CodeNameTaken}
	passingCodes = []string{actions.CodeBusy, actions.CodeNothingToDo, "unstable", "reading-stale"}
)

// lookAhead returns the move if the turn of any remaining node is known to fail; else nil. quiet says that the cluster
// is as it will be at each turn. Only then do the preconditions about its state say anything about later turns.
func (t *progress) lookAhead(quiet bool) *Move {
	if m := t.awaitReplies(); m != nil {
		return m
	}
	quiet = quiet && !t.balancerLags()
	var all []obstacle
	for _, member := range t.order.Nodes {
		n := member.in(t.Snapshot)
		if n == nil || !n.Up() || !slices.Contains(t.left, member.Name) {
			continue // the restart waits for it, and then looks again
		}
		for _, c := range t.unmet(n, quiet) {
			same := func(o obstacle) bool { return o.Summary() == c.Summary() }
			if i := slices.IndexFunc(all, same); i >= 0 {
				all[i].nodes = append(all[i].nodes, member.Name)
			} else {
				all = append(all, obstacle{c, []string{member.Name}})
			}
		}
	}
	if len(all) == 0 {
		return nil
	}
	return new(t.blockedBy(all))
}

// turnChecks returns the preconditions of a node's turn, apart from its drain. The first does not pass by itself.
func (t *progress) turnChecks(n *model.Node) []actions.Check {
	if t.order.Index != nil {
		return t.indexChecks(n)
	}
	o := t.hostOrder(service.Stop)
	o.Node = n.ID
	stop := service.Plan(t.Snapshot, t.Session, o)
	if !t.order.Upgrade {
		o.ID = service.Restart // the server that is installed now is the one that starts
	}
	all := append([]actions.Check{service.StartsAgain(t.Snapshot, o)}, checksOf(stop)...)
	for i := range all {
		all[i].Waivers = nil // the stops are not confirmed one by one, so nothing can be declared for them
	}
	return all
}

// unmet returns what the plans for a node's turn would refuse, one precondition for each code.
func (t *progress) unmet(n *model.Node, quiet bool) (out []actions.Check) {
	all := t.turnChecks(n)
	if t.order.Drain > 0 {
		all = append(all, checksOf(t.planTraffic(drain, traffic.Order{Node: n.ID}))...)
	}
	for i, c := range append(all, t.rejoins(n)...) {
		lasts := i == 0 || slices.Contains(lastingCodes, c.Code)
		switch {
		case c.Verdict == actions.Met, c.Verdict == actions.Waived, slices.Contains(passingCodes, c.Code):
		case slices.ContainsFunc(out, func(o actions.Check) bool { return o.Code == c.Code }):
		case lasts, quiet && c.Verdict == actions.Failed:
			out = append(out, c)
		}
	}
	return out
}

// rejoins returns the failed check if the node's server or library would be too old to rejoin after its turn.
func (t *progress) rejoins(n *model.Node) []actions.Check {
	lost := galera.RejoinWarning(t.Snapshot, n.ID)
	if lost == "" || t.order.Upgrade || t.order.Index != nil {
		return nil
	}
	why := lost + ": a restart is not enough, it needs a rolling upgrade"
	return []actions.Check{actions.Require(false, "", why).RefusedAs("needs-upgrade")}
}

// balancerLags reports whether a balancer was last read before the last step ended. It may still show a node as drained.
func (t *progress) balancerLags() bool {
	return len(t.runs) > 0 && slices.ContainsFunc(t.Snapshot.Balancers, func(b model.Balancer) bool {
		return b.Up() && b.Asked.Before(t.runs[len(t.runs)-1].Last)
	})
}

// checksOf returns a plan's preconditions, and its outright refusal as one more.
func checksOf(p *actions.Plan) []actions.Check {
	if p.Refused == "" {
		return p.Checks
	}
	return append(p.Checks, actions.Require(false, "", p.Refused).RefusedAs(p.RefusalCode()))
}

// blockedBy refuses the restart. One that is under way waits instead for what may come back by itself, such as a host
// or a balancer that does not answer.
func (t *progress) blockedBy(all []obstacle) Move {
	m := Move{Kind: Refused, Code: all[0].Code, Node: all[0].nodes[0]}
	_, done := t.order.verb()
	reasons := make([]string, 0, len(all))
	for _, o := range all {
		reasons = append(reasons, humanize.And(o.nodes)+" cannot be "+done+": "+actions.RemedyAfter(o.Evidence, o.Code))
	}
	m.Why = strings.Join(reasons, ". ")
	if len(t.runs) > 0 && !slices.ContainsFunc(all, func(o obstacle) bool { return o.Verdict == actions.Failed }) {
		m.Kind, m.Node = Wait, t.member.Name
	}
	open := actions.Plan{Declared: t.Declared}
	for _, o := range all {
		open.Checks = append(open.Checks, o.Check)
	}
	if asked := open.Waivers(); len(asked) > 0 {
		m.Waiver = &asked[0]
	}
	return m
}
