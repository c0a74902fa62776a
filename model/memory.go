package model

import "time"

// SessionBytes is what a connection at work takes: its stack and buffers, at their default sizes.
const SessionBytes = 3 << 20

// MemoryLeft returns the bytes that are left on the host of a node that has answered, unless the reading is old.
func (n *Node) MemoryLeft() Num {
	host := n.HostUsage()
	if n.Sample.At.Sub(host.At) > 2*time.Minute {
		return Num{}
	}
	return host.MemoryLeft
}
