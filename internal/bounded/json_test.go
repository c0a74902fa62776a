package bounded

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestASmallFileOfManyEntriesIsRefused(t *testing.T) {
	path := filepath.Join(t.TempDir(), "a.json")
	for _, entry := range []string{"{}", "null", "1", `"{,"`} {
		for n, want := range map[int]bool{maxEntries: false, maxEntries + 1: true} {
			text := "[" + strings.Repeat(entry+",", n-1) + entry + "]"
			if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
			_, err := ReadJSON(path)
			if _, refused := errors.AsType[*TooManyError](err); refused != want || (err != nil) != want {
				t.Errorf("%d times %s: %v", n, entry, err)
			}
		}
	}
}
