//go:build linux

package program

import (
	"io"
	"os"
	"os/exec"
	"regexp"
	"sync"
	"testing"
	"time"

	"charm.land/cvt"
	"github.com/creack/pty"
	"golang.org/x/sys/unix"

	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/ui/console"
)

// Console is a program on an emulated screen of 160x50.
type Console struct {
	Cmd *exec.Cmd
	Pty *os.File

	tb     testing.TB
	mutex  sync.Mutex
	screen *cvt.Emulator
	ended  chan struct{}
}

// OnScreen starts a process on a pseudo-terminal. It is killed at the end of the test.
func OnScreen(tb testing.TB, cmd *exec.Cmd) *Console {
	tb.Helper()
	cmd.Env = append(cmd.Environ(), "TERM=xterm-256color", "LANG=C.UTF-8")
	file, err := pty.StartWithSize(cmd, &pty.Winsize{Cols: 160, Rows: 50})
	Must(tb, err)
	c := &Console{Cmd: cmd, Pty: file, tb: tb, screen: cvt.NewEmulator(160, 50), ended: make(chan struct{})}
	go func() { _, _ = io.Copy(io.Discard, c.screen) }() // its answers to queries
	go func() {
		defer close(c.ended)
		_, _ = io.Copy(c, file)
		_ = cmd.Wait()
	}()
	tb.Cleanup(c.Close)
	return c
}

func (c *Console) Write(p []byte) (int, error) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	return c.screen.Write(p)
}

// Text returns what the screen shows.
func (c *Console) Text() string {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	return c.screen.String()
}

// Shows waits until the screen matches a pattern.
func (c *Console) Shows(pattern string) {
	c.tb.Helper()
	wanted := regexp.MustCompile(pattern)
	if !testkit.Eventually(func() bool { return wanted.MatchString(c.Text()) }) {
		c.tb.Fatalf("the screen does not show %s:\n%s", pattern, c.Text())
	}
}

// Press types each text after the time for which a prompt ignores keys. That began before the prompt was drawn, so
// a key after Shows always counts.
func (c *Console) Press(texts ...string) {
	c.tb.Helper()
	for _, text := range texts {
		time.Sleep(console.ConfirmDelay + 100*time.Millisecond)
		_, err := c.Pty.WriteString(text)
		Must(c.tb, err)
	}
}

// Close kills the process, and waits for it.
func (c *Console) Close() {
	_ = c.Cmd.Process.Kill()
	<-c.ended
	_ = c.Pty.Close()
}

// Exit waits for the end of the process. restored is whether it has left the alternate screen, and echoes again.
func (c *Console) Exit() (code int, restored bool) {
	c.tb.Helper()
	select {
	case <-c.ended:
	case <-time.After(time.Minute):
		c.tb.Fatalf("it does not end:\n%s", c.Text())
	}
	modes, err := unix.IoctlGetTermios(int(c.Pty.Fd()), unix.TCGETS)
	return c.Cmd.ProcessState.ExitCode(), err == nil && modes.Lflag&unix.ECHO != 0 && !c.screen.IsAltScreen()
}
