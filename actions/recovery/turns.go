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
func (v *outlook) turns(m *steps.Move) []steps.Turn {
	if len(v.members) < 2 || v.primaries > 1 {
		return nil // nodes are compared by sides, or not yet
	}
	all := slices.Clone(v.members)
	if v.primaries == 0 { // positions are fixed now, and decide the order
		slices.SortStableFunc(all, func(a, b *node) int { return cmp.Compare(b.seqno(), a.seqno()) })
	}
	several, known := len(v.histories()) > 1, false
	out := make([]steps.Turn, len(all))
	for i, n := range all {
		out[i] = steps.Turn{Name: n.Name, Address: n.Address, Position: shortPosition(n, several)}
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

// seqno returns -1 if the seqno is unknown.
func (n *node) seqno() int64 {
	if p := n.position; p.unknown == "" && p.none == "" && !p.recover {
		return p.Seqno
	}
	if n.Up() {
		return n.Status().LastCommitted.Or(-1)
	}
	return -1
}

// stateUUID returns the state UUID of a node's data; "" if unknown.
func (n *node) stateUUID() string {
	if n.Up() {
		return n.Status().LocalStateUUID
	}
	return n.position.UUID
}

func (ms members) histories() []string {
	var out []string
	for _, n := range ms {
		if id := n.stateUUID(); id != "" && !slices.Contains(out, id) {
			out = append(out, id)
		}
	}
	return out
}

const unknownPosition = "?"

// shortPosition formats a node's seqno, prefixed with the start of its UUID if there are several histories.
func shortPosition(n *node, several bool) string {
	at := n.seqno()
	if at < 0 {
		return unknownPosition
	}
	text := strconv.FormatInt(at, 10)
	if history, _, _ := strings.Cut(n.stateUUID(), "-"); several && history != "" {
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
	case n.isUnaccepted(): // nothing was sent to it, and its host may be off
		return "not accepted"
	case n.state == unresponsive || n.state == rejectsUs:
		return "running, but not answering"
	}
	return "unknown"
}

// routineRows returns the evidence that a table of states and positions makes unnecessary.
func (ms members) routineRows() (rows []model.Evidence) {
	for _, n := range ms {
		p := n.position
		switch {
		case n.Up():
			rows = append(rows, n.rows()...)
		case p.unknown == "" && p.none == "" && !p.torn:
			rows = append(rows, n.rows()[:2]...) // its position, and its grastate.dat
		}
	}
	return rows
}
