package lookup

import (
	"time"

	"github.com/galeratop/galeratop/model"
)

// SessionBytes is what a connection at work takes: its stack and buffers, at their default sizes.
const SessionBytes = 3 << 20

// MemoryLeft returns the bytes that are left on the host of a node that has answered, unless the reading is old.
func MemoryLeft(n *model.Node) model.Num {
	host := n.HostUsage()
	if n.Sample.At.Sub(host.At) > 2*time.Minute {
		return model.Num{}
	}
	return host.MemoryLeft
}
