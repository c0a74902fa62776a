package dialogs

import (
	"fmt"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/form"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

// maxChanges is how many of the changes since the dialog opened are listed.
const maxChanges = 3

// ProductionNote returns the note for the heading of a screen that changes a production cluster, or "".
func ProductionNote(s *console.Console) string {
	if s.Opt.Production {
		return "PRODUCTION: one level stricter"
	}
	return ""
}

// Body draws the form in a box: over the pane, or within the screen of its procedure.
func (m *DialogMode) Body(s *console.Console, width, height int) []string {
	step, isStep := m.Proposal.(procedureStep)
	if !isStep {
		b := draw.BoxIn(width, height)
		b.Note = ProductionNote(s)
		return b.Over(s.Kit, s.ViewPane(width, height), m.fill(s, &b), width, height)
	}
	b := draw.BoxIn(width, height-1) // the procedure has a heading
	return step.Around(s, b.Draw(s.Kit, m.fill(s, &b)), width, height)
}

// fill labels the box and returns its content. Only what follows the risks scrolls, if there is room for that.
func (m *DialogMode) fill(s *console.Console, b *draw.Box) []string {
	const leastToScroll = 3
	e := &s.Env
	m.staleFor, m.cramped = s.StaleFor(), false
	head, question := m.head(e, b.Width), m.question(s, b.Width)
	if m.refusal() == "" && len(head)+len(question) >= b.Height {
		m.cramped = true
		question = m.question(s, b.Width)
	}
	head = head[:min(len(head), max(1, b.Height-len(question)))]
	risks, text := m.risks(e, b.Width), m.Text(e, b.Width, false)
	room := max(0, b.Height-len(head)-len(question))
	if len(risks)+min(len(text), leastToScroll) > room {
		risks, text = nil, append(risks, text...) // they fill the box, so they must scroll too
	}
	m.label(e, b)
	text = m.WindowWithMore(e, text, b.Width, room-len(risks))
	if len(risks)+len(text) < room {
		text = append(slices.Clip(text), e.Line(b.Width).String())
	}
	return slices.Concat(head, risks, text, question)
}

func (m *DialogMode) label(e *console.Env, b *draw.Box) {
	b.Word, b.Style, b.Detail, b.NoteStyle = "Confirm", e.St.Title, placeOf(m.under), e.St.Crit
	switch {
	case m.pending != "":
		b.Word, b.Style = "Reading", e.St.Notice
		return
	case m.refusal() != "":
		b.Word, b.Style = "Refused", e.St.Crit
	}
	noun := "statement"
	if m.Plan.OnHost() || len(m.Plan.Places) > 0 {
		noun = "command"
	}
	b.Hint = humanize.Count(len(m.Plan.Steps), noun)
	if len(m.Plan.Steps) != m.InitialSteps {
		b.Hint += fmt.Sprintf(" (%d when this opened)", m.InitialSteps)
	}
	if len(m.Plan.Checks) > 0 {
		b.Hint += " and " + humanize.Count(len(m.Plan.Checks), "check")
	}
	if !m.listAll {
		b.Hint = "Tab shows " + b.Hint
	}
}

// head renders the title and what the plan is about.
func (m *DialogMode) head(e *console.Env, width int) []string {
	p := e.PlanPage(width, false).Words(e.St.Title, m.Title(e))
	a, annotates := m.Proposal.(Annotator)
	if !annotates {
		return p.Lines()
	}
	for _, text := range a.About(e) {
		switch _, statements := a.(*killProposal); {
		case statements:
			p.Note(e.St.Accent, text)
		case strings.HasPrefix(text, " "): // YAML means something else without its indentation.
			p.Verbatim(e.Line(1).To(1), e.St.Accent, text)
		default:
			p.Words(e.St.Accent, text)
		}
	}
	return p.Lines()
}

// Title returns the title of the plan, redacted in privacy mode.
func (m *DialogMode) Title(e *console.Env) string {
	if a, ok := m.Proposal.(titler); ok {
		return a.Title(e)
	}
	return e.RedactPlan(m.Plan.Title)
}

func (m *DialogMode) form() form.Form {
	if m.pending != "" {
		return form.Form{}
	}
	if step, ok := m.Proposal.(procedureStep); ok {
		return form.OfStep(m.Plan, step.Move())
	}
	return form.Of(m.Plan)
}

func (m *DialogMode) risks(e *console.Env, width int) []string {
	p := e.PlanPage(width, false)
	for _, line := range m.form().Risks {
		if line.Kind == form.NoLoss {
			p.Item(e.Mark(e.St.Ok, e.G.Level[0]), e.St.Text, line.Text)
		} else {
			p.Item(e.Mark(e.St.Warn, e.G.Level[2]), e.St.Warn, line.Text)
		}
	}
	return p.Lines()
}

// Text renders the part of the form that scrolls: what the plan does and, after Tab, its commands and checks.
func (m *DialogMode) Text(e *console.Env, width int, spaced bool) []string {
	f, p := m.form(), e.PlanPage(width, spaced)
	for _, line := range f.Summary {
		if line.Kind != form.LeftOut || (!m.listAll && !slices.Contains(m.changes, line.Text)) {
			addLine(e, p, &line)
		}
	}
	if !m.listAll {
		return p.Lines()
	}
	if m.justOpened {
		m.Top, m.justOpened = p.Height(), false
	}
	for _, line := range slices.Concat(f.Commands, f.Details) {
		addLine(e, p, &line)
	}
	return p.Lines()
}

func addLine(e *console.Env, p *console.Page, line *form.Line) {
	const labelWidth = 10
	label := func(st draw.Style) *draw.Line {
		return e.Line(max(labelWidth, min(draw.Cells(line.Label())+2, p.Width/4))).To(1).Put(st, line.Label())
	}
	switch line.Kind {
	case form.Effect:
		p.Bullets(e.St.Text, line.Text)
	case form.Command:
		p.Command(label(e.St.Accent), e.St.Text, stepText(e, line.Step))
		if line.Step.About != "" { // one line is enough to recognise a statement
			p.Add(e.Line(p.Width).To(labelWidth+2).Put(e.St.Dim, e.RedactPlan(line.Step.About)).String())
		}
	case form.Failed:
		p.Item(label(e.St.Crit), e.St.Text, line.Text)
	case form.Unproven, form.Declared, form.LeftOut:
		p.Item(label(e.St.Warn), e.St.Text, line.Text)
	case form.Passed:
		p.Item(label(e.St.Ok), e.St.Text, line.Text)
	default:
		p.Item(label(e.St.Dim), e.St.Text, line.Text)
	}
}

// stepText returns a statement of our own, which privacy mode shows verbatim unless it names an account.
func stepText(e *console.Env, step *actions.Step) string {
	if strings.HasPrefix(step.Text, "ALTER USER ") {
		return e.Query(step.Text)
	}
	return step.Text
}

// question renders what has changed since the dialog opened, the choices, and the prompt or the refusal.
func (m *DialogMode) question(s *console.Console, width int) []string {
	p := s.PlanPage(width, false)
	if m.pending != "" {
		return p.Words(s.St.Notice, m.pending).Lines()
	}
	if m.Early {
		p.Note(s.St.Notice, draw.TooEarly)
	}
	for i, change := range m.changes[:min(len(m.changes), maxChanges)] {
		if rest := len(m.changes) - i; i == maxChanges-1 && rest > 1 {
			change = fmt.Sprintf("There are %d more changes like this.", rest)
		}
		p.Note(s.St.Warn, s.G.Level[2]+" "+s.RedactPlan(change))
	}
	m.addChoices(&s.Env, p)
	if s.Paused {
		p.Note(s.St.Notice, "The display is paused, but this plan uses the newest snapshot.")
	}
	switch why := m.refusal(); {
	case why != "":
		m.askWaiver(&s.Env, p.Banner(s.St.Alarm, "REFUSED: "+s.RedactPlan(why)))
	case m.level <= actions.LevelYes:
		p.Banner(s.St.Alert, draw.YesOrNo("Run this?", "runs it"))
	default:
		m.askWord(&s.Env, p, m.word, "run this", "run")
	}
	return p.Lines()
}

func (m *DialogMode) addChoices(e *console.Env, p *console.Page) {
	if step, ok := m.Proposal.(procedureStep); ok && step.Alternative() != "" {
		p.Item(e.Mark(e.St.Key, m.alternativeKey()), e.St.Text, "Instead: "+step.Alternative())
	}
	c, offers := m.Proposal.(chooser)
	_, ofSetting := m.Proposal.(*settingProposal) // if one way is refused, the other may be open
	if !offers || (len(m.Plan.Steps) == 0 && !ofSetting) {
		return
	}
	labels, chosen := c.choices()
	if len(labels) == 0 {
		return
	}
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
		p.Note(e.St.Crit, fmt.Sprintf("%q is not %q, so nothing was %s.", m.mistyped, word, done))
	}
	p.Prompt("Type "+word+" and Enter to "+to+":", &m.typed)
}

// Footer renders the key hints.
func (m *DialogMode) Footer(s *console.Console, l *draw.Line) {
	ready, refused := m.pending == "", m.refusal() != ""
	asks, tab, scroll := ready && !refused, "details", m.ScrollKey()
	if m.listAll {
		tab = "hide the details"
	}
	if step, ok := m.Proposal.(procedureStep); ok && step.Scroller().ScrollKey().Enabled() {
		scroll = step.Scroller().ScrollKey()
	}
	s.KeyHelp(l, console.KeyIf(ready && refused && m.waiver() != nil, "Enter", "declare it"),
		console.KeyIf(asks && m.level <= actions.LevelYes, "y", "run"),
		console.KeyIf(asks && m.level > actions.LevelYes, "Enter", "run"),
		console.Key("Esc", "back"), console.KeyIf(ready, "Tab", tab), scroll)
}
