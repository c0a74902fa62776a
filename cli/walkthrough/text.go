package walkthrough

import (
	"fmt"
	"io"
	"strings"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/internal/terminal/checklist"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/phrase"
)

// width is the column at which text wraps.
const width = 80

// WriteText writes a move as text.
func WriteText(to io.Writer, m *steps.Move) error {
	_, err := fmt.Fprintln(to, textOf(m))
	return err
}

func textOf(m *steps.Move) string { return new(page).move(m) }

func (p *page) move(m *steps.Move) string {
	p.line("")
	p.part("SITUATION", m.Name)
	p.text.WriteString(p.table)
	for _, r := range m.Found {
		label := r.Variable
		if r.Node != "" {
			label = r.Node + ", " + r.Variable
		}
		p.part("  found", label+": "+r.Value)
	}
	for i := range m.Sides {
		p.part("  side", sideText(&m.Sides[i]))
	}
	for i := 0; i < len(m.Turns) && len(m.Found) == 0; i++ { // otherwise the evidence shows the order
		p.part(fmt.Sprintf("  turn %d", i+1), m.Turns[i].Name+": "+m.Turns[i].Text)
	}
	p.part("MEANS", m.Means)
	kind := kindWords[m.Kind]
	if m.Aborted {
		kind = "ENDED"
	}
	p.part(kind, m.Title)
	for _, text := range m.Will {
		p.part("  then", text)
	}
	for _, text := range m.Lost {
		p.part("  LOST", text)
	}
	for _, c := range m.ByHand {
		label := "  by hand"
		if c.Optional {
			label = "  if needed"
		}
		p.part(label, "on "+c.Node+":")
		p.line("             " + model.Printable(c.Line, 500))
		p.part("", c.Why)
	}
	p.next(m)
	return p.text.String()
}

// next shows the plan of a move, and its alternative.
func (p *page) next(m *steps.Move) {
	if m.Kind == steps.Act && p.brief {
		p.briefPlan(m.Plan, m.Agreed)
	} else if m.Kind == steps.Act {
		p.plan(m.Plan)
	}
	switch {
	case m.Instead == nil || m.Kind == steps.Done:
	case m.Kind == steps.Act && m.Instead.Kind == steps.Ask:
		p.part("  instead", m.Instead.Title+": type i")
	case m.Kind == steps.Act:
		p.part("  instead", m.Instead.Title+": i shows that plan")
	default:
		p.part("  instead", m.Instead.Title+": type i if it is stalled")
	}
}

var kindWords = map[steps.Kind]string{
	steps.Ask: "ASKED", steps.Act: "NEXT STEP", steps.Watch: "WAITING", steps.Done: "DONE", steps.Refused: "REFUSED",
}

var verdictMarks = map[actions.Verdict]string{actions.Met: "ok", actions.Failed: "FAILED", actions.Unknown: "UNKNOWN", actions.Waived: "declared"}

// page is text for people, cut into lines.
type page struct {
	text   strings.Builder
	folded bool // checks that passed are only counted
	brief  bool
	table  string // follows the situation
	// What a page that is too long leaves out of a plan.
	noUnknowns bool // nor the risks that the person has accepted
	effects    int  // the most that are shown; 0 for all
}

func (p *page) line(text string) { p.text.WriteString(text + "\n") }

// plan shows what is run, and what was checked for it.
func (p *page) plan(plan *actions.Plan) {
	p.part("PLAN", plan.Title)
	listed, passed := checklist.Split(plan.Checks)
	if !p.folded {
		listed, passed = append(listed, passed...), nil
	}
	for _, c := range listed {
		p.part("  "+verdictMarks[c.Verdict], c.Summary())
	}
	if len(passed) > 0 {
		p.part("  "+verdictMarks[actions.Met], phrase.Count(len(passed), "check")+" passed (the audit log keeps all)")
	}
	p.part("  on", plan.Route)
	for i, s := range plan.Steps {
		p.part(fmt.Sprintf("  step %d", i+1), "on "+s.Where()+": "+s.About)
		p.line("             " + model.Printable(s.Text, 2000))
	}
	p.forecast(plan)
	p.part("  seen by", plan.Verify)
	p.part("  undone by", plan.Undo)
}

func (p *page) forecast(plan *actions.Plan) {
	for i, e := range plan.Effects {
		if p.effects == 0 || i < p.effects {
			p.part("  effect", e)
		}
	}
	for i := 0; i < len(plan.Unknowns) && !p.noUnknowns; i++ {
		p.part("  unknown", plan.Unknowns[i])
	}
}

// sideText renders one side of a split brain.
func sideText(s *steps.Side) string {
	text := s.Names + ": seqno " + s.Seqno.Text()
	if s.Writes.Known {
		text += fmt.Sprintf(", %.1f write-sets a second", s.Writes.V)
	}
	if s.Clients.Known {
		text += ", clients " + s.ClientsText()
	}
	if s.History != "" {
		text += ", history " + s.History
	}
	return text
}

const labelWidth = 13

// part writes a label followed by wrapped text.
func (p *page) part(label, text string) {
	if text == "" {
		return
	}
	text = model.Printable(text, 2000)
	line := fmt.Sprintf("%-*s", labelWidth, label)
	used := len(line)
	for word := range strings.FieldsSeq(text) {
		if used > labelWidth && used+1+len(word) > width {
			p.line(strings.TrimRight(line, " "))
			line, used = strings.Repeat(" ", labelWidth), labelWidth
		}
		if used > labelWidth {
			line, used = line+" ", used+1
		}
		line, used = line+word, used+len(word)
	}
	p.line(line)
}
