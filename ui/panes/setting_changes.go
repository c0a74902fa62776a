package panes

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"

	tea "charm.land/bubbletea/v2"
	"github.com/galeratop/galeratop/model"
)

// changesMode lists the settings changed since the console started.
type changesMode struct {
	console.Scroller
	under console.Mode
}

func (m *changesMode) Below() console.Mode { return m.under }

func (m *changesMode) Demand() model.Subject { return model.SubjectVariables }

func (m *changesMode) Press(s *console.Console, k tea.KeyPressMsg) tea.Cmd {
	if k.String() == "esc" || k.String() == "m" {
		s.Mode = m.under
		return nil
	}
	m.Scroller.Press(s, k)
	return nil
}

func (m *changesMode) Body(s *console.Console, width, height int) []string {
	e := &s.Env
	var lines []string
	events := e.Log.Until(e.Snap)
	for i := len(events) - 1; i >= 0; i-- {
		v := &events[i]
		if v.Kind != model.EventConfig {
			continue
		}
		for n, part := range console.Prose(e.Redact(v.Text), width-22) {
			l := e.Line(width).To(1)
			if n == 0 {
				l.Field(e.St.Dim, v.At.Local().Format(time.TimeOnly), 8, false).Fill("", " ", 1).Field(e.St.Accent, eventNodes(e, v), 10, false)
			}
			lines = append(lines, l.To(21).Put(e.St.Text, part).String())
		}
	}
	head := e.Rule(width, "Changed since the console started", "wsrep settings, provider options and other key settings", "", "")
	if len(lines) == 0 {
		lines = append(lines, e.Line(width).To(1).Put(e.St.Dim, "Nothing.").String())
	}
	return slices.Insert(m.Window(lines, height-1), 0, head)
}

func (m *changesMode) Footer(s *console.Console, l *draw.Line) { m.Scroller.Footer(s, l) }
