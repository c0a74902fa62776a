package group

import (
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
)

const (
	istRate  = 600              // write-sets per second
	sstTime  = 20 * time.Second // default duration of an SST
	istSetup = 2 * time.Second  // delay before the first write-set
)

// Join is a state transfer in progress.
type Join struct {
	node       *Node // the joiner
	SST        bool
	Donor      *Node
	From, To   int64 // seqno range of the IST
	At         float64
	began      time.Duration
	lastLogged time.Duration // when progress was last logged
	stalled    bool          // no more data arrives
}

// canServeIST reports whether a donor can serve a joiner from its gcache: it still holds position+1, and position is
// far enough above the lowest cached seqno of the group (galera gcs_group.cpp, group_find_ist_donor).
func canServeIST(position, cachedDownto, group, lowest int64) bool {
	margin := min((group-lowest)/128, 1<<20)
	return cachedDownto <= position+1 && position >= lowest+margin
}

// connect joins a starting node to the group. If no Primary Component is reachable, it waits with its SQL port closed.
// With wsrep_on=OFF it just opens the port.
func (n *Node) connect() {
	if n.Disk.options["wsrep_on"] == "OFF" {
		n.variables["wsrep_on"], n.connectAt = "OFF", 0
		n.open()
		return
	}
	if !n.loadState() {
		return
	}
	e := n.Engine
	i := slices.IndexFunc(e.Views, func(v *view) bool {
		return v.Primary && !v.frozen && v.SuspectSince == 0 && v.connected() && slices.ContainsFunc(v.Members, n.reaches)
	})
	if i < 0 {
		n.awaitPrimary()
		return
	}
	v := e.Views[i]
	if v.onlyArbitrators() && !n.Arbitrator {
		e.Narrate(n.Name + ": aborts (Group requested repl_proto_ver: 127): its only peer is an arbitrator")
		n.Log.Errorf("WSREP: Group requested repl_proto_ver: 127, max supported by this node: 11. " +
			"Upgrade the node before joining this group. Need to abort.")
		n.Failed = true
		n.Quit(true)
		return
	}
	n.UUID, n.Evicted = n.registerUUID(e.rng.uuid()), false
	was := v.Seqno
	n.State, n.connectAt = model.StateJoining, 0
	e.install(&view{
		Primary: true, Conf: v.Conf + 1, Seqno: v.Seqno, last: v.last, branch: v.branch,
		Members: append(slices.Clone(v.Members), n),
	})
	if n.Arbitrator {
		n.Life, n.State = LifeRunning, model.StateSynced
		n.requestTrivialSST()
		return
	}
	if !n.abortIfAhead(v.History, was) {
		n.requestState(was)
	}
}

// resume handles a running node's return to a Primary Component.
func (n *Node) resume(group int64) {
	switch {
	case n.Arbitrator:
		n.State = model.StateSynced
	case n.abortIfAhead(n.View.History, group):
	case n.Committed+n.Flow.Queue >= group && !n.blank && n.History == n.View.History:
		n.open()
		n.logEvent(n.View)
		n.State = model.StateJoined
		if n.desynced {
			n.State = model.StateDonor
		}
	default:
		n.State = model.StateJoining
		n.requestState(group)
	}
}

// requestState requests a state transfer up to the group's seqno.
func (n *Node) requestState(group int64) {
	position := n.Committed + n.Flow.Queue
	if n.Life == LifeRunning {
		n.Flow.drain()
	}
	n.Log.note("WSREP: State transfer required:\n\tGroup state: %s:%d\n\tLocal state: %s", n.View.History, group, n.joinPosition())
	n.Join = &Join{node: n, From: position, To: group, At: float64(position), began: n.Engine.Now}
	n.Join.chooseDonor()
}

// chooseDonor picks a Synced donor, and IST or SST. Without a donor, the next step retries.
func (j *Join) chooseDonor() {
	n, v := j.node, j.node.View
	var donors []*Node
	lowest := v.Seqno
	for _, m := range v.Members {
		if m != n && !m.Arbitrator {
			lowest = min(lowest, m.CachedDownto)
			if m.State == model.StateSynced && m.View == v {
				donors = append(donors, m)
			}
		}
	}
	if len(donors) == 0 {
		return
	}
	i := slices.IndexFunc(donors, func(d *Node) bool {
		return !n.blank && n.History == d.History && canServeIST(j.From, d.CachedDownto, v.Seqno, lowest)
	})
	if i < 0 {
		i = n.preferredDonor(donors)
	}
	// The margin only steers the choice: whoever is chosen sends an IST if it can.
	j.SST = !j.isCachedOn(donors[i])
	if j.SST && n.Life == LifeRunning { // a running server cannot take a physical SST
		n.Engine.Narrate(n.Name + ": needs a full state transfer and aborts, it must be restarted")
		n.Log.Errorf("WSREP: Need state transfer by SST, which a running server cannot take. Will abort.")
		n.Failed, n.Join = true, nil // its data is untouched
		n.Quit(true)
		return
	}
	j.Donor, j.began = donors[i], n.Engine.Now
	j.Donor.Donating++
	j.Donor.State, j.Donor.Flow.Requested = model.StateDonor, false
	j.begin()
	if n.Life == LifeStarting && !j.SST {
		n.Engine.Narrate(n.Name + ": receives missing write-sets (IST) from " + j.Donor.Name)
	} else if j.SST {
		n.Engine.Narrate(n.Name + ": receives a full copy (SST) from " + j.Donor.Name)
	}
}

// isCachedOn reports whether a donor has all write-sets that the joiner lacks.
func (j *Join) isCachedOn(donor *Node) bool {
	return !j.node.blank && j.node.History == donor.History && j.From >= 0 && donor.CachedDownto <= j.From+1
}

// transfer advances a state transfer, and the shift from Joined to Synced.
func (n *Node) transfer() {
	if !n.alive() || n.View == nil || !n.View.Primary {
		return
	}
	if n.State == model.StateJoined && n.Flow.Queue <= 2 && n.View.SuspectSince == 0 {
		n.State = model.StateSynced
		n.Log.note("WSREP: Shifting JOINED -> SYNCED (TO: %d)", n.View.Seqno)
		n.Log.note("WSREP: Synchronized with group, ready for connections")
	}
	switch j := n.Join; {
	case j == nil, j.stalled:
	case n.Arbitrator: // it needs no data
		if n.Engine.Now-j.began >= time.Second {
			n.Join = nil
			j.Donor.ReleaseDonor()
		}
	case j.Donor == nil:
		j.chooseDonor()
	case !j.Donor.reaches(n) || j.Donor.View != n.View:
		j.LostDonor()
	default:
		j.receive()
	}
}

// receive advances the SST or IST by one step.
func (j *Join) receive() {
	n := j.node
	since := n.Engine.Now - j.began
	switch {
	case j.SST && since >= n.Engine.SST:
		n.History, n.CachedDownto = j.Donor.History, j.To+1
		before := n.Rows
		n.Rows = j.Donor.Rows.until(j.To)
		n.Engine.Ledger.replaced(n, before)
		j.logSST()
		n.Disk.Written = n.Engine.Clock()
		j.install()
		j.end()
	case !j.SST && since >= istSetup:
		n.open() // the port opens during the IST
		was := n.Committed
		j.At = min(j.At+istRate*StepTime.Seconds(), float64(j.To))
		n.Committed = int64(j.At)
		n.Rows = n.Rows.splice(was, j.Donor.Rows, n.Committed)
		j.progress()
		if n.Committed == j.To {
			if n.Engine.Profile.PXCBefore(80000) { // with Galera 3, an IST does not fill the gcache
				n.CachedDownto = j.To + 1
			}
			j.end()
		}
	case j.SST:
		j.progress()
	}
}

// LostDonor handles the loss of the donor: an IST is requested again, an SST aborts the joiner.
func (j *Join) LostDonor() {
	n := j.node
	if j.Donor.Donating > 0 {
		j.Donor.ReleaseDonor()
	}
	j.Donor = nil
	if j.SST {
		n.Engine.Narrate(n.Name + ": lost its donor and aborts")
		n.Log.Errorf("WSREP: SST failed: 2 (No such file or directory)")
		n.Failed = true
		n.Quit(true)
	}
}

// end completes the transfer: the node is Joined.
func (j *Join) end() {
	n := j.node
	n.Join, n.Committed, n.State = nil, j.To, model.StateJoined
	n.open()
	j.logReplay()
	n.Disk.WriteGrastate(Grastate{n.History, -1, false})
	n.Log.note("WSREP: Shifting JOINER -> JOINED (TO: %d)", n.View.Seqno)
	j.Donor.ReleaseDonor()
}

// ReleaseDonor ends one of the transfers that the node is serving.
func (n *Node) ReleaseDonor() {
	n.Donating = max(n.Donating-1, 0)
	n.resync()
}

// Quit ends the process by a shutdown or, if crashed, by an abort. Either way the group is notified.
func (n *Node) Quit(crashed bool) {
	n.abortPending()
	n.saveExitState(!crashed)
	n.logLeave(crashed)
	n.Engine.leave(n)
	n.end(crashed)
}

// abortPending releases the donor, and discards a partial SST and the receive queue.
func (n *Node) abortPending() {
	if n.Join != nil && n.Join.Donor != nil {
		n.Join.Donor.ReleaseDonor()
	}
	if n.Join != nil && n.Join.SST { // the partial copy is useless, but stays on disk
		n.DropRows()
		n.Disk.Broken = n.Disk.Has(SSTMark)
		n.Disk.WriteGrastate(Grastate{})
	}
	n.Flow.Queue = 0
}

// preferredDonor returns the index of the donor named in wsrep_sst_donor, or else of an arbitrary one.
func (n *Node) preferredDonor(donors []*Node) int {
	for name := range strings.SplitSeq(n.variables["wsrep_sst_donor"], ",") {
		if i := slices.IndexFunc(donors, func(d *Node) bool { return d.wsrepName() == name }); i >= 0 {
			return i
		}
	}
	return n.Index % len(donors)
}

// requestTrivialSST briefly makes a member a donor: a joining arbitrator requests a state transfer like any node.
func (n *Node) requestTrivialSST() {
	i := slices.IndexFunc(n.View.Members, func(m *Node) bool { return m.State == model.StateSynced && !m.Arbitrator })
	if i < 0 {
		return
	}
	d := n.View.Members[i]
	d.Donating++
	d.State, d.Flow.Requested = model.StateDonor, false
	n.Join = &Join{node: n, Donor: d, began: n.Engine.Now}
}
