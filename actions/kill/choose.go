package kill

import (
	"cmp"
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
)

// covers reports whether a thread is part of the load, whether it can be killed or not.
func (v *Survey) covers(_ *reading, t *thread) bool {
	switch {
	case v.terms == nil:
		return false
	case v.Filter != nil:
		return t.Active() && v.terms.Match(&t.Thread)
	}
	return (v.Idle || (t.Active() && t.form != "")) && v.terms.Match(&t.Thread)
}

// reason is why a thread is left alone.
type reason int

const (
	none reason = iota
	protected
	alreadyEnding
	isCommitting
	hasWritten
	tooLarge
	blocksNobody
	unlisted
	inCall
	inTransaction
	inAutocommit
	unsorted
	mayHold
	inUse
	quick
	tooLong
	otherAccount
	reasons
)

// reasonTexts can follow "3 are" and "1 is".
var reasonTexts = [reasons]string{
	protected:     "protected (as a schema change is)",
	alreadyEnding: "already ending",
	isCommitting:  "already committing",
	hasWritten:    "in a transaction that has changed rows",
	blocksNobody:  "blocking nobody",
	tooLarge:      "too large to roll back",
	unlisted:      "in a transaction of unknown size",
	inCall:        "inside a stored procedure",
	inTransaction: "inside a transaction",
	inAutocommit:  "outside a transaction",
	unsorted:      "too new to rule out a transaction",
	mayHold:       "possibly holding changes or a lock",
	inUse:         "not idle for that long yet",
	quick:         "not slow so far",
	tooLong:       "too long to be compared",
	otherAccount:  "of another account",
}

// decide returns how a thread that is covered is ended, or why it is left alone.
func (v *Survey) decide(_ *reading, t *thread) (ending, reason) {
	switch {
	case threads.Protected(t.Process, t.Node.Sample) != "":
		return leftAlone, protected
	case t.Command == "Killed":
		return leftAlone, alreadyEnding
	case v.Filter != nil && !v.Filter.Certain(&t.Thread):
		return leftAlone, tooLong
	case t.Idle():
		return closeUnless(sparesIdle(t, v.leastIdle()))
	case v.Holders:
		return v.endHolder(t)
	}
	how, why := safeEnding(t)
	if why = cmp.Or(why, v.sparesStatement(t)); why != none {
		return leftAlone, why
	}
	return how, none
}

func closeUnless(why reason) (ending, reason) {
	if why != none {
		return leftAlone, why
	}
	return byConnection, none
}

func (v *Survey) sparesStatement(t *thread) reason {
	switch {
	case v.Table != "" && threads.DumpsRows(t.Process):
		return protected
	case v.Table != "" && t.Time < LeastSlow:
		return quick
	case v.sparesTransactions() && t.inTransaction == model.On:
		return inTransaction
	case v.sparesAutocommit() && t.inTransaction == model.Off:
		return inAutocommit
	case t.unsorted && t.inTransaction != model.On && v.sparesOneKind():
		return unsorted
	}
	return none
}

// sparesTransactions is true where most copies run in autocommit. One inside a transaction is then likely to be part of
// something else, such as a checkout that sends the same statement.
func (v *Survey) sparesTransactions() bool { return v.MostAutocommit && !v.Broad }

// sparesAutocommit is true where most copies run inside transactions. A driver that reconnects silently can lose
// autocommit=0. Its next copy is then outside one, and a kill would leave the write before it committed.
func (v *Survey) sparesAutocommit() bool { return v.mostInTransactions && !v.Broad }

// sparesIdle lets a connection be closed although it has read. With autocommit off, each SELECT leaves a transaction.
func sparesIdle(t *thread, idleFor time.Duration) reason {
	const betweenStatements = 15 * time.Second // longer than a transaction at work pauses
	sample := t.Node.Sample
	holds := func(l model.Lock) bool { // a transaction has the metadata lock of each table that it has read
		return l.Thread == t.ID && (l.Kind != model.LockMetadata || !t.listed)
	}
	switch {
	case t.Time < idleFor, t.listed && t.Time < betweenStatements:
		return inUse
	case t.origin.InUse, whyNotEmpty(t) != none, t.locked > 0:
		return mayHold
	case threads.Fresh(sample.Slow.Locks, sample.At) && slices.ContainsFunc(sample.Slow.Locks.Known, holds):
		return mayHold
	}
	return none
}

func (v *Survey) sparesOneKind() bool { return v.sparesTransactions() || v.sparesAutocommit() }
