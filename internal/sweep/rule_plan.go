package sweep

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/around/balancer"
	"github.com/galeratop/galeratop/internal/clue"
	"github.com/galeratop/galeratop/internal/prose"
	"github.com/galeratop/galeratop/internal/risk"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/mark"
	"github.com/galeratop/galeratop/phrase"
)

// Why a query rule is refused.
const (
	codeNoRule   = "no-query-rule"
	codePrepared = "prepared-statement"
)

// planRule is Plan for an order with a query rule.
func (v *Survey) planRule(s *model.Snapshot, session actions.Session, order Order) *actions.Plan {
	p := v.newPlan(s, session, &job{Survey: v, Order: order})
	names := slices.Sorted(maps.Keys(v.Obstacles))
	verb, effect := "Refuse", "Each client that sends the statement gets error 1148 from ProxySQL."
	if order.Rule == Delay {
		verb, effect = "Delay", fmt.Sprintf("Each copy waits %.0f s in ProxySQL, and then runs.", ruleDelay.Seconds())
	}
	p.Action, p.Word = clue.RefuseStatement, p.Cluster
	p.Title = verb + " this statement of " + mark.User(v.proxyUser) + " in " + phrase.Some(names)
	digests := phrase.Count(len(v.Digests), "digest")
	step := v.step(s, "INSERT INTO mysql_query_rules for "+digests+"; LOAD MYSQL QUERY RULES TO RUNTIME")
	step.Name = phrase.Some(names)
	p.Steps = []actions.Step{step}
	v.addRuleEffects(s, p, order, effect)
	p.Undo = "The rule is removed when this step ends. If it is left, any console or check reports it."
	var obstacles []string
	relieves := false
	for _, name := range names {
		err := v.Obstacles[name]
		relieves = relieves || (err == nil && !slices.Contains(v.standby, name))
		if err != nil {
			obstacles = append(obstacles, name+" cannot take the rule: "+mark.Message(model.Printable(err.Error(), 200)))
		}
	}
	if order.Rule == Delay && v.prepared {
		p.Reject(actions.NewRefusal(codePrepared, "its clients prepare it, and ProxySQL delays no prepared statement"))
	}
	if relieves && !session.ReadOnly {
		const ends = "The rule lasts %.0f minutes, or until you press Ctrl-E or quit. It pauses if commits fall."
		p.Effects = append(p.Effects, fmt.Sprintf(ends, order.Lasts.Minutes()))
	}
	if relieves || session.ReadOnly { // otherwise they are the refusal
		for _, text := range obstacles {
			risk.Add(p, prose.Sentence(text))
		}
	}
	if !relieves {
		p.Reject(actions.NewRefusal(codeNoRule, strings.Join(obstacles, ". ")))
	}
	p.Split(&p.Refused)
	return p
}

// addRuleEffects says what a query rule does. effect is what happens to each copy.
func (v *Survey) addRuleEffects(s *model.Snapshot, p *actions.Plan, order Order, effect string) {
	diverts := v.rule(order).Diverts
	switch {
	case diverts:
		risk.Add(p, "Each client that sends the statement waits, by default for 10 s, and gets error 9001. "+
			"Transactions that have begun are spared; + refuses all at once.")
		if v.mayRefuseLater() {
			risk.Add(p, "If none of those sends it for 4 s, all clients get error 1148 at once. A rarer transaction "+
				"then stays open, and a client that does not roll back can commit half of it.")
		}
	case order.Rule == Delay:
		risk.Add(p, effect+" Its transaction keeps its connection and its locks meanwhile.")
	case v.interruptsWrites:
		risk.Add(p, "The statement is part of transactions that have written. They stay open, and a client that "+
			"does not roll back can commit that half, or keep its connection of the pool.", effect)
	default:
		risk.Add(p, effect+" Its transaction stays open, and a client that does not roll back can commit half of it.")
	}
	if slices.ContainsFunc(v.Digests, func(d balancer.Digest) bool { return d.Cut }) {
		risk.Add(p, "ProxySQL compares only the start, so the rule also hits statements that differ near the end.")
	}
	if v.prepared && !diverts {
		risk.Add(p, "The rule may not help. A client that has already prepared the statement is not held back.")
	}
	saved := "Nothing is saved to disk."
	shared := func(b model.Backend) bool { return b.Shared }
	if slices.ContainsFunc(s.Balancers, func(b model.Balancer) bool { return slices.ContainsFunc(b.Backends, shared) }) {
		saved = "The peers in the ProxySQL Cluster take over the rule and its removal, and save both to disk. " +
			"Their own pending edits of rules are lost."
	}
	p.Effects = append(p.Effects, "Copies that already run are left to end. "+saved)
}

// ruleByHand returns the statements for the admin ports where nothing is in their way but our own privileges.
func (j *job) ruleByHand() []string {
	var names []string
	for name, err := range j.Obstacles {
		if err == nil || balancer.IsDenied(err) {
			names = append(names, name)
		}
	}
	if names == nil {
		return nil
	}
	slices.Sort(names)
	rule := j.rule(j.Order)
	rule.By = "hand"                   // short enough for one line
	rule.Until = j.looked.Add(j.Lasts) // the text must hold still while a person copies it
	return slices.Concat(
		[]string{"-- on the admin port of " + phrase.And(names) + "; this rule does not end by itself"},
		pasteable(rule.Statements()), []string{"-- to undo:"}, pasteable(balancer.Removal(rule.QueryRule)),
	)
}

var sqlWord = regexp.MustCompile(`(?:'[^']*'|[^' ])+`)

// pasteable breaks statements into lines that fit any screen. A break inside quotes would become part of the value.
func pasteable(statements []string) (lines []string) {
	const width = 76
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

// sessionsByHand is ruleByHand for idle sessions, whose end cannot be undone.
func (j *job) sessionsByHand() []string {
	statements := make([]string, len(j.sessions))
	for i, id := range j.sessions {
		statements[i] = balancer.EndSession(id)
	}
	return []string{
		"-- on the admin port of " + j.Origin.Balancer + ", at once: a session may come into use. This cannot be undone",
		strings.Join(statements, "; ") + ";",
	}
}

// PlanRemoval returns the plan to remove a query rule from each ProxySQL that has it.
func PlanRemoval(s *model.Snapshot, session actions.Session, rule clue.QueryRule) *actions.Plan {
	p := blankPlan(s, session, "")
	p.Action, p.Subject, p.Level = clue.RemoveQueryRule, removal{rule}, session.Raise(actions.LevelYes)
	p.Title = "Remove the query rule of " + mark.User(rule.By)
	for i := range s.Balancers {
		if b := &s.Balancers[i]; slices.ContainsFunc(b.Found.Rules, rule.Same) {
			text := "DELETE FROM mysql_query_rules for that rule; LOAD MYSQL QUERY RULES TO RUNTIME"
			p.Steps = append(p.Steps, actions.Step{Name: b.Name, Text: text, Target: i})
		}
	}
	if len(p.Steps) == 0 {
		p.Reject(actions.NewRefusal(actions.CodeNothingToDo, "the rule has been removed already"))
	}
	p.Effects = []string{
		"Digest " + rule.Digest + " of " + mark.User(rule.User) + " reaches the servers again.",
		"Other people's pending edits of the rules stay pending.",
	}
	risk.Add(p, "Unless the statement is fixed, the overload comes back.")
	p.Verify, p.Undo = "The rules at runtime are read again.", "Add the rule again."
	p.Split()
	return p
}

func replanRemoval(s *model.Snapshot, session actions.Session, p *actions.Plan, _ int) *actions.Plan {
	return PlanRemoval(s, session, p.Subject.(removal).rule)
}

// poolWarning warns of kills on nodes that are behind a ProxySQL.
func (v *Survey) poolWarning(s *model.Snapshot) []string {
	for i := range s.Balancers {
		b := &s.Balancers[i]
		serves := func(n *model.Node) bool { return len(b.Of(n.ID)) > 0 }
		if b.Kind == model.BalancerProxySQL && (!b.Up() || slices.ContainsFunc(v.nodes(s), serves)) {
			return []string{"A killed client keeps its place in ProxySQL, so these kills can fill the pool of " +
				b.Name + " and shut out all clients."}
		}
	}
	return nil
}

// HelpsReadOnly reports whether the step of a finding is of use to a console that may change nothing: it leads to an
// index, or its plan has the statements for ProxySQL's admin port.
func HelpsReadOnly(s *model.Snapshot, f *model.Finding) bool {
	isProxySQL := func(b model.Balancer) bool { return b.Kind == model.BalancerProxySQL }
	endsSessions := f.Action == clue.CloseIdle && slices.ContainsFunc(s.Balancers, isProxySQL)
	return f.Action == clue.FindIndex || f.Action == clue.JustExplain || f.Action == clue.RefuseStatement || endsSessions
}
