package actions

import (
	"slices"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

// ConfirmName returns what the user types to confirm an action on a node: its name, or its address if another node
// claims the same name. Servers choose their own names.
func ConfirmName(s *model.Snapshot, n *model.Node) string {
	if slices.ContainsFunc(s.Nodes, func(o *model.Node) bool { return o.ID != n.ID && o.Name == n.Name }) {
		return n.Address
	}
	return n.Name
}

// Names joins node names: "db1, db2 and db3".
func Names(nodes []*model.Node) string { return humanize.And(model.Names(nodes)) }
