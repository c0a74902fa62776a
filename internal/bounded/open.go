package bounded

import (
	"errors"
	"os"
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
	type result struct {
		file *os.File
		err  error
	}
	opened := make(chan result, 1)
	safe.Go(func() { // nothing can end this call, so it is left behind
		file, err := os.Open(path)
		opened <- result{file, err}
	})
	select {
	case r := <-opened:
		return r.file, r.err
	case <-time.After(limit):
		return nil, &os.PathError{Op: "open", Path: path, Err: ErrNoWriter}
	}
}
