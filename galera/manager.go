package galera

import (
	"strings"

	"github.com/galeratop/galeratop/model"
)

// RevealedManager returns the manager that a server's own settings give away, or nil. They cannot tell whether it is suspended.
func RevealedManager(n *model.Node) *model.Manager {
	if n.Sample == nil {
		return nil
	}
	server := &n.Sample.Server
	pod := server.Hostname
	set := pod[:max(0, strings.LastIndex(pod, "-"))] // a StatefulSet numbers its pods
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
	case strings.HasPrefix(server.Provider, "/opt/bitnami/"):
		return &model.Manager{
			Kind: model.ManagerBitnami, Evidence: "wsrep_provider is " + server.Provider,
			Resource: set, Member: pod, Namespace: namespaceIn(server.Peers),
		}
	}
	return nil
}

// namespaceIn returns the namespace in the first name of a Kubernetes service, such as db-0.db.shop.svc.cluster.local, or "".
func namespaceIn(addresses string) string {
	before, _, found := strings.Cut(addresses, ".svc")
	if !found {
		return ""
	}
	return before[strings.LastIndex(before, ".")+1:]
}
