package cli

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/lab/program"
)

func TestCheckWritableLeavesNoTrace(t *testing.T) {
	old, fresh := program.File(t, "old.json", "{}"), filepath.Join(t.TempDir(), "new.json")
	if err := errors.Join(checkWritable(old), checkWritable(fresh)); err != nil {
		t.Fatal(err)
	}
	if text, err := os.ReadFile(old); string(text) != "{}" {
		t.Errorf("the last report is now %q, %v", text, err)
	}
	if _, err := os.Stat(fresh); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("a new file is there: %v", err)
	}
}

func TestAMistypedFlagIsNotACriticalVerdict(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"check", "report", "verify"} {
		if got := runCommand(t, name, "--fromat"); got.Code != exitUnknown {
			t.Errorf("%s exits with %d", name, got.Code)
		}
	}
}
