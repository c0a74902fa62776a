package headroom

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/longterm"
	"github.com/galeratop/galeratop/model/metrics"
)

// Span is how far back the busiest minute is looked for.
const Span = 30 * longterm.Day

// minute is a metric in the minute that begins at a time.
type minute struct {
	metrics.Minute
	at time.Time
}

// record is what is known of the minutes up to now: all of the last day, and the busiest ones of the history.
type record struct {
	now  time.Time
	day  *metrics.Day
	past []longterm.Interval
}

func recordOf(now time.Time, day *metrics.Day, past []longterm.Interval) record {
	outside := func(i longterm.Interval) bool { return i.From.Before(now.Add(-Span)) || i.To.After(now) }
	return record{now, day, slices.DeleteFunc(slices.Clone(past), outside)}
}

func (r record) ofDay(n *model.Node, m metrics.Metric) []minute {
	values := r.day.Minutes(n.ID, m, r.now)
	all, newest := make([]minute, len(values), len(values)+len(r.past)), r.now.Truncate(time.Minute)
	for back, v := range values {
		all[back] = minute{v, newest.Add(-time.Duration(back) * time.Minute)}
	}
	return all
}

// peaks has, besides the last day, the node's own busiest minutes.
func (r record) peaks(n *model.Node, m metrics.Metric) []minute {
	all := r.ofDay(n, m)
	for i := range r.past {
		in := &r.past[i]
		switch v, known := in.Value(n.Name, m); {
		case known && v.PeakAt != 0:
			all = append(all, minute{metrics.Minute{Mean: v.Peak, Seconds: 60}, time.Unix(v.PeakAt, 0)})
		case known && v.Seconds <= 90:
			all = append(all, minute{metrics.Minute{Mean: v.Mean, Seconds: min(v.Seconds, 60)}, in.From.Truncate(time.Minute)})
		}
	}
	return all
}

// together has, besides the last day, the busiest minutes of the cluster. They are the same for every node and metric.
func (r record) together(n *model.Node, m metrics.Metric) []minute {
	all := r.ofDay(n, m)
	for i := range r.past {
		if in := r.past[i].Busiest; in != nil {
			v, _ := in.Value(n.Name, m)
			all = append(all, minute{metrics.Minute{Mean: v.Mean, Seconds: min(v.Seconds, 60)}, in.From.Truncate(time.Minute)})
		}
	}
	return all
}

// busiest returns the minute with the most use. Weighing each by its watched seconds keeps a short burst from passing
// for a minute.
func busiest(minutes []minute) (peak Peak) {
	var most metrics.Minute
	for _, m := range minutes {
		more := m.Mean*m.Seconds - most.Mean*most.Seconds
		if m.Seconds < leastSeconds || more < 0 || (more == 0 && m.Seconds <= most.Seconds) {
			continue
		}
		most = m.Minute
		peak = Peak{Share: model.R(float64(m.Mean)), Minute: m.at, Seconds: m.Seconds}
	}
	return peak
}
