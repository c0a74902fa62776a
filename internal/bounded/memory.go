package bounded

import (
	"context"
	"errors"
	"runtime/metrics"
	"time"
)

// ErrMemory says that the process has outgrown its memory.
var ErrMemory = errors.New("out of memory")

// AwaitMemory returns ErrMemory once the process takes a tenth more than its soft limit, which means that the garbage
// collector can no longer keep to it. When the context ends, it returns the cause.
func AwaitMemory(ctx context.Context, limit int64) error {
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	read := []metrics.Sample{{Name: "/memory/classes/total:bytes"}, {Name: "/memory/classes/heap/released:bytes"}}
	for {
		metrics.Read(read)
		if float64(read[0].Value.Uint64()-read[1].Value.Uint64()) > 1.1*float64(limit) {
			return ErrMemory
		}
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-tick.C:
		}
	}
}
