package pager

import (
	"slices"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis"
	"github.com/galeratop/galeratop/model/diagnosis/progress"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/judge"
)

// isAboutMargin reports whether a finding says that the members which are left have no margin. It names those, and
// not the missing ones.
func isAboutMargin(f *model.Finding) bool {
	return slices.Contains([]string{"no-crash-survived", "last-survivor", "stop-loses-quorum"}, f.Rule)
}

// isFault reports whether clients suffer from a finding now.
func isFault(f *model.Finding) bool { return f.Kind == model.KindFault }

// partsData reports whether a finding says that the nodes take, or have taken, different writes. No other page covers
// that.
func partsData(f *model.Finding) bool {
	return slices.Contains([]string{"split-brain", "founded-alone", "apart"}, f.Rule)
}

// isUrgent reports whether a finding is critical and proved. A pause of the writes has to last like a warning unless
// its cause is known, and is no work that ends by itself.
func isUrgent(s *model.Snapshot, f *model.Finding) bool {
	// The nodes that answer refuse all queries, whatever the others do.
	guessed := f.Grade == model.GradePossible && f.Rule != "primary-unknown"
	if f.Level < model.LevelCritical || guessed || f.Blame.Fading {
		return false
	}
	if !progress.StallsClients(f.Rule) {
		return !onlySomeAreOut(s, f)
	}
	endsByItself := f.Cause == model.CauseSchemaChange || f.Cause == model.CauseLarge || len(s.Transfers) > 0
	return f.Cause.Decided() && !endsByItself
}

// onlySomeAreOut reports whether a finding is about a member outside a safe quorum, which a blip brings about too.
func onlySomeAreOut(s *model.Snapshot, f *model.Finding) bool {
	isOut := func(id string) bool { return s.Node(id) != nil && s.Node(id).Up() && !s.Node(id).Status().InPrimary() }
	return quorumIsSafe(s) && slices.ContainsFunc(f.Nodes, isOut)
}

// quorumIsSafe reports whether at least half of the members are in one Primary Component.
func quorumIsSafe(s *model.Snapshot) bool {
	members := s.Members()
	c := members.SolePrimary()
	return c != nil && 2*len(c.Nodes) >= len(members.Nodes)
}

// showsCluster reports whether a snapshot shows enough to say that a problem has ended. An outage of the whole cluster
// hides all other findings.
func showsCluster(s *model.Snapshot) bool {
	serves := func(n *model.Node) bool { return n.Up() && (s.PlainOnly() || n.Status().InPrimary()) }
	return !diagnosis.Undecided(s) && slices.ContainsFunc(s.Nodes, serves)
}

// hidesNodesOf reports whether a finding may be missing only because none of its nodes can be read.
func hidesNodesOf(s *model.Snapshot, f *model.Finding) bool {
	isReadOrGone := func(id string) bool { return s.Node(id) == nil || s.Node(id).Up() }
	return len(f.Nodes) > 0 && !slices.ContainsFunc(f.Nodes, isReadOrGone)
}

// nodesOut returns the nodes whose absence a finding reports: all, if it reports that the group has broken up. The
// findings about absent members are among those that recovery can resolve.
func nodesOut(s *model.Snapshot, f *model.Finding) []string {
	switch {
	case !f.Recover || f.Cluster != "":
		return nil
	case isFault(f) && !quorumIsSafe(s):
		return model.IDs(s.Nodes)
	}
	isThere := func(id string) bool { return s.Node(id) == nil || s.Node(id).Synced() }
	if isAboutMargin(f) {
		return slices.DeleteFunc(model.IDs(s.Members().Nodes), isThere)
	}
	return slices.DeleteFunc(slices.Clone(f.Nodes), isThere)
}

// continues reports whether a new finding tells of the trouble of a problem whose own finding has just gone.
func continues(s *model.Snapshot, p *Problem, f *model.Finding) bool {
	old := &p.Latest
	if !sharesNodes(old, f) {
		return false
	}
	stalls := func(x *model.Finding) bool { return progress.StallsClients(x.Rule) }
	sameNodeIsOut := len(p.Out) == 1 && slices.Equal(p.Out, f.Nodes) && quorumIsSafe(s)
	switch {
	case partsData(f):
		return partsData(old)
	case sameNodeIsOut:
		return f.Recover || isFault(f)
	case !isFault(old), isAboutMargin(f):
		return false
	case f.Recover && isFault(f): // a group that breaks up is news after a stall
		return old.Recover
	case f.Recover:
		return stalls(old)
	case stalls(f) && (stalls(old) || f.Level > old.Level):
		return true
	}
	return isFault(f) && (isCause(old, f) || isCause(f, old))
}

// sharesNodes reports whether two findings concern a common node. One without nodes concerns all of its cluster.
func sharesNodes(a, b *model.Finding) bool {
	inB := func(id string) bool { return slices.Contains(b.Nodes, id) }
	return a.Cluster == b.Cluster && (len(a.Nodes) == 0 || len(b.Nodes) == 0 || slices.ContainsFunc(a.Nodes, inB))
}

// isCause reports whether the diagnosis lets one finding take the place of another.
func isCause(cause, symptom *model.Finding) bool {
	causes := rule.ByID(symptom.Rule).Causes
	return slices.Contains(rule.ByID(cause.Rule).Covers, symptom.Rule) ||
		slices.Contains(causes.Local, cause.Rule) || slices.Contains(causes.Group, cause.Rule)
}

// isWorse reports whether a finding is news to somebody who knows of a problem.
func isWorse(s *model.Snapshot, f *model.Finding, p *Problem) bool {
	answers := func(id string) bool { return s.Node(id) != nil && s.Node(id).Up() }
	hurtsNow := isFault(f) && !isFault(&p.Latest) && (len(f.Nodes) == 0 || slices.ContainsFunc(f.Nodes, answers))
	return f.Level > p.Finding.Level || hurtsNow || (partsData(f) && !partsData(&p.Latest))
}

// followsFromAbsence reports whether a finding is only what the absence of some nodes brings about.
func followsFromAbsence(s *model.Snapshot, f *model.Finding, absent func(id string) bool) bool {
	nodes := f.Nodes
	if isAboutMargin(f) || (len(nodes) == 0 && isFault(f)) {
		nodes = model.IDs(s.Members().Nodes)
	}
	// A fault on any other node is a failure of its own. A risk may also name healthy nodes.
	failsToo := func(id string) bool {
		n := s.Node(id)
		healthy := n != nil && n.Up() && judge.IsMember(n)
		return !absent(id) && (isFault(f) || !healthy)
	}
	return slices.ContainsFunc(nodes, absent) && !slices.ContainsFunc(nodes, failsToo)
}
