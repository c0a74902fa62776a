// Package agree checks that a finding, Flow control and Locks give one answer to why a node stands still.
package agree

import (
	"fmt"
	"slices"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/threads"
)

var rules = []string{"no-writes", "flow-control", "flow-control-standstill", "lagging"}

// ofGroup are the causes that no one node has.
var ofGroup = []model.Cause{model.CauseNetwork, model.CauseSilent}

// Check takes a finding of that very snapshot, and returns the first difference.
func Check(s *model.Snapshot, rule string, f *model.Finding) error {
	if s.Flow == nil || !slices.Contains(rules, rule) || !f.Cause.Decided() || slices.Contains(ofGroup, f.Cause) {
		return nil
	}
	for _, flow := range s.Flow.Nodes {
		named := f.Thread != 0 && f.Rivals == nil
		switch {
		case flow.ID != f.Nodes[0], flow.Reason == "":
		case flow.Cause != f.Cause:
			return fmt.Errorf("%s has the cause %q, and Flow control %q (%s)", rule, f.Cause, flow.Cause, flow.Reason)
		case named && flow.Holder != f.Thread:
			return fmt.Errorf("%s names thread %d, and Flow control %d", rule, f.Thread, flow.Holder)
		case f.Thread != 0 && flow.Brake != "" && !leadsATree(s, flow.ID, f.Thread):
			return fmt.Errorf("%s names thread %d, which leads no tree in Locks", rule, f.Thread)
		}
	}
	return nil
}

func leadsATree(s *model.Snapshot, node string, thread uint64) bool {
	for _, tree := range threads.Forest(s) {
		if tree.Root.Node.ID == node && tree.Root.ID == thread {
			return true
		}
	}
	return false
}
