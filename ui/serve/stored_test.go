package serve

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/galeratop/galeratop/internal/statefile"
	"github.com/galeratop/galeratop/internal/testkit/promise"
)

func TestAnOldChoiceOfAWriterOpensWhole(t *testing.T) {
	text, err := os.ReadFile("../../testdata/stored/state/writer-lab.json")
	if err != nil {
		t.Fatal(err)
	}
	// The checkout may be writable by a group, and such state is refused.
	file := statefile.File[Stored]{Path: filepath.Join(t.TempDir(), "writer.json")}
	if err := os.WriteFile(file.Path, text, 0o600); err != nil {
		t.Fatal(err)
	}
	read, err := file.Read()
	if paths := promise.Lost(t, text, read); err != nil || read.Writer == "" || len(paths) > 0 {
		t.Errorf("%+v loses %q, %v", read, paths, err)
	}
}
