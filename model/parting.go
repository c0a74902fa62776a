package model

import (
	"slices"
	"time"
)

// Parting records a divergence: from some point on, several parts of a cluster took writes independently. Rejoining
// does not end it; it ends when the data of all sides but one has been replaced or verified as equal. Package
// splitbrain detects and stores partings.
type Parting struct {
	// Since is when the second side began to write, as far as that is known.
	Since time.Time `json:"since"`
	// Fork is the first seqno that each side filled separately, where logs show it.
	Fork  Num          `json:"fork"`
	Sides []PartedSide `json:"sides"` // at least two
	Known PartingProof `json:"known"`
	Proof []Evidence   `json:"proof"`
	// Ongoing is true from when the sides were seen Primary apart until that is known to have ended.
	Ongoing bool `json:"ongoing,omitempty"`
	// NewHistory is true if the side that is kept has had a new state UUID since, so that the others can join only by SST.
	NewHistory bool `json:"new_history,omitempty"`
}

// PartedSide is a group of nodes that continued together.
type PartedSide struct {
	Nodes []string `json:"nodes"` // IDs
	// GivenUp is true if the operator chose another side: these nodes may rejoin only by SST.
	GivenUp bool `json:"given_up,omitempty"`
	// Kept is set on the side whose data counts, once that has been concluded. It says why it is kept
	Kept KeptBy `json:"kept,omitempty"`
}

// KeptBy is why one side of a split brain is kept.
type KeptBy string

// The grounds, strongest first.
const (
	KeptByChoice   KeptBy = "choice"   // a person gave up or closed the other sides
	KeptByMajority KeptBy = "majority" // of the last common view, by weight
	KeptByDefault  KeptBy = "default"  // no side has a majority: the heaviest, or the one with the clients
)

// PartingProof is the kind of evidence for a parting.
type PartingProof string

// The kinds of evidence, strongest first.
const (
	PartingLogged   PartingProof = "logged"   // the nodes' error logs have different events at the same seqnos
	PartingSeen     PartingProof = "seen"     // several Primary Components were seen at once
	PartingReported PartingProof = "told"     // a node's membership table shows a Primary Component separate from the group
	PartingDeclared PartingProof = "declared" // the operator abandoned whatever these nodes may have written
)

// Side returns the index of the node's side, or -1.
func (p *Parting) Side(id string) int {
	return slices.IndexFunc(p.Sides, func(s PartedSide) bool { return slices.Contains(s.Nodes, id) })
}

// Separates reports whether the nodes are on different sides.
func (p *Parting) Separates(a, b string) bool {
	x, y := p.Side(a), p.Side(b)
	return x >= 0 && y >= 0 && x != y
}

// GaveUp reports whether the node's side was abandoned.
func (p *Parting) GaveUp(id string) bool {
	i := p.Side(id)
	return i >= 0 && p.Sides[i].GivenUp
}

// Divergence returns the parting that separates a node's data from the group's, or nil. The group is the rest of the
// only Primary Component; if there are several or none, it is all other nodes.
func (s *Snapshot) Divergence(id string) *Parting {
	group := s.referenceGroup(id)
	for i := range s.Partings {
		p := &s.Partings[i]
		if slices.ContainsFunc(group, func(other string) bool { return p.Separates(id, other) }) {
			return p
		}
	}
	return nil
}

// GivenUp reports whether the operator abandoned the node's writes.
func (s *Snapshot) GivenUp(id string) bool {
	return slices.ContainsFunc(s.Partings, func(p Parting) bool { return p.GaveUp(id) })
}

// referenceGroup returns the IDs of the nodes that Divergence compares a node with.
func (s *Snapshot) referenceGroup(without string) []string {
	var primary [][]string
	for i := range s.Components {
		if c := &s.Components[i]; c.Primary {
			primary = append(primary, slices.Concat(c.Nodes, c.Silent))
		}
	}
	var out []string
	if len(primary) == 1 {
		out = slices.DeleteFunc(primary[0], func(id string) bool { return id == without })
	}
	if out != nil {
		return out
	}
	for _, n := range s.Nodes {
		if n.ID != without {
			out = append(out, n.ID)
		}
	}
	return out
}

// Founding records that one node bootstrapped a new history while others had writes from the old one, usually because
// it was started with an empty gcomm://. Package splitbrain detects it.
type Founding struct {
	At      time.Time        `json:"at"`
	Node    string           `json:"node"`    // ID of the bootstrapped node
	Base    Num              `json:"base"`    // its seqno in the old history, if its log shows one
	Without []FormerPosition `json:"without"` // the nodes whose writes it lacks, most advanced first
}

// FormerPosition is a node's position in a history that has ended.
type FormerPosition struct {
	Node     string `json:"node"` // ID
	History  string `json:"history"`
	Seqno    int64  `json:"seqno"`
	Replaced bool   `json:"replaced"` // its data has since been overwritten by SST
}
