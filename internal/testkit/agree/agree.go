// Package agree checks that a finding, Flow control and Locks give one answer to why a node stands still.
package agree

import (
	"fmt"
	"slices"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
)

var rules = []string{"no-writes", "flow-control", "flow-control-standstill", "lagging"}

// ofGroup are the causes that no one node has.
var ofGroup = []model.Cause{model.CauseNetwork, model.CauseSilent}

// Check takes a finding of that very snapshot, and returns the first difference.
func Check(s *model.Snapshot, id string, f *model.Finding) error {
	if s.Flow == nil || !slices.Contains(rules, id) || !f.Cause.Decided() || slices.Contains(ofGroup, f.Cause) {
		return nil
	}
	if tree := treeOf(s, f.Nodes[0], f.Thread); tree != nil && f.Blame.Clients > 0 && f.Blame.Clients != tree.Holds {
		return fmt.Errorf("%s counts %d behind thread %d, and Locks %d", id, f.Blame.Clients, f.Thread, tree.Holds)
	}
	return checkFlow(s, id, f)
}

func checkFlow(s *model.Snapshot, id string, f *model.Finding) error {
	for _, flow := range s.Flow.Nodes {
		named := f.Thread != 0 && f.Rivals == nil
		switch {
		case flow.ID != f.Nodes[0], flow.Reason == "":
		case flow.Cause != f.Cause:
			return fmt.Errorf("%s has the cause %q, and Flow control %q (%s)", id, f.Cause, flow.Cause, flow.Reason)
		case f.Action == "kill-query": // the middle of a queue leads no tree
		case named && flow.Holder != f.Thread:
			return fmt.Errorf("%s names thread %d, and Flow control %d", id, f.Thread, flow.Holder)
		case f.Thread != 0 && flow.Brake != "" && treeOf(s, flow.ID, f.Thread) == nil:
			return fmt.Errorf("%s names thread %d, which leads no tree in Locks", id, f.Thread)
		}
	}
	return nil
}

func treeOf(s *model.Snapshot, node string, thread uint64) *threads.Tree {
	for _, tree := range threads.Forest(s) {
		if thread != 0 && tree.Root.Node.ID == node && tree.Root.ID == thread {
			return &tree
		}
	}
	return nil
}

// Verdict checks the leading finding, unless it is only kept from an earlier snapshot.
func Verdict(s *model.Snapshot) error {
	if len(s.Findings) == 0 || s.Findings[0].Blame.Fading {
		return nil
	}
	return Check(s, s.Findings[0].Rule, &s.Findings[0])
}
