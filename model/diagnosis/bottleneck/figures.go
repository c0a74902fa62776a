package bottleneck

import (
	"fmt"
	"strconv"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

// A figure is something that can be compared between nodes. More of it is worse.
type figure struct {
	name string
	of   func(*trail) model.Real
	text func(float64) string
}

func ofUsage(name string, text func(float64) string, value func(*model.Usage) model.Real) *figure {
	return &figure{name, func(t *trail) model.Real { return mean(t.usage, value) }, text}
}

func ofHost(name string, text func(float64) string, value func(*model.HostUsage) model.Real) *figure {
	return &figure{name, func(t *trail) model.Real { return mean(t.host, value) }, text}
}

func asReal(n model.Num) model.Real { return model.Real{V: float64(n.V), Known: n.Known} }

func number(v float64) string {
	switch {
	case v >= 1e6:
		return fmt.Sprintf("%.1f million", v/1e6)
	case v >= 10 || v == float64(int(v)):
		return strconv.FormatFloat(v, 'f', 0, 64)
	}
	return strconv.FormatFloat(v, 'g', 2, 64)
}

func millis(v float64) string { return number(v) + " ms" }
func size(v float64) string   { return humanize.Bytes(int64(v)) }

// Over SQL.
var (
	misses       = ofUsage("buffer pool misses a second", number, func(u *model.Usage) model.Real { return u.PoolMisses })
	poolFree     = ofUsage("buffer pool free", humanize.Percent, func(u *model.Usage) model.Real { return u.PoolFree })
	poolSize     = ofUsage("buffer pool", size, func(u *model.Usage) model.Real { return asReal(u.PoolBytes) })
	pendingReads = ofUsage("reads pending", number, func(u *model.Usage) model.Real { return asReal(u.PendingReads) })
	fsyncs       = ofUsage("fsyncs a second", number, func(u *model.Usage) model.Real { return u.Fsyncs })
	checkpoint   = ofUsage("redo log in use", humanize.Percent, func(u *model.Usage) model.Real { return u.Checkpoint })
	redoWritten  = ofUsage("redo written a second", size, func(u *model.Usage) model.Real { return u.RedoBytes })
	rowsRead     = ofUsage("rows read a second", number, func(u *model.Usage) model.Real { return u.RowsRead })
	rowsScanned  = ofUsage("rows scanned a second", number, func(u *model.Usage) model.Real { return u.RowsScanned })
	rowsChanged  = ofUsage("rows changed a second", number, func(u *model.Usage) model.Real { return u.RowsChanged })

	answer  = &figure{"time to answer galeratop", (*trail).answerTime, func(seconds float64) string { return millis(1000 * seconds) }}
	working = &figure{"clients at work", func(t *trail) model.Real {
		return mean(t.looks, func(l look) model.Real {
			return model.R(float64(l.threads[ofClients].busy - l.threads[ofClients].committing))
		})
	}, number}
)

// From the host.
var (
	cores       = ofHost("cores", number, func(h *model.HostUsage) model.Real { return h.Cores })
	cpu         = ofHost("CPU in use", humanize.Percent, func(h *model.HostUsage) model.Real { return h.CPU })
	serverCPU   = ofHost("CPU used by the server", humanize.Percent, func(h *model.HostUsage) model.Real { return h.ServerCPU })
	throttled   = ofHost("time at the CPU quota", humanize.Percent, func(h *model.HostUsage) model.Real { return h.Throttled })
	steal       = ofHost("CPU stolen", humanize.Percent, func(h *model.HostUsage) model.Real { return h.Steal })
	swapped     = ofHost("in swap", size, func(h *model.HostUsage) model.Real { return asReal(h.Swapped) })
	majorFaults = ofHost("major page faults a second", number, func(h *model.HostUsage) model.Real { return h.MajorFaults })
	diskBusy    = ofHost("disk busy", humanize.Percent, func(h *model.HostUsage) model.Real { return h.DiskBusy })
	diskLatency = ofHost("disk latency", millis, func(h *model.HostUsage) model.Real { return h.DiskLatency })
	diskLimit   = ofHost("disk limit in use", humanize.Percent, func(h *model.HostUsage) model.Real { return h.DiskLimitUsed })
)

// What is read and written, in bytes.
var (
	diskIO = ofHost("disk I/O a second", size, func(h *model.HostUsage) model.Real {
		return model.Real{V: h.DiskReads.V + h.DiskWrites.V, Known: h.DiskReads.Known}
	})
	serverIO = ofHost("the server's I/O a second", size, func(h *model.HostUsage) model.Real {
		return model.Real{V: h.ServerReads.V + h.ServerWrites.V, Known: h.ServerReads.Known}
	})
)
