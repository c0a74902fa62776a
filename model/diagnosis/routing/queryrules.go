package routing

import (
	"fmt"
	"slices"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/diagnosis/step"
	"github.com/galeratop/galeratop/model/mark"
)

// findQueryRules reminds of the rules that any galeratop has added to a ProxySQL. Its action removes the oldest.
func findQueryRules(f *front) []model.Finding {
	x := model.Finding{
		Action: model.RemoveQueryRule,
		Why: "For as long as the rule is there, each client that sends the statement loses its connection, " +
			"and its transaction is rolled back.",
		Do: []string{
			"Fix the statement first, as with an index, or the overload comes back. Then remove the rule.",
			"To remove it by hand, see the statements in galeratop help balancers.",
		},
	}
	first := &x.Blame.QueryRule
	var places []string
	for i := range f.Balancers {
		b := &f.Balancers[i]
		for _, r := range b.Found.Rules {
			if first.By == "" || r.Until.Before(first.Until) {
				*first = r
			}
			places = append(places, b.Name)
			text := fmt.Sprintf("%s; added by %s, until %s UTC",
				describeRule(r), mark.User(r.By), r.Until.UTC().Format(time.DateTime))
			x.Evidence = append(x.Evidence, rule.Fact("", "query rule in "+b.Name, text))
		}
	}
	if len(f.Nodes) == 0 {
		return nil
	}
	if len(places) == 0 {
		return findEditsAside(f)
	}
	x.Nodes = []string{f.Nodes[0].ID}
	where := humanize.Some(slices.Compact(places))
	x.Evidence = append(x.Evidence, rule.Reported(f.Nodes[0], "is in the cluster behind", where))
	x.Title = "A query rule of galeratop holds back a statement in " + where
	if first.Diverts {
		x.Why = "For as long as the rule is there, each client that sends the statement outside a transaction gets " +
			"error 9001 for hostgroup 999001148, and no client waits long for a connection."
	}
	if f.servesNobody(first) {
		x.Level, x.Kind = model.LevelCritical, model.KindFault
		x.Title = "Hardly any client is served. " + x.Title
	}
	const removedWithin = 10 * time.Second
	if f.At.Sub(first.Until) > removedWithin {
		x.Title += ", although its time is over"
		x.Why += " The console that added it has not removed it."
	}
	if first.Text != "" {
		const titleStatement = 200
		x.Title += ": " + mark.Statement(model.Printable(first.Text, titleStatement))
	}
	return []model.Finding{x}
}

// servesNobody keeps the verdict from getting milder just because a rule has emptied the servers. The statements
// that a rule rolls back reach them too, so only a diversion leaves a count of statements that means service.
func (f *front) servesNobody(r *model.QueryRule) bool {
	const leastCommits, leastStatements = 1, 10 // a second; monitors send a few
	var statements float64
	for _, n := range f.Nodes {
		statements += n.Rates.Questions.V
	}
	commits, reads := f.Past.Writes.PerSecond, r.Diverts && statements >= leastStatements
	if reads || !commits.Known || commits.V >= leastCommits {
		return false
	}
	return f.lasts(rule.Spell{What: "nobody served"}, 3*time.Second, model.LevelCritical)
}

// findEditsAside finds what a galeratop has left that lost its connection after it had removed its rule.
func findEditsAside(f *front) []model.Finding {
	for i := range f.Balancers {
		if b := &f.Balancers[i]; b.Found.EditsAside {
			return []model.Finding{{
				Action: model.RemoveQueryRule, Nodes: []string{f.Nodes[0].ID},
				Title:    "Pending edits in " + b.Name + " are still set aside: a galeratop was interrupted",
				Why:      "Rows that somebody has changed, and not yet loaded, are missing from their tables.",
				Do:       []string{"Have galeratop put them back. They are in the tables galeratop_pending_*."},
				Evidence: []model.Evidence{rule.Reported(f.Nodes[0], "is in the cluster behind", b.Name)},
			}}
		}
	}
	return nil
}

func describeRule(r model.QueryRule) string {
	verb := "holds back"
	if r.Diverts {
		verb = "diverts"
	}
	return verb + " digest " + r.Digest + " of " + mark.User(r.User)
}

// offerQueryRule takes the place of kills where the statement comes through ProxySQL. There, a client whose statement
// is killed keeps its connection, so kills can fill the pool.
func (f *front) offerQueryRule(x *model.Finding) {
	const text = "If the statement lacks an index, add it. Otherwise have ProxySQL hold it back with a query rule."
	aboutStatement := x.Action == model.StopStatement || x.Action == model.FindIndex
	if !aboutStatement || !slices.ContainsFunc(x.Nodes, f.isBehindProxySQL) {
		return
	}
	x.Action = model.RefuseStatement
	step.Set(x, append(step.Harmless(text), step.Of(x)[1:]...)) // package relief has put its own step first
}

// isBehindProxySQL reports whether the connections that our ProxySQLs use can account for a third of the statements
// that a node runs.
func (f *front) isBehindProxySQL(id string) bool {
	var through int64
	for i := range f.Balancers {
		if b := &f.Balancers[i]; b.Kind == model.BalancerProxySQL && b.Up() {
			for _, backend := range b.Of(id) {
				through += backend.Connections.V
			}
		}
	}
	n := f.Node(id)
	return n != nil && through > 0 && 3*through >= n.Status().ThreadsRunning.V
}
