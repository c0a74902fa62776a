package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/creack/pty"
)

// terminal runs the program in a 160x50 pty; its output is counted and discarded.
type terminal struct {
	cmd    *exec.Cmd
	screen *os.File
	bytes  atomic.Int64
	found  chan time.Time // when the awaited text was first printed
}

func open(ctx context.Context, await, binary string, args ...string) (*terminal, error) {
	cmd := exec.CommandContext(ctx, binary, args...)
	// Binaries that are compared must not learn of nodes from each other.
	state := filepath.Join(os.Getenv("XDG_STATE_HOME"), "state", strings.ReplaceAll(binary, "/", "_"))
	cmd.Env = append(os.Environ(), "TERM=xterm-256color", "XDG_STATE_HOME="+state)
	screen, err := pty.StartWithSize(cmd, &pty.Winsize{Cols: 160, Rows: 50})
	if err != nil {
		return nil, err
	}
	t := &terminal{cmd: cmd, screen: screen, found: make(chan time.Time, 1)}
	go t.read(await)
	return t, nil
}

func (t *terminal) read(await string) {
	var early strings.Builder
	buffer := make([]byte, 32<<10)
	seen := false
	for {
		n, err := t.screen.Read(buffer)
		t.bytes.Add(int64(n))
		if !seen {
			early.Write(buffer[:n])
			if seen = strings.Contains(early.String(), await); seen {
				t.found <- time.Now()
			}
		}
		if err != nil {
			return
		}
	}
}

func (t *terminal) awaitText() (time.Time, error) {
	select {
	case at := <-t.found:
		return at, nil
	case <-time.After(30 * time.Second):
		return time.Time{}, fmt.Errorf("%v: no screen after 30 s", t.cmd.Args)
	}
}

func (t *terminal) quit() {
	_, _ = t.screen.WriteString("q")
	_ = t.cmd.Wait()
	_ = t.screen.Close()
}

// ticks returns a process's CPU time in clock ticks of 10 ms.
func ticks(pid int) (int64, error) {
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		return 0, err
	}
	_, rest, _ := strings.Cut(string(stat), ") ")
	fields := strings.Fields(rest)
	user, err := strconv.ParseInt(fields[11], 10, 64)
	if err != nil {
		return 0, err
	}
	system, err := strconv.ParseInt(fields[12], 10, 64)
	return user + system, err
}

// privateMB returns a process's private memory in MB. That leaves out the mapped binary, which is page cache.
func privateMB(pid int) (float64, error) {
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	if err != nil {
		return 0, err
	}
	_, rest, ok := strings.Cut(string(status), "RssAnon:")
	if !ok {
		return 0, fmt.Errorf("/proc/%d/status has no RssAnon", pid)
	}
	kb, err := strconv.ParseFloat(strings.Fields(rest)[0], 64)
	return kb / 1024, err
}

// usage is what a running program costs over some seconds. Its memory is that at their end.
type usage struct {
	bytesPerSecond, cpuPercent, privateMB float64
}

func (t *terminal) usage(ctx context.Context, seconds int) (usage, error) {
	pid := t.cmd.Process.Pid
	before, err := ticks(pid)
	if err != nil {
		return usage{}, err
	}
	bytes, begin := t.bytes.Load(), time.Now()
	select {
	case <-time.After(time.Duration(seconds) * time.Second):
	case <-ctx.Done():
		return usage{}, ctx.Err()
	}
	span := time.Since(begin).Seconds()
	after, err := ticks(pid)
	if err != nil {
		return usage{}, err
	}
	private, err := privateMB(pid)
	return usage{
		bytesPerSecond: float64(t.bytes.Load()-bytes) / span,
		cpuPercent:     float64(after-before) / span, // a tick is a hundredth of a second
		privateMB:      private,
	}, err
}
