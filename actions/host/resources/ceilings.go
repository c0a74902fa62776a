package resources

import (
	"context"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/clue"
	"github.com/galeratop/galeratop/model"
)

// Reached returns the limits of its host that a server has reached, or nearly. dirs begins with the data directory.
func (r *Reader) Reached(ctx context.Context, server Server, dirs []clue.Dir) []clue.Limit {
	r.survey(ctx, server)
	return append(r.processLimits(ctx), r.directoryLimits(ctx, dirs)...)
}

// processLimits compares with some slack: threads and connections come and go between two refusals.
func (r *Reader) processLimits(ctx context.Context) (reached []clue.Limit) {
	const near = 0.9
	p := r.process
	if p.pid == "" {
		return nil
	}
	compare := func(of clue.Resource, used, most model.Num) {
		again := slices.ContainsFunc(reached, func(l clue.Limit) bool { return l.Of == of })
		if used.Known && most.V > 0 && float64(used.V) >= near*float64(most.V) && !again {
			reached = append(reached, clue.Limit{Of: of, Used: used.V, Most: most.V})
		}
	}
	limits, status := p.file("limits"), p.file("status")
	own := r.grep(ctx, "^([0-9]|Max |Threads|VmSize)", p.file("cgroup"), limits, status)
	memberships := own[p.file("cgroup")]
	groups := slices.Concat(cgroupDirs(memberships, r.cgroups, ""), cgroupDirs(memberships, r.cgroups, "pids"))
	tasks := r.grep(ctx, "^[0-9]", within(groups, "/pids.current", "/pids.max")...)
	for _, dir := range groups {
		compare(clue.Tasks, tasks.number(dir+"/pids.current", ""), tasks.number(dir+"/pids.max", ""))
	}
	compare(clue.Processes, own.number(status, "Threads:"), own.number(limits, "Max processes"))
	compare(clue.AddressSpace, own.bytes(status, "VmSize:"), own.number(limits, "Max address space"))
	open := strings.Fields(r.script(ctx, `ls "$1" | wc -l`, p.file("fd")))
	compare(clue.Descriptors, numberAt(open, 0), own.number(limits, "Max open files"))
	return reached
}

// fileSystem is what stat says about a directory.
type fileSystem struct {
	missing            bool
	size, free         int64
	inodes, freeInodes int64
}

// directoryLimits looks through the server's own root if it may. It judges nothing where the data directory is not
// found: that is another tree than the server's.
func (r *Reader) directoryLimits(ctx context.Context, dirs []clue.Dir) []clue.Limit {
	if len(dirs) == 0 || slices.ContainsFunc(dirs, func(d clue.Dir) bool { return !isPlainPath(d.Path) }) {
		return nil
	}
	for _, root := range []string{r.process.file("root"), ""} {
		if all := r.fileSystems(ctx, root, dirs); len(all) == len(dirs) && all[0].size > 0 {
			return exhausted(dirs, all)
		}
	}
	return nil
}

func (r *Reader) fileSystems(ctx context.Context, root string, dirs []clue.Dir) (all []fileSystem) {
	paths := make([]string, len(dirs))
	for i, d := range dirs {
		paths[i] = root + d.Path
	}
	for line := range strings.Lines(r.script(ctx, `for d; do stat -f -c '%S %b %a %c %d' "$d" 2>&1; done`, paths...)) {
		words := strings.Fields(line)
		at := func(i int) int64 { return numberAt(words, i).V }
		if !numberAt(words, 0).Known {
			all = append(all, fileSystem{missing: strings.HasSuffix(line, "No such file or directory\n")})
			continue
		}
		all = append(all, fileSystem{size: at(0) * at(1), free: at(0) * at(2), inodes: at(3), freeInodes: at(4)})
	}
	return all
}

// exhausted names each file system once. The room of the data directory is watched at all times, elsewhere.
func exhausted(dirs []clue.Dir, all []fileSystem) (reached []clue.Limit) {
	const hundredth, littleRoom, fewInodes = 100, 64 << 20, 1000
	for i, f := range all {
		same := func(o fileSystem) bool { return o.size == f.size && o.inodes == f.inodes }
		switch {
		case f.missing:
			reached = append(reached, clue.Limit{Of: clue.Directory, In: dirs[i]})
		case slices.ContainsFunc(all[:i], same):
		case f.freeInodes < min(f.inodes/hundredth, fewInodes):
			reached = append(reached, clue.Limit{Of: clue.Inodes, Used: f.inodes - f.freeInodes, Most: f.inodes, In: dirs[i]})
		case i > 0 && f.free < min(f.size/hundredth, littleRoom):
			reached = append(reached, clue.Limit{Of: clue.Room, Used: f.size - f.free, Most: f.size, In: dirs[i]})
		}
	}
	return reached
}

func (r *Reader) script(ctx context.Context, script string, args ...string) (text string) {
	if r.err == nil {
		text, r.err = r.session.Script(ctx, script, args...)
	}
	return text
}
