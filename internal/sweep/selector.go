// Package sweep relieves an overloaded server. A person confirms a selector, and not a list of threads: each pass reads
// the process list anew, and kills what matches then. Where that does not help, it limits the account's connections.
//
// Look makes a Survey, which has the plans. StatusOf tells how a run of one goes.
package sweep

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"time"

	"github.com/galeratop/galeratop/internal/server/commit"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/threads"
)

// Selector says which threads may be killed.
type Selector struct {
	Form  string // the normal form of a whole statement; unused if Idle
	Idle  bool   // connections that are idle and have no transaction
	User  string
	Nodes []string // IDs
	// InRoutine is true once User was seen to be perhaps only the definer of what others call.
	InRoutine bool
}

// leastIdle spares the connections that a pool is using.
const leastIdle = 5 * time.Second

// runs reports whether a thread runs the selector's statement.
func (s *Selector) runs(t *thread) bool {
	return !s.Idle && t.User == s.User && t.Active() && t.form != "" && t.form == s.Form
}

// covers reports whether a thread is part of the load, whether it can be killed or not.
func (s *Selector) covers(t *thread) bool {
	return s.runs(t) || (s.Idle && t.User == s.User && t.Idle())
}

// digest stands for the statement in the audit log, which has no text of clients.
func (s *Selector) digest() string { return fmt.Sprintf("%.6x", sha256.Sum256([]byte(s.Form))) }

// reason is why a thread is left alone.
type reason int

const (
	none reason = iota
	protected
	ending
	committing
	inTransaction
	inUse
	tooLong
	otherAccount
	reasons
)

var reasonTexts = [reasons]string{
	protected:     "protected, such as a schema change",
	ending:        "already being killed",
	committing:    "already committing, which no KILL stops",
	inTransaction: "may have a transaction or a lock",
	inUse:         "used in the last 5 s",
	tooLong:       "too long to be compared",
	otherAccount:  "the same statement of another account",
}

// spares returns why a thread must not be killed.
func (r *reading) spares(t *thread, idleFor time.Duration) reason {
	switch {
	case threads.Protected(&t.Process, &r.sample) != "":
		return protected
	case t.Command == "Killed":
		return ending
	case commit.Begun(&t.Process):
		return committing
	case !t.Idle():
		return none
	case t.Time < max(idleFor, r.sinceTransactions): // it may have begun one since they were read
		return inUse
	case r.mayHoldLocks(t.ID):
		return inTransaction
	}
	return none
}

func (r *reading) mayHoldLocks(id uint64) bool {
	if _, open := r.changed[id]; open || !r.complete {
		return true
	}
	locks := r.sample.Slow.Locks
	holds := func(l model.Lock) bool { return l.Thread == id }
	return threads.Fresh(locks, r.sample.At) && slices.ContainsFunc(locks.Known, holds)
}

// price is what kills would roll back.
type price struct {
	rows    int64
	unknown bool
}

func (p *price) add(r *reading, t *thread) {
	rows, listed := r.changed[t.ID]
	p.rows += rows
	p.unknown = p.unknown || (!listed && !r.complete)
}

// exceeds reports whether a price is so far above the confirmed one that the person has to be asked again.
func (p price) exceeds(confirmed price) bool {
	const trifle = 10_000 // rows; they are rolled back in a fraction of a second
	return p.rows > 2*confirmed.rows+trifle || (p.unknown && !confirmed.unknown)
}
