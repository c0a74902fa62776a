package rolling

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/nodes"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/judge/effect"
)

// StopRefusal returns why somebody else may not stop a node now, by the checks of a turn in the requested order; nil if
// they may. name is that of the node or its host, or its address. The code is actions.CodeNodeGone if all members
// answer and not exactly one has that name. Call Refresh first. Nothing is changed, and nothing is locked.
func (a *Assistant) StopRefusal(name string) *actions.Refusal {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	v := a.currentView()
	switch old := a.Runner.Stale(v.Snapshot); {
	case a.viewErr != nil:
		return actions.NewRefusal(actions.CodeBusy, a.viewErr.Error())
	case old != "":
		return actions.NewRefusal(actions.CodeStale, old)
	case a.view == nil:
		return actions.NewRefusal(actions.CodeStale, "the journal has not been read yet")
	}
	t := &progress{View: v, order: &a.Requested}
	return t.stopRefusal(name)
}

func (t *progress) stopRefusal(name string) *actions.Refusal {
	if r := t.clusterRefusal(); r != nil {
		return r
	}
	members := model.NodesWhere(t.Snapshot.Members().Nodes, (*model.Node).Up)
	named := model.NodesWhere(members, func(n *model.Node) bool { return isCalled(n, name) })
	if len(named) != 1 {
		why := fmt.Sprintf("%q does not name one of %s", name, actions.Names(members))
		return actions.NewRefusal(actions.CodeNodeGone, why)
	}
	t.node, t.member = named[0], Member{named[0].Name, named[0].Address}
	return t.nodeRefusal(members)
}

func isCalled(n *model.Node, name string) bool {
	names := slices.Concat([]string{n.Name}, n.Addresses(), n.Hosts())
	return slices.ContainsFunc(names, func(own string) bool { return strings.EqualFold(own, name) })
}

// clusterRefusal returns why no node may be stopped, or nil.
func (t *progress) clusterRefusal() *actions.Refusal {
	if m := t.awaitReplies(); m != nil {
		return actions.NewRefusal(m.Code, m.Why)
	}
	for _, n := range t.Snapshot.Members().Nodes {
		if !n.Up() && !n.Defunct() && n.Failure != nil { // more often than in a console, the cause is the account
			return actions.NewRefusal(actions.CodeUnreachable, n.Name+" does not answer: "+n.Failure.Text)
		}
	}
	calm := t.whenQuiet(Move{Kind: Act})
	switch {
	case calm.Kind != Act:
		return actions.NewRefusal(calm.Code, calm.Why)
	case len(t.Snapshot.Partings) > 0:
		return actions.NewRefusal(codeDiverged, whyDiverged)
	case t.Others != nil && len(t.Others.Busy) > 0:
		return actions.NewRefusal(actions.CodeBusy, strings.Join(t.Others.Busy, "; "))
	case Open(t.History) != nil:
		return actions.NewRefusal(actions.CodeBusy, "a rolling restart "+errUnfinished.Error())
	case t.Snapshot.Looking || !hasRates(t.Snapshot):
		return actions.NewRefusal("connecting", "not all members and their write rates are known yet")
	}
	return nil
}

// nodeRefusal returns why the current node may not be stopped in a quiet cluster, or nil. Whether it would start again
// is left to preflight, which needs its host.
func (t *progress) nodeRefusal(members []*model.Node) *actions.Refusal {
	checks := t.rejoins(t.node)
	for _, n := range members {
		checks = append(checks, nodes.Answers(nodes.CaseOf(t.Snapshot, n, nil)))
	}
	c := nodes.CaseOf(galera.ClusterOf(t.Snapshot, t.node.ID), t.node, nil)
	for _, guard := range nodes.Guards(effect.Stops) {
		checks = append(checks, guard(c))
	}
	for _, found := range checks {
		if found.Verdict != actions.Met {
			return actions.NewRefusal(found.Code, found.Evidence)
		}
	}
	if m := t.gate(); m != nil {
		return actions.NewRefusal(m.Code, m.Why)
	}
	if stall := t.stallSince(t.Now.Add(-time.Minute)); stall != "" {
		return actions.NewRefusal(codeStalled, "clients have stalled: "+stall)
	}
	for _, n := range members { // no journal has the starts that others make
		if n != t.node && t.startedAfter(n, t.Now.Add(-t.order.Settle)) {
			return actions.NewRefusal(codeSettling, n.Name+" has been up for less than "+humanize.Span(t.order.Settle))
		}
	}
	return nil
}
