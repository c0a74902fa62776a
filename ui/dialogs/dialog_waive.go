package dialogs

import (
	"fmt"

	"github.com/galeratop/galeratop/ui/console"

	tea "charm.land/bubbletea/v2"
	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/model"
)

// declarer is a proposal that lets the user override preconditions that cannot be proved.
type declarer interface {
	Declare(*model.Snapshot, string) error
}

// Declare overrides the precondition that the typed words belong to.
func (c *ChangeProposal) Declare(now *model.Snapshot, words string) error {
	p, err := actions.Declare(now, c.Session, c.last, words)
	if err == nil {
		c.First = p
	}
	return err
}

// waiver returns the next override to be typed, or nil if the refusal cannot be overridden.
func (m *DialogMode) waiver() *actions.Waiver {
	_, may := m.Proposal.(declarer)
	if all := m.Plan.Waivers(); may && len(all) > 0 && m.staleFor == "" && len(m.Plan.Steps) > 0 {
		return &all[0]
	}
	return nil
}

// typeWaiver handles a key while an override is typed. An override runs nothing: the plan still needs confirmation.
func (m *DialogMode) typeWaiver(s *console.Console, k tea.KeyPressMsg) {
	if k.String() != "enter" {
		m.mistyped = ""
		m.typed.Press(k)
		return
	}
	text := string(m.typed.Text)
	m.typed.Text = nil
	if err := m.Proposal.(declarer).Declare(s.Present(), text); err != nil {
		m.mistyped = text
		return
	}
	m.OnSnapshot(s)
}

// askWaiver adds the risk of an override and the prompt for it.
func (m *DialogMode) askWaiver(e *console.Env, p *console.Page) {
	w := m.waiver()
	if w == nil {
		return
	}
	text := "Only you can know this. If you are wrong, this is the risk. " + w.Risk
	if w.Deliberate {
		text = "An override has this risk. " + w.Risk
	}
	if rest := len(m.Plan.Waivers()) - 1; rest > 0 {
		text += fmt.Sprintf(" After this, %d more must be declared.", rest)
	}
	m.askWord(e, p.Say(e.St.Warn, text), w.Words, "declare it", "declared")
}
