package traffic

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/balancer"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
)

// Effects says where new clients go, and what else the commands do.
func (sh *Shift) Effects() []string {
	if len(sh.Steps) == 0 {
		return nil
	}
	at := humanize.And(sh.told(takeOut, cutRest, giveBack))
	text := "New clients of " + at + " go to other nodes."
	if sh.change == balancer.Return {
		text = at + " may send clients to " + sh.name + " again, once it is Synced and has caught up."
	}
	return append([]string{text}, sh.commandCaveats()...)
}

// Risks says which clients are cut off or not served, the worst first.
func (sh *Shift) Risks() (out []string) {
	if len(sh.Steps) == 0 {
		return nil
	}
	if sh.change != balancer.Return {
		out = unfitWarnings(sh.snapshot, sh.Node)
	}
	// The count is that of the balancers. The server may have more clients.
	clients := "Clients that reach " + sh.name + " through " + humanize.And(sh.told(takeOut,
		cutRest)) + " (" + sh.clients() + ")"
	switch sh.change {
	case balancer.Drain:
		out = append(out, clients+" are disconnected after "+humanize.Span(sh.Wait)+", and open transactions are "+
			"rolled back.")
		out = append(out, sh.writerRisks()...)
	case balancer.Cut:
		out = append(out, clients+" are disconnected at once, and open transactions are rolled back.")
	}
	if failback := sh.told(cutBackup); len(failback) > 0 {
		out = append(out, "If the writes of "+humanize.And(failback)+" fail back, clients that stay on the backup "+
			"make a second writer. They are disconnected after "+humanize.Span(sh.Wait)+".")
	}
	return append(out, masterWarnings(sh.snapshot, sh.Node)...)
}

// writerRisks says what follows if the node that is drained has the writes.
func (sh *Shift) writerRisks() (out []string) {
	writes := func(be model.Backend) bool { return be.Role == model.PoolWrites && be.State == model.BackendActive }
	if len(having(sh.snapshot, sh.Node, writes)) > 0 {
		out = append(out, "Until those clients have left, two nodes may take conflicting writes.")
	}
	if at := having(sh.snapshot, sh.Node, func(be model.Backend) bool { return writes(be) && be.AsksServe }); len(at) > 0 {
		out = append(out, "If galeratop serve names the next writer sooner, all connections for writes are closed "+
			"at "+humanize.And(at)+", also new ones on a spare.")
	}
	return out
}

// Caveats says what the commands do besides their purpose.
func (sh *Shift) Caveats() []string {
	return append(sh.commandCaveats(), masterWarnings(sh.snapshot, sh.Node)...)
}

func (sh *Shift) commandCaveats() (out []string) {
	for _, st := range sh.Steps {
		if st.purpose == cutRest || st.purpose == cutBackup {
			continue
		}
		for _, text := range balancer.Caveats(find(sh.snapshot, st.Balancer).Kind, sh.change, st.backends) {
			out = lists.AppendNew(out, text)
		}
	}
	return out
}

// unfitWarnings names the pools that keep a node, but would also send some of the clients to one that cannot serve
// them.
func unfitWarnings(s *model.Snapshot, node string) (out []string) {
	ruling := judge.Of(s)
	for i := range s.Balancers {
		b := &s.Balancers[i]
		for _, pool := range judge.PoolsWithout(b, node) {
			if next, needed := ruling.WithoutIn(pool, node); b.Up() && needed && len(next.To) > 0 && len(next.Unfit) > 0 {
				out = append(out, "Some clients of "+pool[0].Pool+" at "+b.Name+" may not be served, "+
					"since they go to "+next.Why()+".")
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
	return []string{"master_reconnection is off at " + humanize.And(keeping) + ". After each change of the Master, " +
		"open sessions cannot write until their clients reconnect."}
}

// StartRisks warns of what balancers do by themselves when a node comes back.
func StartRisks(s *model.Snapshot, node string, bySST bool) []string {
	out := FailbackWarnings(s, node)
	if back := failsBack(s, node, true); out == nil && bySST && len(back) > 0 {
		out = []string{"If the donor is the writer of " + humanize.And(back) + ", clients may move to a backup and " +
			"stay. That makes two writers until " + s.NameOf(node) + " is undrained."}
	}
	return append(out, masterWarnings(s, node)...)
}

// FailbackWarnings warns of the two writers that a node makes which comes back without an undrain.
func FailbackWarnings(s *model.Snapshot, node string) []string {
	back := FailsBack(s, node)
	if len(back) == 0 {
		return nil
	}
	name := s.NameOf(node)
	return []string{"If " + name + " or its donor is the preferred writer of " + humanize.And(back) + ", " +
		"clients may stay on the backup and make two writers. Drain " + name + " first, and undrain it afterwards."}
}

// Verification says how the effect is verified.
func (sh *Shift) Verification() string {
	if sh.change == balancer.Return || sh.GivenUp {
		return "Each balancer is read again until it shows the change."
	}
	return "The balancers are read until the clients are gone and " + sh.name + " has stayed out for " +
		humanize.Span(holdTime) + "."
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
	return humanize.Count(int(sum), "connection")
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
	name, senders := s.NameOf(node), Senders(s, node)
	held := having(s, node, func(be model.Backend) bool { return be.State.Held() })
	active := having(s, node, func(be model.Backend) bool { return be.State == model.BackendActive })
	down := having(s, node, func(be model.Backend) bool { return be.State == model.BackendDown && !be.Spare })
	out := without(held, senders)
	var parts []string
	for _, part := range []struct {
		names           []string
		one, many, rest string
	}{
		{out, "sends", "send", "no clients to " + name},
		{active, "sends", "send", "clients to " + name},
		{without(senders, active), "keeps", "keep", name + " in reserve"},
		{without(held, out), "keeps", "keep", name + " out of some pools only"},
		{down, "reports", "report", name + " as down"},
		{silent(s), "does", "do", "not answer"},
	} {
		if n := len(part.names); n > 0 {
			parts = append(parts, humanize.And(part.names)+" "+humanize.Agree(n, part.one, part.many)+" "+part.rest+".")
		}
	}
	return strings.Join(parts, " ")
}

func without(names, others []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return slices.Contains(others, name) })
}

// StopRisks warns that a node is stopped while balancers use it.
func StopRisks(s *model.Snapshot, node string) (out []string) {
	active := having(s, node, func(be model.Backend) bool { return be.State == model.BackendActive })
	if len(active) > 0 {
		out = append(out, s.NameOf(node)+" still gets clients from "+humanize.And(active)+", "+
			"and new ones fail until the health checks notice. Drain it first.")
	}
	if unread := silent(s); len(unread) > 0 {
		out = append(out, s.NameOf(node)+" may still get clients from "+humanize.And(unread)+", "+
			"which cannot be read.")
	}
	return slices.Concat(out, unfitWarnings(s, node), masterWarnings(s, node))
}
