package cluster

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
)

// RejectPorts has the node's firewall refuse new connections to some ports, as in "4444, 4568", until RestorePackets. It
// requires root.
func (n *Node) RejectPorts(ctx context.Context, ports string) error {
	return n.cluster.firewall.run(ctx, fmt.Sprintf("add table inet %[1]s\n"+
		"add chain inet %[1]s cuts { type filter hook input priority 0; }\n"+
		"add rule inet %[1]s cuts ip daddr %[2]s tcp dport { %[3]s } tcp flags syn reject with icmp type host-prohibited comment \"%[2]s\"\n",
		n.cluster.firewall.table, n.ip, ports))
}

// Output returns what the node's servers have written beside their error log, which a service manager would put in its journal.
func (n *Node) Output() string {
	text, _ := os.ReadFile(n.dir + "/out")
	return string(text)
}

// UseSmallDisk moves the data of a stopped node to a file system of its own, in memory. It requires root. The caller must
// call unmount, after which the data is gone.
func (n *Node) UseSmallDisk(ctx context.Context, megabytes int) (unmount func() error, err error) {
	aside := n.DataDir + ".aside"
	if err := errors.Join(os.Rename(n.DataDir, aside), n.cluster.software.mkdir(n.DataDir)); err != nil {
		return nil, err
	}
	size := fmt.Sprintf("size=%dm", megabytes)
	if err := exec.CommandContext(ctx, "mount", "-t", "tmpfs", "-o", size, "tmpfs", n.DataDir).Run(); err != nil {
		return nil, fmt.Errorf("mount %s: %w", n.DataDir, err)
	}
	unmount = func() error {
		return exec.CommandContext(context.WithoutCancel(ctx), "umount", "--lazy", n.DataDir).Run()
	}
	if out, err := exec.CommandContext(ctx, "cp", "-a", aside+"/.", n.DataDir).CombinedOutput(); err != nil {
		return nil, errors.Join(fmt.Errorf("cp: %w: %s", err, out), unmount())
	}
	return unmount, os.RemoveAll(aside)
}

// FillDisk leaves no room on the disk that UseSmallDisk has made.
func (n *Node) FillDisk() error {
	var disk syscall.Statfs_t
	if err := syscall.Statfs(n.DataDir, &disk); err != nil {
		return err
	}
	if disk.Blocks*uint64(disk.Bsize) > 512<<20 { //nolint:gosec // a block size is positive
		return errors.New(n.Name + " is not on a small disk")
	}
	return os.WriteFile(filepath.Join(n.DataDir, "filler"), make([]byte, disk.Bavail*uint64(disk.Bsize)), 0o644) //nolint:gosec // likewise
}
