// Package clue has the results of the read-only checks that follow a symptom. Package look says which follow what, and
// runs them; the diagnosis puts them into words.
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
	Limits    []Limit // only those that are reached, or nearly
	Start     *Start
	Port      Port
	Errors    *Errors
	TraceLeft bool

	LimitsUnread, ErrorsUnread bool // that check was due, and failed
}

// Resource is what a Limit bounds.
type Resource uint8

// The resources.
const (
	Tasks        Resource = iota // of the server's cgroup
	Processes                    // of the server's user
	Descriptors                  // open files and connections
	AddressSpace                 // in bytes
	Inodes
	Room      // in bytes
	Directory // that does not exist
)

// Limit is how much of a resource is in use.
type Limit struct {
	Of         Resource
	Used, Most int64
	In         Dir // for what belongs to a file system
}

// Dir is a directory of a server, with the variable that names it.
type Dir struct{ Variable, Path string }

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
