package recovery

import (
	"fmt"
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/model"
)

// unheld protects the data of a stopped node that is given up, unless its SST is the next step anyway.
func unheld(w *world) *steps.Move {
	for _, n := range w.inState(isStopped) {
		order := steps.Order{Node: n.ID, Action: opHold}
		_, tried := w.Choices.Tried[order]
		exposed := n.reading.State.Hold == "" && n.reading.Service.HoldFile() != "" && !n.isEmpty() && !w.isContained(n)
		if tried || !exposed || !slices.Contains(w.Choices.Losers, n.ID) {
			continue
		}
		if !w.agreed(order) && len(w.primaries) > 0 && w.obstacle(n) == nil {
			continue
		}
		m := w.act(order, steps.Move{
			Title: "Keep everybody from starting " + n.Name + ", and save its writes", Found: w.rows([]*node{n}),
			Means: "Its data is given up. If Puppet or a reboot started it, that data would be overwritten or mixed in.",
		})
		if m.Kind == steps.Act { // a manager may refuse it
			return w.warnOfNoHold(n, m)
		}
	}
	return nil
}

// warnOfNoHold says first if a node that is given up will not be held. Where sudo refuses, a person has to see that.
func (w *world) warnOfNoHold(n *node, m *steps.Move) *steps.Move {
	if m.Kind != steps.Act || n.reading == nil || n.reading.NoHold == nil {
		return m
	}
	m.Lost = slices.Insert(m.Lost, 0, fmt.Sprintf("the data of %s, if Puppet or a reboot starts it: disable that first. "+
		"galeratop cannot hold it: %v", n.Name, n.reading.NoHold))
	m.Agreed = m.Agreed && n.reading.Service.HoldFile() == ""
	return m
}

// startedByOther reports whether a server runs that this console has seen stopped, and has not started.
func (w *world) startedByOther(n *node) bool {
	seen, wasStopped := w.Choices.seenStopped[n.ID]
	return wasStopped && (n.state == unresponsive || (n.Up() && n.Sample.At.After(seen)))
}

func (w *world) foreignStarts() (rows []model.Evidence) {
	for _, n := range w.members {
		if w.startedByOther(n) {
			rows = append(rows, row(n.Name, "started", "by something else, such as Puppet, a reboot or a colleague, after "+
				w.Choices.seenStopped[n.ID].Local().Format(time.TimeOnly)))
		}
	}
	return rows
}
