package kill

import (
	"slices"

	"github.com/galeratop/galeratop/model"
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

// safeEnding decides how a statement may be ended, unless a person has chosen that for this one thread. After an
// error, a client that does not roll back commits half of its work with its next BEGIN. So only a statement that is
// proved to have no transaction keeps its connection. A KILL QUERY without a query ID could hit the next statement,
// which may be inside one.
func safeEnding(t *thread) (ending, reason) {
	switch {
	case t.call != overload.NoSign: // the procedure may have committed a part
		return leftAlone, inCall
	case threads.CommitBegun(t.Process):
		return leftAlone, isCommitting
	case t.autocommit && t.QueryID.Known && !t.restless:
		return byQuery, none
	}
	return whileRunning, none
}

// EndingOn says in a plan what safeEnding does on some nodes.
func EndingOn(nodes []*model.Node) string {
	if slices.ContainsFunc(nodes, LacksQueryIDs) {
		return "Each client loses its connection, and its whole transaction is rolled back."
	}
	return "A SELECT in autocommit gets error 1317. Any other client loses its connection, and its whole " +
		"transaction is rolled back."
}

// InDoubt is what cannot be known when the connection of a write is closed.
const InDoubt = "A write that begins its commit in the instant of the KILL stands, and its client is not told."
