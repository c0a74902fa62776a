package model

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"time"
)

// SnapshotVersion is the version of a snapshot's JSON form. It grows when a
// field changes its meaning or goes; added fields leave it alone.
const SnapshotVersion = 1

// Snapshot is the whole cluster at one tick. It is never changed after it was
// published: whoever holds one may keep it.
type Snapshot struct {
	Version     int           `json:"version"`
	Tick        uint64        `json:"tick"`
	At          time.Time     `json:"at"`
	Interval    time.Duration `json:"interval_ns"`    // between ticks, as asked for
	Cluster     string        `json:"cluster"`        // configured or wsrep_cluster_name
	Home        string        `json:"home,omitempty"` // wsrep_cluster_name of the cluster that this is about
	Nodes       []*Node       `json:"nodes"`          // in a stable order, by name
	Components  []Component   `json:"components"`
	Arbitrators int           `json:"arbitrators"` // garbd members of the components, together
	// Looking is true until it is known whom the servers name as members: one that
	// has yet to be found may change the verdict.
	Looking   bool       `json:"looking,omitempty"`
	Flow      *Flow      `json:"flow,omitempty"`
	Transfers []Transfer `json:"transfers,omitempty"`
	// Partings are times at which the writes went on in several places, while the data
	// still differ for it.
	Partings []Parting `json:"partings,omitempty"`
	// Untraced are the nodes of which no error log is at hand that shows the views they went through.
	Untraced []string  `json:"-"`
	Founded  *Founding `json:"founded,omitempty"` // the history began lately, without the writes of others
	Headline Headline  `json:"headline"`          // the verdict
	Findings []Finding `json:"findings"`          // confirmed, the worst first
	Events   []Event   `json:"-"`                 // the newest, the oldest of them first
	// Suspected is the worst level of what was found and is not confirmed yet:
	// whoever looks only once should look again.
	Suspected Level `json:"-"`
	// Private says that literals of statements and names of clients were taken out.
	Private bool `json:"private,omitempty"`

	whole *Snapshot // that Only took a part of
}

// Whole is the snapshot with all servers, also if this is a part of it.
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

// Sole is the only Primary Component that answers, nil when there is none or more
// than one.
func (s *Snapshot) Sole() *Component {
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

// Blind reports whether no server answers: what is not seen then may still be there.
func (s *Snapshot) Blind() bool { return !slices.ContainsFunc(s.Nodes, (*Node).Up) }
