package dialogs

import (
	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

// Prompt is embedded by the modes that ask for a value before they show a plan.
type Prompt struct {
	console.Input
	Under   console.Mode // the mode to return to
	invalid string       // why the input was rejected
}

var _ stacked = (*Prompt)(nil)

// Below returns the mode the prompt was opened from.
func (p *Prompt) Below() console.Mode { return p.Under }

// Edit handles a key press. Enter calls submit, whose error is shown until the input changes.
func (p *Prompt) Edit(s *console.Console, k tea.KeyPressMsg, submit func(*console.Console) error) {
	switch k.String() {
	case "esc":
		s.Mode = p.Under
	case "enter":
		if err := submit(s); err != nil {
			p.invalid = err.Error()
		}
	default:
		if p.Press(k) {
			p.invalid = ""
		}
	}
}

// InputLines renders the label, the input and any error.
func (p *Prompt) InputLines(e *console.Env, label string, width int) []string {
	const note = "Nothing changes yet: Enter shows the plan, which you then confirm."
	return e.PlanPage(width, false).Prompt(label+":", &p.Input).Words(e.St.Dim, note).Words(e.St.Crit, p.invalid).Lines()
}

// Footer renders the key hints.
func (p *Prompt) Footer(s *console.Console, l *draw.Line) {
	s.KeyHelp(l, console.Key("Enter", "plan"), console.Key("Ctrl-U", "clear"), console.Key("Esc", "back"))
}
