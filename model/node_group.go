package model

import (
	"slices"
	"strings"
)

// InGroup reports whether the node is reachable and part of a component, Primary or not.
func (n *Node) InGroup() bool {
	s := n.Status()
	return n.Up() && s.Galera() && !strings.EqualFold(s.ClusterStatus, Disconnected) && s.State() != StateInconsistent
}

// AwaitsState reports whether the node is a joiner that is non-Primary only until its state arrives. Unlike a node that
// lost quorum, it has a conf_id.
func (n *Node) AwaitsState() bool {
	s := n.Status()
	return !s.InPrimary() && s.ConfID.Known && !s.ConfID.Undefined() && s.State() == StateJoining
}

// IsMember reports whether an address from a view is the node's; a view may omit the default port.
func (n *Node) IsMember(address string) bool {
	return n.HasAddress(address) || (!strings.Contains(address, ":") && n.HasAddress(address+":3306"))
}

// IsRow reports whether a row of a membership table is the node. A name finds a node that has moved to another address,
// but only if no other row and no other node has it.
func (n *Node) IsRow(m Member, table []Member) bool {
	if m.Address != "" && n.IsMember(m.Address) || m.UUID != "" && m.UUID == n.Status().GcommUUID {
		return true
	}
	named := m.Name != "" && m.Name == n.Name && n.SharedName == ""
	return named && !slices.ContainsFunc(table, func(o Member) bool { return o != m && o.Name == m.Name })
}

// Addresses returns all addresses by which the group may know the node.
func (n *Node) Addresses() []string {
	a := append([]string{n.Address}, n.Aliases...)
	if n.Sample != nil && n.Sample.Server.Incoming != "" {
		a = append(a, n.Sample.Server.Incoming)
	}
	return a
}

// Belongs reports whether there is evidence, beyond a seed address, that the node is or was part of the cluster.
func (n *Node) Belongs() bool {
	return n.Sample != nil || n.Expected || n.Named || !n.Member.IsZero()
}

// NamedOnly reports whether the node is known only from wsrep_cluster_address; it may be long decommissioned.
func (n *Node) NamedOnly() bool {
	return n.Sample == nil && n.Named && n.Member.IsZero() && !n.Expected && !n.Seed
}

// Defunct reports whether the node is NamedOnly and its host name does not resolve, so that it cannot be a member.
func (n *Node) Defunct() bool {
	return n.NamedOnly() && n.Failure != nil && n.Failure.Kind == FailHost
}
