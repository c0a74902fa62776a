package membership

import (
	"time"

	"github.com/galeratop/galeratop/model"
)

// A member that is in no view and has never answered is known only from configuration and from earlier runs on this
// machine.

// reportedByOthers returns the evidence that a node which never answered belongs to the cluster.
func reportedByOthers(n *model.Node) []model.Evidence {
	if n.Sample != nil {
		return nil
	}
	var out []model.Evidence
	if n.Named {
		out = append(out, model.Evidence{Variable: "wsrep_cluster_address of other nodes", Value: "names " + n.Name})
	}
	if n.Expected && n.Pod == nil {
		out = append(out, model.Evidence{Variable: "nodes in config.toml", Value: "names " + n.Name})
	}
	if !n.Member.IsZero() {
		out = append(out, model.Evidence{Variable: "last known as a member", Value: n.Member.Local().Format(time.DateTime)})
	}
	return out
}

func forgetAdvice(n *model.Node) string {
	return "If it is gone for good, remove it from wsrep_cluster_address in the option files, and run: galeratop forget " + n.Name
}
