package recovery

import (
	"fmt"
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

// unheld protects the data of a stopped node that is given up, unless its SST is the next step anyway, and of one that
// is kept against the running cluster.
func unheld(w *world) *steps.Move {
	for _, n := range w.inState(isStopped) {
		if !n.canHold() || !w.needsHold(n, holdOrder(n)) {
			continue
		}
		if m := w.hold(n); m.Kind == steps.Act { // a manager may refuse it
			return warnOfNoHold(n, m)
		}
	}
	return nil
}

func holdOrder(n *node) steps.Order { return steps.Order{Node: n.ID, Action: opHold} }

func (n *node) isHeld() bool { return n.state == isStopped && n.reading.State.Hold != "" }

// isExposed reports whether a start by something else could cost the data of a node.
func (n *node) isExposed() bool {
	startable := n.state == isStopped && !n.reading.State.Held()
	return startable && !n.isEmpty() && !n.contained
}

func (n *node) canHold() bool {
	return !n.holdTried && n.isExposed() && n.reading.Service.HoldFile() != ""
}

func (w *world) hold(n *node) *steps.Move {
	return w.act(holdOrder(n), steps.Move{
		Title: "Keep everybody from starting " + n.Name, Found: rowsOf([]*node{n}),
		Means: "If Puppet or a reboot started " + n.Name + " now, its data would be overwritten, " +
			"or mixed with the cluster's.",
	})
}

// beforeAChoice protects the stopped nodes among which a person is to choose. That can take an hour, and meanwhile a
// start would join them to the running cluster. Where no hold is possible, the question says so.
func (w *world) beforeAChoice(question *steps.Move) *steps.Move {
	if !asksForSide(question) || len(w.primaries) == 0 {
		return question
	}
	var exposed []*node
	for _, n := range w.outsideOfRunningSides(question) {
		if !n.isExposed() {
			continue
		}
		if n.canHold() && n.reading.NoHold == nil {
			if m := w.hold(n); m.Kind == steps.Act {
				m.Code, m.Name, m.Found, m.Instead = question.Code, question.Name, question.Found, question
				m.Means = "The data of " + n.Name + " differs from the running cluster's, " +
					"and next you choose which to keep. " + m.Means
				return m
			}
		}
		exposed = append(exposed, n)
	}
	if exposed != nil {
		warning := "Until you have chosen, let nothing start " + names(exposed) + ". Disable Puppet and the like there."
		question.Will = slices.Insert(question.Will, 0, warning)
	}
	return question
}

// outsideOfRunningSides leaves out the nodes that a start would only join to their own side.
func (ms members) outsideOfRunningSides(question *steps.Move) (out []*node) {
	for _, side := range question.Sides {
		nodes := ms.withIDs(side.Nodes)
		if !slices.ContainsFunc(nodes, func(n *node) bool { return n.state == inPrimary }) {
			out = append(out, nodes...)
		}
	}
	return out
}

func (w *world) needsHold(n *node, order steps.Order) bool {
	if !n.fate.GivenUp {
		return w.wouldJoinLosers(n)
	}
	sstIsNext := len(w.primaries) > 0 && newRejoin(w).obstacle(n) == nil
	return w.agreed(order) || !sstIsNext
}

// wouldJoinLosers reports whether a start would give a node that is kept the data that is given up.
func (w *world) wouldJoinLosers(n *node) bool {
	isKept := func(o *model.Node) bool { return !slices.Contains(w.Choices.Losers, o.ID) }
	// The snapshot has them even where a rehearsal has taken them out of w.members.
	running := model.NodesWhere(w.Nodes, func(o *model.Node) bool { return o.Up() && o.Status().InPrimary() })
	return isKept(n.Node) && len(running) > 0 && !slices.ContainsFunc(running, isKept)
}

// warnOfNoHold says first if a node that is given up will not be held. Where sudo refuses, a person has to see that.
func warnOfNoHold(n *node, m *steps.Move) *steps.Move {
	if m.Kind != steps.Act || n.reading == nil || n.reading.NoHold == nil {
		return m
	}
	const text = "The data of %s is lost if Puppet or a reboot starts it, so disable those now. " +
		"galeratop cannot hold the node: %v"
	m.Lost = slices.Insert(m.Lost, 0, humanize.Sentence(fmt.Sprintf(text, n.Name, n.reading.NoHold)))
	m.Agreed = m.Agreed && n.reading.Service.HoldFile() == ""
	return m
}

func (ms members) foreignStarts() (rows []model.Evidence) {
	for _, n := range ms {
		if n.startedByOther {
			rows = append(rows, row(n.Name, "started", "by something else, such as Puppet, a reboot or a colleague, after "+
				n.seenStopped.Local().Format(time.TimeOnly)))
		}
	}
	return rows
}

// leftHolds warns of members that are still held, since somebody has started them past their unit.
func leftHolds(members []*node) (warnings []string) {
	for _, n := range members {
		if n.Hold != "" {
			warnings = append(warnings, n.Name+" is still held, and would not start again. "+
				"To lift the hold, run on its host: rm "+n.Hold+" && systemctl daemon-reload")
		}
	}
	return warnings
}
