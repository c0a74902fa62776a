package console

import (
	"strings"

	"github.com/galeratop/galeratop/ui/draw"
)

// RoomyHeight is the minimum height at which sections are separated by blank lines.
const RoomyHeight = 30

// MinColumnWidth is the width each side needs to show evidence next to the explanation.
const MinColumnWidth = 65

const maxProseWidth = 96

// Prose wraps text, capping the width for readability.
func Prose(text string, width int) []string {
	lines := draw.WrapProse(text, min(width, maxProseWidth))
	for i := range lines {
		lines[i] = strings.TrimSpace(lines[i])
	}
	return lines
}

// sentence lays out a sentence of the page's finding or plan. All of them are redacted, coloured and wrapped here.
func (p *Page) sentence(st draw.Style, text string, width int) draw.Block {
	text = p.redact(text)
	return p.e.Sentence(st, text, p.e.Spans(text), min(width, maxProseWidth))
}

// Heading renders a section heading, after a blank line if spaced is set.
func (e *Env) Heading(title string, width int, spaced bool) []string {
	return e.PlanPage(width, spaced).Heading(title).Lines()
}

// AppendProse wraps text as Prose does and appends it to lines, with a margin of one cell.
func (e *Env) AppendProse(lines []string, st draw.Style, text string, width int) []string {
	if strings.TrimSpace(text) == "" {
		return append(lines, e.Line(width).String())
	}
	return append(lines, e.PlanPage(width, false).Words(st, text).Lines()...)
}

// AppendWrapped is like AppendProse but uses the full width and keeps white space.
func (e *Env) AppendWrapped(lines []string, st draw.Style, text string, width int) []string {
	return append(lines, e.PlanPage(width, false).Verbatim(e.Line(1), st, text).Lines()...)
}

// Output renders the tail of the server output.
func (e *Env) Output(said []string, width, height int) []string {
	p := e.PlanPage(width, false)
	for _, text := range said[max(0, len(said)-height):] {
		p.Verbatim(e.Line(1), e.St.Dim, e.RedactError(text))
	}
	all := p.Lines()
	return append(e.Heading("Output", width, false), all[max(0, len(all)-max(1, height-1)):]...)
}
