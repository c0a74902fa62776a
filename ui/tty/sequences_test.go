package tty

import (
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"
	uv "github.com/charmbracelet/ultraviolet"
)

func TestNoPartOfASequenceActsAsAKey(t *testing.T) {
	for input, want := range map[string]string{ // a | is a tenth of a second
		"\x1b[[Aq":              "f1 q",
		"\x1b[[|Eq":             "f5 q",
		"\x1b[[Zq":              "q",
		"\x1b[1;|5Aq":           "q",
		"\x1b[|Aq":              "alt+[ q",
		"\x1bO|Aq":              "alt+shift+o q",
		"\x1b|[Aq":              "esc q",
		"\x1b(Bq":               "alt+( q",
		"\x1b]11;rgb:|a/a/a\aq": "ctrl+g q",
		"\x1b[99zq":             "q",
		"\x1b||[A":              "esc [ A",
		"\x1b|q":                "esc q",
		"\x1b[1|||||||||||q":    "q",
	} {
		var g guard
		var keys []string
		for i, part := range strings.Split(input, "|") {
			for part != "" {
				n, event := new(uv.EventDecoder).Decode([]byte(part))
				part = part[n:]
				if k, ok := event.(uv.KeyPressEvent); ok {
					event = tea.KeyPressMsg(k)
				}
				if k, ok := g.filter(event, time.UnixMilli(int64(100*i))).(tea.KeyPressMsg); ok {
					keys = append(keys, k.String())
				}
			}
		}
		if got := strings.Join(keys, " "); got != want {
			t.Errorf("%q: %s, want %s", input, got, want)
		}
	}
}
