package transport

import (
	"context"
	"errors"
	"io"
	"os"
	"os/exec"
	"syscall"
	"time"

	"github.com/galeratop/galeratop/internal/safe"
)

// lingering is how long a command's children may keep its output open, as ssh's ControlPersist master does.
const lingering = time.Second

// awaitOutput runs a command, and passes on all that it printed. exec.Cmd.WaitDelay would drop what is still in the pipe
// when its time is up, so that on a busy machine a file could be read as empty.
func awaitOutput(ctx context.Context, cmd *exec.Cmd) (killed bool, err error) {
	var pipes []*pipe
	defer func() {
		end := time.Now().Add(lingering)
		for _, p := range pipes {
			p.finish(end)
		}
	}()
	for _, stream := range []*io.Writer{&cmd.Stdout, &cmd.Stderr} {
		read, write, err := os.Pipe()
		if err != nil {
			return true, err
		}
		p := &pipe{read: read, write: write, done: make(chan struct{})}
		to := *stream
		safe.Go(func() { p.copyTo(to) })
		pipes, *stream = append(pipes, p), write
	}
	return graceful.await(ctx, cmd)
}

type pipe struct {
	read, write *os.File
	done        chan struct{}
}

// pipeCapacity is the most that a pipe holds.
const pipeCapacity = 1 << 20

func (p *pipe) copyTo(w io.Writer) {
	defer close(p.done)
	if _, err := io.Copy(w, p.read); !errors.Is(err, os.ErrDeadlineExceeded) {
		return
	}
	raw, err := p.read.SyscallConn()
	if err != nil {
		return
	}
	// A file with deadlines does not block, and one read takes all that is there.
	_ = raw.Control(func(fd uintptr) {
		rest := make([]byte, pipeCapacity)
		if n, _ := syscall.Read(int(fd), rest); n > 0 {
			_, _ = w.Write(rest[:n])
		}
	})
}

// finish waits until the output is closed, or until end.
func (p *pipe) finish(end time.Time) {
	_ = p.write.Close()
	_ = p.read.SetReadDeadline(end)
	<-p.done
	_ = p.read.Close()
}
