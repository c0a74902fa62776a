package draw

import (
	"fmt"
	"strings"
	"unicode/utf8"
)

// Span is a part of a text that has a style of its own. From and To are in bytes; a list of spans is in order.
type Span struct {
	From, To int
	Style    Style
}

// Quoted is the style of a statement inside a sentence.
func (s *Styles) Quoted() Style { return s.literal }

// Spans is Clip for a text with spans. It draws the same cells.
func (l *Line) Spans(st Style, text string, spans []Span, width int) *Line {
	return l.spansFrom(0, st, text, spans, width)
}

// spansFrom draws the part of a longer text that begins at offset.
func (l *Line) spansFrom(offset int, st Style, text string, spans []Span, width int) *Line {
	width = min(width, l.Left())
	if len(spans) == 0 || width <= 0 {
		return l.Clip(st, text, width)
	}
	safe, _ := AppendCells(nil, text, width, l.g.Ellipsis)
	shown := string(safe)
	// Spans hold up to the cut, or to the first character that was replaced.
	same := 0
	for same < min(len(shown), len(text)) && shown[same] == text[same] {
		same++
	}
	done := 0
	for _, s := range spans {
		from, to := max(s.From-offset, done), min(s.To-offset, same)
		for from < to && to < len(shown) && !utf8.RuneStart(shown[to]) {
			to--
		}
		if from < to && utf8.RuneStart(shown[from]) {
			l.Put(st, shown[done:from]).Put(s.Style, shown[from:to])
			done = to
		}
	}
	return l.Put(st, shown[done:])
}

// Sentence is Text for a text with spans.
func (k Kit) Sentence(st Style, text string, spans []Span, width int) Block {
	if len(spans) == 0 || text == "" || width <= 0 {
		return k.Text(st, text, width)
	}
	return k.cached(layout{kind: layoutText, content: text, Frame: Frame{Note: fmt.Sprint(spans), Style: st, Width: width}}, func() string {
		lines := WrapProse(text, width)
		done := 0
		for i, line := range lines {
			line = strings.TrimSpace(line)
			own := strings.TrimSuffix(line, " "+continued)
			at := done + strings.Index(text[done:], own)
			lines[i], done = k.Line(width).spansFrom(at, st, line, spans, width).String(), at+len(own)
		}
		return strings.Join(lines, "\n")
	})
}
