package splitbrain

import (
	"fmt"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/history"
)

// PositionOf returns the position that a node reports. One that has left the group or was evicted reports a zero
// cluster state UUID, so its local one is used.
func PositionOf(n *model.Node) history.Position {
	s := n.Status()
	p := history.Position{UUID: s.ClusterStateUUID, Seqno: s.LastCommitted.Or(-1)}
	if !history.IsSet(p.UUID) {
		p.UUID = s.LocalStateUUID
	}
	return p
}

// Why explains why a node's data differs from the group's, whatever its seqno, or returns "" if nothing suggests so.
// Such a node must rejoin by SST: an IST would keep its rows.
func Why(s *model.Snapshot, id string, at history.Position) string {
	n := s.Node(id)
	if n == nil {
		return ""
	}
	p := s.Divergence(id)
	switch {
	case s.GivenUp(id):
		return "its writes were given up: another node's data is kept, or it was declared lost"
	case p != nil && p.Known == model.PartingLogged:
		return "it wrote apart from the others since " + formatTime(p.Since) + ", according to their error logs"
	case p != nil:
		return "it was seen Primary apart from the others at " + formatTime(p.Since)
	case n.Status().State() == model.StateInconsistent:
		return "it left the group as inconsistent: it was voted out, or has writes that the group lacks; its error log says which"
	}
	if with := disjointMembers(s, n); with != nil {
		return "it was last seen Primary without any of the present members, " + strings.Join(with, " and ")
	}
	return PositionMismatch(s, id, at)
}

// disjointMembers returns the names of the Primary Component's members if the node was last seen Primary without any of
// them.
func disjointMembers(s *model.Snapshot, n *model.Node) []string {
	group := s.SolePrimary()
	members, _ := n.Status().Members()
	if group == nil || slices.Contains(group.Nodes, n.ID) || !n.Status().InPrimary() || len(members) == 0 {
		return nil
	}
	var names []string
	for _, o := range s.Nodes {
		if o.ID == n.ID || !slices.Contains(group.Nodes, o.ID) && !slices.Contains(group.Silent, o.ID) {
			continue
		}
		if slices.ContainsFunc(members, o.HasAddress) {
			return nil
		}
		names = append(names, o.Name)
	}
	return names
}

// PositionMismatch explains why a position cannot be part of the group's history, or returns "" if it can.
func PositionMismatch(s *model.Snapshot, id string, at history.Position) string {
	group := s.SolePrimary()
	if group == nil || slices.Contains(group.Nodes, id) {
		return ""
	}
	var head *model.Node
	for _, o := range s.Nodes {
		if slices.Contains(group.Nodes, o.ID) && (head == nil || o.Status().LastCommitted.Or(-1) > head.Status().LastCommitted.Or(-1)) {
			head = o
		}
	}
	if head == nil {
		return ""
	}
	home, top := head.Status().ClusterStateUUID, head.Status().LastCommitted
	switch {
	case history.IsSet(at.UUID) && home != "" && at.UUID != home:
		return fmt.Sprintf("its history is %s, but that of %s is %s", at.UUID, head.Name, home)
	case at.Seqno >= 0 && top.Known && at.Seqno > top.V:
		return fmt.Sprintf("it is at seqno %d, ahead of the group at %d: it has writes that the group lacks", at.Seqno, top.V)
	}
	return ""
}
