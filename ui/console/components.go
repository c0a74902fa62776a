package console

import (
	"cmp"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/draw"
)

// BoxTitle returns a component's kind and size, plus its crash tolerance at detail 0.
func (e *Env) BoxTitle(c *model.Component, detail int) string {
	kind := "Primary"
	if !c.Primary {
		kind = "non-Primary"
	}
	size := "? members"
	if c.Size.Known {
		size = humanize.Count(int(c.Size.V), "member")
	}
	title := kind + " " + e.G.Dot + " " + size
	if name := e.ClusterOf(c); name != "" {
		title = name + " " + e.G.Dot + " " + title
	}
	if detail <= 1 && c.Primary && c.ConfID.Known && len(e.Snap.Components) > 1 { // only useful for comparison
		title += " " + e.G.Dot + " conf_id " + draw.Count(c.ConfID)
	}
	if detail == 0 && c.Quorum != nil && c.Size.V > 1 {
		title += " " + e.G.Dot + " " + tolerance(c.Quorum.Crashes)
	}
	return title
}

// ClusterOf returns a component's cluster name if several clusters are monitored, otherwise "".
func (e *Env) ClusterOf(c *model.Component) string {
	abroad := e.Snap.LinkedClusters()
	if abroad == nil {
		return ""
	}
	return cmp.Or(abroad[c.Nodes[0]], e.Snap.Cluster)
}

func tolerance(crashes int) string {
	if crashes == 0 {
		return "cannot lose a node"
	}
	return "can lose " + humanize.Count(crashes, "node")
}

// DetailLevels is the number of box layouts. From longest to shortest: crash tolerance and every member's state;
// without the tolerance; states only if not Synced; Synced members as a count.
const DetailLevels = 4
