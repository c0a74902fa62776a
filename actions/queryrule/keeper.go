package queryrule

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/user"
	"sync/atomic"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/kill"
	"github.com/galeratop/galeratop/collector/balancer"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
)

// job keeps a rule in all ProxySQLs, and removes it when the brake acts or the run ends.
type job struct {
	kill.Job
	offer *Offer

	keepers []keeper
	looked  time.Time
	wanted  bool // the rule should be there now
	worked  bool // an instance has had it

	status atomic.Pointer[Status]
}

// Status is how the rule of a plan does.
type Status struct {
	*Offer
	Rule model.QueryRule
	// InPart is true if not every ProxySQL has the rule.
	InPart bool
	// Lingers is true if most copies still run some time after the rule, and a single kill would help.
	Lingers bool
}

// StatusOf is false for the plan of another kind of action.
func StatusOf(p *actions.Plan) (Status, bool) {
	if p == nil {
		return Status{}, false
	}
	j, is := p.Subject.(*job)
	if !is {
		return Status{}, false
	}
	return *j.status.Load(), true
}

func (o *Offer) newJob() *job {
	j := &job{Job: kill.Job{Survey: o.Survey, Lasts: lasts, BrakesBelow: o.UsualBrake()}, offer: o}
	j.status.Store(&Status{Offer: o})
	return j
}

// rule returns what somebody adds at a time, to a ProxySQL whose clients usually wait so long.
func (j *job) rule(by string, at time.Time, wait time.Duration) balancer.Rule {
	rule := balancer.Rule{QueryRule: model.QueryRule{
		By: by, Until: at.Add(j.Lasts).Truncate(time.Second), User: j.offer.user, Diverts: true,
	}}
	if wait > balancer.ShortWait {
		rule.Wait = wait
	}
	for _, d := range j.offer.Digests {
		rule.Digests, rule.Text = append(rule.Digests, d.ID), cmp.Or(rule.Text, d.Text)
	}
	return rule
}

func whoAmI() string {
	host, _ := os.Hostname()
	name := "somebody"
	if account, err := user.Current(); err == nil {
		name = account.Username
	}
	return model.Printable(cmp.Or(os.Getenv("SUDO_USER"), name)+"@"+host, 100)
}

func execute(ctx context.Context, r *actions.Run, step int) actions.Outcome {
	const interval = time.Second // between two looks at each ProxySQL
	j, now := r.Plan.Subject.(*job), time.Now()
	for i, p := range balancer.Proxies(r.Runner.Options.Balancers) {
		j.keepers = append(j.keepers, keeper{proxy: p, rule: j.rule(whoAmI(), now, j.offer.Instances[i].Wait)})
	}
	defer j.keep(ctx, false) // also after a panic
	j.Run(ctx, r, step, func() kill.Report {
		if time.Since(j.looked) >= interval {
			j.keep(ctx, !j.Paused())
		}
		return j.report(r.Runner.Latest())
	})
	j.keep(ctx, false)
	for i := range j.keepers {
		if k := &j.keepers[i]; k.mayHave {
			r.Note = humanize.Join(r.Note, "The rule may be left in "+k.name()+". Any console then offers to remove it.")
		}
	}
	return j.Outcome(r.Runner.Latest(), j.report(r.Runner.Latest()))
}

// keep brings all instances to the wanted state. One that has failed is tried again with the next call.
func (j *job) keep(ctx context.Context, wanted bool) {
	j.looked, j.wanted = time.Now(), wanted
	var all safe.Group
	for i := range j.keepers {
		all.Go(func() { j.keepers[i].keep(ctx, wanted) })
	}
	all.Wait()
}

// keeper is the rule in one ProxySQL.
type keeper struct {
	proxy   balancer.Proxy
	rule    balancer.Rule
	has     bool
	mayHave bool // also after an error, which leaves it open whether the rule is there
	// lost is true once somebody has removed the rule, or ProxySQL has restarted. It is not added again.
	lost  bool
	hits  int64 // as ProxySQL counts them, anew at each load of its rules
	count int64 // since the job began
	err   error
	sent  []string
}

func (k *keeper) name() string { return k.proxy.Settings().Name }

func (k *keeper) keep(ctx context.Context, wanted bool) {
	ctx, cancel := context.WithTimeout(ctx, proxyTimeout)
	defer cancel()
	switch unwanted := !wanted || k.lost; {
	case unwanted && k.mayHave: // whoever has deleted its rows may have left the short wait
		k.err = remove(ctx, k.proxy, k.rule.QueryRule)
		k.has, k.mayHave = k.has && k.err != nil, k.err != nil
		k.note(balancer.Removal(k.rule.QueryRule))
	case unwanted:
	case !k.has:
		k.mayHave, k.err = true, k.proxy.AddRule(ctx, k.rule)
		k.has, k.hits = k.err == nil, 0
		k.note(k.audited().Statements())
	default:
		k.countHits(k.proxy.Hits(ctx, k.rule.QueryRule))
	}
}

// audited is the rule without its statement, since the audit log has no text of clients.
func (k *keeper) audited() balancer.Rule {
	rule := k.rule
	rule.Text = ""
	return rule
}

func (k *keeper) note(statements []string) {
	if k.err != nil {
		return
	}
	for _, sql := range statements {
		k.sent = append(k.sent, sql+", on "+k.name())
	}
}

func (k *keeper) countHits(hits model.Num, err error) {
	k.err = err
	switch {
	case err != nil:
	case !hits.Known:
		k.has, k.lost = false, true
	case hits.V < k.hits:
		k.hits, k.count = hits.V, k.count+hits.V
	default:
		k.hits, k.count = hits.V, k.count+hits.V-k.hits
	}
}

func (k *keeper) failure() error {
	switch {
	case k.lost:
		return fmt.Errorf("%s: the rule was removed by somebody else, or by a restart", k.name())
	case k.err != nil:
		return fmt.Errorf("%s: %w", k.name(), k.err)
	}
	return nil
}

// report says what the instances have done. One that cannot take the rule is no failure while another has it.
func (j *job) report(s *model.Snapshot) kill.Report {
	report, status := kill.Report{Over: true}, &Status{Offer: j.offer}
	var has []string
	var matched int64
	for i := range j.keepers {
		k := &j.keepers[i]
		matched, status.Rule = matched+k.count, k.rule.QueryRule
		report.Sent, k.sent = append(report.Sent, k.sent...), nil
		report.Over, report.Err = report.Over && k.lost, errors.Join(report.Err, k.failure())
		if k.has {
			has = append(has, k.name())
		}
	}
	copies, before := j.Copies(s)
	stillRun := copies > max(before/2, 1)
	report.Settles, status.Lingers = stillRun && j.Age() < oldCopiesEndWithin, stillRun && j.mayKill(s)
	report.Count = humanize.Int(matched) + " matched"
	report.Text = humanize.Number(int(matched), "statement has", "statements have") + " matched. " +
		humanize.Number(int(copies), "copy runs", "copies run") + " now. " + describePlaces(has)
	j.worked = j.worked || len(has) > 0
	isThere := len(has) > 0
	status.InPart = report.Err != nil && j.worked && isThere == j.wanted // there while wanted, and gone afterwards
	if status.InPart {
		report.Text, report.Err = humanize.Join(report.Text, "It failed in "+model.Printable(report.Err.Error(), 300)), nil
	}
	j.status.Store(status)
	return report
}

func describePlaces(names []string) string {
	if len(names) == 0 {
		return "No ProxySQL has the rule now."
	}
	return "The rule is in " + humanize.And(names) + "."
}

// oldCopiesEndWithin is the time that the copies from before the rule get to end, and to free their place in the pool.
const oldCopiesEndWithin = 20 * time.Second

// mayKill reports whether a kill is proposed for the copies that still run. ProxySQL would send a write again.
func (j *job) mayKill(s *model.Snapshot) bool {
	wait := kill.WatchedFor
	if kill.HasQueue(s) {
		wait = oldCopiesEndWithin
	}
	return !j.Paused() && !j.Writes && j.Age() > wait
}
