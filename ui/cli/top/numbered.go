package top

import (
	"cmp"
	"math"
	"regexp"
	"strings"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/sqltext"
)

var (
	digits       = regexp.MustCompile(`\d+`)
	numberedName = regexp.MustCompile(`[\w$]*\d[\w$]*`)
)

// foldTables puts N for the numbers in the names of a normal form's tables and schemas. Columns keep theirs.
func foldTables(form string) string {
	if !strings.ContainsAny(form, "0123456789") {
		return form
	}
	folded := map[string]string{}
	for _, t := range sqltext.Tables(form) {
		for _, name := range numberedName.FindAllString(t.Schema+"."+t.Name, -1) {
			folded[name] = digits.ReplaceAllString(name, "N")
		}
	}
	if len(folded) == 0 {
		return form
	}
	return numberedName.ReplaceAllStringFunc(form, func(name string) string { return cmp.Or(folded[name], name) })
}

// fold adds a statement that differs only in the numbers of its tables.
func (s *Statement) fold(o *Statement) {
	sum := func(a, b model.Num) model.Num { return model.Num{V: a.V + b.V, Known: a.Known && b.Known} }
	calls := sum(s.Calls, o.Calls)
	s.Text, s.Numbered = s.key, true
	s.sightings += o.sightings
	s.Figures = Figures{
		Seconds: s.Seconds + o.Seconds, Margin: math.Hypot(s.Margin, o.Margin), AtLeast: s.AtLeast || o.AtLeast,
		Calls: calls, Failed: sum(s.Failed, o.Failed),
		Examined: sum(s.Examined, o.Examined), Sent: sum(s.Sent, o.Sent), Changed: sum(s.Changed, o.Changed),
		Rate: model.Real{V: s.Rate.V + o.Rate.V, Known: s.Rate.Known && o.Rate.Known},
		Mean: model.Real{
			V:     (s.Mean.V*float64(s.Calls.V) + o.Mean.V*float64(o.Calls.V)) / float64(max(calls.V, 1)),
			Known: s.Mean.Known && o.Mean.Known,
		},
	}
	for node, seconds := range o.Nodes {
		s.Nodes[node] += seconds
	}
}
