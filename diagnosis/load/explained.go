package load

import (
	"slices"

	"github.com/galeratop/galeratop/diagnosis/internal/stalls"
	"github.com/galeratop/galeratop/diagnosis/rule"
	"github.com/galeratop/galeratop/internal/stall"
	"github.com/galeratop/galeratop/model"
)

// explained reports whether a node's stall has a cause that a finding tells of, so that it is not hung.
func explained(v *rule.View, n *model.Node) bool {
	if s := stalls.CurrentStop(v); (s != nil && len(s.Causes) > 0) || waitsForChange(v, n) {
		return true
	}
	return slices.ContainsFunc(stalls.On(v, n.ID), func(s *stall.Stall) bool {
		switch {
		case s.Cause == model.CauseDiskFull, !s.Guess && stalls.Pauses(v, n, HeavyPauses):
			return true
		case s.Cause == model.CauseLock:
			return tableLocked(v, n)
		case s.Cause == model.CauseSchemaChange:
			return fallsBehind(v, s)
		}
		return heldUp(s)
	})
}

// stopsAll reports whether a node is to blame for the whole cluster's writes.
func stopsAll(v *rule.View, n *model.Node) bool {
	if s := stalls.CurrentStop(v); s != nil && len(s.Causes) > 0 && slices.Contains(describe(v, s.Causes...).Nodes, n.ID) {
		return true
	}
	return stalls.Pauses(v, n, HeavyPauses)
}
