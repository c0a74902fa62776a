// Package promise lets tests compare what programs rely on with what the last release offered; see docs/trust.md.
package promise

import (
	"flag"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

var renew = flag.Bool("renew", false, "add today's names to the promises of the last release")

// Keep fails for each line of the file that is not among today's. With -renew it adds today's lines to the file. It never
// takes one away: that is a decision, and is made by hand.
func Keep(t *testing.T, path string, today []string) {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil && !*renew {
		t.Fatal(err)
	}
	promised := strings.FieldsFunc(string(text), func(r rune) bool { return r == '\n' || r == '\r' })
	if len(promised) == 0 && !*renew {
		t.Fatalf("%s promises nothing", path)
	}
	for _, line := range promised {
		if !slices.Contains(today, line) {
			t.Errorf("%s: this was released, and is gone or has changed: %s", filepath.Base(path), line)
		}
	}
	if !*renew {
		return
	}
	all := slices.Compact(slices.Sorted(slices.Values(slices.Concat(promised, today))))
	if err := os.WriteFile(path, []byte(strings.Join(all, "\n")+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
}
