package topology

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/ui/draw"
)

// mostRoutes is how many routes Fit draws in a line each.
const mostRoutes = 5

// fitRouted draws the picture in at most height lines. The routes get one each if cards and wires keep theirs.
func (d *painter) fitRouted(height int) []string {
	boxes := frameLines(d.Groups) + 1 + usualDepth + min(d.wireCount(), 2)
	switch {
	case len(d.Routes) == 0 || height < 2:
		return d.fit(height).Lines()
	case len(d.Routes) > min(height-boxes, mostRoutes):
		summary := d.routeSummary(height - 1)
		return append(summary, d.fit(height-len(summary)).Lines()...)
	}
	return d.routed(d.fit(height - len(d.Routes))).Lines()
}

// pen has the strokes of a route. Writes are heavy.
type pen struct {
	along, down, branch, end string
	inset                    int // of the column in which it reaches a card, from the card's right end
}

func (d *painter) penOf(r *Route) pen {
	const aboveWord, aboveCount = 8, 2 // of the card's standing
	switch ascii := d.G == draw.ASCII; {
	case r.Kind == Reads && ascii:
		return pen{"-", "|", "+", "+", aboveCount}
	case r.Kind == Reads:
		return pen{"─", "│", "┬", "╮", aboveCount}
	case ascii:
		return pen{"=", "|", "+", "+", aboveWord}
	}
	return pen{"━", "┃", "┳", "┓", aboveWord}
}

// bus is a route, and the columns in which it goes down to its cards.
type bus struct {
	*Route
	pen
	drops []int // from left to right; none if it is said in words alone
}

// buses returns all routes. Lines to only some of the cards that get clients would say that the others get none: so a route
// reaches all its cards or none, and so do the routes for writes together.
func (d *painter) buses(spots []Spot) []bus {
	all := make([]bus, len(d.Routes))
	for i := range d.Routes {
		all[i] = d.busOf(&d.Routes[i], spots)
	}
	if slices.ContainsFunc(all, func(b bus) bool { return b.Kind != Reads && len(b.To) > 0 && len(b.drops) == 0 }) {
		for i := range all {
			all[i].drops = nil
		}
	}
	return all
}

func (d *painter) busOf(r *Route, spots []Spot) bus {
	b := bus{Route: r, pen: d.penOf(r)}
	for _, to := range r.To {
		i := slices.IndexFunc(spots, func(s Spot) bool { return s.ID == to.ID })
		if to.ID == "" || i < 0 || spots[i].Y >= frameLines(d.Groups) || !spots[i].topmost(spots) {
			return bus{Route: r}
		}
		b.drops = append(b.drops, spots[i].X+spots[i].Width-b.inset)
	}
	slices.Sort(b.drops)
	if len(b.drops) > 0 && d.routeWords(r, least).width() > wordsBefore(b.drops[0]) {
		return bus{Route: r}
	}
	return b
}

// topmost reports whether no other spot is above this one.
func (s *Spot) topmost(spots []Spot) bool {
	return !slices.ContainsFunc(spots, func(o Spot) bool { return o.Y < s.Y && o.X < s.X+s.Width && s.X < o.X+o.Width })
}

// wordsBefore returns the cells for words on the left of a drop.
func wordsBefore(column int) int { return column - 3 }

// routed draws the routes above a drawing, in a line each.
func (d *painter) routed(below Drawing) Drawing {
	if len(d.Routes) == 0 {
		return below
	}
	var lines []string
	var buses []bus
	first := d.width
	for _, b := range d.buses(below.Spots) { // those in words alone come first, where no drop crosses them
		if len(b.drops) > 0 {
			buses, first = append(buses, b), min(first, b.drops[0])
		} else {
			words := fitting(d.width-1, func(how detail) text { return d.routeWords(b.Route, how) })
			lines = append(lines, words.put(d.Line(d.width).To(1)).String())
		}
	}
	how := inFull
	for _, b := range buses {
		for how < least && d.routeWords(b.Route, how).width() > wordsBefore(first) {
			how++
		}
	}
	for i, b := range buses {
		lines = append(lines, d.busLine(&b, buses[:i], d.routeWords(b.Route, how).put(d.Line(wordsBefore(first)+1).To(1))))
	}
	return stacked(Drawing{Block: draw.Drawn(lines...)}, d.withArrows(below, buses))
}

// withArrows ends the drops on the boxes' top edge. If a title is in the way of one, none gets an arrow: its card would seem
// to be left out.
func (d *painter) withArrows(boxes Drawing, buses []bus) Drawing {
	lines := slices.Clone(boxes.Lines())
	for _, b := range buses {
		for _, x := range b.drops {
			if !draw.HasAt(boxes.Lines()[0], x, d.G.Box[4]) {
				return boxes
			}
			lines[0] = d.write(lines[0], x, text{{d.routeStyle(b.Route), d.G.Descending}})
		}
	}
	return Drawing{draw.Drawn(lines...), boxes.Spots}
}

// busLine draws a route from its words to its drops. Those of the earlier ones pass in front of it.
func (d *painter) busLine(b *bus, earlier []bus, words *draw.Line) string {
	st, last := d.routeStyle(b.Route), b.drops[len(b.drops)-1]
	start := words.At + 1
	line := d.write(d.Line(d.width).Append(words).String(), start, text{{st, strings.Repeat(b.along, last-start)}})
	for i := range earlier {
		for _, x := range earlier[i].drops {
			line = d.write(line, x, text{{d.routeStyle(earlier[i].Route), earlier[i].down}})
		}
	}
	for _, x := range b.drops[:len(b.drops)-1] {
		line = d.write(line, x, text{{st, b.branch}})
	}
	return d.write(line, last, text{{st, b.end}})
}
