package membership

import (
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/settings"
)

// loneFounder finds a one-node cluster that was started with an empty gcomm://. It looks healthy, and nothing on it
// reveals that other nodes exist.
func loneFounder(v *rule.View, n *model.Node) *model.Finding {
	if len(v.Nodes) != 1 || !n.InGroup() || n.Status().ClusterSize.Or(0) != 1 || !settings.IsBootstrapAddress(n.Sample.Server.Peers) {
		return nil
	}
	if n.Pod != nil {
		return nil // Kubernetes lists all members
	}
	return &model.Finding{
		Title: n.Name + " is a cluster of its own: it was started with an empty gcomm://",
		Why: "It joined no cluster and lists no other node. If the rest of your cluster runs elsewhere, this is a split brain: " +
			"each side takes writes that the other never sees.",
		Do: []string{
			"If " + n.Name + " belongs to a cluster, keep application writes away from it, and start galeratop with the addresses of the other nodes too: it then shows both sides.",
			"If it is the first node of a new cluster, start the others. If it is meant to run alone, nothing is wrong.",
		},
		Evidence: []model.Evidence{
			rule.Reported(n, "wsrep_cluster_address", n.Sample.Server.Peers), rule.Reported(n, "wsrep_cluster_size", n.Status().ClusterSize.Text()), rule.Reported(n, "wsrep_cluster_conf_id", n.Status().ConfID.Text()),
		},
	}
}
