package model

import (
	"cmp"
	"slices"
	"strings"
)

// This file picks nodes, and finds their names, IDs and components.

// Names returns the names of nodes.
func Names(nodes []*Node) []string {
	out := make([]string, len(nodes))
	for i, n := range nodes {
		out[i] = n.Name
	}
	return out
}

// IDs returns the IDs of nodes.
func IDs(nodes []*Node) []string {
	out := make([]string, len(nodes))
	for i, n := range nodes {
		out[i] = n.ID
	}
	return out
}

// NameOf returns the name of a node, or its ID if the snapshot has no such node.
func (s *Snapshot) NameOf(id string) string {
	if n := s.Node(id); n != nil {
		return n.Name
	}
	return id
}

// NamesOf is NameOf for several nodes.
func (s *Snapshot) NamesOf(ids []string) []string {
	out := make([]string, len(ids))
	for i, id := range ids {
		out[i] = s.NameOf(id)
	}
	return out
}

// ComponentOf returns the component in which a node answers, Primary or not, or nil.
func (s *Snapshot) ComponentOf(id string) *Component {
	for i := range s.Components {
		if slices.Contains(s.Components[i].Nodes, id) {
			return &s.Components[i]
		}
	}
	return nil
}

// Primaries returns the Primary Components.
func (s *Snapshot) Primaries() (out []*Component) {
	for i := range s.Components {
		if s.Components[i].Primary {
			out = append(out, &s.Components[i])
		}
	}
	return out
}

// PrimaryIDs returns the IDs of the nodes that answer in any Primary Component.
func (s *Snapshot) PrimaryIDs() (ids []string) {
	for _, c := range s.Primaries() {
		ids = append(ids, c.Nodes...)
	}
	return ids
}

// NodesWhere returns the nodes that match, in their order, or nil.
func NodesWhere(nodes []*Node, match func(*Node) bool) (out []*Node) {
	for _, n := range nodes {
		if match(n) {
			out = append(out, n)
		}
	}
	return out
}

// MemberNames returns the names of the ends of links, which may be an arbitrator.
func (s *Snapshot) MemberNames(ids ...string) []string {
	names := make([]string, len(ids))
	for i, id := range ids {
		names[i] = "garbd"
		if n := s.Node(id); n != nil {
			names[i] = n.Name
		}
	}
	return names
}

// GivenUpIDs returns the IDs of the nodes whose writes were given up. s may be nil.
func (s *Snapshot) GivenUpIDs() []string {
	if s == nil {
		return nil
	}
	return slices.Clip(IDs(NodesWhere(s.Nodes, func(n *Node) bool { return s.GivenUp(n.ID) })))
}

// Segment returns a node's gmcast.segment, also while it is stopped or silent.
func (n *Node) Segment() Num {
	if own := n.Status().Segment; own.Known && own.V >= 0 {
		return own
	}
	if n.Found.Segment != nil {
		return N(*n.Found.Segment)
	}
	return Num{}
}

// StartSegment returns the segment that a server with these options starts with.
func StartSegment(options map[string]string) Num {
	const name = "gmcast.segment"
	if strings.Contains(options["wsrep_cluster_address"], name) { // the address can carry options of the provider too
		return Num{}
	}
	segment, _ := ProviderOption(options["wsrep_provider_options"], name)
	return ParseNum(cmp.Or(segment, "0"))
}

// DesyncedByHand reports whether wsrep_desync is ON; known is false until the
// node's variables were read.
func (n *Node) DesyncedByHand() (manual, known bool) {
	v, ok := n.Variable("wsrep_desync")
	if !ok {
		return false, false
	}
	return ParseBool(v)
}
