package inventory

import (
	"context"
	"time"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/settings"
)

// NodeOptions holds the contents of a node's option files.
type NodeOptions struct {
	Node    string // ID
	Options host.Part[host.FileOptions]
}

// Files reads the nodes' option files concurrently and returns them in node order.
func (h *Hosts) Files(ctx context.Context, nodes []*model.Node) []NodeOptions {
	out := make([]NodeOptions, len(nodes))
	var all safe.Group
	for i, n := range nodes {
		all.Go(func() {
			name, facts := h.Of(n)
			written := host.ReadFileOptions(ctx, h.Transport, name, facts)
			out[i] = NodeOptions{Node: n.ID, Options: written}
		})
	}
	all.Wait()
	return out
}

// Setting looks up a variable or a provider option (a name with a dot) in the files.
func (w *NodeOptions) Setting(name string) settings.FileSetting {
	if w == nil || !w.Options.Known() {
		return settings.FileSetting{}
	}
	return settings.FileSettingOf(w.Options.Value.Values, name)
}

// Capacity reads the memory, disk and SST options of a node's host.
func (h *Hosts) Capacity(ctx context.Context, n *model.Node) host.Capacity {
	name, facts := h.Of(n)
	return host.ReadCapacity(ctx, h.Transport, name, facts)
}

// InspectWith reads a node's host as if its option files ended with one more option. That is "" for none.
func (h *Hosts) InspectWith(ctx context.Context, n *model.Node, option string, now func() time.Time) *Reading {
	trying := *h
	if option != "" {
		trying.arguments = []string{"--" + option}
	}
	return trying.Inspect(ctx, n, now)
}
