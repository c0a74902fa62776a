package routing

import (
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/judge"
)

// harm is the way in which a node fails its clients.
type harm int

const (
	harmNone     harm = iota
	harmGone          // it does not answer, and has left the group
	harmClosed        // non-Primary or not ready
	harmRejects       // wsrep_reject_queries
	harmSplit         // its side of a split brain is not kept
	harmDiverged      // likewise, and it has joined the others with its own rows
	harmReadOnly      // only writers suffer
	harmStale
)

// ailment is why a node should get no clients.
type ailment struct {
	harm     harm
	what     string // follows the node's name
	evidence model.Evidence
}

// ailmentOf returns why the judge keeps the clients of a role from a member. A donor is no harm to them, and a node in
// maintenance serves those who come.
func (f *front) ailmentOf(n *model.Node, role model.PoolRole) ailment {
	s, why := n.Status(), f.ruling.Reason(n.ID, role)
	refusal, refuses := judge.Refusal(n)
	switch {
	case f.ruling.Passes(n.ID, role):
		return ailment{}
	case f.gone(n):
		return ailment{harmGone, "does not answer and is no longer a member", rule.Reported(n, "connection", string(n.Link))}
	case !n.Up() || n.WithoutGalera():
		return ailment{}
	case refuses:
		return refusalOf(n, refusal)
	case why.WrongSide() && f.split():
		return ailment{harmSplit, "is on the side that is not kept", rule.Reported(n, "wsrep_incoming_addresses", s.IncomingAddrs)}
	case !why.WrongSide() && f.ruling.HasDiverged(n.ID):
		return ailment{harmDiverged, "has different data", rule.Reported(n, "split brain", "its side is not kept")}
	case why == judge.ReadsOnly:
		return ailment{harmReadOnly, "is read-only", rule.Reported(n, "read_only", n.Setting("read_only"))}
	case why == judge.Stale:
		what := "is " + humanize.Span(n.Behind) + " behind"
		if s.State() == model.StateDonor {
			what = "is desynced and " + humanize.Span(n.Behind) + " behind"
		}
		return ailment{harmStale, what, rule.Reported(n, "wsrep_local_recv_queue", s.RecvQueue.Text())}
	}
	return ailment{}
}

func refusalOf(n *model.Node, why judge.Reason) ailment {
	switch status := n.Status().ClusterStatus; why {
	case judge.NonPrimary:
		return ailment{harmClosed, "is " + status, rule.Reported(n, "wsrep_cluster_status", status)}
	case judge.Rejecting:
		return ailment{harmRejects, "rejects queries", rule.Reported(n, "wsrep_reject_queries", n.Setting("wsrep_reject_queries"))}
	}
	return ailment{harmClosed, "is not ready", rule.Reported(n, "wsrep_ready", "OFF")}
}

// gone reports whether the group has lost a node too. That galeratop alone cannot reach it proves nothing.
func (f *front) gone(n *model.Node) bool {
	return !n.Up() && !n.Connecting() && !judge.IsMember(n) && n.Belongs() && f.AnyPrimary() && !f.Looking
}

func (f *front) split() bool { return f.Active("split-brain") || f.Active("founded-alone") }

// feigned reports whether some node says Synced and is not.
func (f *front) feigned() bool { return f.Active("zombie") || f.Active("certification-hung") }

// healthy reports whether nothing about a member is a reason for a balancer to leave it out.
func (f *front) healthy(n *model.Node, role model.PoolRole) bool {
	fit := n.Up() && f.ruling.Reason(n.ID, role) == judge.Synced && judge.LagOf(n) < judge.Lagging
	return fit && !f.feigned() && !judge.IsFull(n)
}

// mayReturn reports whether a member could be given clients again without harm.
func (f *front) mayReturn(n *model.Node) bool {
	return !f.feigned() && judge.Reopened(f.Whole, n.ID) == judge.Synced
}
