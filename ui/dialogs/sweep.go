package dialogs

import (
	"cmp"
	"slices"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"
	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/diagnosis/rule"
	"github.com/galeratop/galeratop/internal/clue/culprit"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/internal/server/pool"
	"github.com/galeratop/galeratop/internal/sweep"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/phrase"
	"github.com/galeratop/galeratop/privacy"
	"github.com/galeratop/galeratop/sqltext"
	"github.com/galeratop/galeratop/threads"
	"github.com/galeratop/galeratop/ui/console"
)

// statementSelector is a pane or a mode whose selection may be a statement, with all its copies.
type statementSelector interface {
	SelectedStatement() (hint sweep.Selector, ok bool)
}

func selectedStatement(s *console.Console) (sweep.Selector, bool) {
	if from, can := activeSelector(s).(statementSelector); can && s.Opt.Runner != nil {
		return from.SelectedStatement()
	}
	return sweep.Selector{}, false
}

// sweepChoice is one way to deal with what a survey covers.
type sweepChoice struct {
	label string
	order sweep.Order
}

// The orders that are preset or that a key asks for.
var (
	keepKilling = sweep.Order{Lasts: 5 * time.Minute}
	throttle    = sweep.Order{Lasts: 5 * time.Minute, Throttles: true}
	refuse      = sweep.Order{Lasts: 30 * time.Minute, Rule: sweep.Refuse}
)

func (p *sweepProposal) orders() []sweepChoice {
	once, short := sweepChoice{"once", sweep.Order{}}, sweepChoice{"for 5 minutes", keepKilling}
	long := sweepChoice{"for 30 minutes", sweep.Order{Lasts: 30 * time.Minute}}
	switch {
	case p.hint.Idle:
		return []sweepChoice{once, short, long}
	case p.survey != nil && p.survey.MayUseRule():
		delay := sweep.Order{Lasts: refuse.Lasts, Rule: sweep.Delay}
		return []sweepChoice{
			{"refuse", refuse}, {"delay", delay}, {"kill once", sweep.Order{}}, {"keep killing", keepKilling},
		}
	}
	return []sweepChoice{once, short, long, {"all but one", throttle}}
}

// order returns the one that is chosen.
func (p *sweepProposal) order() sweep.Order { return p.orders()[p.choice].order }

// preset chooses an order for a new survey, as near as it offers one.
func (p *sweepProposal) preset(s *console.Console) {
	switch v := p.survey; {
	case p.repeats && RefusesStatement(s): // these copies were in ProxySQL's queue before the rule
		p.wanted = sweep.Order{}
	case (p.cures || p.repeats) && v.PrefersRule():
		p.wanted, p.explains = refuse, false
	case p.cures && (v.Call != culprit.NoSign || v.OnlyIndexHelps()):
		p.explains = true
	case p.cures && v.AwaitsDigest:
		p.wanted = sweep.Order{}
	case p.cures && v.Recurs && v.MayRepeat(s.Present()):
		p.wanted = keepKilling
	}
	place := func(order sweep.Order) int {
		return slices.IndexFunc(p.orders(), func(c sweepChoice) bool { return c.order == order })
	}
	p.cures, p.repeats = false, false
	if p.choice = place(p.wanted); p.choice < 0 {
		p.choice = place(sweep.Order{})
	}
}

// sweepProposal is a selector awaiting confirmation, or the limit of its account. It stands still while it is read:
// the servers are asked again only while it is refused.
type sweepProposal struct {
	hint   sweep.Selector
	limits bool
	wanted sweep.Order // until there is a survey, which says what can be chosen
	choice int
	// cures is true for the step of a verdict, which presets repeated kills if the statement recurs.
	cures   bool
	repeats bool // the statement has come back after a single kill
	// explains is true if the step is the statement's index: kills would do harm, or it is held back already.
	explains bool
	keptPlan bool

	session actions.Session
	survey  *sweep.Survey
	looking bool
	looked  time.Time
	refused bool
	byHand  []string
	earlier []string // the account's other statements, as far as they were seen before this dialog
}

var (
	_ hostReader = (*sweepProposal)(nil)
	_ chooser    = (*sweepProposal)(nil)
)

// whyNoSurvey lets a read-only console open the step of a verdict: the refused plan has the statements for a person.
func whyNoSurvey(s *console.Console, cures bool) string {
	switch {
	case s.Opt.Runner == nil:
		return cmp.Or(s.WhyReadOnly(), "not connected to a live cluster")
	case cures && !s.Rewound:
		return ""
	}
	return s.WhyReadOnly()
}

func proposeSweep(s *console.Console, p *sweepProposal) {
	if why := whyNoSurvey(s, p.cures); why != "" {
		s.Notify(why)
		return
	}
	p.session = s.Session()
	Propose(s, p)
}

// Demand has the locks of idle connections read.
func (p *sweepProposal) Demand() model.Subject { return model.SubjectLocks }

func (p *sweepProposal) Pending() string {
	if p.survey == nil || p.explains {
		return "Reading the threads; this changes nothing"
	}
	return ""
}

func (p *sweepProposal) Next(s *console.Console) tea.Cmd {
	const again = 5 * time.Second
	// The statements of a rule must hold still: their undoing has to fit what a person has pasted.
	printsRule := len(p.byHand) > 0 && !p.limits && p.order().Rule != sweep.NoRule
	mayChange := p.refused && !printsRule
	due := p.survey == nil || (mayChange && s.Now().Sub(p.looked) >= again)
	if p.explains && p.survey != nil {
		return p.explain(s)
	}
	if !due && !p.keptPlan && p.survey.MayUseRule() {
		p.keptPlan = true
		return keepPlan(s, &p.survey.Example)
	}
	if survey := p.survey; !due && !p.refused && survey.KeepObserving() {
		ctx, runner := s.Ctx, s.Opt.Runner
		return func() tea.Msg {
			survey.Observe(ctx, runner)
			return nil
		}
	}
	if p.looking || !due {
		return nil
	}
	p.looking = true
	// While it is refused, an administrator needs the reserved connection more than we do.
	ctx, runner, hint := pool.Urgent(s.Ctx, p.survey == nil), s.Opt.Runner, p.hint
	return func() tea.Msg { return surveyReply{p, sweep.Look(ctx, runner, hint)} }
}

// explain leaves the dialog for the plan of the statement.
func (p *sweepProposal) explain(s *console.Console) tea.Cmd {
	m := s.Mode.(*DialogMode)
	if p.survey.Example.Process == nil {
		m.Leave(s, "no thread runs the statement now")
		return nil
	}
	s.Mode = m.under
	switch {
	case p.survey.Call != culprit.NoSign:
		s.Notify("No kill is proposed: the statement may run inside a stored procedure.")
	case p.survey.OnlyIndexHelps():
		s.Notify("Only an index helps: kills fill the pool, and a rule splits transactions.")
	}
	return explainExample(s, &p.survey.Example)
}

type surveyReply struct {
	of     *sweepProposal
	survey *sweep.Survey
}

func (r surveyReply) Apply(s *console.Console) bool {
	p := r.of
	p.looking, p.looked = false, s.Now()
	m, open := s.Mode.(*DialogMode)
	if !open || m.Proposal != proposal(p) || (p.survey != nil && !p.refused) {
		return false
	}
	if p.survey != nil && len(r.survey.Nodes) == 0 { // the statements stay, although the administrator keeps us out
		return false
	}
	if p.survey != nil && !p.limits {
		p.wanted = p.order()
	}
	p.survey = r.survey
	if p.limits {
		p.addEarlierStatements(s)
	} else {
		p.preset(s)
	}
	m.OnSnapshot(s)
	return true
}

// addEarlierStatements adds what the account's connections were last seen to run, on all nodes: a limit holds on all.
func (p *sweepProposal) addEarlierStatements(s *console.Console) {
	v := p.survey
	for _, t := range threads.Threads(s.Present()) {
		query, _ := s.Top.LastRun(t.Node, t.ID)
		if t.User != v.User || query == "" {
			continue
		}
		form := sqltext.Normalise(query)
		same := func(known string) bool { return rule.SameForm(known, form) }
		if !same(v.Form) && !slices.ContainsFunc(p.earlier, same) {
			p.earlier = append(p.earlier, form)
		}
	}
}

func (p *sweepProposal) Plan(now *model.Snapshot) (*actions.Plan, []string) {
	var plan *actions.Plan
	switch {
	case p.survey == nil, p.explains:
		return &actions.Plan{}, nil
	case p.limits:
		plan = p.survey.PlanLimit(now, p.session, p.survey.Limits()[p.choice])
	default:
		plan = p.survey.Plan(now, p.session, p.order())
	}
	p.refused, p.byHand = plan.Refusal() != "", sweep.ByHand(now, plan)
	return plan, nil
}

func (p *sweepProposal) choices() (labels []string, chosen *int) {
	switch {
	case p.limits && p.survey == nil:
	case p.limits:
		for _, limit := range p.survey.Limits() {
			labels = append(labels, phrase.Count(int(limit), "connection"))
		}
	default:
		for _, c := range p.orders() {
			labels = append(labels, c.label)
		}
	}
	return labels, &p.choice
}

// About has the statements, which a plan must not have: it goes to the audit log.
func (p *sweepProposal) About(e *console.Env) (lines []string) {
	const othersShown, oneLine = 2, 44
	switch {
	case p.survey == nil:
		return nil
	case !p.limits && p.order().Rule != sweep.NoRule:
		return append(digestLines(e, p.survey), p.byHandLines(e)...)
	case !p.limits:
		return append(p.aboutKills(e), p.byHandLines(e)...)
	}
	others := p.survey.Others()
	for _, form := range p.earlier {
		others = lists.AppendNew(others, form)
	}
	for _, form := range others[:min(len(others), othersShown)] {
		lines = append(lines, "This would ALSO be shut out: "+formText(e, form, oneLine))
	}
	switch {
	case len(others) == 0:
		lines = append(lines, "No other statement of it was seen, but short ones are easily missed. "+
			"If the whole application uses this account, the limit shuts it out.")
	case len(others) > othersShown:
		lines = append(lines, "and "+phrase.Count(len(others)-othersShown, "more statement"))
	}
	if len(p.byHand) > 0 {
		lines = append(lines, "An administrator can set the limit, on any node:")
	}
	return append(lines, p.byHandLines(e)...)
}

func (p *sweepProposal) byHandLines(e *console.Env) (lines []string) {
	if len(p.byHand) > 0 && !e.Privacy {
		lines = []string{"-- y copies these statements"}
	}
	for _, sql := range p.byHand {
		if e.Privacy {
			sql = e.Query(strings.TrimPrefix(sql, "-- "))
		}
		lines = append(lines, sql)
	}
	return lines
}

func (p *sweepProposal) aboutKills(e *console.Env) []string {
	lines := selectorLines(e, p.survey)
	switch {
	case p.survey.Table != "":
		return append(lines, "Press * to kill only the commonest.")
	case p.survey.Related != "":
		return append(lines, "Most slow SELECTs on its table have other shapes: * takes them all.")
	}
	return lines
}

// toggle goes from one statement to all on its table for *, and from the narrow kill to the broad one for +, or back.
// It reports whether there is such a choice.
func (p *sweepProposal) toggle(key string) bool {
	if p.limits || p.looking || p.survey == nil {
		return false
	}
	hint := p.survey.Selector
	switch {
	case key == "+" && p.survey.MayBroaden():
		hint.Broad = !hint.Broad
	case key == "*" && hint.Table != "":
		hint.Table = ""
	case key == "*" && p.survey.Related != "":
		hint.Table = p.survey.Related
	default:
		return false
	}
	p.wanted = p.order()
	p.hint, p.survey, p.choice = hint, nil, 0
	return true
}

// digestLines says what a query rule matches.
func digestLines(e *console.Env, v *sweep.Survey) (lines []string) {
	const shown, twoLines = 2, 130
	all := v.Digests
	for _, d := range all[:min(len(all), shown)] {
		lines = append(lines, formText(e, d.Text, twoLines)+"  (digest "+d.ID+")")
	}
	if rest := len(all) - shown; rest > 0 {
		lines = append(lines, "and "+phrase.Count(rest, "other digest"))
	}
	return lines
}

// selectorLines says what a survey covers.
func selectorLines(e *console.Env, v *sweep.Survey) (lines []string) {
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
		lines = append(lines, "and "+phrase.Count(rest, "other statement"))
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

// Run replaces an earlier run for the same threads, unless it kills only once. Kills go on beside a limit, so that
// lifting it brings back the service of now.
func (p *sweepProposal) Run(s *console.Console, plan *actions.Plan) tea.Cmd {
	for _, r := range sweeps(s) {
		old, _ := sweep.StatusOf(r.Plan)
		if !old.Same(&p.survey.Selector) {
			continue
		}
		before, ends := old.Now, false
		if !p.limits {
			before, ends = old.Before, p.order().Lasts > 0
		}
		p.survey.CompareWith(before)
		if ends {
			r.Job.Cancel()
			r.Seen = true
		}
	}
	if m, fromRun := s.Mode.(*RunMode); fromRun {
		m.Run.Seen, s.Mode = true, m.Under
	}
	return Start(s, plan)
}
