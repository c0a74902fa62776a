package draw

import "cmp"

// This file draws the frame in which the console asks every question and shows every result.

const (
	maxWidth = 102
	// framedHeight is the least height of the screen's body that has room for a border.
	framedHeight = 15
)

// Box is a frame with a heading. Its content brings its own margin.
type Box struct {
	Word, Detail, Note string // the heading, as in Kit.Rule
	Hint               string // stands in the lower edge
	Style, NoteStyle   Style
	// Width and Height are the most that the content can have.
	Width, Height int
	framed        bool
}

// BoxIn returns a box for a body of this size.
func BoxIn(width, height int) Box {
	if height < framedHeight {
		return Box{Width: width, Height: height - 1}
	}
	return Box{Width: min(width, maxWidth) - 2, Height: height - BoxLines, framed: true}
}

// Draw puts the frame around finished lines of the box's width.
func (b *Box) Draw(k Kit, content []string) []string {
	if !b.framed {
		return append([]string{b.heading(k)}, content...)
	}
	st := *k.St
	st.Border = cmp.Or(b.Style, st.Border)
	k.St = &st
	const topLeft, topRight, bottomLeft, bottomRight, vertical = 0, 1, 2, 3, 5
	part := func(i int) string { return k.Line(1).Put(st.Border, k.G.Box[i]).String() }
	lines, side := []string{part(topLeft) + b.heading(k) + part(topRight)}, part(vertical)
	for _, line := range content {
		lines = append(lines, side+line+side)
	}
	return append(lines, part(bottomLeft)+b.lowerEdge(k)+part(bottomRight))
}

func (b *Box) heading(k Kit) string {
	if b.Word == "" {
		return k.Line(b.Width).Fill(k.St.Border, k.G.Rule, b.Width).String()
	}
	return k.Rule(b.Width, b.Word, b.Detail, b.Note, b.NoteStyle)
}

func (b *Box) lowerEdge(k Kit) string {
	l := k.Line(b.Width)
	if spare := b.Width - Cells(b.Hint) - 3; b.Hint != "" && spare > 0 {
		l.Fill(k.St.Border, k.G.Rule, spare).Put(k.St.Dim, " "+b.Hint+" ")
	}
	return l.Fill(k.St.Border, k.G.Rule, l.Left()).String()
}

// Over draws the box in the middle of the pane's last rows. So the graphs stay in view, and the question is always
// above the keys.
func (b *Box) Over(k Kit, pane, content []string, width, height int) []string {
	lines, outer := b.Draw(k, content), b.Width
	if b.framed {
		outer += 2
	}
	lines = lines[max(0, len(lines)-height):]
	all := append([]string(nil), k.Fit(pane, width, height)...)
	margin := min(1, (width-outer)/2)
	for i, line := range lines {
		l := k.Line(outer+2*margin).Fill("", " ", margin)
		l.Buf, l.At = append(l.Buf, line...), l.At+outer
		row := height - len(lines) + i
		all[row] = l.Fill("", " ", margin).Overlay(all[row], (width-outer)/2-margin)
	}
	return all
}
