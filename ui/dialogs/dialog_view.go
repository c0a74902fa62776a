package dialogs

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/phrase"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

var verdictWords = map[actions.Verdict]string{
	actions.Met: "met", actions.Failed: "FAILED", actions.Unknown: "UNKNOWN", actions.Waived: "waived",
}

// How many entries of a long list are shown until it is expanded.
const (
	maxSteps    = 8 // a third of this on small screens
	maxExcluded = 8
	maxChanges  = 3
)

// Body draws the plan, with the question pinned to the bottom.
func (m *DialogMode) Body(s *console.Console, width, height int) []string {
	m.staleFor = s.StaleFor()
	e := &s.Env
	word, note := "Confirm", ""
	switch {
	case m.pending != "":
		word = "Reading"
	case m.refusal() != "":
		word = "Refused"
	}
	if s.Opt.Production {
		note = "PRODUCTION: one level stricter"
	}
	lines := []string{e.Rule(width, word, "", note, e.St.Crit)}
	for _, part := range console.Prose(m.Title(e), width-2) {
		lines = append(lines, e.Line(width).To(1).Put(e.St.Title, part).String())
	}
	if a, ok := m.Proposal.(Annotator); ok {
		for _, text := range a.About(e) {
			lines = append(lines, e.Line(width).To(1).Put(e.St.Accent, text).String())
		}
	}
	question := m.promptLines(s, width)
	room := max(1, height-len(lines)-len(question))
	text := m.Text(e, width, height >= console.RoomyHeight)
	return append(append(lines, e.Fit(m.WindowWithMore(e, text, width, room), width, room)...), question...)
}

// Title returns the title of the plan, redacted in privacy mode.
func (m *DialogMode) Title(e *console.Env) string {
	if a, ok := m.Proposal.(titler); ok {
		return a.Title(e)
	}
	return e.RedactPlan(m.Plan.Title)
}

// Text renders the whole plan, in two columns on a wide screen. On a narrow one the preconditions come first only if
// the plan is refused, since they would push the steps out of view.
func (m *DialogMode) Text(e *console.Env, width int, spaced bool) []string {
	if width >= 2*console.MinColumnWidth {
		left := width/2 - draw.ColumnGap
		about := slices.Concat(m.checkLines(e, left, spaced), m.effectLines(e, left, spaced), m.noteLines(e, left, spaced))
		return console.Beside(e, about, m.stepLines(e, width-left-draw.ColumnGap, spaced), left, width)
	}
	must, runs := m.checkLines(e, width, spaced), slices.Concat(m.stepLines(e, width, spaced), m.effectLines(e, width, spaced))
	if m.refusal() == "" {
		must, runs = runs, must
	}
	return slices.Concat(must, runs, m.noteLines(e, width, spaced))
}

// checkLines renders the preconditions with their evidence.
func (m *DialogMode) checkLines(e *console.Env, width int, spaced bool) []string {
	if len(m.Plan.Checks) == 0 {
		return nil
	}
	lines := e.Heading("Preconditions", width, spaced)
	for i := range m.Plan.Checks {
		c := &m.Plan.Checks[i]
		sign, st := e.G.Level[0], e.St.Ok
		switch c.Verdict {
		case actions.Failed:
			sign, st = e.G.Level[3], e.St.Crit
		case actions.Unknown:
			sign, st = "?", e.St.Warn
		case actions.Waived:
			sign, st = e.G.Level[2], e.St.Warn
		}
		const column = 11
		text := c.Summary()
		for n, part := range console.Prose(e.RedactPlan(text), width-column) {
			l := e.Line(width).To(1)
			if n == 0 {
				l.Put(st, sign+" "+verdictWords[c.Verdict])
			}
			lines = append(lines, l.To(column).Put(e.St.Text, part).String())
		}
	}
	return lines
}

// stepLines renders the steps and the exclusions.
func (m *DialogMode) stepLines(e *console.Env, width int, spaced bool) []string {
	count := phrase.Count(len(m.Plan.Steps), stepNoun(m.Plan))
	note, st := count, e.St.Dim
	if len(m.Plan.Steps) != m.InitialSteps {
		note, st = fmt.Sprintf("%s, %d when this opened", count, m.InitialSteps), e.St.Warn
	}
	var lines []string
	if spaced {
		lines = append(lines, e.Line(width).String())
	}
	lines = append(lines, e.Rule(width, "What runs", "", note, st))
	if m.Plan.Route != "" {
		for _, part := range console.Prose("on "+e.RedactPlan(m.Plan.Route), width-2) {
			lines = append(lines, e.Line(width).To(1).Put(e.St.Dim, part).String())
		}
	}
	node := 0
	for i := range m.Plan.Steps {
		node = max(node, draw.Cells(m.Plan.Steps[i].Name))
	}
	node = min(node, width/4)
	for i := range m.Plan.Steps {
		if rest := len(m.Plan.Steps) - i; i >= m.stepLimit(spaced) && rest > 1 && !m.listAll {
			lines = append(lines, e.Line(width).To(1).Put(e.St.Notice, fmt.Sprintf("and %d more: Tab lists them", rest)).String())
			break
		}
		lines = append(lines, m.step(e, i, node, width)...)
	}
	return append(lines, m.excludedLines(e, width, spaced)...)
}

func stepNoun(p *actions.Plan) string {
	if p.OnHost() {
		return "command"
	}
	return "statement"
}

// stepLimit returns how many steps are shown at first, so that the effects stay on the screen.
func (m *DialogMode) stepLimit(spaced bool) int {
	if spaced {
		return maxSteps
	}
	return max(1, maxSteps/3)
}

// step renders one step and its purpose. The statement is our own, so privacy mode shows it verbatim.
func (m *DialogMode) step(e *console.Env, i, node, width int) []string {
	p := &m.Plan.Steps[i]
	var lines []string
	for n, part := range draw.Wrap(p.Text, width-node-3, 0) {
		l := e.Line(width).To(1)
		if n == 0 {
			l.Field(e.St.Accent, p.Name, node, false)
		}
		lines = append(lines, l.To(node+3).Put(e.St.Text, part).String())
	}
	if p.About == "" {
		return lines
	}
	about := e.RedactPlan(p.About)
	// One line is enough to recognise a statement.
	return append(lines, e.Line(width).To(node+5).Put(e.St.Dim, about).String())
}

// excludedLines renders what was selected but will not be touched.
func (m *DialogMode) excludedLines(e *console.Env, width int, spaced bool) []string {
	if len(m.Plan.Excluded) == 0 {
		return nil
	}
	lines := e.Heading("Left out: "+strconv.Itoa(len(m.Plan.Excluded)), width, spaced)
	for i, x := range m.Plan.Excluded {
		if rest := len(m.Plan.Excluded) - i; i >= maxExcluded && rest > 1 && !m.listAll {
			return append(lines, e.Line(width).To(1).Put(e.St.Notice, fmt.Sprintf("and %d more: Tab lists them", rest)).String())
		}
		for n, part := range console.Prose(e.RedactPlan(x.What+": "+x.Reason), width-3) {
			l := e.Line(width).To(1)
			if n == 0 {
				l.Put(e.St.Warn, e.G.Dot)
			}
			lines = append(lines, l.To(3).Put(e.St.Text, part).String())
		}
	}
	return lines
}

func (m *DialogMode) effectLines(e *console.Env, width int, spaced bool) []string {
	if len(m.Plan.Steps) == 0 {
		return nil
	}
	return e.BulletSection("What it does", m.Plan.Effects, width, spaced)
}

// noteLines renders the unknowns, the verification and how to undo the plan.
func (m *DialogMode) noteLines(e *console.Env, width int, spaced bool) []string {
	if len(m.Plan.Steps) == 0 {
		return nil
	}
	return slices.Concat(
		e.BulletSection("What is unknown", m.Plan.Unknowns, width, spaced),
		e.BulletSection("How it is verified", nonEmpty(m.Plan.Verify), width, spaced),
		e.BulletSection("How it is undone", []string{cmp.Or(m.Plan.Undo, "It cannot be undone.")}, width, spaced),
	)
}

func nonEmpty(text string) []string {
	if text == "" {
		return nil
	}
	return []string{text}
}

// promptLines renders what has changed since the dialog opened, then the prompt or the refusal.
func (m *DialogMode) promptLines(s *console.Console, width int) []string {
	e := &s.Env
	lines := []string{e.Line(width).Fill(e.St.Border, e.G.Rule, width).String()}
	if m.pending != "" {
		return append(lines, e.Line(width).To(1).Put(e.St.Notice, m.pending).String())
	}
	if m.Early {
		lines = append(lines, e.Line(width).To(1).Put(e.St.Notice, console.TooEarly).String())
	}
	why := m.refusal()
	for i, change := range m.changes {
		if rest := len(m.changes) - i; i >= maxChanges-1 && rest > 1 {
			change = fmt.Sprintf("and %d more changes like this", rest)
		}
		lines = append(lines, e.Line(width).To(1).Put(e.St.Warn, e.G.Level[2]+" "+e.RedactPlan(change)).String())
		if i == maxChanges-1 {
			break
		}
	}
	if s.Paused {
		lines = append(lines, e.Line(width).To(1).Put(e.St.Notice, "the display is paused; this uses the newest snapshot").String())
	}
	if why != "" {
		for _, part := range console.Prose("REFUSED: "+e.RedactPlan(why), width-4) {
			lines = append(lines, e.Line(width).Put(e.St.Alarm, " "+part).Done(e.St.Alarm))
		}
		return append(lines, m.waiverLines(e, width)...)
	}
	if m.level <= actions.LevelYes {
		return append(lines, e.Line(width).Put(e.St.Alert, " Run this?  y runs it, any other key cancels ").String())
	}
	if m.mistyped != "" {
		lines = append(lines, e.Line(width).To(1).Put(e.St.Crit, fmt.Sprintf("%q is not %q: nothing was run", m.mistyped, m.word)).String())
	}
	l := e.Line(width).Put(e.St.Alert, " Type ").Put(e.St.Alert, m.word).Put(e.St.Alert, " and Enter to run this: ")
	return append(lines, m.typed.Draw(e.Kit, l.Put("", " ")).String())
}

// Footer renders the key hints.
func (m *DialogMode) Footer(s *console.Console, l *draw.Line) {
	l.To(1)
	switch {
	case m.pending != "":
		l.Put(s.St.Key, "Esc").Put(s.St.Dim, " back")
	case m.refusal() != "" && m.waiver() != nil:
		l.Put(s.St.Key, "Enter").Put(s.St.Dim, " declare it").Put(s.St.Key, "  Esc").Put(s.St.Dim, " back")
	case m.refusal() != "":
		l.Put(s.St.Key, "Esc").Put(s.St.Dim, " back")
	case m.level <= actions.LevelYes:
		l.Put(s.St.Key, "y").Put(s.St.Dim, " run").Put(s.St.Key, "  Esc").Put(s.St.Dim, " cancel")
	default:
		l.Put(s.St.Key, "Enter").Put(s.St.Dim, " run").Put(s.St.Key, "  Esc").Put(s.St.Dim, " cancel")
	}
	if len(m.Plan.Steps) > m.stepLimit(s.Height >= console.RoomyHeight)+1 || len(m.Plan.Excluded) > maxExcluded+1 {
		l.Put(s.St.Key, "  Tab").Put(s.St.Dim, " list all")
	}
	if m.Lines > m.Height {
		l.Put(s.St.Key, "  PgUp PgDn").Put(s.St.Dim, " scroll")
	}
}
