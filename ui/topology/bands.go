package topology

import (
	"math"

	"github.com/galeratop/galeratop/model/threads"
	"github.com/galeratop/galeratop/ui/draw"
)

// This file draws active sessions, stacked by what they wait for. Each band has its own glyph, so that it can be
// read without colour.

// LeastTop is the lowest top of a scale, so that a calm server looks calm.
const LeastTop = 20

// BandLook returns the glyph and the style of a band.
func BandLook(k draw.Kit, kind threads.LoadKind) (string, draw.Style) {
	glyphs := [threads.LoadKinds]string{"█", "▓", "▒"}
	if k.G == draw.ASCII {
		glyphs = [threads.LoadKinds]string{"#", "L", "G"}
	}
	return glyphs[kind], [threads.LoadKinds]draw.Style{k.St.Load, k.St.GraphCrit, k.St.GraphWarn}[kind]
}

// BandAt returns the band that has most of a cell, which stands for size sessions, and how full the cell is.
func BandAt(load threads.Load, cell int, size float64) (most threads.LoadKind, full float64) {
	var parts threads.Load
	from, below := float64(cell)*size, 0.0
	for kind := range threads.LoadKinds {
		parts[kind] = max(min(below+load[kind], from+size)-max(below, from), 0)
		below += load[kind]
		if parts[kind] > parts[most] {
			most = kind
		}
	}
	return most, parts.Total() / size
}

// BandMeter appends a bar that is full at top sessions. While nobody waits, it is as thin as the other meters.
func BandMeter(k draw.Kit, l *draw.Line, load threads.Load, top float64, cells int) {
	size := top / float64(cells)
	working := int(math.Round(load[threads.Working] / size))
	l.Meter(k.St.Load, k.St.Border, 1, working)
	cell := working
	for ; cell < cells; cell++ {
		kind, full := BandAt(load, cell, size)
		if full < 0.5 {
			break
		}
		glyph, st := BandLook(k, kind)
		l.Put(st, glyph)
	}
	l.Meter(k.St.Load, k.St.Border, 0, cells-cell)
}
