package longterm

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/metrics"
)

// Query asks for the intervals that lie wholly within a period.
type Query struct {
	From, To time.Time
	// Step is a minute, an hour or a Day. Shorter intervals fill the ends of the period, and longer ones stand in for
	// those that are no longer kept.
	Step time.Duration
	// Work and Tables ask for these parts too.
	Work, Tables bool
	// Nodes are for a source that finds its series by their addresses.
	Nodes []*model.Node
}

// Source has the past of one cluster.
type Source interface {
	// Read returns intervals, the oldest first. With an error, it returns those that it could read.
	Read(ctx context.Context, q Query) ([]Interval, error)
}

// WorkOf returns the query for the statements of a period, with a step that takes at most some hundred intervals.
func WorkOf(from, to time.Time) Query {
	q := Query{From: from, To: to, Step: Day, Work: true}
	switch length := to.Sub(from); {
	case length <= 2*time.Hour:
		q.Step = time.Minute
	case length <= 4*Day:
		q.Step = time.Hour
	}
	return q
}

// Sources fills the gaps of each source from the next.
type Sources []Source

// Read implements Source.
func (all Sources) Read(ctx context.Context, q Query) (found []Interval, failed error) {
	for _, source := range all {
		more, err := source.Read(ctx, q)
		found, failed = Fill(found, more), errors.Join(failed, err)
	}
	return found, failed
}

// List is a history in memory, the oldest first. It answers at its own step.
type List []Interval

// Read implements Source.
func (l List) Read(_ context.Context, q Query) ([]Interval, error) {
	outside := func(i Interval) bool { return i.From.Before(q.From) || i.To.After(q.To) }
	return slices.DeleteFunc(slices.Clone(l[firstAfter(l, q.From):min(firstAfter(l, q.To)+1, len(l))]), outside), nil
}

// Reach says in a clause what time a history covers.
func Reach(ctx context.Context, source Source, now time.Time) string {
	const layout = "2006-01-02 15:04"
	all, _ := source.Read(ctx, Query{From: now.Add(-2 * Kept), To: now, Step: Day}) // What is damaged is not covered.
	if len(all) == 0 {
		return "the history is still empty"
	}
	return "the history has whole minutes, and after two weeks hours, from " + all[0].From.Local().Format(layout) +
		" to " + all[len(all)-1].To.Local().Format(layout)
}

// Fill adds to sorted intervals those others that overlap none of them.
func Fill(known, others []Interval) []Interval {
	all := slices.Clip(known)
	for i := range others {
		if !Overlaps(known, others[i].From, others[i].To) {
			all = append(all, others[i])
		}
	}
	slices.SortStableFunc(all, func(a, b Interval) int { return a.From.Compare(b.From) })
	return all
}

// Overlaps reports whether any of some sorted intervals reaches into a period.
func Overlaps(all []Interval, from, to time.Time) bool {
	next := firstAfter(all, from)
	return next < len(all) && all[next].From.Before(to)
}

// firstAfter returns the index of the first of some sorted intervals that ends after a time.
func firstAfter(all []Interval, at time.Time) int {
	i, _ := slices.BinarySearchFunc(all, at, func(i Interval, at time.Time) int { return cmp.Or(i.To.Compare(at), -1) })
	return i
}

// Columns fills dst with the means of a node's metric, for equal spans of which the last has until. Their bounds are
// fixed, so that a graph does not move until a column is full.
func Columns(all []Interval, node string, m metrics.Metric, until time.Time, each time.Duration, dst []model.Real) {
	from := until.Truncate(each).Add(-time.Duration(len(dst)-1) * each)
	for column := range dst {
		to := from.Add(each)
		var sum, weight float64
		for i := firstAfter(all, from); i < len(all) && all[i].From.Before(to) && all[i].From.Before(until); i++ {
			if v, known := all[i].Value(node, m); known {
				seconds := cmp.Or(float64(v.Seconds), all[i].To.Sub(all[i].From).Seconds())
				sum, weight = sum+seconds*float64(v.Mean), weight+seconds
			}
		}
		dst[column], from = model.Real{V: sum / max(weight, 1e-9), Known: weight > 0}, to
	}
}

// Minutes puts intervals into the minutes of a day, under the IDs that the nodes have now.
func Minutes(all []Interval, nodes []*model.Node) *metrics.Day {
	day := metrics.NewDay()
	for i := range all {
		for _, n := range nodes {
			fillMinutes(day, &all[i], n)
		}
	}
	return day
}

func fillMinutes(day *metrics.Day, in *Interval, n *model.Node) {
	for m := range metrics.All {
		v, known := in.Value(n.Name, m)
		if !known {
			continue
		}
		minute := metrics.Minute{Mean: v.Mean, Seconds: min(v.Seconds, 60)}
		if in.To.Sub(in.From) > 2*time.Minute { // The mean of an hour is not that of a minute in it.
			minute.Seconds = 0
		}
		for at := in.From; at.Before(in.To) && at.Sub(in.From) < Day; at = at.Add(time.Minute) {
			day.Fill(n.ID, m, at, minute)
		}
	}
}
