package splitbrain

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/galeratop/galeratop/internal/statefile"
	"github.com/galeratop/galeratop/internal/testkit/promise"
)

func TestAnOldRecordOfASplitBrainOpensWhole(t *testing.T) {
	text, err := os.ReadFile("../../testdata/stored/state/apart.json")
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	if err := os.Mkdir(statefile.Dir(), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(statefile.Dir(), "apart.json"), text, 0o600); err != nil {
		t.Fatal(err)
	}
	read, err := Default().file.Read()
	if paths := promise.Lost(t, text, read); err != nil || len(read.Partings) != 1 || len(paths) > 0 {
		t.Errorf("%d partings, loses %q, %v", len(read.Partings), paths, err)
	}
}
