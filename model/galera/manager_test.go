package galera

import (
	"testing"

	"github.com/galeratop/galeratop/model"
)

func TestServersRevealTheirManagers(t *testing.T) {
	const agentPIDFile = "/var/run/mysql/mysqld.pid"
	for name, c := range map[string]struct {
		server model.Server
		origin model.Origin
		want   model.Manager
	}{
		"mariadb-operator": {
			server: model.Server{ClusterName: "mariadb-operator", Hostname: "my-db-1", Peers: "gcomm://my-db-0.my-db-internal.shop.svc"},
			want:   model.Manager{Kind: model.ManagerMariaDBOperator, Resource: "my-db", Member: "my-db-1", Namespace: "shop"},
		},
		"Percona's": {
			server: model.Server{Flavour: model.FlavourPXC, Hostname: "c1-pxc-0", Incoming: "c1-pxc-0.c1-pxc.shop.svc.cluster.local:3306"},
			want:   model.Manager{Kind: model.ManagerPerconaOperator, Resource: "c1", Member: "c1-pxc-0", Namespace: "shop"},
		},
		"a host named like a pod": {server: model.Server{Flavour: model.FlavourPXC, Hostname: "c1-pxc-0", Incoming: "c1-pxc-0.shop"}},
		"Bitnami's": {
			server: model.Server{Provider: "/opt/bitnami/mariadb/lib/libgalera_smm.so", Hostname: "db-2", Peers: "gcomm://"},
			want:   model.Manager{Kind: model.ManagerBitnami, Resource: "db", Member: "db-2"},
		},
		"Pacemaker's agent": {
			server: model.Server{PIDFile: agentPIDFile}, origin: model.OriginCommand, want: model.Manager{Kind: model.ManagerPacemaker},
		},
		"the same file on SUSE":  {server: model.Server{PIDFile: agentPIDFile}, origin: model.OriginFile},
		"any other command line": {server: model.Server{PIDFile: "/run/mysqld/mysqld.pid"}, origin: model.OriginCommand},
	} {
		settings := &model.Settings{Rows: map[string]model.Assignment{"wsrep_cluster_address": {Origin: c.origin}}}
		var got model.Manager
		if m := RevealedManager(&model.Node{Sample: &model.Sample{Server: c.server, Slow: model.Slow{Settings: settings}}}); m != nil {
			got, got.Evidence = *m, ""
		}
		if got != c.want {
			t.Errorf("%s: %+v", name, got)
		}
	}
}
