// Package stall answers why a node stands still. Flow control, the trees of Locks and all findings have the cause and
// the holder from here. Where it finds none, the node is only slow, and package bottleneck compares it with its peers.
package stall

import (
	"cmp"
	"slices"
	"time"

	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/threads"
)

// Stall is one cause on one node.
type Stall struct {
	Node  *model.Node
	Cause model.Cause
	// Guess is true if something else would look the same. For a lock, the wait is seen even if the holder is not.
	Guess   bool
	Threads []*model.Process // that show it, the main one first
	Sign    Sign

	Lock  Lock
	Wait  model.HostWait // for a volume or a hook
	Table string         // that has no key
	Rows  int64          // of a write-set, so far; 0 if only the node's counters show it
}

// Sign is what shows a cause.
type Sign uint8

// All signs but the first are seen only in the whole group, while its writes stand.
const (
	OnNode Sign = iota // its threads, or its host
	BadLink
	DropsOut
	NoAnswer
	Regroups
	AsksForPause
	UnaskedPause // such a stall has no node
	Desynced
)

// Look is a node in a snapshot, with what only earlier snapshots can tell. That is zero if there are none.
type Look struct {
	Snapshot *model.Snapshot
	Node     *model.Node
	Frozen   time.Duration // it has had write-sets queued, and applied none
	Desynced time.Time     // since when
}

// ladder has a cause before those that it brings about: behind a full disk, locks stay and schema changes last.
var ladder = []func(Look) *Stall{waitsOnHost, fullDisk, heldLock, runningChange, keylessTable, largeWriteSet, deadlock}

// order has the causes as the ladder finds them.
var order = []model.Cause{
	model.CauseVolume, model.CauseHook, model.CauseDiskFull, model.CauseLock, model.CauseSchemaChange,
	model.CauseKeyless, model.CauseLarge, model.CauseDeadlock, model.CauseUndecided,
}

// Compare puts the stall first that explains more.
func Compare(a, b *Stall) int {
	return cmp.Or(lists.FalseFirst(a.Guess, b.Guess), slices.Index(order, a.Cause)-slices.Index(order, b.Cause))
}

// Stalls returns all that holds the node up, the best explanation first.
func (l Look) Stalls() (found []*Stall) {
	rungs := ladder
	if !l.Node.Up() {
		rungs = ladder[:1] // only its host can tell
	}
	for _, rung := range rungs {
		if s := rung(l); s != nil {
			s.Node, found = l.Node, append(found, s)
		}
	}
	slices.SortStableFunc(found, Compare)
	return found
}

// IsFinal is false if a comparison with the node's peers can find a deeper cause: any write-set takes long on a slow
// disk, and a key may be missing on this node alone.
func (s *Stall) IsFinal() bool {
	return !s.Guess && s.Cause != model.CauseLarge && s.Cause != model.CauseKeyless
}

// Writes reports whether a client's statement changes rows, or ends a transaction that may have.
func Writes(p *model.Process) bool { return threads.Begins(p.Query, writingVerbs) }

var writingVerbs = []string{"INSERT", "UPDATE", "DELETE", "REPLACE", "COMMIT", "LOAD DATA", "CALL "}
