package symptom

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/dialect"
	"github.com/galeratop/galeratop/model/mark"
)

// seenError is an error that clients of a node have got.
type seenError struct {
	model.ClientError
	node *model.Node
	in   *model.ClientErrors
}

// seenErrors returns the errors of which some log has the text: the unexpected ones first, and then by count.
func seenErrors(nodes []*model.Node) (all []seenError) {
	for _, n := range nodes {
		in := n.Found.Errors
		if in == nil && n.Sample != nil && n.Sample.Slow.Tallies != nil {
			in = n.Sample.Slow.Tallies.Errors
		}
		for _, e := range cmp.Or(in, &model.ClientErrors{}).List {
			all = append(all, seenError{e, n, in})
		}
	}
	weight := func(e seenError) int {
		if e.repeats() {
			return e.Count << 20
		}
		return e.Count
	}
	slices.SortStableFunc(all, func(a, b seenError) int { return weight(b) - weight(a) })
	return all
}

// repeats reports whether an error is more than a habit of the application, or a slip.
func (e seenError) repeats() bool { return !e.Expected() && e.Count > 1 }

func (e seenError) text() string { return fmt.Sprintf("error %d, %s", e.Code, mark.Message(e.Message)) }

// quoteErrors puts the errors in the place of a finding's guesses. It reports whether there were any.
func quoteErrors(f *model.Finding, all []seenError) bool {
	const mostQuotes = 6
	if len(all) == 0 {
		return false
	}
	f.Title += ": " + all[0].text()
	f.Why = "The application gets errors, although the servers run. Work that it does not retry is lost."
	f.Do = append(rule.CureIn(all[0].Message, mark.Message),
		"Ask what changed when it began: a release, a grant, a schema change, a failover.")
	var quotes []model.Evidence
	for _, e := range all[:min(len(all), mostQuotes)] {
		text := humanize.Count(e.Count, "time")
		if e.in.Span > 0 {
			text += " in " + humanize.Span(e.in.Span)
		}
		text += ", " + mark.User(e.User) + "@" + mark.Host(e.Host) + ": " + e.text()
		quotes = append(quotes, rule.Reported(e.node, e.in.From, text))
		if e.Statement != "" {
			quotes = append(quotes, rule.Reported(e.node, "its statement", mark.Statement(e.Statement)))
		}
	}
	f.Evidence = append(quotes, f.Evidence...)
	return true
}

// findTraced reports what a trace has seen where the counters show nothing. They miss many errors.
func findTraced(v *rule.View) []model.Finding {
	all := seenErrors(model.NodesWhere(v.Servers(), func(n *model.Node) bool { return n.Found.Errors != nil }))
	if len(all) == 0 {
		return nil
	}
	var f model.Finding
	for _, e := range all {
		if e.repeats() == all[0].repeats() && !slices.Contains(f.Nodes, e.node.ID) {
			f.Nodes = append(f.Nodes, e.node.ID)
		}
	}
	f.Title = "Statements failed on " + names(v, f.Nodes) + " during the trace"
	quoteErrors(&f, all)
	if !all[0].repeats() {
		f.Level, f.Kind = model.LevelNotice, model.KindForecast
		f.Do = []string{"If the application expects these errors, nothing is wrong."}
	}
	return []model.Finding{f}
}

// offerTrace adds the action that shows the errors, where the server can do that.
func offerTrace(f *model.Finding, n *model.Node) {
	switch {
	case !mariaDB(n.Sample):
	case n.Found.Errors != nil:
		f.Evidence = append(f.Evidence, rule.Reported(n, n.Found.Errors.From, "had no error; "+dialect.TraceBlind))
	case dialect.TraceActive(n):
		f.Do = slices.Insert(f.Do, 0, "Read "+dialect.TracePath(n)+" on "+n.Name+": it has the errors.")
	default:
		f.Action = dialect.TraceAction
		f.Do = slices.Insert(f.Do, 0, "Trace the errors for 3 s: with this finding's action, or galeratop check --trace. "+
			"That needs host access, and a grant that galeratop doctor --details prints.")
	}
}
