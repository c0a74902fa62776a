package inventory

import (
	"context"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/model"
)

// LogHistory returns the lines of a node's error logs that tell of events and errors, from the rotated ones too.
func (h *Hosts) LogHistory(ctx context.Context, n *model.Node) (*host.History, error) {
	return h.readLog(ctx, n, host.ReadHistory)
}
