package diagnosis

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/mark"
)

// freshFor is half of what is looked back on: a server says some things only once, and people arrive late.
const freshFor = model.TroubleSpan / 2

// informOfRecent adds to a finding that only guesses at its cause what its first node has logged lately. A known line
// says more than a guess, so it goes into the title; an unknown one is only evidence. Neither proves the cause.
func informOfRecent(v *rule.View, f *model.Finding) {
	const maxQuotes = 3
	if len(f.Rivals) == 0 || len(f.Nodes) == 0 || isOwn(f) {
		return
	}
	n := v.Node(f.Nodes[0])
	if n == nil || f.Kind == model.KindStanding || v.OutageOf(n.ID).Explained() { // an outage quotes the log itself
		return
	}
	var quotes []model.Evidence
	if known := fresh(v, n, model.TroubleError); len(known) > 0 {
		t := &known[0]
		f.Title += "; the log of " + n.Name + " says that " + t.Meaning
		line := humanize.Span(max(v.At.Sub(t.At), time.Second)) + " ago " + model.LogQuote + mark.LogLine(t.Line)
		quotes = append(quotes, rule.Reported(n, "error log", line))
	}
	for _, t := range fresh(v, n, model.TroubleUnusual) {
		quotes = append(quotes, rule.Reported(n, "error log", quoteUnusual(v, &t)))
	}
	f.Evidence = slices.Concat(quotes[:min(len(quotes), maxQuotes)], f.Evidence)
}

// fresh returns a node's troubles that may have to do with what is wrong now, the latest first.
func fresh(v *rule.View, n *model.Node, kind model.TroubleKind) []model.Trouble {
	all := slices.DeleteFunc(v.Recent(kind), func(t model.Trouble) bool {
		return t.Node != n.ID || t.Over || v.At.Sub(t.At) > freshFor
	})
	slices.Reverse(all)
	return all
}

// isOwn reports whether a finding is one of this package, and so about the log already.
func isOwn(f *model.Finding) bool {
	return slices.ContainsFunc(recentRules, func(r rule.Rule) bool { return r.ID == f.Rule })
}
