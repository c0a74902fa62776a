package console

import (
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/metrics"
	"github.com/galeratop/galeratop/ui/draw"
)

// plotSpans are the spans of the graphs, in ticks. None is more than twice the one before, so history fills at least
// half of a graph; and they are few, so that the scale seldom changes.
var plotSpans = []int{3, 5, 10, 20, 30, 60, 120, 180, 300}

// plotTicks returns the shortest span that holds all history, or else the longest. It is the same for every graph.
func (e *Env) plotTicks() int {
	for _, ticks := range plotSpans {
		if ticks >= e.HistoryLen() {
			return ticks
		}
	}
	return plotSpans[len(plotSpans)-1]
}

// PlotSpan returns the time from the left end of a Plot to its right end.
func (e *Env) PlotSpan() time.Duration {
	if e.Span > 0 {
		return e.Span
	}
	h, behind := e.past()
	ticks := e.plotTicks()
	span, steps := time.Duration(ticks)*e.Snap.Interval, min(ticks, e.HistoryLen())-1
	oldest := h.Time(behind + steps)
	if steps < 1 || oldest.IsZero() {
		return span
	}
	// The interval may have been changed, or the console suspended.
	measured := h.Time(behind).Sub(oldest) + time.Duration(ticks-steps)*e.Snap.Interval
	if measured > 0 && (measured-span).Abs() > max(span/5, e.Snap.Interval) {
		return measured
	}
	return span
}

// PlotSpanLabel formats PlotSpan, such as "20s", "5m" or "24h".
func (e *Env) PlotSpanLabel() string {
	if e.Span > 0 {
		return e.SpanLabel()
	}
	return draw.Coarse(e.PlotSpan())
}

// Plot returns a metric of some nodes over PlotSpan, as exactly columns points with the newest last. A point is the
// mean of the nodes' sum, or their maximum if most is set. The span starts short and widens as history grows.
func (e *Env) Plot(of []*model.Node, m metrics.Metric, columns int, most bool) []model.Real {
	return e.plot(of, m, columns, most, scrolledTo)
}

// PlotToScale is Plot for a graph with a time axis: it scrolls on every tick, so its newest bar is never wider than its time.
func (e *Env) PlotToScale(of []*model.Node, m metrics.Metric, columns int, most bool) []model.Real {
	return e.plot(of, m, columns, most, func(now, _, _ int) int { return now })
}

func (e *Env) plot(of []*model.Node, m metrics.Metric, columns int, most bool, end func(now, span, columns int) int) []model.Real {
	out := make([]model.Real, max(0, columns))
	if e.Span > 0 {
		e.plotLong(out, of, m, most)
		return out
	}
	h, behind := e.past()
	now, span := int(h.Ticks())-behind, e.plotTicks() //nolint:gosec // a console does not run for billions of years
	if now <= 0 || columns <= 0 {
		return out
	}
	// Columns start at fixed ticks, so the graph scrolls only when one is full.
	last := (end(now, span, columns)*columns - 1) / span
	start := func(column int) int { return column * span / columns }
	values := e.combined(of, m, now-start(max(0, last-columns+1)), most)
	first := now - len(values)
	for i := range out {
		column := last - columns + 1 + i
		from := start(column)
		to := min(max(start(column+1), from+1), now) // a tick takes several columns while the span is short
		switch {
		case from >= now: // the newest bar is wider until the graph scrolls
			out[i] = out[i-1]
		case column >= 0 && to > first:
			out[i] = summary(values[max(0, from-first):to-first], most)
		}
	}
	return out
}

// scrolledTo returns the tick at the right end of a graph. Scrolling redraws all of it, so a young graph, whose columns are
// short, scrolls by several at once: it leaves room for the next few ticks.
func scrolledTo(now, span, columns int) int {
	const longestStep = 5
	step := min(span/4, longestStep)
	young := now < span
	if !young || step <= 1 || step*columns <= span || columns < longestStep {
		return now
	}
	return (now + step - 1) / step * step
}

// plotLong spreads the minutes of Span over out.
func (e *Env) plotLong(out []model.Real, of []*model.Node, m metrics.Metric, most bool) {
	if len(out) == 0 {
		return
	}
	for _, n := range of {
		points := e.LongHistory(n, m, len(out))
		for i := 0; i < len(out) && len(points) > 0; i++ {
			combine(&out[i], points[i*len(points)/len(out)], most)
		}
	}
}

// combined returns the sum or the maximum over nodes for each of the last ticks, as far as history reaches. The
// slice is valid until the next call.
func (e *Env) combined(of []*model.Node, m metrics.Metric, ticks int, most bool) []model.Real {
	e.sums = append(e.sums[:0], make([]model.Real, max(0, min(ticks, e.HistoryLen())))...)
	out := e.sums
	for _, n := range of {
		points := e.History(n.ID, m, len(out))
		for i, v := range points {
			combine(&out[len(out)-len(points)+i], v, most)
		}
	}
	return out
}

func combine(into *model.Real, v model.Real, most bool) {
	switch {
	case !v.Known:
	case most:
		*into = model.R(max(into.V, v.V))
	default:
		*into = model.R(into.V + v.V)
	}
}

// summary returns the mean or the maximum of the known values.
func summary(values []model.Real, most bool) (out model.Real) {
	known := 0
	for _, v := range values {
		if v.Known {
			known++
		}
		combine(&out, v, most)
	}
	if !most && known > 1 {
		out.V /= float64(known)
	}
	return out
}
