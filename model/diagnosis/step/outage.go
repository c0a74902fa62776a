package step

import (
	"slices"

	"github.com/galeratop/galeratop/model"
)

// OfOutage returns the cure for an outage as a step in the given words. Its effect is on the node whose log has the
// trace.
func OfOutage(s *model.Snapshot, o *model.Outage, text string) Step {
	cure := On(o.Effect, text, o.Node)
	cure.Otherwise = o.Otherwise
	witness := slices.IndexFunc(s.Nodes, func(n *model.Node) bool { return n.OwnName() == o.Witness })
	if own := s.Node(o.Node); witness >= 0 && (own == nil || own.OwnName() != o.Witness) { // names may be shared
		cure.Nodes = []string{s.Nodes[witness].ID}
	}
	return cure
}
