package stall

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
)

// deadlockAfter is far longer than appliers normally wait for each other.
const deadlockAfter = 10 * time.Second

// deadlock finds a replicated statement that waits for a row locked by a later write-set. Both have high priority, so
// neither is aborted. Process lists do not show the order of the two, so it is a guess until nothing has moved for a
// minute, with the disks at rest.
func deadlock(l Look) *Stall {
	waiter, holder := deadlocked(l.Node)
	if waiter == nil {
		return nil
	}
	// Commits that another node's flow control holds back look the same.
	pausedElsewhere := slices.ContainsFunc(l.Snapshot.Nodes, func(n *model.Node) bool {
		other, _ := deadlocked(n)
		return other == nil && n.Up() && n.Status().Pausing()
	})
	if pausedElsewhere && !l.Node.Status().Pausing() {
		return nil
	}
	guess := min(waiter.Time, holder.Time) < time.Minute || mayWaitForDisk(l.Node)
	return &Stall{Cause: model.CauseDeadlock, Threads: []*model.Process{waiter, holder}, Guess: guess}
}

// deadlocked returns such a pair of threads, if the node has write-sets to apply, no applier is working and no
// commit stalled before them.
func deadlocked(n *model.Node) (waiter, holder *model.Process) {
	if !n.Up() || n.Status().RecvQueue.V <= 0 {
		return nil, nil
	}
	waiting := make(map[uint64]bool)
	for _, wait := range threads.Waits(n) {
		w, h := n.Process(wait.Waiter), n.Process(wait.Blocker)
		if wait.Kind != model.LockRow || w == nil || h == nil {
			continue
		}
		waiting[w.ID] = true
		certifies := threads.PhaseOf(h.State, h.System()) == threads.PhaseCertifying
		if replicated(n, w) && min(w.Time, h.Time) >= deadlockAfter && certifies {
			waiter, holder = w, h
		}
	}
	if waiter == nil || slices.ContainsFunc(n.Sample.Processes.Rows, func(p model.Process) bool {
		stalledFirst := threads.PhaseOf(p.State, p.System()) == threads.PhaseCommitting && p.Time > waiter.Time+time.Second
		return stalledFirst || threads.Applies(n.Sample, &p) && !waiting[p.ID] && isWorking(&p)
	}) {
		return nil, nil
	}
	return waiter, holder
}

// replicated reports whether a thread may already have its place in the commit order. On the node where it was issued,
// a REPLACE that is replicated as a statement runs in its client's thread.
func replicated(n *model.Node, p *model.Process) bool {
	replaces := !p.System() && p.State == "Sending data" && threads.Begins(p.Query, []string{"REPLACE "})
	return replaces || threads.Applies(n.Sample, p)
}

func isWorking(applier *model.Process) bool {
	phase := threads.PhaseOf(applier.State, true)
	runsStatement := phase == threads.PhaseNone && applier.Query != ""
	return phase == threads.PhaseApplying || phase == threads.PhaseCommitting || runsStatement
}

// mayWaitForDisk is false only if InnoDB is known to have no requests under way, by a reading from within a stall of
// deadlockAfter.
func mayWaitForDisk(n *model.Node) bool {
	u := n.Usage()
	if !u.PendingFsyncs.Known || n.Sample.At.Sub(u.At) > deadlockAfter {
		return true
	}
	return u.PendingFsyncs.V+u.PendingWrites.V+u.PendingReads.V > 0
}

// CommitMayWaitForDisk also covers the binary log, which has no such counters: any commit of at least that age
// may be writing it.
func CommitMayWaitForDisk(n *model.Node, age time.Duration) bool {
	return mayWaitForDisk(n) || slices.ContainsFunc(n.Sample.Processes.Rows, func(p model.Process) bool {
		return p.Time >= age && threads.PhaseOf(p.State, p.System()) == threads.PhaseCommitting
	})
}
