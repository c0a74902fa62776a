package metrics

import (
	"time"

	"github.com/galeratop/galeratop/model"
)

// Day holds per-minute means for the last 24 hours. Minutes can be filled in any order. It is not safe for concurrent
// use.
type Day struct {
	hours  map[int64]map[string]*dayHour   // by hours since 1970, then by node
	minute int64                           // the current minute
	counts map[string]*[numMetrics]float32 // samples in the current minute
	last   time.Time                       // of the previous snapshot
}

// DaySpan is the period that a Day covers.
const DaySpan = 24 * time.Hour

type dayHour [numMetrics][60]Minute

// Minute is what is known of one metric in one minute.
type Minute struct {
	Mean float32
	// Seconds is how much of the minute was watched. It is 0 for a gap, and for a value that was filled in.
	Seconds float32
}

// NewDay returns an empty Day.
func NewDay() *Day {
	return &Day{hours: make(map[int64]map[string]*dayHour), counts: make(map[string]*[numMetrics]float32)}
}

// at returns the slot for a minute, allocating it if needed.
func (d *Day) at(node string, m Metric, minute int64) *Minute {
	nodes := d.hours[minute/60]
	if nodes == nil {
		nodes = make(map[string]*dayHour)
		d.hours[minute/60] = nodes
	}
	h := nodes[node]
	if h == nil {
		h = new(dayHour)
		for m := range h {
			for i := range h[m] {
				h[m][i].Mean = noValue
			}
		}
		nodes[node] = h
	}
	return &h[m][minute%60]
}

// Add includes a snapshot in the mean of its minute.
func (d *Day) Add(s *model.Snapshot) {
	if s.At.IsZero() {
		return
	}
	step := s.At.Sub(d.last)
	if step < 0 || step > 5*max(s.Interval, time.Second) { // nobody watched in between
		step = s.Interval
	}
	d.last = s.At
	minute := s.At.Unix() / 60
	if minute != d.minute {
		d.minute = minute
		clear(d.counts)
		for hour := range d.hours {
			if hour < minute/60-int64(DaySpan/time.Hour) {
				delete(d.hours, hour)
			}
		}
	}
	for _, n := range s.Nodes {
		if !n.Up() {
			continue
		}
		counts := d.counts[n.ID]
		if counts == nil {
			counts = new([numMetrics]float32)
			d.counts[n.ID] = counts
		}
		for m := range numMetrics {
			v := metricOf[m](n)
			if !v.Known || v.V < 0 {
				continue
			}
			at := d.at(n.ID, m, minute)
			if counts[m]++; counts[m] == 1 {
				*at = Minute{}
			}
			at.Mean += (float32(v.V) - at.Mean) / counts[m]
			at.Seconds = min(at.Seconds+float32(step.Seconds()), 60)
		}
	}
}

// Fill sets the value of a minute, unless that was watched for as long already.
func (d *Day) Fill(node string, m Metric, at time.Time, v Minute) {
	if p := d.at(node, m, at.Unix()/60); v.Mean >= 0 && (p.Mean == noValue || v.Seconds > p.Seconds) {
		*p = v
	}
}

// Merge fills d from o.
func (d *Day) Merge(o *Day) {
	for hour, nodes := range o.hours {
		for node, h := range nodes {
			for m := range numMetrics {
				for i, v := range h[m] {
					d.Fill(node, m, time.Unix((hour*60+int64(i))*60, 0), v)
				}
			}
		}
	}
}

// Minutes returns the minutes of the day up to until, the newest first.
func (d *Day) Minutes(node string, m Metric, until time.Time) []Minute {
	all := make([]Minute, DaySpan/time.Minute)
	for back := range all {
		minute := until.Unix()/60 - int64(back)
		if h := d.hours[minute/60][node]; h != nil {
			all[back] = h[m][minute%60]
		}
	}
	return all
}

// Columns fills dst with the latest points up to until, each the mean over the given minutes. Buckets have fixed
// boundaries, so a graph does not move until a column is full.
func (d *Day) Columns(node string, m Metric, until time.Time, minutes int, dst []model.Real) []model.Real {
	last := until.Unix() / 60 / int64(minutes)
	for i := range dst {
		first := (last - int64(len(dst)-1-i)) * int64(minutes)
		sum, n := 0.0, 0
		for minute := first; minute < first+int64(minutes) && minute <= until.Unix()/60; minute++ {
			if h := d.hours[minute/60][node]; h != nil && h[m][minute%60].Mean != noValue {
				sum, n = sum+float64(h[m][minute%60].Mean), n+1
			}
		}
		if dst[i] = (model.Real{}); n > 0 {
			dst[i] = model.R(sum / float64(n))
		}
	}
	return dst
}
