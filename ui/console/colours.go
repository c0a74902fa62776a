package console

import (
	"cmp"
	"slices"
	"strings"
	"unicode"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/mark"
	"github.com/galeratop/galeratop/ui/draw"
)

// Spans returns the colours of a sentence as Redact or RedactPlan returned it: of statements and of the names of nodes.
func (e *Env) Spans(text string) []draw.Span { return e.spans(text, e.redactor().Marks(text)) }

// EventSpans returns the colours of what RedactEvent returns, for a text in which that begins at the given byte.
func (e *Env) EventSpans(at int, v *model.Event) []draw.Span {
	shown := e.event(v)
	return e.spans(strings.Repeat(" ", at)+shown.Text, mark.Shift(shown.Marks, at))
}

// spans finds nodes by their names, outside the marked parts: a wrong colour does no harm, so rules need not mark them.
func (e *Env) spans(text string, marks []model.Mark) (spans []draw.Span) {
	for _, m := range marks {
		if m.Kind == model.MarkStatement {
			spans = append(spans, draw.Span{From: m.From, To: m.To, Style: e.St.Quoted()})
		}
	}
	if e.Snap == nil {
		return spans
	}
	at := 0
	for word := range strings.FieldsFuncSeq(text, endsName) {
		at += strings.Index(text[at:], word)
		name := strings.TrimRight(word, ".:")
		quoted := slices.ContainsFunc(marks, func(m model.Mark) bool { return m.From <= at && at < m.To })
		if !quoted && slices.ContainsFunc(e.Snap.Nodes, func(n *model.Node) bool { return n.Name == name }) {
			spans = append(spans, draw.Span{From: at, To: at + len(name), Style: e.St.Accent})
		}
		at += len(word)
	}
	slices.SortFunc(spans, func(a, b draw.Span) int { return cmp.Compare(a.From, b.From) })
	return spans
}

func endsName(r rune) bool {
	return !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune("._-:/", r)
}
