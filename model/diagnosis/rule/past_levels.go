package rule

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

// MemoryPoint is one reading of the memory within a server's limit, in bytes.
type MemoryPoint struct {
	At   time.Time
	Used int64     // by anything that shares the limit
	Pool int64     // the part of the buffer pool that holds pages
	Own  model.Num // the server's resident memory
}

// Memory has a server's memory since it started or its limit changed, the oldest first: five minutes closely, and four
// hours loosely.
type Memory struct {
	Close, Loose  []MemoryPoint
	limit, uptime int64
}

const (
	closeStep, closePoints = 9 * time.Second, 30
	looseStep, loosePoints = 5 * time.Minute, 48
)

func (m *Memory) update(n *model.Node) {
	host, usage := n.HostUsage(), n.Usage()
	if !host.MemoryLimit.Known || !host.MemoryLeft.Known || !usage.PoolBytes.Known || !usage.PoolFree.Known {
		return
	}
	uptime := n.Status().Uptime.Or(m.uptime)
	if host.MemoryLimit.V != m.limit || uptime < m.uptime {
		m.Close, m.Loose = nil, nil
	}
	m.limit, m.uptime = host.MemoryLimit.V, uptime
	next := MemoryPoint{At: host.At, Used: m.limit - host.MemoryLeft.V, Pool: int64(float64(usage.PoolBytes.V) * (1 - usage.PoolFree.V))}
	next.Own = host.Resident
	m.Close = spaced(m.Close, next, closeStep, closePoints)
	m.Loose = spaced(m.Loose, next, looseStep, loosePoints)
}

func spaced(points []MemoryPoint, next MemoryPoint, step time.Duration, most int) []MemoryPoint {
	if len(points) > 0 && next.At.Sub(points[len(points)-1].At) < step {
		return points
	}
	if len(points) == most {
		points = slices.Delete(points, 0, 1)
	}
	return append(points, next)
}

// HistoryLength returns how many transactions a node has not purged yet. Only MariaDB has it in every status.
func HistoryLength(n *model.Node) (length model.Num, at time.Time) {
	if length := n.Status().HistoryLength; length.Known {
		return length, n.Sample.At
	}
	return n.Usage().History, n.Usage().At
}

func (p *NodePast) updateHistory(n *model.Node) {
	switch length, at := HistoryLength(n); {
	case !length.Known:
		p.History = nil
	case len(p.History) == 0 || at.After(p.History[len(p.History)-1].At):
		p.History = appendPoint(p.History, galera.QueuePoint{At: at, Queue: length.V})
	}
}
