package panes

import (
	"context"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

// checkedMsg is the result of a check.
type checkedMsg struct {
	of    *console.HealthCheck
	found *console.Health
	err   error
}

// toggleCheck offers a check, or cancels it if it is running.
func toggleCheck(s *console.Console, c *console.HealthCheck) {
	if c.Last.Stop != nil {
		c.Last.Stop()
		s.Notify("stopping the check: what was read so far is kept")
		return
	}
	m := &checkQuestion{check: c}
	m.Ask(s.Now())
	s.Mode = m
}

// checkQuestion asks before a check loads the servers.
type checkQuestion struct {
	console.Question
	check *console.HealthCheck
}

func (m *checkQuestion) Press(s *console.Console, k tea.KeyPressMsg) tea.Cmd {
	if k.String() == "enter" || (k.String() != "esc" && m.TooSoon(s)) {
		return nil
	}
	s.Mode = nil
	if k.String() != "y" {
		return nil
	}
	return startCheck(s, m.check)
}

func (m *checkQuestion) Body(s *console.Console, width, height int) []string {
	q := draw.Question{
		Word: "Confirm", Title: "Check " + m.check.Word, Risk: m.check.Cost,
		Effects: []string{"The check changes nothing, and runs in the background. In Health, " + m.check.Key + " stops it."},
		Prompt:  draw.YesOrNo("Run this?", "runs it"), Early: m.Early,
	}
	return q.Over(s.Kit, s.ViewPane(width, height), width, height)
}

func (*checkQuestion) Footer(s *console.Console, l *draw.Line) {
	s.KeyHelp(l, console.Key("y", "run"), console.Key("Esc", "back"))
}

// startCheck starts a check in the background.
func startCheck(s *console.Console, c *console.HealthCheck) tea.Cmd {
	run := &c.Last
	ctx, stop := context.WithCancel(s.Ctx)
	run.Stop, run.Failed = stop, ""
	run.Reads.Store("starting")
	snap := s.Present()
	return func() tea.Msg {
		found, err := c.Run(ctx, snap, func(text string) { run.Reads.Store(text) })
		return checkedMsg{c, found, err}
	}
}

// Apply stores the result and adds an event.
func (m checkedMsg) Apply(s *console.Console) bool {
	run := &m.of.Last
	run.Stop()
	run.Stop = nil
	v := model.Event{At: s.Present().At, Kind: model.EventCheck}
	if m.err != nil {
		run.Failed = model.Printable(m.err.Error(), 300)
		v.Level, v.Text = model.LevelWarning, m.of.Word+": the check failed; Health says why"
	} else {
		run.Found, run.At = m.found, s.Present().At
		v.Text = m.of.Word + ": " + m.found.Summary
		for i := range m.found.Findings {
			v.Level = max(v.Level, m.found.Findings[i].Level)
		}
		if n := len(m.found.Findings); n > 0 {
			v.Text += "; " + humanize.Count(n, "finding") + " in Health"
		}
	}
	s.Checked = append(s.Checked, v)
	s.Pane().Refresh()
	return true
}
