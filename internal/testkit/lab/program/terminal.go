//go:build linux

package program

import (
	"bytes"
	"errors"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/creack/pty"

	"github.com/galeratop/galeratop/internal/testkit"
)

// Terminal is the program in a terminal of its own.
type Terminal struct {
	T      *testing.T
	Cmd    *exec.Cmd
	Screen *os.File
	mutex  sync.Mutex
	seen   bytes.Buffer
	Done   chan error
	Read   chan struct{} // closed when all that was printed has been read
}

// InTerminal starts a command line on a pseudo-terminal.
func InTerminal(t *testing.T, args ...string) *Terminal {
	t.Helper()
	return InTerminalWith(t, []string{"HOME=" + t.TempDir()}, args...)
}

// InTerminalWith adds to the program's environment.
func InTerminalWith(t *testing.T, environment []string, args ...string) *Terminal {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), os.Args[0], args...)
	cmd.Env = slices.Concat(os.Environ(), []string{"GALERATOP_TEST_RUN=1", "TERM=xterm-256color"}, environment)
	screen, err := pty.StartWithSize(cmd, &pty.Winsize{Cols: 120, Rows: 30})
	if err != nil {
		t.Fatal(err)
	}
	term := &Terminal{T: t, Cmd: cmd, Screen: screen, Done: make(chan error, 1), Read: make(chan struct{})}
	go term.Follow()
	go func() { term.Done <- cmd.Wait() }()
	t.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = screen.Close()
	})
	return term
}

// Follow collects the output of a started process until it ends.
func (x *Terminal) Follow() {
	defer close(x.Read)
	buffer := make([]byte, 4096)
	for {
		n, err := x.Screen.Read(buffer)
		x.mutex.Lock()
		x.seen.Write(buffer[:n])
		x.mutex.Unlock()
		if err != nil {
			return
		}
	}
}

// Text returns the output so far.
func (x *Terminal) Text() string {
	x.mutex.Lock()
	defer x.mutex.Unlock()
	return x.seen.String()
}

// Shows waits until the program has printed the text.
func (x *Terminal) Shows(text string) {
	x.T.Helper()
	x.Wait("to print "+text, func() bool { return strings.Contains(x.Text(), text) })
}

// Wait fails the test unless the condition comes true in time.
func (x *Terminal) Wait(what string, ok func() bool) {
	x.T.Helper()
	if !testkit.Eventually(ok) {
		x.T.Fatalf("timed out waiting for the program %s; it printed %.3000q", what, x.Text())
	}
}

// WaitExit waits for the program's end and returns its exit code, -1 for a signal.
func (x *Terminal) WaitExit() int {
	x.T.Helper()
	select {
	case err := <-x.Done:
		<-x.Read
		if e, ok := errors.AsType[*exec.ExitError](err); ok {
			return e.ExitCode()
		}
		return 0
	case <-time.After(30 * time.Second):
		x.T.Fatalf("did not end; it printed %.3000q", x.Text())
	}
	return -1
}
