package dialogs

import (
	"errors"
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/actions/nodes"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

// actionPrompt prompts for the value of a node action, typed or picked from a list.
type actionPrompt struct {
	Prompt
	node, id string
	question *nodes.Question
	about    string
	refused  string // why the action is currently refused
}

func newActionPrompt(s *console.Console, node, id string) *actionPrompt {
	m := &actionPrompt{node: node, id: id, Prompt: Prompt{Under: s.Mode}}
	m.OnSnapshot(s)
	return m
}

func (m *actionPrompt) Demand() model.Subject { return PlanDemand }

// OnSnapshot refreshes the current value. It keeps the last one if the node is gone.
func (m *actionPrompt) OnSnapshot(s *console.Console) {
	if q := nodes.QuestionOf(s.Present(), s.Session(), m.node, m.id); q != nil {
		m.question = q
	}
	if c := choiceOf(s, m.node, m.id); c != nil {
		m.about, m.refused = c.About, c.Refused
	}
}

func (m *actionPrompt) Press(s *console.Console, k tea.KeyPressMsg) tea.Cmd {
	switch k.String() {
	case "up", "down":
		m.moveChoice(k.String())
	default:
		m.Edit(s, k, m.submit)
	}
	return nil
}

func (m *actionPrompt) submit(s *console.Console) error {
	if s.Present().Node(m.node) == nil {
		return errors.New("this node no longer exists")
	}
	value, err := nodes.ValueOf(s.Present(), m.node, m.id, string(m.Text))
	if err != nil {
		return err
	}
	Propose(s, &ChangeProposal{Node: m.node, id: m.id, value: value, Session: s.Session(), changedAt: lastChange(s, m.node)})
	return nil
}

// choiceIndex returns the index of the choice that equals the input, or -1.
func (m *actionPrompt) choiceIndex() int {
	return slices.IndexFunc(m.question.Choices, func(c nodes.Choice) bool { return c.Value == string(m.Text) })
}

// moveChoice replaces the input with the previous or next choice.
func (m *actionPrompt) moveChoice(k string) {
	all, at := m.question.Choices, m.choiceIndex()
	if at < 0 && k == "up" {
		at = len(all)
	}
	if to, ok := console.MoveIndex(k, at, len(all)); ok {
		m.Input, m.invalid = console.Input{Text: []rune(all[to].Value)}, ""
	}
}

func (m *actionPrompt) Body(s *console.Console, width, _ int) []string {
	e := &s.Env
	name := s.Present().NameOf(m.node)
	note := "current value unknown"
	if m.question.Current != "" {
		note = "now " + m.question.Current
	}
	p := e.PlanPage(width, false).Rule(nodes.NameOf(m.id)+" of "+name, "", note, e.St.Accent)
	p.Words(e.St.Text, m.about).Gap().Words(e.St.Text, m.question.Text)
	if m.refused != "" {
		p.Say(e.St.Warn, "Refused now: "+m.refused)
	}
	room := MenuNameWidth
	for i := range m.question.Choices {
		room = max(room, min(len([]rune(m.question.Choices[i].Value)), width/2))
	}
	for i := range m.question.Choices {
		p.Add(m.choiceLine(e, &m.question.Choices[i], width, room))
	}
	p.Gap()
	if i := m.choiceIndex(); i >= 0 && m.question.Choices[i].Refused != "" {
		p.Say(e.St.Warn, "Refused now: "+m.question.Choices[i].Refused)
	}
	prompt := "New value"
	if about := m.question.About; about != "" {
		prompt = strings.ToUpper(about[:1]) + about[1:]
	}
	return p.Add(m.InputLines(e, prompt, width)...).Lines()
}

// choiceLine renders one choice, dimmed and with the reason if it is refused. room is the width of its name.
func (m *actionPrompt) choiceLine(e *console.Env, c *nodes.Choice, width, room int) string {
	l, st := e.Line(width), e.St.Text
	if c.Refused != "" {
		st = e.St.Dim
	}
	if c.Value == string(m.Text) {
		l.Over = e.St.Selection
	}
	l.Fill("", " ", 3).Field(st, c.Value, room, false).Fill("", " ", 1)
	if c.Refused != "" {
		l.Put(st, e.G.Level[3]+" "+e.RedactPlan(c.Refused))
	}
	return l.Done("")
}

func (m *actionPrompt) Footer(s *console.Console, l *draw.Line) {
	if len(m.question.Choices) > 0 {
		s.KeyHelp(l, console.Key("Up Down", "choose"))
		l.To(l.At + 2)
	}
	m.Prompt.Footer(s, l)
}
