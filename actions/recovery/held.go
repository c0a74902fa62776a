package recovery

import (
	"fmt"
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

// unheld protects the data of a stopped node that is given up, unless its SST is the next step anyway, and of one that
// is kept against the running cluster.
func unheld(w *world) *steps.Move {
	due := w.where(func(n *node) bool { return !n.dead && n.canHold() && w.needsHold(n, holdOrder(n)) })
	for _, n := range due {
		if m := w.hold(n, due); m.Kind == steps.Act { // a manager may refuse it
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

// canHold reports whether the step of a hold has work to do. That includes saving the writes after a hold at once.
func (n *node) canHold() bool {
	hasWritesToSave := n.heldAtOnce && n.state == isStopped && !n.isEmpty()
	return !n.holdTried && (n.isExposed() || hasWritesToSave) && n.reading.Service.HoldFile() != ""
}

// hold holds one node, and with it all others that are due.
func (w *world) hold(n *node, due members) *steps.Move {
	m := steps.Move{
		Title: "Keep everybody from starting " + n.Name, Found: rowsOf([]*node{n}),
		Means: "If Puppet or a reboot started " + n.Name + " now, its data would be overwritten, " +
			"or mixed with the cluster's.",
	}
	others := due.where(func(o *node) bool { return o != n && !o.heldAtOnce && o.reading.NoHold == nil })
	for _, o := range others {
		m.Covers = append(m.Covers, holdOrder(o))
	}
	if len(others) > 0 {
		m.AlsoHolds = names(others) + " " + humanize.Agree(len(others), "is", "are") + " held too."
		m.Will = []string{m.AlsoHolds}
	}
	return w.act(holdOrder(n), m)
}

// beforeAChoice protects the stopped nodes among which a person is to choose. That can take an hour, and meanwhile a
// start would join them to the running cluster. Where no hold is possible, the question says so.
func (w *world) beforeAChoice(question *steps.Move) *steps.Move {
	if !asksForSide(question) || len(w.primaries) == 0 {
		return question
	}
	outside := w.outsideOfRunningSides(question)
	due := outside.where(func(n *node) bool { return n.canHold() && n.reading.NoHold == nil })
	for _, n := range due {
		if m := w.hold(n, due); m.Kind == steps.Act {
			m.Code, m.Name, m.Found, m.Instead = question.Code, question.Name, question.Found, question
			m.Means = "The data of " + n.Name + " differs from the running cluster's, " +
				"and next you choose which to keep. " + m.Means
			return m
		}
	}
	if exposed := outside.where((*node).isExposed); len(exposed) > 0 {
		warning := "Until you have chosen, let nothing start " + names(exposed) + ". Disable Puppet and the like there."
		question.Will = slices.Insert(question.Will, 0, warning)
	}
	return question
}

// outsideOfRunningSides leaves out the nodes that a start would only join to their own side, unless that would
// undo a restore.
func (ms members) outsideOfRunningSides(question *steps.Move) (out members) {
	for _, side := range question.Sides {
		nodes := ms.withIDs(side.Nodes)
		runs := slices.ContainsFunc(nodes, func(n *node) bool { return n.state == inPrimary })
		out = append(out, members(nodes).where(func(n *node) bool { return !runs || n.hasBackup() })...)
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

// mayBeHeld goes by the newest that is known of a member's host.
func (n *node) mayBeHeld() bool {
	if n.reading != nil && n.reading.Err == nil {
		return n.reading.State.Hold != ""
	}
	return n.Hold != "" || n.heldAtOnce
}

// isHeldWithItsSide reports whether a node is Primary, and all such are held, as on a side that was given up.
func (ms members) isHeldWithItsSide(n *node) bool {
	isFree := func(o *node) bool { return !o.mayBeHeld() }
	return n.state == inPrimary && !slices.ContainsFunc(ms.inState(inPrimary), isFree)
}

// heldMember lifts a hold that would only keep a member from its next start. The choice that placed it has ended, or
// somebody has started the server past its unit.
func heldMember(w *world) *steps.Move {
	isOut := func(n *node) bool { return !n.dead && n.state != inPrimary }
	if len(w.losers()) == 0 && slices.ContainsFunc(w.members, isOut) { // the hold may be all that is left of a choice
		return nil
	}
	for _, n := range w.inState(inPrimary) {
		order := steps.Order{Node: n.ID, Action: service.LiftHold}
		if _, tried := w.Choices.Tried[order]; tried || !n.fate.Kept || !n.mayBeHeld() {
			continue
		}
		m := w.act(order, steps.Move{
			Title: "Lift the hold of " + n.Name, Found: rowsOf([]*node{n}), Lossless: true,
			Means: n.Name + " is a member, and its data is kept. With the hold, it would not start after a reboot.",
		})
		if m.Kind != steps.Refused {
			return m
		}
	}
	return nil
}

// leftHolds warns of members whose hold could not be lifted.
func leftHolds(members []*node) (warnings []string) {
	for _, n := range members {
		if n.Hold != "" && n.mayBeHeld() {
			warnings = append(warnings, n.Name+" is still held, and would not start again. "+
				"To lift the hold, run on its host: rm "+n.Hold+" && systemctl daemon-reload")
		}
	}
	return warnings
}
