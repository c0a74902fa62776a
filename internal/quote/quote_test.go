package quote

import "testing"

func same(t *testing.T, want, got string) {
	t.Helper()
	if got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestName(t *testing.T) {
	same(t, "`a``b\\`", Name("a`b\\"))
	same(t, "`a.b`.`c`", Name("a.b", "c"))
}

func TestOnlyATextThatReadsTheSameInEveryModeStandsBetweenQuotes(t *testing.T) {
	for _, c := range []struct{ text, literal, plain string }{
		{"", "''", "''"},
		{`it's "né"`, `'it''s "né"'`, `'it''s "né"'`},
		{`a\'`, "_utf8mb4 x'615c27'", "<name>"},
		{"a\n", "_utf8mb4 x'610a'", "<name>"},
		{"\x00", "_utf8mb4 x'00'", "<name>"},
		{"\xbf'", "_utf8mb4 x'bf27'", "<name>"},
	} {
		same(t, c.literal, Literal(c.text))
		same(t, c.plain, Plain(c.text))
		if IsPlain(c.text) != (c.literal == c.plain) {
			t.Errorf("IsPlain(%q) is wrong", c.text)
		}
	}
}

func TestSQLiteKeepsABackslash(t *testing.T) {
	same(t, `'a\'''`, SQLite(`a\'`))
}
