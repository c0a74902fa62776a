package draw

import (
	"strings"
	"unicode/utf8"
)

// Overlay replaces the cells of a finished line from column x on by the cells of l. The width stays: if they do not
// fit, nothing is replaced. A wide character that is cut in half gives way to a space.
func (l *Line) Overlay(line string, x int) string {
	from, before, open := seek(line, x)
	to, after, resumed := seek(line, x+l.At)
	if after < x+l.At && to < len(line) {
		to, after, resumed = seek(line, x+l.At+1)
	}
	if x < 0 || l.At == 0 || after < x+l.At {
		return line
	}
	if open != "" {
		open = Reset
	}
	return line[:from] + open + strings.Repeat(" ", x-before) + string(l.Buf) + strings.Repeat(" ", after-x-l.At) + resumed + line[to:]
}

// seek returns the offset of the character that covers column x of a finished line, the column at which it begins, and
// the style that is in force there. Beyond the last one, that is the end of the line.
func seek(line string, x int) (offset, column int, style string) {
	for offset < len(line) {
		if line[offset] == '\x1b' {
			size := strings.IndexByte(line[offset:], 'm') + 1
			if style += line[offset : offset+size]; strings.HasSuffix(style, Reset) {
				style = ""
			}
			offset += max(size, 1)
			continue
		}
		r, size := utf8.DecodeRuneInString(line[offset:])
		width := 1
		if isFrame := r >= '─' && r <= '▟'; r >= utf8.RuneSelf && !isFrame { // measuring is slow
			_, _, width = cell(line[offset:])
		}
		if column+width > x {
			break
		}
		offset, column = offset+size, column+width
	}
	return offset, column, style
}

// HasAt reports whether a finished line has a glyph in column x.
func HasAt(line string, x int, glyph string) bool {
	offset, column, _ := seek(line, x)
	return column == x && strings.HasPrefix(line[offset:], glyph)
}

// Branch returns the glyph with which a line leaves an edge downwards.
func (g *Glyphs) Branch() string {
	if g == ASCII {
		return "+"
	}
	return "┬"
}

// Joint returns the glyph at which a line from above goes on to the left, to the right or down.
func (g *Glyphs) Joint(left, right, down bool) string {
	switch {
	case g == ASCII:
		return "+"
	case left && right && down:
		return "┼"
	case left && right:
		return "┴"
	case left && down:
		return "┤"
	case left:
		return g.Box[3]
	case down:
		return g.Tee
	}
	return g.Box[2]
}
