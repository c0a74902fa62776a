package group

import "time"

// FlushStatus runs FLUSH STATUS, which is replicated, takes a seqno and resets the averages and some counters on every
// member.
func (n *Node) FlushStatus() {
	v := n.View
	if v == nil || !v.Primary {
		n.Count.flush(n.Engine.Now)
		return
	}
	v.Seqno++
	for _, m := range v.Members {
		if !m.Arbitrator {
			m.Flow.Queue++
			m.Count.flush(m.Engine.Now)
		}
	}
}

// flush resets what FLUSH STATUS does; wsrep_flow_control_paused_ns and the write-set counts are kept.
func (c *Counters) flush(now time.Duration) {
	c.RecvMax, c.QueueSum, c.QueueSamples, c.SendMax, c.SendSum = 0, 0, 0, 0, 0
	c.FCSent, c.FcRecv, c.Aborted, c.Slow, c.maxUsed = 0, 0, 0, 0, 0
	c.Since, c.pausedBefore = now, c.Paused
}

// PausedShare returns wsrep_flow_control_paused.
func (c *Counters) PausedShare(now time.Duration) float64 {
	return (c.Paused - c.pausedBefore).Seconds() / max((now-c.Since).Seconds(), 1)
}

// Average returns f, or 0 in the first second after the averages were reset.
func (c *Counters) Average(now time.Duration, f float64) float64 {
	if now-c.Since < time.Second {
		return 0
	}
	return f
}
