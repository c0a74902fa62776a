package model

import "slices"

// PeerState says how two members reach each other on the group port.
type PeerState string

// The states of a PeerLink.
const (
	PeerDirect   PeerState = "direct"
	PeerRelayed  PeerState = "relayed"  // they have no connection, and other members pass their messages on
	PeerCut      PeerState = "cut"      // they have no connection, and nobody is known to relay
	PeerTroubled PeerState = "troubled" // they have one, at least at times; see Fault
	PeerUnknown  PeerState = "unknown"
)

// PeerFault is what is wrong with a troubled link.
type PeerFault string

// The faults.
const (
	PeerLosesLarge PeerFault = "large-packets-lost"
	PeerCongested  PeerFault = "congested"
	PeerLossy      PeerFault = "packet-loss"
	PeerStalled    PeerFault = "stalled"
)

// PeerLink is the network path between two members.
type PeerLink struct {
	Ends  [2]string `json:"ends"` // node IDs; the second is ArbitratorName for an arbitrator
	State PeerState `json:"state"`
	Fault PeerFault `json:"fault,omitempty"`
	// Via has the members that are connected to both ends of a relayed link. Any of them may relay.
	Via []string `json:"via,omitempty"`
	// RTT is the fastest recent round trip.
	RTT      Real       `json:"rtt_ms,omitzero"`
	Evidence []Evidence `json:"evidence,omitempty"` // only for a bad link
}

// Bad reports whether something is known to be wrong with the link.
func (l *PeerLink) Bad() bool { return l.State != PeerDirect && l.State != PeerUnknown }

// Down reports whether the link is known not to carry the group's messages.
func (l *PeerLink) Down() bool {
	return l.Bad() && l.Fault != PeerCongested && l.Fault != PeerLossy
}

// Joins reports whether a member is one of the ends.
func (l *PeerLink) Joins(id string) bool { return slices.Contains(l.Ends[:], id) }
