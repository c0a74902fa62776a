package model

import "slices"

// Superseded reports whether a node claims a Primary view that one of its members has since replaced. The two sides of
// a split brain do not supersede each other, since neither lists the other. Nor does a minority that was bootstrapped.
func Superseded(nodes []*Node, n *Node) bool {
	own := n.Status()
	if !n.Up() || !own.InPrimary() || !own.ConfID.Known {
		return false
	}
	return slices.ContainsFunc(nodes, func(o *Node) bool {
		other := o.Status()
		if !o.Up() || !other.InPrimary() || other.ClusterStateUUID != own.ClusterStateUUID {
			return false
		}
		isMinority := 2*other.ClusterSize.V < own.ClusterSize.V
		return other.ConfID.V > own.ConfID.V && !isMinority && own.HasMember(o.HasAddress)
	})
}
