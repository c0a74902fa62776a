package headroom

import (
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/metrics"
)

// The resources whose use is measured over time.
const (
	CPU         model.Resource = "cpu"
	DiskTime    model.Resource = "disk_time"
	Appliers    model.Resource = "appliers"
	FlowControl model.Resource = "flow_control"
)

// gauge says how such a resource is measured.
type gauge struct {
	of     model.Resource
	name   string
	metric metrics.Metric
	// limit is the share at which it is used up. A node that pauses the cluster is at its limit long before 100%.
	limit  float64
	onHost bool
}

var gauges = []gauge{
	{CPU, "CPU", metrics.CPU, 1, true},
	{DiskTime, "disk time", metrics.DiskTime, 1, true},
	{Appliers, "appliers", metrics.AppliersBusy, 1, false},
	{FlowControl, "flow control", metrics.PauseCaused, 0.1, false},
}

// Gap is why a figure was not measured.
type Gap string

// The reasons for a missing figure.
const (
	NoAnswer     Gap = "no_answer"
	NoHostAccess Gap = "no_host_access"
	NotReported  Gap = "not_reported"
	TooShort     Gap = "too_short"
)

// leastSeconds is how much of a minute must have been watched for its mean to count.
const leastSeconds = 2

// Peak is the use of one resource of one node in its busiest minute. If Gap is set, it has no figures.
type Peak struct {
	Node  string         `json:"node"`
	Of    model.Resource `json:"resource"`
	Share model.Real     `json:"share,omitzero"`
	// Minute is when that minute began. It is zero for what is used now, such as disk space.
	Minute time.Time `json:"minute,omitzero"`
	// Seconds is how much of the minute was watched.
	Seconds float32 `json:"measured_s,omitempty"`
	Gap     Gap     `json:"not_measured,omitempty"`
}

// Load says what limits the growth of a cluster. It holds measured figures, and no forecast.
type Load struct {
	// Peaks has CPU, disk time, appliers and flow control for each member, in this order.
	Peaks [][]Peak `json:"peaks"`
	// Nearest is the measured resource that is nearest to its limit, those of Of included.
	Nearest  Peak     `json:"nearest,omitzero"`
	Takeover Takeover `json:"takeover"`
}

// Measure finds the busiest minutes of the members in the day up to a snapshot.
func Measure(s *model.Snapshot, day *metrics.Day) *Load {
	load, nearest := &Load{Takeover: takeover(s.Members(), day)}, 0.0
	consider := func(p Peak, limit float64) {
		if p.Share.V/limit > nearest {
			load.Nearest, nearest = p, p.Share.V/limit
		}
	}
	for _, n := range s.Members().Nodes {
		peaks := make([]Peak, len(gauges))
		for i, g := range gauges {
			peaks[i] = busiest(day.Minutes(n.ID, g.metric, s.At), s.At)
			peaks[i].Node, peaks[i].Of = n.Name, g.of
			if !peaks[i].Share.Known {
				peaks[i].Gap = g.whyMissing(n)
			}
			consider(peaks[i], g.limit)
		}
		load.Peaks = append(load.Peaks, peaks)
		for _, l := range Of(n) {
			if l.Most > 0 {
				consider(Peak{Node: n.Name, Of: l.Of, Share: model.R(l.Share())}, 1)
			}
		}
	}
	return load
}

// busiest returns the minute with the most use. Weighing each by its watched seconds keeps a short burst from passing
// for a minute.
func busiest(minutes []metrics.Minute, now time.Time) (peak Peak) {
	var most metrics.Minute
	for back, m := range minutes {
		more := m.Mean*m.Seconds - most.Mean*most.Seconds
		if m.Seconds < leastSeconds || more < 0 || (more == 0 && m.Seconds <= most.Seconds) {
			continue
		}
		most = m
		began := now.Truncate(time.Minute).Add(-time.Duration(back) * time.Minute)
		peak = Peak{Share: model.R(float64(m.Mean)), Minute: began, Seconds: m.Seconds}
	}
	return peak
}

func (g gauge) whyMissing(n *model.Node) Gap {
	switch {
	case !n.Up():
		return NoAnswer
	case g.onHost && (n.Host == nil || n.Host.Error != ""):
		return NoHostAccess
	case g.metric.Of(n).Known || n.Rates.Interval == 0 || (g.onHost && n.Host.Span == 0):
		return TooShort
	}
	return NotReported
}
