package panes

import (
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

// piece is an item in a box: a member with its state, or a segment's label. A
// box is laid out in pieces, which are never split.
type piece struct {
	symbol, name, word string
	st                 draw.Style // of symbol and word
	first              bool       // begins a new line: another segment
}

func (p *piece) width() int {
	w := draw.Cells(p.name)
	if p.symbol != "" {
		w += draw.Cells(p.symbol) + 1
	}
	if p.word != "" {
		w += draw.Cells(p.word) + 1
	}
	return w
}

func (p *piece) put(l *draw.Line, e *console.Env) {
	if p.symbol != "" {
		l.Put(p.st, p.symbol).Fill("", " ", 1)
	}
	l.Put(e.St.Text, p.name)
	if p.word != "" {
		l.Fill("", " ", 1).Put(p.st, p.word)
	}
}

// box is a component on the screen.
type box struct {
	title   string
	cluster string // set if several clusters are monitored
	st      draw.Style
	pieces  []piece
	rows    [][]piece
	width   int // border included
}

// wrapPieces wraps pieces into lines of at most width cells.
func wrapPieces(pieces []piece, width int) [][]piece {
	var rows [][]piece
	at := 0
	for _, p := range pieces {
		w := p.width()
		if len(rows) == 0 || p.first || at+console.BoxGap+w > width {
			rows, at = append(rows, nil), -console.BoxGap
		}
		last := len(rows) - 1
		rows[last] = append(rows[last], p)
		at += console.BoxGap + w
	}
	return rows
}

// fit finds the narrowest box that holds the pieces in at most rows lines. If that exceeds limit, it uses limit and
// returns false.
func (b *box) fit(rows, limit int) bool {
	inner, sum := draw.Cells(b.title)+2, -console.BoxGap
	for i := range b.pieces {
		w := b.pieces[i].width()
		inner, sum = max(inner, w), sum+w+console.BoxGap
	}
	for inner = max(inner, sum/rows); inner+4 < limit; inner++ {
		if b.rows = wrapPieces(b.pieces, inner); len(b.rows) <= rows {
			b.width = inner + 4
			return true
		}
	}
	b.rows, b.width = wrapPieces(b.pieces, max(limit-4, 1)), limit
	return len(b.rows) <= rows
}

// topology renders the components side by side, separated by a cut. Nodes outside any component are listed beside or
// below them, with the reason.
func topology(e *console.Env, width, maxRows int) []string {
	out := e.Outside()
	boxes, rows := boxes(e, width, maxRows, len(out) > 0)
	if links := linkLines(e, width, maxRows+1); len(boxes) == 0 && len(links) > 0 {
		return links
	}
	if len(boxes) == 0 {
		return e.OutsideBelow(out, width, maxRows+1)
	}
	used := 0
	for i := range boxes {
		if i > 0 {
			used += cutWidth
		}
		used += boxes[i].width
	}
	// Prefer the right side, where each node gets its own line.
	beside := width-used >= console.OutsideWidth(out)+3
	lines := make([]string, 0, rows+3)
	for row := range rows + 2 {
		l := e.Line(width)
		for i := range boxes {
			if i > 0 && boxes[i].cluster != boxes[i-1].cluster {
				l.Fill("", " ", cutWidth)
			} else if i > 0 {
				l.Fill("", " ", 1).Fill(e.St.Crit, e.G.Cut, cutWidth-2).Fill("", " ", 1)
			}
			boxes[i].line(l, e, row, rows)
		}
		if beside && len(out) > 0 {
			l.Fill("", " ", 3)
			console.OutsideLine(l, e, out, row, rows+2)
		}
		lines = append(lines, l.String())
	}
	if !beside {
		lines = append(lines, e.OutsideBelow(out, width, 2)...)
	}
	lines = append(lines, e.TransferLines(width)...)
	return append(lines, linkLines(e, width, 2)...)
}

// cutWidth is the space between two components.
const cutWidth = 4

// boxes makes a box of each component, in as much detail as fits.
func boxes(e *console.Env, width, maxRows int, outside bool) ([]box, int) {
	if len(e.Snap.Components) == 0 {
		return nil, 0
	}
	spare := width
	if outside && width >= 100 {
		spare = width - 34
	}
	for detail := range console.DetailLevels {
		for rows := 1; rows <= maxRows; rows++ {
			if boxes, tallest := boxesIn(e, detail, rows, spare); boxes != nil {
				return boxes, tallest
			}
		}
	}
	return truncatedBoxes(e, maxRows, width), maxRows
}

// boxesIn builds the boxes at one level of detail, or returns nil if they do not fit.
func boxesIn(e *console.Env, detail, rows, room int) (boxes []box, tallest int) {
	for i := range e.Snap.Components {
		b := boxOf(e, &e.Snap.Components[i], detail, rows)
		if i > 0 {
			room -= cutWidth
		}
		if !b.fit(rows, room) || detail <= 1 && b.width < draw.Cells(b.title)+6 {
			return nil, 0
		}
		boxes = append(boxes, b)
		room -= b.width
		tallest = max(tallest, len(b.rows))
	}
	return boxes, tallest
}

func boxOf(e *console.Env, c *model.Component, detail, rows int) box {
	b := box{title: e.BoxTitle(c, detail), cluster: e.ClusterOf(c), st: e.St.Border, pieces: members(e, c, detail, rows)}
	if !c.Primary || isSplitBrain(e, b.cluster) {
		b.st = e.St.Crit
	}
	return b
}

// isSplitBrain reports whether a cluster has more than one Primary Component: then none
// of them is healthy.
func isSplitBrain(e *console.Env, cluster string) bool {
	primaries := 0
	for i := range e.Snap.Components {
		if c := &e.Snap.Components[i]; c.Primary && e.ClusterOf(c) == cluster {
			primaries++
		}
	}
	return primaries > 1
}

// truncatedBoxes makes boxes of equal width when there are too many; what does not
// fit is cut off.
func truncatedBoxes(e *console.Env, rows, width int) []box {
	n := max(1, min(len(e.Snap.Components), width/16))
	each := max((width-cutWidth*(n-1))/n, 1)
	boxes := make([]box, n)
	for i := range boxes {
		boxes[i] = boxOf(e, &e.Snap.Components[i], console.DetailLevels-1, rows)
		boxes[i].fit(rows, each)
		boxes[i].width = each
	}
	return boxes
}

// members returns the pieces of a component's box, grouped by segment if there are several.
func members(e *console.Env, c *model.Component, detail, rows int) []piece {
	segments := make(map[int64][]*model.Node)
	for _, n := range e.Snap.Nodes {
		if slices.Contains(c.Nodes, n.ID) || slices.Contains(c.Silent, n.ID) {
			s := n.Status().Segment.Or(0)
			segments[s] = append(segments[s], n)
		}
	}
	order := slices.Sorted(maps.Keys(segments))
	var pieces []piece
	for i, s := range order {
		if len(order) > 1 {
			pieces = append(pieces, piece{
				name: "segment " + strconv.FormatInt(s, 10) + ":", first: i > 0 && len(order) <= rows,
			})
		}
		pieces = append(pieces, memberPieces(e, segments[s], detail)...)
	}
	for range c.Arbitrators {
		pieces = append(pieces, piece{symbol: e.G.Arbitrator, name: "garbd", word: "arbitrator", st: e.St.Notice})
	}
	hidden := int(c.Size.Or(0)) - len(c.Nodes) - len(c.Silent) - c.Arbitrators
	for i := range e.Snap.Transfers {
		// A joiner that is known only by the name under which it joined.
		if t := &e.Snap.Transfers[i]; hidden > 0 && t.JoinerID == "" && t.Joiner != "" && slices.Contains(c.Nodes, t.DonorID) {
			pieces = append(pieces, piece{symbol: e.G.State[model.StateJoining], name: t.Joiner, word: console.TransferWord("Joining", t), st: e.St.Notice})
			hidden--
		}
	}
	if hidden > 0 {
		pieces = append(pieces, piece{symbol: "?", name: fmt.Sprintf("%d more", hidden), word: "not seen from here", st: e.St.Warn})
	}
	return pieces
}

func memberPieces(e *console.Env, nodes []*model.Node, detail int) []piece {
	pieces := make([]piece, 0, len(nodes))
	synced := 0
	for _, n := range nodes {
		c := e.Condition(n)
		p := piece{symbol: c.Symbol, name: n.Name, word: c.Word, st: c.St}
		if !n.Up() {
			p = unreachablePiece(e, n, c, detail)
		} else if c.Level == model.LevelOK {
			if synced++; detail == 3 {
				continue
			}
			if detail == 2 {
				p.word = ""
			}
		}
		pieces = append(pieces, p)
	}
	if detail == 3 && synced > 0 {
		all := piece{symbol: e.G.State[model.StateSynced], name: strconv.Itoa(synced), word: "Synced", st: e.St.Ok}
		pieces = append([]piece{all}, pieces...)
	}
	return pieces
}

// unreachablePiece describes a member that its component lists but that does not answer. It need not be dead: it may be
// hung, unreachable only from here, or receiving an SST with its port closed.
func unreachablePiece(e *console.Env, n *model.Node, c console.Condition, detail int) piece {
	p := piece{symbol: "?", name: n.Name, word: c.Word, st: c.St}
	switch {
	case e.TransferTo(n.ID) != nil:
		p.symbol = c.Symbol
	case detail <= 1 && n.Link != model.LinkStale:
		p.word = e.Absence(n)
	case detail == 3:
		p.word = ""
	}
	return p
}

// line draws one line of the box: its frame, or one row of its pieces.
func (b *box) line(l *draw.Line, e *console.Env, row, rows int) {
	g, from := e.G.Box, l.At
	switch row {
	case 0:
		l.Put(b.st, g[0]+g[4]+" ").Clip(b.titleStyle(e), b.title, b.width-6)
		l.Put(b.st, " ").Fill(b.st, g[4], from+b.width-1-l.At).Put(b.st, g[1])
	case rows + 1:
		l.Put(b.st, g[2]).Fill(b.st, g[4], b.width-2).Put(b.st, g[3])
	default:
		l.Put(b.st, g[5]).Fill("", " ", 1)
		inner := e.Line(b.width - 4)
		if row-1 < len(b.rows) {
			for i := range b.rows[row-1] {
				if i > 0 {
					inner.Fill("", " ", console.BoxGap)
				}
				b.rows[row-1][i].put(inner, e)
			}
		}
		l.Append(inner).Fill("", " ", 1).Put(b.st, g[5])
	}
}

func (b *box) titleStyle(e *console.Env) draw.Style {
	if b.st == e.St.Crit {
		return e.St.Crit
	}
	return e.St.Accent
}
