package tty

import "testing"

func TestAMissingLocaleAloneDoesNotMeanASCII(t *testing.T) {
	for _, c := range []struct {
		all, lang, screen string
		ascii             bool
	}{
		{"", "", "", false},
		{"", "C", "", false},
		{"", "C", "7.pts-0", true},
		{"", "en_US.utf8", "7.pts-0", false},
		{"C", "en_US.UTF-8", "7.pts-0", true},
		{"", "de_DE.ISO-8859-1", "", true},
	} {
		env := map[string]string{"LC_ALL": c.all, "LC_CTYPE": "", "LANG": c.lang, "STY": c.screen, "TMUX": ""}
		for name, value := range env {
			t.Setenv(name, value)
		}
		if OnlyASCII(t.Context()) != c.ascii {
			t.Errorf("%+v", c)
		}
	}
}
