package ui

import (
	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/bundle"
	"github.com/galeratop/galeratop/ui/console"
)

// bundledMsg is the result of writing a bundle.
type bundledMsg struct {
	text string
	err  error
}

// Apply shows the result.
func (m bundledMsg) Apply(s *console.Console) bool {
	if m.err != nil {
		m.text = "no bundle was written: " + m.err.Error()
	}
	s.Notify(model.Printable(m.text, 1000))
	return true
}

// bundle writes the console's history to an archive in the background.
func (s *shell) bundle() tea.Cmd {
	past, log, write, ctx := s.past.Clone(), *s.Log, s.Opt.Bundle, s.Ctx
	s.Notify("writing the bundle")
	return func() tea.Msg {
		text, err := write(ctx, func(yield func(*model.Snapshot) bool) {
			last := uint64(0)
			for i := range past.Len() {
				p := past.At(i)
				withoutDigests(p.Snapshot)
				p.Events = log.Until(p.Snapshot)
				var now *model.Snapshot
				if now, last = bundle.WithEventsAfter(p.Snapshot, last); !yield(now) {
					return
				}
			}
		})
		return bundledMsg{text, err}
	}
}
