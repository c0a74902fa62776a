package bounded

import (
	"errors"
	"os"
	"syscall"
	"time"

	"github.com/galeratop/galeratop/internal/safe"
)

// ErrNoWriter ends the wait for a named pipe.
var ErrNoWriter = errors.New("no program has opened this pipe for writing")

// Open opens a file that a user names. os.Open would wait for ever at a pipe without a writer, and ignore signals.
func Open(path string) (*os.File, error) { return openWithin(path, 5*time.Second) }

func openWithin(path string, limit time.Duration) (*os.File, error) {
	if info, err := os.Stat(path); err != nil || info.Mode()&os.ModeNamedPipe == 0 {
		return os.Open(path)
	}
	giveUp := time.AfterFunc(limit, safe.Guarded(func() {
		if writer, err := os.OpenFile(path, os.O_WRONLY|syscall.O_NONBLOCK, 0); err == nil {
			_ = writer.Close() // it only ends the wait
		}
	}))
	file, err := os.Open(path)
	if giveUp.Stop() || err != nil {
		return file, err
	}
	_ = file.Close()
	return nil, &os.PathError{Op: "open", Path: path, Err: ErrNoWriter}
}
