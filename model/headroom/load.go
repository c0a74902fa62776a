package headroom

import (
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/longterm"
	"github.com/galeratop/galeratop/model/metrics"
)

// The resources whose use is measured over time.
const (
	CPU         model.Resource = "cpu"
	DiskTime    model.Resource = "disk_time"
	Appliers    model.Resource = "appliers"
	FlowControl model.Resource = "flow_control"
	LockWaits   model.Resource = "lock_waits"  // sessions that wait for a lock
	CommitTime  model.Resource = "commit_time" // milliseconds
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

// waits have no limit. They tell what a busy minute cost the clients.
var waits = []gauge{
	{of: LockWaits, name: "lock waits", metric: metrics.LockWaits},
	{of: CommitTime, name: "commit time", metric: metrics.CommitTime},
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
	// Amount takes the place of Share for what has no limit.
	Amount model.Real `json:"amount,omitzero"`
	// Minute is when that minute began. It is zero for what is used now, such as disk space.
	Minute time.Time `json:"minute,omitzero"`
	// Seconds is how much of the minute was watched.
	Seconds float32 `json:"measured_s,omitempty"`
	Gap     Gap     `json:"not_measured,omitempty"`
}

// Load says what limits the growth of a cluster.
type Load struct {
	// Peaks has CPU, disk time, appliers and flow control for each member, in this order.
	Peaks [][]Peak `json:"peaks"`
	// Nearest is the measured resource that is nearest to its limit, those of Of included.
	Nearest  Peak     `json:"nearest,omitzero"`
	Takeover Takeover `json:"takeover"`
	// Waits has lock waits and commit time for each member.
	Waits [][]Peak `json:"waits,omitempty"`
	// Since is where the history begins in which the peaks were looked for. It is zero without one.
	Since     time.Time  `json:"since,omitzero"`
	Weeks     []Week     `json:"weeks,omitempty"`
	Forecasts []Forecast `json:"forecasts,omitempty"`

	now time.Time
}

// Measure finds the busiest minutes of the members up to a snapshot: in its day, and in the days of the history.
func Measure(s *model.Snapshot, day *metrics.Day, past []longterm.Interval) *Load {
	known := recordOf(s.At, day, past)
	load, nearest := &Load{Takeover: takeover(s.Members(), known), Weeks: weeksOf(past, s.At), now: s.At}, 0.0
	load.Forecasts = forecasts(load.Weeks)
	if len(known.past) > 0 {
		load.Since = known.past[0].From
	}
	consider := func(p Peak, limit float64) {
		if p.Share.V/limit > nearest {
			load.Nearest, nearest = p, p.Share.V/limit
		}
	}
	for _, n := range s.Members().Nodes {
		peaks, waited := make([]Peak, len(gauges)), make([]Peak, len(waits))
		for i, g := range gauges {
			peaks[i] = g.peak(n, known)
			consider(peaks[i], g.limit)
		}
		for i, g := range waits {
			waited[i] = g.peak(n, known)
			waited[i].Amount, waited[i].Share = waited[i].Share, model.Real{}
		}
		load.Peaks, load.Waits = append(load.Peaks, peaks), append(load.Waits, waited)
		for _, l := range Of(n) {
			if l.Most > 0 {
				consider(Peak{Node: n.Name, Of: l.Of, Share: model.R(l.Share())}, 1)
			}
		}
	}
	return load
}

func (g gauge) peak(n *model.Node, known record) Peak {
	p := busiest(known.peaks(n, g.metric))
	p.Node, p.Of = n.Name, g.of
	if !p.Share.Known {
		p.Gap = g.whyMissing(n)
	}
	return p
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
