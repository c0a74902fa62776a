package stall

import (
	"cmp"
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
)

// Lock is what is known of a lock that holds a node up.
type Lock struct {
	Global bool           // it has paused the provider, and desynced the node
	Change *model.Process // the schema change of the node's own client that waits for it, if no applier does

	// Holder is named by the server, or is the only client that can be it. Without one, Likely may have a guess.
	Holder *threads.Owner
	Likely *model.Process
	// Stuck is a client that may hold it, and waits for its turn behind what waits for the lock. Deadlocked is true if
	// the holder must be such a client. No KILL ends that.
	Stuck      *model.Process
	Deadlocked bool
}

func heldLock(l Look) *Stall {
	n := l.Node
	if paused := l.isPaused(); paused || threads.Held(n) {
		holder := threads.LockOwner(n)
		if paused && !threads.Held(n) {
			holder = l.ReadLockOwner()
		}
		lock := LockOn(n, holder, nil)
		if paused {
			lock = lock.OnServer(n)
		}
		return &Stall{Cause: model.CauseLock, Lock: lock}
	}
	change := threads.BlockedChange(l.Snapshot, n)
	if change == nil {
		return nil
	}
	lock := LockOn(n, threads.ChangeOwner(n, change), change)
	return &Stall{Cause: model.CauseLock, Lock: lock, Threads: []*model.Process{change}}
}

// LockOn completes what is known of a lock. The holder and the change may be nil.
func LockOn(n *model.Node, holder *threads.Owner, change *model.Process) Lock {
	lock := Lock{Holder: holder, Change: change}
	switch {
	case holder == nil:
		lock.Stuck, lock.Deadlocked = stuckClients(n, change)
		lock.Likely = likelyHolder(n)
		if lock.Likely == nil && lock.Stuck != nil && threads.RunsDDL(lock.Stuck) { // as in the cut-over of gh-ost
			lock.Likely = lock.Stuck
		}
	case isStuck(n, holder.Thread):
		lock.Stuck, lock.Deadlocked = holder.Thread, true
	}
	return lock
}

// likelyHolder returns the guess that the trees of Locks show, or nil.
func likelyHolder(n *model.Node) *model.Process {
	for _, w := range threads.Waits(n) {
		if w.Guessed && w.Kind != model.LockRow {
			return n.Process(w.Blocker)
		}
	}
	return nil
}

// OnServer completes a lock that has paused the provider. Its waiters show no lock, so none of them leads to a guess.
func (l Lock) OnServer(n *model.Node) Lock {
	l.Global = true
	if l.Holder == nil && l.Likely == nil {
		l.Likely = threads.BackupLockSession(n.Sample)
	}
	return l
}

// CanListLocks reports whether the plugin metadata_lock_info could be loaded now. Behind a global read lock that hangs,
// and nothing tells that lock from others which desync the node.
func CanListLocks(n *model.Node) bool {
	return n.Status().State() != model.StateDonor && !threads.HeldGlobally(n)
}

// stuckClients returns the likeliest holder among the stuck clients, and whether none but such could hold a lock.
func stuckClients(n *model.Node, change *model.Process) (stuck *model.Process, onlySuch bool) {
	list, onlySuch := &n.Sample.Processes, n.Sample.Processes.Complete()
	var commits, changes *model.Process
	var monitorsIdle time.Duration
	for i := range list.Rows {
		switch p := &list.Rows[i]; {
		case p == change, p.System(), threads.OwnThread(p, n.Sample), threads.ChangesSchema(p) && threads.WaitsForLock(p):
		case threads.OfConsole(p, n.Sample):
			monitorsIdle = max(monitorsIdle, p.Time)
		case !isStuck(n, p):
			onlySuch = false
		case threads.ChangesSchema(p):
			changes = threads.Longer(changes, p)
		default:
			commits = threads.Longer(commits, p)
		}
	}
	stuck = cmp.Or(changes, commits)
	// What looks like another galeratop, but has been idle all along, may be a person who has left a lock behind.
	return stuck, onlySuch && stuck != nil && monitorsIdle < stuck.Time
}

// isStuck reports whether a client has long waited for its turn, on a node where nothing is at work before it. If what
// has the turn waits for this client's lock, neither goes on, and KILL only marks the thread.
func isStuck(n *model.Node, p *model.Process) bool {
	if p == nil || !n.Synced() || p.Time < deadlockAfter || !AwaitsTurn(n, p) || n.Rates.Committed.V > 0 {
		return false
	}
	works := func(o model.Process) bool {
		hasTurn := threads.ChangesSchema(&o) || (threads.Applies(n.Sample, &o) && isWorking(&o))
		return hasTurn && !threads.WaitsForLock(&o) && !threads.WaitsForTOI(&o)
	}
	waitsInTurn := func(o model.Process) bool {
		if o.System() {
			return threads.WaitsForLock(&o)
		}
		return o.ID != p.ID && threads.ChangesSchema(&o) && o.Time+time.Second >= p.Time
	}
	rows := n.Sample.Processes.Rows
	return slices.ContainsFunc(rows, waitsInTurn) && !slices.ContainsFunc(rows, works) && !CommitMayWaitForDisk(n, p.Time)
}

// AwaitsTurn reports whether a client waits for its turn to commit or to change a schema. Under LOCK TABLES, MariaDB
// commits after the statement, in the state of its cleanup. Before 10.7 it does not tell the wait from the commit.
func AwaitsTurn(n *model.Node, p *model.Process) bool {
	cleansUp := p.State == "Freeing items" && Writes(p)
	changes := threads.RunsDDL(p) && threads.WaitsForTOI(p)
	return threads.Certifies(p) || threads.MayCertify(n.Sample, p) || cleansUp || changes
}
