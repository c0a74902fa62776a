package traffic

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/around/balancer"
	"github.com/galeratop/galeratop/internal/judge"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/internal/lookup"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/phrase"
)

// Effects says what the clients will see, and what else the commands do.
func (sh *Shift) Effects() []string {
	if len(sh.Steps) == 0 {
		return nil
	}
	at := phrase.And(sh.told(takeOut, cutRest, giveBack))
	var out []string
	switch sh.change {
	case balancer.Drain:
		out = append(out, "new clients of "+at+" go to other nodes; those on "+sh.name+" ("+sh.clients()+") get "+phrase.Span(sh.Wait)+
			" to leave, then their connections are closed and open transactions are rolled back")
		out = append(out, sh.writerEffects()...)
	case balancer.Cut:
		out = append(out, "new clients of "+at+" go to other nodes; those on "+sh.name+" ("+sh.clients()+
			") are disconnected at once, and open transactions are rolled back")
	case balancer.Return:
		out = append(out, at+" may send it clients again, once it is Synced and has caught up")
	}
	if failback := sh.told(cutBackup); len(failback) > 0 {
		out = append(out, "if the writes of "+phrase.And(failback)+" fail back to it, the clients on the backup make a second writer: they get "+
			phrase.Span(sh.Wait)+" to leave, then their connections are closed")
	}
	if sh.change != balancer.Return {
		out = append(out, unfitWarnings(sh.snapshot, sh.Node)...)
	}
	return append(out, sh.Caveats()...)
}

// writerEffects says what follows if the node that is drained has the writes.
func (sh *Shift) writerEffects() (out []string) {
	writes := func(be model.Backend) bool { return be.Role == model.PoolWrites && be.State == model.BackendActive }
	if len(having(sh.snapshot, sh.Node, writes)) > 0 {
		out = append(out, "until they have left, two nodes may take writes, and these may conflict")
	}
	if at := having(sh.snapshot, sh.Node, func(be model.Backend) bool { return writes(be) && be.AsksServe }); len(at) > 0 {
		out = append(out, "serve may name the next writer sooner: "+phrase.And(at)+
			" then closes ALL connections for writes, also new ones on a spare")
	}
	return out
}

// Caveats says what the commands do besides their purpose.
func (sh *Shift) Caveats() (out []string) {
	for _, st := range sh.Steps {
		if st.purpose == cutRest || st.purpose == cutBackup {
			continue
		}
		for _, text := range balancer.Caveats(find(sh.snapshot, st.Balancer).Kind, sh.change, st.backends) {
			out = lists.AppendNew(out, text)
		}
	}
	return append(out, masterWarnings(sh.snapshot, sh.Node)...)
}

// unfitWarnings names the pools that keep a node, but would also send some of the clients to one that cannot serve them.
func unfitWarnings(s *model.Snapshot, node string) (out []string) {
	ruling := judge.Of(s)
	for i := range s.Balancers {
		b := &s.Balancers[i]
		for _, pool := range judge.PoolsWithout(b, node) {
			if next, needed := ruling.WithoutIn(pool, node); b.Up() && needed && len(next.To) > 0 && len(next.Unfit) > 0 {
				out = append(out, "WARNING: some clients of "+pool[0].Pool+" at "+b.Name+" may not be served: they go to "+next.Why())
			}
		}
	}
	return out
}

// masterWarnings is for any node that comes or goes: that can change which one has the lowest index, and so the Master.
func masterWarnings(s *model.Snapshot, node string) []string {
	keeping := having(s, node, func(be model.Backend) bool { return be.KeepsMaster })
	if len(keeping) == 0 {
		return nil
	}
	return []string{"WARNING: master_reconnection is off at " + phrase.And(keeping) +
		": after each change of the Master, also back, open sessions cannot write until their clients reconnect"}
}

// StartEffects warns of what balancers do by themselves when a node comes back.
func StartEffects(s *model.Snapshot, node string, bySST bool) []string {
	out := FailbackWarnings(s, node)
	if back := failsBack(s, node, true); out == nil && bySST && len(back) > 0 {
		out = []string{"WARNING: if its donor is the writer of " + phrase.And(back) +
			", clients may move to a backup and stay: that makes two writers until it is undrained"}
	}
	return append(out, masterWarnings(s, node)...)
}

// FailbackWarnings warns of the two writers that a node makes which comes back without an undrain.
func FailbackWarnings(s *model.Snapshot, node string) []string {
	back := FailsBack(s, node)
	if len(back) == 0 {
		return nil
	}
	return []string{"WARNING: if it or its donor is the preferred writer of " + phrase.And(back) + ", clients may stay on the " +
		"backup and make two writers: drain it first, and undrain it afterwards"}
}

// Verification says how the effect is verified.
func (sh *Shift) Verification() string {
	if sh.change == balancer.Return || sh.GivenUp {
		return "each balancer is read again until it shows the change"
	}
	return "the balancers are read until its clients are gone and it has stayed out for " + phrase.Span(holdTime)
}

// told returns the names of the balancers that have a step with one of the purposes.
func (sh *Shift) told(purposes ...purpose) (out []string) {
	for _, st := range sh.Steps {
		if slices.Contains(purposes, st.purpose) && !slices.Contains(out, st.Balancer) {
			out = append(out, st.Balancer)
		}
	}
	return out
}

func (sh *Shift) clients() string {
	var sum int64
	for i := range sh.snapshot.Balancers {
		for _, be := range sh.snapshot.Balancers[i].Of(sh.Node) {
			if !be.Connections.Known {
				return "an unknown number"
			}
			sum += be.Connections.V
		}
	}
	return phrase.Count(int(sum), "connection") + " now"
}

// having returns the names of the balancers that answer and have the node in a state that is ok.
func having(s *model.Snapshot, node string, ok func(model.Backend) bool) (out []string) {
	for i := range s.Balancers {
		if b := &s.Balancers[i]; b.Up() && slices.ContainsFunc(b.Of(node), ok) {
			out = append(out, b.Name)
		}
	}
	return out
}

// Senders returns the names of the balancers that send a node clients, or would if another node failed.
func Senders(s *model.Snapshot, node string) []string {
	return having(s, node, func(be model.Backend) bool { return be.State.In() })
}

func silent(s *model.Snapshot) (out []string) {
	for i := range s.Balancers {
		if b := &s.Balancers[i]; !b.Up() {
			out = append(out, b.Name)
		}
	}
	return out
}

// Whereabouts says which balancers keep a node out and which do not; "" if none has it.
func Whereabouts(s *model.Snapshot, node string) string {
	var parts []string
	for _, part := range []struct {
		words string
		names []string
	}{
		{"out at ", having(s, node, func(be model.Backend) bool { return be.State.Held() })},
		{"in at ", Senders(s, node)},
		{"down at ", having(s, node, func(be model.Backend) bool { return be.State == model.BackendDown && !be.Spare })},
		{"in an unknown state at ", silent(s)},
	} {
		if len(part.names) > 0 {
			parts = append(parts, part.words+phrase.And(part.names))
		}
	}
	if len(parts) == 0 {
		return ""
	}
	return lookup.NameOf(s, node) + " is " + strings.Join(parts, ", ")
}

// StopEffects warns that a node is stopped while balancers use it.
func StopEffects(s *model.Snapshot, node string) (out []string) {
	active := having(s, node, func(be model.Backend) bool { return be.State == model.BackendActive })
	if len(active) > 0 {
		out = append(out, "WARNING: it still gets clients from "+phrase.And(active)+
			", and new ones fail until the health checks notice: drain it first")
	}
	if unread := silent(s); len(unread) > 0 {
		out = append(out, "whether it still gets clients from "+phrase.And(unread)+" is not known")
	}
	return slices.Concat(out, unfitWarnings(s, node), masterWarnings(s, node))
}
