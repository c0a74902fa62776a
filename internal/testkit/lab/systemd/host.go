//go:build linux

package systemd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"time"
)

const bootLimit = 2 * time.Minute

// Host is a machine with a database server.
type Host struct {
	Name    string
	Address string // by which the group knows it

	public string // its address in the workstation's network
	lab    *Lab
	pid    atomic.Int64  // of its systemd, as seen from outside; 0 while it is off
	ended  chan struct{} // closed when its last process is gone
}

func (h *Host) String() string { return h.Name }

// links returns the hub's ends of its cables.
func (h *Host) links() []string {
	if h.Address == h.public {
		return []string{h.Name}
	}
	return []string{h.Name, h.Name + "-private"}
}

// On reports whether the host has power.
func (h *Host) On() bool { return h.pid.Load() != 0 }

// Boot gives power to hosts at once. It returns when sshd runs, whatever becomes of mariadb.service.
func Boot(ctx context.Context, hosts ...*Host) error {
	return each(hosts, func(h *Host) error { return h.boot(ctx) })
}

func (h *Host) boot(ctx context.Context) error {
	var console strings.Builder
	cmd := h.lab.call(context.WithoutCancel(ctx), "power_on", h.Name, h.public, h.Address)
	cmd.Stdout, cmd.Stderr = &console, &console
	if err := cmd.Start(); err != nil {
		return err
	}
	ended := make(chan struct{})
	h.ended = ended
	go func() {
		_ = cmd.Wait()
		close(ended)
	}()
	ctx, cancel := context.WithTimeout(ctx, bootLimit)
	defer cancel()
	for {
		select {
		case <-ended:
			return fmt.Errorf("%s did not boot: %s", h, &console)
		case <-ctx.Done():
			return fmt.Errorf("%s did not boot: %w", h, ctx.Err())
		case <-time.After(100 * time.Millisecond):
		}
		h.pid.Store(systemdBelow(strconv.Itoa(cmd.Process.Pid)))
		if _, err := os.Stat(fmt.Sprintf("/proc/%d/root/run/sshd.pid", h.pid.Load())); err == nil {
			return nil
		}
	}
}

// systemdBelow returns the first descendant of a process that is a systemd, or 0.
func systemdBelow(pid string) int64 {
	if name, _ := os.ReadFile("/proc/" + pid + "/comm"); string(name) == "systemd\n" {
		found, _ := strconv.ParseInt(pid, 10, 64)
		return found
	}
	children, _ := os.ReadFile("/proc/" + pid + "/task/" + pid + "/children")
	for child := range strings.FieldsSeq(string(children)) {
		if found := systemdBelow(child); found != 0 {
			return found
		}
	}
	return 0
}

// Cut takes the power from hosts at once. Their network goes first, so that no connection is closed in order.
func Cut(ctx context.Context, hosts ...*Host) error {
	unplug := append(make([]string, 0, 1+len(hosts)), "unplug")
	for _, h := range hosts {
		unplug = append(unplug, h.links()...)
	}
	if _, err := output(hosts[0].lab.call(ctx, unplug...)); err != nil {
		return err
	}
	return each(hosts, func(h *Host) error { return errors.Join(h.signal(syscall.SIGKILL), h.awaitEnd(ctx)) })
}

// ShutDown turns the host off in order. If that takes longer than patience, it cuts the power, and reports that.
func (h *Host) ShutDown(ctx context.Context, patience time.Duration) (cut bool, err error) {
	const powerOff = syscall.Signal(38) // SIGRTMIN+4
	if err := h.signal(powerOff); err != nil {
		return false, err
	}
	select {
	case <-h.ended:
		return false, h.awaitEnd(ctx)
	case <-time.After(patience):
		return true, Cut(ctx, h)
	}
}

func (h *Host) signal(signal syscall.Signal) error {
	pid := h.pid.Load()
	if pid == 0 {
		return fmt.Errorf("%s is off", h)
	}
	return syscall.Kill(int(pid), signal)
}

func (h *Host) awaitEnd(ctx context.Context) error {
	h.pid.Store(0)
	select {
	case <-h.ended:
	case <-ctx.Done():
	}
	_, err := output(h.lab.call(ctx, append([]string{"clear_away"}, h.links()...)...))
	return err
}

// Command returns one that runs a line of shell on the host as root.
func (h *Host) Command(ctx context.Context, line string) *exec.Cmd {
	return enter(ctx, strconv.FormatInt(h.pid.Load(), 10), "env", "-i", "HOME=/root", "PATH=/usr/sbin:/usr/bin", "sh", "-ec", line)
}

// Run runs a line of shell on the host as root, and returns what it printed.
func (h *Host) Run(ctx context.Context, line string) (string, error) {
	if !h.On() {
		return "", fmt.Errorf("%s is off", h)
	}
	return output(h.Command(ctx, line))
}

// DropIn sets a drop-in of mariadb.service. An empty text removes it.
func (h *Host) DropIn(ctx context.Context, name, text string) error {
	cmd := h.Command(ctx, `dir=/etc/systemd/system/mariadb.service.d; file=$dir/`+name+`.conf; text=$(cat)
		[ "$text" != "$(cat $file 2>/dev/null)" ] || exit 0
		if [ -z "$text" ]; then rm $file; else mkdir -p $dir; printf '%s\n' "$text" >$file; fi
		systemctl daemon-reload`)
	cmd.Stdin = strings.NewReader(text)
	_, err := output(cmd)
	return err
}

// Unit returns the state of mariadb.service, such as "activating".
func (h *Host) Unit(ctx context.Context) string {
	state, _ := h.Run(ctx, "systemctl is-active mariadb")
	return state
}

// Journal returns the last lines about mariadb.service that tell what became of it, for the report of a failure.
func (h *Host) Journal(ctx context.Context) string {
	lines, err := h.Run(ctx, `journalctl --no-pager -o short -n 2000 -u mariadb -u mysql |
		grep -E 'systemd\[|[Rr]efus|REFUS|UNKNOWN|ERROR|Shifting|Recovered position|[IS]ST complete|New COMPONENT' |
		tail -n 25 | cut -c 8-240; systemctl status --no-pager -n 0 mariadb | cut -c -160`)
	if err != nil {
		return err.Error()
	}
	return lines
}
