package errorlog

import (
	"time"

	"github.com/galeratop/galeratop/model/history"
)

// Kind says what happened, and which fields of an Event are set.
type Kind string

// What a log tells.
const (
	Started    Kind = "started"    // a server process began: Server
	Recovered  Kind = "recovered"  // --wsrep-recover found Position
	Loaded     Kind = "loaded"     // the provider was loaded with Position
	Positioned Kind = "positioned" // it offers Position to the group
	Founding   Kind = "founding"   // it bootstraps a Primary Component
	Behind     Kind = "behind"     // it is at Position and needs a transfer
	Shifted    Kind = "shifted"    // it entered State; Position has the group's seqno only
	Ready      Kind = "ready"      // it accepts connections
	Viewed     Kind = "view"       // View
	Suspected  Kind = "suspected"  // it stopped hearing from another member

	Requested      Kind = "requested"       // a member asked for a transfer and got a donor: Transfer
	Transferred    Kind = "transferred"     // the donor has sent all: Transfer
	TransferFailed Kind = "transfer-failed" // Transfer
	ReceivedSST    Kind = "received-sst"    // the SST script left it at Position; the script also runs before an IST
	CompletedSST   Kind = "completed-sst"   // the same in the server's words, with Galera 3: Position has only the seqno
	ReceivingIST   Kind = "receiving-ist"   // an IST delivers what follows the seqno of Position
	ReceivedIST    Kind = "received-ist"    // Position

	Voted    Kind = "voted"    // a member asks the group whether a write-set failed everywhere: Position
	Outvoted Kind = "outvoted" // it left as inconsistent
	Reversed Kind = "reversed" // it aborted because the group is behind it
	Conflict Kind = "conflict" // it left because two Primary Components met

	Stopping Kind = "stopping" // it was told to shut down
	Stopped  Kind = "stopped"  // it has shut down as it was told
	Aborted  Kind = "aborted"  // it gave up
	Crashed  Kind = "crashed"  // a signal ended it

	Trouble Kind = "trouble" // an error, or another line that is the trace of a Cause
	// Summary closes each Run: before the next start, and at the end of the log. Its line is the last of the run.
	Summary Kind = "summary"
)

// Event is something that a log tells. The text of its line is printable, bounded and without secrets.
type Event struct {
	Line
	Kind     Kind
	Position history.Position
	State    string // as Galera writes it: OPEN, PRIMARY, JOINER, JOINED, SYNCED, DONOR/DESYNCED, CLOSED
	Server   *Server
	View     *history.Membership
	Transfer *history.Transfer
	Cause    *Cause // of which the line is a trace, whatever the kind; nil if of none
	Run      *Run
}

// OwnName returns what the event calls the node that logged it, or "".
func (e *Event) OwnName() string {
	name := ""
	switch v := e.View; {
	case e.Kind == Summary:
		name = e.Run.Name
	case v != nil && v.Own >= 0 && v.Own < len(v.Members):
		name = v.Members[v.Own].Name
	}
	if name == "unspecified" {
		return ""
	}
	return name
}

// SharedNames returns the names that the event gives to several members of a Primary Component.
func (e *Event) SharedNames() (shared []string) {
	if e.Kind != Viewed || !e.View.Primary {
		return nil
	}
	seen := map[string]bool{}
	for _, m := range e.View.Members {
		if seen[m.Name] {
			shared = append(shared, m.Name)
		}
		seen[m.Name] = true
	}
	return shared
}

// Server is what a server says about itself when it starts.
type Server struct {
	Version string
	UID     string // MariaDB's server_uid; "" if not logged
}

// Ending says how a run ended.
type Ending string

// The ways in which a run ends.
const (
	Unended     Ending = ""         // the log ends first: the server runs, or was killed
	EndStopped  Ending = "stopped"  // as it was told
	EndAborted  Ending = "aborted"  // it gave up
	EndCrashed  Ending = "crashed"  // by a signal
	EndVanished Ending = "vanished" // the next start follows without a word: SIGKILL, or the loss of the host
)

// Run is the life of one server process. A run that only recovers the position is part of the start that follows it,
// unless it fails.
type Run struct {
	Start  Line // the first line; of the log, if that begins in the middle of the run
	Last   time.Time
	Name   string // the node's, if the run shows it
	Whole  bool   // the log has its start
	Joined bool   // it became Synced, or ready without Galera; assumed if the log begins later and shows no failed start
	End    Ending
	Donor  string // of its last request for a transfer
	CutOff bool   // its last view before it was told to stop was not Primary
	Told   bool   // to stop
	Signal Clue   // the first sign that it was ended from outside during a transfer; its Cause is nil without one
	// Clues are its troubles since it was last Synced, in the order of the log: the first trace of each cause, and the
	// first few other errors. Errors that only follow from an earlier one are left out.
	Clues []Clue
	Links []BrokenLink

	heardFailure bool      // it has logged that its donor's transfer failed
	opened       time.Time // when it began to accept connections
}

// Clue is a line that may explain a failure.
type Clue struct {
	Line
	Cause *Cause // nil if it is not known
}

// Failed reports whether the run is a start that ended before the node joined, and not because it was told to.
func (r *Run) Failed() bool {
	return !r.Joined && r.End != Unended && (r.End != EndStopped || len(r.Clues) > 0)
}
