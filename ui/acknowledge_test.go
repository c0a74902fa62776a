package ui

import (
	"path/filepath"
	"testing"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/ui/console"
)

func TestAnAcknowledgedFindingLeadsNoMoreAndCanBeTakenBack(t *testing.T) {
	acks := &actions.Acks{}
	acks.File.Path = filepath.Join(t.TempDir(), "acknowledged.json")
	watch(t, splitBrain(), console.Options{ReadOnly: true, Acks: acks}, 120, 50, func(s *screen) {
		s.Past(27).Tick(3).Row(1).Has("CRITICAL", "Split brain: db1")
		s.Press("A").Row(-1).Has("acknowledged for 1h: Split brain")
		s.Row(1).Has("WARNING", "The next restart of db3", "(+1 more, 1 acknowledged)")
		s.Tick(1).Row(1).Has("The next restart of db3", "1 acknowledged")
		s.Press("v", "Up", "Up").Has("The next restart of db3").Press("Down", "Down").Has("Two Primary Components exist", "acknowledged until ")
		s.Row(-1).Has("A unacknowledge")
		s.Press("A", "Esc").Row(1).Has("CRITICAL", "Split brain: db1", "(+1 more)")
	})
}

func TestWithoutAPlaceToKeepThemNothingIsAcknowledged(t *testing.T) {
	watch(t, splitBrain(), console.Options{}, 120, 50, func(s *screen) {
		s.Past(27).Tick(3).Press("A").Row(-1).Has("A: this is a recording")
	})
	watch(t, splitBrain(), console.Options{Acks: &actions.Acks{}}, 120, 50, func(s *screen) {
		s.Tick(10).Press("A").Row(-1).Has("A: no finding to explain")
		s.Tick(20).Press("A").Row(-1).Has("not acknowledged: there is no directory")
		s.Row(1).Has("CRITICAL", "Split brain: db1")
	})
}
