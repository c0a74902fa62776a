package metrics

import (
	"time"

	"github.com/galeratop/galeratop/model"
)

// History is a ring buffer with one 4-byte point per tick, metric and node. It is not safe for concurrent use.
type History struct {
	depth int
	first uint64 // the first tick
	ticks uint64
	times []time.Time
	nodes map[string]*[numMetrics][]float32
}

// NewHistory returns a history that keeps depth ticks.
func NewHistory(depth int) *History {
	return &History{depth: depth, times: make([]time.Time, depth), nodes: make(map[string]*[numMetrics][]float32)}
}

// NewHistoryFrom is like NewHistory, but starts at the given tick.
func NewHistoryFrom(tick uint64, depth int) *History {
	h := NewHistory(depth)
	h.first, h.ticks = tick, tick
	return h
}

// noValue marks a tick at which a value was not known.
const noValue = float32(-1)

// Add appends one point per metric. An unreachable node leaves a gap.
func (h *History) Add(s *model.Snapshot) {
	at := int(h.ticks % uint64(h.depth))
	h.times[at] = s.At
	for _, series := range h.nodes {
		for m := range series {
			series[m][at] = noValue
		}
	}
	for _, n := range s.Nodes {
		series := h.nodes[n.ID]
		if series == nil {
			series = h.blank()
			h.nodes[n.ID] = series
		}
		if !n.Up() {
			continue
		}
		for m := range series {
			if v := metricOf[m](n); v.Known && v.V >= 0 {
				series[m][at] = float32(v.V)
			}
		}
	}
	h.ticks++
}

// Append adds all ticks of a newer history. Those that it has already dropped become a gap.
func (h *History) Append(newer *History) {
	kept := newer.ticks - uint64(newer.Len())
	for tick := range newer.ticks {
		h.Add(&model.Snapshot{})
		if tick < kept {
			continue
		}
		from, to := int(tick%uint64(newer.depth)), int((h.ticks-1)%uint64(h.depth))
		h.times[to] = newer.times[from]
		for id, points := range newer.nodes {
			series := h.nodes[id]
			if series == nil {
				series = h.blank()
				h.nodes[id] = series
			}
			for m := range series {
				series[m][to] = points[m][from]
			}
		}
	}
}

func (h *History) blank() *[numMetrics][]float32 {
	var series [numMetrics][]float32
	points := make([]float32, h.depth*int(numMetrics))
	for i := range points {
		points[i] = noValue
	}
	for m := range series {
		series[m] = points[m*h.depth : (m+1)*h.depth]
	}
	return &series
}

// Ticks returns the total number of ticks added.
func (h *History) Ticks() uint64 { return h.ticks }

// Len returns the number of ticks kept, at most the depth.
func (h *History) Len() int { return int(min(h.ticks-h.first, uint64(h.depth))) }

// Last copies the newest points of one metric into dst, the oldest first, and
// returns the part of dst that is filled. Unknown points are unknown Reals.
func (h *History) Last(node string, m Metric, dst []model.Real) []model.Real {
	series, n := h.nodes[node], min(len(dst), h.Len())
	if series == nil {
		return dst[:0]
	}
	for i := range n {
		tick := h.ticks - uint64(n) + uint64(i)
		v := series[m][tick%uint64(h.depth)]
		dst[i] = model.Real{V: float64(v), Known: v != noValue}
		if !dst[i].Known {
			dst[i].V = 0
		}
	}
	return dst[:n]
}

// Time returns when the tick was taken that lies back ticks before the newest; zero if that is not known.
func (h *History) Time(back int) time.Time {
	if back < 0 || back >= h.Len() {
		return time.Time{}
	}
	return h.times[(h.ticks-1-uint64(back))%uint64(h.depth)]
}
