package inventory

import (
	"context"
	"time"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/source"
	"github.com/galeratop/galeratop/model"
)

// FollowLog finds a node's error log, whether its server runs or not.
func (h *Hosts) FollowLog(ctx context.Context, n *model.Node) (follower *host.Follower, err error) {
	_, err = h.readLog(ctx, n, func(ctx context.Context, w transport.Transport, name string, facts host.Facts) (*host.History, error) {
		follower, err = host.Follow(ctx, w, name, facts)
		return nil, err
	})
	return follower, err
}

// LogNews is FollowLog for the collector.
func (h *Hosts) LogNews(ctx context.Context, n *model.Node) (source.LogNews, error) {
	follower, err := h.FollowLog(ctx, n)
	if err != nil {
		return nil, err
	}
	return func(ctx context.Context) (string, *time.Location, error) {
		grown, err := follower.Next(ctx)
		return grown.Text, follower.Zone, err
	}, nil
}
