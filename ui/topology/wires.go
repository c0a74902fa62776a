package topology

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
	"github.com/galeratop/galeratop/ui/draw"
)

// wire is a line below the boxes. Its label names both ends, so it can be read where they are folded or out of reach.
type wire struct {
	from, to      int // the columns of the cards that it joins; loose if it cannot reach one
	st            draw.Style
	label, detail text
	about         string      // names it if the detail stands apart
	leaf          *model.Node // the replica that it stands for, if any
}

const loose = -1

// ends returns the leftmost and the rightmost column; they are equal if it is joined to one card only.
func (w *wire) ends() (left, right int) {
	right = max(w.from, w.to)
	if left = min(w.from, w.to); left == loose {
		left = right
	}
	return left, right
}

func (d *painter) wireCount() int {
	return len(d.Partings) + len(d.BadLinks) + len(d.Transfers) + len(d.Links)
}

// column returns where a wire can reach a node's card: it must be the lowest of its column. A joiner may have no ID.
func column(spots []Spot, id, name string) int {
	for _, s := range spots {
		covers := func(o Spot) bool { return o.Y > s.Y && o.X <= s.X && s.X < o.X+o.Width+cardGap }
		if s.ID == id && (id != "" || s.Name == name) && !slices.ContainsFunc(spots, covers) {
			return s.X
		}
	}
	return loose
}

// wires returns at most most wires. If there are more, the last one sums up the rest.
func (d *painter) wires(spots []Spot, most int) []wire {
	all := make([]wire, 0, d.wireCount())
	for i := range d.Partings {
		all = append(all, d.parting(&d.Partings[i]))
	}
	for i := range d.BadLinks {
		all = append(all, d.peerLink(&d.BadLinks[i], spots))
	}
	for i := range d.Transfers {
		t := &d.Transfers[i]
		w := d.transfer(t)
		w.from, w.to = column(spots, t.DonorID, t.Donor), column(spots, t.JoinerID, t.Joiner)
		all = append(all, w)
	}
	for _, l := range d.shownLinks(most - len(all)) {
		w := d.link(&l)
		w.from, w.to = column(spots, l.FromID, ""), column(spots, l.To.ID, "")
		all = append(all, w)
	}
	if len(all) <= most || most <= 0 {
		return all[:min(len(all), max(most, 0))]
	}
	return append(all[:most-1], wire{from: loose, to: loose, label: d.rest(len(all) - most + 1)})
}

// shownLinks returns the links, with those that get one of some lines in the order of their levels and names: they
// must not change places with their lag.
func (d *painter) shownLinks(lines int) []Link {
	links := slices.Clone(d.Links)
	if len(links) > lines {
		lines-- // for the rest
	}
	slices.SortStableFunc(links[:max(min(lines, len(links)), 0)], func(a, b Link) int {
		return cmp.Or(cmp.Compare(b.Condition.Level, a.Condition.Level), humanize.CompareNatural(a.To.Name, b.To.Name))
	})
	return links
}

// rest sums up the last n wires.
func (d *painter) rest(n int) text {
	links := d.Links[max(len(d.Links)-n, 0):]
	var parts []string
	level := model.LevelOK
	others := n - len(links) - len(d.Transfers)
	if others > len(d.BadLinks) {
		parts, level = append(parts, "data that differs"), model.LevelCritical
	}
	if bad := min(others, len(d.BadLinks)); bad > 0 {
		parts, level = append(parts, humanize.Count(bad, "more bad link")), max(level, model.LevelWarning)
	}
	if transfers := min(n-len(links), len(d.Transfers)); transfers > 0 {
		parts = append(parts, humanize.Count(transfers, "more transfer"))
	}
	if len(links) > 0 {
		summary, worst := linkSummary(links, "more link")
		parts, level = append(parts, summary), max(level, worst)
	}
	st := d.St.Dim
	if level >= model.LevelWarning {
		st = d.St.Level(level)
	}
	return text{{st, "and " + strings.Join(parts, ", ")}}
}

// linkSummary counts links, and says how many are in trouble or else how old their data is.
func linkSummary(links []Link, noun string) (summary string, worst model.Level) {
	troubled := 0
	for i := range links {
		worst = max(worst, links[i].Condition.Level)
		if links[i].Condition.Level >= model.LevelWarning {
			troubled++
		}
	}
	summary = humanize.Count(len(links), noun)
	if troubled > 0 {
		summary += ", " + humanize.Int(int64(troubled)) + " in trouble"
	}
	if age := oldest(links); age != "" {
		summary += ", " + age
	}
	return summary, worst
}

func (d *painter) arrow() string { return d.G.Rule + d.G.Rule + d.G.To }

func (d *painter) link(l *Link) wire {
	st := l.Condition.St
	w := wire{st: st, about: l.To.Name, label: text{{d.St.Accent, l.From}, {st, " " + d.arrow() + " "}, {d.St.Accent, l.To.Name}}}
	if l.Source.Connection != "" {
		w.label = w.label.add(d.St.Dim, " ("+l.Source.Connection+")")
	}
	w.detail = text{{st, l.State}}
	if l.Leaf {
		w.leaf = l.To
		w.label[2].st = cmp.Or(d.emphasis(l.To.ID), d.St.Accent)
	}
	if l.Leaf && l.Condition.Level >= model.LevelWarning { // colour never says it alone, and there is no card to say it
		w.detail = text{{st, l.Condition.Symbol + " " + l.State}}
	}
	return w
}

func (d *painter) transfer(t *model.Transfer) wire {
	st, rule := d.St.Notice, d.G.Rule+d.G.Rule
	w := wire{st: st, about: cmp.Or(t.Joiner, "unknown joiner"), label: text{
		{d.St.Warn, d.G.State[model.StateDonor] + " "},
		{d.St.Accent, cmp.Or(t.Donor, "unknown donor")},
		{st, " " + rule + " " + cmp.Or(string(t.Kind), "state transfer") + " " + d.arrow() + " " + d.G.State[model.StateJoining] + " "},
		{d.St.Accent, cmp.Or(t.Joiner, "unknown joiner")},
	}}
	if t.Progress.Known {
		w.label = w.label.add(d.St.Text, "  "+draw.Percent(model.R(t.Progress.V/100)))
	}
	if ago := d.Ago(t.Since); ago != "" {
		w.label = w.label.add(d.St.Text, "  for "+ago)
	}
	guess := ""
	if t.Guessed {
		guess = "pairing is a guess"
	}
	if why := d.dotted(guess, t.Why); why != "" {
		w.detail = text{{d.St.Dim, why}}
	}
	return w
}

func (d *painter) parting(p *model.Parting) wire {
	sides := make([]string, len(p.Sides))
	kept, _ := judge.Of(d.Snap).KeptSide(p)
	for i, side := range p.Sides {
		names := slices.Clone(side.Nodes)
		for j, id := range names {
			if n := d.Snap.Node(id); n != nil {
				names[j] = n.Name
			}
		}
		sides[i] = humanize.Some(names)
		if side.GivenUp {
			sides[i] += " (given up)"
		} else if i == kept {
			sides[i] += " (kept)"
		}
	}
	w := wire{from: loose, to: loose, label: text{
		{d.St.Crit, d.G.Down + " different data: "},
		{d.St.Text, strings.Join(sides, " "+d.G.Cut+d.G.Cut+" ")},
	}}
	var since []string
	if !p.Since.IsZero() {
		since = append(since, "since "+p.Since.Local().Format(time.DateTime))
	}
	if p.Fork.Known {
		since = append(since, "from seqno "+draw.Seqno(p.Fork))
	}
	if len(since) > 0 {
		w.detail = text{{d.St.Dim, strings.Join(since, ", ")}}
	}
	return w
}

// words returns label and detail in one piece.
func (w *wire) words() text {
	if len(w.detail) == 0 {
		return w.label
	}
	return slices.Concat(w.label, text{{"", "  "}}, w.detail)
}

// Cells between a card's column and the words, and before the words of a loose wire.
const (
	lead   = 3
	margin = 2
)

// place returns the columns of a wire's label and detail: between its ends, or else beside them. If they fit nowhere
// whole, the wire is let loose, since its words matter more.
func (d *painter) place(w *wire) (label, detail int) {
	left, right := w.ends()
	all, short := w.words().width(), w.label.width()
	between, after, before := right-left-2*lead+1, d.width-right-lead, left-lead
	switch {
	case right == loose:
		label = margin
	case all <= between:
		label = left + lead
	case short <= between && w.detail.width() <= after:
		return left + lead, right + 2
	case all <= after:
		label = right + lead
	case short <= between && w.detail.width() <= before:
		return left + lead, left - 1 - w.detail.width()
	case all <= before:
		label = before - all + 1
	default:
		w.from, w.to, label = loose, loose, margin
	}
	return label, label + short + 2
}

// wired adds at most most lines of wires below the boxes.
func (d *painter) wired(boxes Drawing, most int) Drawing {
	wires := d.wires(boxes.Spots, most)
	if len(wires) == 0 {
		return boxes
	}
	for i := range wires {
		w := &wires[i]
		bare := wire{from: w.from, to: w.to, st: w.st, label: w.label}
		d.place(w)
		d.place(&bare)
		// A wire between two cards is worth a second line for its detail.
		if w.from == loose && bare.from != loose && bare.to != loose && len(wires) < most {
			detail := wire{from: loose, to: loose, label: slices.Concat(text{{d.St.Dim, w.about + ": "}}, w.detail)}
			wires[i] = bare
			wires = append(wires, detail)
		}
	}
	// Words mostly stand on the right of a wire. With those on the right first, the others pass them on the left.
	slices.SortStableFunc(wires, func(a, b wire) int {
		aLeft, aRight := a.ends()
		bLeft, bRight := b.ends()
		return cmp.Or(cmp.Compare(bRight, aRight), cmp.Compare(bLeft, aLeft))
	})
	all := Drawing{Spots: boxes.Spots}
	lines := boxes.Lines()
	for i := range wires {
		w := &wires[i]
		if top := boxes.Height() - 1; top >= 0 {
			lines[top] = d.plug(d.plug(lines[top], w.from, w.st, d.G.Branch()), w.to, w.st, d.G.Ascending)
		}
		if x, _ := d.place(w); w.leaf != nil {
			all.Spots = append(all.Spots, Spot{w.leaf.ID, w.leaf.Name, x, len(lines), w.words().width(), 1})
		}
		lines = append(lines, d.wireLine(w, wires[i+1:]))
	}
	all.Block = draw.Drawn(lines...)
	return all
}

// plug marks where a wire meets the bottom edge of a box, unless there are words on it.
func (d *painter) plug(edge string, x int, st draw.Style, glyph string) string {
	if x == loose || !draw.HasAt(edge, x, d.G.Box[4]) {
		return edge
	}
	return d.write(edge, x, text{{st, glyph}})
}

// wireLine draws a wire, and the later ones as they pass behind it.
func (d *painter) wireLine(w *wire, later []wire) string {
	line, passing := d.Line(d.width).String(), map[int]bool{loose: true}
	for i := range later {
		for _, x := range []int{later[i].from, later[i].to} {
			if !passing[x] {
				passing[x], line = true, d.write(line, x, text{{later[i].st, d.G.Box[5]}})
			}
		}
	}
	label, detail := d.place(w)
	if left, right := w.ends(); right != loose {
		from, to := min(left, label), max(right, label-1)
		line = d.write(line, from, text{{w.st, strings.Repeat(d.G.Rule, to-from+1)}})
		for _, x := range []int{left, right} {
			line = d.write(line, x, text{{w.st, d.G.Joint(x > from, x < to, passing[x])}})
		}
	}
	if detail == label+w.label.width()+2 {
		return d.write(line, label-1, slices.Concat(text{{"", " "}}, w.words(), d.space(label+w.words().width())))
	}
	return d.write(d.write(line, label-1, slices.Concat(text{{"", " "}}, w.label, text{{"", " "}})), detail, w.detail)
}

// space returns a space if column x is on the screen.
func (d *painter) space(x int) text {
	if x >= d.width {
		return nil
	}
	return text{{"", " "}}
}
