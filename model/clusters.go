package model

import (
	"slices"
)

// A snapshot may hold several Galera clusters of which one replicates from the other, as for
// disaster recovery. It is about the first of them, its home; the others stand beside it, as
// asynchronous replicas do.

// group is the name of the node's cluster; "" where it has none, or has never said.
func (n *Node) group() string {
	if n.Sample == nil || n.WithoutGalera() {
		return ""
	}
	return n.Sample.Server.ClusterName
}

// Abroad gives the nodes of other clusters that replicate from this one, or that this one
// replicates from, by ID, with the name of their cluster; nil where there are none. Clusters
// without such a link were meant to be one, or were mixed up.
func (s *Snapshot) Abroad() map[string]string {
	names := map[string]bool{}
	for _, n := range s.Nodes {
		if name := n.group(); name != "" {
			names[name] = true
		}
	}
	if len(names) < 2 {
		return nil
	}
	near := s.near(s.home())
	if len(near) < 2 {
		return nil
	}
	out := map[string]string{}
	for _, n := range s.Nodes {
		if name := s.groupOf(n); name != near[0] && slices.Contains(near, name) {
			out[n.ID] = name
		}
	}
	return out
}

// home is the name of the cluster that the snapshot is about.
func (s *Snapshot) home() string {
	if s.Home != "" {
		return s.Home
	}
	for _, n := range s.Nodes {
		if name := n.group(); name != "" {
			return name
		}
	}
	return ""
}

// near are the clusters that replication connects with one, itself first.
func (s *Snapshot) near(home string) []string {
	out := []string{home}
	for i := 0; i < len(out); i++ {
		for _, n := range s.Nodes {
			links := n.Links()
			for k := range links {
				from := s.SourceOf(&links[k])
				if from == nil {
					continue
				}
				a, b := n.group(), from.group()
				if a != out[i] {
					a, b = b, a
				}
				if a == out[i] && b != "" && !slices.Contains(out, b) {
					out = append(out, b)
				}
			}
		}
	}
	return out
}

// groupOf is the name of the node's cluster; of one that has never answered, that of the members
// who look for it.
func (s *Snapshot) groupOf(n *Node) string {
	if n.Sample != nil {
		return n.group()
	}
	for _, o := range s.Nodes {
		if name := o.group(); name != "" && slices.ContainsFunc(o.Peers(), n.IsPeer) {
			return name
		}
	}
	return ""
}

// Only is the snapshot with the nodes that are wanted, and what stands for them.
func (s *Snapshot) Only(wanted func(*Node) bool) *Snapshot {
	out := *s
	out.Nodes, out.Components, out.Arbitrators, out.whole = nil, nil, 0, s.Whole()
	for _, n := range s.Nodes {
		if wanted(n) {
			out.Nodes = append(out.Nodes, n)
		}
	}
	for i := range s.Components {
		if c := &s.Components[i]; slices.ContainsFunc(out.Nodes, func(n *Node) bool { return slices.Contains(c.Nodes, n.ID) }) {
			out.Components = append(out.Components, *c)
			out.Arbitrators += c.Arbitrators
		}
	}
	out.Findings = slices.DeleteFunc(slices.Clone(s.Findings), func(f Finding) bool { return f.Cluster != "" })
	return &out
}
