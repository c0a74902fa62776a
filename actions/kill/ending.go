package kill

import (
	"cmp"

	"github.com/galeratop/galeratop/model/overload"
	"github.com/galeratop/galeratop/model/threads"
)

// ending is how a thread's work is ended.
type ending int

const (
	leftAlone ending = iota
	// byQuery gives the statement error 1317, and leaves any transaction open.
	byQuery
	// byConnection rolls back whatever the thread has not committed.
	byConnection
	// whileRunning is byConnection, but only while the statement still runs. Its client may have gone on to a COMMIT,
	// and would then not learn the result.
	whileRunning
)

// safeEnding decides how a statement may be ended, unless a person has chosen that for this one thread. No KILL ends
// a transaction whole: after an error, a careless client commits its first half, and after a lost connection, a
// driver that reconnects commits the second. So only one that has changed nothing is touched, and it keeps its
// connection.
func safeEnding(t *thread) (ending, reason) {
	if why := cmp.Or(whyInDoubt(t), whyNotEmpty(t)); why != none {
		return leftAlone, why
	}
	return byQuery, none
}

// whyInDoubt returns why a part of a thread's work may be committed whatever is done to it.
func whyInDoubt(t *thread) reason {
	switch {
	case t.call != overload.NoSign:
		return inCall
	case threads.CommitBegun(t.Process):
		return isCommitting
	}
	return none
}

// whyNotEmpty returns none if a thread's transaction is proved to have changed no row.
func whyNotEmpty(t *thread) reason {
	switch {
	case !t.written.Known:
		return unlisted
	case t.written.V > 0:
		return hasWritten
	}
	return none
}

// SparesChanges says in a plan what safeEnding leaves alone.
const SparesChanges = "A transaction that has changed a row is left alone."
