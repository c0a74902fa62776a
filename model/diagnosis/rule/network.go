package rule

import (
	"slices"

	"github.com/galeratop/galeratop/model"
)

// This file says whether late messages can be blamed on the network. The group measures only how long its members
// take to acknowledge them, and one that waits for a CPU is as late as one behind a bad link.

// NetworkShown reports whether the network is what delays a node's messages: even the fastest is slow, which a busy
// peer does not cause, or the hosts of all members show CPU to spare.
func (v *View) NetworkShown(n *model.Node) bool {
	const distant = 0.02 // seconds
	if v.Past.Node(n.ID).Delivery.Last.Min >= distant {
		return true
	}
	return !slices.ContainsFunc(v.Nodes, func(o *model.Node) bool { return o.Up() && !HasSpareCPU(o.HostUsage()) })
}

// HasSpareCPU is strict: on a busy machine, a server waits for its turn long before it has used up its quota.
func HasSpareCPU(h *model.HostUsage) bool {
	const busy, held = 0.9, 0.1
	return h.CPU.Known && h.CPU.V < busy && max(h.Throttled.V, h.Steal.V) < held
}
