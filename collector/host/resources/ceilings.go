package resources

import (
	"context"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model"
)

// Limits returns what a server uses of each limit of its host. dirs begins with the data directory.
func (r *Reader) Limits(ctx context.Context, server Server, dirs []model.Dir) []model.ResourceLimit {
	r.Find(ctx, server)
	return append(r.processLimits(ctx), r.directoryLimits(ctx, dirs)...)
}

// processLimits returns the tightest limit of each kind.
func (r *Reader) processLimits(ctx context.Context) (all []model.ResourceLimit) {
	p := r.process
	if p.pid == "" {
		return nil
	}
	compare := func(of model.Resource, used, most model.Num) {
		l, last := model.ResourceLimit{Of: of, Used: used.V, Most: most.V}, len(all)-1
		switch {
		case used.V == 0 || most.V == 0:
		case last < 0 || all[last].Of != of:
			all = append(all, l)
		case l.Share() > all[last].Share():
			all[last] = l
		}
	}
	limits, status := p.file("limits"), p.file("status")
	own := r.grep(ctx, "^([0-9]|Max |Threads|VmSize)", p.file("cgroup"), limits, status)
	memberships := own[p.file("cgroup")]
	groups := slices.Concat(cgroupDirs(memberships, r.cgroups, ""), cgroupDirs(memberships, r.cgroups, "pids"))
	tasks := r.grep(ctx, "^[0-9]", within(groups, "/pids.current", "/pids.max")...)
	for _, dir := range groups {
		compare(model.Tasks, tasks.number(dir+"/pids.current", ""), tasks.number(dir+"/pids.max", ""))
	}
	compare(model.UserProcesses, own.number(status, "Threads:"), own.number(limits, "Max processes"))
	compare(model.AddressSpace, own.bytes(status, "VmSize:"), own.number(limits, "Max address space"))
	open := strings.Fields(r.script(ctx, `ls "$1" | wc -l`, p.file("fd")))
	compare(model.Descriptors, numberAt(open, 0), own.number(limits, "Max open files"))
	return all
}

// fileSystem is what stat says about a directory.
type fileSystem struct {
	missing            bool
	id                 string // 0 on some kinds
	size, free         int64
	reserved           int64 // for root; df counts that as neither used nor free
	inodes, freeInodes int64
}

func (f fileSystem) is(other fileSystem) bool { return f.size == other.size && f.id == other.id }

// directoryLimits looks through the server's own root if it may. It judges nothing where the data directory is not
// found: that is another tree than the server's.
func (r *Reader) directoryLimits(ctx context.Context, dirs []model.Dir) []model.ResourceLimit {
	if len(dirs) == 0 || slices.ContainsFunc(dirs, func(d model.Dir) bool { return !isPlainPath(d.Path) }) {
		return nil
	}
	for _, root := range []string{r.process.file("root"), ""} {
		if all := r.fileSystems(ctx, root, dirs); len(all) == len(dirs) && all[0].size > 0 {
			return r.withLargest(ctx, root, dirs, all)
		}
	}
	return nil
}

func (r *Reader) fileSystems(ctx context.Context, root string, dirs []model.Dir) (all []fileSystem) {
	paths := make([]string, len(dirs))
	for i, d := range dirs {
		paths[i] = root + d.Path
	}
	const script = `for d; do stat -f -c '%S %b %a %c %d %f %i' "$d" 2>&1; done`
	for line := range strings.Lines(r.script(ctx, script, paths...)) {
		words := strings.Fields(line)
		at := func(i int) int64 { return numberAt(words, i).V }
		if !numberAt(words, 0).Known {
			all = append(all, fileSystem{missing: strings.HasSuffix(line, "No such file or directory\n")})
			continue
		}
		all = append(all, fileSystem{
			id: words[len(words)-1], size: at(0) * at(1), free: at(0) * at(2), reserved: at(0) * max(at(5)-at(2), 0),
			inodes: at(3), freeInodes: at(4),
		})
	}
	return all
}

// limitsOf names each file system once.
func limitsOf(dirs []model.Dir, all []fileSystem) (limits []model.ResourceLimit) {
	for i, f := range all {
		if f.missing {
			limits = append(limits, model.ResourceLimit{Of: model.Directory, In: dirs[i]})
		}
		if f.size == 0 || slices.ContainsFunc(all[:i], f.is) {
			continue
		}
		usable := f.size - f.reserved
		limits = append(limits, model.ResourceLimit{Of: model.Room, Used: usable - f.free, Most: usable, In: dirs[i]})
		if f.inodes > 0 {
			limits = append(limits,
				model.ResourceLimit{Of: model.Inodes, Used: f.inodes - f.freeInodes, Most: f.inodes, In: dirs[i]})
		}
	}
	return limits
}

func (r *Reader) script(ctx context.Context, script string, args ...string) (text string) {
	if r.err == nil {
		text, r.err = r.session.Script(ctx, script, args...)
	}
	return text
}
