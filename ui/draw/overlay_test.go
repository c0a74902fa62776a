package draw

import "testing"

func TestOverlay(t *testing.T) {
	const red, bold = "\x1b[31m", "\x1b[1m"
	k := Kit{St: &Styles{}, G: Unicode}
	for _, c := range []struct {
		line string
		x    int
		want string
	}{
		{"╰────╯", 2, "╰─" + bold + "ab" + Reset + "─╯"},
		{"1234", 2, "12" + bold + "ab" + Reset},
		{"1234", 3, "1234"},
		{"1234", -1, "1234"},
		{"数据库", 1, " " + bold + "ab" + Reset + " 库"},
		{red + "1234" + Reset, 1, red + "1" + Reset + bold + "ab" + Reset + red + "4" + Reset},
	} {
		if got := k.Line(2).Put(bold, "ab").Overlay(c.line, c.x); got != c.want {
			t.Errorf("%q at %d: %q, want %q", c.line, c.x, got, c.want)
		}
	}
}
