package changes

import (
	"maps"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/sqltext"
	"github.com/galeratop/galeratop/model/threads"
	"github.com/galeratop/galeratop/model/topsql"
)

func statements(before, after *period) (rows []Row) {
	periods := [2]*period{before, after}
	found := [2][]topsql.Row{before.top.Rows(false), after.top.Rows(false)}
	keyOf := keysOf(slices.Concat(found[0], found[1]))
	groups := map[string][2][]*topsql.Row{}
	var whole [2]float64
	for side := range found {
		for i := range found[side] {
			r := &found[side][i]
			whole[side] += r.All.Load * periods[side].seconds()
			if r.Kind != topsql.Statement || threads.DefinesTables(r.Text) {
				continue
			}
			key := keyOf(r.Text)
			group := groups[key]
			group[side] = append(group[side], r)
			groups[key] = group
		}
	}
	for key, group := range groups {
		row := Row{Kind: Statement, Name: key, Statement: slices.Concat(group[1], group[0])[0]}
		var was, is []model.Real
		row.Before, was = before.usageOf(group[0], whole[0])
		row.After, is = after.usageOf(group[1], whole[1])
		row.Change, row.Graph = topsql.Compare(row.Before, row.After), slices.Concat(was, is)
		rows = append(rows, row)
	}
	return rows
}

// keysOf gives one key to a statement of which samples have read only the start, and to all that begin like it. How
// much is read depends on the pane that was open, and that must not look like a change.
func keysOf(rows []topsql.Row) func(text string) string {
	var starts []string
	for i := range rows {
		start, cut := strings.CutSuffix(rows[i].Text, sqltext.CutMark)
		isSampled := rows[i].All.AtMost
		if isSampled && (cut || !rows[i].Whole) { // a text that is cut between two clauses looks whole
			starts = append(starts, start)
		}
	}
	slices.Sort(starts)
	return func(text string) string {
		for _, start := range starts {
			if strings.HasPrefix(text, start) {
				return start + sqltext.CutMark
			}
		}
		return text
	}
}

func (p *period) usageOf(rows []*topsql.Row, whole float64) (topsql.Usage, []model.Real) {
	sum := topsql.Usage{Length: p.seconds(), Whole: whole, Sampled: len(rows) == 0 && p.top.MayMiss()}
	texts := make([]string, 0, len(rows))
	for _, r := range rows {
		u := r.All.Usage(sum.Length)
		sum.Time, sum.Calls, sum.Sampled = sum.Time+u.Time, sum.Calls+u.Calls, sum.Sampled || u.Sampled
		texts = append(texts, r.Text)
	}
	return sum, p.course.Points(texts)
}

func accounts(before, after *period) (rows []Row) {
	names := maps.Clone(before.accounts)
	maps.Copy(names, after.accounts)
	for name := range names {
		row := Row{Kind: Account, Name: name}
		var was, is []model.Real
		row.Before, was = before.usageOfAccount(name)
		row.After, is = after.usageOfAccount(name)
		row.Change, row.Graph = topsql.Compare(row.Before, row.After), slices.Concat(was, is)
		rows = append(rows, row)
	}
	return rows
}

func (p *period) usageOfAccount(name string) (topsql.Usage, []model.Real) {
	account := seriesOf(p.accounts, name)
	load, graph := account.mean(&p.looks)
	return topsql.Usage{Length: p.seconds(), Time: load * p.seconds(), Calls: account.calls, Sampled: true}, graph
}
