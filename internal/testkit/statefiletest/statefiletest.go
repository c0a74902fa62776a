// Package statefiletest makes state files misbehave in tests.
package statefiletest

import (
	"os"
	"path/filepath"
	"sync"
	"syscall"
	"testing"
)

// Hang makes every read of a new file block, as on a network file system whose server is gone, until the test ends.
func Hang(tb testing.TB, path string) {
	tb.Helper()
	if err := syscall.Mkfifo(path, 0o600); err != nil {
		tb.Fatal(err)
	}
	pipe, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(func() {
		// Whoever was held up goes on now, and must not write into a directory that is being removed.
		_ = os.RemoveAll(filepath.Dir(path))
		_ = os.WriteFile(filepath.Dir(path), nil, 0o600)
		_ = pipe.Close()
	})
}

// Lock holds a state file's lock, as a suspended console does, until release is called or the test ends.
func Lock(tb testing.TB, path string) (release func()) {
	tb.Helper()
	l, err := os.OpenFile(path+".lock", os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		tb.Fatal(err)
	}
	if err := syscall.Flock(int(l.Fd()), syscall.LOCK_EX); err != nil {
		tb.Fatal(err)
	}
	release = sync.OnceFunc(func() { _ = l.Close() })
	tb.Cleanup(release)
	return release
}
