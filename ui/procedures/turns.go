package procedures

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/phrase"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/dialogs"
	"github.com/galeratop/galeratop/ui/draw"
)

// progress returns the name of the situation, or how many nodes are done.
func (w *Walkthrough) stage(m *steps.Move) string {
	if len(m.Turns) == 0 || m.Name != w.word {
		return m.Name
	}
	over, begun := 0, false
	for _, t := range m.Turns {
		if begun = begun || t.State != steps.Later; t.State == steps.Over || t.State == steps.Dearly {
			over++
		}
	}
	if !begun {
		return phrase.Count(len(m.Turns), "server") + ", one after the other"
	}
	return fmt.Sprintf("%d of %d done", over, len(m.Turns))
}

const turnState = 18

type turnColumn struct {
	name  string
	width int
	cell  func(*steps.Turn, *model.Node) string
}

// Extra columns: load for running nodes, position for nodes that may be down.
var (
	turnLoad = []turnColumn{{"write-sets", 11, func(_ *steps.Turn, n *model.Node) string { return writesOf(n) }}, {"clients", 8, func(_ *steps.Turn, n *model.Node) string { return clientsOf(n) }}}
	turnData = []turnColumn{{"position", 19, func(t *steps.Turn, _ *model.Node) string { return t.Position }}}
)

func turnStyle(e *console.Env, state steps.TurnState) draw.Style {
	return map[steps.TurnState]draw.Style{steps.Later: e.St.Dim, steps.Now: e.St.Accent, steps.Over: e.St.Ok, steps.Dearly: e.St.Warn}[state]
}

// turnTable renders the nodes in the order they are handled.
func turns(s *console.Console, all []steps.Turn, width int) []string {
	if len(all) == 0 {
		return nil
	}
	e, name, columns := &s.Env, 4, turnLoad
	for i := range all {
		if name = max(name, draw.Cells(all[i].Name)); all[i].Position != "" {
			columns = turnData
		}
	}
	name = min(name, width/4)
	head := e.Line(width).To(4).Field(e.St.Dim, "node", name, false).Fill("", " ", 2).Field(e.St.Dim, "state", turnState, false)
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
		l.Field(st, state, turnState, false)
		for _, c := range columns {
			l.Field(e.St.Text, c.cell(t, n), c.width, true)
		}
		lines = append(lines, l.Fill("", " ", 2).Put(turnStyle(e, t.State), e.Planned(t.Text)).String())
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

// runLines renders the running step and its output.
func (w *Walkthrough) running(e *console.Env, width, height int, spaced bool) []string {
	lines := append(e.Part("Now", width, spaced), e.Line(width).To(1).Put(e.St.Title, e.Planned(w.run.Plan.Title)).String())
	lines = append(lines, (&dialogs.RunMode{Of: w.run}).Steps(e, width)...)
	if free := height - len(lines) - 1; len(w.run.Said) > 1 && free > 2 {
		lines = append(append(lines, e.Line(width).String()), e.Output(w.run.Said, width, free)...)
	}
	return lines
}

// BackgroundStatus describes a procedure that is running, or has stopped, while its screen is closed. Otherwise it
// returns "".
func (w *Walkthrough) Behind(e *console.Env) string {
	if w.open || w.move == nil || !w.unattended() && !w.unseen {
		return ""
	}
	text := w.word + ": " + w.stage(w.move) + "; " + w.move.Title
	if w.runs() {
		text = w.word + ": " + w.stage(w.move) + "; " + w.run.Summary()
	}
	return e.Planned(text) + "  (" + w.back + ")"
}
