package dialogs

import (
	"cmp"
	"context"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/kill"
	"github.com/galeratop/galeratop/collector/db/pool"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
)

// looker is what the dialogs of a statement and of its account's limit share. Both stand still while they are read: the
// servers are asked again only while the plan is refused.
type looker struct {
	hint    kill.Selector
	session actions.Session
	choice  int
	looking bool
	looked  time.Time
	refused bool
	byHand  []string
}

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

// Demand has the locks of idle connections read.
func (p *looker) Demand() model.Subject { return model.SubjectLocks }

func (p *looker) printed() []string { return p.byHand }

const readingThreads = "Reading the threads; this changes nothing"

// next reads the servers with look if that is due, and else measures the service. known is nil before the first look.
func (p *looker) next(s *console.Console, known *kill.Survey, look func(context.Context) tea.Msg) tea.Cmd {
	const again = 5 * time.Second
	due := known == nil || (p.refused && s.Now().Sub(p.looked) >= again)
	ctx, runner := s.Ctx, s.Opt.Runner
	switch {
	case !p.refused && !due && known.KeepObserving():
		return func() tea.Msg {
			known.Observe(ctx, runner)
			return nil
		}
	case p.looking || !due:
		return nil
	}
	p.looking = true
	// While it is refused, an administrator needs the reserved connection more than we do.
	return func() tea.Msg { return look(pool.Urgent(ctx, known == nil)) }
}

// surveyReply is the result of a look. take puts it into its proposal.
type surveyReply struct {
	of     proposal
	looker *looker
	first  bool
	survey *kill.Survey
	take   func(*console.Console)
}

func (r surveyReply) Apply(s *console.Console) bool {
	r.looker.looking, r.looker.looked = false, s.Now()
	m, open := s.Mode.(*DialogMode)
	// The statements stay on screen, although the administrator keeps us out.
	keepsOld := !r.first && (!r.looker.refused || len(r.survey.Nodes) == 0)
	if !open || m.Proposal != r.of || keepsOld {
		return false
	}
	r.take(s)
	m.OnSnapshot(s)
	return true
}

func (p *looker) byHandLines(e *console.Env) (lines []string) {
	if len(p.byHand) > 0 && !e.Privacy {
		lines = []string{"-- y copies all " + humanize.Count(len(p.byHand), "line") + ", also those that do not fit here"}
	}
	for _, sql := range p.byHand {
		if e.Privacy {
			sql = e.Query(strings.TrimPrefix(sql, "-- "))
		}
		lines = append(lines, sql)
	}
	return lines
}

// startSweep starts a plan in place of the screen of an earlier run.
func startSweep(s *console.Console, plan *actions.Plan) tea.Cmd {
	if m, fromRun := s.Mode.(*RunMode); fromRun {
		m.Run.Seen, s.Mode = true, m.Under
	}
	return Start(s, plan)
}
