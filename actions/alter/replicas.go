package alter

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/ddlimpact"
	"github.com/galeratop/galeratop/model"
)

// A change node by node is in no binary log, so an asynchronous replica misses it, and stops at the next statement that
// names the index. So does a node that is absent. The change is therefore repeated in total order, with IF NOT EXISTS
// or IF EXISTS. The nodes only log that.

// FailsCommits is what the repetition costs: like any change in total order, it takes part in certification.
const FailsCommits = "A commit on the table that is under way at that instant gets a deadlock error."

// CanRepeat reports whether a node has a binary log or is absent, and all can pass over a change that they have.
func (all Copies) CanRepeat() bool {
	cannot := func(c Copy) bool { return c.Err != nil || serverOf(c.Node).Flavour != model.FlavourMariaDB }
	hasReader := func(c Copy) bool { return c.hasAbsentPeer || Logs(c.Node) }
	return !slices.ContainsFunc(all, cannot) && slices.ContainsFunc(all, hasReader)
}

// ReachAbsent reports whether a node is absent, and the repetition brings it the change.
func (all Copies) ReachAbsent() bool { return all.CanRepeat() && all[0].hasAbsentPeer }

// Stragglers names those for whom a change is repeated.
func (all Copies) Stragglers() string {
	if all.ReachAbsent() {
		return "nodes that are down, and any replicas"
	}
	return "asynchronous replicas"
}

// Nodes names those whose copies these are.
func (all Copies) Nodes() string {
	if len(all) > 0 && all[0].hasAbsentPeer {
		return "all running nodes"
	}
	return "all nodes"
}

// HasReplicas reports whether anything is seen to read the binary log of a member.
func HasReplicas(s *model.Snapshot) bool {
	dumps := func(p model.Process) bool { return strings.HasPrefix(p.Command, "Binlog Dump") }
	return slices.ContainsFunc(s.Members().Nodes, func(n *model.Node) bool {
		if s.Feeds(n) || len(s.UnseenReplicas(n)) > 0 {
			return true
		}
		return n.Sample != nil && slices.ContainsFunc(n.Sample.Processes.Rows, dumps)
	})
}

// Repeats reports whether all nodes have the change, so that it is only logged.
func (f *AtOnce) Repeats() bool {
	lacks := func(c Copy) bool { return !f.Copies.Has(c.Node.ID, f.Change) }
	return f.Copies.CanRepeat() && !slices.ContainsFunc(f.Copies, lacks)
}

// planRepetition starts only while no lock is in the way. A timeout cannot bound the wait instead, since a node that
// gives up while the others succeed is expelled.
func (f *AtOnce) planRepetition(s *model.Snapshot, session actions.Session) *actions.Plan {
	p := planOnAll(s, session, IndexAtOnce, Title(f.Change)+" on "+f.Copies.Stragglers(), f.script()...)
	p.Subject = f
	p.AddRisk(FailsCommits)
	p.AddEffect("The nodes have the change, and only write the statement to their binary logs.")
	// Its lock on the table admits readers and writers, so it aborts no open transaction.
	notes := slices.DeleteFunc(slices.Clone(f.notes), func(n ddlimpact.Note) bool {
		return n.Code == ddlimpact.Transaction
	})
	f.addObstacles(p, notes)
	return p
}
