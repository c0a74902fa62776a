package topology

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

// title names a group. A higher detail, up to console.DetailLevels, is shorter.
func (d *painter) title(g *Group, detail int) string {
	switch {
	case g.Component != nil:
		return d.BoxTitle(g.Component, detail)
	case g.Kind == Scattered:
		return d.dotted(g.Cluster, "non-Primary", humanize.Count(len(g.Cards()), "node")+", each alone")
	case g.Kind == Outside && d.Snap.AllUnreachable(): // they may all be members
		return "Not reached"
	case g.Kind == Outside:
		return "Not in the cluster"
	case len(d.Groups) > 1:
		return "Without Galera"
	}
	return humanize.Agree(len(g.Cards()), "Server", "Servers")
}

// kind is the shortest title of a group of components.
func (d *painter) kind(g *Group) string {
	if g.Kind == Primary {
		return d.dotted(g.Cluster, "Primary")
	}
	return d.dotted(g.Cluster, "non-Primary")
}

func (d *painter) dotted(parts ...string) string {
	return strings.Join(slices.DeleteFunc(parts, func(p string) bool { return p == "" }), " "+d.G.Dot+" ")
}

func (d *painter) styles(g *Group) (border, title draw.Style) {
	switch {
	case g.Split, g.Kind == NonPrimary, g.Kind == Scattered:
		return d.St.Crit, d.St.Crit
	case g.Kind == Primary:
		return d.St.Border, d.St.Accent
	}
	return d.St.Border, d.St.Dim
}

// edgeCells is what a box's edge needs besides the words on it.
const edgeCells = 6

// frame draws a group's box. The bottom edge says how it differs from the other components, and who manages it.
func (d *painter) frame(g *Group, inside Drawing, width int) Drawing {
	f := draw.Frame{Width: width}
	f.Style, f.TitleStyle = d.styles(g)
	for detail := range console.DetailLevels {
		if f.Title = d.title(g, detail); draw.Cells(f.Title) <= width-edgeCells {
			break
		}
	}
	if draw.Cells(f.Title) > width-edgeCells && g.Component != nil {
		f.Title = d.kind(g)
	}
	box := boxed(d.Kit, f, inside)
	lines := box.Lines()
	if note := d.paused(g); note != "" && draw.Cells(f.Title)+draw.Cells(note)+edgeCells+4 <= width {
		lines[0] = d.onEdge(lines[0], width, d.St.Warn, note)
	}
	facts := d.differences(g)
	if len(g.Sites) > 0 {
		facts = slices.Insert(facts, 0, humanize.Agree(len(g.Sites), "segment ", "segments ")+humanize.And(g.Sites))
	}
	if g.Kept {
		facts = slices.Insert(facts, 0, "kept")
	}
	for ; len(facts) > 0; facts = facts[:len(facts)-1] {
		if note := d.dotted(facts...); draw.Cells(note) <= width-edgeCells {
			lines[len(lines)-1] = d.onEdge(lines[len(lines)-1], width, d.St.Text, note)
			break
		}
	}
	box.Block = draw.Drawn(lines...)
	return box
}

func (d *painter) onEdge(edge string, width int, st draw.Style, note string) string {
	return d.write(edge, width-draw.Cells(note)-4, text{{st, " " + note + " "}})
}

// write puts text over a part of a finished line.
func (d *painter) write(line string, x int, t text) string {
	return t.put(d.Line(d.width-x)).Overlay(line, x)
}

// paused says for how much of the time a group's writers are paused by one of its members, or returns "".
func (d *painter) paused(g *Group) string {
	if g.Component == nil || !slices.ContainsFunc(g.Cards(), func(c Card) bool { return c.Pauses }) {
		return ""
	}
	var most model.Real
	for _, n := range d.Snap.Nodes {
		if n.Rates.Paused.Known && slices.Contains(g.Component.Nodes, n.ID) {
			most = model.R(max(most.V, n.Rates.Paused.V))
		}
	}
	return "writers paused " + draw.Percent(most)
}

// differences returns what tells a component from the others, the most telling first.
func (d *painter) differences(g *Group) (facts []string) {
	const uuidCells = 8
	p := g.Position
	if p == nil {
		return d.managed(g)
	}
	if p.History != "" {
		facts = append(facts, "history "+p.History[:min(len(p.History), uuidCells)])
	}
	facts = append(facts, "seqno "+draw.Seqno(p.Seqno))
	if g.Kind == Primary {
		facts = append(facts, draw.Rate(p.Writes)+" writes/s")
	}
	return append(facts, d.managed(g)...)
}

// managed names a manager that may start or stop the servers of a group at any moment.
func (d *painter) managed(g *Group) []string {
	for _, c := range g.Cards() {
		if n := d.Snap.Node(c.ID); n != nil && n.Manager.InCharge() {
			return []string{"managed by " + n.Manager.Kind.Name()}
		}
	}
	return nil
}

// gap draws the space on the left of a group.
func (d *painter) gap(g *Group, height int) Drawing {
	l := d.Line(gapBefore(g))
	if g.Cut {
		l.To(1).Fill(d.St.Crit, d.cut(g), cutGap-2)
	}
	return Drawing{Block: draw.Drawn(slices.Repeat([]string{l.String()}, height)...)}
}

// cut returns the glyph between a group and the one before it.
func (d *painter) cut(g *Group) string {
	if g.Unsure {
		return "?"
	}
	return d.G.Cut
}

// inside draws a group's cards, in a box for each segment if there are several.
func (d *painter) inside(group *Group, g grid, columns []int, cardWidth int) Drawing {
	if len(group.Segments) == 1 {
		return d.cards(group.Segments[0].Cards, g, columns[0], cardWidth)
	}
	parts := make([]Drawing, len(group.Segments))
	for i, s := range group.Segments {
		parts[i] = d.segment(s, g, columns[i], cardWidth, 0)
	}
	return beside(d.Kit, 1, parts...)
}

// segment draws a segment's box. A width of 0 fits the cards.
func (d *painter) segment(s Segment, g grid, columns, cardWidth, width int) Drawing {
	f := draw.Frame{Title: segmentName(s), Style: d.St.Border, TitleStyle: d.St.Dim, Width: width}
	return boxed(d.Kit, f, d.cards(s.Cards, g, columns, cardWidth))
}

func segmentName(s Segment) string {
	if s.Number == UnknownSegment {
		return "segment unknown"
	}
	return "segment " + strconv.FormatInt(s.Number, 10)
}

// cards draws cards row by row. Like a table, they are drawn line by line, since they change at each tick.
func (d *painter) cards(cards []Card, g grid, columns, cardWidth int) (all Drawing) {
	cards = g.folding.fold(cards, g.rows*columns)
	lines := make([]*draw.Line, g.height())
	for i := range lines {
		lines[i] = d.Line(columns*(cardWidth+cardGap) - cardGap)
	}
	for i := range cards {
		c := &cards[i]
		spot := Spot{c.ID, c.Name, i % columns * (cardWidth + cardGap), i / columns * (1 + g.depth + g.between), cardWidth, 1 + g.depth}
		for row := range spot.Height {
			lines[spot.Y+row].To(spot.X).Append(d.cardLine(c, row, g.depth, cardWidth))
		}
		all.Spots = append(all.Spots, spot)
	}
	drawn := make([]string, len(lines))
	for i, l := range lines {
		drawn[i] = l.String()
	}
	all.Block = draw.Drawn(drawn...)
	return all
}

// emphasis returns the style that replaces all others in a node's name, or "".
func (d *painter) emphasis(id string) draw.Style {
	switch {
	case id != "" && id == d.Selected:
		return d.St.Selection
	case d.Faded != nil && d.Faded(id):
		return d.St.Dim
	}
	return ""
}

// cardLine draws one line of a card: its heading, then meters, then notes.
func (d *painter) cardLine(c *Card, row, depth, width int) *draw.Line {
	l := d.Line(width)
	switch note := row - 1 - len(c.Meters); {
	case row == 0:
		l.Over = d.emphasis(c.ID)
		d.heading(l, c, depth)
		d.standing(l, &c.Standing)
	case c.inTwoColumns(depth, width):
		d.meterPair(l, c.Meters[row-1:], depth)
	case note < 0:
		d.meter(l, &c.Meters[row-1], width, wideMeter)
	case note < len(c.Notes):
		l.To(2).Put(d.St.Dim, c.Notes[note])
	case len(c.Meters) == 0:
		if names := draw.Wrap(strings.Join(c.Folded, " "), width-2, depth); note < len(names) {
			l.To(2).Put(d.St.Dim, strings.TrimSpace(names[note]))
		}
	}
	return l
}

// heading draws a card's name and state. The name gives way before the state does.
func (d *painter) heading(l *draw.Line, c *Card, depth int) {
	const shortestName = 8
	cond, mark, allShown := c.Condition, "", depth >= len(c.Meters) || c.inTwoColumns(depth, l.Left())
	if c.Pauses {
		mark = " " + d.G.Sends
	}
	l.Put(cond.St, cond.Symbol).Fill("", " ", 1)
	l.Clip(d.St.Accent, c.Name, max(l.Left()-draw.Cells(cond.Word+mark)-1, shortestName)).Fill("", " ", 1)
	l.Clip(cond.St, cond.Word, l.Left()-draw.Cells(mark)).Put(d.St.Crit, mark)
	more, st := "", d.St.Dim
	switch m := c.strained(); {
	case c.Pauses:
		more, st = " pauses the cluster", d.St.Crit
		if len(more) > l.Left() {
			more = " pauses"
		}
	case m != nil && !allShown:
		more, st = "  "+m.Label+" "+m.Value, d.St.Level(m.Level)
		if len(more) > l.Left() {
			more = " " + m.Label
		}
	case len(c.Folded) > 0 && (depth == 0 || len(c.Meters) > 0):
		more = "  " + strings.Join(c.Folded, " ")
	case depth == 0 && len(c.Notes) > 0:
		more = "  " + c.Notes[0]
	}
	if draw.Cells(more) <= l.Left() {
		l.Put(st, more)
	}
}

// meterCells is the room for a meter's label and value.
type meterCells struct{ label, value int }

var wideMeter, briefMeter = meterCells{7, 7}, meterCells{5, 4}

const (
	meterGap       = 2
	twoColumnsFrom = 35 // cells of a card
	limitsFrom     = 43 // below that, the bar needs the room of a long limit
)

// inTwoColumns reports whether the meters that are too many for one column fit beside it.
func (c *Card) inTwoColumns(depth, width int) bool {
	return width >= twoColumnsFrom && depth < len(c.Meters) && len(c.Meters) <= 2*depth &&
		!slices.ContainsFunc(c.Meters[depth:], func(m Meter) bool { return !m.Brief })
}

// meterPair draws the first meter, and beside it the one that is depth further on.
func (d *painter) meterPair(l *draw.Line, meters []Meter, depth int) {
	first, room := meters[0], wideMeter
	if l.Left() < limitsFrom {
		room.value = briefMeter.value
		if draw.Cells(first.Value) > room.value {
			first.Value, _, _ = strings.Cut(first.Value, "/")
		}
	}
	more := room.label + room.value - briefMeter.label - briefMeter.value
	left := (l.Left() - meterGap + more) / 2
	d.meter(l, &first, left, room)
	if depth < len(meters) {
		l.To(left + meterGap)
		d.meter(l, &meters[depth], l.Left(), briefMeter)
	}
}

// meter draws a label, a bar and a value in width cells. An unknown share has no bar, since an empty one would say 0.
func (d *painter) meter(l *draw.Line, m *Meter, width int, room meterCells) {
	end := l.At + width
	bar, value := cmp.Or(m.Style, d.St.Graph), d.St.Text
	switch m.Level {
	case model.LevelCritical:
		bar, value = d.St.GraphCrit, d.St.Crit
	case model.LevelWarning:
		bar, value = d.St.GraphWarn, d.St.Warn
	}
	l.Field(d.St.Dim, m.Label, room.label, false)
	switch cells := end - l.At - 1 - max(room.value, draw.Cells(m.Value)); {
	case !m.Share.Known || cells <= 0:
	case m.Load.Total() >= 1:
		BandMeter(d.Kit, l, m.Load, m.Load.Total()/m.Share.V, cells)
	default:
		l.Meter(bar, d.St.Border, m.Share.V, cells)
	}
	l.Field(value, m.Value, end-l.At, true)
}
