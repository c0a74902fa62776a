package sqlerrors

import (
	"slices"
	"testing"

	"github.com/galeratop/galeratop/internal/clue"
)

func TestErrorsAreCountedWhateverTheirStatementsHold(t *testing.T) {
	const log = `nd of a line that the tail has cut
2026-03-12  9:00:01 [app] @  [192.0.2.7] ERROR 1045: Access denied : (null)
2026-03-12  9:00:01 app[app] @  [192.0.2.7] WARNING 1292: Truncated : select 'x ERROR 1: y' + 1
2026-03-12  9:00:02 shop[shop] @ localhost [] ERROR 1054: Unknown column 'a' : select a
2026-03-12  9:00:02 12 shop[shop] @ localhost [] ` + "`db`" + ` ERROR 1054: Unknown column 'b' : select b,
c : d
`
	want := []clue.Error{
		{Code: 1054, Count: 2, Message: "Unknown column 'b'", User: "shop", Host: "localhost", Statement: "select b, c : d"},
		{Code: 1045, Count: 1, Message: "Access denied", User: "app", Host: "192.0.2.7"},
	}
	if got := Parse(log).List; !slices.Equal(got, want) {
		t.Errorf("%+v", got)
	}
}

func TestOnlyWhatWasAddedCounts(t *testing.T) {
	for _, c := range [][3]string{{"", "a\n", "a\n"}, {"a\n", "a\na\n", "a\n"}, {"a\nb\n", "c\n", "c\n"}} {
		if got := addedTo(c[0], c[1]); got != c[2] {
			t.Errorf("%q: %q", c, got)
		}
	}
}
