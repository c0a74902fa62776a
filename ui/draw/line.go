package draw

import (
	"bytes"
	"unicode"
	"unicode/utf8"

	"github.com/charmbracelet/x/ansi"
)

// Line builds one line of the screen. It tracks how many cells it has filled and
// never fills more than its width, whatever text it is given.
type Line struct {
	Buf       []byte
	At, width int
	// Over, if set, overrides every style, as for the selected row.
	Over Style
	g    *Glyphs
}

func newLine(g *Glyphs, width int) *Line {
	width = max(width, 0)
	return &Line{g: g, width: width, Buf: make([]byte, 0, width+width/2)}
}

// Left returns the number of free cells.
func (l *Line) Left() int { return l.width - l.At }

// Put appends text, with an ellipsis where it does not fit.
func (l *Line) Put(st Style, text string) *Line {
	l.Clip(st, text, l.Left())
	return l
}

// To pads with spaces up to a column.
func (l *Line) To(column int) *Line {
	l.Fill("", " ", column-l.At)
	return l
}

// Fill appends a glyph n times.
func (l *Line) Fill(st Style, glyph string, n int) *Line {
	n = min(n, l.Left())
	if n <= 0 {
		return l
	}
	l.Begin(st)
	for range n {
		l.Buf = append(l.Buf, glyph...)
	}
	l.End(st)
	l.At += n
	return l
}

// Field appends text in exactly width cells.
func (l *Line) Field(st Style, text string, width int, right bool) *Line {
	width = min(width, l.Left())
	if width <= 0 {
		return l
	}
	start := l.At
	if right {
		l.To(start + width - Cells(text))
	}
	l.Clip(st, text, start+width-l.At)
	return l.To(start + width)
}

// Done pads the line to its width in the given style and returns it.
func (l *Line) Done(st Style) string {
	l.Fill(st, " ", l.Left())
	if bar, padded := bytes.CutSuffix(l.Buf, []byte(" "+Reset)); padded && l.Over != "" {
		return string(bar) + l.g.barEnd + Reset
	}
	return string(l.Buf)
}

// String returns the line, padded with spaces.
func (l *Line) String() string { return l.Done("") }

// Begin starts a style.
func (l *Line) Begin(st Style) {
	if l.Over != "" {
		st = l.Over
	}
	l.Buf = append(l.Buf, st...)
}

// End ends a style.
func (l *Line) End(st Style) {
	if st != "" || l.Over != "" {
		l.Buf = append(l.Buf, Reset...)
	}
}

// Clip appends at most width cells of text.
func (l *Line) Clip(st Style, text string, width int) *Line {
	width = min(width, l.Left())
	if width <= 0 || text == "" {
		return l
	}
	l.Begin(st)
	var n int
	l.Buf, n = AppendCells(l.Buf, text, width, l.g.Ellipsis)
	l.At += n
	l.End(st)
	return l
}

// Append adds another line, which must fit.
func (l *Line) Append(other *Line) *Line {
	other.To(other.width)
	if other.width > l.Left() {
		return l
	}
	l.Buf = append(l.Buf, other.Buf...)
	l.At += other.width
	return l
}

// AppendCells appends at most width cells of text and returns how many it filled. The text is untrusted: control
// characters, zero-width characters and those whose width depends on the terminal are dropped or replaced.
func AppendCells(dst []byte, text string, width int, ellipsis string) ([]byte, int) {
	at, mark, markAt := 0, len(dst), 0 // where an ellipsis still fits
	for i := 0; i < len(text); {
		if at < width {
			mark, markAt = len(dst), at
		}
		c, size, w := cell(text[i:])
		i += size
		if w == 0 {
			continue
		}
		if at+w > width {
			return append(dst[:mark], ellipsis...), markAt + 1
		}
		dst = append(dst, c...)
		at += w
		if at == width && i < len(text) && cellsLeft(text[i:]) {
			return append(dst[:mark], ellipsis...), markAt + 1
		}
	}
	return dst, at
}

// cellsLeft reports whether text has anything that fills a cell.
func cellsLeft(text string) bool {
	for i := 0; i < len(text); {
		_, size, w := cell(text[i:])
		if w > 0 {
			return true
		}
		i += size
	}
	return false
}

// cell returns what to draw for the first character of text, its size in bytes, and its width: 0, 1 or 2.
func cell(text string) (drawn string, size, width int) {
	if c := text[0]; c < utf8.RuneSelf {
		if c < ' ' || c == 0x7f {
			return " ", 1, 1
		}
		return text[:1], 1, 1
	}
	r, size := utf8.DecodeRuneInString(text)
	switch {
	case r == utf8.RuneError || joins(r):
		return "\uFFFD", size, 1
	case unicode.In(r, unicode.M, unicode.Cf, unicode.Co):
		return "", size, 0
	}
	one := text[:size]
	width = ansi.StringWidthWc(one)
	if width != ansi.StringWidth(one) {
		return "\uFFFD", size, 1
	}
	return one, size, width
}

// joins reports characters that merge with their neighbours on some terminals
// and stand alone on others: conjoining Hangul, flags, skin tones, and the
// vowels of Thai and Lao that count as part of the letter before.
func joins(r rune) bool {
	switch {
	case r < 0x0e33:
		return false
	case r == 0x0e33, r == 0x0eb3,
		r >= 0x1100 && r <= 0x11ff, r >= 0xa960 && r <= 0xa97f, r >= 0xd7b0 && r <= 0xd7ff,
		r >= 0x1f1e6 && r <= 0x1f1ff, r >= 0x1f3fb && r <= 0x1f3ff:
		return true
	}
	return false
}

// Cells returns the display width of text.
func Cells(text string) int {
	n := 0
	for i := 0; i < len(text); {
		if c := text[i]; c < utf8.RuneSelf {
			n++
			i++
			continue
		}
		_, size, w := cell(text[i:])
		n += w
		i += size
	}
	return n
}
