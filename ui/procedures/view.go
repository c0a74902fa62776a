package procedures

import (
	"fmt"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

// Body draws the step with its reasons; what to do next is pinned to the
// bottom.
func (w *Walkthrough) Body(s *console.Console, width, height int) []string {
	e, m := &s.Env, w.shown()
	detail, note := "", ""
	if m != nil {
		detail = w.progress(m)
	}
	if s.Opt.Production {
		note = "PRODUCTION: one level stricter"
	}
	head := []string{e.Rule(width, w.title, detail, note, e.St.Crit)}
	bottom := w.bottom(s, width, height)
	room := max(1, height-len(head)-len(bottom))
	text := w.doneLines(e, width, height >= console.RoomyHeight)
	switch {
	case m != nil && m.Unattended && w.stepRunning():
		text = append(turnTable(s, m.Turns, width), w.runLines(e, width, room-len(m.Turns)-1, height >= console.RoomyHeight)...)
	case m != nil:
		text = append(turnTable(s, m.Turns, width), w.text(e, m, width, height >= console.RoomyHeight)...)
	}
	if w.busy != "" && len(w.output) > 0 {
		text = e.Output(w.output, width, room)
	}
	w.scrollToMarked(text, room)
	return slices.Concat(head, e.Fit(w.WindowWithMore(e, text, width, room), width, room), bottom)
}

func (w *Walkthrough) scrollToMarked(text []string, room int) {
	if !w.scrollPending {
		return
	}
	w.scrollPending = false
	if w.markedLine < w.Top || w.markedLine+2 >= w.Top+room {
		w.Top = max(0, min(w.markedLine-room/3, len(text)-room))
	}
}

// text renders the whole step. As in explanations, the meaning comes first; on a wide screen the evidence is beside it.
func (w *Walkthrough) text(e *console.Env, m *steps.Move, width int, spaced bool) []string {
	lines := sidesOf(e, m, width, spaced)
	if width < 2*console.MinColumnWidth || len(m.Found) == 0 {
		lines = append(lines, consequenceLines(e, m, width, spaced)...)
		lines = append(lines, w.manualLines(e, m, len(lines), width, spaced)...)
		lines = append(lines, evidenceOf(e, m, width, spaced)...)
		return append(lines, w.doneLines(e, width, spaced)...)
	}
	left := width/2 - draw.ColumnGap
	lines = append(lines, console.Beside(e, consequenceLines(e, m, left, spaced), evidenceOf(e, m, width-left-draw.ColumnGap, spaced), left, width)...)
	lines = append(lines, w.manualLines(e, m, len(lines), width, spaced)...)
	return append(lines, w.doneLines(e, width, spaced)...)
}

func (w *Walkthrough) doneLines(e *console.Env, width int, spaced bool) []string {
	if len(w.done) == 0 {
		return nil
	}
	texts := make([]string, len(w.done))
	for i, text := range w.done {
		texts[i] = e.RedactPlan(text)
	}
	return append(e.Heading("Done so far", width, spaced), e.Bullets(texts, width, e.St.Dim)...)
}

func evidenceOf(e *console.Env, m *steps.Move, width int, spaced bool) []string {
	return e.Evidence(&model.Finding{Evidence: m.Found}, width, spaced)
}

// consequenceLines draws what the evidence means, what will happen, and what is lost.
func consequenceLines(e *console.Env, m *steps.Move, width int, spaced bool) []string {
	lines := e.Meaning(&model.Finding{Why: m.Means}, width, spaced)
	for _, p := range []struct {
		title string
		texts []string
		st    draw.Style
	}{
		{"What will happen", m.Will, e.St.Text},
		{"What is lost", losses(m), e.St.Warn},
	} {
		if len(p.texts) == 0 {
			continue
		}
		lines = append(lines, e.Heading(p.title, width, spaced)...)
		lines = append(lines, e.Bullets(p.texts, width, p.st)...)
	}
	return lines
}

// losses returns what a step loses. For a choice between sides, the details are in the table of sides.
func losses(m *steps.Move) []string {
	if m.Question != nil && m.Question.Need == steps.NeedSide {
		return []string{"writes made only on the side you give up, except for any copies you make"}
	}
	return m.Lost
}

// sideRow is one row of the table that compares the sides of a split brain.
type sideRow struct {
	name string
	st   draw.Style
	of   func(*steps.Side) string
}

func sideRows(e *console.Env) []sideRow {
	return []sideRow{
		{"nodes", e.St.Accent, func(s *steps.Side) string { return s.Names }},
		{"own writes", e.St.Warn, func(s *steps.Side) string { return s.OwnWrites }},
		{"seqno", e.St.Text, func(s *steps.Side) string { return s.Seqno.Text() }},
		{"write-sets", e.St.Text, func(s *steps.Side) string { return perSecond(s.Writes) }},
		{"clients", e.St.Text, (*steps.Side).ClientsText},
		{"history", e.St.Text, func(s *steps.Side) string { first, _, _ := strings.Cut(s.History, "-"); return first }},
	}
}

// sidesOf renders the sides of a split brain as a table.
func sidesOf(e *console.Env, m *steps.Move, width int, spaced bool) []string {
	if len(m.Sides) == 0 {
		return nil
	}
	lines := e.Heading("The sides", width, spaced)
	const label = 12
	each := (width - label - 3) / len(m.Sides)
	for _, row := range sideRows(e) {
		cellsOf, high := make([][]string, len(m.Sides)), 0
		for i := range m.Sides {
			if text := row.of(&m.Sides[i]); text != "" {
				cellsOf[i] = console.Prose(e.RedactPlan(text), max(each-2, 1))
			}
			high = max(high, len(cellsOf[i]))
		}
		for n := range high {
			l := e.Line(width).To(3)
			if n == 0 {
				l.Put(e.St.Dim, row.name)
			}
			for i, parts := range cellsOf {
				if n < len(parts) {
					l.To(3+label+i*each).Clip(row.st, parts[n], each-2)
				}
			}
			lines = append(lines, l.String())
		}
	}
	return lines
}

func perSecond(r model.Real) string {
	if !r.Known {
		return "unknown"
	}
	return fmt.Sprintf("%.1f a second", r.V)
}

// manualLines renders the commands to run by hand; y copies the marked one.
func (w *Walkthrough) manualLines(e *console.Env, m *steps.Move, above, width int, spaced bool) []string {
	if len(m.ByHand) == 0 {
		return nil
	}
	lines := e.Heading("By hand, in this order", width, spaced)
	for i, c := range m.ByHand {
		l := e.Line(width).To(1)
		if i == w.marked%len(m.ByHand) {
			w.markedLine = above + len(lines)
			l.Put(e.St.Key, e.G.To)
		}
		lines = append(lines, l.To(3).Put(e.St.Accent, "on "+c.Node).String())
		for _, part := range draw.Wrap(c.Line, width-5, 0) {
			lines = append(lines, e.Line(width).To(5).Put(e.St.Text, part).String())
		}
		for _, part := range console.Prose(e.RedactPlan(c.Why), width-5) {
			lines = append(lines, e.Line(width).To(5).Put(e.St.Dim, part).String())
		}
	}
	return lines
}

// maxSummaryLines limits each message above the prompt.
const maxSummaryLines = 2

// bottom renders the step's title, its losses and the prompt.
func (w *Walkthrough) bottom(s *console.Console, width, height int) []string {
	e, m, t := &s.Env, w.shown(), w.interaction(s)
	lines := []string{e.Line(width).Fill(e.St.Border, e.G.Rule, width).String()}
	put := func(st draw.Style, text string, limit int) {
		parts := console.Prose(text, width-2)
		if len(parts) > limit {
			parts = append(parts[:limit-1:limit-1], parts[limit-1]+" "+e.G.Ellipsis)
		}
		for _, part := range parts {
			lines = append(lines, e.Line(width).To(1).Put(st, part).String())
		}
	}
	if w.changed != "" && w.busy == "" {
		put(e.St.Warn, e.G.Level[2]+" The next step has changed. Before: "+e.RedactPlan(w.changed), maxSummaryLines)
	}
	if m != nil {
		title := e.RedactPlan(m.Title)
		if m.Kind != steps.Watch { // its title already says what is going on
			title = kindNames[m.Kind] + ": " + title
		}
		put(kindStyle(e, m.Kind), title, maxSummaryLines)
		if m.Kind == steps.Refused && height < console.RoomyHeight {
			put(e.St.Text, e.RedactPlan(m.Means), maxSummaryLines+1)
		}
		if lost := losses(m); len(lost) > 0 && height < console.RoomyHeight {
			put(e.St.Warn, "Lost: "+e.RedactPlan(lost[0]), maxSummaryLines)
		}
	}
	if w.errText != "" {
		put(e.St.Crit, e.RedactPlan(w.errText), maxSummaryLines)
	}
	return append(lines, promptLines(e, t.prompt, t.passive, t.takesText, &w.typed, width)...)
}

// promptLines renders the prompt, highlighted unless the user only has to wait. The input is always visible.
func promptLines(e *console.Env, prompt string, quiet, types bool, typed *console.Input, width int) []string {
	var lines []string
	for _, part := range console.Prose(prompt, width-2) {
		l := e.Line(width)
		if quiet {
			l.To(1).Put(e.St.Notice, part)
		} else {
			l.Put(e.St.Alert, " "+part+" ")
		}
		lines = append(lines, l.String())
	}
	if !types {
		return lines
	}
	return append(lines, typed.Draw(e.Kit, e.Line(width).To(1).Put(e.St.Key, ">").To(3)).String())
}

var kindNames = map[steps.Kind]string{
	steps.Ask: "Asked", steps.Act: "Next step", steps.Done: "Done", steps.Refused: "Refused",
}

func kindStyle(e *console.Env, k steps.Kind) draw.Style {
	switch k {
	case steps.Done:
		return e.St.Ok
	case steps.Watch:
		return e.St.Notice
	case steps.Refused:
		return e.St.Crit
	}
	return e.St.Title
}

// Footer renders the key hints.
func (w *Walkthrough) Footer(s *console.Console, l *draw.Line) {
	if s.Message != "" {
		l.To(1).Put(s.St.Notice, s.Message)
		return
	}
	esc := w.escHint
	switch {
	case w.instead:
		esc = "back to waiting"
	case w.unattended():
		esc = "leave it running"
	}
	all := append(slices.Clone(w.interaction(s).hints), console.Hint{Keys: "Esc", Word: esc})
	if w.Lines > w.Height {
		all = append(all, console.Hint{Keys: "PgUp PgDn", Word: "scroll"})
	}
	console.Hints(l, s.Kit, all)
}
