package load

import (
	"slices"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/groupstall"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/stall"
)

// explained reports whether a node's stall has a cause that a finding tells of, so that it is not hung.
func explained(v *rule.View, n *model.Node) bool {
	if s := groupstall.CurrentStop(v); (s != nil && len(s.Causes) > 0) || waitsForChange(v, n) {
		return true
	}
	return slices.ContainsFunc(groupstall.On(v, n.ID), func(s *stall.Stall) bool {
		switch {
		case s.Cause == model.CauseDiskFull, !s.Guess && groupstall.Pauses(v, n, HeavyPauses):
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
	if s := groupstall.CurrentStop(v); s != nil && len(s.Causes) > 0 &&
		slices.Contains(describe(v, s.Causes...).Nodes, n.ID) {
		return true
	}
	return groupstall.Pauses(v, n, HeavyPauses)
}
