package ui

import (
	"strconv"
	"strings"
	"testing"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

func TestTheWheelMovesAndAClickOpensATab(t *testing.T) {
	watch(t, cluster(3), console.Options{}, 120, 30, func(s *screen) {
		s.Tick(1)
		s.keys.ch <- []byte("\x1b[<65;10;12M") // one step down
		if s.settle(); s.Selected() == "" {
			t.Error("the wheel moves nothing")
		}
		tabs := s.Row(2).text
		s.keys.ch <- []byte("\x1b[<0;" + itoa(cellOf(tabs, "8 Events")+1) + ";3M")
		s.settle().Has("── Events")
	})
}

func TestAPasteGoesIntoAFilterAndConfirmsNothing(t *testing.T) {
	watch(t, cluster(3), console.Options{}, 120, 30, func(s *screen) {
		s.Tick(1)
		s.keys.ch <- []byte("\x1b[200~q\x1b[201~") // in a pane, q quits
		s.settle().Has("Running for 1s").Press("/")
		s.keys.ch <- []byte("\x1b[200~report\n\x1b[201~")
		s.settle().Row(-1).Has("report").Has("3 of 15 match")
		s.Press("Esc", "Esc").Tick(5).Press("@")
		s.keys.ch <- []byte("\x1b[200~12:00:03\n\x1b[201~")
		s.settle().Press("Enter").Row(0).Has("12:00:03")
	})
}

func TestAPasteIntoAConfirmationSaysWhyItDidNothing(t *testing.T) {
	proposing(t, console.Options{}, 100, 30, onePlan, func(s *screen, r *fakeRunner) {
		s.Press("!").Has("Run this?")
		s.keys.ch <- []byte("\x1b[200~y\x1b[201~")
		s.settle().Has("Run this?").Row(-1).Has("pasted text ignored", "type it")
		if len(r.jobs) > 0 {
			t.Error("a clipboard confirmed it")
		}
		s.Press("y").Row(-1).Lacks("pasted")
		if len(r.jobs) != 1 {
			t.Errorf("%d runs after the answer was typed", len(r.jobs))
		}
	})
}

func TestTheWheelLeavesMessagesToBeRead(t *testing.T) {
	watch(t, cluster(3), console.Options{}, 120, 30, func(s *screen) {
		s.Tick(1).Press("+").Row(-1).Has("refresh every 2s")
		s.keys.ch <- []byte("\x1b[<65;10;12M")
		if s.settle().Row(-1).Has("refresh every 2s"); s.Selected() == "" {
			t.Error("the wheel moves nothing")
		}
		s.Press("Down").Row(-1).Lacks("refresh every")
	})
}

func TestHtopsFunctionKeysDoWhatHandsExpect(t *testing.T) {
	for name, want := range map[string]rune{"f1": '?', "f10": 'q', "x": 'x'} {
		k := tea.KeyPressMsg{Code: 'x', Text: "x"}
		if name != "x" {
			k = tea.KeyPressMsg{Code: map[string]rune{"f1": tea.KeyF1, "f10": tea.KeyF10}[name]}
		}
		if got := known(k); got.Code != want {
			t.Errorf("%s is %q", name, got.Code)
		}
	}
}

// cellOf returns the zero-based column of text in line.
func cellOf(line, text string) int {
	before, _, _ := strings.Cut(line, text)
	return draw.Cells(before)
}

func itoa(n int) string { return strconv.Itoa(n) }
