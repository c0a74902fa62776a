package walkthrough

import (
	"fmt"
	"io"
	"strings"

	"github.com/galeratop/galeratop/actions/form"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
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
	p.step(m)
	for _, text := range m.Will {
		p.part("  then", text)
	}
	for _, c := range m.ByHand {
		label := "  by hand"
		if c.Optional {
			label = "  if needed"
		}
		p.part(label, "on "+c.Node+":")
		p.line("             " + model.Printable(c.Line, 0))
		p.part("", c.Why)
	}
	p.alternative(m)
	p.part("FAILED", m.Failed)
	p.part("  type", form.Meanings(m.Question))
	return p.text.String()
}

// step shows what a move loses and, if it has a plan, the form of that.
func (p *page) step(m *steps.Move) {
	f := form.Form{Risks: form.Losses(m)}
	if m.Kind == steps.Act {
		f = form.OfStep(m.Plan, m)
	}
	for _, line := range f.Risks {
		p.part("  "+line.Label(), line.Text)
	}
	effects := 0
	for _, line := range f.Summary {
		if line.Kind == form.Effect || line.Kind == form.Declared {
			if effects++; p.brief && (m.Agreed || (p.effects > 0 && effects > p.effects)) {
				continue
			}
		}
		p.part("  "+line.Label(), line.Text)
	}
	p.commands(f.Commands)
	for _, line := range f.Details {
		if !p.brief && (!p.folded || line.Kind != form.Passed) {
			p.part("  "+line.Label(), line.Text)
		}
	}
}

// commands shows each on one line, so that it can be copied.
func (p *page) commands(all []form.Line) {
	for _, c := range all {
		if c.Kind == form.Command {
			where := "  on " + model.Printable(c.Label(), 60)
			p.line(fmt.Sprintf("%-*s %s", labelWidth-1, where, model.Printable(c.Text, 2000)))
		}
		switch {
		case p.brief:
		case c.Kind == form.Command:
			p.part("", c.Step.About)
		default:
			p.part("  "+c.Label(), c.Text)
		}
	}
}

// alternative names the step that can be taken instead.
func (p *page) alternative(m *steps.Move) {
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

// page is text for people, cut into lines.
type page struct {
	text    strings.Builder
	folded  bool // checks that passed are left out
	brief   bool
	table   string // follows the situation
	effects int    // the most that a brief page shows; 0 for all
}

func (p *page) line(text string) { p.text.WriteString(text + "\n") }

// sideText renders one side of a split brain.
func sideText(s *steps.Side) string {
	text := s.Label() + ": seqno " + s.Seqno.Text()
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
	for _, word := range humanize.Unbroken(text) {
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
