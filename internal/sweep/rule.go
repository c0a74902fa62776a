package sweep

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/user"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/around/balancer"
	"github.com/galeratop/galeratop/internal/clue"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/phrase"
)

// RuleKind is what a query rule does to the statement.
type RuleKind int

// The kinds. With NoRule, an order kills.
const (
	NoRule RuleKind = iota
	Refuse
	Delay
)

const (
	ruleDelay    = 5 * time.Second
	ruleInterval = time.Second // between two looks at each ProxySQL
	proxyTimeout = 5 * time.Second
)

// rule returns the query rule of an order that begins now.
func (v *Survey) rule(order Order) *balancer.Rule {
	host, _ := os.Hostname()
	name := "somebody"
	if account, err := user.Current(); err == nil {
		name = account.Username
	}
	rule := &balancer.Rule{User: v.proxyUser}
	rule.By = model.Printable(cmp.Or(os.Getenv("SUDO_USER"), name)+"@"+host, 100)
	rule.Until = time.Now().Add(order.Lasts).Truncate(time.Second)
	if order.Rule == Delay {
		rule.Delay = ruleDelay
	}
	for _, d := range v.Digests {
		rule.Digests = append(rule.Digests, d.ID)
	}
	return rule
}

// keeper has one query rule in all ProxySQLs while its job goes on, and in none while that has paused or ended.
type keeper struct {
	rule    *balancer.Rule
	proxies []balancer.Proxy
	states  []ruleState // of each
	looked  time.Time
}

// ruleState is the rule in one ProxySQL.
type ruleState struct {
	tried, has bool // tried stays true after an error, which leaves it open whether the rule is there
	// lost is true once somebody has removed the rule, or ProxySQL has restarted. It is not added again.
	lost        bool
	hits, count int64 // by ProxySQL, which starts anew at each load; and in all
	err         error
	sent        []string
}

func newKeeper(r *actions.Runner, rule *balancer.Rule) *keeper {
	proxies := balancer.Proxies(r.Options.Balancers)
	return &keeper{rule: rule, proxies: proxies, states: make([]ruleState, len(proxies))}
}

// keep brings all instances to the wanted state. One that has failed is tried again with the next call.
func (k *keeper) keep(ctx context.Context, wanted bool) {
	k.looked = time.Now()
	eachProxy(ctx, k.proxies, func(ctx context.Context, i int) {
		switch p, state := k.proxies[i], &k.states[i]; {
		case !wanted && state.tried:
			state.err = p.RemoveRule(ctx, k.rule.QueryRule)
			state.has, state.tried = state.has && state.err != nil, state.err != nil
			state.note(p, balancer.Removal(k.rule.QueryRule))
		case !wanted, state.lost:
		case !state.has:
			state.err = p.AddRule(ctx, k.rule)
			state.tried, state.has, state.hits = true, state.err == nil, 0
			state.note(p, k.rule.Statements())
		default:
			state.countHits(p.Hits(ctx, k.rule.QueryRule))
		}
	})
}

func (s *ruleState) note(p balancer.Proxy, statements []string) {
	for i := 0; s.err == nil && i < len(statements); i++ {
		s.sent = append(s.sent, statements[i]+", on "+p.Settings().Name)
	}
}

func (s *ruleState) countHits(hits model.Num, err error) {
	s.err = err
	switch {
	case err != nil:
	case !hits.Known:
		s.has, s.lost = false, true
	case hits.V < s.hits:
		s.hits, s.count = hits.V, s.count+hits.V
	default:
		s.hits, s.count = hits.V, s.count+hits.V-s.hits
	}
}

// report puts what the instances have done into the status of a job. It returns false once none can have the rule.
func (k *keeper) report(j *job) (goesOn bool) {
	j.mutex.Lock()
	defer j.mutex.Unlock()
	var has []string
	var failures []error
	j.status.Matched = 0
	for i := range k.states {
		state, name := &k.states[i], k.proxies[i].Settings().Name
		j.status.Matched += state.count
		j.sent, state.sent = append(j.sent, state.sent...), nil
		goesOn = goesOn || !state.lost
		if state.has {
			has = append(has, name)
		}
		if state.lost {
			failures = append(failures, fmt.Errorf("%s: the rule was removed by somebody else, or by a restart", name))
		} else if state.err != nil {
			failures = append(failures, fmt.Errorf("%s: %w", name, state.err))
		}
	}
	j.status.QueryRule, j.ruleIn, j.ruleErr = k.rule.QueryRule, has, errors.Join(failures...)
	return goesOn
}

// tend is called at each tick of a job, and reports whether that goes on.
func (k *keeper) tend(ctx context.Context, j *job) (goesOn bool) {
	if time.Since(k.looked) >= ruleInterval {
		k.keep(ctx, !j.paused.Load())
	}
	return k.report(j)
}

// end removes the rule, and returns the outcome of its job.
func (k *keeper) end(ctx context.Context, r *actions.Run, j *job) actions.Outcome {
	k.keep(ctx, false)
	k.report(j)
	if slices.ContainsFunc(k.states, func(s ruleState) bool { return s.has }) {
		r.Note = "the rule is left: remove it on the admin port with " +
			strings.Join(terminated(balancer.Removal(k.rule.QueryRule)), " ")
	}
	return j.outcome(r.Runner.Latest())
}

// describeRule is the text of a run that has a query rule.
func (j *job) describeRule() string {
	text := j.status.Count() + ", " + phrase.Number(j.running(), "copy runs", "copies run") + " now"
	if len(j.ruleIn) > 0 {
		return text + ". The rule is in " + phrase.And(j.ruleIn)
	}
	return text + ". No ProxySQL has the rule now"
}

// removal is the subject of a plan that removes the rule of another run.
type removal struct{ rule clue.QueryRule }

func executeRemoval(ctx context.Context, r *actions.Run, step int) actions.Outcome {
	rule, name := r.Plan.Subject.(removal).rule, r.Plan.Steps[step].Name
	ctx, cancel := context.WithTimeout(ctx, 2*proxyTimeout)
	defer cancel()
	for _, p := range balancer.Proxies(r.Runner.Options.Balancers) {
		if p.Settings().Name != name {
			continue
		}
		if err := p.RemoveRule(ctx, rule); err != nil {
			return notRun(err)
		}
		out := actions.Outcome{Stage: actions.Done, Text: name + " no longer has the rule", Ran: balancer.Removal(rule)}
		if hits, err := p.Hits(ctx, rule); err != nil || hits.Known {
			out.Stage, out.Text = actions.NotYet, "it was sent, but "+name+" does not show that the rule is gone"
		}
		return out
	}
	return notRun(errors.New(name + " is not configured"))
}
