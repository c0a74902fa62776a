package topology

import (
	"slices"
	"strconv"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/draw"
)

// brevity is a way to say the picture in words.
type brevity struct {
	title   int // the detail of titles; noTitle: only the kind of a component
	folding folding
	states  bool // also of healthy nodes
	terse   bool // no segments, ages or links in full
	bare    bool // only symbols say the states
}

const noTitle = -1

// brevities go from the longest to the shortest.
var brevities = []brevity{
	{states: true},
	{},
	{folding: foldUsual},
	{title: 2},
	{title: 2, folding: foldUsual},
	{title: noTitle},
	{title: noTitle, terse: true},
	{title: noTitle, folding: foldUsual, terse: true},
	{title: noTitle, terse: true, bare: true},
	{title: noTitle, folding: foldUsual, terse: true, bare: true},
	{title: noTitle, folding: foldUnusual, terse: true},
	{title: noTitle, folding: foldUnusual, terse: true, bare: true},
}

// shortened returns the longest form that fits, or else the shortest.
func (d *painter) shortened(say func(brevity) text) string {
	var t text
	for _, b := range brevities {
		if t = say(b); t.width() < d.width {
			break
		}
	}
	return t.put(d.Line(d.width).To(1)).String()
}

// list draws a line for each group and wire, or a single line if there are too few for that.
func (d *painter) list(height int) []string {
	if height == 1 || height < len(d.Groups)+min(d.wireCount(), 1) {
		return []string{d.shortened(d.summary)}
	}
	lines := make([]string, 0, height)
	for i := range d.Groups {
		lines = append(lines, d.shortened(func(b brevity) text { return d.groupText(&d.Groups[i], b) }))
	}
	return append(lines, d.wired(Drawing{}, height-len(lines)).Lines()...)
}

// summary says everything in one line.
func (d *painter) summary(b brevity) (t text) {
	next := func(part text) {
		if len(t) > 0 {
			t = t.add(d.St.Border, " "+d.G.Box[5]+" ")
		}
		t = append(t, part...)
	}
	for i := range d.Groups {
		if g := &d.Groups[i]; g.Cut {
			t = append(t.add("", " "), d.groupText(g, b)...)
		} else {
			next(d.groupText(g, b))
		}
	}
	if len(d.Partings) > 0 {
		next(text{{d.St.Crit, "different data"}})
	}
	if len(d.BadLinks) > 0 {
		next(text{{d.St.Warn, d.G.Level[model.LevelWarning] + " " + humanize.Count(len(d.BadLinks), "bad link")}})
	}
	for i := range d.Transfers {
		if !b.terse {
			next(d.transfer(&d.Transfers[i]).label)
		}
	}
	if len(d.Links) == 1 && !b.terse {
		w := d.link(&d.Links[0])
		next(w.words())
	} else if len(d.Links) > 0 {
		summary, level := linkSummary(d.Links, "link")
		if b.bare {
			summary = d.G.Level[level] + " " + humanize.Count(len(d.Links), "link")
		}
		next(text{{d.St.Level(level), summary}})
	}
	return t
}

func (d *painter) groupText(g *Group, b brevity) (t text) {
	if g.Cut {
		t = t.add(d.St.Crit, d.cut(g)+d.cut(g)+" ")
	}
	_, st := d.styles(g)
	switch {
	case g.Kind == Outside || g.Kind == Plain: // the states of their nodes say it
	case b.title != noTitle:
		t = t.add(st, d.title(g, b.title)+"  ")
	default:
		t = t.add(st, d.kind(g)+" ")
	}
	segments := g.Segments
	if b.terse {
		segments = []Segment{{Cards: g.Cards()}}
	}
	for _, s := range segments {
		if len(segments) > 1 {
			t = t.add(d.St.Dim, segmentName(s)+": ")
		}
		for _, c := range b.folding.fold(s.Cards, 0) {
			t = slices.Concat(t, d.cardText(g, &c, b), text{{"", "  "}})
		}
	}
	return t[:max(len(t)-1, 0)]
}

func (d *painter) cardText(g *Group, c *Card, b brevity) text {
	cond := c.Condition
	t := text{{cond.St, cond.Symbol + " "}, {d.St.Text, c.Name}}
	inTitle := (g.Kind == NonPrimary || g.Kind == Scattered) && c.Answers
	switch {
	case len(c.Folded) > 0 && !b.bare:
		t = text{{cond.St, cond.Symbol + " "}, {d.St.Text, strconv.Itoa(len(c.Folded))}, {cond.St, " " + c.State}}
	case b.bare, b.title == noTitle && inTitle, cond.Level == model.LevelOK && !b.states && g.Kind != Plain:
	case b.terse:
		t = t.add(cond.St, " "+c.State)
	default:
		t = t.add(cond.St, " "+cond.Word)
	}
	if tr := d.TransferTo(c.ID); b.terse && c.ID != "" && tr != nil && tr.Progress.Known {
		t = t.add(cond.St, " "+draw.Percent(model.R(tr.Progress.V/100)))
	}
	if c.Pauses {
		t = t.add(d.St.Crit, " "+d.G.Sends)
	} else if m := c.strained(); m != nil {
		t = t.add(d.St.Level(m.Level), " "+m.Label+" "+m.Value)
	}
	return t
}
