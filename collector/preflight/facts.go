package preflight

import (
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/preflight/trial"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/history"
)

// Facts is the input to Decide.
type Facts struct {
	Name string // the node's name, or its host's
	// State is never nil. All its parts are unknown if the host could not be inspected.
	State *host.State
	// Options holds the options as the server resolves them, with any errors.
	Options host.Part[host.Effective]
	// NotResolved is why Options holds only what the option files say; "" if the server has resolved them.
	NotResolved string
	// Provider is whether the wsrep_provider library exists.
	Provider host.Part[bool]
	// Trial is what trying the options on the node's host found; nil if they were not tried.
	Trial *trial.Result
	// MissingPackage names a package that Galera needs and that is not installed.
	MissingPackage string
	// Empty is whether the data directory is empty.
	Empty   host.Part[bool]
	OwnSize host.Part[int64] // bytes in the data directory
	// Size is a member's estimate of an SST, in bytes.
	Size model.Num
	// Recovered is the position recovered from InnoDB. It is nil if recovery was not requested, or failed with
	// NotRecovered.
	Recovered    *history.Position
	NotRecovered string

	Peers []Peer // the other members, from any source
	// Snapshot holds the members' state from SQL. If nil, NotQueried says why.
	Snapshot   *model.Snapshot
	NotQueried string
	Self       string // the ID of the node in Snapshot; "" if it is not there

	Manager *model.Manager // nil if unknown

	Around *Around // nil if it was not gathered

	// Bootstrapping means the node is being started as the first, as by galera_new_cluster.
	Bootstrapping bool
	// Chosen means that the caller has proven all other members stopped, and this one the most advanced.
	Chosen bool
	// ClusterNames holds wsrep_cluster_name of the members that are down, as far as known.
	ClusterNames []string
	// GivenUp means that its side of a split brain is not kept, which the snapshot does not say.
	GivenUp bool
	// Minority means that, by its error log, it last was Primary with at most half of the members that it had before.
	Minority bool
	// LogNotRead is why the error log could not tell that; "" if it was read, or was not needed.
	LogNotRead string
	// AcceptSST approves a full copy.
	AcceptSST bool
	// Guard blocks only starts that could do harm.
	Guard bool
}

// Peer is another member.
type Peer struct {
	Address string `json:"address"` // host:port of the group
	From    string `json:"from"`    // how it is known
	Answer  Answer `json:"answer"`
	Text    string `json:"text,omitempty"` // the connection error
	// Position is nil if the peer's host was not read.
	Position *history.Position `json:"position,omitempty"`
}

// Answer is the result of a TCP connection to a peer's group port.
type Answer string

// The answers. Only Closed proves that nothing is listening, and only from the probing host, where the starting node
// would get the same answer. Silent proves nothing, since a firewall may drop packets.
const (
	Listens     Answer = "listens"
	Closed      Answer = "refused"
	Serves      Answer = "serves clients" // the default group port is closed, but the SQL port is open
	Silent      Answer = "no answer"
	Unreachable Answer = "unreachable" // no route, or rejected by a firewall
	Unresolved  Answer = "unknown host name"
)

var answerWords = map[Answer]string{
	Listens:     "something is listening there",
	Closed:      "connection refused: nothing is listening there",
	Serves:      "nothing is listening there, but a server answers clients on that host: its group port may be different",
	Silent:      "no answer: down, cut off, or behind a firewall",
	Unreachable: "unreachable: down, cut off, or behind a firewall",
	Unresolved:  "its name does not resolve here",
}
