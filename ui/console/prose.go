package console

import (
	"strings"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/draw"
)

// RoomyHeight is the minimum height at which sections are separated by blank lines.
const RoomyHeight = 30

const maxProseWidth = 96

// Prose wraps text, capping the width for readability.
func Prose(text string, width int) []string {
	lines := draw.Wrap(strings.TrimSpace(text), min(width, maxProseWidth), 0)
	for i := range lines {
		lines[i] = strings.TrimSpace(lines[i])
	}
	return lines
}

// MinColumnWidth is the width each side needs to show evidence next to the explanation.
const MinColumnWidth = 65

// Heading renders a section heading, after a blank line if spaced is set.
func (e *Env) Heading(title string, width int, spaced bool) []string {
	var lines []string
	if spaced {
		lines = append(lines, e.Line(width).String())
	}
	return append(lines, e.Rule(width, title, "", "", ""))
}

// Meaning renders a finding's "What it means" section.
func (e *Env) Meaning(f *model.Finding, width int, spaced bool) []string {
	if f.Why == "" {
		return nil
	}
	lines := e.Heading("What it means", width, spaced)
	for _, line := range Prose(e.Redact(f.Why), width-3) {
		lines = append(lines, e.Line(width).To(3).Put(e.St.Text, line).String())
	}
	return lines
}

// Evidence renders a finding's evidence as a table.
func (e *Env) Evidence(f *model.Finding, width int, spaced bool) []string {
	if len(f.Evidence) == 0 {
		return nil
	}
	lines := e.Heading("Evidence", width, spaced)
	node, variable := draw.Cells("node"), draw.Cells("variable")
	for i := range f.Evidence {
		node = max(node, draw.Cells(f.Evidence[i].Node))
		variable = max(variable, draw.Cells(f.Evidence[i].Variable))
	}
	node = min(node, width/4)
	variable = min(variable, max(width/2, 1))
	value := 3 + node + 2 + variable + 2
	head := e.Line(width).To(3).Field(e.St.Title, "node", node, false).Fill("", " ", 2)
	lines = append(lines, head.Field(e.St.Title, "variable", variable, false).Fill("", " ", 2).Put(e.St.Title, "value").String())
	before := ""
	for i := range f.Evidence {
		v := &f.Evidence[i]
		name := v.Node
		if i > 0 && name == before {
			name = "" // one node's facts read as one block
		}
		before = v.Node
		for n, part := range Prose(e.Redact(v.Value), width-value) {
			l := e.Line(width).To(3)
			if n == 0 {
				l.Field(e.St.Accent, name, node, false).Fill("", " ", 2).Field(e.St.Dim, v.Variable, variable, false)
			}
			lines = append(lines, l.To(value).Put(e.St.Text, part).String())
		}
	}
	return lines
}

// Beside puts two blocks of lines side by side; the left one is as wide as
// given.
func Beside(e *Env, a, b []string, left, width int) []string {
	lines := make([]string, max(len(a), len(b)))
	for i := range lines {
		l := e.Line(width)
		if i < len(a) {
			l.Buf = append(l.Buf, a[i]...)
			l.At = left
		}
		if i < len(b) {
			l.To(left + draw.ColumnGap)
			l.Buf = append(l.Buf, b[i]...)
			l.At = width
		}
		lines[i] = l.String()
	}
	return lines
}

// BulletSection renders a titled bullet list, or nothing if texts is empty.
func (e *Env) BulletSection(title string, texts []string, width int, spaced bool) []string {
	if len(texts) == 0 {
		return nil
	}
	return append(e.Heading(title, width, spaced), e.Bullets(texts, width, e.St.Text)...)
}

// Bullets renders plan texts as a bullet list.
func (e *Env) Bullets(texts []string, width int, st draw.Style) []string {
	var lines []string
	for _, text := range texts {
		for n, part := range Prose(e.RedactPlan(text), width-3) {
			l := e.Line(width).To(1)
			if n == 0 {
				l.Put(e.St.Dim, e.G.Dot)
			}
			lines = append(lines, l.To(3).Put(st, part).String())
		}
	}
	return lines
}

// Output renders the tail of the server output.
func (e *Env) Output(said []string, width, height int) []string {
	lines := e.Heading("Output", width, false)
	said = said[max(0, len(said)-height):]
	all := make([]string, 0, len(said))
	for _, text := range said {
		all = append(all, draw.Wrap(e.RedactPlan(text), width-1, 0)...)
	}
	for _, part := range all[max(0, len(all)-max(1, height-len(lines))):] {
		lines = append(lines, e.Line(width).To(1).Put(e.St.Dim, part).String())
	}
	return lines
}
