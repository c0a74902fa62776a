package dialogs

import (
	"fmt"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/collector/preflight"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

// preflightMode shows the preflight verdict for one node.
type preflightMode struct {
	console.Scroller
	node    string // its name
	verdict *preflight.Verdict
}

type preflightMsg struct {
	mode    *preflightMode
	verdict *preflight.Verdict
}

func (m preflightMsg) Apply(s *console.Console) bool {
	m.mode.verdict = m.verdict
	return s.Mode == m.mode
}

// openPreflight checks what starting the selected node would do.
func openPreflight(s *console.Console, n *model.Node) tea.Cmd {
	m := &preflightMode{node: n.Name}
	s.Mode = m
	ctx, ask, snap := s.Ctx, s.Opt.Preflight, s.Latest
	if snap == nil {
		snap = s.Snap
	}
	return func() tea.Msg { return preflightMsg{m, ask(ctx, snap, n)} }
}

// whyNoPreflight returns why the check is unavailable, or "".
func whyNoPreflight(s *console.Console) string {
	if s.Opt.Preflight == nil {
		return s.WhyNoFiles
	}
	return ""
}

func (m *preflightMode) Press(s *console.Console, k tea.KeyPressMsg) tea.Cmd {
	m.Scroller.Press(s, k)
	return nil
}

func (m *preflightMode) Footer(s *console.Console, l *draw.Line) { m.Scroller.Footer(s, l) }

func (m *preflightMode) Body(s *console.Console, width, height int) []string {
	e, v := &s.Env, m.verdict
	p := e.PlanPage(width, false).Rule("What starting "+m.node+" would do", "checked on its host, read-only", "", "")
	if v == nil {
		return p.Words(e.St.Dim, "Checking its option files, its data directory and the other nodes.").Lines()
	}
	p.Words(preflightStyle(e, v), fmt.Sprintf("%s: %s", v.Kind, preflightWords[v.Code])).Say(e.St.Text, v.Text)
	for i, do := range v.Do {
		p.Item(e.Mark(e.St.Key, fmt.Sprintf("%d.", i+1)), e.St.Text, do)
	}
	return m.WindowWithMore(e, p.List("Not checked", e.St.Warn, v.Unchecked...).Evidence(v.Evidence).Lines(), width, height)
}

var preflightWords = map[preflight.Code]string{
	preflight.CodeSafe: "safe", preflight.CodeConsent: "needs approval", preflight.CodeUnknown: "not known to be safe",
	preflight.CodeDown: "it would not start", preflight.CodeHarm: "do not start it: split brain or data loss",
}

func preflightStyle(e *console.Env, v *preflight.Verdict) draw.Style {
	switch v.Code {
	case preflight.CodeSafe:
		return e.St.Ok
	case preflight.CodeHarm:
		return e.St.Crit
	case preflight.CodeConsent, preflight.CodeUnknown, preflight.CodeDown:
	}
	return e.St.Warn
}
