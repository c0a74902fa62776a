package queryrule

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/kill"
	"github.com/galeratop/galeratop/collector/balancer"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/mark"
)

// Why a query rule is refused.
const (
	codeNoRule = "no-query-rule"
	codeInside = "inside-transactions"
	codeUnsafe = "unsafe-query-rule"
)

// lasts is long enough to build an index.
const lasts = 30 * time.Minute

func init() {
	actions.Register(
		&actions.Action{
			ID: model.RefuseStatement, Independent: true, Concurrent: true, Replan: kill.Unchanged, Execute: execute,
		},
		&actions.Action{ID: model.RemoveQueryRule, Independent: true, Replan: replanRemoval, Execute: executeRemoval},
	)
}

// WhyUnhelpful returns nil if a rule would relieve the nodes. A console that may not add it is told so too, for a
// person to add it.
func (o *Offer) WhyUnhelpful() *actions.Refusal {
	relieves := func(one Instance) bool {
		return !one.standsBy && (one.obstacle == nil || balancer.IsDenied(one.obstacle))
	}
	// No server shows whether a write that has changed nothing is inside a transaction.
	mayRunOutside := o.runsOutside() || (o.Writes && !o.HasChanges)
	switch {
	case !slices.ContainsFunc(o.Instances, relieves):
		return actions.NewRefusal(codeNoRule, strings.Join(o.obstacles(), ". "))
	case !mayRunOutside:
		return actions.NewRefusal(codeInside, "it runs inside transactions, which no query rule touches")
	}
	return o.whyUnsafe()
}

// whyUnsafe returns why a rule could fail a statement inside a transaction.
func (o *Offer) whyUnsafe() *actions.Refusal {
	for _, one := range o.Instances {
		if err := one.CheckPersistence(); err != nil {
			return actions.NewRefusal(codeUnsafe, "a rule could split a transaction: "+mark.Message(err.Error()))
		}
	}
	return nil
}

func (o *Offer) obstacles() (texts []string) {
	for _, one := range o.Instances {
		if one.obstacle != nil {
			why := mark.Message(model.Printable(one.obstacle.Error(), 200))
			texts = append(texts, one.Name+" cannot take the rule: "+why)
		}
	}
	return texts
}

// Plan returns the plan to add the rule to all ProxySQLs, and to remove it afterwards.
func (o *Offer) Plan(s *model.Snapshot, session actions.Session) *actions.Plan {
	p, j := o.NewPlan(s, session), o.newJob()
	names := make([]string, len(o.Instances))
	for i, one := range o.Instances {
		names[i] = one.Name
	}
	p.Action, p.Subject, p.Word = model.RefuseStatement, j, p.Cluster
	p.Title = "Divert this statement of " + mark.User(o.user) + " in " + humanize.Some(names)
	statements := "INSERT INTO mysql_query_rules for " + humanize.Count(len(o.Digests), "digest") +
		"; LOAD MYSQL QUERY RULES TO RUNTIME; lower mysql-connect_timeout_server_max; LOAD MYSQL VARIABLES TO RUNTIME"
	p.Steps = []actions.Step{{Node: cmp.Or(o.Nodes...), Name: humanize.Some(names), Text: statements}}
	o.addEffects(s, p)
	p.Undo = "All is taken back when this step ends. If it is left, any console reports it, and can take it back."
	p.Reject(o.whyUnsafe())
	relieves := slices.ContainsFunc(o.Instances, func(one Instance) bool { return !one.standsBy && one.obstacle == nil })
	if relieves && !session.ReadOnly {
		p.AddEffect(j.Duration())
	}
	if relieves || session.ReadOnly { // otherwise they are the refusal
		for _, text := range o.obstacles() {
			p.AddRisk(humanize.Sentence(text))
		}
	}
	if !relieves {
		p.Reject(actions.NewRefusal(codeNoRule, strings.Join(o.obstacles(), ". ")))
	}
	p.Split(&p.Refused)
	return p
}

func (o *Offer) addEffects(s *model.Snapshot, p *actions.Plan) {
	const text = "The requests of %[2]s that send it outside a transaction fail within %[1]s, with error 9001 or 9006. " +
		"Any other client also waits only %[1]s for a connection."
	p.AddRisk(fmt.Sprintf(text, balancer.ShortWait, mark.User(o.user)))
	p.AddEffect("A transaction that has begun is left alone.")
	if slices.ContainsFunc(o.Digests, func(d balancer.Digest) bool { return d.Cut }) {
		p.AddRisk("ProxySQL compares only the start, so the rule also hits statements that differ near the end.")
	}
	saved := "Nothing is saved to disk."
	shared := func(b model.Backend) bool { return b.Shared }
	if slices.ContainsFunc(s.Balancers, func(b model.Balancer) bool { return slices.ContainsFunc(b.Backends, shared) }) {
		saved = "The peers in the ProxySQL Cluster take over the rule and its removal, and save both to disk. " +
			"Their own pending edits are lost."
	}
	p.AddEffect("Copies that already run are left to end. " + saved)
}

// ByHand returns the statements for the admin ports, if nothing is in the way of a plan but our own privileges.
func ByHand(p *actions.Plan) (lines []string) {
	j, is := p.Subject.(*job)
	code := p.RefusalCode()
	mayNot := code == actions.CodeReadOnly || code == codeNoRule
	if !is || !mayNot || j.offer.whyUnsafe() != nil {
		return nil
	}
	var names lists.Groups[time.Duration, string] // the statements differ by the site's own wait
	for _, one := range j.offer.Instances {
		if one.obstacle == nil || balancer.IsDenied(one.obstacle) {
			names.Add(one.Wait, one.Name)
		}
	}
	for _, wait := range names.Keys {
		// The text must hold still while a person copies it, and each value must fit on one line.
		rule := j.rule("hand", j.offer.looked, wait)
		rule.Text = ""
		lines = slices.Concat(lines,
			[]string{"-- on the admin port of " + humanize.And(names.Of[wait]) + "; this rule does not end by itself"},
			pasteable(rule.Statements()), []string{"-- to undo, later:"})
		for _, line := range pasteable(balancer.Removal(rule.QueryRule)) { // or one paste would do both
			lines = append(lines, "-- "+line)
		}
	}
	return lines
}

var sqlWord = regexp.MustCompile(`(?:'[^']*'|[^' ])+`)

// pasteable breaks statements into lines that fit any screen. A break inside quotes would become part of the value.
func pasteable(statements []string) (lines []string) {
	const width = 74
	for _, sql := range statements {
		line := ""
		for _, word := range sqlWord.FindAllString(sql+";", -1) {
			if line != "" && len(line)+1+len(word) > width {
				lines, line = append(lines, line), ""
			}
			line = strings.TrimPrefix(line+" "+word, " ")
		}
		lines = append(lines, line)
	}
	return lines
}
