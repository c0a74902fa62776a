package recovery

import (
	"slices"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/recovery/decide"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/playbook"
)

// nameless handles a group without a history. Once the operator has chosen whose rows to keep and the others are
// stopped, the last member is bootstrapped, which starts a history.
func nameless(w *world) *steps.Move {
	members := w.namelessMembers()
	switch {
	case len(members) > 0 && w.open.is(decide.CodeUncompared):
		return w.askSide(w.open)
	case len(members) != 1 || w.open != nil:
		return nil // there may be a better choice
	case members[0].underOperator():
		return w.refound(members[0])
	}
	n := members[0]
	for _, loser := range w.inState(inPrimary) {
		if loser != n {
			return w.stopLoser(loser, steps.Move{Found: rowsOf(w.members), Means: decide.NamelessMeans})
		}
	}
	m := steps.Move{
		Title: "Stop " + n.Name + ", to bootstrap the cluster from it", Found: rowsOf(w.members), Means: decide.NamelessMeans,
		Will: []string{dataStays(n.Name)},
		Lost: []string{"No node takes writes until the next step has bootstrapped the cluster from " + n.Name + "."},
	}
	if r := n.reading; r != nil && r.State != nil && r.State.Server.Known() && !r.State.Server.Value.Running {
		return &steps.Move{
			Kind: steps.Watch, Code: "just-stopped", Node: n.ID, Title: "Waiting until " + n.Name + " is seen to be down",
			Found: m.Found, Means: decide.NamelessMeans,
		}
	}
	if !w.hasHostAccess() {
		return w.reach.byHand("stop-by-hand", m.Title, m.Means, []*node{n},
			[]steps.ManualCommand{{Node: n.Name, Line: "systemctl stop mariadb", Why: "the bootstrap is the next step"}})
	}
	return w.act(steps.Order{Node: n.ID, Action: service.Stop}, m)
}

// refound has mariadb-operator bootstrap the pod that is kept. It does so only once no pod is ready, and servers that stop
// in order do not regroup by themselves. The kept one stops last, so that it has all that the group has written.
func (ms members) refound(keep *node) *steps.Move {
	manager, others := keep.Manager, slices.DeleteFunc(slices.Clone(ms), func(n *node) bool {
		return n == keep || !n.underOperator()
	})
	m := &steps.Move{
		Kind: steps.Refused, Code: actions.CodeManaged, Node: keep.ID, Found: rowsOf(ms), Means: decide.NamelessMeans,
		Title: "Have " + manager.Kind.Name() + " bootstrap the cluster from " + keep.Name, GivesUp: ids(others),
		Will: []string{
			"Run each command once, without a pause. No node takes writes for about two minutes.",
			"The other nodes then get an SST, and this recovery shows what is left to do.",
		},
		Lost: []string{"All rows that " + keep.Name + " does not have are lost."},
	}
	if manager.Recovering { // it must not go on with its own choice
		m.Tell(playbook.Suspend, keep.Node)
	}
	m.Tell(playbook.Force, keep.Node)
	m.Tell(playbook.RestartAll, modelNodes(slices.DeleteFunc(others, func(n *node) bool { return !n.Up() }))...)
	if keep.Up() {
		m.Tell(playbook.Restart, keep.Node)
	}
	if manager.Recovering || idle(manager) {
		m.Tell(playbook.Resume, keep.Node)
	}
	return m
}

func (n *node) underOperator() bool {
	return n.Manager != nil && n.Manager.Kind == model.ManagerMariaDBOperator
}

// namelessMembers returns the members of a group without a history, except those given up. The pod that an operator is
// about to bootstrap counts too: it was ahead when the others regrouped without it.
func (w *world) namelessMembers() []*node {
	members := w.inState(inPrimary)
	if len(w.primaries) != 1 || !slices.ContainsFunc(members, func(n *node) bool { return n.Synced() && n.Status().NoHistory() }) {
		return nil
	}
	for _, n := range w.members {
		if n.state != inPrimary && n.underOperator() && n.record().Chosen {
			members = append(members, n)
		}
	}
	return slices.DeleteFunc(members, func(n *node) bool { return n.chosenAgainst })
}
