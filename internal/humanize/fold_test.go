package humanize

import (
	"strings"
	"testing"
)

func TestPartsAreFoundWhateverTheCaseOfTheirLetters(t *testing.T) {
	for _, part := range []string{"toi", "a", "`", "@", "_rows", "(1", "[", "{x", "é"} {
		for _, text := range []string{"", "WSREP: TOI 7", "to", "A", "`", "@", "update_ROWS", "(1)", "[", "{X}", "É", "é", "ttoi", "\x00"} {
			// Of ASCII letters only: strings.ToLower would fold É as well.
			want := strings.Contains(strings.Map(func(r rune) rune {
				if r >= 'A' && r <= 'Z' {
					r += 'a' - 'A'
				}
				return r
			}, text), part)
			if got := ContainsFold(text, part); got != want {
				t.Errorf("%q in %q: %t", part, text, got)
			}
		}
	}
}
