package bounded

import (
	"context"
	"errors"
	"runtime/metrics"
	"time"
)

// ErrMemory says that the process has outgrown its memory.
var ErrMemory = errors.New("out of memory")

// AwaitMemory returns ErrMemory once the garbage collector cannot keep to a soft limit, or only by running all the
// time. When the context ends, it returns the cause.
func AwaitMemory(ctx context.Context, limit int64) error {
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	read := []metrics.Sample{
		{Name: "/memory/classes/total:bytes"}, {Name: "/memory/classes/heap/released:bytes"}, {Name: "/gc/heap/live:bytes"},
	}
	for {
		metrics.Read(read)
		taken, live := read[0].Value.Uint64()-read[1].Value.Uint64(), read[2].Value.Uint64()
		if float64(taken) > 1.1*float64(limit) || float64(live) > 0.96*float64(limit) {
			return ErrMemory
		}
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-tick.C:
		}
	}
}
