package draw

import (
	"math"
	"slices"

	"github.com/galeratop/galeratop/model"
)

// Spark appends a sparkline scaled from 0 to top, newest point on the right. Unknown points leave a gap and 0 gets the
// lowest block, so missing data and zero look different.
func (l *Line) Spark(st Style, points []model.Real, width int, top float64) *Line {
	width = min(width, l.Left())
	if width <= 0 {
		return l
	}
	points = points[max(0, len(points)-width):]
	l.Fill("", " ", width-len(points))
	l.Begin(st)
	for _, p := range points {
		p.V = min(p.V, top) * (1 - l.g.sparkGap)
		l.Buf = append(l.Buf, l.g.Bar(p, top, 0)...)
	}
	l.End(st)
	l.At += len(points)
	return l
}

// Bar returns the block for one point; floor is how many eighths lie below it.
func (g *Glyphs) Bar(p model.Real, top float64, floor int) string {
	if !p.Known {
		return g.gap
	}
	steps := len(g.Spark)
	h := 0
	if p.V > 0 && top > 0 {
		h = int(math.Ceil(p.V / top * float64(steps)))
	}
	h = max(1, h-floor)
	return g.Spark[min(h, steps)-1]
}

// Graph returns a function that gives each point's glyph in one row of a multi-row graph. Row 0 is the top.
func Graph(g *Glyphs, points []model.Real, top float64, row, rows int) func(int) string {
	steps := len(g.Spark)
	floor := (rows - 1 - row) * steps
	first := slices.IndexFunc(points, func(p model.Real) bool { return p.Known })
	return func(i int) string {
		p := points[i]
		if !p.Known && first >= 0 && i > first {
			return g.Dot // an empty column would look like zero
		}
		if !p.Known {
			return " "
		}
		h := 0
		if p.V > 0 && top > 0 {
			h = min(int(math.Ceil(p.V/top*float64(steps*rows))), steps*rows)
		}
		if floor == 0 {
			h = max(h, 1)
		}
		if h <= floor {
			return " "
		}
		return g.Spark[min(h-floor, steps)-1]
	}
}

// Peak returns the highest known point, or least if that is higher.
func Peak(points []model.Real, least float64) float64 {
	top := least
	for _, p := range points {
		if p.Known {
			top = max(top, p.V)
		}
	}
	return top
}

// RoundTop rounds a scale's top up to 1, 2 or 5 times a power of ten, so that it
// seldom changes.
func RoundTop(v float64) float64 {
	if v <= 0 {
		return 1
	}
	unit := math.Pow(10, math.Floor(math.Log10(v)))
	for _, m := range []float64{1, 2, 5} {
		if v <= m*unit*(1+1e-9) {
			return m * unit
		}
	}
	return 10 * unit
}

// Meter appends a bar that is filled to a share between 0 and 1, to the nearest half cell. Only 1 fills it. It is thin,
// so that the bars of neighbouring rows stay apart.
func (l *Line) Meter(full, empty Style, share float64, width int) *Line {
	width = min(width, l.Left())
	halves := 0
	switch {
	case share >= 1:
		halves = 2 * width
	case share > 0:
		halves = min(int(math.Round(2*share*float64(width))), 2*width-1)
	}
	l.Fill(full, l.g.meterFull, halves/2).Fill(full, l.g.meterHalf, halves%2)
	return l.Fill(empty, l.g.meterEmpty, width-(halves+1)/2)
}
