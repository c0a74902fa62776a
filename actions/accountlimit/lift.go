package accountlimit

import (
	"context"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/kill"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/mark"
)

// lift is the subject of a plan that gives accounts their earlier limits.
type lift struct {
	node   string
	limits []model.AccountLimit
}

// PlanLift returns the plan to undo the limits of one user, which a node has.
func PlanLift(s *model.Snapshot, session actions.Session, node string, limits []model.AccountLimit) *actions.Plan {
	return (&lift{node, limits}).plan(s, session, nil)
}

func (l *lift) plan(s *model.Snapshot, session actions.Session, declared []string) *actions.Plan {
	p := kill.BlankPlan(s, session, l.node)
	p.Action, p.Subject, p.Declared = model.LiftLimit, l, declared
	p.Title = "Lift the connection limit of " + mark.User(l.limits[0].User)
	own := checkOwnHistory(s).RefusedAs(codeReplicates)
	own.Waivers = []actions.Waiver{{
		Words: "replication may stop", Deliberate: true,
		Risk: "With gtid_strict_mode, replication stops with error 1950. " +
			"It is safer to run this ALTER USER on the source.",
	}}
	p.Add(own)
	addAlters(p, s, []string{l.node}, l.limits, func(l model.AccountLimit) int64 { return l.Before })
	p.CheckPrivileges(s, p.Steps)
	p.AddEffect("The account's clients can log in again.")
	p.AddRisk("Unless the application is fixed, the overload comes back.")
	addReach(p, s)
	p.Verify, p.Undo = "mysql.user is read again.", "Limit the account again."
	p.Split()
	return p
}

func replanLift(s *model.Snapshot, session actions.Session, p *actions.Plan, _ int) *actions.Plan {
	return p.Subject.(*lift).plan(s, session, p.Declared)
}

func executeLift(ctx context.Context, r *actions.Run, step int) actions.Outcome {
	l := r.Plan.Subject.(*lift).limits[step]
	out := change(ctx, r, step, l, l.Limit, l.Before)
	if out.Stage != actions.Done {
		return out
	}
	if err := forget(r, l); err != nil {
		r.Note = humanize.Sentence("The record of the limit could not be removed: " + model.Printable(err.Error(), 200))
	}
	return out
}
