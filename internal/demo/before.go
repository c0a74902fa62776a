package demo

import (
	"context"
	"iter"
	"time"

	"github.com/galeratop/galeratop/internal/demo/group"
	"github.com/galeratop/galeratop/model"
)

const (
	// beforeSpan is how far back Before reaches.
	beforeSpan = 5 * time.Minute
	// beforeThreads bounds the client threads that Before simulates per node; each stands for its share of the rest.
	beforeThreads = 40
)

// Before yields the metrics of the calm minutes before the cluster's start, oldest first, in snapshots that hold nothing
// else. They come from a second simulation of the same nodes, so the scenario is neither delayed nor changed.
func (c *Cluster) Before(ctx context.Context, interval time.Duration) iter.Seq[*model.Snapshot] {
	return func(yield func(*model.Snapshot) bool) {
		steps := max(1, interval/group.StepTime)
		length := steps * group.StepTime
		ticks := max(1, min(beforeSpan/length, beforeSpan/time.Second))
		twin, crowd := c.twin(ticks * length)
		counts := make([]group.Counters, len(twin.Nodes))
		used, machines := make([]group.Used, len(twin.Nodes)), make([]group.Machine, len(twin.Nodes))
		for range ticks {
			for i, n := range twin.Nodes {
				counts[i], used[i], machines[i] = n.Count, n.Used, n.Machine
			}
			for range steps {
				twin.Step()
			}
			s := &model.Snapshot{At: twin.Clock(), Interval: interval}
			for i, n := range twin.Nodes {
				if !n.Arbitrator {
					node := measured(n, &counts[i], length, crowd)
					node.Sample.Slow.Usage, node.Host = usageSince(n, &used[i], length), hostUsageSince(n, &machines[i], length)
					s.Nodes = append(s.Nodes, node)
				}
			}
			if ctx.Err() != nil || !yield(s) {
				return
			}
		}
	}
}

// twin returns the same cluster without its scenario, at some time before its start, and how many client threads each of
// its own stands for.
func (c *Cluster) twin(earlier time.Duration) (e *group.Engine, crowd float64) {
	c.mu.Lock()
	setup, birth := c.engine.Setup, c.engine.Clock().Add(-c.engine.Now)
	addresses := make(map[string]string)
	for _, h := range c.hosts {
		addresses[h.node.Name] = h.node.Address
	}
	c.mu.Unlock()
	threads := min(setup.Threads, beforeThreads)
	crowd = float64(setup.Threads) / float64(threads)
	setup.Script, setup.Ledger, setup.Threads, setup.Earlier = nil, false, threads, earlier
	return group.New(setup, birth.Add(-earlier), func(n *group.Node) string { return addresses[n.Name] }), crowd
}

// measured returns a node with the rates since its counters were as in then.
func measured(n *group.Node, then *group.Counters, length time.Duration, crowd float64) *model.Node {
	rate := func(more int64) model.Real { return model.R(float64(more) / length.Seconds()) }
	now := &n.Count
	_, running, _ := n.Threads.Counts()
	return &model.Node{
		ID: n.Address, Link: model.LinkUp,
		Sample: &model.Sample{Status: model.Status{
			RecvQueue: model.N(n.Flow.Queue), SendQueue: model.N(int64(n.Load.Unsent)),
			ThreadsRunning: model.N(1 + int64(float64(running-1)*crowd)), // one is the monitor's
		}},
		Rates: model.Rates{
			Replicated: rate(now.Replicated - then.Replicated), Received: rate(now.Received - then.Received),
			CertFailures: rate(now.CertFailures - then.CertFailures), BFAborts: rate(now.BfAborts - then.BfAborts),
			Questions: rate(now.Questions - then.Questions), FCSent: rate(now.FCSent - then.FCSent),
			Paused: model.R(float64(now.Paused-then.Paused) / float64(length)),
		},
	}
}

func usageSince(n *group.Node, then *group.Used, length time.Duration) *model.Usage {
	rate := func(more float64) model.Real { return model.R(more / length.Seconds()) }
	now := &n.Used
	return &model.Usage{
		RowsRead:   rate(now.Looked + now.Scanned - then.Looked - then.Scanned),
		PoolMisses: rate(now.Misses - then.Misses), Fsyncs: rate(now.Fsyncs - then.Fsyncs),
		Checkpoint: model.R(n.CheckpointShare()), History: model.N(int64(n.Unpurged())), Memory: model.N(int64(n.Memory())),
	}
}

func hostUsageSince(n *group.Node, then *group.Machine, length time.Duration) *model.HostUsage {
	now := &n.Machine
	return &model.HostUsage{
		CPU:         model.R((now.Busy - then.Busy) / length.Seconds() / group.Cores),
		MemoryLimit: model.N(group.Memory), MemoryLeft: model.N(n.MemoryLeft()),
		DiskBusy:    model.R((now.DiskBusy - then.DiskBusy) / length.Seconds()),
		DiskLatency: model.R(1000 * (now.DiskTime - then.DiskTime) / (now.Reads + now.Writes - then.Reads - then.Writes)),
	}
}
