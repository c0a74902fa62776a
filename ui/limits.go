package ui

import (
	"slices"

	tea "charm.land/bubbletea/v2"
	"github.com/galeratop/galeratop/internal/lookup"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/phrase"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

// limitsMode says which checks are limited, when there is no finding to explain.
type limitsMode struct{ console.Scroller }

func (m *limitsMode) Press(s *console.Console, k tea.KeyPressMsg) tea.Cmd {
	if k.String() == "v" {
		s.Mode = nil
		return nil
	}
	m.Scroller.Press(s, k)
	return nil
}

func (m *limitsMode) Body(s *console.Console, width, height int) []string {
	return m.WindowWithMore(&s.Env, limitLines(&s.Env, width), width, height)
}

func (m *limitsMode) Footer(s *console.Console, l *draw.Line) {
	s.KeyHelp(l, console.Key("Esc", "back"), m.ScrollKey())
}

func limitLines(e *console.Env, width int) []string {
	p := e.FindingPage(width, false).Heading("Limited checks")
	for _, u := range e.Snap.NotSeen {
		on := lookup.Names(lookup.Where(e.Snap.Nodes, func(n *model.Node) bool { return slices.Contains(u.Nodes, n.ID) }))
		p.Bullets(e.St.Text, "galeratop cannot check "+u.What+" on "+phrase.Some(on)+": "+u.Why+".")
	}
	return p.Gap().Lines()
}
