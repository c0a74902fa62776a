package quote

import (
	"reflect"
	"slices"
	"testing"
	"unicode/utf8"
)

func TestALineIsSplitAsAShellDoes(t *testing.T) {
	for line, want := range map[string]Command{
		` a  "b c" '' d\ e`:  {Words: []string{"a", "b c", "", "d e"}},
		"a \\\n b":           {Words: []string{"a", "b"}},
		`a '$x|\' "\$y"`:     {Words: []string{"a", `$x|\`, "$y"}},
		`a "$x" | b`:         {Words: []string{"a", "$x", "|", "b"}, Syntax: '$'},
		`--x="a=1;b=2";exec`: {Words: []string{"--x=a=1;b=2", "exec"}, Syntax: ';'},
		`a "b c`:             {Words: []string{"a", "b c"}, Unclosed: true},
		`a\`:                 {Words: []string{"a"}, Unclosed: true},
	} {
		if got := SplitShell(line, ";"); !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %+v, want %+v", line, got, want)
		}
	}
}

func FuzzWhatIsQuotedIsSplitAgain(f *testing.F) {
	for _, word := range []string{"", "a=b", "--a=b", "it's", "$(id) `id`\n\\", "ä ;"} {
		f.Add(word)
	}
	f.Fuzz(func(t *testing.T, word string) {
		want := []string{word, word}
		got := SplitShell(ShellLine(want), "")
		isInert := got.Syntax == 0 && !got.Unclosed
		if utf8.ValidString(word) && (!isInert || !slices.Equal(got.Words, want)) {
			t.Errorf("got %+v, want only the words %q", got, want)
		}
	})
}
