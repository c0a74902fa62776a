package routing

import (
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/diagnosis/rule"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/phrase"
)

// harm is the way in which a node fails its clients.
type harm int

const (
	harmNone     harm = iota
	harmGone          // it does not answer, and has left the group
	harmClosed        // non-Primary or not ready
	harmRejects       // wsrep_reject_queries
	harmSplit         // its side of a split brain is not the larger one
	harmReadOnly      // only writers suffer
	harmStale
)

// ailment is why a node should get no clients.
type ailment struct {
	harm     harm
	what     string // follows the node's name
	evidence model.Evidence
}

// A node is far behind with a queue of farQueue write-sets that also takes the group farTime to write.
const (
	farQueue = 100
	farTime  = 3 * time.Second
)

// ailmentOf returns the worst reason to keep clients from a member. A read-only node has one only for writers.
func (f *front) ailmentOf(n *model.Node, writers bool) ailment {
	if a := refusalOf(n); a.harm != harmNone {
		return a
	}
	switch s := n.Status(); {
	case f.gone(n):
		return ailment{harmGone, "does not answer and is no longer a member", rule.Reported(n, "connection", string(n.Link))}
	case f.splitOff(n):
		return ailment{harmSplit, "is on one side of a split brain", rule.Reported(n, "wsrep_incoming_addresses", s.IncomingAddrs)}
	case writers && readOnly(n):
		return ailment{harmReadOnly, "is read-only", rule.Reported(n, "read_only", "ON")}
	case n.Up() && f.farBehind(n):
		what := "is " + phrase.Int(s.RecvQueue.V) + " write-sets behind"
		if s.State() == model.StateDonor {
			what = "is desynced and " + phrase.Int(s.RecvQueue.V) + " write-sets behind"
		}
		return ailment{harmStale, what, rule.Reported(n, "wsrep_local_recv_queue", s.RecvQueue.Text())}
	}
	return ailment{}
}

// refusalOf returns why a node answers every query with an error.
func refusalOf(n *model.Node) ailment {
	rejects, _ := n.Running("wsrep_reject_queries")
	switch s := n.Status(); {
	case !n.Up() || n.WithoutGalera():
	case !s.InPrimary() && !n.AwaitsState():
		return ailment{harmClosed, "is " + s.ClusterStatus, rule.Reported(n, "wsrep_cluster_status", s.ClusterStatus)}
	case s.Ready == model.Off:
		return ailment{harmClosed, "is not ready", rule.Reported(n, "wsrep_ready", "OFF")}
	case rejects != "" && !strings.EqualFold(rejects, "NONE"):
		return ailment{harmRejects, "rejects queries", rule.Reported(n, "wsrep_reject_queries", rejects)}
	}
	return ailment{}
}

func readOnly(n *model.Node) bool {
	value, _ := n.Running("read_only")
	return model.ParseFlag(value) == model.On
}

// gone reports whether the group has lost a node too. That galeratop alone cannot reach it proves nothing.
func (f *front) gone(n *model.Node) bool {
	return !n.Up() && !n.Connecting() && !n.Listed && n.Belongs() && f.AnyPrimary() && !f.Looking
}

func (f *front) split() bool { return f.Active("split-brain") || f.Active("founded-alone") }

// splitOff reports whether a node is on a smaller side of a split brain, or on one of two equal sides that both get clients.
func (f *front) splitOff(n *model.Node) bool {
	own := slices.IndexFunc(f.Components, func(c model.Component) bool { return c.Primary && slices.Contains(c.Nodes, n.ID) })
	if own < 0 || f.SolePrimary() != nil || !f.split() {
		return false
	}
	size := f.Components[own].Size.V
	for i := range f.Components {
		other := &f.Components[i]
		reached := f.routes.has(func(r route) bool { return r.used() && r.inUse() && slices.Contains(other.Nodes, r.Node) })
		if i != own && other.Primary && (other.Size.V > size || (other.Size.V == size && reached)) {
			return true
		}
	}
	return false
}

func (f *front) farBehind(n *model.Node) bool {
	queue := n.Status().RecvQueue.V
	if queue < farQueue {
		return false
	}
	pace := 0.0
	for _, other := range f.Nodes {
		if other.Up() {
			pace = max(pace, other.Rates.Committed.V)
		}
	}
	return float64(queue) >= pace*farTime.Seconds()
}

// healthy reports whether nothing about a member is a reason for a balancer to leave it out.
func (f *front) healthy(n *model.Node, writers bool) bool {
	mode := n.Setting("pxc_maint_mode")
	inService := mode == "" || strings.EqualFold(mode, "DISABLED")
	return f.mayReturn(n) && inService && !rule.Full(n) && f.ailmentOf(n, writers).harm == harmNone
}

// mayReturn reports whether a member could be given clients again without harm. In a split brain only a person can tell.
func (f *front) mayReturn(n *model.Node) bool {
	feigned := f.Active("zombie") || f.Active("certification-hung") // a node says Synced and is not
	return n.Synced() && !feigned && f.SolePrimary() != nil && f.Divergence(n.ID) == nil && !f.farBehind(n)
}
