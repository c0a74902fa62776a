// Package bands draws active sessions, stacked by what they wait for. Each band has its own glyph, so that it can be
// read without colour.
package bands

import (
	"math"

	"github.com/galeratop/galeratop/internal/clue/activity"
	"github.com/galeratop/galeratop/ui/draw"
)

// LeastTop is the lowest top of a scale, so that a calm server looks calm.
const LeastTop = 20

// Look returns the glyph and the style of a band.
func Look(k draw.Kit, kind activity.Kind) (string, draw.Style) {
	glyphs := [activity.Kinds]string{"█", "▓", "▒"}
	if k.G == draw.ASCII {
		glyphs = [activity.Kinds]string{"#", "L", "G"}
	}
	return glyphs[kind], [activity.Kinds]draw.Style{k.St.Load, k.St.GraphCrit, k.St.GraphWarn}[kind]
}

// At returns the band that has most of a cell, which stands for size sessions, and how full the cell is.
func At(load activity.Load, cell int, size float64) (most activity.Kind, full float64) {
	var parts activity.Load
	from, below := float64(cell)*size, 0.0
	for kind := range activity.Kinds {
		parts[kind] = max(min(below+load[kind], from+size)-max(below, from), 0)
		below += load[kind]
		if parts[kind] > parts[most] {
			most = kind
		}
	}
	return most, parts.Total() / size
}

// Meter appends a bar that is full at top sessions. While nobody waits, it is as thin as the other meters.
func Meter(k draw.Kit, l *draw.Line, load activity.Load, top float64, cells int) {
	size := top / float64(cells)
	working := int(math.Round(load[activity.Working] / size))
	l.Meter(k.St.Load, k.St.Border, 1, working)
	cell := working
	for ; cell < cells; cell++ {
		kind, full := At(load, cell, size)
		if full < 0.5 {
			break
		}
		glyph, st := Look(k, kind)
		l.Put(st, glyph)
	}
	l.Meter(k.St.Load, k.St.Border, 0, cells-cell)
}
