package textfile

import (
	"errors"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/internal/bounded"
)

func TestTOMLPastALimitIsRefused(t *testing.T) {
	nested := func(open, end string, n int) string {
		return "a = " + strings.Repeat(open, n) + "1" + strings.Repeat(end, n)
	}
	for text, want := range map[string]error{
		"a" + strings.Repeat(".a", maxDepth-1) + " = 1":    nil,
		"a" + strings.Repeat(".a", maxDepth) + " = 1":      ErrTooDeep,
		"[a" + strings.Repeat(".a", 100_000) + "]":         ErrTooDeep,
		nested("[", "]", maxDepth):                         ErrTooDeep,
		nested("{a=", "}", maxDepth):                       ErrTooDeep,
		"a = '" + strings.Repeat(".[{", 1000) + "'":        nil,
		strings.Repeat("a = 1\n", maxEntries):              nil,
		strings.Repeat("a = 1\n", maxEntries+1):            ErrTooMany,
		"a = {" + strings.Repeat("b=1,", maxEntries) + "}": ErrTooMany,
		"a = [" + strings.Repeat("1,", maxEntries) + "]":   ErrTooMany,
		strings.Repeat("a", maxKeyBytes+1) + " = 1":        ErrTooDeep,
		"not TOML": nil,
	} {
		if _, err := TOML([]byte(text)); !errors.Is(err, want) {
			t.Errorf("%.30q: got %v, want %v", text, err, want)
		}
	}
	_, err := TOML(make([]byte, MaxTOML+1))
	if _, is := errors.AsType[*bounded.TooLargeError](err); !is {
		t.Errorf("got %v, want a TooLargeError", err)
	}
}
