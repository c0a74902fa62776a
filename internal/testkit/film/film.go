package film

import (
	"fmt"
	"html"
	"image/color"
	"io"
	"strings"
	"time"
)

// Cell is a character and its style; a nil colour means the terminal's default.
type Cell struct {
	Text       string // "" after a wide character
	Fore, Back color.Color
	Bold       bool
}

// Frame is a screen, and how long a loop shows it.
type Frame struct {
	Rows [][]Cell
	For  time.Duration
}

// The size of a cell, and the colours of the terminal.
const (
	cellWidth, cellHeight  = 8, 17
	baseline               = 13
	background, foreground = "#1c1c1c", "#d4d4d4"
)

// Draw writes the frames as one picture: a still, or a loop of several.
func Draw(w io.Writer, frames ...Frame) error {
	width, height := len(frames[0].Rows[0])*cellWidth, len(frames[0].Rows)*cellHeight
	rows := make(map[string]int) // each is drawn once, however many frames have it
	var shapes, strip, steps strings.Builder
	var all, at time.Duration
	for _, f := range frames {
		all += f.For
	}
	for i, f := range frames {
		fmt.Fprintf(&strip, `<g transform="translate(%d)">`, i*width)
		for y, cells := range f.Rows {
			row := drawRow(cells)
			if row == "" {
				continue
			}
			n, known := rows[row]
			if !known {
				n = len(rows)
				rows[row] = n
				fmt.Fprintf(&shapes, `<g id="r%d">%s</g>`, n, row)
			}
			fmt.Fprintf(&strip, `<use href="#r%d" y="%d"/>`, n, y*cellHeight)
		}
		strip.WriteString("</g>")
		fmt.Fprintf(&steps, "%.3f%%{transform:translateX(%dpx)}", 100*at.Seconds()/max(all.Seconds(), 1e-9), -i*width)
		at += f.For
	}
	loop := ""
	if len(frames) > 1 {
		loop = fmt.Sprintf("@keyframes film{%s}#film{animation:film %.1fs step-end infinite}", steps.String(), all.Seconds())
	}
	_, err := fmt.Fprintf(w, `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %d %d" width="%d" height="%d" xml:space="preserve">`+
		`<style>text{font:13px ui-monospace,SFMono-Regular,Menlo,Consolas,"DejaVu Sans Mono",monospace;white-space:pre}.b{font-weight:bold}%s</style>`+
		`<rect width="100%%" height="100%%" fill="%s"/><defs>%s</defs><g id="film">%s</g></svg>`+"\n",
		width, height, width, height, loop, background, shapes.String(), strip.String())
	return err
}

// drawRow draws a line of the screen at the top of the picture; "" is a blank one.
func drawRow(cells []Cell) string {
	var b strings.Builder
	for x := 0; x < len(cells); {
		end := x + 1
		for end < len(cells) && hex(cells[end].Back, "") == hex(cells[x].Back, "") {
			end++
		}
		if back := hex(cells[x].Back, ""); back != "" {
			fmt.Fprintf(&b, `<path fill="%s" d="M%d 0h%dv%dh-%dz"/>`, back, x*cellWidth, (end-x)*cellWidth, cellHeight, (end-x)*cellWidth)
		}
		x = end
	}
	for x := 0; x < len(cells); {
		end := x + 1
		for end < len(cells) && sameStyle(&cells[x], &cells[end]) {
			end++
		}
		b.WriteString(drawRun(cells[x:end], x))
		x = end
	}
	return b.String()
}

// sameStyle reports whether two adjacent cells can be drawn as one run.
func sameStyle(a, b *Cell) bool {
	return hex(a.Fore, foreground) == hex(b.Fore, foreground) && a.Bold == b.Bold && (bar(a) > 0) == (bar(b) > 0)
}

// bar returns the height of a block character in eighths, or 0 for text. Bars are drawn as shapes because fonts leave
// gaps between them.
func bar(c *Cell) int {
	if r := []rune(c.Text); len(r) == 1 && r[0] >= '▁' && r[0] <= '█' {
		return int(r[0]-'▁') + 1
	}
	return 0
}

// drawRun draws adjacent cells of one style. The text width is explicit because fonts differ.
func drawRun(cells []Cell, x int) string {
	fill := hex(cells[0].Fore, foreground)
	if bar(&cells[0]) > 0 {
		var d strings.Builder
		for i := range cells {
			tall := cellHeight * bar(&cells[i]) / 8
			fmt.Fprintf(&d, "M%d %dh%dv%dh-%dz", (x+i)*cellWidth, cellHeight-tall, cellWidth, tall, cellWidth)
		}
		return fmt.Sprintf(`<path fill="%s" d="%s"/>`, fill, d.String())
	}
	first, last := 0, len(cells)
	blank := func(c Cell) bool { return strings.TrimSpace(c.Text) == "" }
	for first < last && blank(cells[first]) {
		first++
	}
	for last > first && blank(cells[last-1]) {
		last--
	}
	if first == last {
		return ""
	}
	var text strings.Builder
	for _, c := range cells[first:last] {
		text.WriteString(c.Text)
	}
	class := ""
	if cells[0].Bold {
		class = ` class="b"`
	}
	return fmt.Sprintf(`<text x="%d" y="%d" fill="%s"%s textLength="%d">%s</text>`,
		(x+first)*cellWidth, baseline, fill, class, (last-first)*cellWidth, html.EscapeString(text.String()))
}

// hex formats a colour as #rrggbb, or returns none for nil.
func hex(c color.Color, none string) string {
	if c == nil {
		return none
	}
	r, g, b, _ := c.RGBA()
	return fmt.Sprintf("#%02x%02x%02x", r>>8, g>>8, b>>8)
}
