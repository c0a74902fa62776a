package changes

import (
	"cmp"
	"slices"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/metrics"
	"github.com/galeratop/galeratop/model/topsql"
)

// hasUnexplainedReads reports whether a node reads more rows, which its counters prove, while no statement is known to
// cost more.
func hasUnexplainedReads(rows []Row) bool {
	readsMore := func(r Row) bool { return r.Kind == Rate && r.Metric == metrics.RowsRead && r.Change.Worse() }
	explains := func(r Row) bool { return r.Kind == Statement && r.Change.Worse() }
	return slices.ContainsFunc(rows, readsMore) && !slices.ContainsFunc(rows, explains)
}

// addSuspect lists the statement whose cost seems to have grown most. A few seconds of fast sampling tell more about
// that than a minute with one sample a second.
func (r *Report) addSuspect(before, after *period, recent []*model.Snapshot) {
	now, top := newPeriod(), topsql.NewPeriod()
	top.Past = true
	for _, s := range recent {
		top.Add(s)
	}
	now.addTop(top, topsql.NewCourse(Steps))
	for _, later := range []*period{now, after} {
		rows := slices.DeleteFunc(statements(before, later), func(row Row) bool { return !row.seemsToGrow() })
		if len(rows) == 0 {
			continue
		}
		lead := slices.MaxFunc(rows, func(a, b Row) int { return cmp.Compare(a.Cost(), b.Cost()) })
		lead.Change, lead.Suspect, lead.Graph = topsql.TooFew, true, nil
		r.Rows = append(r.Rows, lead)
		r.Unsure = slices.DeleteFunc(r.Unsure, func(row Row) bool { return row.Name == lead.Name })
		return
	}
	r.Unexplained = true
}

func (r *Row) seemsToGrow() bool {
	const leastCalls, leastGrowth = 5, 2
	return r.After.Calls >= leastCalls && r.After.Load() >= leastGrowth*r.Before.Load()
}
