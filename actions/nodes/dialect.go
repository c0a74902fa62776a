package nodes

import "github.com/galeratop/galeratop/model"

// The releases of MySQL, and of PXC, in which statements got their new words later than START REPLICA did.
const (
	saysSource  = 80023 // CHANGE REPLICATION SOURCE TO
	saysCounter = 80026 // sql_replica_skip_counter
)

// mySQLBefore reports whether a node runs a descendant of MySQL that is older than a release.
func mySQLBefore(n *model.Node, release model.Release) bool {
	return n.Sample.Server.Flavour != model.FlavourMariaDB && n.Sample.Server.Release < release
}
