package judge

import (
	"cmp"
	"slices"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

// Handover is who has the clients of a node after it has lost them.
type Handover struct {
	Role  model.PoolRole // what they need
	To    []*model.Node  // none: they lose their service
	Unfit []Unfit        // the other nodes in question
}

// Unfit is a node that cannot take over.
type Unfit struct {
	*model.Node
	Why Reason
}

// Why names the unfit nodes with their reasons.
func (h Handover) Why() string {
	all := make([]string, len(h.Unfit))
	for i, u := range h.Unfit {
		all[i] = u.Name + " (" + u.Why.String() + ")"
	}
	return humanize.Some(all)
}

// Without returns the handover among all members.
func (r *Ruling) Without(id string) Handover {
	var others []*node
	for _, n := range r.nodes {
		if n.ID != id && !n.foreign && !n.Defunct() {
			others = append(others, n)
		}
	}
	return r.handover(id, model.PoolWrites, others)
}

// WithoutIn returns the handover in one pool of a balancer, whatever its check says. needed is false if the pool loses
// nothing with the node. One that cannot be reached from here may serve all the same.
func (r *Ruling) WithoutIn(pool []model.Backend, id string) (h Handover, needed bool) {
	var next []*node
	for _, b := range Successors(pool, id) {
		if n := r.node(b.Node); n != nil {
			next = append(next, n)
		}
	}
	needed = slices.ContainsFunc(pool, func(b model.Backend) bool { return b.Node == id && b.State.In() && !b.Reserve })
	if n := r.node(id); n != nil && n.seen && !n.foreign {
		_, refuses := Refusal(n.Node)
		needed = needed && !refuses
	}
	return r.handover(id, pool[0].Role, next), needed
}

// PoolsWithout returns a balancer's pools for the question of who is left in them without a node. A reader that would become
// the writer, and so leave its pool, is given as the node's: the pool loses both.
func PoolsWithout(b *model.Balancer, id string) [][]model.Backend {
	var promoted []string
	for _, pool := range b.Pools() {
		writes := func(be model.Backend) bool { return be.Node == id && be.State == model.BackendActive }
		if pool[0].Role == model.PoolWrites && slices.ContainsFunc(pool, writes) {
			for _, next := range Successors(pool, id) {
				promoted = append(promoted, next.Name)
			}
		}
	}
	after := model.Balancer{Backends: slices.Clone(b.Backends)}
	for i := range after.Backends {
		if be := &after.Backends[i]; be.ReadsUntilWriter && slices.Contains(promoted, be.Name) {
			be.Node = id
		}
	}
	return after.Pools()
}

// Successors returns the servers that a pool would use without a node: the active ones, or else the first in reserve.
func Successors(pool []model.Backend, id string) []model.Backend {
	in := slices.DeleteFunc(slices.Clone(pool), func(b model.Backend) bool { return b.Node == id || !b.State.In() })
	active := slices.DeleteFunc(slices.Clone(in), func(b model.Backend) bool { return b.State != model.BackendActive })
	if len(active) > 0 {
		return active
	}
	slices.SortStableFunc(in, func(a, b model.Backend) int { return cmp.Compare(a.Preference, b.Preference) })
	return in[:min(1, len(in))]
}

func (r *Ruling) handover(id string, role model.PoolRole, others []*node) Handover {
	from := r.node(id)
	if from != nil && ReadOnly(from.Node) == model.On {
		role = model.PoolReads // as in a standby cluster: no write is lost
	}
	h := Handover{Role: role}
	for _, n := range others {
		why := n.reason(role)
		switch { // either may be read-only, or closed
		case !n.seen:
			why = Silent
		case n.Sample.Slow.Variables == nil:
			why = Unread
		case why == Synced && IsFull(n.Node):
			why = NoRoom
		}
		replica := role == model.PoolReads && n.seen && r.snapshot.Whole().IsReplica(n.Node)
		noWorse := why == Diverged && r.HasDiverged(id) && !r.snapshot.GivenUp(n.ID) && n.Synced()
		if why == Synced || replica || noWorse {
			h.To = append(h.To, n.Node)
		} else {
			h.Unfit = append(h.Unfit, Unfit{n.Node, why})
		}
	}
	return h
}

// Donors returns the other nodes that could give a node its data: they are Synced, and their rows are the ones that are
// kept, or at least those of the node's own side.
func (r *Ruling) Donors(id string) []*model.Node {
	var out []*model.Node
	for _, n := range r.nodes {
		worse := r.snapshot.GivenUp(n.ID) || (r.HasDiverged(n.ID) && !r.HasDiverged(id))
		if n.ID != id && n.Synced() && !n.Defunct() && !worse {
			out = append(out, n.Node)
		}
	}
	return out
}

// Reopened returns how fit a node is for clients once its settings let them in, and a desync by hand has ended. Short of
// CaughtUp it is Stale: back in flow control, its queue would block all writers.
func Reopened(s *model.Snapshot, id string) Reason {
	n := s.Node(id)
	if n == nil || !n.Up() {
		return Silent
	}
	resyncs := model.ParseFlag(setting(n, "wsrep_desync")) == model.On
	why := Policy{Opened: id, Donors: resyncs}.Of(s).Reason(id, model.PoolReads)
	if why.Rank == Good && LagOf(n) > CaughtUp {
		return Stale
	}
	return why
}

// IsFull reports whether all of a node's connections are in use, by its status or by our own connection error.
func IsFull(n *model.Node) bool {
	if !n.Up() {
		return n.Failure != nil && n.Failure.Kind == model.FailFull
	}
	limit := MaxConnections(n)
	return limit > 0 && n.Status().ThreadsConnected.V >= limit
}

// MaxConnections returns a reachable node's max_connections, or 0 if it is unknown.
func MaxConnections(n *model.Node) int64 {
	if !n.Up() {
		return 0
	}
	return model.ParseNum(setting(n, "max_connections")).Or(n.Sample.Server.MaxConnections.V)
}
