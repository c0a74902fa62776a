package cluster

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
)

// A Machine gives a node a disk and control groups of its own, so that it can be slowed down alone. It requires root, loop
// devices and cgroups.
//
// The disk is a loop device on top of another one, in memory. Only the lower one is throttled: the kernel leaves the wait
// for a throttle out of a device's own statistics, but the upper device sees it as latency, like a real slow disk.
type Machine struct {
	node   *Node
	group  string
	device string // major:minor of the lower device
	// undo takes shell commands, and runs them from the last to the first when its input ends: at Close, or when the owner dies.
	undo *reaper
}

const cgroupRoot = "/sys/fs/cgroup"

// onlyVersion2 reports whether all controllers are in one hierarchy, as on current distributions.
func onlyVersion2() bool {
	_, err := os.Stat(cgroupRoot + "/cgroup.controllers")
	return err == nil
}

// ioMax returns a line for the file io.max of version 2; 0 is no limit.
func ioMax(device string, reads, writes int) string {
	return strings.ReplaceAll(fmt.Sprintf("%s riops=%d wiops=%d", device, reads, writes), "=0", "=max")
}

// controllers are the hierarchies that a Machine has a group in. The unified one, if there is one, only counts pressure.
func controllers() []string {
	if onlyVersion2() {
		return []string{""}
	}
	return slices.DeleteFunc([]string{"cpu", "cpuacct", "blkio", "unified"}, func(name string) bool {
		_, err := os.Stat(filepath.Join(cgroupRoot, name, "cgroup.procs"))
		return err != nil
	})
}

// MissingForMachines returns an error if nodes cannot be given a Machine here.
func MissingForMachines() error {
	controlled := slices.Contains(controllers(), "cpu") && slices.Contains(controllers(), "blkio")
	if onlyVersion2() { // in a container, this needs the cgroup namespace of the host
		controlled = os.WriteFile(cgroupRoot+"/cgroup.subtree_control", []byte("+cpu +io"), 0o644) == nil
	}
	if os.Geteuid() != 0 || !controlled {
		return errors.New("limits for single nodes need root, and the cgroup controllers for CPU and I/O")
	}
	_, err := os.Stat("/dev/loop-control")
	return err
}

// UseMachine moves the data of a stopped node to a Machine. The caller must call Close, even after an error.
func (n *Node) UseMachine(ctx context.Context, megabytes int) (*Machine, error) {
	m := &Machine{node: n, group: filepath.Base(n.cluster.Dir) + "-" + n.Name}
	if err := m.startUndo(ctx); err != nil {
		return m, err
	}
	for _, controller := range controllers() {
		dir := filepath.Join(cgroupRoot, controller, m.group)
		// It cannot be removed until the last thread of a killed server has left. cpu and cpuacct may be one hierarchy.
		m.later("for i in $(seq 100); do [ -d %[1]s ] || break; rmdir %[1]s || sleep 0.2; done; [ ! -d %[1]s ]", dir)
		if err := os.MkdirAll(dir, 0o755); err != nil {
			return m, err
		}
	}
	return m, m.makeDisk(ctx, megabytes)
}

func (m *Machine) startUndo(ctx context.Context) error {
	cmd := exec.CommandContext(context.WithoutCancel(ctx), "/bin/sh", "-c", "tac | sh")
	cmd.Dir, cmd.SysProcAttr = "/", &syscall.SysProcAttr{Setsid: true}
	pipe, err := cmd.StdinPipe()
	if err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	m.undo = &reaper{cmd: cmd, pipe: pipe}
	return nil
}

// later adds a command to those that remove the machine.
func (m *Machine) later(command, path string) {
	_, _ = fmt.Fprintf(m.undo.pipe, command+"\n", "'"+strings.ReplaceAll(path, "'", `'\''`)+"'")
}

func (m *Machine) makeDisk(ctx context.Context, megabytes int) (err error) {
	run := func(argv ...string) (out string) {
		if err == nil {
			out, err = output(ctx, argv...)
		}
		return out
	}
	later := func(command, path string) {
		if err == nil {
			m.later(command, path)
		}
	}
	data, memory := m.node.DataDir, m.node.dir+"/memory"
	run("mv", data, data+".aside")
	run("mkdir", data, memory)
	run("mount", "-t", "tmpfs", "tmpfs", memory)
	later("umount --lazy %s", memory)
	run("truncate", "-s", strconv.Itoa(megabytes)+"M", memory+"/disk")
	lower := run("losetup", "--find", "--show", memory+"/disk")
	later("losetup --detach %s", lower)
	upper := run("losetup", "--find", "--show", "--direct-io=on", lower)
	later("losetup --detach %s", upper)
	m.device = run("cat", "/sys/block/"+filepath.Base(lower)+"/dev")
	run("mkfs.ext4", "-q", "-b", "4096", "-O", "^has_journal", upper) // a journal's thread would write past the throttle
	run("mount", upper, data)
	later("umount --lazy %s", data)
	run("rmdir", data+"/lost+found")
	run("cp", "-a", data+".aside/.", data)
	return err
}

func output(ctx context.Context, argv ...string) (string, error) {
	out, err := exec.CommandContext(ctx, argv[0], argv[1:]...).CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("%s: %w: %s", strings.Join(argv, " "), err, out)
	}
	return strings.TrimSpace(string(out)), nil
}

func (m *Machine) write(controller, file, value string) error {
	return os.WriteFile(filepath.Join(cgroupRoot, controller, m.group, file), []byte(value), 0o644)
}

// Admit puts a process under the machine's limits: the server after each start, or a neighbour.
func (m *Machine) Admit(pid int) (err error) {
	for _, controller := range controllers() {
		err = errors.Join(err, m.write(controller, "cgroup.procs", strconv.Itoa(pid)))
	}
	return err
}

// LimitCPU sets how many cores the machine has.
func (m *Machine) LimitCPU(cores float64) error {
	const period = 100_000 // microseconds, the kernel's default
	if onlyVersion2() {
		return m.write("", "cpu.max", strconv.Itoa(int(cores*period)))
	}
	return m.write("cpu", "cpu.cfs_quota_us", strconv.Itoa(int(cores*period)))
}

// LimitDisk sets how many reads and writes a second the disk takes; 0 is no limit.
func (m *Machine) LimitDisk(reads, writes int) error {
	if onlyVersion2() {
		return m.write("", "io.max", ioMax(m.device, reads, writes))
	}
	return errors.Join(
		m.write("blkio", "blkio.throttle.read_iops_device", m.device+" "+strconv.Itoa(reads)),
		m.write("blkio", "blkio.throttle.write_iops_device", m.device+" "+strconv.Itoa(writes)))
}

// Close kills the node and removes the machine, with the node's data.
func (m *Machine) Close() (err error) {
	if m.device != "" {
		err = m.LimitDisk(0, 0) // a process cannot end while its writes wait
		m.device = ""
	}
	m.node.Crash()
	if m.undo != nil {
		err = errors.Join(err, m.undo.reap())
	}
	return err
}
