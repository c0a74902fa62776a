package topology

import (
	"slices"

	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

// painter draws one picture at one width.
type painter struct {
	*console.Env
	*Picture
	View
	width     int
	narrowest int // the least width of a card
}

// View is how a person looks at the whole picture.
type View struct {
	Selected string               // ID
	Faded    func(id string) bool // nil: no node is
}

// grid is a way to lay out cards.
type grid struct {
	rows    int // of cards
	depth   int // lines of a card below its name
	between int // empty lines between rows
	folding folding
}

func (g grid) height() int { return g.rows*(1+g.depth+g.between) - g.between }

// Sizes in cells.
const (
	cardGap     = 3
	groupGap    = 2
	cutGap      = 4
	stateCells  = 20 // of a card, besides its name
	longestName = 24
	widestCard  = 60
)

// mostWires is how many lines Fit gives to wires below boxes.
const mostWires = 5

// Fit draws the picture in at most height lines of width cells. What does not fit is folded, down to a single line.
func (p *Picture) Fit(e *console.Env, width, height int) []string {
	if height <= 0 || width <= 0 || len(p.Groups)+len(p.Links) == 0 {
		return nil
	}
	return newPainter(e, p, width, View{}).fitRouted(height)
}

// fit draws all but the routes.
func (d *painter) fit(height int) Drawing {
	frame := frameLines(d.Groups)
	// Cards give up meters for two wires; more wires get only what is spare.
	wires := min(d.wireCount(), max(height-frame-1-usualDepth, 2), mostWires)
	if len(d.Groups) == 0 {
		return d.wired(Drawing{}, height)
	}
	for _, g := range d.grids(height - frame - wires) {
		if boxes, fits := d.shelf(d.Groups, g); fits {
			return d.wired(boxes, min(height-boxes.Height(), mostWires))
		}
	}
	return Drawing{Block: draw.Drawn(d.list(height)...)}
}

// grids returns the layouts that are at most height lines high, the best first. Those that a large cluster changes
// between, as nodes get into trouble, are equally high.
func (d *painter) grids(height int) (grids []grid) {
	if height < 1 {
		return nil
	}
	full := d.depth()
	for rows := 1; rows*(1+full) <= height; rows++ {
		grids = append(grids, grid{rows: rows, depth: full})
	}
	low := min(height, 1+full)
	return append(grids,
		grid{rows: 1, depth: low - 1, folding: foldUsual},
		grid{rows: low, folding: foldUsual},
		grid{rows: height, folding: foldUsual},
		grid{rows: height, folding: foldUnusual},
	)
}

// depth returns the lines that a card of this picture has for meters, if they can stand in two columns.
func (d *painter) depth() int {
	if slices.ContainsFunc(d.Groups, func(g Group) bool { return g.Kind != Plain && g.Kind != Scattered }) {
		return usualDepth
	}
	return max(1, (d.mostMeters()+1)/2)
}

func (d *painter) mostMeters() (most int) {
	for _, g := range d.Groups {
		for _, s := range g.Segments {
			for i := range s.Cards {
				most = max(most, len(s.Cards[i].Meters))
			}
		}
	}
	return most
}

// Whole draws every node. It drops meters to stay within height, and is higher if that is not enough.
func (p *Picture) Whole(e *console.Env, width, height int, v View) Drawing {
	d := newPainter(e, p, width, v)
	var all Drawing
	for _, g := range []grid{{depth: max(d.depth(), d.mostMeters()), between: 1}, {depth: d.depth(), between: 1}, {depth: d.depth()}, {}} {
		if all = d.routed(d.wired(d.shelves(g), 2*d.wireCount())); all.Height() <= height {
			break
		}
	}
	return all
}

// shelves draws all groups side by side if they fit, and otherwise each segment below the other.
func (d *painter) shelves(g grid) Drawing {
	if boxes, fits := d.lowest(d.Groups, g); fits || len(d.Groups) == 0 {
		return boxes
	}
	var tiers []Drawing
	for _, group := range d.Groups {
		if group.Cut {
			tiers = append(tiers, Drawing{Block: draw.Drawn(d.Line(d.width).Fill(d.St.Crit, d.cut(&group), d.width).String())})
		}
		if boxes, fits := d.lowest([]Group{group}, g); fits {
			tiers = append(tiers, boxes)
			continue
		}
		var segments []Drawing
		inner := d.width - draw.BoxCells
		for _, s := range group.Segments {
			columns := max((inner-draw.BoxCells+cardGap)/(d.narrowest+cardGap), 1)
			g.rows = (len(s.Cards) + columns - 1) / columns
			segments = append(segments, d.segment(s, g, columns, (inner-draw.BoxCells+cardGap)/columns-cardGap, inner))
		}
		tiers = append(tiers, d.frame(&group, stacked(segments...), d.width))
	}
	return stacked(tiers...)
}

// lowest draws groups side by side in as few rows as possible.
func (d *painter) lowest(groups []Group, g grid) (Drawing, bool) {
	most := 0
	for i := range groups {
		most = max(most, len(groups[i].Cards()))
	}
	for g.rows = 1; g.rows <= most; g.rows++ {
		if boxes, fits := d.shelf(groups, g); fits {
			return boxes, true
		}
	}
	return Drawing{}, false
}

// frameLines returns the lines that borders take.
func frameLines(groups []Group) int {
	if slices.ContainsFunc(groups, func(g Group) bool { return len(g.Segments) > 1 }) {
		return 2 * draw.BoxLines
	}
	return draw.BoxLines
}

func newPainter(e *console.Env, p *Picture, width int, v View) *painter {
	name := 0
	for i := range p.Groups {
		if p.Groups[i].Kind == Plain && len(p.Groups) > 1 { // a source's state is short, so its name has room
			continue
		}
		for _, c := range p.Groups[i].Cards() {
			if c.ID != "" {
				name = max(name, draw.Cells(c.Name))
			}
		}
	}
	narrowest := min(stateCells+min(name, longestName), width-2*draw.BoxCells)
	return &painter{Env: e, Picture: p, View: v, width: width, narrowest: narrowest}
}

// gapBefore returns the cells between a group and the one on its left.
func gapBefore(g *Group) int {
	if g.Cut {
		return cutGap
	}
	return groupGap
}

// columns shares the width among the segments of all groups. It returns their numbers of columns and the width of a
// card, which is 0 if they do not fit.
func (d *painter) columns(groups []Group, g grid) (columns []int, cardWidth int) {
	room, used := d.width+gapBefore(&groups[0]), 0
	var wanted []int
	for i := range groups {
		room -= gapBefore(&groups[i]) + draw.BoxCells - cardGap
		if n := len(groups[i].Segments); n > 1 {
			room -= n*(draw.BoxCells+1-cardGap) + cardGap - 1
		}
		for _, s := range groups[i].Segments {
			least := max((g.folding.fewest(s.Cards)+g.rows-1)/g.rows, 1)
			columns, wanted, used = append(columns, least), append(wanted, (len(s.Cards)+g.rows-1)/g.rows), used+least
		}
	}
	most := room / max(d.narrowest+cardGap, 1)
	if used > most || d.narrowest <= 0 {
		return nil, 0
	}
	for grew := true; grew; {
		grew = false
		for i := range columns {
			if used < most && columns[i] < wanted[i] {
				columns[i]++
				used, grew = used+1, true
			}
		}
	}
	return columns, min(room/used-cardGap, widestCard)
}

// shelf draws groups side by side, if they fit.
func (d *painter) shelf(groups []Group, g grid) (Drawing, bool) {
	if len(groups) == 0 {
		return Drawing{}, false
	}
	columns, cardWidth := d.columns(groups, g)
	if cardWidth == 0 {
		return Drawing{}, false
	}
	height := g.height() + frameLines(groups)
	parts, x := make([]Drawing, 0, 2*len(groups)), 0
	for i := range groups {
		group := &groups[i]
		if i > 0 {
			parts, x = append(parts, d.gap(group, height)), x+gapBefore(group)
		}
		inside := d.inside(group, g, columns, cardWidth)
		inside.Block = d.Place(inside.Width(), height-draw.BoxLines, inside.Block)
		width := inside.Width() + draw.BoxCells
		if i == len(groups)-1 && cardWidth < widestCard {
			width = d.width - x // it takes the odd cells
		}
		parts, columns, x = append(parts, d.frame(group, inside, width)), columns[len(group.Segments):], x+width
	}
	all := beside(d.Kit, 0, parts...)
	all.Block = d.Place(d.width, height, all.Block)
	return all, true
}
