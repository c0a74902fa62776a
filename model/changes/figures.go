package changes

import (
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/metrics"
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

// leastChange has the metrics that are compared, each with the smallest change that matters.
var leastChange = map[metrics.Metric]float64{
	metrics.Replicated: 5, metrics.Questions: 5, metrics.Running: 8, metrics.RowsRead: 10_000,
	metrics.Paused: 0.05, metrics.RecvQueue: 20, metrics.Conflicts: 1,
}

type nodeRate struct {
	node   string
	metric metrics.Metric
}

func (p *period) addRates(n *model.Node, step int) {
	for metric := range leastChange {
		if v := metric.Of(n); v.Known {
			seriesOf(p.rates, nodeRate{n.Name, metric}).add(step, v.V)
		}
	}
}

// rates gives a metric's mean as the Rate of a Usage.
func rates(before, after *period) (rows []Row) {
	usage := func(p *period, rate float64) topsql.Usage {
		return topsql.Usage{Length: p.seconds(), Calls: rate * p.seconds()}
	}
	for key, later := range after.rates {
		earlier, least := before.rates[key], leastChange[key.metric]
		if earlier == nil {
			continue
		}
		was, first := earlier.mean(earlier)
		is, second := later.mean(later)
		if math.Abs(is-was) < least {
			continue
		}
		row := Row{
			Kind: Rate, Metric: key.metric, Nodes: []string{key.node}, Graph: slices.Concat(first, second),
			Before: usage(before, was), After: usage(after, is),
		}
		// Not all metrics are counts, and work comes in lumps, so chance is judged in units of a typical lump.
		unit := max(least, (lump(first, was, before)+lump(second, is, after))/2)
		row.Change = topsql.Compare(usage(before, was/unit), usage(after, is/unit))
		if key.metric == metrics.Paused { // A pause holds up one writer at least.
			row.Before.Time, row.After.Time = row.Before.Calls, row.After.Calls
		}
		rows = append(rows, row)
	}
	return rows
}

// lump estimates how much one independent event adds to a sum, such as the rows of one scan, from how much the steps of
// its graph vary. For events that come at random, that is the variance of a step's sum divided by its mean.
func lump(graph []model.Real, mean float64, p *period) float64 {
	var squares, steps float64
	for _, point := range graph {
		if point.Known {
			squares, steps = squares+(point.V-mean)*(point.V-mean), steps+1
		}
	}
	if mean <= 0 || steps < 2 {
		return 0
	}
	return squares / (steps - 1) / mean * max(p.seconds()/steps, countersApart)
}

// countersApart is the seconds between two readings of most counters. Shorter steps repeat one reading.
const countersApart = 10
