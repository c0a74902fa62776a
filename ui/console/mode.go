package console

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/ui/draw"

	tea "charm.land/bubbletea/v2"
)

// Mode is a state in which keys do not go to the pane. Each mode is a type of its
// own.
type Mode interface {
	Press(*Console, tea.KeyPressMsg) tea.Cmd
	// body covers the pane; nil leaves it visible.
	Body(s *Console, width, height int) []string
	Footer(*Console, *draw.Line)
}

// Reply is the answer to a request made outside of Update: it knows where
// it belongs, and whether the screen has to be redrawn.
type Reply interface {
	Reach(s *Console) bool
}

// Taker is a mode that follows the newest snapshot also while the frame is
// frozen.
type Taker interface{ Take(*Console) }

// HasAll reports whether a text has all words, which are in lower case.
func HasAll(text string, words []string) bool {
	text = strings.ToLower(text)
	return !slices.ContainsFunc(words, func(w string) bool { return !strings.Contains(text, w) })
}
