package model

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"time"
)

// SnapshotVersion is the version of the JSON form. Increase it when a field is removed or changes meaning, not when one
// is added.
const SnapshotVersion = 1

// Snapshot is the whole cluster at one tick. It is immutable once published, so it is safe to retain.
type Snapshot struct {
	Version     int           `json:"version"`
	Tick        uint64        `json:"tick"`
	At          time.Time     `json:"at"`
	Interval    time.Duration `json:"interval_ns"`    // configured time between ticks
	Cluster     string        `json:"cluster"`        // configured or wsrep_cluster_name
	Home        string        `json:"home,omitempty"` // wsrep_cluster_name of the monitored cluster
	Nodes       []*Node       `json:"nodes"`          // in a stable order, by name
	Components  []Component   `json:"components"`
	Arbitrators int           `json:"arbitrators"` // garbd members of all components
	// ArbitratorHosts are the entries of wsrep_cluster_address that are known to be for garbd, running or not.
	ArbitratorHosts []string `json:"arbitrator_hosts,omitempty"`
	// Retired are the former members that nothing waits for. Some are still among Nodes. It is not recorded.
	Retired []Retired `json:"-"`
	// RetiredHosts are the entries of wsrep_cluster_address that stand for retired nodes. It is not recorded.
	RetiredHosts []string `json:"-"`
	// PeerLinks has an entry for each pair of members. It is empty if no host tells: all links are unknown then.
	PeerLinks []PeerLink `json:"peer_links,omitempty"`
	// LinksPending is true for the second or so that a host needs to show its links, at first and after a view change.
	LinksPending bool `json:"-"`
	// MembersFound is true once the servers name no further node, although Looking may still wait for hosts or logs.
	MembersFound bool `json:"-"`
	// Looking is true while members are discovered, or hosts and logs are first read. Either may change the verdict.
	Looking   bool       `json:"looking,omitempty"`
	Flow      *Flow      `json:"flow,omitempty"`
	Transfers []Transfer `json:"transfers,omitempty"`
	// Balancers are the load balancers that config.toml lists, in its order.
	Balancers []Balancer `json:"balancers,omitempty"`
	// Partings are the divergences whose data still differs.
	Partings []Parting `json:"partings,omitempty"`
	// LostWrites are those that nobody has restored or dismissed. Only their findings are recorded.
	LostWrites []LostWrites `json:"-"`
	// Split is the sides that are Primary at once, from the first sample that shows them: long before a finding has
	// confirmed it, and possibly in error. It is not recorded.
	Split *Parting `json:"-"`
	// Troubles are what the error logs have of the last TroubleSpan. Findings carry what matters of them.
	Troubles []Trouble `json:"-"`
	// Outages say why nodes are down or do not join. They need host access, and so do FullDisks.
	Outages   []Outage   `json:"outages,omitempty"`
	FullDisks []FullDisk `json:"full_disks,omitempty"`
	// DataSize is that of one member's tablespaces. It is read only where a probe limits how long an SST may take.
	DataSize Num `json:"data_bytes,omitzero"`
	// Backups is nil until their sources have answered.
	Backups *Backups `json:"backups,omitempty"`
	// IndexChange is the one that is unfinished, if any. Only its finding is recorded.
	IndexChange *IndexChange `json:"-"`
	// OwnDesyncs are those made with galeratop. Only their findings are recorded.
	OwnDesyncs []OwnDesync `json:"-"`
	// Untraced lists the nodes for which no error log with their view history is available.
	Untraced []string  `json:"-"`
	Founded  *Founding `json:"founded,omitempty"` // set after a recent bootstrap that lost other nodes' writes
	Headline Headline  `json:"headline"`          // the verdict
	Findings []Finding `json:"findings"`          // confirmed, the worst first; standing ones last
	Events   []Event   `json:"-"`                 // recent events, oldest first
	// NotSeen is what the servers, as they are set up, do not tell.
	NotSeen []Unseen `json:"not_seen,omitempty"`
	// Earlier is what the error logs tell of the time before the collector started, oldest first. It is not recorded.
	Earlier []Event `json:"-"`
	// Suspected is the worst level among unconfirmed findings; a one-shot caller should poll again.
	Suspected Level `json:"-"`
	// Pending is true while the next few snapshots may confirm a finding, of whatever level.
	Pending bool `json:"-"`
	// Wanted is what the rules need of each node, by its ID, to decide on a suspicion. It is read as if it were on screen.
	Wanted map[string]Subject `json:"-"`
	// Private is true if literals and client names were redacted.
	Private bool `json:"private,omitempty"`
	// Marked is true if the sentences quote clients and servers only where the marks of findings and events say so.
	Marked bool `json:"marked,omitempty"`

	whole *Snapshot // the original, if this is a result of Only
}

// Whole returns the snapshot with all servers, undoing Only.
func (s *Snapshot) Whole() *Snapshot { return cmp.Or(s.whole, s) }

// ReadSnapshot reads the JSON form of a snapshot, of this version only.
func ReadSnapshot(data []byte) (*Snapshot, error) {
	var s Snapshot
	if err := json.Unmarshal(data, &s); err != nil {
		return nil, fmt.Errorf("not a snapshot: %w", err)
	}
	if s.Version != SnapshotVersion {
		return nil, fmt.Errorf("snapshot of version %d, this galeratop reads version %d", s.Version, SnapshotVersion)
	}
	return &s, nil
}

// Node finds a node by its ID; nil when there is none.
func (s *Snapshot) Node(id string) *Node {
	for _, n := range s.Nodes {
		if n.ID == id {
			return n
		}
	}
	return nil
}

// SolePrimary returns the only reachable Primary Component, or nil if there are none or several.
func (s *Snapshot) SolePrimary() *Component {
	var found *Component
	for i := range s.Components {
		if c := &s.Components[i]; c.Primary {
			if found != nil {
				return nil
			}
			found = c
		}
	}
	return found
}

// AllUnreachable reports whether no server answers, in which case missing data proves nothing.
func (s *Snapshot) AllUnreachable() bool { return !slices.ContainsFunc(s.Nodes, (*Node).Up) }

// Discovering reports whether a node may yet be found that changes what the servers show. A finding that rests on the
// servers alone waits for this, and not for Looking: a dead host takes long to fail.
func (s *Snapshot) Discovering() bool { return s.Looking && !s.MembersFound }
