package console

import (
	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/model"
)

// Optional abilities of panes. Each pane asserts those it has next to its type. The abilities that lead to an action
// are in package dialogs.
type (
	// Mover is a list with a cursor.
	Mover interface {
		Move(by int)
		Page(by int)
		End(last bool)
	}
	// Describer is a pane that explains its columns in the help.
	Describer interface{ Describe() [][2]string }
	// ThreadFilterer is a pane whose filter uses the syntax of package threadfilter.
	ThreadFilterer interface{ ReadsTerms() }
	// NodeShower is the pane that shows the details of a node.
	NodeShower interface{ Choose(id string) }
)

// Optional abilities of modes.
type (
	// Demander is a mode that needs slow data polled while it is open.
	Demander interface{ Demand() model.Subject }
	// Fetcher is a mode that makes its own background requests. Next is called after every message.
	Fetcher interface{ Next(*Console) tea.Cmd }
)
