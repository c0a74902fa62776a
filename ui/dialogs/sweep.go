package dialogs

import (
	"cmp"
	"slices"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"
	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/diagnosis/rule"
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

// sweepTimes are the choices of how long to kill.
var sweepTimes = []time.Duration{0, 5 * time.Minute, 30 * time.Minute}

// keepKilling is the choice that follows a kill that has not helped.
const keepKilling = 1

// sweepProposal is a selector awaiting confirmation, or the limit of its account. It stands still while it is read:
// the servers are asked again only while it is refused.
type sweepProposal struct {
	hint   sweep.Selector
	limits bool
	choice int

	session actions.Session
	survey  *sweep.Survey
	looking bool
	looked  time.Time
	refused bool
	byHand  []string
}

var (
	_ hostReader = (*sweepProposal)(nil)
	_ chooser    = (*sweepProposal)(nil)
)

func proposeSweep(s *console.Console, p *sweepProposal) {
	if why := s.WhyReadOnly(); why != "" || s.Opt.Runner == nil {
		s.Notify(cmp.Or(why, "not connected to a live cluster"))
		return
	}
	p.session = s.Session()
	Propose(s, p)
}

// Demand has the locks of idle connections read.
func (p *sweepProposal) Demand() model.Subject { return model.SubjectLocks }

func (p *sweepProposal) Pending() string {
	if p.survey == nil {
		return "Reading the threads; this changes nothing"
	}
	return ""
}

func (p *sweepProposal) Next(s *console.Console) tea.Cmd {
	const again = 5 * time.Second
	due := p.survey == nil || (p.refused && s.Now().Sub(p.looked) >= again)
	if p.looking || !due {
		return nil
	}
	p.looking = true
	// While it is refused, an administrator needs the reserved connection more than we do.
	ctx, runner, hint := pool.Urgent(s.Ctx, p.survey == nil), s.Opt.Runner, p.hint
	return func() tea.Msg { return surveyReply{p, sweep.Look(ctx, runner, hint)} }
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
	p.survey = r.survey
	if p.limits {
		addEarlierStatements(s, p.survey)
	}
	m.OnSnapshot(s)
	return true
}

// addEarlierStatements adds what the account's connections were last seen to run, on all nodes: a limit holds on all.
func addEarlierStatements(s *console.Console, v *sweep.Survey) {
	for _, t := range threads.Threads(s.Present()) {
		query, _ := s.Top.LastRun(t.Node, t.ID)
		if t.User != v.User || query == "" {
			continue
		}
		form := sqltext.Normalise(query)
		same := func(known string) bool { return rule.SameForm(known, form) }
		if !same(v.Form) && !slices.ContainsFunc(v.Others, same) {
			v.Others = append(v.Others, form)
		}
	}
}

func (p *sweepProposal) Plan(now *model.Snapshot) (*actions.Plan, []string) {
	var plan *actions.Plan
	switch {
	case p.survey == nil:
		return &actions.Plan{}, nil
	case p.limits:
		plan = p.survey.PlanLimit(now, p.session, p.survey.Limits()[p.choice])
	default:
		plan = p.survey.Plan(now, p.session, sweepTimes[p.choice])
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
		labels = append(labels, "once")
		for _, d := range sweepTimes[1:] {
			labels = append(labels, "for "+phrase.Count(int(d.Minutes()), "minute"))
		}
	}
	return labels, &p.choice
}

// About has the statements, which a plan must not have: it goes to the audit log.
func (p *sweepProposal) About(e *console.Env) (lines []string) {
	const othersShown, oneLine = 2, 60
	switch {
	case p.survey == nil:
		return nil
	case !p.limits:
		return statementLines(e, p.survey.Form)
	}
	others := p.survey.Others
	for _, form := range others[:min(len(others), othersShown)] {
		lines = append(lines, "It also runs: "+formText(e, form, oneLine))
	}
	switch {
	case len(others) == 0:
		lines = append(lines, "No other statement of it was seen, but short ones are easily missed.")
	case len(others) > othersShown:
		lines = append(lines, "and "+phrase.Count(len(others)-othersShown, "more statement"))
	}
	if len(p.byHand) > 0 {
		lines = append(lines, "An administrator can set the limit, on any node:")
	}
	for _, sql := range p.byHand {
		if e.Privacy {
			sql = e.Query(strings.TrimPrefix(sql, "-- "))
		}
		lines = append(lines, sql)
	}
	return lines
}

func statementLines(e *console.Env, form string) []string {
	const threeLines = 220
	if form == "" {
		return nil
	}
	return []string{formText(e, form, threeLines)}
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

// Run replaces an earlier run for the same threads, unless it kills only once.
func (p *sweepProposal) Run(s *console.Console, plan *actions.Plan) tea.Cmd {
	for _, r := range sweeps(s) {
		old, _ := sweep.StatusOf(r.Plan)
		same := old.User == p.survey.User && old.Form == p.survey.Form
		if same && (p.limits || sweepTimes[p.choice] > 0) {
			r.Job.Cancel()
			r.Seen = true
		}
	}
	if m, fromRun := s.Mode.(*RunMode); fromRun {
		m.Run.Seen, s.Mode = true, m.Under
	}
	return Start(s, plan)
}
