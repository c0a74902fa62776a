package recovery

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/actions/nodes"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/model"
)

// turns lists the nodes with their positions: which are in the group, which is next, and which follow.
func (w *world) turns(m *steps.Move) []steps.Turn {
	if len(w.members) < 2 || len(w.primaries) > 1 {
		return nil // nodes are compared by sides, or not yet
	}
	all := slices.Clone(w.members)
	if len(w.primaries) == 0 { // positions are fixed now, and decide the order
		slices.SortStableFunc(all, func(a, b *node) int { return cmp.Compare(w.seqnoOf(b), w.seqnoOf(a)) })
	}
	several, known := len(w.histories()) > 1, false
	out := make([]steps.Turn, len(all))
	for i, n := range all {
		out[i] = steps.Turn{Name: n.Name, Address: n.Address, Position: w.shortPosition(n, several)}
		out[i].Status = n.status()
		known = known || out[i].Position != unknownPosition
		switch {
		case n.ID == m.Node && m.Kind != steps.Done:
			out[i].State, out[i].Text = steps.Current, "this step"
		case n.state == inPrimary:
			out[i].State, out[i].Text = steps.Finished, "in the cluster"
		case n.dead:
			out[i].State, out[i].Text = steps.FinishedAtCost, "declared lost"
		case m.Kind == steps.Act:
			out[i].Text = "follows"
		}
	}
	if !known {
		return nil
	}
	return out
}

// seqnoOf returns -1 if the seqno is unknown.
func (w *world) seqnoOf(n *node) int64 {
	if p := w.positionOf(n); p.unknown == "" && p.none == "" && !p.recover {
		return p.Seqno
	}
	if n.Up() {
		return n.Status().LastCommitted.Or(-1)
	}
	return -1
}

// historyOf returns the state UUID of a node's data; "" if unknown.
func (w *world) historyOf(n *node) string {
	if n.Up() {
		return n.Status().LocalStateUUID
	}
	return w.positionOf(n).UUID
}

func (w *world) histories() []string {
	var out []string
	for _, n := range w.members {
		if id := w.historyOf(n); id != "" && !slices.Contains(out, id) {
			out = append(out, id)
		}
	}
	return out
}

const unknownPosition = "?"

// shortPosition formats a node's seqno, prefixed with the start of its UUID if there are several histories.
func (w *world) shortPosition(n *node, several bool) string {
	at := w.seqnoOf(n)
	if at < 0 {
		return unknownPosition
	}
	text := strconv.FormatInt(at, 10)
	if history, _, _ := strings.Cut(w.historyOf(n), "-"); several && history != "" {
		text = history + ":" + text
	}
	return text
}

// status says in a few words what a node's server does.
func (n *node) status() string {
	switch {
	case n.Up():
		return nodes.StateText(n.Node)
	case n.state == isStopped:
		return "stopped"
	case n.state == unresponsive || n.state == rejectsUs:
		return "running, but not answering"
	}
	return "unknown"
}

// routineRows returns the evidence that a table of states and positions makes unnecessary.
func (w *world) routineRows() (rows []model.Evidence) {
	for _, n := range w.members {
		p := w.positionOf(n)
		switch {
		case n.Up():
			rows = append(rows, w.rowsOf(n)...)
		case p.unknown == "" && p.none == "" && !p.torn:
			rows = append(rows, w.rowsOf(n)[:2]...) // its position, and its grastate.dat
		}
	}
	return rows
}
