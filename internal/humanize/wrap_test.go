package humanize

import "testing"

func TestWordsStayWholeAndTheLastIsNotAlone(t *testing.T) {
	for text, want := range map[string]string{
		"":                    "> \n",
		"one\ntwo":            "> one two\n",
		"aa bb cc dd":         "> aa bb\n  cc dd\n",
		"a --defaults-file b": "> a\n  --defaults-file\n  b\n",
	} {
		if got := Hanging("> ", text, 10); got != want {
			t.Errorf("%q becomes %q", text, got)
		}
	}
}
