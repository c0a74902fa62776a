package traffic

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
)

// Taken returns the places where the runs of a procedure took a node out, unless a run has returned it since. They come from
// the journal, so that another process can go on.
func Taken(h *actions.History, part string, n *model.Node) (out []actions.Place) {
	for i := 0; h != nil && i < len(h.Runs); i++ {
		r := &h.Runs[i]
		for _, place := range r.Places {
			at := slices.IndexFunc(r.Steps, func(s actions.PastStep) bool { return s.Balancer == place.Balancer })
			if at < 0 || !r.Steps[at].RanOn(n.Name, n.Address) {
				continue
			}
			switch stage := r.Steps[at].Stage; {
			case r.Action == Undrain && stage == actions.Done.String():
				out = slices.DeleteFunc(out, func(p actions.Place) bool { return p == place })
			case r.Action != Undrain && r.Part == part && mayHaveRun(r, stage) && !slices.Contains(out, place):
				out = append(out, place)
			}
		}
	}
	return out
}

// HeldOut returns the places where an order keeps a node out, whoever gave it.
func HeldOut(s *model.Snapshot, node string) (out []actions.Place) {
	for i := range s.Balancers {
		for _, be := range where(s.Balancers[i].Of(node), ordered) {
			out = append(out, actions.Place{Balancer: s.Balancers[i].Name, Pool: be.Pool})
		}
	}
	return out
}

// KeepsWritersOut reports whether orders keep a node out of all its pools for writes at some balancer.
func KeepsWritersOut(s *model.Snapshot, node string) bool {
	return slices.ContainsFunc(s.Balancers, func(b model.Balancer) bool {
		own := where(b.Of(node), func(be model.Backend) bool { return be.Role != model.PoolReads })
		return b.Up() && len(own) > 0 && len(where(own, ordered)) == len(own)
	})
}

// Lack says which clients have no node but this one: those of the cluster, or of a pool in which it was taken out. It returns
// "" if all have another. A pool that a person has agreed to empty does not count.
func Lack(s *model.Snapshot, node string, taken []actions.Place, declared []string) string {
	ruling := judge.Of(s)
	if next := ruling.Without(node); len(next.To) == 0 {
		return "no other node can take " + string(next.Role)
	}
	for i := range s.Balancers {
		b := &s.Balancers[i]
		for _, pool := range b.Pools() {
			ours := func(be model.Backend) bool { return be.Node == node && !be.State.In() && covers(taken, b, be) }
			agreed := isDoor(pool) || slices.Contains(declared, new(Shift).emptying(pool[0].Pool).Words)
			if !b.Up() || agreed || pool[0].Reserve || !slices.ContainsFunc(pool, ours) {
				continue
			}
			if next, _ := ruling.WithoutIn(pool, node); len(next.To) == 0 {
				return "pool " + pool[0].Pool + " of " + b.Name + " has no other node"
			}
		}
	}
	return ""
}

// mayHaveRun allows for a console that died between a command and its record, and for a reply that was lost.
func mayHaveRun(r *actions.PastRun, stage string) bool {
	if stage == actions.Waiting.String() {
		return !r.Ended
	}
	return stage != actions.Stopped.String()
}

// StillOut says which nodes a procedure took out and has not returned.
func StillOut(s *model.Snapshot, h *actions.History, part string) (out []string) {
	for _, n := range s.Nodes {
		taken := Taken(h, part, n)
		var at []string
		for i := range s.Balancers {
			b := &s.Balancers[i]
			out := func(p actions.Place) bool { return p.Balancer == b.Name && (!b.Up() || keepsOut(b, n.ID, p)) }
			if slices.ContainsFunc(taken, out) {
				at = append(at, b.Name)
			}
		}
		if len(at) > 0 {
			out = append(out, n.Name+" IS STILL OUT at "+humanize.And(at)+" until someone undrains it")
		}
	}
	return out
}

// StillOutNow is StillOut for someone who leaves: the snapshot may be older than the last command.
func StillOutNow(r *actions.Runner, part string) []string {
	s := r.Latest()
	if s == nil || len(s.Balancers) == 0 || r.Options.Audit == nil {
		return nil
	}
	h, err := r.Options.Audit.History(cmp.Or(r.Options.Session.Cluster, s.Cluster))
	if err != nil {
		return []string{"what is still out at the load balancers is not known: " + err.Error()}
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	s.Balancers = Reread(ctx, r, s.Balancers)
	return StillOut(s, h, part)
}

func keepsOut(b *model.Balancer, node string, p actions.Place) bool {
	return slices.ContainsFunc(b.Of(node), func(be model.Backend) bool { return !be.State.In() && covers([]actions.Place{p}, b, be) })
}
