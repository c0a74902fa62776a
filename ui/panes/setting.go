package panes

import (
	"cmp"
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/actions/variables"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/settings"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/dialogs"
	"github.com/galeratop/galeratop/ui/draw"
)

// settingDemand is the data needed to plan changes of settings.
const settingDemand = dialogs.PlanDemand | model.SubjectSettings

// SettingKeys returns the bindings that change a setting, for the Configuration pane and its detail view.
func SettingKeys(s *console.Console) []console.Action {
	p, ok := s.Pane().(*Configuration)
	if !ok {
		return nil
	}
	return []console.Action{
		console.Do("change the setting on one node; shows the plan, asks first", func(s *console.Console) { changeOne(s, p.chosen(s)) }, "c").
			InFooter("change").Unless(func() string { return whyUnchangeable(s, p) }),
		console.Do("change the setting on all nodes, one after the other", func(s *console.Console) { s.Mode = newSettingPrompt(s, p.chosen(s), "") }, "C").
			InFooter("on all").Unless(func() string { return whyUnchangeable(s, p) }),
		console.Do("remove the setting from our option file", func(s *console.Console) { unset(s, p.chosen(s)) }, "delete").
			Detail(settings.OwnFile + ", on all nodes").
			Unless(func() string { return cmp.Or(whyUnchangeable(s, p), s.WhyNoFiles) }),
		console.Do("since the start", func(s *console.Console) { s.Mode = &changesMode{under: s.Mode} }, "m").
			Detail("settings changed while the console ran"),
	}
}

// chosen returns the setting in the open detail view or under the cursor, or nil.
func (p *Configuration) chosen(s *console.Console) *configRow {
	if m, ok := s.Mode.(*configDetail); ok {
		return &m.row
	}
	return p.List.Current()
}

// whyUnchangeable returns why the selected setting cannot be changed, or "".
func whyUnchangeable(s *console.Console, p *Configuration) string {
	r := p.chosen(s)
	switch why := s.WhyReadOnly(); {
	case why != "":
		return why
	case r == nil:
		return "no row selected"
	}
	return variables.Forbidden(s.Present().Nodes, r.Name)
}

// unset proposes to take the setting out of galeratop's option file.
func unset(s *console.Console, r *configRow) {
	dialogs.ProposeSetting(s, variables.Order{Name: r.Name, Remove: true})
}

// changeOne asks for the node, if there are several, and then for the value.
func changeOne(s *console.Console, r *configRow) {
	if all := s.Present().Nodes; len(all) == 1 {
		s.Mode = newSettingPrompt(s, r, all[0].ID)
		return
	}
	s.Mode = &dialogs.PickMode{Under: s.Mode, Title: r.Name + ": on which node?", Hint: "change it there", OnPick: func(s *console.Console, node string) {
		s.Mode = newSettingPrompt(s, r, node)
	}}
}

// settingPrompt prompts for the new value of a setting.
type settingPrompt struct {
	dialogs.Prompt
	name string
	node string // ID; empty means all nodes
}

func newSettingPrompt(s *console.Console, r *configRow, node string) *settingPrompt {
	return &settingPrompt{name: r.Name, node: node, Prompt: dialogs.Prompt{Under: s.Mode}}
}

func (m *settingPrompt) Demand() model.Subject { return settingDemand }

func (m *settingPrompt) order() variables.Order {
	return variables.Order{Name: m.name, Value: string(m.Text), Node: m.node}
}

func (m *settingPrompt) Press(s *console.Console, k tea.KeyPressMsg) tea.Cmd {
	m.Edit(s, k, m.submit)
	return nil
}

func (m *settingPrompt) submit(s *console.Console) error {
	if err := variables.Check(s.Present(), m.order()); err != nil {
		return err
	}
	dialogs.ProposeSetting(s, m.order())
	return nil
}

func (m *settingPrompt) Body(s *console.Console, width, height int) []string {
	e := &s.Env
	where := "all nodes"
	if n := s.Present().Node(m.node); n != nil {
		where = n.Name
	}
	lines := []string{e.Rule(width, m.name+" on "+where, "", "", e.St.Accent)}
	put := func(st draw.Style, text string) { lines = e.AppendProse(lines, st, text, width) }
	class, why := settings.ClassOf(m.name)
	put(e.St.Text, strings.TrimSpace("The values "+classWords[class]+". "+why))
	lines = append(lines, e.Line(width).String())
	room := max(1, height-len(lines)-6)
	for i, n := range s.Present().Nodes {
		if i == room-1 && len(s.Present().Nodes) > room {
			put(e.St.Dim, humanize.Count(len(s.Present().Nodes)-i, "more node"))
			break
		}
		lines = append(lines, m.valueLine(s, n, width))
	}
	lines = append(lines, e.Line(width).String())
	return e.Fit(append(lines, m.InputLines(e, "New value", width)...), width, height)
}

// classWords complete the sentence "The values ...".
var classWords = map[settings.ConfigClass]string{
	settings.ConfigFree: "need not be equal", settings.ConfigEqual: "must be equal on all nodes",
	settings.ConfigUnique: "must differ from node to node", settings.ConfigLocal: "are specific to each node",
}

// valueLine renders the current value on a node.
func (m *settingPrompt) valueLine(s *console.Console, n *model.Node, width int) string {
	e := &s.Env
	l, st := e.Line(width).To(1), e.St.Dim
	if m.node == "" || n.ID == m.node {
		st = e.St.Text
	}
	l.Field(e.St.Accent, n.Name, dialogs.MenuNameWidth, false).Fill("", " ", 1)
	a, _, ok := settings.AssignmentOf(n, m.name)
	switch {
	case !ok:
		return l.Put(e.St.Dim, "unknown").String()
	case a.Value == "":
		l.Put(e.St.Dim, "(empty)")
	default:
		l.Put(st, a.Value)
	}
	if file := e.Files[n.ID].Setting(m.name); file.Set {
		l.Put(e.St.Dim, "  option files say "+file.Value)
	}
	return l.String()
}
