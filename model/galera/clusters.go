package galera

import (
	"maps"
	"slices"

	"github.com/galeratop/galeratop/model"
)

// LinkedSnapshots returns one snapshot for each linked cluster, sorted by name.
func LinkedSnapshots(s *model.Snapshot) []*model.Snapshot {
	abroad := s.LinkedClusters()
	names := slices.Compact(slices.Sorted(maps.Values(abroad)))
	out := make([]*model.Snapshot, len(names))
	for i, name := range names {
		out[i] = clusterSnapshot(s, abroad, name)
	}
	return out
}

// ClusterOf restricts the snapshot to the cluster of the node with the given ID, or to the home cluster for "". Members
// of other clusters cannot vote, donate or take over there.
func ClusterOf(s *model.Snapshot, node string) *model.Snapshot {
	abroad := s.LinkedClusters()
	if abroad == nil {
		return s
	}
	return clusterSnapshot(s, abroad, abroad[node])
}

func clusterSnapshot(s *model.Snapshot, abroad map[string]string, name string) *model.Snapshot {
	out := s.Only(func(n *model.Node) bool { return abroad[n.ID] == name })
	if name != "" {
		out.Home, out.Cluster, out.Partings = name, name, nil
	}
	Complete(out)
	return out
}
