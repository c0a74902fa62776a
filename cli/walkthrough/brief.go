package walkthrough

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/internal/terminal/checklist"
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
	short.Turns = nil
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
	return strings.TrimSuffix(p.move(&short), "\n")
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

// briefPlan shows the commands of a plan, and what about it is not as usual.
func (p *page) briefPlan(plan *actions.Plan, agreed bool) {
	listed, _ := checklist.Split(plan.Checks)
	for _, c := range listed {
		p.part("  "+verdictMarks[c.Verdict], c.Summary())
	}
	for _, s := range plan.Steps {
		p.line(fmt.Sprintf("%-*s %s", labelWidth-1, "  on "+model.Printable(s.Where(), 60), model.Printable(s.Text, 2000)))
	}
	if !agreed {
		p.forecast(plan)
	}
}

// isNews reports whether an update of a run is worth a line: it has gone wrong, or the run has been silent for a while.
func isNews(p actions.Progress, silent time.Duration) bool {
	return p.Stage > actions.Done || (p.Stage != actions.Done && silent >= progressInterval)
}
