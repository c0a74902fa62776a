package headroom

import (
	"fmt"
	"slices"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/longterm"
	"github.com/galeratop/galeratop/model/metrics"
)

// Week is what seven days were like. A figure is unknown if too little of them was watched.
type Week struct {
	From    time.Time  `json:"from"`
	Queries model.Real `json:"queries_per_s,omitzero"`
	Writes  model.Real `json:"writes_per_s,omitzero"`
	// CPU is the busiest minute of a day on the busiest node: the median of the week's days, which one incident leaves.
	CPU model.Real `json:"cpu_share,omitzero"`
	// Disk is the fullest file system, and Data the size of all tables, at the week's end.
	Disk model.Real `json:"disk_share,omitzero"`
	Data model.Real `json:"data_bytes,omitzero"`
}

// Forecast is when a resource runs out if it keeps growing as it has.
type Forecast struct {
	Of      model.Resource `json:"resource"`
	At      time.Time      `json:"at"`
	Weeks   int            `json:"weeks"` // that it rests on
	Now     float64        `json:"share"`
	PerWeek float64        `json:"share_per_week"`
}

// weeksOf cuts the days before today into weeks, the oldest first.
func weeksOf(past []longterm.Interval, now time.Time) (weeks []Week) {
	for to := now.Truncate(longterm.Day); len(past) > 0 && to.Add(-5*longterm.Day).After(past[0].From); {
		from := to.Add(-longterm.Week)
		days := slices.DeleteFunc(slices.Clone(past), func(i longterm.Interval) bool {
			return i.From.Before(from) || i.To.After(to)
		})
		weeks, to = append(weeks, weekOf(from, days)), from
	}
	slices.Reverse(weeks)
	return weeks
}

func weekOf(from time.Time, days []longterm.Interval) Week {
	const least = 0.8 // With less, the mean depends on which days are missing.
	week, sum := Week{From: from}, longterm.Sum(days)
	if sum.DataBytes > 0 {
		week.Data = model.R(float64(sum.DataBytes))
	}
	var peaks []float64
	for i := range days {
		if cpu := highest(&days[i], metrics.CPU); cpu.Known {
			peaks = append(peaks, cpu.V)
		}
		if disk := highest(&days[i], metrics.DiskUsed); disk.Known {
			week.Disk = disk
		}
	}
	if float64(sum.Watched-sum.Unseen) < least*longterm.Week.Seconds() {
		return week
	}
	week.Queries, week.Writes = sum.Total(metrics.Questions), sum.Total(metrics.Replicated)
	if len(peaks) > 0 {
		slices.Sort(peaks)
		week.CPU = model.R(peaks[len(peaks)/2])
	}
	return week
}

func highest(in *longterm.Interval, m metrics.Metric) (most model.Real) {
	for node := range in.Nodes {
		if v, known := in.Value(node, m); known && v.PeakAt != 0 {
			most = model.R(max(most.V, float64(v.Peak)))
		}
	}
	return most
}

func forecasts(weeks []Week) (all []Forecast) {
	for _, r := range []struct {
		of    model.Resource
		limit float64
		share func(Week) model.Real
	}{
		{CPU, fullCPU, func(w Week) model.Real { return w.CPU }},
		{model.Room, 1, func(w Week) model.Real { return w.Disk }},
	} {
		const horizon = 104 // weeks
		f, steady := trendOf(weeks, r.share)
		left := (r.limit - f.Now) / f.PerWeek
		if steady && left > 0 && left <= horizon {
			f.Of = r.of
			f.At = weeks[len(weeks)-1].From.Add(time.Duration((1 + left) * float64(longterm.Week)))
			all = append(all, f)
		}
	}
	return all
}

// trendOf fits a line to the weeks. It is steady if it explains them, and no single step makes much of its rise.
func trendOf(weeks []Week, share func(Week) model.Real) (f Forecast, steady bool) {
	const leastWeeks, explained, largestStep = 5, 0.9, 0.4
	var x, y, xx, xy, yy, n, step, last float64
	first := -1
	for i, w := range weeks {
		v, at := share(w), float64(i)
		if !v.Known {
			continue
		}
		if first < 0 {
			first = i
		} else {
			step = max(step, (v.V-f.Now)/(at-last))
		}
		x, y, xx, xy, yy, n = x+at, y+v.V, xx+at*at, xy+at*v.V, yy+v.V*v.V, n+1
		f.Now, last = v.V, at
	}
	if n < leastWeeks || int(last) != len(weeks)-1 {
		return f, false
	}
	covariance := n*xy - x*y
	f.Weeks, f.PerWeek = len(weeks)-first, covariance/(n*xx-x*x)
	fits := f.PerWeek*covariance >= explained*(n*yy-y*y)
	return f, f.PerWeek > 0 && fits && step <= largestStep*f.PerWeek*float64(f.Weeks-1)
}

// Outlook says when something runs out, and on what basis. It is empty without weeks.
func (l *Load) Outlook() (lines []string) {
	for _, f := range l.Forecasts {
		what := "The fullest disk will be full"
		if f.Of == CPU {
			what = "The CPU will be " + humanize.Percent(fullCPU) + " busy in a usual day's busiest minute"
		}
		const form = "%s around %s: it is at %s, and has risen steadily for %d weeks, by %.1f points a week."
		date := f.At.Local().Format(time.DateOnly)
		lines = append(lines, fmt.Sprintf(form, what, date, humanize.Percent(f.Now), f.Weeks, 100*f.PerWeek))
	}
	if lines == nil && len(l.Weeks) > 0 {
		return []string{"No date of running out: neither CPU nor disk space is known to rise steadily, over five weeks " +
			"or more, towards a limit within two years."}
	}
	return lines
}

// GrowthTable returns a header, and a row for each week with the newest first. It is nil without weeks.
func (l *Load) GrowthTable() [][]string {
	if len(l.Weeks) == 0 {
		return nil
	}
	cell := func(v model.Real, format func(float64) string) string {
		if !v.Known {
			return "-"
		}
		return format(v.V)
	}
	bytes := func(v float64) string { return humanize.Bytes(int64(v)) }
	rows := [][]string{{"week from", "queries/s", "writes/s", "CPU at peak", "disk", "data"}}
	for _, w := range slices.Backward(l.Weeks) {
		rows = append(rows, []string{
			w.From.Format(time.DateOnly), cell(w.Queries, model.Amount), cell(w.Writes, model.Amount),
			cell(w.CPU, humanize.Percent), cell(w.Disk, humanize.Percent), cell(w.Data, bytes),
		})
	}
	return rows
}
