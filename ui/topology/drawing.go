package topology

import (
	"slices"

	"github.com/galeratop/galeratop/ui/draw"
)

// Spot is the rectangle in which a card or the end of a link is drawn.
type Spot struct {
	ID                  string // of the node; "" if it stands for none, or for several
	Name                string
	X, Y, Width, Height int
}

// Drawing is a block that knows where its nodes are.
type Drawing struct {
	draw.Block
	Spots []Spot // in reading order, box by box
}

func moved(spots []Spot, x, y int) []Spot {
	spots = slices.Clone(spots)
	for i := range spots {
		spots[i].X += x
		spots[i].Y += y
	}
	return spots
}

// beside puts drawings side by side.
func beside(k draw.Kit, gap int, parts ...Drawing) (all Drawing) {
	if len(parts) == 1 {
		return parts[0]
	}
	blocks, x := make([]draw.Block, len(parts)), 0
	for i, p := range parts {
		blocks[i], all.Spots = p.Block, append(all.Spots, moved(p.Spots, x, 0)...)
		x += p.Width() + gap
	}
	all.Block = k.Row(gap, blocks...)
	return all
}

// stacked puts drawings of one width below each other.
func stacked(tiers ...Drawing) (all Drawing) {
	var lines []string
	for _, t := range tiers {
		all.Spots = append(all.Spots, moved(t.Spots, 0, len(lines))...)
		lines = append(lines, t.Lines()...)
	}
	all.Block = draw.Drawn(lines...)
	return all
}

func boxed(k draw.Kit, f draw.Frame, inside Drawing) Drawing {
	return Drawing{k.Box(f, inside.Block), moved(inside.Spots, draw.BoxCells/2, draw.BoxLines/2)}
}

// Find returns the spot of a node.
func (d *Drawing) Find(id string) (Spot, bool) {
	i := slices.IndexFunc(d.Spots, func(s Spot) bool { return s.ID == id })
	if id == "" || i < 0 {
		return Spot{}, false
	}
	return d.Spots[i], true
}

// At returns the ID of the node that is drawn at a cell, or "".
func (d *Drawing) At(x, y int) string {
	for _, s := range d.Spots {
		if x >= s.X && x < s.X+s.Width && y >= s.Y && y < s.Y+s.Height {
			return s.ID
		}
	}
	return ""
}

// Order returns the IDs of the nodes that pass a test, each once, in reading order.
func (d *Drawing) Order(wanted func(id string) bool) (ids []string) {
	for _, s := range d.Spots {
		if s.ID != "" && wanted(s.ID) && !slices.Contains(ids, s.ID) {
			ids = append(ids, s.ID)
		}
	}
	return ids
}

// Nearest returns the node among some that is closest to another in the next row down (1) or up (-1), or "".
func (d *Drawing) Nearest(id string, direction int, among []string) (nearest string) {
	from, found := d.Find(id)
	var rows, columns int
	for _, other := range among {
		s, _ := d.Find(other)
		down, across := (s.Y-from.Y)*direction, max(s.X-from.X, from.X-s.X)
		closer := nearest == "" || down < rows || down == rows && across < columns
		if found && down > 0 && closer {
			nearest, rows, columns = other, down, across
		}
	}
	return nearest
}
