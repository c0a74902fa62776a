package queryrule

import (
	"context"
	"errors"
	"slices"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/kill"
	"github.com/galeratop/galeratop/collector/balancer"
	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/mark"
)

// PlanRemoval returns the plan to remove a query rule from each ProxySQL that has it. For the zero rule, it only
// puts back the edits that an interrupted removal has left aside.
func PlanRemoval(s *model.Snapshot, session actions.Session, rule model.QueryRule) *actions.Plan {
	p := kill.BlankPlan(s, session, "")
	p.Action, p.Subject, p.Level = model.RemoveQueryRule, removal{rule}, session.Raise(actions.LevelYes)
	p.Title = "Remove the query rule of " + mark.User(rule.By)
	text := "DELETE FROM mysql_query_rules for that rule; LOAD MYSQL QUERY RULES TO RUNTIME"
	if rule.Wait > 0 {
		text = "restore mysql-connect_timeout_server_max; LOAD MYSQL VARIABLES TO RUNTIME; " + text
	}
	if rule.By == "" {
		text = "copy the rows of galeratop_pending_* back, and drop those tables"
	}
	for i := range s.Balancers {
		if b := &s.Balancers[i]; b.Found.EditsAside || slices.ContainsFunc(b.Found.Rules, rule.Same) {
			p.Steps = append(p.Steps, actions.Step{Name: b.Name, Text: text, Target: i})
		}
	}
	if len(p.Steps) == 0 {
		p.Reject(actions.NewRefusal(actions.CodeNothingToDo, "the rule has been removed already"))
	}
	p.Verify = "The rules at runtime are read again."
	if rule.By == "" {
		p.Title = "Put back the pending edits that galeratop has set aside"
		p.AddEffect("Nothing is loaded.")
		return p
	}
	p.AddEffect("Digest " + rule.Digest + " of " + mark.User(rule.User) + " reaches the servers again.")
	if rule.Wait > 0 {
		p.AddEffect("Clients wait " + humanize.Span(rule.Wait) + " for a connection again.")
	}
	p.AddEffect("Other people's pending edits stay pending.")
	p.Undo = "Add the rule again."
	p.AddRisk("Unless the statement is fixed, the overload comes back.")
	p.Split()
	return p
}

func replanRemoval(s *model.Snapshot, session actions.Session, p *actions.Plan, _ int) *actions.Plan {
	return PlanRemoval(s, session, p.Subject.(removal).rule)
}

// removal is the subject of a plan that removes the rule of another run.
type removal struct{ rule model.QueryRule }

func executeRemoval(ctx context.Context, r *actions.Run, step int) actions.Outcome {
	rule, name := r.Plan.Subject.(removal).rule, r.Plan.Steps[step].Name
	proxies := balancer.Proxies(r.Runner.Options.Balancers)
	at := slices.IndexFunc(proxies, func(p balancer.Proxy) bool { return p.Settings().Name == name })
	if at < 0 {
		return actions.NotRun(errors.New(name + " is not configured"))
	}
	p := proxies[at]
	if err := remove(ctx, p, rule); err != nil {
		return actions.NotRun(err)
	}
	if rule.By == "" {
		return actions.Outcome{Stage: actions.Done, Text: "The edits are back in " + name + "."}
	}
	ctx, cancel := context.WithTimeout(ctx, proxyTimeout)
	defer cancel()
	out := actions.Outcome{Stage: actions.Done, Text: name + " no longer has the rule.", Ran: balancer.Removal(rule)}
	if hits, err := p.Hits(ctx, rule); err != nil || hits.Known {
		out.Stage = actions.NotYet
		out.Text = "The removal was sent, but " + name + " does not show that the rule is gone."
	}
	return out
}

// remove tries again if the admin connection is lost on the way. Each try goes on from where the last has ended.
func remove(ctx context.Context, p balancer.Proxy, rule model.QueryRule) (err error) {
	const tries = 3
	for range tries {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), proxyTimeout)
		err = p.RemoveRule(ctx, rule)
		cancel()
		if err == nil || db.KindOf(err) != model.FailLost {
			break
		}
	}
	return err
}
