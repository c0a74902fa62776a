package console

import (
	"testing"

	tea "charm.land/bubbletea/v2"
)

func TestEveryEditingKeyWorksAtEveryPlace(t *testing.T) {
	for _, text := range []string{"", " ", "a", "a ", " a", "ab  ü ", "  "} {
		for left := range len(text) + 1 {
			for _, code := range append([]rune("abdefhknpuvw"), tea.KeyDelete, tea.KeyBackspace, tea.KeyTab, tea.KeyUp, tea.KeyDown) {
				for _, mod := range []tea.KeyMod{0, tea.ModAlt, tea.ModCtrl} {
					in := Input{Text: []rune(text)}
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
