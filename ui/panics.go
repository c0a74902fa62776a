package ui

import (
	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/ui/console"
)

type (
	fatalMsg  struct{ error }
	failedMsg struct{ error }
)

// Apply shows the error.
func (m failedMsg) Apply(s *console.Console) bool {
	s.Notify(m.Error())
	return true
}

// vital guards a command that the console cannot go on without.
func vital(cmd tea.Cmd) tea.Cmd {
	return guarded(cmd, "the console's background work", func(err error) tea.Msg { return fatalMsg{err} })
}

// dispensable guards a command that only reads for the screen.
func dispensable(cmd tea.Cmd) tea.Cmd {
	return guarded(cmd, "reading details", func(err error) tea.Msg { return failedMsg{err} })
}

// guarded turns the panic of a command, or of one in its batch, into a message.
func guarded(cmd tea.Cmd, what string, failed func(error) tea.Msg) tea.Cmd {
	if cmd == nil {
		return nil
	}
	return func() (msg tea.Msg) {
		if err := safe.Try(what, func() { msg = cmd() }); err != nil {
			return failed(err)
		}
		if batch, is := msg.(tea.BatchMsg); is {
			for i := range batch {
				batch[i] = guarded(batch[i], what, failed)
			}
		}
		return msg
	}
}
