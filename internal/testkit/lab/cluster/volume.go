package cluster

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
)

// A Volume is a file system of one node that can hang, crawl or fill. It requires what a Machine does.
type Volume struct {
	Dir    string
	device string // major:minor
}

// Volumes makes file systems in memory, and thaws and removes them at Close, or when the owner dies.
type Volumes struct {
	undo *Machine
	all  []*Volume
}

// NewVolumes returns none yet. The caller must call Close, before it closes the cluster.
func NewVolumes(ctx context.Context) (*Volumes, error) {
	v := &Volumes{undo: &Machine{}}
	return v, v.undo.startUndo(ctx)
}

// Add mounts a volume on a directory of a stopped node, and keeps what is in it.
func (v *Volumes) Add(ctx context.Context, n *Node, name string, megabytes int) (_ *Volume, err error) {
	run := func(argv ...string) (out string) {
		if err == nil {
			out, err = output(ctx, argv...)
		}
		return out
	}
	dir, memory := filepath.Join(n.dir, name), filepath.Join(n.dir, name+".memory")
	run("mkdir", "-p", dir, memory)
	run("mv", dir, dir+".aside")
	run("mkdir", dir)
	run("mount", "-t", "tmpfs", "tmpfs", memory)
	v.undo.later("umount --lazy %s", memory)
	run("truncate", "-s", strconv.Itoa(megabytes)+"M", memory+"/disk")
	run("mkfs.ext4", "-q", "-m", "0", "-O", "^has_journal", memory+"/disk") // a journal's thread would write past the throttle
	run("mount", "-o", "loop", memory+"/disk", dir)
	if err != nil { // fsfreeze on a plain directory would freeze the disk below it
		return nil, err
	}
	v.undo.later("umount --lazy %s", dir)
	v.undo.later("fsfreeze --unfreeze %s 2>/dev/null || true", dir)
	run("rmdir", dir+"/lost+found")
	run("cp", "-a", dir+".aside/.", dir)
	run("chown", "--reference", n.DataDir+"/..", dir)
	volume := &Volume{Dir: dir, device: run("mountpoint", "--fs-devno", dir)}
	v.all = append(v.all, volume)
	return volume, err
}

// Close removes the volumes.
func (v *Volumes) Close() (err error) {
	for _, volume := range v.all {
		err = errors.Join(err, volume.Limit(0))
	}
	return errors.Join(err, v.undo.undo.reap())
}

// Freeze has every write wait until Thaw.
func (v *Volume) Freeze(ctx context.Context) error {
	_, err := output(ctx, "fsfreeze", "--freeze", v.Dir)
	return err
}

// Thaw ends Freeze.
func (v *Volume) Thaw(ctx context.Context) error {
	_, err := output(ctx, "fsfreeze", "--unfreeze", v.Dir)
	return err
}

// Limit sets how many writes a second the volume takes from the servers; 0 is no limit.
func (v *Volume) Limit(writes int) error {
	groups, err := os.ReadFile("/proc/self/cgroup") // the servers are in the same
	if err != nil {
		return err
	}
	if onlyVersion2() {
		_, group, _ := strings.Cut(strings.TrimSpace(string(groups)), "0::")
		return os.WriteFile(filepath.Join(cgroupRoot, group, "io.max"), []byte(ioMax(v.device, 0, writes)), 0o644)
	}
	_, group, _ := strings.Cut(string(groups), ":blkio:")
	group, _, _ = strings.Cut(group, "\n")
	file := filepath.Join(cgroupRoot, "blkio", group, "blkio.throttle.write_iops_device")
	return os.WriteFile(file, []byte(v.device+" "+strconv.Itoa(writes)), 0o644)
}

// Fill leaves no room until Empty.
func (v *Volume) Fill() error {
	var disk syscall.Statfs_t
	if err := syscall.Statfs(v.Dir, &disk); err != nil {
		return err
	}
	err := os.WriteFile(v.Dir+"/filler", make([]byte, disk.Bfree*uint64(disk.Bsize)+1), 0o644) //nolint:gosec // a block size is positive
	if errors.Is(err, syscall.ENOSPC) {
		return nil
	}
	return err
}

// Empty ends Fill.
func (v *Volume) Empty() error { return os.Remove(v.Dir + "/filler") }
