package sqlerrors

import (
	"strings"
	"testing"
	"unicode"
	"unicode/utf8"
)

func FuzzEveryErrorIsPrintable(f *testing.F) {
	const entry = "2026-01-02  3:04:05 app[app] @  [10.0.0.1] ERROR 1146: Table 'd.t' doesn't exist : SELECT 1 FROM t\n"
	for _, text := range []string{"", entry, entry[:60] + "\x1b[2J\xff", strings.Repeat(" : '", 400)} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		all := Parse(entry + text).List
		if text == "" && len(all) != 1 {
			t.Errorf("the entry gives %+v", all)
		}
		for _, e := range all {
			for _, field := range []string{e.Message, e.Statement, e.User, e.Host} {
				if strings.ContainsFunc(field, unicode.IsControl) || !utf8.ValidString(field) {
					t.Errorf("%q", field)
				}
			}
		}
	})
}
