package resources

import (
	"cmp"
	"context"
	"maps"
	"math"
	"path"
	"slices"

	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/model"
)

const (
	// mostThreads keeps an answer within its limit: each thread adds up to 130 bytes.
	mostThreads = 1500
	// threadsKept are reported for the CPU, and as many for the disk.
	threadsKept = 32
	// namespaceIDs begins the line of a status file with the ID in each PID namespace, the innermost last.
	namespaceIDs = "NSpid:"
)

// strained reports whether someone may soon ask what uses the CPU or the disk. The threads are then read unasked,
// because such a server can take seconds to tell whose they are.
func strained(u *model.HostUsage) bool {
	const much = 0.75
	return max(u.CPU.V, u.Throttled.V, u.DiskBusy.V, u.DiskLimitUsed.V) >= much
}

// readThreads adds the counters of the server's threads to a round. Before Linux 4.1 nothing tells whether the server
// knows them by other IDs, and they are left out.
func (r *Reader) readThreads(ctx context.Context, round files) {
	status := r.process.file("status")
	levels := len(round.words(status, namespaceIDs))
	if levels == 0 || round.number(status, "Threads:").V > mostThreads {
		return
	}
	add := func(file, pattern string) {
		maps.Copy(round, r.search(ctx, transport.Search{Pattern: pattern, Glob: r.process.file("task/*/" + file)}))
	}
	add("schedstat", "^[1-9]") // a fifth the size of stat
	add("io", "^(read|write)_bytes")
	if levels > 1 {
		add("status", "^"+namespaceIDs)
	}
}

// busiestThreads returns the threads that used most, or nil unless both rounds have their counters.
func (l *layout) busiestThreads(i interval) *[]model.HostThread {
	var all []model.HostThread
	nested := len(i.now.words(l.process.file("status"), namespaceIDs)) > 1
	for file := range i.now {
		if path.Base(file) != "schedstat" {
			continue
		}
		dir := path.Dir(file)
		ids := []string{path.Base(dir)}
		if nested {
			ids = i.now.words(dir+"/status", namespaceIDs)
		}
		id := numberAt(ids, len(ids)-1)
		cpu := share(i.rate(func(f files) model.Num { return f.number(file, "") }), 1e9)
		if id.Known && cpu.Known {
			read, written := i.diskBytes(dir + "/io")
			all = append(all, model.HostThread{ID: id.V, CPU: cpu, Reads: read, Writes: written})
		}
	}
	if all == nil {
		return nil
	}
	byCPU := func(a, b model.HostThread) int { return cmp.Or(cmp.Compare(b.CPU.V, a.CPU.V), cmp.Compare(a.ID, b.ID)) }
	byIO := func(a, b model.HostThread) int { return cmp.Compare(b.IO().V, a.IO().V) }
	slices.SortFunc(all, byCPU)
	slices.SortStableFunc(all[min(threadsKept, len(all)):], byIO)
	return new(slices.Clone(all[:min(2*threadsKept, len(all))]))
}

// diskBytes returns what a process or a thread reads from storage and writes to it, per second. Only root and the
// server's user may see that.
func (i interval) diskBytes(file string) (read, written model.Real) {
	rate := func(key string) model.Real {
		return times(i.rate(func(f files) model.Num { return f.number(file, key) }), 1)
	}
	return rate("read_bytes:"), rate("write_bytes:")
}

// times rounds to a whole number.
func times(r model.Real, factor float64) model.Real {
	r.V = math.Round(r.V * factor)
	return r
}
