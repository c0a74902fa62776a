package changes

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/metrics"
	"github.com/galeratop/galeratop/model/topsql"
)

// leastChange has the metrics that are compared, each with the smallest change that matters.
var leastChange = map[metrics.Metric]float64{
	metrics.Replicated: 5, metrics.Questions: 5, metrics.Running: 8, metrics.RowsRead: 10_000,
	metrics.Paused: 0.05, metrics.RecvQueue: 20, metrics.Conflicts: 1, metrics.Failed: 1,
}

// summed has the metrics whose sum over the nodes is the work of the cluster.
var summed = []metrics.Metric{metrics.Replicated, metrics.Questions, metrics.RowsRead, metrics.Failed}

type nodeRate struct {
	node   string // empty for the sum of all
	metric metrics.Metric
}

// rates returns the metrics that have changed. The sum of all nodes shows a change sooner than each node does, and
// stands for them, unless the change is that of a single node.
func rates(before, after *period) (rows []Row) {
	for metric := range leastChange {
		var ofNodes []Row
		for key := range after.rates {
			if key.metric != metric || key.node == "" {
				continue
			}
			if row := rateOf(key, before, after); row.Change.Certain() {
				row.Nodes = []string{key.node}
				ofNodes = append(ofNodes, row)
			}
		}
		sum := rateOf(nodeRate{metric: metric}, before, after)
		if !sum.Change.Certain() || (len(ofNodes) == 1 && ofNodes[0].growth()/sum.growth() > mostOfIt) {
			rows = append(rows, ofNodes...)
			continue
		}
		rows = append(rows, sum)
		rows = append(rows, slices.DeleteFunc(ofNodes, func(r Row) bool { return r.Worse() == sum.Worse() })...)
	}
	return rows
}

// mostOfIt is the share of a change from which it counts as that of one node.
const mostOfIt = 0.75

func (r *Row) growth() float64 { return r.After.Rate() - r.Before.Rate() }

// rateOf gives a metric's mean as the Rate of a Usage.
func rateOf(key nodeRate, before, after *period) Row {
	usage := func(p *period, rate float64) topsql.Usage {
		return topsql.Usage{Length: p.seconds, Calls: rate * p.seconds}
	}
	earlier, later, least := before.rates[key], after.rates[key], leastChange[key.metric]
	if earlier == nil || later == nil {
		return Row{}
	}
	was, first := earlier.mean()
	is, second := later.mean()
	if math.Abs(is-was) < least {
		return Row{}
	}
	row := Row{
		Kind: Rate, Metric: key.metric, Graph: slices.Concat(first, second),
		Before: usage(before, was), After: usage(after, is),
	}
	// Not all metrics are counts, and work comes in lumps, so chance is judged in units of a typical lump.
	unit := (lump(first, was, before) + lump(second, is, after)) / 2
	if key.metric != metrics.RowsRead && slices.Contains(summed, key.metric) {
		// A rise in the middle of a period looks like a lump too. One scan can dwarf all other rows read, but so many
		// statements do not come by chance.
		unit = min(unit, min(was, is)*countersApart)
	}
	unit = max(least, unit)
	row.Change = topsql.Compare(usage(before, was/unit), usage(after, is/unit))
	if key.metric == metrics.Paused { // A pause holds up one writer at least.
		row.Before.Time, row.After.Time = row.Before.Calls, row.After.Calls
	}
	return row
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
	return squares / (steps - 1) / mean * max(p.seconds/steps, countersApart)
}

// countersApart is the seconds between two readings of most counters. Shorter steps repeat one reading.
const countersApart = 10

// Rises says in sentences by how much the calls or errors of all statements have risen, if they have. That needs no
// performance_schema, and blames no statement.
func (r *Report) Rises() (sentences []string) {
	for i := range r.Rows {
		row := &r.Rows[i]
		what := map[metrics.Metric]string{metrics.Questions: "Queries", metrics.Failed: "Failed statements"}[row.Metric]
		if row.Kind != Rate || what == "" || !row.Worse() {
			continue
		}
		figure := func(u topsql.Usage) string { return strconv.FormatFloat(math.Round(u.Rate()*10)/10, 'f', -1, 64) }
		sentences = append(sentences, fmt.Sprintf("%s on %s rose from %s to %s a second.",
			what, cmp.Or(humanize.And(row.Nodes), "all nodes"), figure(row.Before), figure(row.After)))
	}
	return sentences
}
