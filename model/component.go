package model

// Component is a set of nodes that see one another, according to their status and member lists. The state UUID is not
// used: both halves of a split brain share it.
type Component struct {
	Primary     bool     `json:"primary"`
	Nodes       []string `json:"nodes"`   // IDs of the reachable nodes that report it, in the snapshot's order
	Members     []string `json:"members"` // client addresses of its newest view
	Size        Num      `json:"size"`    // arbitrators included
	Weight      Num      `json:"weight"`
	Arbitrators int      `json:"arbitrators"`
	ConfID      Num      `json:"conf_id"`
	// Silent holds the IDs of members that do not answer: hung, unreachable only from here, or receiving an SST behind
	// a closed port.
	Silent []string `json:"silent,omitempty"`
	// MayInclude holds the IDs of nodes of other non-Primary components that may be members of this one. Without
	// quorum, a node does not name the members that it has regained.
	MayInclude []string `json:"may_include,omitempty"`
	// Segments maps node IDs to their gmcast.segment, where reported.
	Segments map[string]int64 `json:"segments,omitempty"`
	// Quorum is nil outside a Primary Component and while the weights are unknown.
	Quorum *Quorum `json:"quorum,omitempty"`
}
