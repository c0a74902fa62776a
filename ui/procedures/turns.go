package procedures

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

// progress returns the name of the situation, or how many nodes are done.
func (w *Walkthrough) progress(m *steps.Move) string {
	if len(m.Turns) == 0 || !byTurns(m) {
		return m.Name
	}
	over, begun := 0, false
	for _, t := range m.Turns {
		if begun = begun || t.State != steps.Pending; t.State == steps.Finished || t.State == steps.FinishedAtCost {
			over++
		}
	}
	if !begun {
		return humanize.Count(len(m.Turns), "server")
	}
	return fmt.Sprintf("%d of %d done", over, len(m.Turns))
}

const stateWidth = 18

type turnColumn struct {
	name  string
	width int
	cell  func(*steps.Turn, *model.Node) string
}

// Extra columns: load for running nodes, position for nodes that may be down.
var (
	loadColumns     = []turnColumn{{"write-sets", 11, func(_ *steps.Turn, n *model.Node) string { return writesOf(n) }}, {"clients", 8, func(_ *steps.Turn, n *model.Node) string { return clientsOf(n) }}}
	positionColumns = []turnColumn{{"position", 19, func(t *steps.Turn, _ *model.Node) string { return t.Position }}}
)

func turnStyle(e *console.Env, state steps.TurnState) draw.Style {
	return map[steps.TurnState]draw.Style{steps.Pending: e.St.Dim, steps.Current: e.St.Accent, steps.Finished: e.St.Ok, steps.FinishedAtCost: e.St.Warn}[state]
}

// turnTable renders the nodes in the order they are handled.
func turnTable(s *console.Console, all []steps.Turn, width int) []string {
	if len(all) == 0 {
		return nil
	}
	e, name, columns := &s.Env, 4, loadColumns
	for i := range all {
		if name = max(name, draw.Cells(all[i].Name)); all[i].Position != "" {
			columns = positionColumns
		}
	}
	name = min(name, width/4)
	head := e.Line(width).To(4).Field(e.St.Dim, "node", name, false).Fill("", " ", 2).Field(e.St.Dim, "state", stateWidth, false)
	for _, c := range columns {
		head.Field(e.St.Dim, c.name, c.width, true)
	}
	lines, nodes := []string{head.Fill("", " ", 2).Put(e.St.Dim, "turn").String()}, s.Present().Nodes
	for i := range all {
		t := &all[i]
		l := e.Line(width).Field(e.St.Dim, strconv.Itoa(i+1), 3, true).To(4).Field(e.St.Text, t.Name, name, false).Fill("", " ", 2)
		n, state, st := &model.Node{}, "not seen", e.St.Warn
		if at := slices.IndexFunc(nodes, func(n *model.Node) bool { return n.Address == t.Address }); at >= 0 {
			c := e.Condition(nodes[at])
			n, state, st = nodes[at], c.String(), c.St
		}
		l.Field(st, state, stateWidth, false)
		for _, c := range columns {
			l.Field(e.St.Text, c.cell(t, n), c.width, true)
		}
		lines = append(lines, l.Fill("", " ", 2).Put(turnStyle(e, t.State), e.RedactPlan(t.Text)).String())
	}
	return lines
}

func writesOf(n *model.Node) string {
	if !n.Up() || !n.Rates.Replicated.Known {
		return "?"
	}
	return fmt.Sprintf("%.0f/s", n.Rates.Replicated.V)
}

func clientsOf(n *model.Node) string {
	if c := n.Status().ThreadsConnected; n.Up() && c.Known {
		return strconv.FormatInt(c.V, 10)
	}
	return "?"
}

// BackgroundStatus describes a procedure that is running, or has stopped, while its screen is closed. Otherwise it
// returns "".
func (w *Walkthrough) BackgroundStatus(e *console.Env) string {
	if w.open || w.move == nil || !w.unattended() && !w.unseen {
		return ""
	}
	text := w.title + ": " + w.progress(w.move) + "; " + w.move.Title
	if w.stepRunning() {
		text = w.title + ": " + w.progress(w.move) + "; " + w.run.Summary()
	}
	return e.RedactPlan(text) + "  (" + w.returnHint + ")"
}
