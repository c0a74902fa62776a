package cluster

import (
	"slices"
	"strings"
)

// Pairs of what MySQL 8.4 says, and what older series say in its place.
var (
	before84 = []string{"RESET BINARY LOGS AND GTIDS", "RESET MASTER", "SHOW BINARY LOG STATUS", "SHOW MASTER STATUS"}
	before80 = []string{
		"START REPLICA", "START SLAVE", "STOP REPLICA", "STOP SLAVE", "RESET REPLICA", "RESET SLAVE",
		"SHOW REPLICA STATUS", "SHOW SLAVE STATUS", "CHANGE REPLICATION SOURCE", "CHANGE MASTER",
		", GET_SOURCE_PUBLIC_KEY=1", "", "SOURCE_", "MASTER_",
	}
	dialects = map[string]*strings.Replacer{
		"8.0": strings.NewReplacer(before84...),
		"5.7": strings.NewReplacer(slices.Concat(before84, before80)...),
	}
)

// Dialect puts a statement of MySQL 8.4 into the words of the node's series. Exec does so by itself.
func (n *Node) Dialect(statement string) string {
	if words := dialects[n.MySQLSeries()]; words != nil {
		return words.Replace(statement)
	}
	return statement
}

// MySQLSeries returns "5.7", "8.0" or "8.4" for a server that mysql.sh installed, else "".
func (n *Node) MySQLSeries() string { return n.cluster.software.series }
