package console

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/ui/draw"

	tea "charm.land/bubbletea/v2"
)

// Mode is a dialog, prompt or overlay that receives keys instead of the pane.
type Mode interface {
	Press(*Console, tea.KeyPressMsg) tea.Cmd
	// Body returns the lines that cover the pane, or nil to leave it visible.
	Body(s *Console, width, height int) []string
	Footer(*Console, *draw.Line)
}

// Reply is the result of background work. Apply stores it and reports whether to redraw.
type Reply interface {
	Apply(s *Console) bool
}

// SnapshotListener is a mode that follows the latest snapshot even while the display is paused.
type SnapshotListener interface{ OnSnapshot(*Console) }

// HasAll reports whether text contains all words, ignoring case. The words must be lower case.
func HasAll(text string, words []string) bool {
	text = strings.ToLower(text)
	return !slices.ContainsFunc(words, func(w string) bool { return !strings.Contains(text, w) })
}
