package accountlimit

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/kill"
	"github.com/galeratop/galeratop/actions/nodes"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
	"github.com/galeratop/galeratop/model/judge/effect"
	"github.com/galeratop/galeratop/model/mark"
	"github.com/galeratop/galeratop/model/overload"
)

// Why a limit is refused.
const (
	codeOwnAccount = "own-account"
	codeDefiner    = "only-definer"
	codeNoAccount  = "account-unknown"
	codeReplicates = "cluster-replicates"
)

func init() {
	actions.Register(
		&actions.Action{ID: model.LimitAccount, Replan: replanLimit, Execute: executeLimit, Undo: undoLimit},
		&actions.Action{ID: model.LiftLimit, Replan: replanLift, Execute: executeLift},
	)
}

// job is the subject of a plan that sets a limit.
type job struct {
	*kill.Kills
	survey *Survey
	limit  int64
}

// Limits returns the limits to choose from. The first leaves half of the cores, or most connections, to others.
func (v *Survey) Limits() []int64 {
	if v.Idle {
		each := int64(max(v.Connections/max(len(v.Nodes), 1)/8, 1))
		return []int64{each, 2 * each, 4 * each}
	}
	half := int64(max(v.Cores/2, 1))
	return []int64{half, 4 * half, 16 * half}
}

// changes returns the accounts whose limit is not that low already.
func (v *Survey) changes(limit int64) (all []model.AccountLimit) {
	for _, a := range v.Accounts {
		if now := cmp.Or(a.Limit, v.globalLimit); now == 0 || now > limit { // its own limit replaces the global one
			all = append(all, model.AccountLimit{User: v.User, Host: a.Host, Limit: limit, Before: a.Limit})
		}
	}
	return all
}

// Plan returns the plan to limit the account, and to close its connections above the limit.
func (v *Survey) Plan(s *model.Snapshot, session actions.Session, limit int64) *actions.Plan {
	p := v.NewPlan(s, session)
	p.Action, p.Subject = model.LimitAccount, &job{v.KillsAbove(int(limit)), v, limit}
	p.Word = cmp.Or(p.Cluster, p.Word)
	p.Title = "Limit " + mark.User(v.User) + " to " + humanize.Count(int(limit), "connection") + " on each node"
	if own := checkOwnHistory(s); own.Verdict != actions.Met {
		p.Reject(actions.NewRefusal(codeReplicates, own.Evidence+". Kill the statement instead"))
	}
	p.Reject(v.whyNoLimit(s))
	changes := v.changes(limit)
	if len(changes) == 0 && v.globalLimit != 0 && v.globalLimit <= limit {
		const text = "the global max_user_connections is %d already, and this limit would not lower it"
		p.Reject(actions.NewRefusal(actions.CodeNothingToDo, fmt.Sprintf(text, v.globalLimit)))
	}
	addAlters(p, s, v.Nodes, changes, func(l model.AccountLimit) int64 { return l.Limit })
	v.CheckKills(s, p, p.Steps...)
	closing := v.Step(s, "KILL CONNECTION for those above the limit that are idle without a transaction")
	if !v.Idle {
		closing.Text += ", or run statement " + v.Digest()
	}
	closing.Target = len(p.Steps)
	p.Steps = append(p.Steps, closing)
	const has = "The account has %s on %s now."
	p.AddEffect(fmt.Sprintf(has, humanize.Count(v.Connections, "connection"), v.NodeNames(s)))
	p.AddRisk("Logins above the limit fail with error 1226 on all nodes, whatever they would run.")
	p.AddEffect(kill.SparesChanges)
	addReach(p, s)
	p.AddUnknownRisk(kill.IdleUnknown)
	if len(changes) > 0 {
		p.Undo = "The limit outlives this console and a restart. Until it is lifted, galeratop on this machine shows a " +
			"warning, and the key a lifts it. To lift it by hand, run: " +
			mark.Statement(strings.Join(append(beforeAlters(s), lifts(changes)...), " "))
	}
	p.Split(&p.Refused)
	return p
}

// checkOwnHistory requires that no member replicates from elsewhere. ALTER USER would take a GTID beside those of
// the source, and with gtid_strict_mode the source's next transaction then fails.
func checkOwnHistory(s *model.Snapshot) actions.Check {
	const text, harm = "the cluster replicates from no other server", ", and ALTER USER here can stop that replication"
	for _, n := range s.Members().Nodes {
		switch {
		case n.WithoutGalera(): // see nodeForAccounts
		case n.Replicates() == model.On:
			return actions.Require(false, text, n.Name+" replicates from another server"+harm)
		case n.Replicates() == model.Unknown && n.Up():
			return actions.Unproven(text, "the replication status of "+n.Name+" is not read: it may be a replica"+harm)
		}
	}
	return actions.Require(true, text, "")
}

// addReach says where ALTER USER goes beyond the cluster. A replica need not be known to us, or be connected now.
func addReach(p *actions.Plan, s *model.Snapshot) {
	mayLog := func(n *model.Node) bool { return n.Up() && model.ParseFlag(n.Setting("log_bin")) != model.Off }
	if slices.ContainsFunc(s.Members().Nodes, mayLog) {
		p.AddRisk("The binary log carries the change to all replicas and other sites.")
	}
}

func (v *Survey) whyNoLimit(s *model.Snapshot) *actions.Refusal {
	ours := func(n *model.Node) bool { return n.Sample.Server.User == v.User }
	odd := func(a Account) bool { return !quote.IsPlain(v.User + a.Host) }
	switch {
	case v.inRoutine(), v.Call != overload.NoSign:
		return actions.NewRefusal(codeDefiner, "this account may only be the definer of a routine that runs the statement, "+
			"and the server does not show who calls it. Find the statement's index instead")
	case v.User == "root" || slices.ContainsFunc(v.NodesIn(s), ours):
		return actions.NewRefusal(codeOwnAccount, "a limit on this account would lock out the administrator")
	case len(v.Accounts) == 0:
		return actions.NewRefusal(codeNoAccount, "the account cannot be read in mysql.user; that needs SELECT")
	case slices.ContainsFunc(v.Accounts, odd):
		return actions.NewRefusal(codeNoAccount, "the name of the account cannot be quoted safely")
	}
	return nil
}

// ByHand returns the statements for an administrator, if a plan is refused only because we may not send them.
func ByHand(s *model.Snapshot, p *actions.Plan) []string {
	j, is := p.Subject.(*job)
	if code := p.RefusalCode(); !is || (code != actions.CodeNoPrivilege && code != codeNoAccount) {
		return nil
	}
	return j.byHand(s)
}

func (j *job) byHand(s *model.Snapshot) (lines []string) {
	changes := j.survey.changes(j.limit)
	if len(j.survey.Accounts) == 0 {
		lines = []string{"-- first look up its host and its present limit in mysql.user, and @@global.max_user_connections"}
		changes = []model.AccountLimit{{User: j.User, Host: "%", Limit: j.limit}}
	}
	lines = append(lines, beforeAlters(s)...)
	for _, l := range changes {
		lines = append(lines, alterUser(l, l.Limit)+";")
	}
	if on := j.NodesIn(s); len(on) > 0 && on[0].Sample.Server.Flavour == model.FlavourMariaDB {
		const kill = "KILL USER %s; -- on %s; it rolls back its transactions"
		lines = append(lines, fmt.Sprintf(kill, quote.Plain(j.User), actions.Names(j.Busy(s))))
	}
	for _, sql := range lifts(changes) {
		lines = append(lines, "-- to undo: "+sql)
	}
	return lines
}

// beforeAlters returns what a person's session needs, so that ALTER USER reaches all nodes.
func beforeAlters(s *model.Snapshot) []string {
	if slices.ContainsFunc(s.Members().Nodes, (*model.Node).WithoutGalera) {
		return nil
	}
	return []string{inTotalOrder + ";"}
}

func lifts(limits []model.AccountLimit) (all []string) {
	for _, l := range limits {
		all = append(all, alterUser(l, l.Before)+";")
	}
	return all
}

// addAlters adds a step for each account, with the guards of a schema change: ALTER USER runs in total order too.
func addAlters(
	p *actions.Plan, s *model.Snapshot, busy []string, all []model.AccountLimit, to func(model.AccountLimit) int64,
) {
	if len(all) == 0 || len(busy) == 0 {
		return
	}
	n := nodeForAccounts(s, busy)
	if n == nil {
		const text = "an account is changed only through a Synced node of the same cluster, and never on a replica"
		p.Reject(actions.NewRefusal(actions.CodeUnreachable, text))
		return
	}
	if !n.WithoutGalera() {
		c := nodes.CaseOf(s.Members(), n, nil)
		for _, check := range nodes.Guards(effect.ChangesSchema) {
			p.Add(check(c))
		}
	}
	blocked := func(f model.Finding) bool { return f.Rule == "no-writes" || f.Rule == "ddl-stall" }
	if slices.ContainsFunc(s.Findings, blocked) {
		p.Reject(actions.NewRefusal(actions.CodeBusy, "writes are blocked, and ALTER USER would wait behind them"))
	}
	for i, l := range all {
		p.Steps = append(p.Steps, actions.Step{Node: n.ID, Name: n.Name, Text: alterUser(l, to(l)), Target: i})
	}
}

// nodeForAccounts returns where a change reaches all busy nodes, or nil. It prefers a node that is not one of them.
func nodeForAccounts(s *model.Snapshot, busy []string) *model.Node {
	if n := s.Node(busy[0]); n != nil && n.WithoutGalera() {
		if len(busy) > 1 || len(n.Links()) > 0 || s.Home != "" {
			return nil
		}
		return n
	}
	members := s.Members()
	if slices.ContainsFunc(busy, func(id string) bool { return members.Node(id) == nil }) {
		return nil
	}
	synced := model.NodesWhere(members.Nodes, (*model.Node).Synced)
	ruling := judge.Of(s)
	calm := model.NodesWhere(synced, func(n *model.Node) bool {
		return !slices.Contains(busy, n.ID) && ruling.Reason(n.ID, model.PoolWrites) == judge.Synced
	})
	return cmp.Or(append(calm, synced...)...)
}

func replanLimit(s *model.Snapshot, session actions.Session, p *actions.Plan, from int) *actions.Plan {
	if from == len(p.Steps)-1 { // only the kills are left
		return new(*p)
	}
	j := p.Subject.(*job)
	return j.survey.Plan(s, session, j.limit)
}

func executeLimit(ctx context.Context, r *actions.Run, step int) actions.Outcome {
	j := r.Plan.Subject.(*job)
	changes := j.survey.changes(j.limit)
	if step == 0 {
		j.MeasureBefore(ctx, r.Runner)
	}
	if step == len(changes) {
		return j.Execute(ctx, r, step)
	}
	l := changes[step]
	if err := remember(r, l); err != nil {
		return actions.NotRun(fmt.Errorf("the way back cannot be stored: %w", err))
	}
	return change(ctx, r, step, l, l.Before, l.Limit)
}

func undoLimit(s *model.Snapshot, session actions.Session, p *actions.Plan) *actions.Plan {
	j := p.Subject.(*job)
	if changes := j.survey.changes(j.limit); len(changes) > 0 {
		return PlanLift(s, session, p.Steps[0].Node, changes)
	}
	return nil
}
