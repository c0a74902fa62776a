package steps

import (
	"slices"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/playbook"
)

// Tell adds the commands by which the nodes' manager is asked for a task. They go before the optional ones.
func (m *Move) Tell(task playbook.Task, nodes ...*model.Node) { m.addCommands(task, nodes, false) }

// Offer is like Tell, for commands that are not part of the way out. It leaves out those that the move has already.
func (m *Move) Offer(task playbook.Task, nodes ...*model.Node) { m.addCommands(task, nodes, true) }

func (m *Move) addCommands(task playbook.Task, nodes []*model.Node, optional bool) {
	for _, c := range playbook.Commands(task, nodes...) {
		at := len(m.ByHand)
		for !optional && at > 0 && m.ByHand[at-1].Optional {
			at--
		}
		if !optional || !slices.ContainsFunc(m.ByHand, func(o ManualCommand) bool { return o.Line == c.Line }) {
			m.ByHand = slices.Insert(m.ByHand, at, ManualCommand{Node: c.Where, Line: c.Line, Why: c.Why, Optional: optional})
		}
	}
}
