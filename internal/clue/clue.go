// Package clue has the results of the read-only checks that follow a symptom or a timer. Package look says when they
// are due, and runs them; the diagnosis puts them into words.
package clue

import "time"

// Checks is a set of checks.
type Checks uint8

// The checks.
const (
	CheckLimits Checks = 1 << iota // what the server uses of each limit of its host
	CheckStart                     // what a start would do
	CheckPort                      // whether the server answers on its own host
	CheckErrors                    // the site's own log of SQL errors
	CheckTrace                     // whether that log is what a trace has left
)

// Found is what the checks have found on one node. A check that did not run, or could not tell, leaves nothing.
type Found struct {
	Routine   Routine
	Limits    []Limit // only those of the host that are reached, or nearly
	Start     *Start
	Port      Port
	Errors    *Errors
	TraceLeft bool
	Limited   []AccountLimit // of its cluster

	LimitsUnread, ErrorsUnread bool // that check was due, and failed
}

// Routine is what is checked on a node that works, on a slow timer.
type Routine struct {
	Host []Limit
	Slow Slow
}

// Slow is the part of a Routine that costs more, and changes seldom.
type Slow struct {
	At         time.Time
	Limits     []Limit          // that the server tells
	Accounts   map[string]int64 // their own limits of connections
	Zone       *Zone
	Faults     []Start  // of the next start, or of the next SST
	Unwritable []string // in the data directory
	IDsCut     bool     // not all tables were searched
	// Unread is set if the server was to be asked, and could not be.
	Unread bool
}

// Zone is a server's offset from UTC in January and in July.
type Zone [2]time.Duration

// Start is why a node would not join if it were started now.
type Start struct {
	Text string
	Do   []string
}

// Port is where a server that does not answer us answers on its own host.
type Port uint8

// The answers.
const (
	PortUnknown  Port = iota
	PortOwn           // at the address that we use
	PortLoopback      // only there
)

// Errors is what clients were told in some seconds, the most frequent first.
type Errors struct {
	At   time.Time
	Span time.Duration // 0 if the source keeps only the last few
	From string        // the source, for the evidence
	List []Error
}

// Error is one kind of error, with its last occurrence. Its texts come from clients and servers.
type Error struct {
	Code, Count                    int
	Message, User, Host, Statement string
}
