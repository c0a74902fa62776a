package draw

import (
	"math"
	"strings"

	"charm.land/lipgloss/v2"
)

// Block is a rectangle of finished lines, laid out by Lip Gloss. Lip Gloss passes escape sequences through, so text
// gets into a Block only by way of Line, which sanitises it. The zero Block is empty and takes no room.
type Block struct {
	text          string
	width, height int
}

// Drawn makes a block of lines that came from Line or from another block. They must be equally wide.
func Drawn(lines ...string) Block {
	if len(lines) == 0 {
		return Block{}
	}
	return Block{text: strings.Join(lines, "\n"), width: lipgloss.Width(lines[0]), height: len(lines)}
}

// Lines returns the block's lines, each exactly Width cells wide.
func (b Block) Lines() []string {
	if b.height == 0 {
		return nil
	}
	return strings.Split(b.text, "\n")
}

// Width returns the block's width in cells.
func (b Block) Width() int { return b.width }

// Height returns the number of lines.
func (b Block) Height() int { return b.height }

// Clean returns untrusted text as Line would draw it: on one line, without anything that a terminal would obey.
func Clean(text string) string {
	safe, _ := AppendCells(nil, text, math.MaxInt, "")
	return string(safe)
}

// Text wraps untrusted text into a block of the given width. Empty text gives an empty block.
func (k Kit) Text(st Style, text string, width int) Block {
	if text == "" || width <= 0 {
		return Block{}
	}
	return k.cached(layout{kind: layoutText, content: text, Frame: Frame{Style: st, Width: width}}, func() string {
		lines := WrapProse(text, width)
		for i, line := range lines {
			lines[i] = k.Line(width).Put(st, strings.TrimSpace(line)).String()
		}
		return strings.Join(lines, "\n")
	})
}

// Frame describes a box. Width and Height include the border; 0 fits the content. Title and Note are untrusted.
type Frame struct {
	Title, Note       string // at the left and the right end of the top edge
	Style, TitleStyle Style  // Style colours the border
	Width, Height     int
}

// The cells that a box takes from its content: the border, and a space on each side.
const (
	BoxCells = 4
	BoxLines = 2
)

// Box draws a border around content, which is cut if it does not fit.
func (k Kit) Box(f Frame, content Block) Block {
	if f.Width == 0 {
		f.Width = content.width + BoxCells
	}
	if f.Height == 0 {
		f.Height = max(content.height, 1) + BoxLines
	}
	if f.Width <= BoxCells || f.Height <= BoxLines {
		return k.Place(f.Width, f.Height, content)
	}
	return k.cached(layout{kind: layoutBox, content: content.text, Frame: f}, func() string {
		g := k.G.Box
		border := lipgloss.Border{BottomLeft: g[2], BottomRight: g[3], Bottom: g[4], Left: g[5], Right: g[5]}
		colour := k.St.blocks.ink(f.Style)
		sides := colour.UnsetForeground().Border(border, false, true, true).Padding(0, 1)
		inside := placed(f.Width-BoxCells, f.Height-BoxLines, content)
		return k.topEdge(f, prefix(colour)) + "\n" + sides.Render(inside)
	})
}

// topEdge draws a box's first line, since Lip Gloss has no titles in borders.
func (k Kit) topEdge(f Frame, border Style) string {
	const shortestNote = 8
	edge := k.G.Box[4]
	l := k.Line(f.Width).Fill(border, k.G.Box[0], 1).Fill(border, edge, 1)
	if f.Title != "" {
		l.Fill("", " ", 1).Clip(f.TitleStyle, f.Title, l.Left()-2).Fill("", " ", 1)
	}
	if room := l.Left() - 5; f.Note != "" && room >= min(shortestNote, Cells(f.Note)) {
		l.Fill(border, edge, 1+room-min(room, Cells(f.Note)))
		l.Fill("", " ", 1).Clip(k.St.Dim, f.Note, room).Fill("", " ", 1)
	}
	return l.Fill(border, edge, l.Left()-1).Fill(border, k.G.Box[1], 1).String()
}

// Row puts blocks side by side, aligned at the top and gap cells apart.
func (k Kit) Row(gap int, blocks ...Block) Block {
	parts := texts(blocks)
	if len(parts) == 0 {
		return Block{}
	}
	content := strings.Join(parts, "\x00"+strings.Repeat(" ", max(gap, 0))+"\x00")
	return k.cached(layout{kind: layoutRow, content: content}, func() string {
		return lipgloss.JoinHorizontal(lipgloss.Top, strings.Split(content, "\x00")...)
	})
}

// Stack puts blocks below each other, aligned at the left.
func (k Kit) Stack(blocks ...Block) Block {
	parts := texts(blocks)
	if len(parts) == 0 {
		return Block{}
	}
	content := strings.Join(parts, "\n")
	return k.cached(layout{kind: layoutStack, content: content}, func() string { return lipgloss.JoinVertical(lipgloss.Left, parts...) })
}

func texts(blocks []Block) []string {
	parts := make([]string, 0, len(blocks))
	for _, b := range blocks {
		if b.height > 0 {
			parts = append(parts, b.text)
		}
	}
	return parts
}

// Indent moves a block to the right.
func (k Kit) Indent(cells int, b Block) Block {
	if b.height == 0 || cells <= 0 {
		return b
	}
	return k.Row(0, Drawn(strings.Repeat(" ", cells)), b)
}

// Place pads or cuts a block to a size, keeping its top left corner. A height of 0 keeps the block's own.
func (k Kit) Place(width, height int, b Block) Block {
	if height == 0 {
		height = b.height
	}
	switch {
	case width <= 0 || height <= 0:
		return Block{}
	case width == b.width && height == b.height:
		return b
	}
	key := layout{kind: layoutPlace, content: b.text, Frame: Frame{Width: width, Height: height}}
	return k.cached(key, func() string { return placed(width, height, b) })
}

func placed(width, height int, b Block) string {
	if b.width == width && b.height == height {
		return b.text
	}
	text := b.text
	if b.width > width || b.height > height {
		text = lipgloss.NewStyle().MaxWidth(width).MaxHeight(height).Render(text)
	}
	return lipgloss.Place(width, height, lipgloss.Left, lipgloss.Top, text)
}
