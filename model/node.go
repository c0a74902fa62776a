package model

import (
	"cmp"
	"slices"
	"time"
)

// Link is the state of galeratop's connection to a node.
type Link string

// The states of a link. Unreachable never means dead.
const (
	LinkConnecting Link = "connecting" // no answer or failure yet
	LinkUp         Link = "up"
	LinkStale      Link = "stale" // connected, but silent for too long
	LinkDown       Link = "down"  // the last attempt failed, see Failure
)

// Failure describes why a node could not be queried.
type Failure struct {
	Kind  FailureKind `json:"kind"`
	Text  string      `json:"text"` // one printable line, address included
	Since time.Time   `json:"since"`
	// Mute is true if the port accepts connections but nothing answers. The server may still serve those who are connected.
	Mute bool `json:"mute,omitempty"`
	// Answered is true if the error is the server's own: it runs, and has been reached.
	Answered bool `json:"answered,omitempty"`
	// Forwarded is true if a port of this machine has refused in the node's place, as after the end of a tunnel.
	Forwarded bool `json:"forwarded,omitempty"`
	// Partial is what the server answers while its SHOW STATUS does not return. It has no Status.
	Partial *Sample `json:"-"`
	// Reason is Text without the address. It is not recorded.
	Reason string `json:"-"`
}

// FailureKind groups failures by what a person would do about them.
type FailureKind string

// The kinds of failure.
const (
	FailRefused     FailureKind = "refused"        // nothing listens: stopped, starting, or receiving an SST
	FailTimeout     FailureKind = "timeout"        // hung, overloaded or cut off
	FailLost        FailureKind = "lost"           // the connection broke
	FailHost        FailureKind = "unknown host"   // the name does not resolve
	FailAccess      FailureKind = "access denied"  // user or password
	FailTLS         FailureKind = "tls"            // certificate or mode
	FailFull        FailureKind = "too many"       // no connection slot
	FailQuota       FailureKind = "account limit"  // the account has reached its connection limit
	FailBlocked     FailureKind = "blocked"        // the server blocks this host after errors
	FailNotReady    FailureKind = "not ready"      // the node refuses statements
	FailOther       FailureKind = "error"          // anything else, in the server's words
	FailNotAccepted FailureKind = "not accepted"   // known only from the group or a source, so not queried
	FailOtherServer FailureKind = "another server" // the address answers for a node already known

	FailLookup       FailureKind = "no name server" // the name could not be looked up from here, so it may well exist
	FailOtherCluster FailureKind = "other cluster"  // config.toml has the address under another cluster, so not queried
	FailTunnel       FailureKind = "no tunnel"      // the way through the bastion is broken, or forbidden
	FailSSH          FailureKind = "no ssh"         // the login to its host, through which SQL goes, has failed
)

// Node is one server of the cluster in a snapshot.
type Node struct {
	ID       string `json:"id"`      // stable while the console runs
	Name     string `json:"name"`    // wsrep_node_name; an address if that is unknown or not unique
	Address  string `json:"address"` // host:port that is dialled
	Expected bool   `json:"expected"`
	Seed     bool   `json:"seed"`
	// SharedName is what the node calls itself, if another does too. Name is then an address.
	SharedName string `json:"shared_name,omitempty"`
	// Listed is true while the node is in the newest view of any reachable Primary Component.
	Listed bool `json:"listed"`
	// Named is true while the node is in the wsrep_cluster_address of a reachable node.
	Named bool `json:"named,omitempty"`
	// Origin is true if the node was discovered as the source of a replica.
	Origin bool `json:"origin,omitempty"`
	// FedBy is the ID of the source that lists this node as a replica; "" if it was discovered another way.
	FedBy string `json:"fed_by,omitempty"`
	// Member is when the node was last known to be in the group; zero if never.
	Member  time.Time     `json:"member,omitzero"`
	Link    Link          `json:"link"`
	Since   time.Time     `json:"link_since"`
	Failure *Failure      `json:"failure,omitempty"`
	Age     time.Duration `json:"age_ns"`            // of Sample, at the snapshot's time
	Sample  *Sample       `json:"sample"`            // the newest; nil when it never answered
	Rates   Rates         `json:"rates"`             // of the last interval
	Restart time.Time     `json:"restart"`           // when a counter reset was last seen; zero if never
	Aliases []string      `json:"aliases,omitempty"` // other addresses that reach the same server
	// Behind is the age of the oldest write-set that another member has and it lacks, in whole seconds.
	Behind time.Duration `json:"behind_ns,omitempty"`
	// Wrote is when the group last received its write-sets. It is set only for a member that does not answer.
	Wrote time.Time `json:"wrote,omitzero"`
	// LastWrite is the time of the last sample that showed a write on it; zero if none has. It is not recorded.
	LastWrite time.Time `json:"-"`
	// NamesUnchecked is true if its wsrep_cluster_address has names that are taken for the known members, because they
	// could not be looked up. It is not recorded.
	NamesUnchecked bool `json:"-"`
	// Elsewhere counts how often another server answered at the address: a load
	// balancer.
	Elsewhere int `json:"elsewhere,omitempty"`
	// Exit is why the node left the group on its own, from its error log; nil if it did not, has rejoined, or the log
	// was not read.
	Exit *Exit `json:"exit,omitempty"`
	// Flaws are what is known to be wrong with its data. Only their findings are recorded.
	Flaws []Flaw `json:"-"`
	// Hold is the file on its host with which galeratop keeps its server from starting; "" if none is known. Only its
	// finding is recorded.
	Hold string `json:"-"`
	// Unreached has the addresses of members to which its error log shows no connection, each with its line.
	Unreached map[string]string `json:"-"`
	// Certificate is what the node presents to the group; nil if it is not in one, uses no TLS, or was not asked yet.
	Certificate *Certificate `json:"certificate,omitempty"`
	// Host is what the node's host reports; nil without access to it.
	Host *HostUsage `json:"host,omitempty"`
	// Found is what the checks beside the samples have found, and how far each source has been read.
	Found Found `json:"found,omitzero"`
	// Aborts is what its error log tells of brute-force aborts; nil if that was never read for them.
	Aborts *Aborts `json:"aborts,omitempty"`
	// Manager is who starts and stops its server; nil if that is unknown.
	Manager *Manager `json:"manager,omitempty"`
	// NextStart is nil unless its host was asked.
	NextStart *NextStart `json:"next_start,omitempty"`
	// Pod is nil unless the node was found through Kubernetes.
	Pod *Pod `json:"pod,omitempty"`
}

// OwnName returns the name by which the group, its logs and wsrep_sst_donor know the node. Others may have it too.
func (n *Node) OwnName() string { return cmp.Or(n.SharedName, n.Name) }

// Up reports whether the node's sample is current.
func (n *Node) Up() bool { return n.Link == LinkUp && n.Sample != nil }

// Connecting reports whether the node's first answer is still pending.
func (n *Node) Connecting() bool { return n.Link == LinkConnecting }

// Synced reports whether the node now serves as a full member.
func (n *Node) Synced() bool {
	return n.Up() && n.Sample.Status.InPrimary() && n.Sample.Status.State() == StateSynced &&
		n.Sample.Status.Ready != Off
}

// Pauses reports whether the node is reachable and requests a flow control pause.
func (n *Node) Pauses() bool { return n.Up() && n.Status().Pausing() }

// Status returns the newest status, or an empty one.
func (n *Node) Status() *Status {
	if n.Sample == nil {
		return &Status{}
	}
	return &n.Sample.Status
}

// HasAddress reports whether address is one of the node's.
func (n *Node) HasAddress(address string) bool {
	announced := n.Sample != nil && address != "" && address == n.Sample.Server.Incoming
	return announced || address == n.Address || slices.Contains(n.Aliases, address)
}

// Exit describes an unplanned departure from the group.
type Exit struct {
	Reason ExitReason `json:"reason"`
	Line   string     `json:"line"` // of the error log
}

// ExitReason distinguishes a vote from the end of a split brain.
type ExitReason string

// The reasons found in error logs.
const (
	ExitReversed ExitReason = "reversed history"         // it is ahead of the group it tried to join
	ExitConflict ExitReason = "conflicting primaries"    // it met another Primary Component
	ExitOutvoted ExitReason = "outvoted as inconsistent" // a write-set had a different result than on the majority
)
