package kill

import (
	"fmt"
	"sync/atomic"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/mark"
	"github.com/galeratop/galeratop/threads"
)

// Kind says whether a thread's query or its connection is killed.
type Kind int

// The kinds of kill.
const (
	Query      Kind = iota // its statement; the connection and its transaction stay
	Connection             // its connection; the transaction is rolled back
)

var killQuery = &actions.Action{
	ID: "kill-query", Independent: true,
	Replan: replan, Execute: execute, Verify: verify,
}

var killConnection = &actions.Action{
	ID: "kill-connection", Independent: true,
	Replan: replan, Execute: execute, Verify: verify,
}

func init() { actions.Register(killQuery, killConnection) }

// killWords holds the action ID and the nouns of each kind.
var killWords = map[Kind]struct{ action, one, many string }{
	Query:      {"kill-query", "query", "queries"},
	Connection: {"kill-connection", "connection", "connections"},
}

// killSubject is the Subject of a kill plan.
type killSubject struct {
	kind    Kind
	targets []*killTarget

	// Filled in by the run.
	run      *actions.Run
	snapshot *model.Snapshot     // at its start. A server that restarts later must not pass for the same
	readings map[string]*reading // by node
}

// Summary counts the targets of a run by what became of them.
func (s *killSubject) Summary(p *actions.Plan, steps []actions.Progress) string {
	var killed, gone, left int
	for i, step := range p.Steps {
		switch {
		case step.Target < 0:
		case s.targets[step.Target].gone.Load():
			gone++
		case steps[i].Stage == actions.Done:
			killed++
		default:
			left++
		}
	}
	return fmt.Sprintf("%d killed, %d already gone, %d left", killed, gone, left)
}

// killTarget is a thread as it was when it was selected.
type killTarget struct {
	key  threads.ThreadKey
	node string // its name
	seen *model.Process
	at   time.Time // a moment just before the process list was read

	// gone is set once a plan or the run finds that it has ended by itself.
	gone atomic.Bool

	// Filled in by the run.
	killed   model.Process // the row read just before the KILL
	sentAt   time.Time     // when the KILL was sent
	resends  int           // how often it was resent
	peakRows int64         // the most rows seen waiting for rollback
	rowsLeft int64         // rows waiting for rollback at the last poll
	since    time.Time     // when peakRows was seen
}

// label names the target for display.
func (t *killTarget) label() string { return fmt.Sprintf("thread %d on %s", t.key.Thread, t.node) }

// sameConnection reports whether a row shows the connection that was seen earlier. No server reuses an ID that is in
// use, and MariaDB and MySQL reuse one only after their 32-bit counter wraps. So it is the same connection if its
// current command started before it was seen, or if account and port match. Both tests are needed: inside a SQL
// SECURITY DEFINER procedure the row shows the definer instead of the client.
//
// read is when the new row arrived; at is just before the old one was read.
func sameConnection(now, seen *model.Process, read, at time.Time) bool {
	return now.ID == seen.ID && ((now.User == seen.User && now.Host == seen.Host) || runningSince(now, read, at))
}

// runningSince reports whether the thread's current command started before at. Only MariaDB, recognised by its query
// IDs, reports times precise enough for this.
func runningSince(now *model.Process, read, at time.Time) bool {
	return now.QueryID.Known && now.Time >= read.Sub(at)
}

// sameStatement reports whether a row shows the statement that was seen earlier: it has the same query ID, or started
// before it was seen. MariaDB gives each statement in a stored procedure its own query ID, while the time stays that of
// the CALL. Where times are in whole seconds, the text must match too.
func sameStatement(now, seen *model.Process, read, at time.Time) bool {
	switch {
	case !now.Active() || !seen.Active() || !sameConnection(now, seen, read, at):
		return false
	case now.QueryID.Known:
		return now.QueryID == seen.QueryID || runningSince(now, read, at)
	}
	return now.Time+time.Second >= read.Sub(at) && now.Continues(seen)
}

// mismatch returns why a row no longer shows what was selected, or nil. The text is a draft; see package mark.
func (t *killTarget) mismatch(kind Kind, now *model.Process, read time.Time) *actions.Refusal {
	switch {
	case !sameConnection(now, t.seen, read, t.at):
		return actions.NewRefusal("other-session", "the id belongs to another session now: "+mark.Client(now)+", not "+mark.Client(t.seen))
	case kind == Connection:
		return nil
	case !now.Active():
		return actions.NewRefusal("idle", "its statement has ended: the session is idle")
	case !sameStatement(now, t.seen, read, t.at):
		return actions.NewRefusal("other-statement", "its statement has ended: the session is running another one")
	}
	return nil
}
