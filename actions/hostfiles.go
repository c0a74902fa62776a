package actions

import (
	"context"
	"sync"

	"github.com/galeratop/galeratop/actions/host"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/settings"
)

// Written is what the option files on a node's host say.
type Written struct {
	Node    string // ID
	Written host.Part[host.Written]
}

// Files reads the option files on the hosts of several nodes side by side, in the
// order of the nodes.
func (h *Hosts) Files(ctx context.Context, nodes []*model.Node) []Written {
	out := make([]Written, len(nodes))
	var all sync.WaitGroup
	for i, n := range nodes {
		all.Go(func() {
			name, facts := h.Of(n)
			written := host.ReadWritten(ctx, h.Way, name, facts)
			out[i] = Written{Node: n.ID, Written: written}
		})
	}
	all.Wait()
	return out
}

// Setting is what the files say of a setting, or of an option of the provider
// (those have a dot in their name).
func (w *Written) Setting(name string) settings.FileSetting {
	if w == nil || !w.Written.Known() {
		return settings.FileSetting{}
	}
	return settings.FileSettingOf(w.Written.Value.Values, name)
}

// Capacity reads the memory, disk and SST options of a node's host.
func (h *Hosts) Capacity(ctx context.Context, n *model.Node) host.Capacity {
	name, facts := h.Of(n)
	return host.ReadCapacity(ctx, h.Way, name, facts)
}
