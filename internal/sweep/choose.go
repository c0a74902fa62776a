package sweep

import (
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/clue/culprit"
	"github.com/galeratop/galeratop/internal/server/commit"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/threads"
)

// covers reports whether a thread is part of the load, whether it can be killed or not.
func (v *Survey) covers(r *reading, t *thread) bool {
	switch {
	case v.picks != nil:
		pick := v.picks[t.ID]
		return pick != nil && pick.Mismatch(t.Process, r.answered, v.Closes) == nil
	case v.terms == nil:
		return false
	case v.Filter != nil:
		return (v.Closes || t.Active()) && v.terms.Match(&t.Thread)
	}
	return (v.Idle || (t.Active() && t.form != "")) && v.terms.Match(&t.Thread)
}

// reason is why a thread is left alone.
type reason int

const (
	none reason = iota
	protected
	ending
	committing
	tooLarge
	unlisted
	inCall
	inTransaction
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
	ending:        "already ending",
	committing:    "already committing",
	tooLarge:      "too large to roll back",
	unlisted:      "in a transaction of unknown size",
	inCall:        "inside a stored procedure",
	inTransaction: "inside a transaction",
	unsorted:      "too new to rule out a transaction",
	mayHold:       "possibly holding a transaction or a lock",
	inUse:         "not idle for that long yet",
	quick:         "not slow so far",
	tooLong:       "too long to be compared",
	otherAccount:  "of another account",
}

// spares returns why a thread that is covered must not be killed.
func (v *Survey) spares(r *reading, t *thread) reason {
	switch {
	case v.picks != nil && v.picks[t.ID].Protected(t.Process, t.Node.Sample) == "": // its plan has named the price
		return none
	case threads.Protected(t.Process, t.Node.Sample) != "":
		return protected
	case t.Command == "Killed":
		return ending
	case t.call != culprit.NoSign && !v.warnsOfCall():
		return inCall
	case v.Filter != nil && !v.Filter.Certain(&t.Thread):
		return tooLong
	case v.byRule: // the rule says what to kill, whatever that costs
		return none
	case t.Idle():
		return r.sparesIdle(t, v.leastIdle())
	}
	return v.sparesStatement(t)
}

func (v *Survey) sparesStatement(t *thread) reason {
	switch {
	case commit.Begun(t.Process):
		return committing
	case v.Table != "" && threads.Dumps(t.Process):
		return protected
	case v.Table != "" && t.Time < leastSlow:
		return quick
	case v.sparesTransactions() && t.inTransaction == model.On:
		return inTransaction
	case v.sparesTransactions() && t.inTransaction == model.Unknown:
		return unsorted
	case t.written.V > v.mostRows():
		return tooLarge
	case !t.written.Known && !v.price.unknown:
		return unlisted
	}
	return none
}

// warnsOfCall reports whether the plan has told the person that its victims run inside a CALL.
func (v *Survey) warnsOfCall() bool { return v.Call != culprit.NoSign }

// sparesTransactions is true where most copies run in autocommit. One inside a transaction is then likely to be part of
// something else, such as a checkout that sends the same statement.
func (v *Survey) sparesTransactions() bool { return v.mostAutocommit && !v.Broad }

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

// needsClosing reports whether a thread's connection is ended, and not only its statement. Unless the selector asks for
// it, that is only for a SELECT whose transaction has written. After KILL QUERY, a careless client would commit that
// half with its next BEGIN. Nothing of it is committed yet, so a proxy that repeats the work does no harm. A write or a
// CALL may be just committing, and keeps its connection.
func (v *Survey) needsClosing(t *thread) bool {
	switch {
	case v.Closes || t.Idle():
		return true
	case v.picks != nil, v.warnsOfCall(), !t.reads():
		return false
	}
	return t.written.V > 0 && t.written.V <= v.mostRows() // a watch rule kills the statement of a larger one
}

// inRoutine reports whether a row may name the definer of a routine or trigger in place of the client. It then has
// the host of that account, which is often a pattern.
func (v *Survey) inRoutine(t *thread) bool {
	host := model.WithoutPort(t.Host)
	return strings.ContainsAny(host, "%/") || slices.Contains(v.definers, t.User+"@"+host)
}
