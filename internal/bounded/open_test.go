package bounded

import (
	"errors"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"
)

func TestAPipeIsReadUnlessNobodyWritesToIt(t *testing.T) {
	unused, path := filepath.Join(t.TempDir(), "unused"), filepath.Join(t.TempDir(), "pipe")
	if err := errors.Join(syscall.Mkfifo(unused, 0o400), syscall.Mkfifo(path, 0o600)); err != nil {
		t.Fatal(err)
	}
	if _, err := openWithin(unused, time.Millisecond); !errors.Is(err, ErrNoWriter) {
		t.Errorf("got %v, want ErrNoWriter", err)
	}
	go func() { _ = os.WriteFile(path, []byte("abc"), 0o600) }()
	if text, err := ReadFile(path, 3); string(text) != "abc" || err != nil {
		t.Errorf("got %q and %v, want what was written", text, err)
	}
}
