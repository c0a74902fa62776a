package dialogs

import (
	"context"
	"slices"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/accountlimit"
	"github.com/galeratop/galeratop/actions/kill"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/sqltext"
	"github.com/galeratop/galeratop/model/threads"
	"github.com/galeratop/galeratop/ui/console"
)

// limitProposal is the limit of an account, awaiting confirmation.
type limitProposal struct {
	looker
	survey  *accountlimit.Survey
	earlier []string // the account's other statements, as far as they were seen before this dialog
}

var (
	_ hostReader = (*limitProposal)(nil)
	_ chooser    = (*limitProposal)(nil)
)

func proposeLimit(s *console.Console, status *kill.Status) {
	if why := whyNoSurvey(s, false); why != "" {
		s.Notify(why)
		return
	}
	Propose(s, &limitProposal{looker: looker{hint: status.Selector, session: s.Session()}, earlier: status.Others()})
}

func (p *limitProposal) Pending() string {
	if p.survey == nil {
		return readingThreads
	}
	return ""
}

func (p *limitProposal) Next(s *console.Console) tea.Cmd {
	var known *kill.Survey
	if p.survey != nil {
		known = p.survey.Survey
	}
	runner, hint := s.Opt.Runner, p.hint
	return p.next(s, known, func(ctx context.Context) tea.Msg {
		found := accountlimit.Look(ctx, runner, hint)
		return surveyReply{p, &p.looker, known == nil, found.Survey, func(s *console.Console) {
			p.survey = found
			p.addEarlierStatements(s)
		}}
	})
}

// addEarlierStatements adds what the account's connections were last seen to run, on all nodes: a limit holds on all.
func (p *limitProposal) addEarlierStatements(s *console.Console) {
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

func (p *limitProposal) Plan(now *model.Snapshot) (*actions.Plan, []string) {
	if p.survey == nil {
		return &actions.Plan{}, nil
	}
	plan := p.survey.Plan(now, p.session, p.survey.Limits()[p.choice])
	p.refused, p.byHand = plan.Refusal() != "", accountlimit.ByHand(now, plan)
	return plan, nil
}

func (p *limitProposal) choices() (labels []string, chosen *int) {
	if p.survey == nil {
		return nil, &p.choice
	}
	for _, limit := range p.survey.Limits() {
		labels = append(labels, humanize.Count(int(limit), "connection"))
	}
	return labels, &p.choice
}

// About has the statements, which a plan must not have: it goes to the audit log.
func (p *limitProposal) About(e *console.Env) (lines []string) {
	const othersShown, oneLine = 2, 44
	if p.survey == nil {
		return nil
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
		lines = append(lines, "and "+humanize.Count(len(others)-othersShown, "more statement"))
	}
	if len(p.byHand) > 0 {
		lines = append(lines, "An administrator can set the limit, on any node:")
	}
	return append(lines, p.byHandLines(e)...)
}

// Run lets kills go on beside the limit, so that lifting it brings back the service of now.
func (p *limitProposal) Run(s *console.Console, plan *actions.Plan) tea.Cmd {
	for _, r := range sweeps(s) {
		if old, _ := kill.StatusOf(r.Plan); old.Same(&p.survey.Selector) {
			p.survey.CompareWith(old.Now)
		}
	}
	return startSweep(s, plan)
}
