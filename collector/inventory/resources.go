package inventory

import (
	"context"
	"time"

	"github.com/galeratop/galeratop/collector"
	"github.com/galeratop/galeratop/collector/host/resources"
	"github.com/galeratop/galeratop/model"
)

// Resources logs in to a node's host, to read its CPU, memory and disk.
func (h *Hosts) Resources(ctx context.Context, n *model.Node) (collector.HostReader, error) {
	name, _ := h.Of(n)
	reader, err := resources.Open(ctx, h.Transport, name)
	if err != nil {
		return nil, err
	}
	return nodeResources{reader}, nil
}

type nodeResources struct{ *resources.Reader }

func (r nodeResources) Read(ctx context.Context, n *model.Node) (*model.HostUsage, error) {
	return r.Reader.Read(ctx, resources.ServerOf(n, time.Now()))
}
