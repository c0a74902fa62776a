package sweep

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/user"
	"strings"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/around/balancer"
	"github.com/galeratop/galeratop/internal/clue"
	"github.com/galeratop/galeratop/internal/prose"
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
	rule := &balancer.Rule{}
	rule.User = v.proxyUser
	rule.By = model.Printable(cmp.Or(os.Getenv("SUDO_USER"), name)+"@"+host, 100)
	rule.Until = time.Now().Add(order.Lasts).Truncate(time.Second)
	if order.Rule == Delay {
		rule.Delay = ruleDelay
	}
	rule.Diverts = order.Rule == Refuse && v.divertsFirst()
	for _, d := range v.Digests {
		rule.Digests = append(rule.Digests, d.ID)
	}
	return rule
}

// keeper adds the query rule of a job to all ProxySQLs, and removes it when the job pauses or ends.
type keeper struct {
	rule           *balancer.Rule
	proxies        []balancer.Proxy
	states         []ruleState // of each
	looked         time.Time
	wanted, worked bool // the rule should be there now; an instance has had it
	trial          trial
}

// ruleState is the rule in one ProxySQL.
type ruleState struct {
	has     bool
	mayHave bool // also after an error, which leaves it open whether the rule is there
	// lost is true once somebody has removed the rule, or ProxySQL has restarted. It is not added again.
	lost    bool
	diverts bool  // what it has is a diversion
	hits    int64 // as ProxySQL counts them, anew at each load of its rules
	count   int64 // since the job began
	err     error
	sent    []string
}

func newKeeper(r *actions.Runner, rule *balancer.Rule) *keeper {
	proxies := balancer.Proxies(r.Options.Balancers)
	return &keeper{rule: rule, proxies: proxies, states: make([]ruleState, len(proxies))}
}

// keep brings all instances to the wanted state. One that has failed is tried again with the next call.
func (k *keeper) keep(ctx context.Context, wanted bool) {
	k.looked, k.wanted = time.Now(), wanted
	eachProxy(ctx, k.proxies, func(ctx context.Context, i int) {
		switch p, state := k.proxies[i], &k.states[i]; {
		case !wanted && state.mayHave:
			state.err = p.RemoveRule(ctx, k.rule.QueryRule)
			state.has, state.mayHave = state.has && state.err != nil, state.err != nil
			state.note(p, balancer.Removal(k.rule.QueryRule))
		case !wanted, state.lost:
		case !state.has:
			state.add(ctx, p, k.rule)
		default:
			state.countHits(p.Hits(ctx, k.rule.QueryRule))
			if state.has && state.diverts != k.rule.Diverts {
				state.add(ctx, p, k.rule)
			}
		}
	})
}

func (s *ruleState) add(ctx context.Context, p balancer.Proxy, rule *balancer.Rule) {
	s.mayHave, s.err = true, p.AddRule(ctx, rule)
	if s.err == nil {
		s.has, s.diverts, s.hits = true, rule.Diverts, 0
	}
	s.note(p, rule.Statements())
}

func (s *ruleState) note(p balancer.Proxy, statements []string) {
	if s.err != nil {
		return
	}
	for _, sql := range statements {
		s.sent = append(s.sent, sql+", on "+p.Settings().Name)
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
	j.status.LetsAllThrough, j.refusalHurt = k.trial.result == onlyTransactions, k.trial.result == refusalHurts
	k.worked = k.worked || len(has) > 0
	j.ruleHelps = k.worked && k.wanted == (len(has) > 0)
	return goesOn
}

// tend is called at each tick of a job, and reports whether that goes on.
func (k *keeper) tend(ctx context.Context, s *model.Snapshot, j *job) (goesOn bool) {
	if time.Since(k.looked) >= ruleInterval {
		k.chooseForm(ctx, s, j)
		k.keep(ctx, !j.paused.Load())
	}
	return k.report(j)
}

// end removes the rule, and returns the outcome of its job.
func (k *keeper) end(ctx context.Context, r *actions.Run, j *job) actions.Outcome {
	k.keep(ctx, false)
	k.report(j)
	if len(j.ruleIn) > 0 {
		r.Note = "The rule is left in " + phrase.And(j.ruleIn) + ". Remove it on the admin port with " +
			strings.Join(balancer.Removal(k.rule.QueryRule), "; ") + ";"
	}
	return j.outcome(r.Runner.Latest())
}

// describeRule returns the text of a run that has a query rule, and why that fails. An instance that cannot take the
// rule is no failure while another has it.
func (j *job) describeRule() (text string, err error) {
	text = j.status.countSentence(false) + " " + phrase.Number(j.running(), "copy runs", "copies run") + " now."
	if len(j.ruleIn) > 0 {
		text += " The rule is in " + phrase.And(j.ruleIn) + "."
	} else {
		text += " No ProxySQL has the rule now."
	}
	switch diverts := j.status.QueryRule.Diverts && len(j.ruleIn) > 0; {
	case diverts && j.status.LetsAllThrough:
		text += " It holds nothing back, since every copy comes inside a transaction."
	case diverts && j.refusalHurt:
		text += " Its clients time out again, since commits fell while they were refused at once."
	case diverts:
		text += " It lets the copies inside transactions through, and the others time out."
	}
	if j.status.InPart = j.ruleErr != nil && j.ruleHelps; j.status.InPart {
		return prose.Join(text, "It failed in "+model.Printable(j.ruleErr.Error(), 300)), nil
	}
	if idle := len(j.ruleIn) > 0 && j.status.Matched == 0; idle && j.prepared && time.Since(j.began) > watchedFor {
		text += " It holds nothing back, since the clients have prepared the statement before."
	}
	return text, j.ruleErr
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
		out := actions.Outcome{Stage: actions.Done, Text: name + " no longer has the rule.", Ran: balancer.Removal(rule)}
		if hits, err := p.Hits(ctx, rule); err != nil || hits.Known {
			out.Stage = actions.NotYet
			out.Text = "The removal was sent, but " + name + " does not show that the rule is gone."
		}
		return out
	}
	return notRun(errors.New(name + " is not configured"))
}
