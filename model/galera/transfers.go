package galera

import (
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/settings"
	"github.com/galeratop/galeratop/model/threads"
)

// JoiningMember is a member that is joining the group.
type JoiningMember struct {
	node *model.Node // nil when galeratop knows no such node
	name string
}

// transfers pairs donors with joiners.
func transfers(s *model.Snapshot) []model.Transfer {
	joiners := Joining(s)
	donors := likelyDonors(s, len(joiners))
	var out []model.Transfer //nolint:prealloc // nil without a transfer, which JSON leaves out
	for i := range max(len(donors), len(joiners)) {
		t := model.Transfer{Guessed: len(donors) > 1 || len(joiners) > 1}
		var donor *model.Node
		if i < len(donors) {
			donor = donors[i]
			t.Donor, t.DonorID = donor.Name, donor.ID
		}
		if i < len(joiners) {
			j := joiners[i]
			t.Joiner = j.name
			if j.node != nil {
				t.JoinerID = j.node.ID
			}
			t.Kind, t.Why = kindOf(s, j, donor)
			t.Progress = istProgress(j.node)
		}
		t.Since = s.At
		out = append(out, t)
	}
	return out
}

// likelyDonors returns the donors of that many joiners. Locks, backups and rolling schema changes put a node in the
// same state, so there may be more only if the group has a member that is not seen.
func likelyDonors(s *model.Snapshot, joiners int) []*model.Node {
	donors := Donating(s, joiners > 0)
	if others := slices.DeleteFunc(slices.Clone(donors), desyncedByClient); len(others) >= joiners {
		donors = others
	}
	if joiners > 0 {
		return donors
	}
	return slices.DeleteFunc(donors, func(n *model.Node) bool { return !HasUnseenMember(s, n) })
}

// desyncedByClient reports whether a client's lock or schema change accounts for a node's desync. A transfer by
// mariabackup looks the same in its last seconds.
func desyncedByClient(n *model.Node) bool {
	h := threads.GlobalOwner(n)
	return h != nil && h.Thread != nil && !h.Thread.System() || threads.RunsRSU(n) && !threads.HeldGlobally(n)
}

// HasUnseenMember reports whether a node's group may have a member that is not queried, such as a joiner with its port
// closed. A listed node that answers as non-Primary is still waiting for a donor.
func HasUnseenMember(s *model.Snapshot, n *model.Node) bool {
	c := s.ComponentOf(n.ID)
	if c == nil {
		return true
	}
	answering := model.NodesWhere(s.Nodes, func(o *model.Node) bool {
		return slices.Contains(c.Nodes, o.ID) || o.Up() && slices.ContainsFunc(c.Members, o.IsMember)
	})
	return c.Size.Or(0) > int64(len(answering)+c.Arbitrators)
}

// Donating returns the nodes that appear to be serving a state transfer. A node does not count if it was desynced
// manually, or by a client while no node is joining.
func Donating(s *model.Snapshot, joiners bool) []*model.Node {
	var out []*model.Node
	for _, n := range s.Nodes {
		st := n.Status()
		if !n.Up() || !st.InPrimary() || st.State() != model.StateDonor || st.DesyncCount.Or(0) < 1 {
			continue
		}
		manual, known := n.DesyncedByHand()
		byHand := manual && st.DesyncCount.V < 2
		if byHand || !joiners && (!known || threads.HeldGlobally(n) || desyncedByClient(n)) {
			continue
		}
		out = append(out, n)
	}
	return out
}

// Joining returns the members in state Joining and, while a donor is active, listed members that are unreachable.
func Joining(s *model.Snapshot) []JoiningMember {
	var out []JoiningMember
	busy := false
	for _, n := range s.Nodes {
		if !n.Up() {
			continue
		}
		busy = busy || n.Status().InPrimary() && n.Status().State() == model.StateDonor
		if n.Status().State() == model.StateJoining {
			out = append(out, JoiningMember{n, n.Name})
		}
	}
	if !busy {
		return out
	}
	for _, c := range s.Primaries() {
		for _, address := range c.Members {
			n := nodeAt(s, address)
			switch {
			case n == nil:
				out = append(out, JoiningMember{nil, memberName(s, address)})
			case !n.Up() && n.Link != model.LinkConnecting:
				out = append(out, JoiningMember{n, n.Name})
			}
		}
	}
	return out
}

func nodeAt(s *model.Snapshot, address string) *model.Node {
	i := slices.IndexFunc(s.Nodes, func(n *model.Node) bool { return n.HasAddress(address) })
	if i < 0 {
		return nil
	}
	return s.Nodes[i]
}

// memberName looks the address up in the membership tables.
func memberName(s *model.Snapshot, address string) string {
	for _, n := range s.Nodes {
		if n.Sample == nil || n.Sample.Slow.Members == nil {
			continue
		}
		for _, m := range n.Sample.Slow.Members.Rows {
			if m.Address == address && m.Name != "" {
				return m.Name
			}
		}
	}
	return address
}

// kindOf infers IST or SST from the joiner's status or its last known position.
func kindOf(s *model.Snapshot, j JoiningMember, donor *model.Node) (kind model.TransferKind, why string) {
	if j.node == nil {
		return model.SST, "a new member with its port closed is receiving a full copy"
	}
	if j.node.Up() {
		if j.node.Status().ISTStatus != "" {
			return model.IST, "the joiner reports its progress: " + j.node.Status().ISTStatus
		}
		if method, _ := j.node.Running("wsrep_sst_method"); method == "mysqldump" {
			return "", "its port is open, as it is for both an IST and an SST by mysqldump"
		}
		if j.node.Sample.Server.Flavour == model.FlavourMariaDB {
			return model.IST, "its port is open, which MariaDB keeps closed during an SST"
		}
		return "", ""
	}
	if donor == nil || j.node.Sample == nil {
		return "", ""
	}
	last := JoinerOf(j.node)
	if last.historyMismatch(donor.Status().ClusterStateUUID) != "" {
		return model.SST, "its data was last known to have a different history"
	}
	g := GroupFor(s, j.node.ID)
	first, ok := g.LowestISTSeqno()
	if !last.known() || !ok {
		return "", ""
	}
	if last.Seqno.V < first {
		return model.SST, "it lacks write-sets that no gcache still holds"
	}
	return "", "the others still hold what it was last known to lack, so IST is enough if its data is intact"
}

// istProgress reads PXC's "N% complete, received seqno X of A-B".
func istProgress(n *model.Node) model.Real {
	if n == nil || !n.Up() {
		return model.Real{}
	}
	percent, _, ok := strings.Cut(n.Status().ISTStatus, "%")
	if !ok {
		return model.Real{}
	}
	return model.ParseReal(percent)
}

// Window is how long a node can be down and still rejoin by IST.
type Window struct {
	Node      string     // ID
	Donor     string     // ID of the node that could serve the longest
	Writesets int64      // how many write-sets the node may miss
	Rate      model.Real // write-sets per second of the whole group
	Span      time.Duration
	Endless   bool // no writes, so the window is not closing
	// Full is true once the donor's gcache has wrapped around. Until then the window is still growing.
	Full bool
}

// Describe returns the window as one line of text.
func (w Window) Describe() string {
	bound := "up to "
	if !w.Full {
		bound = "at least "
	}
	switch {
	case w.Endless:
		return "no writes now: IST covers " + bound + humanize.Count(int(w.Writesets), "write-set")
	case w.Rate.Known:
		return "IST still works after a stop of " + bound + humanize.Roughly(w.Span)
	}
	return "IST still works after a stop of " + bound + humanize.Count(int(w.Writesets), "write-set")
}

// Windows returns the IST window of each Synced node that has a donor, at the given rate in write-sets per second.
func Windows(s *model.Snapshot, rate model.Real) []Window {
	var out []Window
	for _, n := range s.Nodes {
		if !n.Synced() {
			continue
		}
		f := ForecastJoin(s, JoinerOf(n), rate)
		if f.Kind != ProspectIST {
			continue
		}
		out = append(out, Window{
			Node: n.ID, Donor: f.Last, Writesets: f.Left.V, Rate: rate, Span: f.Span, Endless: f.Endless, Full: f.Full,
		})
	}
	return out
}

// GcacheFull reports whether the gcache has wrapped around, so that each new write-set evicts an old one. That takes
// gcache.size bytes. A wsrep_local_cached_downto above 1 proves nothing: it starts where the node joined.
func GcacheFull(n *model.Node) bool {
	st := n.Status()
	size, ok := gcacheSize(n)
	written, seen := st.Replicated.Or(0)+st.Received.Or(0), float64(st.ReplicatedBytes.Or(0)+st.ReceivedBytes.Or(0))
	if !ok || written == 0 || st.CachedDownto.Or(0) <= 1 {
		return false
	}
	each := seen / float64(written)
	if r := &n.Rates; r.Replicated.V+r.Received.V > 0 {
		each = max(each, (r.ReplicatedBps.V+r.ReceivedBps.V)/(r.Replicated.V+r.Received.V))
	}
	held := float64(st.LastCommitted.Or(0) - st.CachedDownto.V + 1)
	if held > float64(written) {
		seen = held * each // the rest is from before its start (gcache.recover), or came by IST
	}
	return seen >= 0.98*float64(size) && held*each >= float64(size)/2
}

// ISTSpan returns how long a node's gcache takes to drop so many write-sets, at a positive rate of new ones. Larger
// ones than it holds push them out sooner. atLeast means that it still has room.
func ISTSpan(n *model.Node, writesets int64, rate float64) (span time.Duration, atLeast bool) {
	seconds, atLeast := float64(writesets)/rate, !GcacheFull(n)
	size, known := gcacheSize(n)
	held := n.Status().LastCommitted.V - n.Status().CachedDownto.V + 1
	if bytesPerSecond := n.Rates.ReplicatedBps.V + n.Rates.ReceivedBps.V; known && bytesPerSecond > 0 {
		room := float64(size) * min(float64(writesets)/float64(max(held, 1)), 1)
		if room/bytesPerSecond < seconds {
			seconds, atLeast = room/bytesPerSecond, false
		}
	}
	return time.Duration(min(seconds, model.Century.Seconds()) * float64(time.Second)), atLeast
}

func gcacheSize(n *model.Node) (bytes int64, ok bool) {
	text, _ := n.ProviderOption("gcache.size")
	size := settings.ParseSize(text)
	return size.V, size.Known
}

// ISTLimit is the longest that an IST keeps the donor desynced and the joiner's port closed. The write-sets are sent
// and applied afterwards.
const ISTLimit = 5 * time.Second

// InferSST marks a transfer of unknown kind as an SST if it blocks the donor's writers or outlasts ISTLimit.
func InferSST(t *model.Transfer, s *model.Snapshot, lasted time.Duration) {
	donor, joiner := s.Node(t.DonorID), s.Node(t.JoinerID)
	if t.Kind != "" || t.Guessed || donor == nil || joiner == nil || joiner.Up() || joiner.Failure == nil || joiner.Failure.Kind != model.FailRefused {
		return
	}
	switch clients, _ := BlockedWriters(donor); {
	case clients > 0:
		t.Kind, t.Why = model.SST, "the donor's writers are blocked, which only a full copy causes"
	case lasted >= ISTLimit:
		t.Kind, t.Why = model.SST, "the joiner's port has been closed, and the donor busy, for longer than an IST takes"
	}
}

// BlockedWriters returns the number of clients waiting for a backup or global read lock, and the longest wait.
func BlockedWriters(n *model.Node) (clients int, longest time.Duration) {
	return Waiting(n, func(p *model.Process) bool {
		return slices.Contains([]model.LockKind{model.LockBackup, model.LockGlobal}, threads.WaitKind(p))
	})
}

// Waiting returns the number of client threads that match, and their longest time.
func Waiting(n *model.Node, is func(*model.Process) bool) (clients int, longest time.Duration) {
	if n.Sample == nil {
		return 0, 0
	}
	for i := range n.Sample.Processes.Rows {
		if p := &n.Sample.Processes.Rows[i]; !p.System() && is(p) {
			clients, longest = clients+1, max(longest, p.Time)
		}
	}
	return clients, longest
}
