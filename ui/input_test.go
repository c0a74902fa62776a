package ui

import (
	"strings"
	"testing"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/ui/console"
)

func TestALineIsEditedAsInAShell(t *testing.T) {
	watch(t, cluster(3), console.Options{}, 80, 24, func(s *screen) {
		const wordBack, ctrlW, ctrlK = "\x1bb", "\x17", "\x0b"
		s.Tick(1).Press("/", "reprt", "Left", "Left", "o").Row(-1).Has("/report ", "3 of 15")
		s.Press("Home", "user:", "End", " one two").Row(-1).Has("/user:report one two")
		s.Press(wordBack, ctrlW).Row(-1).Has("/user:report two")
		s.Press(ctrlK).Row(-1).Lacks("two")
		s.Press(strings.Repeat("x", 100) + "end").Row(-1).Has("xend")
		s.Press("Home").Row(-1).Has("/user:report")
	})
}

func TestEveryEditingKeyWorksAtEveryPlace(t *testing.T) {
	for _, text := range []string{"", " ", "a", "a ", " a", "ab  ü ", "  "} {
		for left := range len(text) + 1 {
			for _, code := range append([]rune("abdefhknpuvw"), tea.KeyDelete, tea.KeyBackspace, tea.KeyTab, tea.KeyUp, tea.KeyDown) {
				for _, mod := range []tea.KeyMod{0, tea.ModAlt, tea.ModCtrl} {
					in := console.Input{Text: []rune(text)}
					for range left {
						in.Press(tea.KeyPressMsg{Code: tea.KeyLeft})
					}
					k := tea.KeyPressMsg{Code: code, Mod: mod}
					if in.Press(k); len(string(in.Text)) > len(text) {
						t.Errorf("%s makes %q of %q", k, string(in.Text), text)
					}
				}
			}
		}
	}
}

func TestAWatchRuleCanBePasted(t *testing.T) {
	proposing(t, console.Options{}, 100, 30, onePlan, func(s *screen, _ *fakeRunner) {
		s.Press("W", "\x1b[200~user:pasted\n\x1b[201~").Has("user:pasted", "nothing is armed")
	})
}
