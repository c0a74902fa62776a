package cli

import (
	"runtime"
	"runtime/debug"
	"runtime/metrics"
)

// This file paces the garbage collector: on a database host, memory is worth more than a little CPU time.

const (
	// usualPercent is by how much the heap may grow between two collections.
	usualPercent = 50
	// leastPercent bounds how often the collector runs, whatever the heap holds.
	leastPercent = 10
	// leastScanned stands for the fixed cost of a collection, so that a modest heap keeps the usual pace.
	leastScanned = 48 << 20
)

// PaceHeap sets the collector's pace for the rest of the process. Go lets the heap grow by a share of all that is live,
// but the work of a collection depends only on the part that holds pointers. The console's past is mostly compressed
// bytes: room for garbage in proportion to those would buy nothing. Unlike a memory limit, this gives a larger cluster
// more room.
func PaceHeap() {
	debug.SetGCPercent(usualPercent)
	afterCollection(adjust, usualPercent)
}

// adjust runs just after a collection, when the scanned bytes include no garbage yet.
func adjust(current int) {
	read := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/gc/scan/total:bytes"}}
	metrics.Read(read)
	next := percent(read[0].Value.Uint64(), read[1].Value.Uint64())
	if next != current {
		debug.SetGCPercent(next)
	}
	afterCollection(adjust, next)
}

// afterCollection makes garbage, and calls do when that is collected. It is a pointer because the smallest objects
// without pointers share their memory with others, which may stay.
func afterCollection(do func(int), with int) { runtime.AddCleanup(new(*int), do, with) }

// percent returns the growth, as a share of the live bytes, that is the usual share of the scanned ones.
func percent(live, scanned uint64) int {
	share := float64(max(scanned, leastScanned)) / float64(max(live, 1))
	return max(int(usualPercent*min(share, 1)), leastPercent)
}
