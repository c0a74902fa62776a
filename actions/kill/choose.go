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
	tooLarge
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
	tooLarge:      "too large to roll back",
	unlisted:      "in a transaction of unknown size",
	inCall:        "inside a stored procedure",
	inTransaction: "inside a transaction",
	inAutocommit:  "outside a transaction",
	unsorted:      "too new to rule out a transaction",
	mayHold:       "possibly holding a transaction or a lock",
	inUse:         "not idle for that long yet",
	quick:         "not slow so far",
	tooLong:       "too long to be compared",
	otherAccount:  "of another account",
}

// decide returns how a thread that is covered is ended, or why it is left alone.
func (v *Survey) decide(r *reading, t *thread) (ending, reason) {
	switch {
	case threads.Protected(t.Process, t.Node.Sample) != "":
		return leftAlone, protected
	case t.Command == "Killed":
		return leftAlone, alreadyEnding
	case v.Filter != nil && !v.Filter.Certain(&t.Thread):
		return leftAlone, tooLong
	case t.Idle():
		return closeUnless(r.sparesIdle(t, v.leastIdle()))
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
	case t.written.V > v.mostRows():
		return tooLarge
	case !t.written.Known && !v.price.unknown:
		return unlisted
	}
	return none
}

// sparesTransactions is true where most copies run in autocommit. One inside a transaction is then likely to be part of
// something else, such as a checkout that sends the same statement.
func (v *Survey) sparesTransactions() bool { return v.MostAutocommit && !v.Broad }

// sparesAutocommit is true where most copies run inside transactions. A driver that reconnects silently can lose
// autocommit=0. Its next copy is then outside one, and a kill would leave the write before it committed.
func (v *Survey) sparesAutocommit() bool { return v.mostInTransactions && !v.Broad }

func (r *reading) sparesIdle(t *thread, idleFor time.Duration) reason {
	sample := t.Node.Sample
	holds := func(l model.Lock) bool { return l.Thread == t.ID }
	switch {
	case t.Time < max(idleFor, r.sinceTransactions): // it may have begun one since they were read
		return inUse
	case t.origin.InUse:
		return mayHold
	case t.Trx != nil || !sample.Slow.Transactions.Complete():
		return mayHold
	case threads.Fresh(sample.Slow.Locks, sample.At) && slices.ContainsFunc(sample.Slow.Locks.Known, holds):
		return mayHold
	}
	return none
}

// price is what the kills of a survey would roll back.
type price struct {
	rows    int64
	usual   int64 // the rows of the median copy
	unknown bool  // InnoDB has not listed all transactions
}

// mostRows is the largest rollback of one thread that the person confirms.
func (v *Survey) mostRows() int64 {
	const trifle = 10_000 // rows; they are rolled back in a fraction of a second
	return 2*v.price.usual + trifle
}

func (v *Survey) sparesOneKind() bool { return v.sparesTransactions() || v.sparesAutocommit() }
