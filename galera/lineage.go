package galera

import (
	"slices"

	"github.com/galeratop/galeratop/model"
)

// UnknownLineage is what nobody knows of a node that is Untraced.
const UnknownLineage = "whether it was ever Primary apart from the others: no error logs could be compared, and an IST keeps " +
	"what was written there; galeratop verify compares the rows"

// Untraced reports whether the node's error log cannot be compared with that of any member of a Primary Component.
// Positions alone do not show whose write-sets lead up to them.
func Untraced(s *model.Snapshot, id string) bool {
	return slices.Contains(s.Untraced, id) || !slices.ContainsFunc(s.Nodes, func(n *model.Node) bool {
		return n.ID != id && n.Up() && n.Status().InPrimary() && !slices.Contains(s.Untraced, n.ID)
	})
}
