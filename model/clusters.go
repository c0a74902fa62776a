package model

import (
	"slices"
)

// A snapshot may hold several Galera clusters linked by asynchronous replication, as for disaster recovery. It
// describes the first, the home cluster; like asynchronous replicas, the others are shown but are not members.

// clusterName returns "" if the node runs without Galera or has never answered.
func (n *Node) clusterName() string {
	if n.Sample == nil || n.WithoutGalera() {
		return ""
	}
	return n.Sample.Server.ClusterName
}

// LinkedClusters maps the IDs of nodes in other clusters to their cluster's name, or returns nil. It covers only
// clusters that replicate from or to this one: unlinked clusters were meant to be one, or were mixed up.
func (s *Snapshot) LinkedClusters() map[string]string {
	names := map[string]bool{}
	for _, n := range s.Nodes {
		if name := n.clusterName(); name != "" {
			names[name] = true
		}
	}
	if len(names) < 2 {
		return nil
	}
	near := s.connectedClusters(s.home())
	if len(near) < 2 {
		return nil
	}
	out := map[string]string{}
	for _, n := range s.Nodes {
		if name := s.clusterOf(n); name != near[0] && slices.Contains(near, name) {
			out[n.ID] = name
		}
	}
	return out
}

// home returns the name of the cluster that the snapshot describes.
func (s *Snapshot) home() string {
	if s.Home != "" {
		return s.Home
	}
	for _, n := range s.Nodes {
		if name := n.clusterName(); name != "" {
			return name
		}
	}
	return ""
}

// connectedClusters returns home, followed by the clusters that replication connects it to.
func (s *Snapshot) connectedClusters(home string) []string {
	out := []string{home}
	for i := 0; i < len(out); i++ {
		for _, n := range s.Nodes {
			links := n.Links()
			for k := range links {
				from := s.SourceOf(&links[k])
				if from == nil {
					continue
				}
				a, b := n.clusterName(), from.clusterName()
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

// clusterOf returns the node's cluster name. A node that has never answered belongs to the cluster whose
// wsrep_cluster_address lists it.
func (s *Snapshot) clusterOf(n *Node) string {
	if n.Sample != nil {
		return n.clusterName()
	}
	for _, o := range s.Nodes {
		if name := o.clusterName(); name != "" && slices.ContainsFunc(o.Peers(), n.IsPeer) {
			return name
		}
	}
	return ""
}

// Only returns a copy of the snapshot restricted to the wanted nodes and their components.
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
