package galera

import (
	"strings"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/settings"
)

// RevealedManager returns the manager that a server's own settings give away, or nil. They cannot tell whether it is suspended.
func RevealedManager(n *model.Node) *model.Manager {
	if n.Sample == nil {
		return nil
	}
	server := &n.Sample.Server
	pod := server.Hostname
	set := pod[:max(0, strings.LastIndex(pod, "-"))] // a StatefulSet numbers its pods
	numbered := set != "" && model.ParseNum(pod[len(set)+1:]).Known
	switch {
	case server.ClusterName == "mariadb-operator":
		return &model.Manager{
			Kind: model.ManagerMariaDBOperator, Evidence: "wsrep_cluster_name is mariadb-operator",
			Resource: set, Member: pod, Namespace: namespaceIn(server.Peers),
		}
	case server.Flavour == model.FlavourPXC && strings.HasSuffix(set, "-pxc") && strings.HasPrefix(server.Incoming, pod+"."+set+"."):
		return &model.Manager{
			Kind: model.ManagerPerconaOperator, Evidence: "wsrep_node_incoming_address is " + server.Incoming,
			Resource: strings.TrimSuffix(set, "-pxc"), Member: pod, Namespace: namespaceIn(server.Incoming),
		}
	case strings.HasPrefix(server.Provider, "/opt/bitnami/") && numbered:
		return &model.Manager{
			Kind: model.ManagerBitnami, Evidence: "wsrep_provider is " + server.Provider,
			Resource: set, Member: pod, Namespace: namespaceIn(server.Peers),
		}
	case server.HasAgentPIDFile() && n.Assignment("wsrep_cluster_address").Origin == model.OriginCommand:
		return &model.Manager{
			Kind:     model.ManagerPacemaker,
			Evidence: "pid_file is its agent's, " + server.PIDFile + ", and wsrep_cluster_address was on the command line",
		}
	}
	return nil
}

// ManagerSetsAddress reports whether a node's manager chooses wsrep_cluster_address for each start. It leaves the node that
// started first running with an empty gcomm://, which says nothing of the next start.
func ManagerSetsAddress(n *model.Node) bool {
	m := n.Manager
	if m == nil || m.Kind != model.ManagerPacemaker {
		return m != nil && (m.Kind == model.ManagerPerconaOperator || m.Kind == model.ManagerBitnami)
	}
	agentUnknown := m.Resource == ""
	return m.Primitive != "" || agentUnknown && n.Assignment("wsrep_cluster_address").Origin != model.OriginFile
}

// MayBootstrapAgain reports whether anything suggests that a node's next start would bootstrap a cluster.
func MayBootstrapAgain(n *model.Node) bool {
	if n.Pod != nil && n.Pod.ForcedBootstrap != "" {
		return true
	}
	if next := n.NextStart; next != nil && next.Unknown == "" {
		return next.Bootstraps != ""
	}
	address, _ := n.Running("wsrep_cluster_address")
	return settings.IsBootstrapAddress(address) && !ManagerSetsAddress(n)
}

// IsHarmlessFounder reports whether a node runs with an empty gcomm:// that its next start would not use.
func IsHarmlessFounder(n *model.Node) bool {
	address, _ := n.Running("wsrep_cluster_address")
	return settings.IsBootstrapAddress(address) && !MayBootstrapAgain(n)
}

// namespaceIn returns the namespace in the first name of a Kubernetes service, such as db-0.db.shop.svc.cluster.local, or "".
func namespaceIn(addresses string) string {
	before, _, found := strings.Cut(addresses, ".svc")
	if !found {
		return ""
	}
	return before[strings.LastIndex(before, ".")+1:]
}
