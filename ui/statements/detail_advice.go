package statements

import (
	"cmp"
	"errors"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/actions/alter"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/indexadvice"
	"github.com/galeratop/galeratop/model/sqltext"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

// consultation is a request for advice and its result. It follows the plan, which thus waits for no other node.
type consultation struct {
	question indexadvice.Question
	sent     bool
	found    *indexadvice.Advice
	err      error
}

func (c *consultation) pending() bool { return c != nil && c.found == nil && c.err == nil }

type advisedMsg struct {
	to    *consultation
	found *indexadvice.Advice
	err   error
}

func (m advisedMsg) Apply(*console.Console) bool {
	m.to.found, m.to.err = m.found, m.err
	return true
}

// send asks once.
func (c *consultation) send(s *console.Console) tea.Cmd {
	by, ok := s.Opt.Inspector.(alter.Adviser)
	if !ok || c.sent {
		return nil
	}
	c.sent = true
	ctx, question := s.Ctx, c.question
	return func() tea.Msg {
		found, err := by.Advise(ctx, question)
		return advisedMsg{c, found, err}
	}
}

func (c *consultation) lines(e *console.Env, statement string, width int) []string {
	const title, indent = "Advice", 8
	switch {
	case c == nil:
		return nil
	case c.pending():
		return []string{e.Rule(width, title, "reading the tables"+e.G.Ellipsis, "", "")}
	case c.err != nil:
		return append([]string{e.Rule(width, title, "none", "", "")}, remarks(e, c.err.Error(), "", width)...)
	case len(c.found.Reasons)+len(c.found.Cures) == 0:
		return nil // there is no plan, and its section says why
	}
	note := ""
	if sqltext.Normalise(statement) != sqltext.Normalise(c.found.Statement) {
		note = "for an earlier statement"
	}
	lines := []string{e.Rule(width, title, "rows are estimates", note, e.St.Warn)}
	for _, l := range c.found.Lines() {
		label, look := string(l.Topic), e.St.Text
		if l.Topic == indexadvice.TopicCure {
			look = e.St.Accent
		}
		for _, part := range draw.Wrap(l.Text, max(width-indent-1, 10), 1<<20) {
			lines = append(lines, e.Line(width).To(1).Put(e.St.Dim, label).To(indent).Put(look, part).String())
			label = ""
		}
	}
	return lines
}

func (c *consultation) hasCure() bool { return c != nil && c.found != nil && len(c.found.Cures) > 0 }

// whyNoIndex returns why no index can be added now.
func (c *consultation) whyNoIndex(s *console.Console) error {
	switch why := s.WhyReadOnly(); {
	case why != "":
		return errors.New(why)
	case c == nil:
		return errors.New("press e first, for advice")
	case c.pending():
		return errors.New("the advice is not ready yet")
	case !c.hasCure():
		return errors.New("no index is advised")
	}
	return nil
}

// addIndex asks the shell to add the most useful index.
func (d *detail) addIndex(s *console.Console) tea.Cmd {
	if err := d.advice.whyNoIndex(s); err != nil {
		d.notice = "F: " + err.Error()
		return nil
	}
	found := d.advice.found
	o := &alter.Order{IndexChange: found.Cures[0].Change}
	o.Adviser, _ = s.Opt.Inspector.(alter.Adviser)
	// The console has seen the statement before any kills, which a new measure would not.
	untimed := &alter.Timing{Statement: s.Top.Form(found.Statement)}
	o.Before = cmp.Or(alter.Measure(s.Top, o.Table, found.Statement), untimed)
	o.Before.Rows, o.Before.Node = model.N(max(found.Read, o.Before.Rows.V)), d.advice.question.Node.ID
	o.Before.Example = model.Process{Query: found.Statement, DB: found.Schema}
	if found.Forced != nil {
		o.Hint = model.Printable(found.HintText(), 1000)
	}
	return func() tea.Msg { return console.AddIndex{Order: o} }
}

// shownPlan returns the plan of the statement or, if the server refused that, the one that the advice rests on.
func (d *detail) shownPlan() *model.Explanation {
	if c := d.advice; d.plan != nil && d.plan.Refused != "" && !d.json && c != nil && c.found != nil && c.found.Explanation.Refused == "" {
		return c.found.Explanation
	}
	return d.plan
}
