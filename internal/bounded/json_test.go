package bounded

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"testing"
)

func TestASmallFileOfManyObjectsIsRefused(t *testing.T) {
	path := filepath.Join(t.TempDir(), "a.json")
	for n, want := range map[int]error{maxObjects: nil, maxObjects + 1: ErrTooManyObjects} {
		if err := os.WriteFile(path, bytes.Repeat([]byte("{},"), n), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := ReadJSON(path); !errors.Is(err, want) {
			t.Errorf("%d objects: got %v, want %v", n, err, want)
		}
	}
}
