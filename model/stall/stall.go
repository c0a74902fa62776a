// Package stall answers why a node stands still. Flow control, the trees of Locks and all findings have the cause and
// the holder from here. Where it finds none, the node is only slow, and package bottleneck compares it with its peers.
package stall

import (
	"cmp"
	"slices"
	"time"

	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
)

// Stall is one cause on one node.
type Stall struct {
	Node  *model.Node
	Cause model.Cause
	// Guess is true if something else would look the same. For a lock, the wait is seen even if the holder is not.
	Guess   bool
	Threads []*model.Process // that show it, the main one first
	Sign    Sign

	Lock     Lock
	Rollback *model.Rollback
	Wait     model.HostWait // for a volume or a hook
	Table    string         // that has no key
	Rows     int64          // of a write-set, so far; 0 if only the node's counters show it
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

// rung is a cause that shows on its node.
type rung struct {
	cause model.Cause
	find  func(Look) *Stall // nil if the rung before it finds this cause too
	// reason is the released name in Flow control, and because has words where that says too little.
	reason  model.Reason
	because string
}

// ladder has a cause before those that it brings about: behind a full disk, locks stay and schema changes last.
var ladder = []rung{
	{model.CauseVolume, waitsOnHost, model.BecauseStuck, "waits for a volume that does not answer"},
	{model.CauseHook, nil, model.BecauseStuck, "waits for a program that it has started"},
	{model.CauseDiskFull, fullDisk, model.BecauseStuck, "has a full disk"},
	{model.CauseRollback, rollback, model.BecauseStuck, "waits for a rollback"},
	{model.CauseLock, heldLock, model.BecauseLock, ""},
	{model.CauseSchemaChange, runningChange, model.BecauseDDL, ""},
	{model.CauseKeyless, keylessTable, model.BecauseKeyless, ""},
	{model.CauseLarge, largeWriteSet, model.BecauseHuge, ""},
	{model.CauseDeadlock, deadlock, model.BecauseStuck, "has an applier deadlock"},
	{cause: model.CauseUndecided},
}

// Causes returns all that can be found on one node.
func Causes() (all []model.Cause) {
	for _, r := range ladder {
		all = append(all, r.cause)
	}
	return all
}

func rank(cause model.Cause) int {
	return slices.IndexFunc(ladder, func(r rung) bool { return r.cause == cause })
}

// Compare puts the stall first that explains more.
func Compare(a, b *Stall) int {
	return cmp.Or(lists.FalseFirst(a.Guess, b.Guess), rank(a.Cause)-rank(b.Cause))
}

// Stalls returns all that holds the node up, the best explanation first.
func (l Look) Stalls() (found []*Stall) {
	rungs := ladder
	if !l.Node.Up() {
		rungs = ladder[:1] // only its host can tell
	}
	for _, r := range rungs {
		if r.find == nil {
			continue
		}
		if s := r.find(l); s != nil {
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
