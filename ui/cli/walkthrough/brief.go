package walkthrough

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"
	"time"
	"unicode/utf8"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/model"
)

// detailsWord shows all of the move whose brief form is on the screen.
const detailsWord = "d"

// brief renders what a person needs of a move, without what is on the screen already.
type brief struct {
	last    *steps.Move
	table   string
	printed *steps.Move // the last whose evidence is on the screen
}

func (b *brief) render(m *steps.Move) string {
	repeated := b.last != nil && b.last.ID() == m.ID()
	b.last = m
	reads := m.Kind == steps.Ask && m.Question.Need == steps.NeedRead
	if reads || (m.Kind == steps.Watch && slices.Contains(stillLooking, m.Code)) {
		return ""
	}
	short, p := *m, page{folded: true, brief: true}
	short.Turns, short.Sides = nil, slices.Clone(m.Sides)
	for i := range short.Sides {
		short.Sides[i].History, _, _ = strings.Cut(short.Sides[i].History, "-")
	}
	if m.Agreed { // all that was said when it was confirmed
		short.Found, short.Means, short.Will = nil, "", nil
		return strings.TrimSuffix(p.move(&short), "\n")
	}
	if repeated {
		b.table, b.printed = "", nil
	}
	known := cmp.Or(b.printed, &steps.Move{}).Found
	short.Found = slices.DeleteFunc(slices.Clone(m.Found), func(r model.Evidence) bool {
		return slices.Contains(m.Routine, r) || (m.Kind != steps.Watch && slices.Contains(known, r))
	})
	if table := positions(m.Turns); table != b.table || m.Kind == steps.Watch {
		p.table, b.table = table, table
	}
	b.printed = m
	return p.fit(&short)
}

// screenRows is what a terminal of 24 rows has left for a move, beside the prompt.
const screenRows = 22

// omissions drop parts of a move, the least important first. What is asked, run and lost always stays.
var omissions = []func(*page, *steps.Move){
	func(_ *page, m *steps.Move) { m.Found = m.Found[:min(len(m.Found), 2)] },
	func(p *page, _ *steps.Move) { p.table = "" },
	func(p *page, _ *steps.Move) { p.effects = 2 },
	func(_ *page, m *steps.Move) { m.Means = firstSentence(m.Means) },
	func(_ *page, m *steps.Move) { m.Found = nil },
	func(p *page, _ *steps.Move) { p.effects = 1 },
	func(_ *page, m *steps.Move) { m.Sides = nil },
	func(_ *page, m *steps.Move) { m.Means = "" },
}

// fit renders a question so that all of it is on the screen when it is answered.
func (p *page) fit(m *steps.Move) string {
	text, cut := p.move(m), ""
	for i := 0; m.Kind != steps.Watch && i < len(omissions) && rowsOf(text+cut) > screenRows; i++ {
		omissions[i](p, m)
		p.text.Reset()
		text, cut = p.move(m), "  more       type "+detailsWord+" to see it\n"
	}
	return strings.TrimSuffix(text+cut, "\n")
}

// rowsOf counts the rows that a text takes on the screen, without the empty one that it begins with.
func rowsOf(text string) (rows int) {
	for line := range strings.SplitSeq(strings.TrimSpace(text), "\n") {
		rows += max(1, (utf8.RuneCountInString(line)+width-1)/width)
	}
	return rows
}

func firstSentence(text string) string {
	if first, _, more := strings.Cut(text, ". "); more {
		return first + "."
	}
	return text
}

// positions renders a line for each node.
func positions(turns []steps.Turn) string {
	var text strings.Builder
	table := tabwriter.NewWriter(&text, labelWidth, 0, 2, ' ', 0)
	for _, t := range turns {
		_, _ = fmt.Fprintf(table, "  %s\tseqno %s\t%s\n", model.Printable(t.Name, 60), t.Position, t.Status)
	}
	_ = table.Flush()
	return text.String()
}

// isNews reports whether an update of a run is worth a line: it has gone wrong, or the run has been silent for a while.
func isNews(p actions.Progress, silent time.Duration) bool {
	if p.Stage == actions.Stopped {
		return false // the result says why
	}
	return p.Alarm || p.Stage > actions.Done || (p.Stage != actions.Done && silent >= progressInterval)
}
