//go:build linux

package pacemaker

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Host is a machine of the lab.
type Host struct {
	Name    string // for Pacemaker and Galera alike
	Address string // of its server
	PID     string // of its first process, as seen from outside

	ip    string
	cmd   *exec.Cmd
	input io.Closer
}

// boot runs a script as the first process of new namespaces, and waits for its first line.
func (h *Host) boot(script string, args ...string) error {
	namespaces := []string{"--net", "--mount", "--uts", "--ipc", "--pid", "--fork", "--kill-child", "--mount-proc"}
	h.cmd = exec.Command("unshare", slices.Concat(namespaces, []string{"bash", "-c", script, "init"}, args)...) //nolint:noctx // see halt
	var complaint bytes.Buffer
	h.cmd.Stderr = &complaint
	input, err := h.cmd.StdinPipe()
	if err != nil {
		return err
	}
	output, err := h.cmd.StdoutPipe()
	if err != nil {
		return err
	}
	if err := h.cmd.Start(); err != nil {
		return err
	}
	h.input = input
	if _, err := bufio.NewReader(output).ReadString('\n'); err != nil {
		h.halt()
		return fmt.Errorf("%s did not boot: %s", h.Name, &complaint)
	}
	parent := strconv.Itoa(h.cmd.Process.Pid)
	child, err := os.ReadFile("/proc/" + parent + "/task/" + parent + "/children")
	h.PID = strings.TrimSpace(string(child))
	return err
}

// halt ends every process of the host at once, like a power failure.
func (h *Host) halt() {
	if h.input != nil {
		_, _ = h.input.Close(), h.cmd.Wait()
		h.input = nil
	}
}

// Run runs a command on the host as root, and returns what it printed.
func (h *Host) Run(ctx context.Context, argv ...string) (string, error) {
	return run(ctx, append([]string{"nsenter", "--all", "--target", h.PID}, argv...)...)
}

// SQL runs statements as root, and returns the rows without their header.
func (h *Host) SQL(ctx context.Context, statements string) (string, error) {
	return h.Run(ctx, "mariadb", "--skip-column-names", "--execute", statements)
}

// Crash kills the host's server, if it runs, and the mysqld_safe that waits for it.
func (h *Host) Crash(ctx context.Context) error {
	const kill = `pid=$(cat /run/mysqld/mysqld.pid) && [ -e /proc/$pid ] || exit 0; kill -KILL $(ps -o ppid= -p $pid) $pid`
	_, err := h.Run(ctx, "sh", "-c", kill)
	return err
}

func run(ctx context.Context, argv ...string) (string, error) {
	cmd := exec.CommandContext(ctx, argv[0], argv[1:]...)
	cmd.WaitDelay = 5 * time.Second // the command on the host outlives nsenter, and keeps the output open
	out, err := cmd.CombinedOutput()
	text := strings.TrimSpace(string(out))
	if err != nil {
		return text, fmt.Errorf("%s: %w: %s", strings.Join(argv, " "), err, text)
	}
	return text, nil
}
