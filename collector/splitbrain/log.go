package splitbrain

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/collector/hostnotes"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/history"
	"github.com/galeratop/galeratop/model/repair"
)

// Log is what a node's error log shows about its current data. The trace has what Galera has done to it. The rest is
// the work of other hands: a server that ran without Galera, pages that went bad.
type Log struct {
	history.Trace
	// Host is what was read with the log about starts that failed; nil if nothing was. It says nothing about the data.
	Host *errorlog.Host
	// Notes are what consoles have left beside the data.
	Notes []hostnotes.Note

	UID string // MariaDB's server_uid; "" if not logged
	// ExitLine is the log line that explains why the node left the group on its own (a conflicting view, or a vote). It
	// is cleared when the node rejoins.
	ExitLine string
	Reason   model.ExitReason
	// Unreplicated is set if a server has taken clients on this data without Galera.
	Unreplicated bool

	// These are the last that were logged about this data: one that needs a rebuild, and one that does not.
	damage, repairable *model.Flaw
	// These outlast an SST, which says nothing about the nodes that stayed.
	outvotedAt   time.Time
	failedWrites []failedWrite

	node   *history.Node    // in the history of all logs; nil unless a Store has made that
	events []errorlog.Event // until they are taken
}

// ParseLog parses an error log; zone is the host's time zone.
func ParseLog(text string, zone *time.Location) *Log { return LogOf(errorlog.Parse(text, zone)) }

// LogOf returns what the events of one node's error log show about its data.
func LogOf(events []errorlog.Event) *Log {
	trace, steps := errorlog.Follow(events)
	r := logReader{Log: &Log{Trace: trace, events: events}}
	for i := range events {
		r.follow(steps[i])
		r.read(&events[i], steps[i].Running)
	}
	return r.Log
}

// TakeEvents returns the events that the log was made of, once: a Log is kept for long, and they are not.
func (l *Log) TakeEvents() []errorlog.Event {
	events := l.events
	l.events = nil
	return events
}

type logReader struct {
	*Log
	plain      bool     // the server has started, and not loaded Galera so far
	badIndexes []string // the lines that have named an index file
	badTable   string   // the last line since the start that has shown damage which can be repaired
}

// follow forgets what was said of data that is gone.
func (r *logReader) follow(step history.Step) {
	if step.Copied || step.Restored {
		r.damage, r.repairable = nil, nil
	}
	if step.Copied || step.Entered {
		r.ExitLine, r.Reason = "", ""
	}
	if step.Copied || step.Founded { // all that a founder has is now the cluster's
		r.Unreplicated = false
	}
}

// exits are logged by nodes that leave the group on their own.
var exits = map[errorlog.Kind]model.ExitReason{
	errorlog.Reversed: model.ExitReversed, errorlog.Conflict: model.ExitConflict, errorlog.Outvoted: model.ExitOutvoted,
}

func (r *logReader) read(e *errorlog.Event, running bool) {
	switch e.Kind {
	case errorlog.Started:
		r.plain, r.badTable = true, ""
		if e.Server.UID != "" {
			r.UID = e.Server.UID
		}
	case errorlog.Loaded, errorlog.Positioned, errorlog.Shifted, errorlog.Viewed:
		r.plain = false
	case errorlog.Ready:
		r.Unreplicated = r.Unreplicated || r.plain
		if r.badTable != "" { // it has not kept the server from starting, so it is the damage of a running node
			r.noteDamage(&model.Flaw{Kind: model.FlawDamaged, At: e.At, Proof: r.badTable})
		}
	case errorlog.Outvoted:
		r.outvotedAt = e.At
	}
	if reason, left := exits[e.Kind]; left {
		r.ExitLine, r.Reason = e.At.UTC().Format(time.DateTime)+" UTC "+e.Text, reason
	}
	if tables := e.FailedTables(); tables != nil {
		r.failedWrites = append(r.failedWrites, failedWrite{e.At, tables})
	}
	r.readDamage(e, running)
}

func (r *logReader) readDamage(e *errorlog.Event, running bool) {
	if repair.For(e.Text) != "" {
		r.badIndexes = lists.AppendNew(r.badIndexes, e.Text)
	}
	if !e.ShowsDamage() {
		return
	}
	proof := e.Text
	if i := slices.IndexFunc(r.badIndexes, func(line string) bool { return repair.Echoes(proof, line) }); i >= 0 {
		proof = r.badIndexes[i]
	}
	if repair.For(proof) != "" {
		r.badTable = proof
	}
	if running { // what keeps a server from starting is the cause of a failed start
		r.noteDamage(&model.Flaw{Kind: model.FlawDamaged, At: e.At, Proof: proof})
	}
}
