package dialogs

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/internal/terminal/checklist"
	"github.com/galeratop/galeratop/phrase"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

var verdictWords = map[actions.Verdict]string{
	actions.Met: "passed", actions.Failed: "FAILED", actions.Unknown: "UNKNOWN", actions.Waived: "waived",
}

// How many entries of a long list are shown until it is expanded.
const (
	maxSteps    = 8 // a third of this on small screens
	maxExcluded = 8
	maxChanges  = 3
)

// ProductionNote returns the note for the heading of a screen that changes a production cluster, or "".
func ProductionNote(s *console.Console) string {
	if s.Opt.Production {
		return "PRODUCTION: one level stricter"
	}
	return ""
}

// Body draws the plan and, right below it, the question. Only the plan scrolls.
func (m *DialogMode) Body(s *console.Console, width, height int) []string {
	m.staleFor, m.cramped = s.StaleFor(), false
	head, question := m.frame(s, width, height)
	if m.refusal() == "" && len(head)+len(question) >= height {
		m.cramped = true
		head, question = m.frame(s, width, height)
	}
	head = head[:min(len(head), max(1, height-len(question)))]
	text := m.Text(&s.Env, width, height >= console.RoomyHeight)
	return slices.Concat(head, m.WindowWithMore(&s.Env, text, width, max(0, height-len(head)-len(question))), question)
}

// frame renders what stands above and below the plan.
func (m *DialogMode) frame(s *console.Console, width, height int) (head, question []string) {
	e, word, st := &s.Env, "Confirm", s.St.Title
	switch {
	case m.pending != "":
		word, st = "Reading", e.St.Notice
	case m.refusal() != "":
		word, st = "Refused", e.St.Crit
	}
	p := e.PlanPage(width, false).Rule(word, placeOf(m.under), ProductionNote(s), e.St.Crit).Words(e.St.Title, m.Title(e))
	if a, ok := m.Proposal.(Annotator); ok {
		for _, text := range a.About(e) {
			if _, statements := a.(*killProposal); statements {
				p.Note(e.St.Accent, text)
			} else {
				p.Words(e.St.Accent, text) // what is lost must be read in full
			}
		}
	}
	return p.Lines(), p.Part(width).Ask("", st, height, func(p *console.Page) { m.question(s, p) }).Lines()
}

// Title returns the title of the plan, redacted in privacy mode.
func (m *DialogMode) Title(e *console.Env) string {
	if a, ok := m.Proposal.(titler); ok {
		return a.Title(e)
	}
	return e.RedactPlan(m.Plan.Title)
}

// Text renders the whole plan, in two columns on a wide screen. The checks come first, so that Tab opens them in view.
func (m *DialogMode) Text(e *console.Env, width int, spaced bool) []string {
	p := e.PlanPage(width, spaced)
	_, sweeps := m.Proposal.(*sweepProposal)
	switch {
	case sweeps && m.pending != "":
	case m.kills() && !m.listAll:
		m.brief(e, p)
	case p.Wide():
		p.Columns(func(p *console.Page) { m.notes(e, m.effects(e, m.checks(e, p))) }, func(p *console.Page) { m.steps(e, p) })
	case sweeps:
		m.notes(e, m.checks(e, m.steps(e, m.effects(e, p))))
	case m.refusal() == "" && len(m.Plan.Places) > 0: // the commands of a balancer alone fill a small screen
		m.notes(e, m.steps(e, m.effects(e, m.checks(e, p))))
	default:
		m.notes(e, m.effects(e, m.steps(e, m.checks(e, p))))
	}
	return p.Lines()
}

// kills reports whether the plan is a kill, of which the cost is shown, and the rest only after Tab.
func (m *DialogMode) kills() bool {
	if p, sweeps := m.Proposal.(*sweepProposal); sweeps {
		return !p.limits
	}
	_, kills := m.Proposal.(*killProposal)
	return kills
}

func (m *DialogMode) brief(e *console.Env, p *console.Page) {
	if open, _ := checklist.Split(m.Plan.Checks); len(open) > 0 {
		m.checks(e, p)
	}
	if len(m.Plan.Steps) > 0 {
		p.Bullets(e.St.Text, m.Plan.Effects...)
		for _, unknown := range m.Plan.Unknowns {
			p.Bullets(e.St.Dim, "unknown: "+unknown)
		}
	}
	for _, reason := range byReason(m.Plan.Excluded) {
		if reason != m.Plan.Refused && !slices.Contains(m.changes, reason) {
			p.Bullets(e.St.Warn, "left out, "+reason)
		}
	}
	p.Note(e.St.Dim, "Tab shows the checks and the statements.")
}

// byReason says each reason for an exclusion once.
func byReason(all []actions.Exclusion) (lines []string) {
	var groups lists.Groups[string, string]
	for _, x := range all {
		groups.Add(x.Reason, x.What)
	}
	for _, reason := range groups.Keys {
		who := groups.Of[reason][0]
		if count := len(groups.Of[reason]); count > 1 {
			who = phrase.Count(count, "thread")
		}
		lines = append(lines, who+": "+reason)
	}
	return lines
}

// checks adds the checks with their evidence, the worst first. Those that passed are only counted until Tab is pressed.
func (m *DialogMode) checks(e *console.Env, p *console.Page) *console.Page {
	listed, passed := checklist.Split(m.Plan.Checks)
	if m.listAll {
		listed, passed = append(listed, passed...), nil
	}
	if len(listed) > 0 || (len(passed) > 0 && p.Spaced) {
		p.Heading("Checks")
	}
	for _, c := range listed {
		sign, st := e.G.Level[0], e.St.Ok
		switch c.Verdict {
		case actions.Failed:
			sign, st = e.G.Level[3], e.St.Crit
		case actions.Unknown:
			sign, st = "?", e.St.Warn
		case actions.Waived:
			sign, st = e.G.Level[2], e.St.Warn
		}
		p.Item(e.Line(11).To(1).Put(st, sign+" "+verdictWords[c.Verdict]), e.St.Text, c.Summary())
	}
	if len(passed) > 0 {
		p.Item(e.Mark(e.St.Ok, e.G.Level[0]), e.St.Dim, phrase.Count(len(passed), "check")+" passed (Tab shows all)")
	}
	return p
}

// nodeWidth returns the width of the column that names the node of each step.
func nodeWidth(plan *actions.Plan, width int) (cells int) {
	for i := range plan.Steps {
		cells = max(cells, draw.Cells(plan.Steps[i].Where()))
	}
	return min(cells, width/4)
}

// stepText returns a statement of our own, which privacy mode shows verbatim unless it names an account.
func stepText(e *console.Env, step *actions.Step) string {
	if strings.HasPrefix(step.Text, "ALTER USER ") {
		return e.Query(step.Text)
	}
	return step.Text
}

// steps adds the steps and the exclusions.
func (m *DialogMode) steps(e *console.Env, p *console.Page) *console.Page {
	note, st := phrase.Count(len(m.Plan.Steps), stepNoun(m.Plan)), e.St.Dim
	if len(m.Plan.Steps) != m.InitialSteps {
		note, st = fmt.Sprintf("%s, %d when this opened", note, m.InitialSteps), e.St.Warn
	}
	p.Rule("What runs", "", note, st)
	if m.Plan.Route != "" {
		p.Say(e.St.Dim, "on "+m.Plan.Route)
	}
	node := nodeWidth(m.Plan, p.Width)
	m.list(e, p, len(m.Plan.Steps), m.stepLimit(p.Spaced), func(i int) {
		step := &m.Plan.Steps[i]
		p.Verbatim(e.Line(node+3).To(1).Field(e.St.Accent, step.Where(), node, false), e.St.Text, stepText(e, step))
		if step.About != "" { // one line is enough to recognise a statement
			p.Add(e.Line(p.Width).To(node+5).Put(e.St.Dim, e.RedactPlan(step.About)).String())
		}
	})
	if len(m.Plan.Excluded) > 0 {
		p.Heading("Left out: " + strconv.Itoa(len(m.Plan.Excluded)))
	}
	m.list(e, p, len(m.Plan.Excluded), maxExcluded, func(i int) {
		p.Item(e.Mark(e.St.Warn, e.G.Dot), e.St.Text, m.Plan.Excluded[i].What+": "+m.Plan.Excluded[i].Reason)
	})
	return p
}

// list adds the entries of a list or, until it is expanded, the first of them and the number of the others.
func (m *DialogMode) list(e *console.Env, p *console.Page, entries, limit int, add func(int)) {
	for i := range entries {
		if rest := entries - i; i >= limit && rest > 1 && !m.listAll {
			p.Note(e.St.Notice, fmt.Sprintf("and %d more: Tab lists them", rest))
			return
		}
		add(i)
	}
}

func stepNoun(p *actions.Plan) string {
	if p.OnHost() || len(p.Places) > 0 {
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

func (m *DialogMode) effects(e *console.Env, p *console.Page) *console.Page {
	if len(m.Plan.Steps) == 0 {
		return p
	}
	return p.List("What it does", e.St.Text, m.Plan.Effects...)
}

// notes adds the unknowns, the verification and how to undo the plan.
func (m *DialogMode) notes(e *console.Env, p *console.Page) {
	if len(m.Plan.Steps) > 0 {
		p.List("What is unknown", e.St.Text, m.Plan.Unknowns...).List("How it is verified", e.St.Text, m.Plan.Verify)
		p.List("How it is undone", e.St.Text, cmp.Or(m.Plan.Undo, "It cannot be undone."))
	}
}

// question adds what has changed since the dialog opened, then the prompt or the refusal.
func (m *DialogMode) question(s *console.Console, p *console.Page) {
	if m.pending != "" {
		p.Words(s.St.Notice, m.pending)
		return
	}
	if m.Early {
		p.Note(s.St.Notice, console.TooEarly)
	}
	for i, change := range m.changes[:min(len(m.changes), maxChanges)] {
		if rest := len(m.changes) - i; i == maxChanges-1 && rest > 1 {
			change = fmt.Sprintf("and %d more changes like this", rest)
		}
		p.Note(s.St.Warn, s.G.Level[2]+" "+s.RedactPlan(change))
	}
	m.remindOfOverrides(&s.Env, p)
	m.addChoices(&s.Env, p)
	if s.Paused {
		p.Note(s.St.Notice, "the display is paused; this uses the newest snapshot")
	}
	switch why := m.refusal(); {
	case why != "":
		m.askWaiver(&s.Env, p.Banner(s.St.Alarm, "REFUSED: "+s.RedactPlan(why)))
	case m.level <= actions.LevelYes:
		p.Banner(s.St.Alert, "Run this?  y runs it, any other key cancels")
	default:
		m.askWord(&s.Env, p, m.word, "run this", "run")
	}
}

func (m *DialogMode) addChoices(e *console.Env, p *console.Page) {
	c, offers := m.Proposal.(chooser)
	if !offers || len(m.Plan.Steps) == 0 {
		return
	}
	labels, chosen := c.choices()
	l := e.Line(p.Width).To(1)
	for i, label := range labels {
		if i == *chosen {
			l.Put(e.St.Key, "["+label+"] ")
		} else {
			l.Put(e.St.Text, " "+label+"  ")
		}
	}
	p.Add(l.Put(e.St.Dim, " Left, Right choose").String())
}

// askWord adds the prompt for a word, after the word that was typed instead.
func (m *DialogMode) askWord(e *console.Env, p *console.Page, word, to, done string) {
	if m.mistyped != "" {
		p.Note(e.St.Crit, fmt.Sprintf("%q is not %q: nothing was %s", m.mistyped, word, done))
	}
	p.Prompt("Type "+word+" and Enter to "+to+":", &m.typed)
}

// Footer renders the key hints.
func (m *DialogMode) Footer(s *console.Console, l *draw.Line) {
	ready, refused, esc := m.pending == "", m.refusal() != "", "back"
	asks := ready && !refused
	if asks {
		esc = "cancel"
	}
	folded := len(m.Plan.Steps) > m.stepLimit(s.Height >= console.RoomyHeight)+1 || len(m.Plan.Excluded) > maxExcluded+1
	_, passed := checklist.Split(m.Plan.Checks)
	tab := "show all"
	if m.listAll {
		tab = "show less"
	}
	s.KeyHelp(l, console.KeyIf(ready && refused && m.waiver() != nil, "Enter", "declare it"),
		console.KeyIf(asks && m.level <= actions.LevelYes, "y", "run"), console.KeyIf(asks && m.level > actions.LevelYes, "Enter", "run"),
		console.Key("Esc", esc), console.KeyIf(folded || len(passed) > 0 || m.kills(), "Tab", tab), m.ScrollKey())
}
