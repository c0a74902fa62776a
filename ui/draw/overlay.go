package draw

import "github.com/charmbracelet/x/ansi"

// Overlay replaces the cells of a finished line from column x on by a shorter finished line. The width stays.
func Overlay(line string, x int, over string) string {
	width, end := ansi.StringWidth(line), x+ansi.StringWidth(over)
	if x < 0 || end > width || end == x {
		return line
	}
	// A wide character that is cut in half gives way to a space.
	left, right := ansi.Truncate(line, x, ""), ansi.TruncateLeft(line, end, "")
	if ansi.StringWidth(left) < x {
		left += " "
	}
	if ansi.StringWidth(right) > width-end {
		right = " " + ansi.TruncateLeft(line, end+1, "")
	}
	return left + over + right
}

// CellAt returns the character in a column of a finished line.
func CellAt(line string, x int) string { return ansi.Strip(ansi.Cut(line, x, x+1)) }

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
