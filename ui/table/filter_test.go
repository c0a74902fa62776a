package table

import (
	"strings"
	"testing"
)

func TestFiltersIgnoreCaseUnlessTheyHaveSome(t *testing.T) {
	for _, c := range []struct {
		typed, text string
		want        bool
	}{
		{"update", "UPDATE stock", true},
		{"Update", "UPDATE stock", false},
		{"!update", "UPDATE stock", false},
		{"!update", "SELECT 1", true},
		{"^sel.*k$", "select from stock", true},
		{"", "anything", true},
		{"!", "anything", true},
	} {
		f, err := NewFilter(c.typed)
		if err != nil || f.pass(c.text) != c.want {
			t.Errorf("%q on %q: %v, %v", c.typed, c.text, !c.want, err)
		}
	}
	if _, err := NewFilter("^a["); err == nil || strings.Contains(err.Error(), "\n") {
		t.Errorf("got %v", err)
	}
}
