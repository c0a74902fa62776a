package recovery

import (
	"slices"

	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/model"
)

// fullDisk describes a node's disk if it is full, and otherwise returns "".
func (n *node) fullDisk() string {
	if r := n.recent; r != nil {
		return service.FullDisk(r)
	}
	return ""
}

// expelledWhileFull reports whether a node has left the group as inconsistent and its disk is full, which may be the
// reason. Its server refuses queries, so it can run on until there is room for its SST.
func (n *node) expelledWhileFull() bool {
	return n.state == outside && n.Status().State() == model.StateInconsistent && n.fullDisk() != ""
}

// diskRows returns the full disks of the members that could be a donor.
func (ms members) diskRows() (out []model.Evidence) {
	for _, n := range ms.inState(inPrimary) {
		if full := n.fullDisk(); full != "" {
			out = append(out, row(n.Name, "disk", "full: "+full))
		}
	}
	return out
}

// refuseFullDisk refuses to go on with a node while its disk or its donor's is full. It returns nil otherwise.
func (j *rejoin) refuseFullDisk(n *node) *steps.Move {
	m := refuseOwnDisk(n)
	if m == nil {
		m = j.refuseDonorDisk(n)
	}
	if m != nil {
		m.Node, m.Found = n.ID, append(j.diskRows(), m.Found...)
		m.Will = append(m.Will, checkAgain)
	}
	return m
}

func refuseOwnDisk(n *node) *steps.Move {
	full := n.fullDisk()
	if full == "" {
		return nil
	}
	dir := n.recent.State.DataDir.Value.Path
	m := refuse("disk-full", "Free up disk space on "+n.Name,
		"The disk of "+n.Name+" is full: "+full+". Its server can neither start nor receive the missing write-sets.", []*node{n},
		"Enlarge that disk, or remove files that are not the database's. To see the disk, run: df -h "+dir,
		"galeratop check names the largest files there, and says how to empty a log.")
	if slices.Contains(n.recent.State.Leftovers.Value, ".sst") {
		m.Will = append(m.Will, dir+"/.sst holds only files from a failed transfer, and may be removed.")
	}
	m.Name = "The disk of " + n.Name + " is full"
	return m
}

func (j *rejoin) refuseDonorDisk(n *node) *steps.Move {
	order := steps.Order{Node: n.ID, Action: service.Start}
	if n.fate.Rebuild != "" {
		order.Action = service.ForceSST
	}
	donor := service.FullDonor(j.snapshot, j.hostOrder(order))
	if donor == nil {
		return nil
	}
	m := refuse("donor-disk-full", "Free up disk space on "+donor.Name+", which may be the donor of "+n.Name,
		"The disk of "+donor.Name+" is full: "+service.FullDisk(j.find(donor.ID).latest)+
			". A donor writes to it during a transfer, so "+
			n.Name+" could not join. The next writes of clients may stop "+donor.Name+" too.", []*node{n},
		"Enlarge that disk, purge its binary logs if it has any, or remove files that are not the database's.",
		"You can also name another member in wsrep_sst_donor, in the option files of "+n.Name+".")
	m.Name = "The disk of " + donor.Name + " is full, and it may be the donor of " + n.Name
	return m
}

// heldUp handles nodes whose start would fail. They come after the others, which they must not block.
func heldUp(w *world) *steps.Move {
	if len(w.primaries) != 1 {
		return nil
	}
	for _, n := range w.inState(isStopped, outside) {
		m := newRejoin(w).obstacle(n)
		lacksRoom := m != nil && (m.Code == "disk-full" || m.Code == "no-room-for-sst")
		if lacksRoom && n.state == isStopped && n.reading.State.CopiesShareItsDisk() {
			return newRejoin(w).offerRemoval(n, m)
		}
		if m != nil {
			return m
		}
	}
	return nil
}

// obstacle returns what has to be mended before anything else is done or asked about an absent node; nil if nothing.
func (j *rejoin) obstacle(n *node) *steps.Move {
	if n.state != isStopped && !n.expelledWhileFull() {
		return nil
	}
	if m := j.refuseFullDisk(n); m != nil {
		return m
	}
	if n.reading.StartFailure != nil {
		return nil // its server has just said more than the logs do
	}
	if m := j.refuseJoin(n); m != nil {
		return m
	}
	if a := n.attempt; a == nil || a.Interrupted() {
		return nil // there is no cause to lead with
	}
	// Which start it will be is not known yet, so ask only about what not even the most thorough one cures.
	return j.askMended(steps.Order{Node: n.ID, Action: service.ForceSSTAnew})
}
