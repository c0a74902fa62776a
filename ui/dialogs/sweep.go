package dialogs

import (
	"context"
	"slices"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/alter"
	"github.com/galeratop/galeratop/actions/kill"
	"github.com/galeratop/galeratop/actions/storm"
	"github.com/galeratop/galeratop/collector/balancer"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/mark"
	"github.com/galeratop/galeratop/model/privacy"
	"github.com/galeratop/galeratop/model/sqltext"
	"github.com/galeratop/galeratop/ui/console"
)

// statementSelector is a pane or a mode whose selection may be a statement, with all its copies.
type statementSelector interface {
	SelectedStatement() (hint kill.Selector, ok bool)
}

func selectedStatement(s *console.Console) (kill.Selector, bool) {
	if from, can := activeSelector(s).(statementSelector); can && s.Opt.Runner != nil {
		return from.SelectedStatement()
	}
	return kill.Selector{}, false
}

// sweepProposal is a step against what a selector covers, awaiting confirmation.
type sweepProposal struct {
	looker
	survey *storm.Survey
	// step is the one that is wanted until there is a survey, which says what can be chosen.
	step storm.Step
	// cures is true if the step is to be the recommended one, under the premise.
	cures   bool
	premise storm.Premise
	// unsafe says why neither a kill nor a rule is recommended.
	unsafe   *actions.Refusal
	keptPlan bool
}

var (
	_ hostReader = (*sweepProposal)(nil)
	_ chooser    = (*sweepProposal)(nil)
)

func proposeSweep(s *console.Console, p *sweepProposal) {
	if why := whyNoSurvey(s, p.cures); why != "" {
		s.Notify(why)
		return
	}
	p.session = s.Session()
	Propose(s, p)
}

// chosen returns the step that is on screen.
func (p *sweepProposal) chosen() storm.Step {
	if p.survey == nil || p.step == storm.Index {
		return p.step
	}
	return p.survey.Steps()[p.choice]
}

// take shows a new survey, with the step that is nearest to the wanted one.
func (p *sweepProposal) take(s *console.Console, survey *storm.Survey) {
	p.step, p.survey = p.chosen(), survey
	if p.cures {
		p.step, p.unsafe = survey.Recommended(s.Present(), p.premise)
		p.cures = false
	}
	if p.choice = slices.Index(survey.Steps(), p.step); p.choice < 0 {
		p.choice = slices.Index(survey.Steps(), storm.KillOnce)
	}
}

func (p *sweepProposal) Pending() string {
	if p.survey == nil || p.step == storm.Index {
		return readingThreads
	}
	return ""
}

func (p *sweepProposal) Next(s *console.Console) tea.Cmd {
	var known *kill.Survey
	switch {
	case p.survey == nil:
	case p.step == storm.Index:
		return p.explain(s)
	case p.survey.HasDigests() && !p.keptPlan:
		p.keptPlan = true
		return keepPlan(s, &p.survey.Example)
	case p.survey.HasDigests() && p.refused: // digests are costly to read, and printed statements must hold still
		return nil
	default:
		known = p.survey.Survey
	}
	runner, hint := s.Opt.Runner, p.hint
	adviser, seeksIndex := s.Opt.Inspector.(alter.Adviser)
	// After CameBack, the person has asked for kills. A read-only console cannot add an index, and prints the other steps.
	seeksIndex = seeksIndex && p.cures && p.premise != storm.CameBack && s.WhyReadOnly() == ""
	return p.next(s, known, func(ctx context.Context) tea.Msg {
		found := storm.Look(ctx, runner, hint)
		if seeksIndex {
			found.SeekIndex(ctx, runner.Latest(), adviser)
		}
		return surveyReply{p, &p.looker, known == nil, found.Survey, func(s *console.Console) { p.take(s, found) }}
	})
}

// explain leaves the dialog for the plan of the statement.
func (p *sweepProposal) explain(s *console.Console) tea.Cmd {
	m := s.Mode.(*DialogMode)
	if p.survey.Example.Process == nil {
		m.Leave(s, "no thread runs the statement now")
		return nil
	}
	s.Mode = m.under
	if p.unsafe != nil {
		s.Notify("No kill is safe: " + s.RedactPlan(mark.Plain(p.unsafe.Text)) + ".")
	}
	if p.survey.Cure != nil {
		return explainOn(s, p.survey.CuredOn, &p.survey.Example, p.survey.Cure)
	}
	return explainExample(s, &p.survey.Example)
}

func (p *sweepProposal) Plan(now *model.Snapshot) (*actions.Plan, []string) {
	if p.Pending() != "" {
		return &actions.Plan{}, nil
	}
	plan := p.survey.Plan(now, p.session, p.chosen())
	p.refused, p.byHand = plan.Refusal() != "", storm.ByHand(plan)
	return plan, nil
}

func (p *sweepProposal) choices() (labels []string, chosen *int) {
	if p.survey == nil {
		return nil, &p.choice
	}
	for _, step := range p.survey.Steps() {
		labels = append(labels, step.Label())
	}
	return labels, &p.choice
}

// About has the statements, which a plan must not have: it goes to the audit log.
func (p *sweepProposal) About(e *console.Env) (lines []string) {
	switch {
	case p.survey == nil:
		return nil
	case p.chosen().IsRule():
		lines = digestLines(e, p.survey.Proxy.Digests)
	default:
		lines = p.aboutKills(e)
	}
	if p.survey.IndexUnknown {
		lines = append(lines, "Its plan could not be read, so it is unknown whether an index would cure it.")
	}
	return append(lines, p.byHandLines(e)...)
}

// toggle goes from one statement to all on its table for *, and from the narrow kill to the broad one for +, or back.
// It reports whether there is such a choice.
func (p *sweepProposal) toggle(key string) bool {
	if p.looking || p.survey == nil {
		return false
	}
	hint := p.survey.Selector
	switch {
	case key == "+" && p.survey.MayBroaden() && !p.chosen().IsRule():
		hint.Broad = !hint.Broad
	case key == "*" && hint.Table != "":
		hint.Table = ""
	case key == "*" && p.survey.Related != "":
		hint.Table = p.survey.Related
	default:
		return false
	}
	p.step = p.chosen()
	p.hint, p.survey, p.choice = hint, nil, 0
	return true
}

// Run replaces an earlier run for the same threads, unless it kills only once.
func (p *sweepProposal) Run(s *console.Console, plan *actions.Plan) tea.Cmd {
	for _, r := range sweeps(s) {
		old, _ := kill.StatusOf(r.Plan)
		if !old.Same(&p.survey.Selector) {
			continue
		}
		p.survey.CompareWith(old.Before)
		if p.chosen() != storm.KillOnce {
			r.Job.Cancel()
			r.Seen = true
		}
	}
	return startSweep(s, plan)
}

func (p *sweepProposal) aboutKills(e *console.Env) []string {
	lines := selectorLines(e, p.survey.Survey)
	switch proxy := p.survey.Proxy; {
	case proxy != nil && proxy.Unread != nil:
		return append(lines, "No query rule is offered, since the digests cannot be read.")
	case p.survey.Table != "":
		return append(lines, "Press * to kill only the commonest.")
	case p.survey.Related != "":
		return append(lines, "Most slow SELECTs on its table have other shapes: * takes them all.")
	}
	return lines
}

// digestLines says what a query rule matches.
func digestLines(e *console.Env, all []balancer.Digest) (lines []string) {
	const shown, twoLines = 2, 130
	for _, d := range all[:min(len(all), shown)] {
		lines = append(lines, formText(e, d.Text, twoLines)+"  (digest "+d.ID+")")
	}
	if rest := len(all) - shown; rest > 0 {
		lines = append(lines, "and "+humanize.Count(rest, "other digest"))
	}
	return lines
}

// selectorLines says what a survey covers.
func selectorLines(e *console.Env, v *kill.Survey) (lines []string) {
	const shown, oneLine, threeLines = 2, 72, 220
	switch {
	case v.Idle:
		return nil
	case v.Filter == nil && v.Table == "":
		return []string{formText(e, v.Form, threeLines)}
	case v.Filter != nil && !e.Privacy:
		lines = []string{"Filter: " + v.Filter.String()}
	}
	for _, form := range v.Shapes[:min(len(v.Shapes), shown)] {
		lines = append(lines, formText(e, form, oneLine))
	}
	if rest := len(v.Shapes) - shown; rest > 0 {
		lines = append(lines, "and "+humanize.Count(rest, "other statement"))
	}
	return lines
}

// formText shortens a statement in the middle: those of an ORM begin alike, and differ at the end.
func formText(e *console.Env, form string, length int) string {
	if e.Privacy {
		form = e.Query(privacy.Form(form))
	}
	text := []rune(sqltext.Brief(form))
	if len(text) <= length {
		return string(text)
	}
	return string(text[:length/4]) + " ... " + string(text[len(text)-length*3/4:])
}
