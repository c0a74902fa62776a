package checks

import (
	"context"
	"path"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/db/cost"
	"github.com/galeratop/galeratop/collector/host/resources"
	"github.com/galeratop/galeratop/collector/source"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/headroom"
)

var errNoProcess = source.Denied("the login does not see the server's process, see galeratop doctor", "")

func (c *Site) hostLimits() source.Source {
	what := "the host's disks and limits"
	if !c.Hosts.Known() {
		what = "the host's limits" // diskSpace speaks of the disks
	}
	return &source.Of[[]model.ResourceLimit]{
		ID: "host-limits", What: what, Applies: source.Answers,
		Every: often, Timeout: hostTimeout, Wait: source.UsualWait,
		Read: func(ctx context.Context, j source.Job, known *[]model.ResourceLimit) error {
			return c.onHost(ctx, j.Node, func(reader *resources.Reader) error { return readHostLimits(ctx, reader, j, known) })
		},
		Put: func(j source.Job, known []model.ResourceLimit) { j.Node.Found.HostLimits = known },
	}
}

func readHostLimits(ctx context.Context, reader *resources.Reader, j source.Job, known *[]model.ResourceLimit) error {
	server := resources.ServerOf(j.Node, j.At)
	now := reader.Limits(ctx, server, directories(j.Node))
	if err := reader.Err(); err != nil {
		return err
	}
	model.Follow(now, *known, j.At)
	*known = now
	switch {
	case !slices.ContainsFunc(now, func(l model.ResourceLimit) bool { return l.Of == model.Room }):
		return source.Cut("the login cannot read the free space of the data directory")
	case !reader.Find(ctx, server):
		return source.Cut(errNoProcess.Error())
	}
	return nil
}

// directories returns where a server writes, its data directory first.
func directories(n *model.Node) (dirs []model.Dir) {
	for _, name := range []string{"datadir", "tmpdir", "innodb_log_group_home_dir", "log_bin_basename", "log_error"} {
		value, _ := n.Running(name)
		if strings.HasPrefix(name, "log_") {
			value = path.Dir(value)
		}
		for dir := range strings.SplitSeq(value, ":") {
			if path.IsAbs(dir) && !strings.HasPrefix(dir+"/", "/dev/") || strings.HasPrefix(dir, "/dev/shm") {
				dirs = append(dirs, model.Dir{Variable: name, Path: path.Clean(dir)})
			}
		}
	}
	for _, log := range headroom.QueryLogs(n) {
		dirs = append(dirs, model.Dir{Variable: log.Switch + "_file", Path: path.Dir(log.File)})
	}
	return dirs
}

func (c *Site) fileOwners() source.Source {
	return &source.Of[[]string]{
		ID: "file-owners", What: "file owners", Grows: cost.Tables,
		Applies: func(j source.Job) bool { return j.Node.InGroup() },
		Every:   seldom, Timeout: hostTimeout, Wait: source.UsualWait,
		Read: func(ctx context.Context, j source.Job, known *[]string) error {
			return c.onHost(ctx, j.Node, func(reader *resources.Reader) error {
				if !reader.Find(ctx, resources.ServerOf(j.Node, j.At)) {
					return errNoProcess
				}
				files, searched := reader.Unwritable(ctx)
				if !searched {
					return source.Denied("the login may not list the data directory, or that takes too long", "")
				}
				*known = files
				return nil
			})
		},
		Put: func(j source.Job, known []string) { j.Node.Found.Unwritable = known },
	}
}
