package procedures

import (
	"fmt"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/progress"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/dialogs"
	"github.com/galeratop/galeratop/ui/draw"
)

// Body draws the question between the steps that are done and those to come. Its reasons follow, and only they scroll.
func (w *Walkthrough) Body(s *console.Console, width, height int) []string {
	b := draw.BoxIn(width, height-1)
	b.Word, b.Style = capital(w.Place()), borderStyle(&s.Env, w.shown())
	if m := w.shown(); b.Word == "" && m != nil && m.Kind == steps.Ask {
		b.Word = "Question"
	}
	p := s.PlanPage(b.Width, false)
	in := w.question(s, p, max(2, height/3))
	return w.around(s, b.Draw(s.Kit, p.Lines()), in, width, height)
}

// boxed says what became of a step's texts in its box. What the box lacks is listed below it.
type boxed struct{ lossesAreCut, hasEffects bool }

// grapher is the pane whose graphs stay in view during a procedure.
type grapher interface {
	Graphs(width, height int) []string
}

// around draws the screen of the procedure around the box of its step, below the graphs if there is room for them.
func (w *Walkthrough) around(s *console.Console, stepBox []string, in boxed, width, height int) []string {
	const graphLines, leastAroundBox = 8, 20
	var graphs []string
	if overview, ok := s.Panes[0].(grapher); ok && height-len(stepBox) >= graphLines+leastAroundBox {
		graphs = overview.Graphs(width, graphLines)
	}
	return slices.Concat(graphs, w.procedure(s, stepBox, in, width, height-len(graphs)))
}

// procedure draws the steps and their reasons. The box of the present step gets its room first.
func (w *Walkthrough) procedure(s *console.Console, stepBox []string, in boxed, width, height int) []string {
	e, m, detail := &s.Env, w.shown(), ""
	if m != nil && w.progress(m) != w.title {
		detail = w.progress(m)
	}
	head := e.PlanPage(width, false).Rule(w.title, detail, dialogs.ProductionNote(s), e.St.Crit)
	listed := max(0, min((height-10)/6, (height-len(stepBox)-4)/2)) // lines for each of the two lists
	first := w.firstListed(e, head, listed)
	w.doneSteps(e, head, first, len(w.done))
	head.Add(stepBox...)
	if m != nil {
		w.nextSteps(e, head, m, listed)
	}
	room := height - head.Height()
	if room <= 0 {
		return head.Lines()[-room:] // the prompt is the last to go
	}
	if w.busy != "" && len(w.output) > 0 {
		return append(head.Lines(), e.Output(w.output, width, room)...)
	}
	p := e.PlanPage(width, height >= console.RoomyHeight)
	if in.lossesAreCut {
		p.List("What is lost", e.St.Warn, losses(m)...)
	}
	if m != nil {
		w.reasons(s, p, m, in, room)
	}
	if first > 0 {
		w.doneSteps(e, p.Heading("Done before"), 0, first)
	}
	w.scrollToMarked(p.Height(), room)
	return append(head.Lines(), w.WindowWithMore(e, p.Lines(), width, room)...)
}

func (w *Walkthrough) scrollToMarked(lines, room int) {
	if !w.scrollPending {
		return
	}
	w.scrollPending = false
	if w.markedLine < w.Top || w.markedLine+2 >= w.Top+room {
		w.Top = max(0, min(w.markedLine-room/3, lines-room))
	}
}

// reasons adds what the step rests on. As in explanations, the meaning comes first; on a wide screen the evidence is beside it.
func (w *Walkthrough) reasons(s *console.Console, p *console.Page, m *steps.Move, in boxed, height int) {
	e := &s.Env
	if byTurns(m) {
		p.Add(turnTable(s, m.Turns, p.Width)...)
	}
	if m.Unattended && w.stepRunning() {
		dialogs.Progress(e, p.Heading("What runs"), w.run, height)
		return
	}
	// After a refusal, the commands are all there is to do.
	commandsFirst := p.Wide() && m.Kind == steps.Refused
	if commandsFirst {
		w.byHand(e, p, m.ByHand)
	}
	sides(e, p, m.Sides)
	heading, found := "What will happen", m.Found
	switch m.Kind {
	case steps.Done:
		heading = "Left for you"
	case steps.Refused:
		heading = "What to do"
	}
	if !p.Wide() && len(m.Turns) > 0 {
		found = slices.DeleteFunc(slices.Clone(found), func(f model.Evidence) bool { return slices.Contains(m.Routine, f) })
	}
	p.Columns(func(words *console.Page) {
		words.Put(e.FindingPage(words.Width, words.Spaced).Meaning(m.Means).Block())
		if !in.hasEffects {
			words.List(heading, e.St.Text, m.Will...)
		}
		if !p.Wide() {
			w.byHand(e, p, m.ByHand)
		}
	}, func(facts *console.Page) {
		if !byTurns(m) && len(m.Turns) > 0 {
			facts.Heading("Nodes").Add(turnTable(s, m.Turns, facts.Width)...)
		}
		facts.Put(e.FindingPage(facts.Width, facts.Spaced).Evidence(found).Block())
	})
	if p.Wide() && !commandsFirst {
		w.byHand(e, p, m.ByHand) // commands get the full width
	}
}

func lossLines(e *console.Env, p *console.Page, m *steps.Move) *console.Page {
	if m.LosesNothing() {
		return p.Item(e.Mark(e.St.Ok, e.G.Level[0]), e.St.Text, steps.NoLoss)
	}
	if m.Question != nil && m.Question.Need == steps.NeedGo { // the risks of a whole procedure have no common subject
		for _, risk := range m.Lost {
			p.Item(e.Mark(e.St.Warn, e.G.Level[2]), e.St.Warn, risk)
		}
		return p
	}
	return p.Item(e.Mark(e.St.Warn, e.G.Level[2]), e.St.Warn, humanize.Join(losses(m)...))
}

// losses returns what a step loses. For a choice between sides, the details are in the table of sides.
func losses(m *steps.Move) []string {
	if m.Question != nil && m.Question.Need == steps.NeedSide {
		return []string{humanize.Join("Writes that exist only on the other side are lost, except in the copies of "+
			"its data. The other side is then stopped without another question.", m.Question.Risk)}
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
		{"nodes", e.St.Accent, (*steps.Side).Label},
		{"own writes", e.St.Warn, func(s *steps.Side) string { return s.OwnWrites }},
		{"seqno", e.St.Text, func(s *steps.Side) string { return s.Seqno.Text() }},
		{"write-sets", e.St.Text, func(s *steps.Side) string { return perSecond(s.Writes) }},
		{"clients", e.St.Text, (*steps.Side).ClientsText},
		{"history", e.St.Text, func(s *steps.Side) string { first, _, _ := strings.Cut(s.History, "-"); return first }},
	}
}

// sides adds the sides of a split brain as a table.
func sides(e *console.Env, p *console.Page, all []steps.Side) {
	if len(all) == 0 {
		return
	}
	const label = 14
	p.Heading("The sides")
	for _, row := range sideRows(e) {
		cells, high := []draw.Block{draw.Drawn(e.Line(label).To(3).Put(e.St.Dim, row.name).String())}, 0
		for i := range all {
			cell := p.Part((p.Width-label)/len(all)).Say(row.st, row.of(&all[i]))
			cells, high = append(cells, e.Place(cell.Width, max(1, cell.Height()), cell.Block())), max(high, cell.Height())
		}
		if high > 0 {
			p.Put(e.Row(0, cells...))
		}
	}
}

func perSecond(r model.Real) string {
	if !r.Known {
		return "unknown"
	}
	return fmt.Sprintf("%.1f a second", r.V)
}

// byHand adds the commands to run by hand; y copies the marked one.
func (w *Walkthrough) byHand(e *console.Env, p *console.Page, commands []steps.ManualCommand) {
	for i, c := range commands {
		switch {
		case i == 0 && !c.Optional:
			p.Heading("By hand, in this order")
		case c.Optional && (i == 0 || !commands[i-1].Optional):
			p.Heading("Only if needed")
		}
		mark := " "
		if i == w.marked%len(commands) {
			w.markedLine, mark = p.Height(), e.G.To
		}
		p.Verbatim(e.Mark(e.St.Key, mark), e.St.Accent, "on "+c.Node).
			ByHand(e.Line(5), e.St.Text, c.Line).Item(e.Line(5), e.St.Dim, c.Why)
	}
}

// question adds the parts of a plan's form in their order: the step's title, its losses, what the answer does, and the
// prompt. Each message gets about limit lines.
func (w *Walkthrough) question(s *console.Console, p *console.Page, limit int) boxed {
	e, m, t := &s.Env, w.shown(), w.interaction(s)
	var in boxed
	add := func(part *console.Page) (cut bool) {
		lines := part.Lines()
		cut = len(lines) > limit+1
		if cut {
			lines = append(lines[:limit], e.Line(p.Width).To(1).Put(e.St.Dim, e.G.Ellipsis).String())
		}
		p.Add(lines...)
		return cut
	}
	brief := func(st draw.Style, text string) { add(p.Part(p.Width).Say(st, text)) }
	if w.changed != "" && w.busy == "" {
		text := " The next step has changed. It was: " + w.changed
		if m != nil && m.Title == w.changed {
			text = " The details of this step have changed. Read them again."
		}
		brief(e.St.Warn, e.G.Level[2]+text)
	}
	if m != nil {
		brief(kindStyle(e, m), kindName(m)+m.Title)
		brief(e.St.Crit, e.RedactPlan(m.Failed))
		in.lossesAreCut = len(losses(m)) > 0 && add(lossLines(e, p.Part(p.Width), m))
		effects := p.Part(p.Width).Bullets(e.St.Text, m.Will...)
		if m.Kind == steps.Ask && len(m.Sides) == 0 && p.Height()+effects.Height() <= min(limit+2, formLines) {
			p.Put(effects.Block())
			in.hasEffects = true
		}
	}
	brief(e.St.Accent, progress.Line(s.Latest, p.Width-2))
	brief(e.St.Crit, w.errText)
	brief(e.St.Notice, w.keyNote)
	switch {
	case t.takesText:
		p.Prompt(t.prompt, &w.typed)
	case t.passive:
		p.Words(e.St.Notice, t.prompt)
	default:
		p.Banner(e.St.Alert, t.prompt)
	}
	return in
}

// formLines is the most that a usual form has before its question.
const formLines = 12

var kindNames = map[steps.Kind]string{steps.Done: "Done: ", steps.Refused: "Refused: "}

func kindName(m *steps.Move) string {
	if m.Aborted {
		return "Ended: "
	}
	return kindNames[m.Kind]
}

func borderStyle(e *console.Env, m *steps.Move) draw.Style {
	if m == nil {
		return e.St.Border
	}
	return kindStyle(e, m)
}

func kindStyle(e *console.Env, m *steps.Move) draw.Style {
	if m.Aborted {
		return e.St.Warn
	}
	switch m.Kind {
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
	esc := "back"
	switch {
	case w.startsSoon():
		esc = "do not start it"
	case w.instead && w.move != nil && w.move.Kind == steps.Act:
		esc = "back to the first choice"
	case w.instead:
		esc = "back to waiting"
	case w.unattended():
		esc = "leave it running"
	}
	s.KeyHelp(l, append(w.interaction(s).hints, console.Key("Esc", esc), w.ScrollKey())...)
}
