package kill

import (
	"fmt"
	"sync/atomic"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threadfilter"
	"github.com/galeratop/galeratop/model/threads"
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
	// guarded is true unless a person has chosen the KILL for each thread. safeEnding then decides how it is ended.
	guarded bool
	rule    *threadfilter.Filter // of the watch that has found the thread, or nil

	// Filled in by the run.
	run      *actions.Run
	snapshot *model.Snapshot // at its start. A server that restarts later must not pass for the same
	swept    map[string]bool // by node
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
	parts := []string{humanize.Number(killed, "was killed", "were killed")}
	if gone > 0 {
		parts = append(parts, humanize.Number(gone, "was already gone", "were already gone"))
	}
	if left > 0 {
		parts = append(parts, humanize.Number(left, "is left", "are left"))
	}
	return fmt.Sprintf("Of %d %s, %s.", killed+gone+left, killWords[s.kind].many, humanize.And(parts))
}

// killTarget is a thread as it was when it was selected.
type killTarget struct {
	key  threads.ThreadKey
	node string // its name
	Pick

	// gone is set once a plan or the run finds that it has ended by itself, and excluded while a plan leaves it out.
	gone, excluded atomic.Bool

	// Filled in by the run.
	resends  int       // how often the KILL was sent again
	peakRows int64     // the most rows seen waiting for rollback
	rowsLeft int64     // rows waiting for rollback at the last poll
	since    time.Time // when peakRows was seen
	ended    time.Time // when its statement was first seen to have ended
}

// label names the target for display.
func (t *killTarget) label() string { return fmt.Sprintf("thread %d on %s", t.key.Thread, t.node) }
