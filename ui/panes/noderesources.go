package panes

import (
	"strconv"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/metrics"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

// reportedFact returns a measured fact that is left out where it is not reported.
func reportedFact(label string, format func(model.Real) string, noise float64, value func(inspected) model.Real) nodeFact {
	return measuredFact(label, format, noise, value).where(func(n inspected) bool { return value(n).Known })
}

// metricFact returns a reportedFact with the graph of its metric.
func metricFact(label string, format func(model.Real) string, noise float64, m metrics.Metric, minTop float64) nodeFact {
	return reportedFact(label, format, noise, func(n inspected) model.Real { return m.Of(n.Node) }).graphed(m, minTop)
}

func usageFact(label string, format func(model.Real) string, noise float64, value func(*model.Usage) model.Real) nodeFact {
	return reportedFact(label, format, noise, func(n inspected) model.Real { return value(n.Usage()) })
}

func hostFact(label string, format func(model.Real) string, noise float64, value func(*model.HostUsage) model.Real) nodeFact {
	return reportedFact(label, format, noise, func(n inspected) model.Real { return value(n.HostUsage()) })
}

// ifAny leaves a fact out of the columns while it is next to 0 on all nodes.
func (f nodeFact) ifAny(least float64) nodeFact {
	value := f.number
	f.worthARow = func(n inspected) bool { return value(n).V >= least }
	return f
}

const megabyte = 1 << 20

func hostSection() factSection {
	return factSection{
		title: "Host", facts: hostFacts(), absent: "no CPU, memory and disk: see galeratop doctor",
		failure: func(n inspected) string { return n.HostUsage().Error },
	}
}

func hostFacts() []nodeFact {
	type host = *model.HostUsage
	return []nodeFact{
		metricFact("CPU", draw.Percent, 0.3, metrics.CPU, 1).ofClients().limits(0.9, 0).followedBy(func(n inspected) string {
			return " of " + draw.Rate(n.HostUsage().Cores) + " cores, " + draw.Percent(n.HostUsage().ServerCPU) + " by the server"
		}),
		hostFact("waiting for CPU", draw.Percent, 0.2, func(h host) model.Real { return h.CPUPressure }).unit("of the time"),
		hostFact("stolen CPU", draw.Percent, 0.05, func(h host) model.Real { return h.Steal }).limits(0.1, 0).ifAny(0.01),
		metricFact("memory used", draw.Percent, 0.3, metrics.MemoryUsed, 1).limits(0.95, 0.98).followedBy(func(n inspected) string {
			h := n.HostUsage()
			return " of " + formatBytes(console.Real64(h.MemoryLimit)) + ", " + formatBytes(console.Real64(h.Resident)) + " by the server"
		}),
		hostFact("waiting for memory", draw.Percent, 0.05, func(h host) model.Real { return h.MemoryPressure }).
			limits(0.1, 0).ifAny(0.01).unit("of the time"),
		hostFact("swapped out", formatBytes, 64*megabyte, func(h host) model.Real { return console.Real64(h.Swapped) }).ifAny(1).
			followedBy(func(n inspected) string {
				return ", " + draw.Rate(n.HostUsage().MajorFaults) + " major faults a second"
			}),
		metricFact("disk busy", draw.Percent, 0.3, metrics.DiskBusy, 1).limits(0.95, 0).
			followedBy(func(n inspected) string { return " of the time: " + n.HostUsage().Device }),
		metricFact("disk latency", formatMillis, 5, metrics.DiskLatency, 5).unit("a request").whileKnown(metrics.DiskBusy),
		hostFact("waiting for disk", draw.Percent, 0.2, func(h host) model.Real { return h.IOPressure }).unit("of the time"),
		hostFact("iowait", draw.Percent, 0.2, func(h host) model.Real { return h.IOWait }).inDetails(),
		hostFact("disk free", formatBytes, 1024*megabyte, func(h host) model.Real { return console.Real64(h.DiskFree) }).
			followedBy(func(n inspected) string { return " of " + formatBytes(console.Real64(n.HostUsage().DiskSize)) }),
	}
}

// whileKnown keeps the row of a measured fact that comes and goes, for as long as another metric is known.
func (f nodeFact) whileKnown(m metrics.Metric) nodeFact {
	f.text = func(n inspected) string {
		if !m.Of(n.Node).Known {
			return ""
		}
		return f.format(f.number(n))
	}
	return f
}

func usageFacts() []nodeFact {
	type usage = *model.Usage
	return []nodeFact{
		usageFact("cores busy", draw.Rate, 1, func(u usage) model.Real { return u.CPU }).unit("with statements that have ended").ofClients(),
		metricFact("rows read/s", draw.Rate, 20_000, metrics.RowsRead, 100).ofClients().
			followedBy(func(n inspected) string { return ", " + draw.Rate(n.Usage().RowsScanned) + " without an index" }),
		usageFact("rows changed/s", draw.Rate, 500, func(u usage) model.Real { return u.RowsChanged }).ofClients(),
		metricFact("pool misses/s", draw.Rate, 100, metrics.PoolMisses, 10).ofClients().
			followedBy(func(n inspected) string { return ", " + draw.Percent(n.Usage().MissShare()) + " of the requests" }),
		usageFact("pool dirty", draw.Percent, 0.2, func(u usage) model.Real { return u.PoolDirty }).followedBy(func(n inspected) string {
			return " of " + formatBytes(console.Real64(n.Usage().PoolBytes)) + ", " + draw.Percent(n.Usage().PoolFree) + " free"
		}),
		usageFact("waits for a page/s", draw.Rate, 1, func(u usage) model.Real { return u.PoolWaits }).limits(1, 0).ifAny(0.05),
		metricFact("fsyncs/s", draw.Rate, 50, metrics.Fsyncs, 10).ofClients().followedBy(func(n inspected) string {
			return ", " + draw.Rate(n.Usage().Reads) + " reads, " + draw.Rate(n.Usage().Writes) + " writes"
		}),
		usageFact("fsync latency", formatMillis, 5, func(u usage) model.Real { return u.SyncLatency }).inDetails(),
		usageFact("pending I/O", draw.Rate, 4, pendingIO).followedBy(func(n inspected) string {
			u := n.Usage()
			return ": " + draw.Count(u.PendingReads) + " reads, " + draw.Count(u.PendingWrites) + " writes, " +
				draw.Count(u.PendingFsyncs) + " fsyncs"
		}),
		usageFact("waiting for files", draw.Rate, 0.5, func(u usage) model.Real { return u.IOWait }).unit("threads on average"),
		metricFact("redo log used", draw.Percent, 0.4, metrics.Checkpoint, 1).limits(0.9, 0).
			followedBy(func(n inspected) string { return ", " + draw.BytesPerSecond(n.Usage().RedoBytes) }),
		usageFact("redo log waits/s", draw.Rate, 1, func(u usage) model.Real { return u.RedoWaits }).limits(1, 0).ifAny(0.05),
		usageFact("disk tmp tables/s", draw.Rate, 10, func(u usage) model.Real { return u.DiskTemporaries }).unit("tables").ofClients(),
		usageFact("table cache misses/s", draw.Rate, 20, func(u usage) model.Real { return u.TableCacheMisses }),
		metricFact("server memory", formatBytes, 512*megabyte, metrics.ServerMemory, megabyte).unit("by its own count"),
	}
}

func pendingIO(u *model.Usage) (sum model.Real) {
	for _, pending := range []model.Num{u.PendingReads, u.PendingWrites, u.PendingFsyncs} {
		addKnown(&sum, console.Real64(pending))
	}
	return sum
}

func formatBytes(v model.Real) string {
	if !v.Known {
		return draw.Unknown
	}
	return draw.Bytes(v.V)
}

// formatMillis formats milliseconds in at most five characters.
func formatMillis(v model.Real) string {
	switch {
	case !v.Known:
		return draw.Unknown
	case v.V >= 999.5:
		return draw.Short(v.V/1000) + "s"
	case v.V < 0.05:
		return strconv.Itoa(int(v.V*1000)) + "us"
	}
	return draw.Short(v.V) + "ms"
}
