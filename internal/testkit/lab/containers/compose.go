package containers

import (
	"fmt"
	"os"
	"slices"
	"testing"
)

// ImagesVariable names, in the environment, a storage of podman's with images that have their makers' own entrypoints.
const ImagesVariable = "GALERATOP_LAB_IMAGES"

// Maker is whose entrypoint an image has. It is also its name there, after localhost/.
type Maker string

// The makers.
const (
	Official Maker = "official"
	Bitnami  Maker = "bitnami"
)

// StartComposed starts a cluster as public compose files do: the members go by names that only their network knows, all are
// restarted always, and db1 is told to found the cluster. The test is skipped without the images.
func StartComposed(t *testing.T, maker Maker) *Cluster {
	t.Helper()
	if os.Getenv(ImagesVariable) == "" {
		t.Skip("needs the images with the makers' entrypoints in " + ImagesVariable)
	}
	c := prepare(t)
	for _, n := range c.Nodes {
		c.Compose(n, maker, n == c.Nodes[0])
		c.Run("start", n.Name)
		c.Await(n, "wsrep_local_state_comment", "Synced")
		if n == c.Nodes[0] {
			c.Run("exec", n.Name, "mariadb", "-uroot", "-plab", "-e", "GRANT ALL ON *.* TO lab")
			c.Follow(n) // a connection keeps its privileges
		}
	}
	c.AwaitWhole()
	return c
}

// Compose makes a node's container anew, on the same volume.
func (c *Cluster) Compose(n *Node, maker Maker, founder bool) {
	c.t.Helper()
	const members = "gcomm://db1,db2,db3"
	argv := []string{
		"create", "--replace", "--pull=never", "--restart=always", "--name", n.Name, "--hostname", n.Name, "--network", "lab", "--ip", n.IP,
		"-e", "MARIADB_ROOT_PASSWORD=lab", "-e", "MARIADB_USER=lab", "-e", "MARIADB_PASSWORD=lab",
	}
	for _, peer := range c.Nodes {
		if peer != n {
			argv = append(argv, fmt.Sprintf("--add-host=%s:%s", peer.Name, peer.IP))
		}
	}
	var options, command, founding []string
	switch maker {
	case Official:
		options = []string{
			"-v", n.Name + ":/var/lib/mysql", "-v", c.Dir + "/galera.cnf:/etc/mysql/conf.d/galera.cnf:ro", "-e", "MARIADB_INITDB_SKIP_TZINFO=1",
		}
		command = []string{"--wsrep-on=ON", "--wsrep-cluster-address=" + members, "--wsrep-node-address=" + n.Name}
		if founder {
			command = append(command, "--wsrep-new-cluster")
		}
	case Bitnami:
		options = []string{
			"-v", n.Name + ":/bitnami/mariadb", "-e", "MARIADB_GALERA_CLUSTER_NAME=shop", "-e", "MARIADB_GALERA_CLUSTER_ADDRESS=" + members,
			"-e", "MARIADB_GALERA_MARIABACKUP_PASSWORD=lab", "-e", "MARIADB_EXTRA_FLAGS=--innodb-log-file-size=8M",
		}
		if founder {
			founding = []string{"-e", "MARIADB_GALERA_CLUSTER_BOOTSTRAP=yes"}
		}
	}
	c.Run(slices.Concat(argv, options, founding, []string{"localhost/" + string(maker)}, command)...)
}

// imageStores lists those that a cluster's storage reads, for storage.conf.
func imageStores(own string) string {
	if more := os.Getenv(ImagesVariable); more != "" {
		return fmt.Sprintf("%q, %q", own, more)
	}
	return fmt.Sprintf("%q", own)
}
