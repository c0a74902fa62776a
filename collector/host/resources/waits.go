package resources

import (
	"context"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/model"
)

// All that is read here is kept by the kernel itself. It asks no file system and takes no lock of the server's memory, as
// cmdline and maps would, so it cannot hang with the server.

// mostWaits bounds the threads, and the children, that are looked at.
const mostWaits = 8

// sleeper is a thread in uninterruptible sleep.
type sleeper struct {
	switches model.Num // they grow whenever it has run
	since    float64   // the host's uptime when they were first seen
	file     string
	volume   string
}

// findWaits returns what the server's threads wait for outside of the server, the longest first.
func (r *Reader) findWaits(ctx context.Context, now float64) []model.HostWait {
	waits := slices.Concat(r.volumeWaits(ctx, now), r.childWaits(ctx, now))
	slices.SortStableFunc(waits, func(a, b model.HostWait) int { return int((b.For - a.For) / time.Millisecond) })
	return slices.CompactFunc(waits, func(a, b model.HostWait) bool { return a.File == b.File && a.Process == b.Process })
}

func seconds(s float64) time.Duration {
	return time.Duration(max(s, 0) * float64(time.Second)).Round(time.Second / 10)
}

// asleep returns the directories of a process's threads that are in uninterruptible sleep.
func (r *Reader) asleep(ctx context.Context, p process) (threads []string) {
	found := r.search(ctx, transport.Search{Pattern: "^State:.D", Glob: p.file("task/*/status")})
	for _, file := range slices.Sorted(maps.Keys(found)) {
		if _, err := strconv.ParseUint(path.Base(path.Dir(file)), 10, 32); err == nil && len(threads) < mostWaits {
			threads = append(threads, p.file("task/"+path.Base(path.Dir(file))))
		}
	}
	return threads
}

func (r *Reader) volumeWaits(ctx context.Context, now float64) (waits []model.HostWait) {
	threads, before := r.asleep(ctx, r.process), r.sleepers
	r.sleepers = map[string]sleeper{}
	lines := r.grep(ctx, "^(voluntary_ctxt_switches|[0-9]+ 0x)", within(threads, "/status", "/syscall")...)
	for _, thread := range threads {
		s, switches := before[thread], lines.number(thread+"/status", "voluntary_ctxt_switches:")
		if !switches.Known {
			continue
		}
		if s.switches != switches {
			s = sleeper{switches: switches, since: now}
			s.file, s.volume = r.fileOf(ctx, lines.words(thread+"/syscall", ""))
		}
		r.sleepers[thread] = s
		waits = append(waits, model.HostWait{File: s.file, Volume: s.volume, For: seconds(now - s.since)})
	}
	return waits
}

// fileOf returns the file of a system call, and its mount point. Calls that sleep on an open file have its descriptor
// first, on every architecture; the others have an address there. Only root and the server's user may read this.
func (r *Reader) fileOf(ctx context.Context, call []string) (file, volume string) {
	const mostFiles = 1 << 20
	if len(call) < 2 || r.err != nil {
		return "", ""
	}
	descriptor, err := strconv.ParseUint(call[1], 0, 64)
	if err != nil || descriptor >= mostFiles {
		return "", ""
	}
	number := strconv.FormatUint(descriptor, 10)
	file, r.err = r.session.Link(ctx, r.process.file("fd/"+number))
	info, mounts := r.process.file("fdinfo/"+number), r.process.file("mountinfo")
	id := r.grep(ctx, "^mnt_id:", info).number(info, "mnt_id:")
	if !isPlainPath(file) || !id.Known {
		return "", ""
	}
	for _, m := range parseMounts(files{mountsFile: r.grep(ctx, "^"+id.Text()+" ", mounts)[mounts]}) {
		volume = m.point
	}
	return file, volume
}

// childWaits returns the programs that the server has started. It waits for each of them, in some thread.
func (r *Reader) childWaits(ctx context.Context, now float64) (waits []model.HostWait) {
	var children []process
	var stats []string
	for _, lines := range r.search(ctx, transport.Search{Pattern: "[0-9]", Glob: r.process.file("task/*/children")}) {
		for pid := range strings.FieldsSeq(lines[0]) {
			if _, err := strconv.ParseUint(pid, 10, 32); err == nil && len(children) < mostWaits {
				children, stats = append(children, process{pid: pid}), append(stats, process{pid: pid}.file("stat"))
			}
		}
	}
	found := r.grep(ctx, ".", stats...)
	for _, child := range children {
		stat := child.stat(found)
		started := numberAt(stat, statStarted)
		if !started.Known || stat[0] == "Z" {
			continue
		}
		line := found[child.file("stat")][0]
		_, name, _ := strings.Cut(line[:max(strings.LastIndexByte(line, ')'), 0)], "(")
		waits = append(waits, model.HostWait{
			Process: model.ParseNum(child.pid).V, Program: model.Printable(name, 32),
			For: seconds(now - float64(started.V)/ticksPerSecond),
		})
	}
	return waits
}
