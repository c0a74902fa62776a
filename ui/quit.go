package ui

import (
	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/dialogs"
	"github.com/galeratop/galeratop/ui/draw"
	"github.com/galeratop/galeratop/ui/procedures"
)

// quit asks first while an action runs. A second Ctrl-C answers that.
func (s *shell) quit(*console.Console) tea.Cmd {
	if _, asked := s.Mode.(*quitMode); asked || len(s.Unfinished()) == 0 {
		return tea.Quit
	}
	s.Mode = &quitMode{under: s.Mode}
	return nil
}

type quitMode struct{ under console.Mode }

func (m *quitMode) Press(s *console.Console, k tea.KeyPressMsg) tea.Cmd {
	if k.String() == "y" {
		return tea.Quit
	}
	s.Mode = m.under
	if run, ok := m.under.(*dialogs.RunMode); ok && run.Run.Over && run.Run.Stage() == actions.Done {
		if w, ok := run.Under.(*procedures.Walkthrough); ok { // it goes on only while it is on screen
			run.Run.Seen, s.Mode = true, w
		}
	}
	return nil
}

func (m *quitMode) Body(s *console.Console, width, height int) []string {
	q := draw.Question{Word: "Quit", Title: "The action has ended meanwhile.", Prompt: draw.YesOrNo("Quit now?", "quits")}
	for _, r := range s.Unfinished() {
		q.Title, q.Effects = "An action is still running.", append(q.Effects, s.RedactPlan(r.Summary()))
		q.Risk = "If you quit, the step in progress is finished and no other is started. Repeated kills end, and " +
			"our query rules are removed. Nothing else is undone, and galeratop prints what is left to do."
	}
	return q.Over(s.Kit, s.ViewPane(width, height), width, height)
}

func (m *quitMode) Footer(s *console.Console, l *draw.Line) {
	s.KeyHelp(l, console.Key("y", "quit"), console.Key("Esc", "back"))
}
