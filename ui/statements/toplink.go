package statements

import (
	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/model/topsql"
	"github.com/galeratop/galeratop/ui/console"
)

// OpenStatement shows the details of a statement for another screen, to which Esc returns.
func OpenStatement(s *console.Console, r *topsql.Row) {
	m := newTopDetail(newTop(&s.Env), &topRow{Row: *r})
	m.under, s.Mode = s.Mode, m
}

// ExplainStatement shows the plan of a statement for another screen, to which Esc returns.
func ExplainStatement(s *console.Console, r *topsql.Row) tea.Cmd {
	return newTop(&s.Env).explain(s, &topRow{Row: *r})
}
