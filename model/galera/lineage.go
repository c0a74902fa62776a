package galera

import (
	"slices"

	"github.com/galeratop/galeratop/model"
)

// UnknownLineage describes what is unknown about an Untraced node.
const UnknownLineage = "whether it was ever Primary apart from the others: no error logs could be compared, and an IST keeps " +
	"what was written there; galeratop verify compares the rows"

// Untraced reports whether the node's error log cannot be compared with that of any Primary node. Positions alone do
// not show whether two nodes applied the same write-sets.
func Untraced(s *model.Snapshot, id string) bool {
	return slices.Contains(s.Untraced, id) || !slices.ContainsFunc(s.Nodes, func(n *model.Node) bool {
		return n.ID != id && n.Up() && n.Status().InPrimary() && !slices.Contains(s.Untraced, n.ID)
	})
}
