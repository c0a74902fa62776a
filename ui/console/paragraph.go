package console

import "github.com/galeratop/galeratop/ui/draw"

// AppendProse wraps text as Prose does and appends it to lines, with a margin of one cell.
func (e *Env) AppendProse(lines []string, st draw.Style, text string, width int) []string {
	return e.appendIndented(lines, st, Prose(text, width-2), width)
}

// AppendWrapped is like AppendProse but uses the full width and keeps white space.
func (e *Env) AppendWrapped(lines []string, st draw.Style, text string, width int) []string {
	return e.appendIndented(lines, st, draw.Wrap(text, width-2, 0), width)
}

func (e *Env) appendIndented(lines []string, st draw.Style, parts []string, width int) []string {
	for _, part := range parts {
		lines = append(lines, e.Line(width).To(1).Put(st, part).String())
	}
	return lines
}
